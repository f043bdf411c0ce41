/** Works out, once, what several sections of a run's page need. */

import type { Finding } from '../../checkers/finding.ts';
import { statisticsOf, type Statistics } from '../summary/shown-run.ts';
import { timesOfCalls } from '../summary/statistics.ts';
import type { PageCharts } from '../charts/page-charts.ts';
import type { FailureContext } from './failures.ts';
import { atItsNodes, faultLabel, type ColouredFault } from '../summary/fault-intervals.ts';
import type { Rows } from '../summary/links.ts';
import { colour } from '../html/html.ts';
import { faultColour } from '../charts/colours.ts';
import { clientOf, type Call } from '../summary/operations.ts';
import { picturesOf } from './pictures.ts';
import type { Action } from '../program/actions.ts';
import type { ReportInput } from '../summary/input.ts';
import { summarise, type Summary } from '../summary/summary.ts';
import { describeUnmarked } from '../summary/violation.ts';
import { answeredBy } from '../summary/nodes/responder.ts';
import { inLines } from '../format/values.ts';
import type { Explanation } from '../explanation/explanation.ts';
import { explanationOf } from '../explanation/select.ts';
import { shortReason } from '../summary/short-reason.ts';
import { scenarioAt } from './fault-lanes.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';
import { analyse, type Analysis } from '../explanation/analysis.ts';

/** Everything that several sections of the page need. */
export interface View extends Analysis {
  readonly input: ReportInput;
  readonly summary: Summary;
  readonly statistics: Statistics;
  /** The finding that the page leads with; null if the violation concerns nodes. */
  readonly quoted: Finding | null;
  /** The steps that led to the violation; null if no more is known than its symptom. */
  readonly explanation: Explanation | null;
  readonly faults: readonly ColouredFault[];
  /** The operations that have a table row to link to. Grows while the page is built. */
  readonly rows: Rows;
  /** The times of wrong responses, broken invariants and crashes, that of the page's violation first. */
  readonly marks: readonly number[];
  /** For the charts that mark them: a sentence if the verdicts lack some. */
  readonly unmarked: string;
  readonly charts: PageCharts;
  /** The system's and the workload's own pictures. */
  readonly timelines: ReturnType<typeof picturesOf>;
}

export function viewOf(input: ReportInput, charts: PageCharts): View {
  const { colours } = input;
  const summary = summarise(input);
  const first = summary.violation?.finding ?? null;
  const quoted = first === null ? null : { ...first, reason: inLines(first.reason, input.lineOf) };
  const kinds = [...new Set(summary.faults.map(({ kind }) => kind))];
  const analysis = analyse(input, summary, quoted);
  return {
    ...analysis,
    input,
    summary,
    statistics: input.long?.statistics ?? statisticsOf(timesOfCalls(summary.calls), summary.endNs, input),
    quoted,
    explanation: explanationOf(input, summary, quoted, analysis),
    faults: summary.faults.map((fault) => ({
      ...fault,
      colour: colour(colours[fault.kind], faultColour(kinds.indexOf(fault.kind))),
      ...omitUndefined({ scenario: scenarioAt(input.scenarios, fault.fromNs) }),
    })),
    rows: new Set(),
    charts,
    timelines: picturesOf(input, summary.endNs, analysis.symptom?.subject ?? {}),
    marks: marksOf(summary),
    unmarked: describeUnmarked(input.results?.checkers ?? {}, summary.violations),
  };
}

/** Lines that are closer would merge. */
const marksMax = 200;

/** One violation of each slice of the run that has any. */
function marksOf({ violations, endNs }: Summary): readonly number[] {
  const times = violations.flatMap(({ ns }) => ns ?? []);
  return [...Map.groupBy(times, (ns) => Math.floor((ns / endNs) * marksMax)).values()].flatMap(([ns]) => ns ?? []);
}

export function contextOf({
  input: { hasTimes, lineOf, term, rules, isShrunk },
  summary,
  faults,
  rows,
  quoted,
  focused,
  taken,
}: View): FailureContext {
  const { calls, byIndex, answered, stories } = summary;
  return {
    hasTimes,
    lineOf,
    calls,
    byIndex,
    faults: inLanes(faults.flatMap((fault) => atItsNodes(fault, stories))),
    answeredBy: (call) => answeredBy(call, stories, term),
    rows,
    rules,
    isShrunk,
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
