/**
 * How long TCP may stay silent between two nodes after a fault that drops packets. It doubles its retransmission timeout
 * with each loss, so the next attempt may take as long again as the losses have lasted.
 */

import type { NodeId } from '../../../definitions/protocol.ts';
import { rtoMaxUs, rtoMinUs } from '../../../cluster/network-model/tcp.ts';

export function tcpBackoff(all: readonly NodeId[], losesPackets: (a: NodeId, b: NodeId) => boolean) {
  /** `untilMs` is infinite while the link is cut. */
  const links = all.flatMap((a, i) => all.slice(0, i).map((b) => ({ a, b, sinceMs: 0, untilMs: -Infinity })));
  return {
    /** Reads which links are cut. `atMs` is when that last changed. */
    update(atMs: number): void {
      for (const link of links) {
        if (losesPackets(link.a, link.b)) {
          // If the next attempt falls into this partition too, the timeout keeps growing.
          if (atMs > link.untilMs) link.sinceMs = atMs;
          link.untilMs = Infinity;
        } else if (link.untilMs === Infinity) {
          link.untilMs = atMs + Math.min(rtoMaxUs / 1000, atMs - link.sinceMs + rtoMinUs / 1000);
        }
      }
    },
    /** The time until every connection among these nodes has retransmitted. Links that are still cut don't count. */
    remainingMs(nodes: readonly NodeId[], nowMs: number): number {
      const healed = links.filter(({ a, b, untilMs }) => untilMs < Infinity && nodes.includes(a) && nodes.includes(b));
      return Math.ceil(Math.max(0, ...healed.map(({ untilMs }) => untilMs - nowMs)));
    },
  };
}
