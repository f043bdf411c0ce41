/** Chooses the faults, restarts and failovers that can have touched a value between its update and its first wrong result. */

import { count } from '../../format/values.ts';
import { pollLagNs, type ClusterStep } from '../cluster-steps.ts';
import type { Candidate } from '../evidence.ts';
import { present, startOf, type Period } from './story.ts';
import { endOf } from '../operation-steps.ts';

const faultsMax = 2;

/** The exits of any of these nodes in a period. */
export const exitsOf = (events: readonly ClusterStep[], nodes: readonly string[], fromNs: number, toNs: number) =>
  events.filter(
    ({ kind, ns, nodes: hit }) =>
      kind === 'down' && ns >= fromNs && ns <= toNs && hit.some((node) => nodes.includes(node)),
  );

export const failoversIn = (events: readonly ClusterStep[], { first, badNs }: Period): readonly ClusterStep[] =>
  events.filter(({ failover, ns }) => failover !== undefined && ns >= startOf(first) && ns <= badNs + pollLagNs);

/** What is known of the step at which the value went wrong. */
interface Known {
  readonly damage?: Candidate | undefined;
  /** When a node's disk lost the value, or when the node restarted without it. */
  readonly lossNs?: number | undefined;
  /** When a node sent the message that repeated or skipped the value. Later faults are only counted. */
  readonly sentNs?: number | undefined;
}

/** The most relevant first. `events` are in the order of time. */
export function relevantEvents(
  events: readonly ClusterStep[],
  period: Period,
  { damage, lossNs, sentNs = Infinity }: Known = {},
) {
  const { first, goodNs, badNs, nodes } = period;
  const hits = ({ nodes: hit }: ClusterStep): boolean => hit.length === 0 || hit.some((node) => nodes.includes(node));
  const during = (wanted: string, fromNs: number, toNs: number) =>
    events.filter(({ kind, ns, endNs }) => kind === wanted && ns <= toNs && endNs >= fromNs);
  const withRestarts = (event: ClusterStep): ClusterStep => ({
    ...event,
    restarts: event.restarts?.filter((up) => up.ns <= badNs && hits(up)).slice(0, 2) ?? [],
  });
  const exits = exitsOf(events, nodes, goodNs, badNs);
  const loss = lossNs === undefined ? undefined : exitsOf(events, nodes.slice(0, 1), goodNs, lossNs).at(-1);
  if (loss !== undefined) return { steps: [withRestarts(loss)], notes: [] };
  const [failover] = failoversIn(events, period);
  const inForce = ['fault', 'down']
    .flatMap((kind) => during(kind, startOf(first), Math.min(endOf(first), badNs, sentNs)))
    .filter(hits);
  const allFaults = during('fault', goodNs, badNs);
  const early = allFaults.filter(({ ns }) => ns <= sentNs);
  const faults = early.filter(hits);
  // These nodes may depend on the one that is cut off, such as their leader.
  const cuts = early.filter((one) => !hits(one) && one.cutNodes?.some((node) => nodes.includes(node)) === true);
  // A former leader may discard what only it has.
  const demotion = during('leader', goodNs, badNs).find((one) => one.isDemotion === true && hits(one));
  // A leader that was cut off and replaced before the update may still serve.
  const cutNs = Math.min(...inForce.map(({ ns }) => ns));
  const earlier = events.findLast((one) => one.failover !== undefined && one.ns >= cutNs && one.ns < startOf(first));
  const cause = failover && during('down', failover.ns, failover.ns).at(-1);
  const chosen = new Set(
    present([
      exits[0],
      failover,
      ...inForce.slice(-faultsMax),
      earlier,
      demotion,
      exits.length === 0 && (cause ?? faults[0]),
      exitsOf(events, nodes.slice(0, 1), goodNs, badNs).at(-1),
      faults.findLast(({ endNs }) => endNs >= badNs),
      damage?.kind !== 'step' &&
        (cuts.find(({ endNs }) => endNs >= badNs) ?? cuts.find(({ ns }) => ns <= endOf(first))),
    ]),
  );
  const omitted = [...exits, ...allFaults.filter(hits)].filter((event) => !chosen.has(event)).length;
  const hasFaults = [...chosen].some(({ kind }) => kind !== 'leader');
  const notes = present([
    damage === undefined &&
      hasFaults &&
      'No step is known to be the wrong one, and the listed faults need not be the cause.',
    omitted > 0 &&
      `At least ${count(omitted, hasFaults ? 'other fault' : 'unlisted fault')} hit these nodes in this period.`,
  ]);
  return { steps: [...chosen].map(withRestarts), notes };
}
