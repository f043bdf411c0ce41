/** Evidence for partitions and clogs: when each node last received anything from each peer, as the nodes' hosts report it. */

import type { Edge, Observation } from '../../src/cluster/faults.ts';
import { unlessBypassed } from './bypass.ts';
import { durationText, waitUntil } from './measure.ts';
import type { Evidence, NemesisTarget } from '../fault.ts';
import { allEdges, edgeKey } from '../topology.ts';

/** Hosts ping idle links about every 100 ms; a link counts as silent after this long without a message. */
export const silenceMs = 250;

/**
 * The message wording for a fault that silences links, and how long in-flight messages may still arrive, on top of the
 * delays of other faults.
 */
interface SilenceLabels {
  readonly past: string;
  readonly event: string;
  readonly underWayMs: number;
}

const cutLabels: SilenceLabels = { past: 'cut', event: 'cut', underWayMs: 0 };

/**
 * Measures whether `edges` have been silent since `cutAt`, and whether other links carry traffic. In-flight messages
 * may still arrive, so the first half of the time (at most one second, plus the delay of other faults on the edge) is
 * ignored. Nodes that are down or have just restarted are left out, since their silence has another cause.
 */
export async function observeSilence(
  target: NemesisTarget,
  edges: readonly Edge[],
  cutAt: number,
  { past, event, underWayMs }: SilenceLabels = cutLabels,
): Promise<Evidence> {
  const touched = target.nodes.filter((node) => edges.some(([from, to]) => from === node || to === node));
  const running = touched.filter((node) => target.state(node).status === 'running');
  const settledAt = Math.max(cutAt, ...running.map((node) => target.state(node).since));
  const delayMs = Math.max(0, ...edges.map((edge) => totalDelay(target, edge)));
  await waitUntil(target, settledAt + 2 * (silenceMs + delayMs + underWayMs));
  const silence = await silenceNow(target, edges, cutAt, { past, event });
  return unlessBypassed(target, edges, cutAt, silence);
}

/** The same without waiting. It is `unknown` if too little time has passed. */
export async function silenceNow(
  target: NemesisTarget,
  edges: readonly Edge[],
  cutAt: number,
  { past, event }: Omit<SilenceLabels, 'underWayMs'>,
): Promise<Evidence> {
  const at = target.clock.now();
  const observations = new Map(
    await Promise.all(
      target.nodes.map(async (node): Promise<[string, Observation | null]> => [
        node,
        target.state(node).status === 'running' ? await target.observe(node) : null,
      ]),
    ),
  );
  /** Null if one end was down, or has not been up long enough. */
  const speaks = (edge: Edge): { readonly heardMs: number; readonly speaks: boolean } | null => {
    const [from, to] = edge;
    const receiver = observations.get(to) ?? null;
    if (receiver === null || (observations.get(from) ?? null) === null) return null;
    if (target.state(from).status !== 'running' || target.state(to).status !== 'running') return null;
    const elapsed = at - Math.max(cutAt, target.state(from).since, target.state(to).since);
    const leastMs = elapsed - Math.min(1000, elapsed / 2) - totalDelay(target, edge);
    // A little less than the time waited for, because real clocks are read twice.
    if (leastMs < silenceMs * 0.9) return null;
    const reportedMs = receiver.heardMs[from];
    const heardMs = reportedMs === undefined || !Number.isFinite(reportedMs) ? Number.POSITIVE_INFINITY : reportedMs;
    return { heardMs, speaks: heardMs < leastMs };
  };

  const cut = edges.map((edge) => ({ edge, seen: speaks(edge) }));
  const seen = cut.filter(({ seen }) => seen !== null);
  // Over TCP, cutting one direction stalls both. So only links that are intact both ways are expected to carry traffic.
  const intact = allEdges(target.nodes).filter(([from, to]) => !target.isCut([from, to]) && !target.isCut([to, from]));
  const others = intact.map(speaks).filter((result) => result !== null);
  const alive = others.filter((result) => result.speaks).length;
  const speaking = cut.filter(({ seen }) => seen?.speaks === true);
  const after = durationText(at - cutAt);

  if (speaking.length > 0) {
    const examples = speaking
      .slice(0, 3)
      .map(({ edge, seen }) => `${edgeKey(edge)} ${durationText(seen?.heardMs ?? 0)} ago`);
    return {
      effect: 'absent',
      detail: `${speaking.length} of ${edges.length} ${past} links still carried traffic ${after} after the ${event} (${examples.join(', ')})`,
    };
  }
  if (seen.length === 0) {
    return {
      effect: 'unknown',
      detail: `no ${past} link had both ends up long enough to measure (${after} after the ${event})`,
    };
  }
  const alongside = others.length === 0 ? '' : `, ${alive} of ${others.length} others alive`;
  const detail = `${seen.length} of ${edges.length} ${past} links seen silent ${after} after the ${event}${alongside}`;
  if (others.length > 0 && alive === 0) {
    return {
      effect: 'unknown',
      detail: `${detail}: everything is silent, so the silence of the ${past} links proves nothing`,
    };
  }
  return { effect: 'observed', detail };
}

function totalDelay(target: NemesisTarget, edge: Edge): number {
  const { delayMs, jitterMs } = target.delayOf(edge);
  return delayMs + jitterMs;
}
