/** Reads and writes of a few keys at all nodes, where a write replaces what its client had read, and nothing else. */

import { convergence } from '../../../checkers/eventual/convergence.ts';
import { canonical, isList } from '../../core/json.ts';
import { finalReadsEverywhere } from '../final-reads.ts';
import { mixesOfKeys, readsAndUpdates } from '../mix.ts';
import { notRefuted } from '../promises.ts';
import type { DrawingChecker } from '../../../checkers/picture.ts';
import type { Workload, Client } from '../workload.ts';
import { siblings as checker, type SiblingsVerdict } from './checker.ts';
import { siblingsPicture } from './picture.ts';
import type { Json, NodeId } from '../../definitions/protocol.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { nodeClient } from '../node-client.ts';

/** The values of a read are a set. */
const same = convergence({
  same: (value) => canonical(isList(value) ? value.map(canonical).sort() : value),
});

const drawing: DrawingChecker<SiblingsVerdict> = { ...checker(), picture: siblingsPicture };

/**
 * A client that sends the causal context of its last read with each write. It stays at its node, since another node may
 * not have seen its writes yet.
 */
function siblingsClient(cluster: Cluster, home: NodeId): Client {
  const client = nodeClient(cluster, home);
  const contexts = new Map<string, Json>();
  return {
    async invoke(operation) {
      const { f, key = '', value } = operation;
      const isRead = f === 'read';
      const context = contexts.get(key) ?? null;
      const answer = await client.invoke(isRead ? operation : { ...operation, value: { value, context } });
      if (!isRead || answer.type !== 'ok') return { ...answer, value };
      const read = answer.value as Readonly<Record<string, Json>>;
      contexts.set(key, read['context'] ?? null);
      return { ...answer, value: read['values'] ?? null };
    },
    close: client.close,
  };
}

export const siblings: Workload = {
  name: 'siblings',
  description: 'reads and writes at all nodes; values that were written at the same time are all kept, or one of them',
  operatesOn: 'other',
  needs: ['read', 'write'],
  comparesNodes: true,
  mixes: mixesOfKeys,
  generator: (options) =>
    readsAndUpdates(
      {
        name: 'siblings',
        keys: { active: 3, operations: 80 },
        reads: 0.55,
        read: { f: 'read', value: null },
        update: (ordinal) => ({ f: 'write', value: ordinal }),
      },
      options,
    ),
  finalGenerator: ({ nodes, lost }, used) => finalReadsEverywhere(nodes, used, lost),
  open: siblingsClient,
  promise: notRefuted(checker()),
  checkers: () => [drawing, same],
};
