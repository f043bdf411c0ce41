/**
 * The `local-reads` workload: writes are totally ordered, and clients read at their own node. Each read is either
 * `local`, or preceded by a `sync`.
 */

import { key, uniform } from '../../core/random.ts';
import type { Generator } from '../generator/generator.ts';
import { mixesOfKeys, underKeys } from '../mix.ts';
import { finalReads } from '../final-reads.ts';
import { notRefuted } from '../promises.ts';
import type { Workload, WorkloadOptions, Client } from '../workload.ts';
import { syncedReads } from './checker.ts';
import type { Json, NodeId } from '../../definitions/protocol.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { protocolClient, type Answered } from '../protocol-client.ts';

/** `sync`: the node first brings itself up to date. */
type ReadLevel = 'local' | 'sync';

const own = { name: 'local-reads', keys: { active: 3, operations: 100 }, reads: 0.6 };
const syncedShare = 0.3;

const operations = (options: WorkloadOptions): Generator =>
  underKeys(own, options, ({ ordinal, isRead }) => {
    const level: ReadLevel = uniform(key(options.seed, 'sync'), ordinal) < syncedShare ? 'sync' : 'local';
    return isRead ? { f: 'read', value: level } : { f: 'write', value: ordinal };
  });

/**
 * The client for a store that serves reads at any node (systems/machines/local-reads.ts). It reads at its own node, or
 * at another while that one does not respond, and sends the latest version that it has seen.
 */
function localReadsClient(cluster: Cluster, home: NodeId): Client {
  /** Writes go to the leader, and so does `sync`. */
  const [leader, own] = [protocolClient(cluster, home), protocolClient(cluster, home)];
  /** The latest version of the store that was seen. */
  let seen = 0;
  const noted = (answer: Answered, version: Json | undefined): void => {
    if (answer.type === 'ok') seen = Math.max(seen, Number(version));
  };
  return {
    async invoke({ f, key = '', value }) {
      if (f === 'write') {
        const answer = await leader.command({ f: 'set', key, value: value as Json });
        noted(answer, answer.value);
        return { ...answer, value };
      }
      if (value !== 'local') {
        const synced = await leader.query({ f: 'sync' });
        noted(synced, synced.value);
        if (synced.type !== 'ok') return { ...synced, value };
      }
      const answer = await own.query({ f: 'get', key, value: seen });
      if (answer.type !== 'ok') return { ...answer, value };
      const { value: held = null, version } = answer.value as Readonly<Record<string, Json>>;
      noted(answer, version);
      return { ...answer, value: held };
    },
    close() {
      leader.close();
      own.close();
    },
  };
}

export const localReads: Workload = {
  name: 'local-reads',
  description: 'writes of registers, and reads at any node; linearizable after a sync',
  mixes: mixesOfKeys,
  updates: ['write'],
  generator: operations,
  finalGenerator: finalReads,
  open: localReadsClient,
  promise: notRefuted(syncedReads(60_000)),
  checkers: (budgetMs) => [syncedReads(budgetMs)],
};
