/** Renders one run, or one imported history, as a self-contained HTML report (see html/document.ts). */

import { isTestCommand } from '../../src/core/tests-workload.ts';
import type { Finding } from '../../checkers/finding.ts';
import { dataKinds } from '../../src/workloads/index.ts';
import { statisticsOf, type ShownRun, type Statistics } from './shown-run.ts';
import { timesOfCalls } from './statistics.ts';
import { bothWidths, periodsMax } from '../html/axis.ts';
import { causalityBody, transcriptBody } from './causality.ts';
import { pageWithClients } from './client-names.ts';
import { consistencyBody } from './findings.ts';
import { banner, isValidRun } from './banner.ts';
import { PageCharts } from '../charts/page-charts.ts';
import { agreementSection, clockSection, isCharted, performanceSection } from './chart-sections.ts';
import { asQuotedBy, asShownBy, findingsIn, firstViolationNs, quotedFinding } from './evidence.ts';
import type { FailureContext } from './failures.ts';
import { faultLabel, type ColouredFault } from './fault-intervals.ts';
import { document, type Section } from '../html/document.ts';
import { cameBack, heldTable } from '../protocols/node-state.ts';
import { anomaliesTable, lossPlot } from './lead-view.ts';
import { linearizationSection } from './linearization.ts';
import type { Rows } from './links.ts';
import { colour, html, type Html } from '../html/html.ts';
import { standingKey } from '../protocols/members.ts';
import { logFilesOf } from '../text/node-logs.ts';
import { narrativeOf, type Narrative } from '../protocols/narrative.ts';
import { narrativeView } from '../protocols/narrative-view.ts';
import { clientOf, type Call } from './operations.ts';
import { pictureBody } from './picture.ts';
import { picturesOf } from './pictures.ts';
import { keptFilesView } from './kept-files.ts';
import { shareableHistory, shareableRun } from './shareable.ts';
import { cutOf } from '../space-time/cut.ts';
import { cutView } from '../space-time/cut-view.ts';
import { leadersCard } from '../protocols/leaders.ts';
import { focusOn, recordsOf, type Focused } from '../program/focus.ts';
import type { Action } from '../program/actions.ts';
import { programView } from '../program/section.ts';
import { spansView } from '../program/spans.ts';
import { faultSpans } from '../space-time/fault-spans.ts';
import { spaceTime, violationOf, type Violation } from '../space-time/section.ts';
import { spectrumIn } from './spectrum.ts';
import { subjectOfHistory, subjectOfRun, type CheckedHistory, type ReportSubject } from './subject.ts';
import { summarise, type Summary, describeFaults } from './summary.ts';
import { checkersTable, faultsTable, legend, latencyTable, settingsTable } from './tables.ts';
import { clientNaming, sessionNaming, takenFrom, type Taken } from '../protocols/removals.ts';
import { hasRoles, roleKey, timeline } from '../protocols/timeline.ts';
import { answeredBy } from '../protocols/responder.ts';
import { sideBySide, type SideBySide } from '../transactions/side-by-side.ts';
import { sideBySideView } from '../transactions/view.ts';
import { inLines, listed, moment, number } from '../format/values.ts';
import { wentWrong } from './violations.ts';
import { runFiles, type TraceRecord } from '../../src/store/run.ts';
import { coverageTable, rolesTable } from './coverage.ts';
import { sequenceOf } from '../sequence/sequence.ts';
import { sequenceView } from '../sequence/view.ts';
import { crashStack } from '../stacks/crash.ts';
import { stacksView } from '../stacks/view.ts';
import { shortReason } from './short-reason.ts';
import { checksSection } from './checks.ts';
import { logExcerpts, logTails } from './log-excerpts.ts';
import { hasScenarios, scenarioAt } from './fault-lanes.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';
import { swatch } from '../html/swatch.ts';
import { openSections } from './folding.ts';
import { versionKey } from '../protocols/versions.ts';

/** Everything that several sections of the page need. */
interface View {
  readonly subject: ReportSubject;
  readonly summary: Summary;
  readonly statistics: Statistics;
  /** The findings of all failing checkers. */
  readonly findings: readonly Finding[];
  /** The finding that the page leads with; null if the violation concerns nodes. */
  readonly quoted: Finding | null;
  /** The first violation, if the run's messages were recorded. */
  readonly violation: Violation | null;
  /** What removed the data that the wrong result lacks; null if unknown. */
  readonly taken: Taken | null;
  /** What programs did before the violation; null if the trace has no source lines. */
  readonly focused: Focused | null;
  /** The overlapping PostgreSQL transactions involved; null if there are none. */
  readonly overlapping: SideBySide | null;
  /** The nodes' steps for the affected transaction, saga or object; null if they report none. */
  readonly narrative: Narrative | null;
  readonly faults: readonly ColouredFault[];
  /** The operations that have a table row to link to. Grows while the page is built. */
  readonly rows: Rows;
  /** The times of wrong responses and crashes. */
  readonly marks: readonly number[];
  readonly charts: PageCharts;
  /** The system's and the workload's own pictures. */
  readonly timelines: ReturnType<typeof picturesOf>;
}

const marksMax = 12;
const quietGrey = '#8a8f98';

function viewOf(subject: ReportSubject, charts: PageCharts): View {
  const { colours } = subject;
  const summary = summarise(subject);
  const findings = summary.checkers.flatMap(({ answer, verdict }) =>
    answer === 'invalid'
      ? findingsIn(verdict).map((finding) => ({ ...finding, reason: inLines(finding.reason, subject.lineOf) }))
      : [],
  );
  const { byIndex } = summary;
  const ends = findings.flatMap(({ operation: index }) => byIndex.get(index)?.completion ?? []);
  const wrong = [...new Set(ends)].sort((a, b) => a.index - b.index);
  const { recording } = subject;
  const first = quotedFinding(summary.checkers.map(({ verdict }) => verdict));
  const quoted = first === null ? null : { ...first, reason: inLines(first.reason, subject.lineOf) };
  const crashed = summary.stories.flatMap(({ crashes }) => crashes.map(({ atNs }) => atNs));
  const otherwise = summary.answer === 'invalid' ? summary.reason : null;
  const taken =
    recording === null || first === null ? null : takenFrom(first, recording.records, summary.calls, byIndex);
  const found = recording === null ? null : violationOf(quoted, findings, byIndex, recording.records, otherwise);
  const violation = found === null || taken === null ? found : withTaken(found, taken);
  const focused =
    recording === null || violation === null || summary.answer !== 'invalid'
      ? null
      : focusOn(recording.records, { calls: asShownBy(quoted, summary.calls), ...violation });
  return {
    subject,
    summary,
    statistics: subject.long?.statistics ?? statisticsOf(timesOfCalls(summary.calls), summary.endNs),
    findings,
    quoted,
    violation,
    taken,
    focused,
    overlapping:
      recording === null || violation === null || focused === null
        ? null
        : sideBySide(recording.records, violation.shownBy, violation.violated?.at.ns ?? Infinity),
    narrative: recording === null || violation === null ? null : narrativeIn(recording.records, summary, violation),
    faults: summary.faults.map((fault) => ({
      ...fault,
      colour: colour(colours[fault.kind], quietGrey),
      ...omitUndefined({ scenario: scenarioAt(subject.scenarios, fault.fromNs) }),
    })),
    rows: new Set(),
    charts,
    timelines: picturesOf(subject, summary.endNs),
    marks: [...wrong.map(({ time }) => time), ...crashed].sort((a, b) => a - b).slice(0, marksMax),
  };
}

function narrativeIn(
  records: readonly TraceRecord[],
  { calls, callCount, checkers }: Summary,
  violation: Violation,
): Narrative | null {
  const kind = Object.entries(dataKinds).find(([name]) => checkers.some((line) => line.name === name))?.[1];
  // An excerpt may lack the write that explains a read.
  const judge = calls.length === callCount ? kind : undefined;
  return narrativeOf({
    records,
    calls,
    ...violation,
    objectionsOf: (key) =>
      judge?.judgeOfReads?.(calls.filter(({ invocation }) => invocation.key === key)) ?? (() => null),
  });
}

/** Inserts the operation that removed the data before the one with the wrong result. */
function withTaken(violation: Violation, { by }: Taken): Violation {
  const { shownBy } = violation;
  const others = shownBy.slice(0, -1).filter((call) => call !== by);
  return by === null || shownBy.length === 0 || shownBy.at(-1) === by
    ? violation
    : { ...violation, shownBy: [...others, by, ...shownBy.slice(-1)] };
}

function contextOf({
  subject: { history, hasTimes, lineOf, term, rules },
  summary,
  faults,
  rows,
  quoted,
  focused,
  taken,
}: View): FailureContext {
  const { calls, byIndex, answered, stories } = summary;
  return {
    history,
    hasTimes,
    lineOf,
    calls,
    byIndex,
    faults: inLanes(faults),
    answeredBy: (call) => answeredBy(call, stories, term),
    rows,
    rules,
    alreadyShown: `${shortReason(summary)} ${answered ?? ''}`,
    behind(finding) {
      if (finding.operation !== quoted?.operation) return { calls: [], moments: [], gone: [] };
      const by = taken?.by ?? callOf(focused?.cause?.by ?? null, calls);
      return {
        calls: by === null ? [] : [by],
        moments: taken === null ? [] : [{ ns: taken.at.ns, text: taken.brief }],
        gone: taken?.gone ?? [],
      };
    },
  };
}

/** The client operation that an action belongs to; null if there is none, or it is unknown. */
const callOf = (action: Action | null, calls: readonly Call[]): Call | null =>
  action === null
    ? null
    : (calls.findLast((call) => clientOf(call) === action.client && call.invocation.time <= action.at.ns) ?? null);

/** Faults of one kind that start and end together share a lane. */
function inLanes(faults: readonly ColouredFault[]): FailureContext['faults'] {
  const spanOf = ({ kind, shape, cut, fromNs, toNs }: ColouredFault): string =>
    JSON.stringify([kind, shape, cut, Math.round(fromNs / 1e6), Math.round(toNs / 1e6)]);
  return [...Map.groupBy(faults, spanOf).values()].flatMap((some) => {
    const [fault] = some;
    const nodes = [...new Set(some.flatMap(({ nodes: on }) => on))];
    return fault === undefined
      ? []
      : [{ ...fault, label: faultLabel(some.length === 1 ? fault : { ...fault, nodes }) }];
  });
}

/** If nodes change roles endlessly, no operation shows the problem, so the leaders are listed instead. */
function leaders({ subject: { recording, term }, summary: { checkers } }: View): Html | null {
  const isUnstable = checkers.some(
    ({ name, answer, verdict }) => name === 'progress' && answer === 'invalid' && findingsIn(verdict).length === 0,
  );
  return isUnstable && recording !== null ? leadersCard(recording.records, term) : null;
}

function failure(view: View): Section | null {
  const { summary } = view;
  const [body, led] = [wentWrong(summary, contextOf(view)), leaders(view)];
  const table = anomaliesTable(summary.lead.anomalies);
  // With a trace, the cause follows, and the banner has the counts already.
  const anomalies =
    table === null || view.subject.recording === null
      ? table
      : html`<details>
          <summary>What the anomalies mean</summary>
          ${table}
        </details>`;
  const title = summary.answer === 'invalid' ? 'What went wrong' : 'Why there is no verdict';
  return body === null && led === null ? null : { id: 'failure', title, body: html`${led} ${body} ${anomalies}` };
}

function lostWrites({ subject, summary, faults, charts }: View): Section | null {
  const { lead, endNs } = summary;
  if (lead.loss === null || !isCharted({ subject, summary })) return null;
  const body = lossPlot(lead.loss, faults, endNs, charts);
  return body === null ? null : { id: 'lost', title: 'When the lost writes were acknowledged', body };
}

function sequence({ subject, summary, quoted, timelines }: View): Section | null {
  const diagnosis = timelines.find(([id]) => id === 'dependencies')?.[1].legend ?? '';
  const found = sequenceOf({ ...subject, diagnosis }, summary, quoted);
  const hasOthers = summary.checkers.filter(({ answer }) => answer === 'invalid').length > 1;
  return found === null
    ? null
    : {
        id: 'sequence',
        title: 'What led to it',
        body: sequenceView(found, hasOthers, subject.recording?.test.settings),
      };
}

function stacks({ subject }: View): Section | null {
  if (subject.stacks === undefined) return null;
  return { id: 'stacks', title: 'Where the nodes were stuck', body: stacksView(subject.stacks) };
}

function crashed({ subject }: View): Section | null {
  const stack = crashStack(subject.results, subject.trace);
  return stack && { id: 'crash', title: `Where ${stack.node} crashed`, body: stack.body };
}

function transactions({ overlapping }: View): Section | null {
  if (overlapping === null) return null;
  return { id: 'transactions', title: 'Transactions side by side', body: sideBySideView(overlapping) };
}

function causality({ subject: { explanation }, charts }: View): Section | null {
  if (explanation === null) return null;
  return { id: 'cause', title: 'Where the failure was caused', body: causalityBody(explanation, charts) };
}

function transcript({ subject: { explanation } }: View): Section | null {
  if (explanation === null) return null;
  return { id: 'events', title: 'The run, event by event', body: transcriptBody(explanation) };
}

function checkers({ subject, summary }: View): Section | null {
  if (summary.checkers.length === 0) return null;
  return { id: 'checkers', title: 'Verdict of each checker', body: checkersTable(summary.checkers, subject.lineOf) };
}

function faultsByRole({ summary: { roles }, faults }: View): Section | null {
  if (roles.length === 0 || faults.length === 0) return null;
  return { id: 'faults-by-role', title: 'Faults by role', body: rolesTable(roles) };
}

function covered({ summary: { coverage } }: View): Section | null {
  return coverage === null ? null : { id: 'coverage', title: 'What the run covered', body: coverageTable(coverage) };
}

function consistency(view: View): Section | null {
  const verdict = spectrumIn(view.subject.results?.checkers ?? {});
  if (verdict === null) return null;
  return { id: 'consistency', title: 'Consistency', body: consistencyBody(verdict, contextOf(view)) };
}

/** A legend with the colour of each fault kind, and its description if `descriptions` has one. */
function kindsLegend(
  faults: readonly ColouredFault[],
  descriptions: Readonly<Record<string, string>> = {},
): Html | null {
  const kinds = new Map(faults.map((fault) => [fault.kind, fault.colour]));
  if (kinds.size === 0) return null;
  return html`<ul class="legend">
    ${[...kinds].map(([kind, fill]) => html`<li>${swatch(fill)}${kind}${kind in descriptions && `: ${descriptions[kind] ?? ''}`}</li>`)}
  </ul>`;
}

function nodes({ subject, summary, faults, marks }: View): Section | null {
  const { stories, standings } = summary;
  if (stories.length === 0 || !(hasRoles(stories) || faults.length > 0 || isValidRun(subject, summary))) return null;
  const { term } = subject;
  const paused = stories.some((story) => story.paused.length > 0) ? [['paused', 'paused'] as const] : [];
  const periods = stories.flatMap(({ stretches }) => stretches);
  const roles = roleKey(periods);
  const hasNamedRoles = periods.some(({ role }) => role !== null);
  const unnamed =
    hasNamedRoles && periods.some(({ up, role }) => up && role === null) ? [['other', 'no role known'] as const] : [];
  const meaning = periods.some((period) => period.term !== null) ? `The number in a bar is the node’s ${term}.` : '';
  const belongs = standings === null ? '' : 'The band below a node shows when it is a cluster member.';
  const isCrowded = stories.some(({ stretches }) => stretches.length > periodsMax);
  const thinning = isCrowded && ' Of periods that are too short to tell apart, only some are drawn.';
  const isPolled = stories.some(({ polled = [] }) => polled.length > 0);
  const body = html`${legend([...roles, ...unnamed, ...paused, ...standingKey(standings ?? []), ...versionKey(summary.versions)])}
    <figure class="chart">
      ${bothWidths((width) => timeline(stories, faults, marks, summary.endNs, width, term, summary))}
      <figcaption>
        ${hasScenarios(faults) && kindsLegend(faults)} ${meaning}
        ${isPolled && 'Roles are polled, so a bar lasts until a poll has shown a change.'} ${belongs}${thinning}
        ${faults.length > 0 && html`The <a href="#faults">faults</a> have a lane for each ${hasScenarios(faults) ? 'scenario' : 'kind'}.`}
        ${marks.length > 0 && 'A dashed line is a violation.'}
      </figcaption>
    </figure>`;
  return {
    id: 'nodes',
    title: subject.nodes.length === 1 ? 'The node over time' : `The ${number(subject.nodes.length)} nodes over time`,
    body,
  };
}

/** Two sections about the same operations of a simulated run: the program's actions line by line, and the messages. */
function course({
  subject: { recording },
  summary,
  violation,
  focused,
  taken,
  rows,
  quoted,
}: View): readonly [lines: Section | null, messages: Section | null] {
  if (recording === null || violation === null) return [null, null];
  const { faults } = summary;
  const calls = asShownBy(quoted, summary.calls);
  const { test, records } = recording;
  const chosen = focused === null ? null : recordsOf(focused);
  const note =
    taken === null
      ? null
      : { node: taken.node, at: taken.at, kind: 'taken' as const, text: taken.brief, title: taken.sentence };
  const messages = spaceTime({ ...recording, calls, faults, rows, ...violation, chosen, taken: note });
  return [
    focused === null
      ? null
      : {
          id: 'program',
          title: 'What the program did, line by line',
          body: programView({
            records,
            faults: faultSpans(test, faults),
            isLoss: violation.lostBy !== null,
            ...violation,
            ...focused,
          }),
        },
    messages === null ? null : { id: 'messages', title: 'Messages between clients and nodes', body: messages },
  ];
}

function traced({ subject: { recording }, focused }: View): Section | null {
  const body = recording === null || focused === null ? null : spansView(recording.records, focused.actions);
  return body === null ? null : { id: 'spans', title: 'Spans of these requests', body };
}

function narrated({ subject: { recording }, summary, narrative, violation, quoted }: View): Section | null {
  if (recording === null || narrative === null || violation === null) return null;
  const faults = faultSpans(recording.test, summary.faults);
  const body = narrativeView(narrative, {
    records: recording.records,
    faults,
    ...violation,
    shownBy: quoted === null ? violation.shownBy : asQuotedBy(quoted, violation.shownBy),
  });
  return { id: 'narrative', title: `What happened to ${listed(narrative.subjects)}`, body };
}

function cut({ subject: { recording, ending, nodes }, quoted, summary: { byIndex } }: View): Section | null {
  const found = cutOf(recording?.records ?? ending, nodes, byIndex.get(quoted?.operation ?? -1) ?? null);
  return found === null ? null : { id: 'cut', title: `The cut of snapshot ${found.snapshot}`, body: cutView(found) };
}

function held({ subject: { recording }, summary, violation, faults }: View): Section | null {
  const words = recording?.test.holdings;
  if (recording === null || violation === null || words === undefined) return null;
  const { test, records } = recording;
  const { violated } = violation;
  const traitors = new Set(faults.flatMap(({ kind, nodes: among }) => (kind === 'byzantine' ? among : [])));
  const body = heldTable({
    nodes: test.nodes,
    records,
    words,
    violated,
    traitors,
    named: clientNaming(records, summary.calls),
  });
  return body === null ? null : { id: 'held', title: 'State of each node', body };
}

function pictures({
  subject,
  summary: { byIndex, endNs },
  faults,
  rows,
  timelines,
}: View): readonly (Section | null)[] {
  return timelines.map(([id, picture]) => {
    const body = pictureBody(picture, { faults, endNs, byIndex, rows, lineOf: subject.lineOf });
    return body === null ? null : { id, title: picture.title, body };
  });
}

const faultRowsMax = 1000;

/** Of too many faults, the table has those around the first violation, or else the first ones. */
function faultRows({ subject, faults }: View): Html {
  if (faults.length <= faultRowsMax) return faultsTable(faults);
  const violationNs = firstViolationNs(subject) ?? 0;
  const middle = faults.findLastIndex(({ fromNs }) => fromNs <= violationNs);
  const start = Math.max(0, Math.min(middle - faultRowsMax / 2, faults.length - faultRowsMax));
  return html`<p class="note">
      The table has faults ${number(start + 1)} to ${number(start + faultRowsMax)}. The history has all of them.
    </p>
    ${faultsTable(faults.slice(start, start + faultRowsMax))}`;
}

function faultTimeline(view: View): Section | null {
  const { subject, faults } = view;
  if (subject.faults === null && faults.length === 0) return null;
  const nothing = subject.faults?.length === 0 ? 'No faults were requested.' : 'The run ended before the first fault.';
  const note = html`<p class="note">
    A fault counts only when its effect was measured while it was active: ${describeFaults(faults)}.
  </p>`;
  const body =
    faults.length === 0
      ? html`<p class="note">${nothing}</p>`
      : html`${note}${kindsLegend(faults, subject.descriptions)}${faultRows(view)}`;
  return { id: 'faults', title: 'Faults', body };
}

/** Links to files in the run's directory. `clew ui` finds them by their class, and points them to its own pages. */
const filesBeside = (text: string, files: readonly (readonly [file: string, label: string])[]): Html =>
  html`<p class="files">
    ${text} ${files.map(([file, label]) => html`<a class="file" href="${file}">${label}</a> `)}
  </p>`;

function operations({ subject, summary, statistics }: View): Section | null {
  if (summary.calls.length === 0) return null;
  const legend = summary.calls.some(({ invocation }) => isTestCommand(invocation))
    ? html`ok: the command exited with 0. Failed: it did not, but may have changed data. Unknown: it was killed or
      skipped. An assertion may fail in a command that exits with 0.`
    : html`ok: it happened. Failed: it did not happen. Unknown (‘info’ in the history): there was no definite response,
      so it may have happened, or may happen later.`;
  const note = html`<p class="note">${legend}</p>`;
  const table = latencyTable(statistics.rows, subject.hasTimes);
  const listing =
    subject.long === undefined
      ? 'All of them, client by client:'
      : `Counts and charts cover all operations, but this run is too long for pictures of its whole history. Those ${summary.answer === 'invalid' ? 'around the first violation' : 'at its start'}, client by client:`;
  return {
    id: 'operations',
    title: 'Operations',
    body: html`${note}${table}${subject.workload !== null && filesBeside(listing, [[runFiles.timeline, 'timeline']])}`,
  };
}

/** Nodes notice some things only after clients do. */
const afterNs = 0.2e9;

/** Up to when the node logs are shown, and a description of that moment: the first violation. */
function focusOf({ quoted, summary, subject }: View): { readonly untilNs: number; readonly what: string } | null {
  // What follows the last operation is Clew's own teardown.
  const justAfter = (ns: number): number => Math.min(ns + afterNs, summary.endNs);
  const ended = summary.byIndex.get(quoted?.operation ?? -1)?.completion;
  if (ended !== undefined && ended !== null) {
    if (quoted?.unmet !== undefined) return { untilNs: justAfter(ended.time), what: 'the last response' };
    // An acknowledged write was most likely lost through the next fault.
    const [next] = quoted?.kind === 'lost' ? summary.faults.filter(({ toNs }) => toNs > ended.time) : [];
    return next === undefined
      ? { untilNs: justAfter(ended.time), what: 'the wrong response' }
      : { untilNs: justAfter(next.toNs), what: `the fault ${next.kind}, the first after the acknowledgement` };
  }
  const [first] = subject.trace
    .filter(({ kind }) => kind === 'crash' || kind === 'violation')
    .sort((a, b) => a.time - b.time);
  if (first !== undefined)
    return {
      untilNs: Math.max(first.time, justAfter(first.time)),
      what: `the ${first.kind === 'crash' ? 'crash of' : 'violation at'} ${first.node}`,
    };
  // A run that was cut off has had no teardown, and its log files may be longer than its trace.
  return ['valid', 'unfinished'].includes(summary.answer) || subject.logs.length === 0 || summary.calls.length === 0
    ? null
    : { untilNs: summary.endNs, what: 'the last operation' };
}

function logs(view: View): Section | null {
  const { subject, summary } = view;
  const focus = focusOf(view);
  const files = [...logFilesOf(subject)];
  const whole = files.length === 0 ? null : filesBeside('Whole logs, as plain text:', files);
  if (focus !== null) {
    // The tests of a compose project run in a service that is no node.
    const sources = new Set([...subject.nodes, ...files.map(([, node]) => node)]);
    const excerpts = logExcerpts([...sources], subject.trace, focus.untilNs);
    const note = html`<p class="note">
      The last lines of each node up to ${moment(focus.untilNs)}, just after ${focus.what}.
    </p>`;
    if (excerpts.length > 0) return { id: 'logs', title: 'Node logs', body: html`${whole}${note}${excerpts}` };
  }
  const tails = summary.answer === 'valid' ? [] : logTails(subject.logs);
  if (tails.length > 0) return { id: 'logs', title: 'End of the node logs', body: html`${whole}${tails}` };
  return whole === null ? null : { id: 'logs', title: 'Node logs', body: whole };
}

function keptFiles({ subject: { kept } }: View): Section | null {
  const body = kept === undefined ? null : keptFilesView(kept);
  return body === null ? null : { id: 'files', title: 'Files of the nodes', body };
}

function settings({ subject }: View): Section {
  return { id: 'settings', title: 'Settings', body: settingsTable(subject.settings) };
}

/** The page for a run, as far as the run got. `charts` receives the specifications of its charts. */
export function renderReport(run: ShownRun, charts = new PageCharts()): Promise<string> {
  return charts.drawInto(render(subjectOfRun(shareableRun(run)), charts));
}

/** The page for an imported history: a run's page without the sections that need a trace. */
export function renderHistoryReport(checked: CheckedHistory): Promise<string> {
  const charts = new PageCharts();
  return charts.drawInto(pageWithClients(render(subjectOfHistory(shareableHistory(checked)), charts), checked.clients));
}

function render(subject: ReportSubject, charts: PageCharts): string {
  const view = viewOf(subject, charts);
  const { summary, quoted } = view;
  // This comes first, since other sections link to its rows.
  const wrong = failure(view);
  const [lines, sent] = course(view);
  const [own, logged, overview] = [pictures(view), logs(view), nodes(view)];
  // A stream's violation shows best beside its log.
  const symptoms = [...(quoted?.feedStream === undefined ? [] : own), wrong];
  const lost = lostWrites(view);
  const ordered = linearizationSection(Object.values(subject.results?.checkers ?? {}), contextOf(view));
  const causes = [
    crashed(view),
    stacks(view),
    narrated(view),
    cut(view),
    sequence(view),
    transactions(view),
    lines,
    causality(view),
  ].filter((section) => section !== null);
  const states = quoted === null ? [held(view), sent] : [sent, held(view)];
  const details = [
    traced(view),
    transcript(view),
    agreementSection(view),
    overview,
    // Without recorded messages, the node logs are the only evidence, so they come early.
    subject.recording === null && summary.answer === 'invalid' ? logged : null,
    checksSection(summary.otherChecks),
    covered(view),
    faultsByRole(view),
    consistency(view),
    checkers(view),
    faultTimeline(view),
    clockSection(view),
    performanceSection(view),
    operations(view),
    logged,
    keptFiles(view),
    settings(view),
  ];
  const all = [...new Set([...symptoms, ordered, ...causes, ...own, lost, ...states, ...details])].filter(
    (section) => section !== null,
  );
  // The nodes' own account of a transaction says more than its messages.
  const explanations = causes.filter(({ id }) => id !== 'sequence' || view.narrative === null);
  const open = isValidRun(subject, summary)
    ? [overview]
    : summary.answer === 'invalid'
      ? openSections(wrong, [ordered, ...explanations, ...own, lost, causes.length === 0 ? sent : null])
      : all;
  const reason = sessionNaming(subject.recording?.records ?? [], summary.calls)(summary.reason);
  return document({
    title: `${summary.answer}: ${subject.title}`,
    header: banner(subject, { ...summary, reason, answered: describeCause(view) }, view.rows),
    sections: all.filter((section) => open.includes(section)),
    folded: all.filter((section) => !open.includes(section)),
    footer: subject.footer,
  }).markup;
}

/** Says how acknowledged data was lost, or which node gave the wrong response and why. Null if unknown. */
function describeCause(view: View): string | null {
  const {
    subject: { recording },
    violation,
    summary,
    focused,
    taken,
    quoted,
    overlapping,
    narrative,
  } = view;
  // Naming the responding node and the leader would suggest a replication bug, which this is not.
  if (narrative !== null) return narrative.cause ?? (quoted === null ? summary.answered : null);
  const { violated = null, lostBy = null } = violation ?? {};
  // For lost data, how it was lost matters more than which node acknowledged it.
  if (violated !== null && lostBy !== null)
    return [`At ${moment(violated.at.ns)}, ${lostBy}.`, ...(focused?.circumstances ?? [])].join(' ');
  // What removed the data matters more than which node noticed.
  if (taken !== null) return taken.sentence;
  // If the wrong operation was not part of the race, a fault may be the cause instead.
  const mayBeFault = summary.faults.length > 0 && quoted?.kind === 'wrong answer' && overlapping?.isShown !== true;
  const race = mayBeFault ? null : (overlapping?.race ?? null);
  if (race !== null) return `${race.name}: ${race.sentence}`;
  const back = quoted === null && violated !== null ? cameBack(recording?.records ?? [], violated) : null;
  const sentences = [back, focused?.cause?.sentence ?? null, ...(focused?.circumstances ?? []), summary.answered];
  return sentences.filter((text) => text !== null).join(' ') || null;
}
