/**
 * Tracks whether a quorum still receives this node's messages. The node stamps each message with its own time, and the
 * response echoes the stamp, which proves that the peer received that message. This makes a partitioned leader step
 * down (Ongaro's thesis, 6.2), confirms reads (6.4), and bounds leases (6.4.1). Only this node's clock is used, so
 * clocks need not agree.
 */

import type { Env, NodeId } from '../../src/definitions/protocol.ts';
import type { IsQuorum } from './quorum.ts';

export class Hearing {
  readonly #env: Pick<Env<never>, 'monotonicNow' | 'self'>;
  readonly #isQuorum: IsQuorum;
  /** For each peer, the latest stamp that it has acknowledged. */
  readonly #acknowledged = new Map<NodeId, number>();
  #latest = 0;

  constructor(env: Pick<Env<never>, 'monotonicNow' | 'self'>, isQuorum: IsQuorum) {
    this.#env = env;
    this.#isQuorum = isQuorum;
  }

  /** The stamp for a message, in ms. Strictly increasing, however coarse the clock is. */
  stamp(): number {
    this.#latest = Math.max(this.#env.monotonicNow(), this.#latest + 0.001);
    return this.#latest;
  }

  /** Records that `peer` has responded to a message stamped `sentAt`. */
  answered(peer: NodeId, sentAt: number): void {
    if (sentAt > (this.#acknowledged.get(peer) ?? -Infinity)) this.#acknowledged.set(peer, sentAt);
  }

  /** Whether a quorum, including this node, has acknowledged a message stamped `time` or later. */
  isHeardSince(time: number): boolean {
    const { self } = this.#env;
    return this.#isQuorum({ has: (node) => node === self || (this.#acknowledged.get(node) ?? -Infinity) >= time });
  }

  /** Whether a quorum has acknowledged a message sent in the last `ms`. */
  isHeardWithin(ms: number): boolean {
    return this.isHeardSince(this.#env.monotonicNow() - ms);
  }

  /** Whether `peer` has acknowledged a message sent in the last `ms`. */
  isHeardBy(peer: NodeId, ms: number): boolean {
    return (this.#acknowledged.get(peer) ?? -Infinity) >= this.#env.monotonicNow() - ms;
  }
}
