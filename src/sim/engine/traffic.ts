/**
 * Sends messages between simulated protocol nodes: queues them on clogged links, offers them to the adversary, and
 * schedules their delivery.
 */

import type { Adversary, Json, NodeId } from '../../definitions/protocol.ts';
import { adversaryAtWork, type AdversaryAtWork } from './adversary.ts';
import type { Link, SimulatedNetwork } from '../../cluster/network-model/network.ts';
import type { Timeline } from './timeline.ts';

export interface TrafficOptions {
  readonly time: Timeline;
  readonly net: SimulatedNetwork;
  readonly ids: readonly NodeId[];
  readonly adversary: Adversary | null;
  /** Called when a message is sent or dropped; null if the run has no full trace. */
  readonly onTrace: ((node: NodeId, kind: 'send' | 'drop', peer: NodeId, message: Json) => void) | null;
}

export interface Traffic {
  readonly adversary: AdversaryAtWork;
  transmit(link: Link, message: Json): void;
  /** Called when a message reaches the end of its link. Returns false if the link was cut meanwhile. */
  arrives(link: Link, message: Json, receiver: { readonly running: () => boolean }): boolean;
  /** Sends the messages that were queued on a clogged link, in order. */
  unclog(link: Link): void;
}

export function messageTraffic({ time, net, ids, adversary: wanted, onTrace }: TrafficOptions): Traffic {
  const note = (kind: 'send' | 'drop', { from, to }: Link, message: Json): void =>
    onTrace?.(ids[from] ?? '', kind, ids[to] ?? '', message);
  /**
   * Sends a message and any duplicate with a latency of at least `leastUs`. Returns the latency, or -1 if the message
   * is lost.
   */
  const send = (link: Link, message: Json, leastUs: number): number => {
    const latency = net.next(link, time.nowUs());
    if (latency < 0) {
      note('drop', link, message);
      return latency;
    }
    const delay = Math.max(latency, leastUs);
    time.push({ kind: 'deliver', link, message }, delay);
    const copy = net.duplicate(link);
    if (copy >= 0) time.push({ kind: 'deliver', link, message, isCopy: true }, Math.max(copy, leastUs));
    return delay;
  };
  const adversary = adversaryAtWork(time, ids, wanted, (link, message) => void send(link, message, 0));

  return {
    adversary,
    transmit(link, message) {
      if (onTrace !== null) note('send', link, message);
      if (link.clogged) {
        link.waiting.push(message);
        link.blocked.clog++;
        net.count();
      } else if (!adversary.takes(link, message)) send(link, message, 0);
    },
    arrives(link, message, receiver) {
      if (onTrace !== null && (link.cut || !receiver.running())) note('drop', link, message);
      if (link.cut) net.count();
      return !link.cut;
    },
    unclog(link) {
      const { waiting } = link;
      link.waiting = [];
      let leastUs = 0;
      for (const message of waiting) leastUs = Math.max(leastUs, send(link, message, leastUs));
    },
  };
}
