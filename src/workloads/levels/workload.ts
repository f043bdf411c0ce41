/**
 * The `levels` workload: registers with a consistency level for each read and write. Some keys are written only at
 * QUORUM and ALL. Their reads at those levels must be linearizable, and their reads at ONE show what that level gives
 * up.
 */

import { convergence } from '../../../checkers/eventual/convergence.ts';
import { key, uniform } from '../../core/random.ts';
import type { Generator } from '../generator/generator.ts';
import { lift, map, phases } from '../generator/index.ts';
import { finalReadsEverywhere } from '../final-reads.ts';
import { mixesOfKeys, underKeys } from '../mix.ts';
import { notRefuted } from '../promises.ts';
import type { Workload, WorkloadOptions, Client } from '../workload.ts';
import { levels as checker, onPlainValues } from './checker.ts';
import type { Json, NodeId, Request } from '../../definitions/protocol.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { nodeClient } from '../node-client.ts';
import { protocolClient } from '../protocol-client.ts';

const own = { name: 'levels', keys: { active: 4, operations: 100 }, reads: 0.55 };
/** In each group of this many keys, one is written at any level and another is sometimes deleted. */
const kindsOfKeys = 4;
const deletionShare = 0.2;

const highLevels = ['quorum', 'quorum', 'all'] as const;
const anyLevel = ['one', 'quorum', 'adaptive', 'one', 'all'] as const;

const operations = (options: WorkloadOptions): Generator =>
  underKeys(own, options, ({ ordinal, isRead, slot }) => {
    const { seed } = options;
    const among = isRead || slot % kindsOfKeys === 3 ? anyLevel : highLevels;
    const level = among[Math.floor(uniform(key(seed, 'level'), ordinal) * among.length)] ?? 'quorum';
    const isDeletion = slot % kindsOfKeys === 0 && uniform(key(seed, 'deletion'), ordinal) < deletionShare;
    return isRead ? { f: 'read', value: level } : { f: 'write', value: [isDeletion ? null : ordinal, level] };
  });

/** Reads each node's own copy, and then reads at a quorum. */
const finalReads = ({ nodes, lost }: WorkloadOptions, used: readonly string[]): Generator =>
  phases(
    map(
      (operation) => (operation.f === 'read' ? { ...operation, value: 'one' } : operation),
      finalReadsEverywhere(nodes, used, lost),
    ),
    lift(used.map((name) => ({ f: 'read', key: name, value: 'quorum' }))),
  );

/** A read that names a node goes only to that node; all other operations go to any node that serves them. */
function levelsClient(cluster: Cluster, home: NodeId): Client {
  const anywhere = protocolClient(cluster, home);
  const there = nodeClient(cluster, home);
  return {
    async invoke(operation) {
      const { f, key = '', value, node } = operation;
      const isRead = f === 'read';
      const [written = null, level = null] = isRead ? [null, value as Json] : (value as readonly Json[]);
      const argument: Json = isRead ? { level } : { value: written, level };
      const request: Request = { f, key, value: argument };
      const answer = await (isRead && node !== undefined
        ? there.invoke({ ...operation, value: argument })
        : isRead
          ? anywhere.query(request)
          : anywhere.command(request));
      if (answer.type !== 'ok') return { ...answer, value };
      // The response's version matters only to clients that keep several, so it is dropped.
      const { value: held = null, level: kept = null } = answer.value as Readonly<Record<string, Json>>;
      return { ...answer, value: [held, kept] };
    },
    close() {
      anywhere.close();
      there.close();
    },
  };
}

export const levels: Workload = {
  name: 'levels',
  description: 'reads and writes of registers at levels from one replica to all; linearizable at a quorum',
  comparesNodes: true,
  mixes: mixesOfKeys,
  generator: operations,
  finalGenerator: finalReads,
  open: levelsClient,
  promise: notRefuted(checker(60_000)),
  checkers: (budgetMs) => [checker(budgetMs), onPlainValues(convergence())],
};
