/**
 * The `read-levels` workload: each read of a register asks for the latest value (through a majority, a lease or a
 * follower), or accepts a stale one.
 */

import { key, uniform } from '../../core/random.ts';
import type { Generator } from '../generator/generator.ts';
import { finalReads } from '../final-reads.ts';
import { mixesOfKeys, underKeys } from '../mix.ts';
import { notRefuted } from '../promises.ts';
import type { Workload, WorkloadOptions, Client } from '../workload.ts';
import { leveledReads } from './checker.ts';
import type { Json, NodeId } from '../../definitions/protocol.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { protocolClient } from '../protocol-client.ts';

const own = { name: 'read-levels', keys: { active: 3, operations: 100 }, reads: 0.6 };

/** Leases go wrong more easily than the others. */
const drawnLevels = ['linearizable', 'lease', 'lease', 'lease', 'follower', 'stale'] as const;

const operations = (options: WorkloadOptions): Generator =>
  underKeys(own, options, ({ ordinal, isRead }) => {
    const level =
      drawnLevels[Math.floor(uniform(key(options.seed, 'level'), ordinal) * drawnLevels.length)] ?? 'linearizable';
    return isRead ? { f: 'read', value: level } : { f: 'write', value: ordinal };
  });

/** Levels that any node can serve, so the client uses its own node. */
const anywhere: readonly Json[] = ['follower', 'stale'];

/** Each read names its level (systems/order/raft/levels.ts). */
function readLevelsClient(cluster: Cluster, home: NodeId): Client {
  const [leader, own] = [protocolClient(cluster, home), protocolClient(cluster, home)];
  return {
    async invoke({ f, key = '', value }) {
      const requested = (value ?? null) as Json;
      if (f === 'write') return { ...(await leader.command({ f, key, value: requested })), value: requested };
      const level = requested ?? 'linearizable';
      const answer = await (anywhere.includes(level) ? own : leader).query({ f, key, value: { level } });
      if (answer.type !== 'ok') return { ...answer, value: requested };
      const { value: held = null, level: kept = null } = answer.value as Readonly<Record<string, Json>>;
      return { ...answer, value: [held, kept] };
    },
    close() {
      leader.close();
      own.close();
    },
  };
}

export const readLevels: Workload = {
  name: 'read-levels',
  description: 'reads of registers by a majority, a lease or a follower, which are linearizable, and stale ones',
  // Scenarios check the guarantees of all default workloads, and this one knows only reads and writes.
  onRequest: true,
  steadyClocks: true,
  mixes: mixesOfKeys,
  updates: ['write'],
  generator: operations,
  finalGenerator: finalReads,
  open: readLevelsClient,
  promise: notRefuted(leveledReads(60_000)),
  checkers: (budgetMs) => [leveledReads(budgetMs)],
};
