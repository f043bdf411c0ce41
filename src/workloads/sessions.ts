/**
 * The workloads of sessions, which read and update a few hot keys. Every written value is unique, so a read identifies
 * the updates that it saw. Each process is one session, bound to one node. It sends some operations to other nodes,
 * along with its token.
 */

import { eachThread, map, phases } from './generator/index.ts';
import { causal } from '../../checkers/causal/causal.ts';
import { updates } from '../../checkers/data/updates.ts';
import { convergence } from '../../checkers/eventual/convergence.ts';
import { consistency } from '../../checkers/spectrum/spectrum.ts';
import { clockDialect } from '../../systems/parts/clock-dialect.ts';
import type { Dialect } from '../definitions/protocol.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Context, Generator } from './generator/generator.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import { key, uniform } from '../core/random.ts';
import { finalReadsByAll, finalReadsEverywhere } from './final-reads.ts';
import { mixesOfKeys, underKeys, type Drawn, uniqueValue } from './mix.ts';
import { causallyConsistent, notRefuted } from './promises.ts';
import { byDialect, byMethods, sessionClient, withoutToken, type SessionCall } from './session-client.ts';
import type { Workload, WorkloadOptions } from './workload.ts';
import { typesByUpdate } from '../../checkers/eventual/values.ts';
import { plainAccesses, registerAccesses } from './accesses.ts';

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

/**
 * A session that keeps moving is soon ahead of a lagging node, which then serves it no more. Only one that stays there
 * sees in which order that node applies updates. So half of the sessions stay, in turns of this many operations.
 */
const stay = 300;

const movesAtTimes = ({ thread, ordinal }: Drawn): boolean => (Number(thread) + Math.floor(ordinal / stay)) % 2 === 0;

function operations(options: WorkloadOptions, update: string, moves: (drawn: Drawn) => boolean): Generator {
  const { seed, nodes } = options;
  return underKeys(
    own,
    options,
    (drawn) => {
      const { ordinal, isRead, thread } = drawn;
      // Below `moveShare`, the same random number also picks one of the other nodes.
      const sample = uniform(key(seed, 'move'), ordinal) / moveShare;
      const away = moves(drawn) && sample < 1 ? 1 + Math.floor(sample * (nodes.length - 1)) : 0;
      const node = nodes[(Number(thread) + away) % nodes.length];
      return {
        f: isRead ? 'read' : update,
        value: isRead ? null : uniqueValue(options, ordinal),
        ...omitUndefined({ node }),
      };
    },
    { choose: (context, { ordinal }) => threadFor(context, uniform(key(seed, 'burst'), Math.floor(ordinal / burst))) },
  );
}

/** If a client has only one of the two methods, Clew reports the missing one when it calls that. */
const callOf = ({ clients }: Cluster, otherwise: SessionCall): SessionCall =>
  ['sessionToken', 'resumeSession'].some((name) => clients?.methods.has(name) === true) ? byMethods : otherwise;

/**
 * Sends these reads to the client's `final`, if it has one. A node's own copy may be older than what a session has seen,
 * so each thread begins a new session first.
 */
function ofOwnCopies({ methods }: WorkloadOptions, [key]: readonly string[], reads: Generator): Generator {
  if (methods?.has('final') !== true || key === undefined) return reads;
  const newSession = map((read) => ({ ...read, isNewSession: true }), { f: 'read', key });
  return map((read) => ({ ...read, readsOwnCopy: true }), phases(eachThread(newSession), reads));
}

const dataTypes = [
  { name: 'register-sessions', update: 'write', operatesOn: 'registers', what: 'reads and writes of registers' },
  { name: 'set-sessions', update: 'add', operatesOn: 'collections', what: 'adds to and reads of sets' },
  { name: 'append-sessions', update: 'append', operatesOn: 'collections', what: 'appends to and reads of lists' },
] as const;

/** The workloads that check what the system claims. `dialect` is that of a protocol. */
export const sessionWorkloads = (dialect?: Dialect): readonly Workload[] =>
  dataTypes.map(({ name, update, operatesOn, what }) => ({
    name,
    description: `${what} by sessions that move between nodes; causal and convergent, or as the system claims`,
    operatesOn,
    needs: ['read', update],
    updates: [update],
    hasMovingSessions: true,
    defaultConsistency: ['causal', 'eventual'],
    mixes: mixesOfKeys,
    generator: (options) => operations(options, update, movesAtTimes),
    accessesOf: plainAccesses({ read: 'read', [update]: update === 'write' ? 'write' : 'add' }),
    finalGenerator(options, keys) {
      if (options.isServer !== true) return finalReadsEverywhere(options.nodes, keys, options.lost);
      const reads = finalReadsByAll(options, keys, typesByUpdate.get(update));
      return options.isConvergence === true ? ofOwnCopies(options, keys, reads) : reads;
    },
    open(cluster, node) {
      const call = callOf(cluster, dialect === undefined ? withoutToken : byDialect(dialect));
      const attemptMs = cluster.clients?.answersWithinMs;
      // As in other workloads, a server gets each operation once, so the history shows which node has failed.
      const retries =
        attemptMs === undefined
          ? { ...timeouts, failsOver: true }
          : { attemptMs, operationMs: attemptMs, failsOver: false };
      return sessionClient(cluster, node, { call, ...retries });
    },
    promise: { ...notRefuted(consistency('CC')), statement: 'the history is causally consistent' },
    checkers: () => [updates({ mayLose: false })],
  }));

/** These always check CCv and convergence, and their default token is a vector clock. */
function sessions(name: string, description: string, moves: boolean): Workload {
  return {
    name,
    description,
    needs: ['read', 'write'],
    operatesOn: 'registers',
    comparesNodes: true,
    accessesOf: registerAccesses,
    mixes: mixesOfKeys,
    generator: (options) => operations(options, 'write', () => moves),
    finalGenerator: (options, used) =>
      ofOwnCopies(options, used, finalReadsEverywhere(options.nodes, used, options.lost)),
    open: (cluster, node) =>
      sessionClient(cluster, node, { ...timeouts, call: callOf(cluster, byDialect(clockDialect)), failsOver: moves }),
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
