/** Flow control: one outstanding request to each peer, retried after a timeout, so that a slow peer is not flooded. */

import type { Env, NodeId } from '../../src/definitions/protocol.ts';

export class Flow {
  readonly #env: Pick<Env<never>, 'monotonicNow'>;
  readonly #timeoutMs: number;
  readonly #sentAt = new Map<NodeId, number>();

  /** A request may be repeated after `timeoutMs` without a response. */
  constructor(env: Pick<Env<never>, 'monotonicNow'>, timeoutMs = 500) {
    this.#env = env;
    this.#timeoutMs = timeoutMs;
  }

  /** Whether a request may be sent to `peer` now. If so, records it as outstanding. */
  mayAsk(peer: NodeId): boolean {
    const now = this.#env.monotonicNow();
    if (now - (this.#sentAt.get(peer) ?? -Infinity) < this.#timeoutMs) return false;
    this.#sentAt.set(peer, now);
    return true;
  }

  /**
   * Records a response from `peer`, which allows the next request at once. Call it only if the response made progress:
   * otherwise requests and responses alternate as fast as the network allows.
   */
  answered(peer: NodeId): void {
    this.#sentAt.delete(peer);
  }
}
