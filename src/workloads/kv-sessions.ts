/**
 * The `kv-sessions` workloads: sessions read and write a few hot keys. Every written value is unique, so a read
 * identifies the write that it saw. Each process is one session, bound to one node. It sends some operations to other
 * nodes, along with the clock of what it has seen.
 */

import { causal } from '../../checkers/causal/causal.ts';
import { convergence } from '../../checkers/eventual/convergence.ts';
import type { Context, Generator } from './generator/generator.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { key, uniform } from '../core/random.ts';
import { finalReadsEverywhere } from './final-reads.ts';
import { mixesOfKeys, underKeys } from './mix.ts';
import { causallyConsistent } from './promises.ts';
import { sessionClient } from './session-client.ts';
import type { Workload, WorkloadOptions } from './workload.ts';

/** Keys are replaced often: reading a key as still empty is as informative as reading an old value. */
const own = { name: 'kv-sessions', keys: { active: 3, operations: 100 }, reads: 0.55 };
/**
 * The number of consecutive operations by one process. An anomaly that lasts some tens of milliseconds is visible only
 * to a session that reads twice in that time.
 */
const burst = 6;
const moveShare = 0.35;
const timeouts = { attemptMs: 600, operationMs: 2500 };

/** The thread that `share`, in [0, 1), selects, or another one if that is busy. */
function threadFor({ threads, free }: Context, share: number): number | undefined {
  const all = threads.filter((thread) => thread !== 'nemesis');
  const wanted = all[Math.floor(share * all.length)];
  return wanted !== undefined && free.includes(wanted) ? wanted : free.find((thread) => thread !== 'nemesis');
}

function operations(options: WorkloadOptions, moves: boolean): Generator {
  const { seed, nodes } = options;
  return underKeys(
    own,
    options,
    ({ ordinal, isRead, thread }) => {
      // Below `moveShare`, the same random number also picks one of the other nodes.
      const sample = uniform(key(seed, 'move'), ordinal) / moveShare;
      const away = moves && sample < 1 ? 1 + Math.floor(sample * (nodes.length - 1)) : 0;
      const node = nodes[(Number(thread) + away) % nodes.length];
      return { f: isRead ? 'read' : 'write', value: isRead ? null : ordinal, ...omitUndefined({ node }) };
    },
    { choose: (context, { ordinal }) => threadFor(context, uniform(key(seed, 'burst'), Math.floor(ordinal / burst))) },
  );
}

function sessions(name: string, description: string, moves: boolean): Workload {
  return {
    name,
    description,
    needs: ['read', 'write'],
    comparesNodes: true,
    mixes: mixesOfKeys,
    generator: (options) => operations(options, moves),
    finalGenerator: ({ nodes, lost }, used) => finalReadsEverywhere(nodes, used, lost),
    open: (cluster, node) => sessionClient(cluster, node, { ...timeouts, moves }),
    promise: causallyConsistent,
    checkers: () => [causal(), convergence()],
  };
}

export const kvSessions = sessions(
  'kv-sessions',
  'reads and writes of few keys by sessions that move between nodes; causally consistent',
  true,
);

/**
 * If each session stays at its node, the order in which that node applies all writes is a valid order for the session.
 */
export const kvFixedSessions = sessions(
  'kv-fixed-sessions',
  'reads and writes of few keys by sessions that stay at their node; causally consistent',
  false,
);
