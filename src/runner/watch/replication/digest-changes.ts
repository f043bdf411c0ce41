/** Finds out whether `replicaDigest` depends on the data. With a constant one, replicas always agree. */

import type { Cluster } from '../../../cluster/cluster.ts';
import { canonical, type Json } from '../../../core/json.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { Operation } from '../../../history/operation.ts';
import { isAmong } from '../../../workloads/reads.ts';
import type { Workload } from '../../../workloads/workload.ts';

export const constantDigest = {
  problem: '"replicaDigest" returns the same after updates as before',
  advice: 'return a checksum of the data that the workload writes, or replicas always agree',
};

/** Whether the operation acknowledges an update that the nodes have to store. Unique ids need not be stored. */
export function storesData(
  { updates = [], conditionalUpdates = [], contention }: Workload,
  operation: Operation,
): boolean {
  if (operation.type !== 'ok' || operation.process === 'nemesis' || operation.f === 'generate') return false;
  return isAmong([...updates, ...conditionalUpdates], operation) || (contention?.keysOf(operation).length ?? 0) > 0;
}

export class DigestChanges {
  /** Some node has returned two different digests. */
  hasChanged = false;
  readonly #first = new Map<NodeId, string>();
  /** Some node has returned its first digest again. */
  #wasRepeated = false;

  add(node: NodeId, digest: Json): void {
    if (digest === null) return;
    const first = this.#first.get(node);
    if (first === undefined) this.#first.set(node, canonical(digest));
    else if (first === canonical(digest)) this.#wasRepeated = true;
    else this.hasChanged = true;
  }

  get isConstant(): boolean {
    return this.#wasRepeated && !this.hasChanged;
  }

  /** Asks each node once. One that does not respond is left out. */
  async sample(cluster: Pick<Cluster, 'replicaDigest'>, nodes: readonly NodeId[]): Promise<void> {
    await Promise.allSettled(nodes.map(async (node) => this.add(node, (await cluster.replicaDigest?.(node)) ?? null)));
  }
}
