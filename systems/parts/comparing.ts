/**
 * Scheduling for anti-entropy, in which replicas compare their keys to find what one of them lacks (Demers et al.,
 * "Epidemic algorithms for replicated database maintenance", 1987). Keys are hashed into buckets, so that no message
 * carries all of them.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';

/** The FNV-1a hash of a key: the same at all nodes. */
export function hashOf(key: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}

/** Chooses the next peer and bucket to compare: all peers round-robin, then the next bucket. */
export class ComparingTurns {
  readonly #buckets: number;
  #turn = 0;

  constructor(buckets: number) {
    this.#buckets = buckets;
  }

  /** Undefined if there are no peers. */
  next(peers: readonly NodeId[]): { readonly peer: NodeId; readonly bucket: number } | undefined {
    const turn = this.#turn++;
    const peer = peers[turn % peers.length];
    return peer === undefined ? undefined : { peer, bucket: Math.floor(turn / peers.length) % this.#buckets };
  }

  has(bucket: number, key: string): boolean {
    return hashOf(key) % this.#buckets === bucket;
  }
}
