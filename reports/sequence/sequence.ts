/** Selects about a dozen events that show what a cluster went through before its first violation. */

import type { Finding } from '../../checkers/finding.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { isNetworkRecord, wentWrong } from '../../src/store/trace.ts';
import { operationAbout } from '../format/truncate.ts';
import { count, number, shorten, moment } from '../format/values.ts';
import { answeringNode, describeWrong, isLostUpdate, type Call } from '../run/operations.ts';
import type { ReportSubject } from '../run/subject.ts';
import type { Summary } from '../run/summary.ts';
import { faultEvents, leaderEvents, lateFailovers, outageEvents, type ClusterEvent } from './events.ts';
import { logLines, type LogLine, type LogQuery } from './logs.ts';

export interface SequenceRow extends Pick<ClusterEvent, 'kind' | 'ns' | 'text'> {
  readonly details: readonly string[];
  readonly logs: readonly LogLine[];
  /** How many events between the previous row and this one are left out. */
  readonly skipped: number;
}

const rowsMax = 12;
const failoversMax = 3;
const operationMax = 70;
const reasonMax = 200;

const endOf = ({ invocation, completion }: Call): number => (completion ?? invocation).time;

function operationEvent(call: Call, finding: Finding, isWrong: boolean): ClusterEvent {
  const { process, time } = call.invocation;
  const node = answeringNode(call);
  const label = operationAbout(call, isWrong ? finding.reason : '', operationMax, true);
  const outcome =
    call.completion?.type === 'fail' ? 'fails' : call.completion?.type === 'ok' ? 'succeeds' : 'has an unknown outcome';
  const text = `“${label}” of process ${process}${node === null ? '' : ` at ${node}`} ${isWrong ? describeWrong(call, finding.kind) : outcome}.`;
  const event = { kind: isWrong ? 'violation' : 'operation', ns: endOf(call), text } as const;
  return node === null ? event : { ...event, traffic: { node, fromNs: time, label: 'During it' } };
}

/** The events that show the violation, and the time after which nothing can have caused it. */
function evidenceOf(finding: Finding | null, { byIndex, reason, endNs }: Summary, trace: readonly TraceRecord[]) {
  const errorsUntil = (toNs: number): LogQuery => ({
    topic: 'end',
    nodes: [...new Set(trace.map(({ node }) => node))],
    fromNs: 0,
    toNs,
  });
  const wrong = byIndex.get(finding?.operation ?? -1);
  if (finding === null || wrong === undefined || finding.unmet !== undefined) {
    const record = trace.find(wentWrong);
    const ns = record?.time ?? endNs;
    const text = `${record === undefined ? 'Found at the end' : 'Violation'}: ${shorten(reason, reasonMax)}`;
    const event: ClusterEvent = { kind: 'violation', ns, text, ...(record === undefined && { logs: errorsUntil(ns) }) };
    return { anchors: record?.kind === 'crash' ? [] : [event], untilNs: ns };
  }
  const others = finding.others.flatMap((index) => byIndex.get(index) ?? []).filter((call) => call !== wrong);
  const calls = [...others.slice(-1), wrong];
  const lastNs = Math.max(...calls.map(endOf));
  return {
    anchors: calls.map((call) => ({
      ...operationEvent(call, finding, call === wrong),
      ...(call === wrong && finding.kind === 'no-progress' && { logs: errorsUntil(lastNs) }),
    })),
    untilNs: isLostUpdate(wrong, finding.kind) && lastNs === endOf(wrong) ? endNs : lastNs,
  };
}

/** The fault that was most likely behind a failover: one in force at the old leader, any in force, or else the last. */
function faultBefore({ ns, failover }: ClusterEvent, events: readonly ClusterEvent[]): ClusterEvent | undefined {
  const earlier = events.filter((event) => event.nodes !== undefined && event.ns <= ns);
  const active = earlier.filter(({ untilNs = -Infinity }) => untilNs >= ns);
  const hitsLeader = ({ nodes = [] }: ClusterEvent): boolean => nodes.includes(failover?.from ?? '');
  return active.findLast(hitsLeader) ?? active.at(-1) ?? earlier.at(-1);
}

/** Each with its fault. Of many, those around `fromNs` and the last one. */
function failovers(events: readonly ClusterEvent[], fromNs: number): readonly ClusterEvent[] {
  const all = events.filter(({ failover }) => failover !== undefined);
  const nearest = [all.find(({ ns }) => ns > fromNs), all.findLast(({ ns }) => ns <= fromNs), ...all.toReversed()];
  return [...new Set(nearest.filter((event) => event !== undefined))]
    .slice(0, failoversMax)
    .flatMap((event) => [event, faultBefore(event, events) ?? event]);
}

/**
 * Failovers and what was in force at an anchor come first, then the events just after the first anchor and just before the end: a
 * write is usually lost soon after its acknowledgement, however late a read shows that.
 */
function select(events: readonly ClusterEvent[], anchors: readonly ClusterEvent[], untilNs: number) {
  const fromNs = Math.min(untilNs, ...anchors.map(({ ns }) => ns));
  const activeAt = (ns: number) =>
    events.filter((event) => event.ns <= ns && ns <= (event.untilNs ?? -Infinity)).reverse();
  const between = events.filter(({ ns }) => ns > fromNs);
  const before = events.filter(({ ns }) => ns <= fromNs).reverse();
  const ranked = new Set([
    ...anchors,
    ...failovers(events, fromNs),
    ...activeAt(fromNs).slice(0, 3),
    ...activeAt(untilNs).slice(0, 3),
    ...between.slice(0, 6),
    ...between.toReversed(),
    ...before,
  ]);
  return new Set([...ranked].slice(0, rowsMax));
}

/** Counts a node's messages to and from each peer, which needs no decoder. */
function describeTraffic(
  { traffic, ns }: ClusterEvent,
  records: readonly TraceRecord[],
  nodes: readonly string[],
): readonly string[] {
  // Of a long run only some messages are kept.
  const isRecorded = (fromNs: number): boolean =>
    (records.find(isNetworkRecord)?.time ?? Infinity) <= fromNs && ns <= (records.at(-1)?.time ?? -Infinity);
  if (traffic === undefined || !isRecorded(traffic.fromNs)) return [];
  const { node, fromNs, label } = traffic;
  const own = records.filter((record) => record.node === node && nodes.includes(record.name));
  if (own.length === 0) return [];
  const during = own.filter(({ time }) => time >= fromNs && time <= ns);
  if (during.length === 0) return [`${label}, the trace has no message between ${node} and another node.`];
  const describe = (kind: string, preposition: string): string => {
    const amounts = nodes
      .map((peer) => ({ peer, amount: during.filter((record) => record.kind === kind && record.name === peer).length }))
      .filter(({ amount }) => amount > 0)
      .map(({ peer, amount }, i) => `${i === 0 ? count(amount, 'message') : number(amount)} ${preposition} ${peer}`);
    return amounts.join(', ') || `no message ${preposition} another node`;
  };
  return [`${label}, ${node} sent ${describe('send', 'to')}; it received ${describe('deliver', 'from')}.`];
}

/** In order of time. Faults that begin together, such as one for each link, may read the same. */
const withoutRepeats = (events: readonly ClusterEvent[]): readonly ClusterEvent[] =>
  [...new Map(events.map((event) => [`${moment(event.ns)} ${event.text}`, event])).values()].sort(
    (a, b) => a.ns - b.ns,
  );

/** Null unless a run on several nodes failed after a cut, an exit or an election. `finding` is the one that the page leads with. */
export function sequenceOf(
  { nodes, trace, recording, term }: Pick<ReportSubject, 'nodes' | 'trace' | 'recording' | 'term'>,
  summary: Summary,
  finding: Finding | null,
): readonly SequenceRow[] | null {
  if (summary.answer !== 'invalid' || nodes.length < 2) return null;
  const { anchors, untilNs } = evidenceOf(finding, summary, trace);
  const recorded = recording?.records ?? [];
  const recordedNs = recorded.at(-1)?.time ?? -Infinity;
  const records = [...recorded, ...trace.filter(({ time }) => time > recordedNs)];
  const all = [
    ...faultEvents(summary.faults, nodes),
    ...outageEvents(records, summary.faults, summary.crashes),
    ...leaderEvents(summary.stories, trace, term),
  ];
  const events = withoutRepeats([
    ...all.filter(({ ns }) => ns <= untilNs),
    ...lateFailovers(summary.stories, untilNs, term),
  ]);
  const hasCut = summary.faults.some(({ cut, fromNs }) => cut !== undefined && fromNs <= untilNs);
  if (!hasCut && events.every(({ kind }) => kind === 'fault')) return null;

  const selected = select(events, anchors, untilNs);
  const quoted: LogLine[] = [];
  const logsOf = ({ logs, ns }: ClusterEvent): readonly LogLine[] => {
    if (logs === undefined) return [];
    // What a node logs after its next restart belongs to that one.
    const next = events.find(
      (one) => one.kind === 'up' && one.ns > ns && one.logs?.nodes.some((node) => logs.nodes.includes(node)),
    );
    const toNs = Math.min(logs.toNs, Math.max(ns, untilNs), (next?.ns ?? Infinity) - 1);
    const lines = logLines(trace, { ...logs, toNs }, ns, quoted);
    quoted.push(...lines);
    return lines;
  };
  const rows: SequenceRow[] = [];
  let skipped = 0;
  for (const event of [...events, ...anchors].sort((a, b) => a.ns - b.ns)) {
    if (selected.has(event)) {
      const { kind, ns, text, details = [] } = event;
      rows.push({
        kind,
        ns,
        text,
        skipped,
        details: [...details, ...describeTraffic(event, recorded, nodes)],
        logs: logsOf(event),
      });
      skipped = 0;
    } else skipped++;
  }
  return rows;
}
