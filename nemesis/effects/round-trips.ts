/** Evidence for delays: the round trips of the pings between nodes. */

import type { Edge } from '../../src/cluster/faults.ts';
import type { NemesisTarget } from '../fault.ts';
import { edgeKey } from '../topology.ts';

/** Both ends run, and no fault cuts this edge. */
export function isLinkUp(target: NemesisTarget, edge: Edge): boolean {
  return edge.every((node) => target.state(node).status === 'running') && !target.isCut(edge);
}

/** The latest round trips over these edges. One is `late` if it took the delays of both directions, less a tenth for timers that round. */
export async function roundTrips(target: NemesisTarget, edges: readonly Edge[]) {
  // Each edge is part of two round trips: its receiver's and its sender's.
  const trips = edges.flatMap(([from, to]): readonly Edge[] => [
    [from, to],
    [to, from],
  ]);
  const observations = new Map(
    await Promise.all(
      [...new Set(edges.flat())].map(async (node) => {
        const observation = target.state(node).status === 'running' ? await target.observe(node) : null;
        return [node, observation] as const;
      }),
    ),
  );
  return trips.flatMap(([at, peer]) => {
    const rttMs = observations.get(at)?.rttMs[peer];
    // A round trip measured before the peer ended says nothing about the present delay.
    if (
      rttMs === undefined ||
      (observations.get(peer) ?? null) === null ||
      !isLinkUp(target, [at, peer]) ||
      !isLinkUp(target, [peer, at])
    )
      return [];
    const expectedMs = target.delayOf([at, peer]).delayMs + target.delayOf([peer, at]).delayMs;
    return [{ link: edgeKey([at, peer]), rttMs, expectedMs, late: rttMs >= 0.9 * expectedMs }];
  });
}
