/**
 * Renders each checker finding as a card: the explanation, a timeline of the operations involved, and the proof steps.
 */

import { subjectOfFinding } from '../../src/store/violation-subject.ts';
import type { Measured } from '../../checkers/data/data-checker.ts';
import { isList } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';
import type { FailureWindow } from '../../checkers/explanation/linearization.ts';
import { cycleOf, type Finding, type FindingPart, type Possible } from '../../checkers/finding.ts';
import { besideSequential } from './beside-sequential.ts';
import { chainView } from './chain.ts';
import { isMeasured } from '../summary/chart-points.ts';
import { cycleView } from './cycle.ts';
import { asQuotedBy, boundedAnswersIn, callsOf, evidenceOf, findingsIn } from '../summary/evidence.ts';
import { evidenceView, left } from './evidence-view.ts';
import { linksOf, operationsTable, picture, titleOf, type FailureContext } from './failures.ts';
import { bullets, folded } from '../html/blocks.ts';
import { html, type Html } from '../html/html.ts';
import { lackingUpdatesView } from './lacking-updates.ts';
import { windowView } from './linearization.ts';
import type { CheckerLine, VerdictStatus } from '../summary/summary.ts';
import type { ConvergenceVerdict } from '../../checkers/eventual/convergence.ts';
import type { Verdict } from '../../checkers/verdict.ts';
import { count, inLines, number, operation, sentence, value } from '../format/values.ts';
import { describeViolationCount, violationCount } from '../summary/violation.ts';
import { describeWrong, type Call, answeringNode } from '../summary/operations.ts';
import type { SpectrumResult, SpectrumVerdict } from '../../checkers/spectrum/spectrum.ts';
import { answerMark } from './banner.ts';
import { describeReason, requiredTitle } from '../summary/spectrum.ts';
import { anomaliesTable, exampleLink } from '../anomalies/table.ts';
import { wideTable } from '../html/tables.ts';
import { statementsView } from '../transactions/client-statements.ts';

/** How many preceding operations the timeline shows if the finding names no others. */
const precedingMax = 8;

/** The time series in a verdict's `overTime` evidence, by name. Skips entries with fewer than two valid samples. */
export function measuredIn(verdict: Verdict): readonly (readonly [what: string, values: readonly Measured[]])[] {
  const found = evidenceOf(verdict).find(([name]) => name === 'overTime')?.[1];
  return Object.entries((found ?? {}) as Readonly<Record<string, Json>>).flatMap(([what, values]) => {
    const all = isList(values) ? (values as readonly unknown[]).filter(isMeasured) : [];
    return all.length < 2 ? [] : [[what, all] as const];
  });
}

/** The operations to draw, including the wrong one. */
interface Shown {
  readonly calls: readonly Call[];
  readonly failed: Call;
}

const isFailedWrite = (index: number, smallest: Finding['smallest'], byIndex: FailureContext['byIndex']): boolean =>
  smallest?.positions.includes(index) === false && byIndex.get(index)?.completion?.type === 'fail';

/** Larger timelines are unreadable. Beyond this size, only the operations that the proof names first are drawn. */
const drawnMax = 40;

/**
 * The finding's minimal failing history, ready to draw. Null if it has none, or if it is too large and has no arrows to
 * select operations by.
 */
function minimalShown(
  { smallest, operation, others, arrows = [] }: Finding,
  { byIndex }: FailureContext,
): Shown | null {
  if (smallest === undefined || smallest === null) return null;
  // A history fails without the failed write whose value was read, but a reader needs to see that write.
  if (others.some((index) => isFailedWrite(index, smallest, byIndex))) return null;
  const all = callsOf(smallest, byIndex);
  const named = [operation, ...others.slice(-drawnMax / 2), ...arrows.flatMap(({ from, to }) => [from, to])];
  const first = new Set([...new Set(named)].slice(0, drawnMax));
  const calls = all.length <= drawnMax ? all : all.filter(({ invocation }) => first.has(invocation.index));
  const failed = calls.find(({ invocation }) => invocation.index === operation);
  return failed === undefined || (calls !== all && arrows.length === 0) ? null : { calls, failed };
}

/** The operations that the finding names in the full history, or else those that precede the wrong one. */
function inFullHistory(finding: Finding, { calls, byIndex, behind }: FailureContext): Shown | null {
  const { operation, others, around, unmet } = finding;
  const failed = byIndex.get(operation);
  if (failed === undefined) return null;
  const { key, index } = failed.invocation;
  const cause = behind(finding);
  // If the cause is known, the other operations of that time are left out.
  const isKnown = cause.calls.length > 0 || others.some((other) => isFailedWrite(other, finding.smallest, byIndex));
  const named = isKnown ? others : (around ?? others);
  const earlier = (than: number): readonly Call[] =>
    calls.filter(({ invocation }) => invocation.key === key && invocation.index < than).slice(-precedingMax);
  const wanted = new Set([
    failed,
    // The final results mean little without the calls that they should reflect.
    ...(unmet === undefined ? [] : earlier(Math.min(index, ...others))),
    ...cause.calls,
    ...cause.gone,
    ...(named.length > 0 ? named.map((other) => byIndex.get(other)) : earlier(index)),
  ]);
  return { calls: calls.filter((call) => wanted.has(call)), failed };
}

function describePart(
  { minimal, leftOut = 0, isShortened = false, operations }: FindingPart,
  { calls }: Shown,
  kind: string,
): Html {
  const length = operations.filter(({ type }) => type === 'invoke').length;
  const these = `these ${number(length)} operations`;
  const says =
    length === 1
      ? 'Nothing explains this result'
      : kind === notLinearizable
        ? `No order of ${these} explains their results`
        : `T${these.slice(1)} are enough to show it`;
  return html`<div class="beside">
    <h4>${minimal ? 'Minimal failing history' : 'Reduced failing history'}</h4>
    <p class="note">
      ${says}, whatever else
      happened.${
        leftOut > 0 &&
        ` Of their transactions, ${count(leftOut, 'read or write', 'reads and writes')} that ${leftOut === 1 ? 'does not matter is' : 'do not matter are'} left out.`
      }${isShortened && ' Lists show only the elements that these transactions appended.'}${calls.length < length && ` The picture shows only the ${number(calls.length)} that are named in the first steps below.`}
    </p>
  </div>`;
}

/** Null unless the run is shrunk, and has more operations than `shown`, but few enough to draw. */
function wholeRun(shown: Shown, { operation }: Finding, { isShrunk, calls, byIndex }: FailureContext): Shown | null {
  const failed = byIndex.get(operation);
  const isWanted = isShrunk && calls.length > shown.calls.length && calls.length <= drawnMax;
  return isWanted && failed !== undefined ? { calls, failed } : null;
}

/**
 * The timeline and table of a finding: its minimal history, or else the operations it names. Null if the history lacks
 * them. Beside another picture of the same operations, the timeline is folded.
 */
function operationsOf(
  finding: Finding,
  context: FailureContext,
  isDrawn: boolean,
  hasOtherPicture: boolean,
): Html | null {
  const inContext = inFullHistory(finding, context);
  const minimalPart = minimalShown(finding, context);
  const main = minimalPart ?? inContext;
  if (main === null) return null;
  const blame = blames.get(finding.kind) ?? describeWrong(main.failed, finding);
  const isWriteCycle = cycleOf(finding)?.every(({ edge }) => edge === 'ww') === true;
  const note =
    finding.unmet !== undefined ? null : isWriteCycle ? 'completes the cycle, and need not be at fault itself' : blame;
  const drawn = ({ calls, failed }: Shown): Html => {
    const drawnCalls = new Map(calls.map((call) => [call.invocation.index, call]));
    const links = linksOf(finding, minimalPart === null ? context.byIndex : drawnCalls);
    const behind = minimalPart === null ? context.behind(finding) : { moments: [], gone: [] };
    return picture(calls, failed, context, note, { links, about: subjectOfFinding(finding, context.byIndex), behind });
  };
  const whole = wholeRun(main, finding, context);
  // Build the table first, because timelines link only to operations that already have a row.
  const listed = whole ?? (finding.around === undefined ? main : (inContext ?? main));
  const table = operationsTable(listed.calls, listed.failed, note, context);
  if (!isDrawn) return table;
  const proof = html`${minimalPart !== null && finding.smallest && describePart(finding.smallest, minimalPart, finding.kind)}
  ${drawn(main)}`;
  const wider =
    whole !== null
      ? folded('All operations of the shrunk run', drawn(whole))
      : listed.calls.length > main.calls.length && minimalPart !== null
        ? folded('With the surrounding operations', drawn(listed))
        : null;
  return html`${hasOtherPicture ? folded('Timeline by client', proof) : proof} ${wider} ${table}`;
}

/** The shorter of a window and a failing history is shown, and the other is folded. */
function withWindow(
  { smallest }: Finding,
  window: FailureWindow,
  timeline: Html | null,
  context: FailureContext,
): Html {
  const length = smallest?.operations.filter(({ type }) => type === 'invoke').length ?? Infinity;
  const [shown, title, other] =
    length <= Math.min(drawnMax, window.order.steps.length)
      ? [timeline, 'The states that lead to it', windowView(window, context)]
      : [
          windowView(window, context),
          length <= drawnMax ? 'A history that fails by itself' : 'The surrounding operations',
          timeline,
        ];
  return html`${shown} ${folded(title, other)}`;
}

/** Proof steps beyond this number are collapsed. */
const stepsMax = 12;

function stepList(steps: readonly string[]): Html | null {
  if (steps.length === 0) return null;
  const items = steps.map((text) => html`<li>${sentence(text)}</li>`);
  return html`<ol class="steps">
      ${items.slice(0, stepsMax)}
    </ol>
    ${
      items.length > stepsMax &&
      html`<details>
        <summary>${count(items.length - stepsMax, 'more step')}</summary>
        <ol class="steps" start="${stepsMax + 1}">
          ${items.slice(stepsMax)}
        </ol>
      </details>`
    }`;
}

const possibleList = ({ what, values, more }: Possible): Html =>
  html`<p class="states">
    ${values.length === 0 ? `${what}.` : html`<span>${what}: </span>${values.map((held) => html`<code class="chip">${held}</code> `)}${more}`}
  </p>`;

function orderList(orders: NonNullable<Finding['orders']>, wrong: Call, { byIndex }: FailureContext): Html | null {
  const all = orders.filter(({ order }) => order.length > 0);
  if (all.length === 0) return null;
  const named = (index: number): Html | null => {
    const call = byIndex.get(index);
    if (call === undefined) return null;
    return html`<code>${operation(call.invocation, call.completion)}</code
      ><small>p${String(call.invocation.process)}</small>`;
  };
  const one = ({ order, state }: (typeof all)[number]): Html =>
    html`<li>
      ${order.map((index, i) => html`${i > 0 && html`<span class="then">then</span>`}${named(index)}`)}
      <span class="then">leaves</span><code class="chip">${state}</code>
      <span class="stuck">✗ cannot explain <code>${operation(wrong.invocation, wrong.completion)}</code></span>
    </li>`;
  return html`<details>
    <summary>${count(all.length, 'possible order')} of the operations before it</summary>
    <ol class="paths">
      ${all.map(one)}
    </ol>
  </details>`;
}

interface CardOptions {
  readonly isDrawn?: boolean;
  /** The title of the consistency model that had to hold. */
  readonly required?: string | undefined;
  /** Extra content at the end of the card. */
  readonly more?: Html | null;
}

/** `Key shop0: “each order was packed” does not hold in the end`. */
const unmetTitle = (unmet: string, key: string | null): Html =>
  html`${key !== null && html`Key <code>${key}</code>: `}“${unmet}” does not hold in the end`;

/** A finding names the weakest model that it violates, which the user may never have asked for. */
const describeBroken = (breaks: string, required = breaks): string =>
  required === breaks ? `not ${breaks}` : `not ${required}, nor ${breaks}`;

const cycleConclusion = 'So each of these would have to come before itself, and no order explains them.';

/** The card of one finding: explanation, expected values, timeline, table and proof steps. */
function findingCard(finding: Finding, context: FailureContext, options: CardOptions): Html {
  const { isDrawn = true, required, more = null } = options;
  const { lineOf, alreadyShown, byIndex } = context;
  const { steps = [], possible, orders = [], known, unmet, breaks, repeats = 1 } = finding;
  const wrong = byIndex.get(finding.operation);
  const [named] = asQuotedBy(finding, wrong === undefined ? [] : [wrong]);
  const { key = wrong?.invocation.key ?? null } = finding;
  const reason = inLines(finding.reason, lineOf);
  const by = finding.smallest === undefined || wrong === undefined ? null : context.answeredBy(wrong);
  const hasRole = by !== null && wrong !== undefined && by !== answeringNode(wrong);
  const heading = unmet === undefined ? undefined : unmetTitle(unmet, key);
  const cycle = cycleOf(finding);
  const drawCycle = (): Html | null => (cycle === null ? null : cycleView(cycle, finding, context));
  // The pictures link to the rows of the table, so they are drawn again after it.
  const timeline = operationsOf(finding, context, isDrawn, (drawCycle() ?? chainView(finding, context)) !== null);
  const operations = finding.window === undefined ? timeline : withWindow(finding, finding.window, timeline, context);
  const drawnCycle = drawCycle();
  const chain = drawnCycle === null ? chainView(finding, context) : null;
  const isSaid = [reason, inLines(finding.brief ?? finding.reason, lineOf)].some((one) => alreadyShown.includes(one));
  const otherSteps = steps.filter((step) => drawnCycle === null || !cycle?.some(({ text }) => text === step));
  const proof = stepList(otherSteps.map((text) => inLines(text, lineOf)));
  return html`<article class="failure-card">
    <h3>
      ${heading ?? (named === undefined ? `Operation ${number(finding.operation)}, which the history no longer has` : titleOf(named, key, context, subjectOfFinding(finding, context.byIndex)))}${breaks !== undefined && `: ${describeBroken(breaks, required)}`}
    </h3>
    ${!isSaid && html`<p class="explanation">${sentence(reason)}</p>`}
    ${hasRole && !alreadyShown.includes(by) && html`<p class="explanation">Answered by ${by}.</p>`}
    ${finding.sideBySide !== undefined && besideSequential(finding.sideBySide)}
    ${possible !== undefined && possibleList(possible)} ${drawnCycle ?? chain} ${operations}
    ${lackingUpdatesView(finding, context)}
    ${chain === null || proof === null ? proof : folded('The proof in sentences', proof)}
    ${known !== undefined && steps.length > 0 && cycle !== null && html`<p class="explanation conclusion">${cycleConclusion}</p>`}
    ${wrong !== undefined && orderList(orders, wrong, context)}
    ${known !== undefined && html`<p class="note">${known}${repeats > 1 && ' This is its earliest occurrence.'}</p>`}
    ${isDrawn && statementsView(finding, byIndex)} ${more}
  </article>`;
}

const notLinearizable = 'not linearizable';
const blames = new Map([
  [notLinearizable, 'cannot be linearized'],
  ['not linearizable within bounds', 'cannot be linearized within the bounds'],
]);
const picturesMax = 5;

/**
 * The cards of one checker. The finding about the operation `about`, or else the first, is expanded, and the rest are
 * collapsed. Each finding that has its own sub-history gets a card; the others are listed.
 */
export function findingCards(line: CheckerLine, context: FailureContext, about?: Call): Html {
  const all = findingsIn(line.verdict);
  const finding = all.find(({ operation: index }) => context.byIndex.get(index) === about) ?? all[0];
  const bounded = boundedAnswersIn(line.verdict).filter(({ operation: index }) => context.byIndex.has(index));
  if (bounded.length > 0) return boundedCards(bounded, context);
  if (finding === undefined || !context.byIndex.has(finding.operation)) return evidenceCard(line, context);
  const more = all.filter((other) => other !== finding);
  const [cards, brief] = [more.filter(hasPart), more.filter((other) => !hasPart(other))];
  const total = violationCount(line.verdict);
  const listed = brief.slice(0, moreMax);
  const unlisted = total - 1 - cards.length - listed.length;
  const unordered = all.filter(({ kind }) => kind === notLinearizable);
  const required = requiredTitle(line.verdict);
  return html`${findingCard(finding, context, { required, more: divergences(line.verdict) })}
  ${
    total > 1 &&
    folded(
      `${number(total - 1)} more of ${describeViolationCount({ [line.name]: line.verdict })}`,
      cards.map((other, i) => findingCard(other, context, { required, isDrawn: i < picturesMax })),
      listed.length > 0 && bullets(listed.map(({ reason }) => reason)),
      unlisted > 0 && html`<p class="note">Not listed here: ${number(unlisted)} of them.</p>`,
    )
  }
  ${unordered.length > 0 && linearizabilityNote(unordered)}`;
}

function boundedCards([first, ...more]: readonly Finding[], context: FailureContext): Html {
  return html`${first && findingCard(first, context, {})}
    ${
      more.length > 0 &&
      folded(
        count(more.length, 'more key'),
        html`${more.slice(0, picturesMax).map((other) => findingCard(other, context, {}))}`,
      )
    }
    <p class="note">
      This is no verdict. A call that timed out may take effect at any later time, and the search could not try all such
      orders. It has tried all those within these bounds. If you know that the bounds hold, the history is not
      linearizable.
    </p>`;
}

const hasPart = ({ smallest }: Finding): boolean => smallest !== undefined;

function linearizabilityNote(findings: readonly Finding[]): Html {
  const where = findings.some(({ key = null }) => key !== null) ? ` for ${count(findings.length, 'key')}` : '';
  return html`<p class="note">
    A system is linearizable if each operation takes effect at one moment between its invocation and its completion.
    Then some order of all operations explains every result. Here no such order exists${where}.
  </p>`;
}

/** The card of a checker whose verdict names no operation. */
function evidenceCard({ name, says, answer, verdict }: CheckerLine, context: FailureContext): Html {
  const diverged = divergences(verdict);
  const evidence = evidenceView(verdict, context.lineOf, [
    'overTime',
    ...(diverged === null ? [] : ['divergences', 'nodes']),
  ]);
  return html`<article class="failure-card">
    <h3>Checker ${name}</h3>
    ${(answer === 'unknown' || !context.alreadyShown.includes(says)) && html`<p class="explanation">${says}</p>`}
    ${diverged}
    ${
      evidence !== null &&
      (answer === 'unknown' ? folded('Evidence', evidence) : html`<div class="evidence-box">${evidence}</div>`)
    }
  </article>`;
}

const moreMax = 20;

// The most rows in the table of keys on which the nodes' final reads differ.

const keysMax = 12;

type Fields = Readonly<Record<string, unknown>>;

/**
 * A table of diverging final reads, with one row per key and one column per node. Null for other verdicts, and if all
 * nodes agree.
 */
function divergences(verdict: Verdict): Html | null {
  const { nodes, divergences: all } = verdict as unknown as Fields & Partial<ConvergenceVerdict>;
  if (!Array.isArray(nodes) || !Array.isArray(all) || all.length === 0) return null;
  const shown = (all as ConvergenceVerdict['divergences']).slice(0, keysMax);
  return html`${wideTable(
    ['Key', ...(nodes as readonly string[])],
    shown.map(({ key, reads }) => {
      const answers = (nodes as readonly string[]).map((node) => reads.find((read) => read.node === node));
      return html`<tr>
        <td><code>${key ?? 'the value'}</code></td>
        ${answers.map((read) => html`<td>${read === undefined ? '–' : value(read.value)}</td>`)}
      </tr>`;
    }),
  )}
  ${left(all.length, shown.length)}`;
}

// The most findings to explain below the table of consistency models.

const explainedMax = 3;

/** The findings against a model that was required are not here: they belong to the section "What went wrong". */
export function consistencyBody(verdict: SpectrumVerdict, context: FailureContext): Html {
  const { models, assumed = [] } = verdict;
  return html`<p class="note">
      A consistency model defines which results a system may return. The strongest is listed first. ${verdict.summary}
    </p>
    ${assumed.map((sentence) => html`<p class="note">Assumed: ${sentence}.</p>`)}
    ${wideTable(
      ['Model', 'Guarantee', 'Verdict', 'Why'],
      models.map((result) => row(result, models)),
    )}
    ${anomaliesTable(models)}
    ${(verdict.valid === false ? [] : findingsIn(verdict))
      .slice(0, explainedMax)
      .map((finding) => findingCard(finding, context, {}))}`;
}

function row(result: SpectrumResult, models: readonly SpectrumResult[]): Html {
  const { title, promise, valid } = result;
  const answer: VerdictStatus = valid === true ? 'valid' : valid === false ? 'invalid' : 'unknown';
  return html`<tr>
    <td class="nowrap">${title}</td>
    <td>${promise} ${exampleLink(result.model)}</td>
    <td>${answerMark(answer)}</td>
    <td>${describeReason(result, models)}</td>
  </tr>`;
}
