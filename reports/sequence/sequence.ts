/** Puts the evidence of a cluster's first violation in order of time, with the exits, failovers and faults that bear on it. */

import type { Finding } from '../../checkers/finding.ts';
import type { TraceRecord } from '../../src/store/run.ts';
import { isNetworkRecord, isRecovery } from '../../src/store/trace.ts';
import { count, number, moment } from '../format/values.ts';
import type { Summary } from '../run/summary.ts';
import { faultEvents, leaderEvents, lateFailovers, outageEvents, type ClusterEvent } from './events.ts';
import { logLines, type LogLine } from './logs.ts';
import { conditionChanges } from './conditions.ts';
import { evidenceOf, type Evidence, type SequenceSubject } from './evidence.ts';
import { wordsIn } from '../space-time/named.ts';
import { sessionNaming } from '../protocols/removals.ts';
import { outageStartIn } from '../run/outage-start.ts';

export interface SequenceRow extends Pick<ClusterEvent, 'kind' | 'ns' | 'text'> {
  readonly details: readonly string[];
  /** The faults and the clock of its node; empty if they are as in the node's previous row. */
  readonly conditions: string;
  readonly logs: readonly LogLine[];
  /** How many events between the previous row and this one are left out. */
  readonly skipped: number;
}

const rowsMax = 12;
const failoversMax = 3;
const recentNs = 0.5e9;
const lineLength = 120;
const linesMax = 62;
const stepsMin = 4;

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
    // Before an update, only the last outage may matter. Without an update, the last events are all there is.
    ...(anchors.length > 1 ? before.filter(({ kind }) => kind === 'down' || kind === 'up').slice(0, 2) : before),
  ]);
  return new Set([...ranked].slice(0, rowsMax));
}

const tracedEventsMax = 6;

/**
 * With a trace, each row states its node's faults. That leaves the outages of the nodes that took part, and the
 * failovers, from the first row on. A node that was restarted just before may have forgotten something.
 */
function selectTraced(events: readonly ClusterEvent[], { anchors, steps, nodes, untilNs }: Evidence) {
  const fromNs = Math.min(untilNs, ...[...anchors, ...steps].map(({ ns, at }) => at?.ns ?? ns));
  const isInvolved = ({ nodes: hit, logs }: ClusterEvent): boolean =>
    (hit ?? logs?.nodes ?? []).some((node) => nodes?.has(node));
  const outages = events.filter((event) => (event.kind === 'down' || event.kind === 'up') && isInvolved(event));
  const own = outages.filter(({ logs, nodes: hit = logs?.nodes }) =>
    anchors.some(({ at }) => hit?.includes(at?.node ?? '')),
  );
  const isRecent = ({ ns, untilNs: endNs = ns }: ClusterEvent): boolean => endNs >= fromNs - recentNs;
  const ranked = new Set([
    ...own.filter(({ ns }) => ns >= fromNs).slice(0, 2),
    ...own.filter(isRecent).slice(-2),
    ...events
      .filter(({ ns, failover }) => failover !== undefined && ns >= fromNs && !steps.some((step) => step.ns === ns))
      .slice(-2),
    ...events.filter((event) => event.isReconfiguration === true && isRecent(event)).slice(-1),
    ...outages.filter(isRecent).reverse(),
  ]);
  const chosen = [...ranked].slice(0, tracedEventsMax);
  // A node must not seem to act while it is down, or to restart without having stopped.
  const ofNode = (wanted: string, node: string) =>
    events.filter(({ kind, logs, nodes: hit = logs?.nodes }) => kind === wanted && hit?.includes(node));
  const exits = chosen.flatMap((event) =>
    event.kind === 'up'
      ? (event.logs?.nodes ?? []).flatMap((node) => ofNode('down', node).findLast(({ ns }) => ns <= event.ns) ?? [])
      : event.kind === 'down'
        ? event
        : [],
  );
  const restarts = exits.flatMap((exit) =>
    (exit.nodes ?? []).flatMap((node) => ofNode('up', node).find(({ ns }) => ns >= exit.ns) ?? []),
  );
  return new Set([...anchors, ...chosen, ...exits, ...restarts]);
}

/** About how many lines of a page an event takes. */
const linesOf = ({ text, details = [] }: ClusterEvent): number =>
  Math.ceil(text.length / lineLength) + Math.ceil(details.join(' ').length / lineLength) + 0.6;

/** The first steps that fit beside the other events, so that the list stays within two screens. */
function stepsThatFit(steps: readonly ClusterEvent[], others: Iterable<ClusterEvent>): readonly ClusterEvent[] {
  let room = linesMax - [...others].reduce((sum, event) => sum + linesOf(event), 0);
  return steps.filter((step, i) => (room -= linesOf(step)) >= 0 || i < stepsMin);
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

/** A node may have a file for each key. If the reason names such a key, what the node read of the others is noise. */
function withRelevantFiles(records: readonly TraceRecord[], reason: string): readonly TraceRecord[] {
  const nodes = new Set(records.map(({ node }) => node));
  const keys = new Set(wordsIn(reason).filter((word) => /^\D+\d+$/.test(word) && !nodes.has(word)));
  const isNamed = (record: TraceRecord): boolean => isRecovery(record) && keys.has(wordsIn(record.name).at(-1) ?? '');
  return records.some(isNamed) ? records.filter((record) => !isRecovery(record) || isNamed(record)) : records;
}

/** An outage is explained by the events at its start. Later faults only met a cluster that was down already. */
function withOutageStart(evidence: Evidence, { checkers }: Summary): Evidence {
  const start = outageStartIn(checkers.slice(0, 1).map(({ verdict }) => verdict));
  if (start === undefined || start.fromMs === 0) return evidence;
  const text = 'A client sends the last update that succeeds before the outage.';
  return { ...evidence, anchors: [{ kind: 'operation', ns: start.fromMs * 1e6, text }, ...evidence.anchors] };
}

/** Null unless a run on several nodes failed, and more is known than its operations. `finding` is the one that the page leads with. */
export function sequenceOf(
  subject: SequenceSubject,
  summary: Summary,
  finding: Finding | null,
): readonly SequenceRow[] | null {
  const { nodes, trace, recording, term } = subject;
  if (summary.answer !== 'invalid' || nodes.length < 2) return null;
  const evidence = withOutageStart(evidenceOf(finding, summary, subject), summary);
  const { anchors, untilNs } = evidence;
  const recorded = recording?.records ?? [];
  const recordedNs = recorded.at(-1)?.time ?? -Infinity;
  const records = [...recorded, ...trace.filter(({ time }) => time > recordedNs)];
  const all = [
    ...faultEvents(summary.faults, nodes),
    ...outageEvents(withRelevantFiles(records, summary.reason), summary.faults, summary.crashes),
    ...leaderEvents(summary.stories, trace, term),
  ];
  const events = withoutRepeats([
    ...all.filter(({ ns }) => ns <= untilNs),
    ...lateFailovers(summary.stories, untilNs, term),
  ]);
  const isTraced = evidence.nodes !== null;
  if (!isTraced && events.length === 0) return null;

  const selected = isTraced ? selectTraced(events, evidence) : select(events, anchors, untilNs);
  const steps = withoutRepeats(stepsThatFit(evidence.steps, selected));
  const rank = ({ kind, order = Number.MAX_SAFE_INTEGER }: ClusterEvent): number => (kind === 'up' ? -1 : order);
  const inOrder = (isTraced ? [...steps, ...anchors, ...events] : [...steps, ...events, ...anchors]).sort(
    (a, b) => a.ns - b.ns || (isTraced ? rank(a) - rank(b) : 0),
  );
  const conditionsOf = conditionChanges(summary.faults);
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
  const withClients = sessionNaming(recorded, summary.calls);
  const rows: SequenceRow[] = [];
  let skipped = 0;
  for (const event of inOrder) {
    if (selected.has(event) || event.kind === 'step') {
      const { kind, ns, text, details = [] } = event;
      rows.push({
        kind,
        ns,
        text: withClients(text),
        skipped,
        conditions: conditionsOf(event),
        details: [...details.map(withClients), ...(isTraced ? [] : describeTraffic(event, recorded, nodes))],
        logs: logsOf(event),
      });
      skipped = 0;
    } else if (!isTraced && rows.length > 0) skipped++;
  }
  return rows;
}
