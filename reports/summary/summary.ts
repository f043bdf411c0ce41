/** Summarises the outcome of a run in a few sentences, shared by the terminal, the HTML report and CI output. */

import type { Composed, Verdict } from '../../checkers/verdict.ts';
import type { Json } from '../../src/history/operation.ts';
import { byValue, listOf } from '../../src/core/json.ts';
import { baseName, describeUnseen } from '../../src/history/nemesis-record.ts';
import { pairs } from '../../src/history/pairs.ts';
import { acceptedIn } from '../../src/store/acceptance.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { evidenceOf, findingsIn, isLinearizable } from './evidence.ts';
import { fateOf, faultsOfRun, type FaultInterval, type FaultSources } from './fault-intervals.ts';
import { leadOf, type Lead } from './lead.ts';
import { callsByIndex, endOf, isLostUpdate, outcomeCounts, type Call, type OutcomeCounts } from './operations.ts';
import { describeSkew, largestOffset } from './clocks.ts';
import { diskFaultsIn, downForLong, silentForLong, stoodIn } from './remarks.ts';
import type { ShownRun } from './shown-run.ts';
import { totalOf } from './statistics.ts';
import { spectrumIn } from './spectrum.ts';
import { standings } from './nodes/members.ts';
import { nodeStories, type NodeStory, withPolls } from './nodes/stories.ts';
import { sessionNaming } from '../protocols/removals.ts';
import { answeredBy } from './nodes/responder.ts';
import { count, listed, inLines, labelledField, listLengthMax, number, operation, sentence } from '../format/values.ts';
import type { Coverage, RoleFaults } from '../../src/store/coverage.ts';
import {
  partsAsChecks,
  neverChecked,
  type Check,
  type PassEvidence,
  type SkippedCheck,
} from '../../checkers/checks.ts';
import { describeSkippedCount, withPlace } from '../format/checks.ts';
import type { PolledRole } from '../../src/core/roles.ts';
import type { ProgramFailure } from '../../src/core/crash-output.ts';
import { programFailuresOf } from '../../src/store/crashes.ts';
import { describeUpheld, describeViolated } from './guarantee.ts';
import { describeVersionsAt, nodeVersions, type NodeVersions } from './nodes/versions.ts';
import { otherReadsOf, type OtherReads } from './other-reads.ts';
import { describeOutageStart } from './outage-start.ts';
import { nodeFacts, type NodeFacts } from './nodes/facts.ts';
import { tellingFacts } from './nodes/fact-text.ts';
import type { NamedWorkload } from './workload.ts';
import { violationsIn, type Violation } from './violation.ts';
import type { LineLabel } from '../../src/history/line-label.ts';

/**
 * `unfinished`: the run ended before there was a verdict. `placed`: the history was only classified among the
 * consistency models, and none was required to hold.
 */
export type VerdictStatus = 'valid' | 'invalid' | 'unknown' | 'unfinished' | 'placed';

export interface CheckerLine {
  readonly name: string;
  readonly answer: VerdictStatus;
  /** Always one sentence. */
  readonly says: string;
  readonly verdict: Verdict;
  /** What could have failed a pass. */
  readonly evidence?: PassEvidence;
  /** A valid verdict that the run does not list as passed, since nothing could have failed it. */
  readonly isNoCheck?: boolean;
}

export interface Summary {
  readonly answer: VerdictStatus;
  /** What the verdict means, in a few words. */
  readonly headline: string;
  /** The subject of the reason, and of every other output. Null unless the run is invalid. */
  readonly violation: Violation | null;
  /** Those of all failing checkers, that one first. */
  readonly violations: readonly Violation[];
  /** What to say before the reason: lost writes and anomalies. */
  readonly lead: Lead;
  /** Why, in one sentence. */
  readonly reason: string;
  /** The same without what the card of its finding repeats; null without a finding. */
  readonly briefReason: string | null;
  /** The crashes of programs, one of which the reason may quote. */
  readonly crashes?: readonly ProgramFailure[];
  /**
   * Which node gave the first wrong response, and which was leader then; or, after a node's violation, what clients
   * observed. For servers, the most telling of the `facts` follow. Null if nothing is known.
   */
  readonly answered: string | null;
  /** Whether the value that the first violation lacks was lost; null if it is about no such value. */
  readonly otherReads: OtherReads | null;
  /** About the node of the first violation; null if it has none. */
  readonly facts: NodeFacts | null;
  /** What to do if the verdict is missing or doubtful; null if the reason is enough. */
  readonly advice: string | null;
  /** Warnings, such as about nodes that were down for long; one or two sentences each. */
  readonly remarks: readonly string[];
  /** The situations that the cluster has been in; null if they were not counted. */
  readonly coverage: Coverage | null;
  readonly roles: readonly RoleFaults[];
  /** Failing checkers first. */
  readonly checkers: readonly CheckerLine[];
  /** The checks that have no line among the `checkers`. */
  readonly otherChecks: readonly Check[];
  /** Those of them that did not run. */
  readonly skipped: readonly SkippedCheck[];
  readonly counts: OutcomeCounts;
  readonly callCount: number;
  /** Of a long run, only those of its excerpt. */
  readonly calls: readonly Call[];
  /** The calls by the index of their invocation or completion. */
  readonly byIndex: ReadonlyMap<number, Call>;
  readonly faults: readonly FaultInterval[];
  /** Role and term of each node. */
  readonly stories: readonly NodeStory[];
  /** Each node's cluster membership over time; null if it never changed. */
  readonly standings: ReturnType<typeof standings>;
  readonly versions: NodeVersions;
  /** From the start of the test to its last operation. */
  readonly endNs: number;
}

/** The input of `summarise`. */
export interface Summarised extends Pick<ShownRun, 'long'>, NamedWorkload, FaultSources {
  /** Null when there is no verdict. */
  readonly results:
    | (Composed & {
        readonly coverage?: Coverage;
        readonly roles?: readonly RoleFaults[];
        readonly checks?: readonly Check[];
      })
    | null;
  /** Whether shrinking has removed the faults that the failure does not need. */
  readonly isShrunk?: boolean;
  /** Whether the user has defined the system, and so can follow advice about its definition. */
  readonly isOwnSystem?: boolean;
  /** Its messages tell which client a session belongs to. */
  readonly recording?: { readonly records: readonly TraceRecord[] } | null;
  /** Absent unless the nodes are servers. Null if their run has not stored its polls. */
  readonly polledRoles?: readonly PolledRole[] | null;
  /** What the system calls a term: `view`, `ballot`. */
  readonly term: string;
  /** The requested fault kinds; null for an imported history, whose faults are unknown. */
  readonly faults: readonly string[] | null;
  /** A command line that checks the same history against that model, to be followed by further options. */
  readonly checkCommand: (model: string) => string;
  /** A command line that searches for a run that triggers the planted bug; null without a mutant. */
  readonly searchCommand: string | null;
  /** Why the run ended early, in one sentence; null if it did not. */
  readonly cut: string | null;
  /** Maps an operation's index to its line in the history file, from 1. */
  readonly lineOf: (index: number) => LineLabel;
}

export const symbols: Readonly<Record<VerdictStatus, string>> = {
  valid: '✓',
  invalid: '✗',
  unknown: '?',
  unfinished: '…',
  placed: '·',
};

export const verdictLabels: Readonly<Record<VerdictStatus, string>> = {
  valid: 'Valid',
  invalid: 'Invalid',
  unknown: 'Unknown',
  unfinished: 'No verdict',
  placed: 'Placed',
};

const headlines: Readonly<Record<Exclude<VerdictStatus, 'valid'>, string>> = {
  invalid: 'A guarantee was violated',
  unknown: 'No verdict could be reached',
  unfinished: 'The run ended before there was a verdict',
  placed: 'No model was required to hold',
};

function headlineOf(answer: VerdictStatus, checkers: readonly CheckerLine[], skipped: readonly SkippedCheck[]): string {
  const [first] = checkers;
  if (answer === 'invalid' && first?.answer === 'invalid') return describeViolated(first);
  if (answer !== 'valid') return headlines[answer];
  const upheld = describeUpheld(checkers.filter((line) => line.answer === 'valid' && line.verdict.isChecked !== false));
  return skipped.length === 0 ? upheld : `${upheld}, but ${describeSkippedCount(skipped)}`;
}

/** How a checker's line is marked. A check that has failed gets no check mark, even if it is only a warning. */
export function markOf({ answer, verdict }: CheckerLine): { symbol: string; word: string; colour: VerdictStatus } {
  const hasFailed = verdict.checks?.some(({ status }) => status === 'failed') === true;
  // The verdict on a starved machine only carries its warning, and has checked nothing.
  const isWarning = answer === 'valid' && (hasFailed || 'starvedMs' in verdict);
  return isWarning
    ? { symbol: '!', word: 'warning', colour: 'unknown' }
    : { symbol: symbols[answer], word: answer, colour: answer };
}

/** This verdict only records that the run was stopped: it is no check. */
export const isInterruption = ({ name }: CheckerLine): boolean => name === 'interrupted';

const answerOf = (verdict: Verdict): VerdictStatus =>
  verdict.valid === true ? 'valid' : verdict.valid === false ? 'invalid' : 'unknown';

const order: readonly VerdictStatus[] = ['invalid', 'unknown', 'unfinished', 'placed', 'valid'];

/** The overall verdict. */
function answerOfAll(results: Composed | null): VerdictStatus {
  if (results === null) return 'unfinished';
  const isOnlyPlaced = Object.keys(results.checkers).length === 1 && spectrumIn(results.checkers)?.promised === null;
  return isOnlyPlaced ? 'placed' : answerOf(results);
}

/** Scenarios inject many faults that are too short to measure. The verdict needs only an effect of each kind. */
function summariseFaults(faults: readonly FaultInterval[], checks: readonly Check[]): string {
  const kindsOf = (some: readonly FaultInterval[]) => new Set(some.map(({ kind }) => kind));
  const measured = faults.filter((fault) => fateOf(fault) === 'observed');
  const [all, effective] = [kindsOf(faults), kindsOf(measured)];
  // The list of checks also knows of kinds that never began, or took effect only in an outage.
  const isUnchecked = ({ kind, name }: SkippedCheck): boolean =>
    kind === 'fault' && (all.has(name) || faultKindNames.includes(name));
  const unchecked = neverChecked(checks)
    .filter(isUnchecked)
    .map(({ name }) => name);
  if (unchecked.length > 0 && faults.length > 0)
    return ` under ${count(faults.length, 'fault')}, which did not test ${listed(unchecked)}`;
  return measured.length < faults.length && effective.size === all.size
    ? ` under ${count(faults.length, 'fault')}. Each kind of fault took effect`
    : `, and ${describeFaults(faults)}`;
}

const faultKindNames = ['partition', 'packet', 'kill', 'pause', 'clock', 'disk', 'power'];

export function describeFaults(faults: readonly FaultInterval[]): string {
  if (faults.length === 0) return 'no faults were injected';
  const observed = faults.filter((fault) => fateOf(fault) === 'observed').length;
  if (observed === faults.length) return `${count(observed, 'fault')} took effect`;
  const unseen = describeUnseen(faults.map(fateOf));
  return `${number(observed)} of ${count(faults.length, 'fault')} were seen to take effect (${unseen})`;
}

function reasonOf(
  run: Summarised,
  answer: VerdictStatus,
  lines: readonly CheckerLine[],
  faults: readonly FaultInterval[],
  total: number,
): string {
  if (answer === 'unfinished') return 'Its history is kept as far as it goes, and nothing was checked.';
  if (answer === 'valid') {
    const operations = count(total, 'operation');
    const spectrum = spectrumIn(run.results?.checkers ?? {});
    const promised = spectrum?.promised ?? null;
    const titles = (spectrum?.allPromised ?? [promised]).map(
      (one) => spectrum?.models.find(({ model }) => model === one)?.title ?? one,
    );
    const against = promised === null ? '' : ` The history was checked against the guarantee: ${titles.join(' and ')}.`;
    const passed = lines.filter((line) => markOf(line).colour === 'valid' && line.isNoCheck !== true);
    return `${count(passed.length, 'checker')} found nothing wrong in ${operations}${run.faults === null ? '' : summariseFaults(faults, run.results?.checks ?? [])}.${against}`;
  }
  if (answer === 'placed') return lines[0]?.says ?? '';
  // The card shows the first finding, which has no anomaly's name from the literature. Where several models were checked,
  // the verdict's own reason may even be about another operation.
  const [finding] = lines[0] === undefined ? [] : findingsIn(lines[0].verdict);
  const isExplained = finding !== undefined && answer === 'invalid' && (finding.known ?? finding.breaks) !== undefined;
  if (isExplained && lines[0]?.verdict.reason === run.results?.reason) return finding.reason;
  return run.results?.reason ?? lines.find((line) => line.answer === answer)?.says ?? 'No reason was recorded.';
}

/**
 * `Process 5 got its wrong result from n4, leader of term 15, while n3 led term 16.` If a node violated an invariant and clients
 * also got a wrong result, describes that result instead.
 */
function describeAnswered(
  { finding: first, call }: Violation,
  violations: readonly Violation[],
  byIndex: ReadonlyMap<number, Call>,
  stories: readonly NodeStory[],
  { term, lineOf }: Pick<Summarised, 'term' | 'lineOf'>,
): readonly string[] {
  if (first === null) {
    const seen = violations.find(({ finding }) => finding !== null)?.finding ?? null;
    return seen === null ? [] : [sentence(`clients noticed: ${inLines(seen.reason, lineOf)}`)];
  }
  if (first.unmet !== undefined || call === null) return [];
  // The node that answered explains nothing if there is only one, or if the operation was acknowledged correctly and got lost later.
  const isKnown = stories.length < 2 || isLostUpdate(call, first.kind);
  const by = isKnown ? null : answeredBy(call, stories, term);
  // The reason names other operations too, which may have the same name.
  const sentences = by === null ? [] : [`Process ${call.invocation.process} got its wrong result from ${by}.`];
  const isNamed = first.others.some((index) => byIndex.get(index)?.completion?.type === 'fail');
  const refused = isNamed || first.kind !== 'not linearizable' ? null : describeRefused(call, byIndex);
  return refused === null ? sentences : [...sentences, refused];
}

/**
 * For a read of a value that was never written successfully: a sentence about the process whose write of this value was reported as failed.
 * Null for other findings.
 */
function describeRefused(wrong: Call, byIndex: ReadonlyMap<number, Call>): string | null {
  const result = wrong.completion?.value ?? null;
  if (listOf(result).length > listLengthMax) return null;
  const others = [...byIndex.values()].filter(
    ({ invocation }) => invocation.key === wrong.invocation.key && invocation.value !== null,
  );
  const writersOf = byValue(others, ({ invocation: { f, value } }) =>
    f === 'cas' ? (listOf(value)[1] ?? null) : value,
  );
  const [refused] = [result, ...listOf(result)].flatMap((value) => {
    const earlier = writersOf(value).filter(({ invocation }) => invocation.index < (wrong.completion?.index ?? 0));
    return earlier.every(({ completion }) => completion?.type === 'fail') ? earlier : [];
  });
  if (refused === undefined) return null;
  const { invocation, completion } = refused;
  const why = completion?.error === undefined ? '' : ` (${completion.error})`;
  return `Process ${invocation.process} had received a failure for its ${operation(invocation, completion)}${why}.`;
}

function adviceOf({ verdict }: CheckerLine, checkCommand: Summarised['checkCommand']): string | null {
  if (verdict.advice !== undefined) return verdict.advice;
  const [open] = isLinearizable(verdict) ? verdict.undecided : [];
  if (open === undefined || !isLinearizable(verdict)) return null;
  const more = open.raise === '--time-budget' ? '600' : '8000';
  return `Check the history again with a larger budget: ${checkCommand(verdict.model)} ${open.raise} ${more}`;
}

/** Null unless there is evidence that a skew has caused the violation: shrinking has kept it, or there is no other fault. */
function describeSuspectSkew(
  { finding, call, ns }: Violation,
  check: string,
  faults: readonly FaultInterval[],
  { isShrunk = false, isOwnSystem = false }: Summarised,
): string | null {
  if (!isShrunk && faults.some(({ kind }) => baseName(kind) !== 'clock')) return null;
  const isWrongResult = finding !== null && call?.completion?.type === 'ok' && !isLostUpdate(call, finding.kind);
  const offset = largestOffset(faults, check, ns ?? Infinity, isWrongResult);
  return offset === undefined ? null : describeSkew(offset, isOwnSystem);
}

export const describeMissedBug = (searchCommand: string): string =>
  `The planted bug did not show. What to do: look for a run that shows it: ${searchCommand}`;

/** A history that was checked without a run has no list of checks. */
function entryOf(
  name: string,
  { valid }: Verdict,
  checks?: readonly Check[],
): Pick<CheckerLine, 'evidence' | 'isNoCheck'> {
  if (valid !== true || checks === undefined) return {};
  const entry = checks.find((check) => check.name === name && ['checker', 'claim'].includes(check.kind));
  return entry?.status === 'passed' ? { evidence: entry.evidence } : { isNoCheck: entry?.status !== 'failed' };
}

export function summarise(run: Summarised): Summary {
  const all = pairs(run.history);
  const withClients = sessionNaming(run.recording?.records ?? [], all);
  const checkers = Object.entries(run.results?.checkers ?? {})
    .map(([name, verdict]): CheckerLine => ({
      name,
      answer: answerOf(verdict),
      says: withClients(inLines(saysOf(verdict), run.lineOf)),
      verdict,
      ...entryOf(name, verdict, run.results?.checks),
    }))
    .sort((a, b) => order.indexOf(a.answer) - order.indexOf(b.answer));
  const answer = answerOfAll(run.results);
  const faults = faultsOfRun(run);
  const byIndex = callsByIndex(all);
  const violations = checkers.flatMap((line) =>
    line.answer === 'invalid' ? violationsIn(line.verdict, byIndex, run.nodes) : [],
  );
  const violation = answer === 'invalid' ? violations[0] : undefined;
  const counts = run.long?.counts ?? outcomeCounts(all);
  const callCount = totalOf(counts);
  const endNs = endOf(run);
  const stories = nodeStories(run.nodes, run.trace, endNs).map((story) =>
    run.polledRoles === undefined ? story : withPolls(story, run.polledRoles),
  );
  const fullReason = reasonOf(run, answer, checkers, faults, callCount);
  const reason = withClients(inLines(fullReason, run.lineOf));
  const finding = violation?.finding ?? null;
  const brief = finding && fullReason.replace(finding.reason, () => finding.brief ?? finding.reason);
  // Even after a violation, a client that misreports failures has to be investigated first.
  const doubt = checkers.find(({ name, answer: verdict }) => name === 'refusals' && verdict === 'unknown');
  const versions = nodeVersions(run.nodes, run.trace, endNs);
  const violationNs = violation?.ns ?? null;
  const facts = violation === undefined ? null : nodeFacts(violation, { ...run, calls: all, faults, stories, endNs });
  const answered = [
    ...(violation === undefined ? [] : describeAnswered(violation, violations, byIndex, stories, run)),
    // The steps of a protocol say more.
    ...(facts === null || run.polledRoles === undefined ? [] : tellingFacts(facts)),
  ];
  const remarks = [
    ...acceptedIn(run.results).failures.map(({ failure, reason: why }) =>
      sentence(`the failure "${failure}" is accepted: ${why}`),
    ),
    answer === 'valid' && run.searchCommand !== null ? describeMissedBug(run.searchCommand) : null,
    run.cut,
    answer === 'invalid' && checkers.some(isInterruption)
      ? 'The run was interrupted. What it had recorded until then shows the violation.'
      : null,
    ...checkers.map(({ verdict }) => verdict.warning ?? null),
    describeOutageStart(
      checkers.map(({ verdict }) => verdict),
      faults,
    ),
    violationNs === null ? null : describeVersionsAt(versions, violationNs),
    violation === undefined ? null : describeSuspectSkew(violation, checkers[0]?.name ?? '', faults, run),
    silentForLong(run.results, endNs),
    downForLong(stories, faults, run.history, endNs),
    stoodIn(run.trace),
    ...(run.results?.valid === false ? diskFaultsIn(run.history) : []),
  ];
  const [first] = checkers;
  const advised = answer === 'invalid' && first?.verdict.advice !== undefined ? first : undefined;
  const cause = doubt ?? advised ?? checkers.find((line) => line.answer === 'unknown' && line.says === reason);
  const checks =
    run.results?.checks?.map(withPlace) ?? checkers.flatMap(({ verdict }) => partsAsChecks(verdict.checks));
  const otherChecks = checks.filter(
    ({ kind, name }) =>
      !(['checker', 'claim'].includes(kind) && checkers.some((line) => line.name === name && line.isNoCheck !== true)),
  );
  const skipped = neverChecked(otherChecks);
  const lead = leadOf(Object.values(run.results?.checkers ?? {}));
  return {
    answer,
    otherChecks,
    skipped,
    headline: headlineOf(answer, checkers, skipped),
    violation: violation ?? null,
    violations,
    lead,
    reason,
    crashes: programFailuresOf(run.results),
    briefReason: brief === null ? null : withClients(inLines(brief, run.lineOf)),
    answered: answered.length === 0 ? null : answered.join(' '),
    otherReads: violation === undefined ? null : otherReadsOf(violation, all, byIndex, run, lead.loss !== null),
    facts,
    advice: cause === undefined ? null : adviceOf(cause, run.checkCommand),
    remarks: remarks.filter((remark) => remark !== null),
    checkers,
    coverage: run.results?.coverage ?? null,
    roles: run.results?.roles ?? [],
    counts,
    callCount,
    calls: all,
    byIndex,
    faults,
    stories,
    standings: standings(run.nodes, run.trace, endNs),
    versions,
    endNs,
  };
}

// What a checker says for itself, in one sentence.

/** `acknowledged 612, longest 1.2 s`: the numbers and strings in a verdict's evidence. */
function plain(fields: readonly (readonly [string, Json])[]): string {
  const parts = fields.flatMap(([name, value]) =>
    typeof value === 'number' || typeof value === 'string' ? [labelledField(name, value).join(' ')] : [],
  );
  const listed = parts.slice(0, 4).join(', ');
  return listed === '' ? 'Nothing found.' : sentence(listed);
}

/** The verdict's reason or summary. Without either, its evidence. */
function saysOf(verdict: Verdict): string {
  return verdict.reason ?? verdict.summary ?? plain(evidenceOf(verdict));
}
