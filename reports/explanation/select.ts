/** Selects the steps that explain a run's first violation. Sources rank their candidates, and only this file limits them. */

import type { Finding } from '../../checkers/finding.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';
import { healingOf } from '../../src/history/nemesis-record.ts';
import { inFlightNs, outageStartIn } from '../summary/outage-start.ts';
import { count, moment, sentence } from '../format/values.ts';
import { clockChanges, describeClock } from '../summary/clocks.ts';
import type { Summary } from '../summary/summary.ts';
import { clusterStepsOf, eventGroups, eventsIn, isProtocol, rankByNodes, type StepScope } from './cluster-events.ts';
import type { Candidate, ClusterStep, Evidence } from './evidence.ts';
import type { Explanation, ExplanationLink, ExplanationStep } from './explanation.ts';
import { operationStep } from './operation-steps.ts';
import { protocolEvidence } from './protocol/evidence.ts';
import type { ExplainedRun, Symptom } from './symptom.ts';
import { plainSentence, wordCount } from './wording.ts';
import { keyStory } from './servers/key-story.ts';
import { analyse, type Analysis } from './analysis.ts';
import { selectCause, type Cause } from './cause.ts';
import { isDataAccess, programSteps } from './program-steps.ts';

interface Size {
  readonly steps: number;
  readonly words: number;
}

/** What a person reads in two minutes. The words are those of the sentences and notes. */
export const limit: Size = { steps: 13, words: 185 };
/** The part of it that the evidence may take before exits, failovers and faults get their turn. */
const evidenceLimit: Size = { steps: 9, words: 135 };
/** Without a trace, the events of a period come in whole groups, which need more room. */
const untracedLimit: Size = { steps: 7, words: 110 };
/** What `eventNotes` may add. */
const eventNoteWords = 16;
/** What a minimal run leaves for the nodes' steps, however many operations and faults it has. */
const minimalRoom: Size = { steps: 6, words: 80 };
/** A shrunk run with more operations and faults than this is far from minimal. */
const minimalMax = 20;
const unlimited: Size = { steps: Infinity, words: Infinity };
/** A section of its own has all actions of a program. */
const programStepsMax = 7;

/** A node's own account may be longer than other sentences, since its inputs often show the bug. */
const decisionWordsMax = 90;

const noStoryNote =
  'Clew follows no value for this kind of result. These are the operations that show it, and what happened around them, which need not be the cause.';

type Choice = Candidate & Partial<ClusterStep> & { readonly isWhole?: boolean };

const sentenceOf = ({ text, isWhole = false }: Choice): string =>
  plainSentence(text, isWhole ? decisionWordsMax : undefined);

const wordsOf = (steps: readonly Choice[]): number => steps.reduce((sum, step) => sum + wordCount(sentenceOf(step)), 0);

/** Faults that begin together, such as one for each link, may read the same. */
const isSame = (a: Candidate, b: Candidate): boolean =>
  a.operation !== undefined || b.operation !== undefined
    ? a.operation === b.operation
    : (a.seq !== undefined && a.seq === b.seq) ||
      (a.text === b.text && a.node === b.node && Math.abs(a.ns - b.ns) < 1e6);

/** Later candidates would get in only because they are short. */
const missesMax = 3;

/** Adds the candidates that fit, in their order. An operation from the trace replaces the same one from the history. */
function filled(chosen: readonly Choice[], candidates: readonly Choice[], size: Size): readonly Choice[] {
  let [steps, misses] = [chosen, 0];
  for (const candidate of candidates) {
    const same = steps.find((step) => isSame(step, candidate));
    if (same !== undefined && (same.seq !== undefined || candidate.seq === undefined)) continue;
    const more = [...steps.filter((step) => step !== same), candidate, ...(candidate.restarts ?? [])];
    if (more.length <= size.steps && wordsOf(more) <= size.words) steps = more;
    else if (++misses === missesMax) break;
  }
  return steps;
}

/** Gives the steps their longer texts as far as those fit. */
const lengthened = (chosen: readonly Choice[], { words }: Size): readonly Choice[] =>
  chosen.reduce((steps, step, i) => {
    const more = steps.with(i, { ...step, text: step.longer ?? step.text });
    return step.longer !== undefined && wordsOf(more) <= words ? more : steps;
  }, chosen);

/** The nodes and keys of the evidence decide whose losses the steps name. */
const scopeOf = ({ subject: { keys = [] } }: Symptom, { untilNs, required, optional }: Evidence): StepScope => ({
  untilNs,
  keys,
  nodes: [...required, ...optional].flatMap(({ node }) => node ?? []),
});

function evidenceOf(
  run: ExplainedRun,
  summary: Summary,
  finding: Finding | null,
  symptom: Symptom,
  { focused }: Analysis,
): Evidence {
  if (isProtocol(run)) return protocolEvidence(run, summary, finding, symptom);
  const plain = { required: symptom.steps, optional: [], isTraced: false, untilNs: symptom.untilNs, notes: [] };
  const eventsUntil = (untilNs: number) => clusterStepsOf(run, summary, scopeOf(symptom, { ...plain, untilNs }));
  const story = keyStory(run, summary, finding, symptom, eventsUntil);
  if (story !== null) return story;
  const actions = focused?.actions.filter(isDataAccess);
  const optional = programSteps(actions ?? [], run.recording?.records ?? [])
    .slice(-programStepsMax)
    .reverse();
  const isWrongResult = symptom.calls.at(-1)?.completion?.type === 'ok' && finding?.isTimeout !== true;
  return { ...plain, optional, notes: run.servers !== undefined && isWrongResult ? [noStoryNote] : [] };
}

function withCause(evidence: Evidence, { steps, untilNs = Infinity }: Cause): Evidence {
  const { required, optional } = evidence;
  return {
    ...evidence,
    required: filled(
      required,
      steps.filter((step) => !required.includes(step)),
      unlimited,
    ),
    optional: optional.filter(({ ns }) => ns <= untilNs),
    notes: evidence.notes.filter((note) => note !== noStoryNote || steps.length === 0),
  };
}

/** The operations and faults of a shrunk schedule. Those that the proof does not need are the ones that trigger the bug. */
function scheduleOf(
  { history = [] }: ExplainedRun,
  { calls }: Summary,
  symptom: Symptom,
  cluster: readonly ClusterStep[],
): readonly Choice[] {
  // The final reads are not part of the schedule.
  const endNs = Math.min(symptom.untilNs, (healingOf(history)?.time ?? Infinity) - 1);
  return [
    ...calls
      .filter(({ invocation }) => invocation.time <= endNs)
      .map((call) => operationStep(call, symptom.subject, null)),
    ...cluster.filter(({ kind }) => kind !== 'leader'),
  ];
}

/** Without a story: from the operations that show the violation, or from the last exit of the node that failed. */
function eventsBefore(
  { required, untilNs }: Evidence,
  cluster: readonly ClusterStep[],
  { checkers }: Summary,
): readonly ClusterStep[] {
  // Later faults only met a cluster that was down already.
  const outage = outageStartIn(checkers.slice(0, 1).map(({ verdict }) => verdict));
  if (outage !== undefined) return eventsIn(cluster, outage.fromMs * 1e6, outage.toMs * 1e6 + inFlightNs);
  const node = required.length === 1 ? required[0]?.node : null;
  const exit = cluster.findLast(({ kind, nodes }) => kind === 'down' && nodes.includes(node ?? ''));
  return eventsIn(cluster, Math.min(exit?.ns ?? untilNs, ...required.map(({ ns }) => ns)), untilNs);
}

/** Adds the groups of events that fit. After faults that don't, it adds no others: those would look like the cause. */
function withEvents(chosen: readonly Choice[], events: readonly ClusterStep[], size: Size): readonly Choice[] {
  let [steps, lacksFaults] = [chosen, false];
  for (const group of eventGroups(events)) {
    const areFaults = group[0]?.kind !== 'leader';
    if (areFaults && lacksFaults) continue;
    const more = group.length > size.steps ? null : filled(steps, group, unlimited);
    if (more !== null && more.length <= size.steps && wordsOf(more) <= size.words) steps = more;
    else lacksFaults ||= areFaults;
  }
  return steps;
}

function choose(
  evidence: Evidence,
  cluster: readonly ClusterStep[],
  events: readonly ClusterStep[],
  schedule: readonly Choice[],
): readonly Choice[] {
  const { optional, isTraced, notes } = evidence;
  const required = filled(evidence.required, schedule, unlimited);
  const size = { ...limit, words: limit.words - wordCount(notes.join(' ')) - (events.length > 0 ? eventNoteWords : 0) };
  const room = {
    steps: Math.max(size.steps, required.length + minimalRoom.steps),
    words: Math.max(size.words, wordsOf(required) + minimalRoom.words),
  };
  const first = filled(required, optional, schedule.length > 0 ? room : isTraced ? evidenceLimit : untracedLimit);
  const withContext = isTraced ? filled(first, rankByNodes(cluster, first), size) : withEvents(first, events, size);
  return filled(lengthened(withContext, size), optional, size);
}

/** Chooses again if a chosen decision would be cut, so that the most relevant of those has room for all its inputs. */
function withWholeDecision(evidence: Evidence, select: (from: Evidence) => readonly Choice[]): readonly Choice[] {
  const chosen = select(evidence);
  const whole = chosen
    .map((step): Choice => ({ ...step, isWhole: true }))
    .find((step) => step.isDecision === true && sentenceOf(step) !== plainSentence(step.text));
  return whole === undefined ? chosen : select({ ...evidence, required: [...evidence.required, whole] });
}

function eventNotes(
  events: readonly ClusterStep[],
  chosen: readonly Choice[],
  isCauseKnown: boolean,
): readonly string[] {
  const faults = events.filter(({ kind }) => kind !== 'leader');
  const omitted = faults.filter((event) => !chosen.some((step) => isSame(step, event))).length;
  if (omitted > 0)
    return [`The list leaves out ${count(omitted, 'fault')} of this period, which the chart of the nodes shows.`];
  return !isCauseKnown && faults.length > 0 ? ['The listed faults need not be the cause.'] : [];
}

/** Within one instant, a node restarts before it acts, and acts before an invariant is checked. */
const orderOf = ({ kind, seq, operation }: Candidate): number =>
  kind === 'up' || (operation !== undefined && seq === undefined)
    ? -1
    : (seq ?? Number.MAX_SAFE_INTEGER - Number(kind !== 'violation') - Number(kind === 'down'));

function linksBetween(steps: readonly Candidate[]): readonly ExplanationLink[] {
  return steps.flatMap((step, from) => {
    const { sent = [] } = step;
    const isReceiver = ({ received = [] }: Candidate): boolean => received.some((message) => sent.includes(message));
    const reached = new Set(
      sent.filter(({ lost, arrivals }) => lost === null || arrivals.length > 0).map(({ to }) => to),
    );
    const missed = new Set(sent.map(({ to }) => to).filter((node) => !reached.has(node)));
    return [
      ...steps.flatMap((other, to) => (to > from && isReceiver(other) ? [{ from, to }] : [])),
      ...[...missed].map((lostAt) => ({ from, to: { lostAt } })),
    ];
  });
}

const selectedLinks = ({ links = [] }: Evidence, steps: readonly Candidate[]): readonly ExplanationLink[] =>
  links
    .map(({ from, to, label }) => ({ from: steps.indexOf(from), to: 'lostAt' in to ? to : steps.indexOf(to), label }))
    .filter(({ from, to }) => from >= 0 && to !== -1);

function finished(step: Choice, all: readonly Candidate[], moreDetails: readonly string[]): ExplanationStep {
  const { kind, ns, invokedNs = ns, untilNs, node, label, details } = step;
  const text = sentenceOf(step);
  const hasWaited = all.some(
    (other) => other !== step && [other.ns, other.untilNs ?? other.ns].some((at) => invokedNs < at && at < ns),
  );
  const wait = hasWaited ? [`It was invoked at ${moment(invokedNs)}.`] : [];
  return {
    kind,
    ns,
    ...(hasWaited && { invokedNs }),
    ...(untilNs !== undefined && { untilNs }),
    node,
    label,
    text,
    details: [...wait, ...details, ...moreDetails].filter((detail) => sentence(detail) !== text),
  };
}

/** Long enough for a sync. An earlier decision may have nothing to do with the violation. */
const justBeforeNs = 10e6;

/** Points to a step where an invariant has failed, and no rule has named a cause. */
function lastDecisionIn(steps: readonly Candidate[], { record }: Symptom): readonly string[] {
  const last = steps.findLast(({ isDecision, node }) => isDecision === true && node === record?.node);
  if (last === undefined || record?.kind !== 'violation' || record.time - last.ns > justBeforeNs) return [];
  return [`Just before, on ${last.node} at ${moment(last.ns)}:`, plainSentence(last.text)];
}

/** Null unless a run failed, and there is more to say than its symptom. `finding` is the one that the page leads with. */
export function explanationOf(
  run: ExplainedRun,
  summary: Summary,
  finding = summary.violation?.finding ?? null,
  known?: Analysis,
): Explanation | null {
  if (summary.answer !== 'invalid' || run.nodes.length === 0) return null;
  const analysis = known ?? analyse(run, summary, finding);
  const { symptom } = analysis;
  if (symptom === null) return null;
  const found = evidenceOf(run, summary, finding, symptom, analysis);
  const records = run.recording?.records ?? [];
  const cause = selectCause({
    ...analysis,
    evidence: found,
    records,
    finding,
    hasFaults: summary.faults.length > 0,
    isKept: summary.otherReads?.isKept === true,
  });
  const evidence = withCause(found, cause);
  const all = clusterStepsOf(run, summary, scopeOf(symptom, evidence));
  // The crash that is the violation has its step already, which gets the node's last output.
  const { record } = symptom;
  const crash = all.find(
    ({ kind, node, endNs }) =>
      kind === 'down' && record?.kind === 'crash' && node === record.node && endNs > record.time,
  );
  const cluster = all.filter((step) => step !== crash);
  const schedule = run.isShrunk === true ? scheduleOf(run, summary, symptom, cluster) : [];
  const context = cluster.filter(({ ns }) => ns <= (cause.untilNs ?? Infinity));
  const events = evidence.isTraced ? [] : (evidence.events ?? eventsBefore(evidence, context, summary));
  const listed = schedule.length <= minimalMax ? schedule : [];
  const chosen = withWholeDecision(evidence, (from) => choose(from, context, events, listed));
  const hasRemark = cause.sentences.length > 0 || evidence.notes.includes(noStoryNote) || events.length > 0;
  if (!hasRemark && schedule.length === 0 && chosen.every((step) => symptom.steps.includes(step))) return null;
  const steps = chosen.toSorted((a, b) => a.ns - b.ns || orderOf(a) - orderOf(b));
  const clocks = summary.faults.flatMap(clockChanges);
  const damage = steps.findIndex((step) => step === evidence.damage);
  const isCauseKnown = damage >= 0 || cause.steps.length > 0 || run.isShrunk === true;
  // Without a finding, `answered` says what clients noticed of a node's violation.
  const answered = cause.isElsewhere && finding !== null ? null : summary.answered;
  const named = cause.sentences.length > 0 ? cause.sentences : lastDecisionIn(steps, symptom);
  const sentences = [...named, answered ?? []].flat();
  return {
    ...(sentences.length > 0 && { cause: sentences.join(' ') }),
    subject: { ...symptom.subject, ...evidence.subject },
    steps: steps.map((step) =>
      finished(step, steps, [
        ...(step.kind === 'violation' ? (crash?.details ?? []) : []),
        ...describeClock(clocks, step.node ?? '', step.ns),
      ]),
    ),
    links: [...linksBetween(steps), ...selectedLinks(evidence, steps)],
    ...omitUndefined({ focus: evidence.focus, isKeyStory: evidence.isKeyStory }),
    notes: [...evidence.notes, ...eventNotes(events, chosen, isCauseKnown)],
    ...(damage >= 0 && { damage }),
  };
}
