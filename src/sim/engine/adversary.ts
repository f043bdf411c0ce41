/**
 * Runs a system's adversary (a hostile message scheduler) on the simulated network. It holds messages until the
 * adversary releases them or they time out.
 */

import type { Adversary, Json, NodeId } from '../../definitions/protocol.ts';
import type { Link } from '../../cluster/network-model/network.ts';
import type { Timeline } from './timeline.ts';

/** The longest that a message is held, in µs, so that every message is delivered eventually. */
const timeoutUs = 500_000;

export interface AdversaryAtWork {
  /** Deactivating it releases all held messages. */
  activate(isActive: boolean): void;
  /** Offers a message that was just sent to the adversary. If this returns true, the adversary will send it on. */
  takes(link: Link, message: Json): boolean;
  /** The number of messages that were held so far. */
  delayed(): number;
}

/** `depart` puts a released message on the network. */
export function adversaryAtWork(
  time: Timeline,
  nodes: readonly NodeId[],
  adversary: Adversary | null,
  depart: (link: Link, message: Json) => void,
): AdversaryAtWork {
  /** The release function of each held message. */
  const waiting = new Set<() => void>();
  let isActive = false;
  let delayed = 0;
  return {
    activate(isWanted) {
      isActive = isWanted;
      if (!isActive) for (const release of waiting) release();
    },
    takes(link, message) {
      if (!isActive || adversary === null) return false;
      const release = (): void => {
        if (waiting.delete(release)) depart(link, message);
      };
      waiting.add(release);
      adversary.sent(nodes[link.from] ?? '', nodes[link.to] ?? '', message, release);
      if (waiting.has(release)) {
        delayed++;
        time.control(timeoutUs, release);
      }
      return true;
    },
    delayed: () => delayed,
  };
}
