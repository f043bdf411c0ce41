/** A key's replicas: the node at its hash on the ring, and that node's successors (Dynamo, sections 4.2 and 4.3). */

import type { NodeId } from '../../../src/definitions/protocol.ts';
import { hashOf } from '../../parts/comparing.ts';

export class Ring {
  readonly #nodes: readonly NodeId[];
  readonly #copies: number;
  readonly #known = new Map<string, readonly NodeId[]>();

  constructor(nodes: readonly NodeId[], copies: number) {
    this.#nodes = [...nodes].sort();
    this.#copies = Math.min(copies, nodes.length);
  }

  replicasOf(key: string): readonly NodeId[] {
    let replicas = this.#known.get(key);
    if (replicas === undefined) {
      const first = hashOf(key);
      replicas = Array.from({ length: this.#copies }, (_, i) => this.#nodes[(first + i) % this.#nodes.length] ?? '');
      this.#known.set(key, replicas);
    }
    return replicas;
  }
}
