/**
 * The `locks` workload: leased locks and the values that they protect. Fencing tokens must keep out clients that have
 * lost the lock.
 */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { linearizable } from '../../../checkers/linearizability/linearizable.ts';
import { guardedRegister } from '../../../checkers/models/guarded-register.ts';
import type { Json } from '../../history/operation.ts';
import { typedClient, type Doing } from '../typed-client.ts';
import { linearizableAs } from '../promises.ts';
import { nullOr, refusesWith, type ExpectedResults } from '../results.ts';
import type { Workload } from '../workload.ts';
import { holdersKind } from './checker.ts';
import { Lock } from './client.ts';
import { mayBeQueued } from './free-at-end.ts';
import { byHolders, holdings, leaseResults, leasesMs, takenInTheEnd, type Holdable } from './leases.ts';
import { contentionOf } from '../contention.ts';

const lock: Holdable = {
  keys: { active: 4, operations: 300, prefix: 'lock' },
  acquireValue: (leaseMs, process) => ({ leaseMs, as: `process ${process}` }),
  lastAcquireValue: (process) => lock.acquireValue(leasesMs[0], process, 0),
  use: (token, ordinal, sample) =>
    sample < 0.85 ? { f: 'write', value: { token, value: ordinal } } : { f: 'read', value: null },
  look: (sample) => ({ f: sample < 0.5 ? 'read' : 'observe', value: null }),
};

/** Runs operations through the typed client, which supplies the tokens. */
const doing =
  (now: () => number): Doing =>
  (client) => {
    const locks = new Map<string, Lock>();
    return async ({ f, key = '', value }) => {
      if (f === 'acquire') {
        const { leaseMs, as } = value as { readonly leaseMs: number; readonly as: string };
        const lock = new Lock(client, key, { leaseMs, now });
        locks.set(key, lock);
        return lock.acquire(as);
      }
      const lock = locks.get(key) ?? new Lock(client, key);
      switch (f) {
        case 'observe':
          return (await lock.holder()) as Json;
        case 'read':
          return (await lock.read()) as Json;
        case 'renew':
          await lock.renew();
          break;
        case 'release':
          await lock.release();
          break;
        case 'write':
          await lock.write((value as { readonly value: number }).value);
      }
      return undefined;
    };
  };

const results: ExpectedResults = {
  ...leaseResults,
  observe: nullOr('the holder as { token, as }', 'token'),
  write: refusesWith('old token'),
  read: nullOr('the last write as { token, value }', 'token'),
};

export const locks: Workload = {
  name: 'locks',
  description: 'locks that are acquired, renewed and released, and the values that they protect',
  operatesOn: 'other',
  needs: ['acquire', 'renew', 'release', 'observe', 'write', 'read'],
  mixes: ['reads', 'activeKeys', 'operationsPerKey'],
  isExcused: mayBeQueued,
  refusals: ['not held', 'old token'],
  updates: ['renew', 'release'],
  contention: { ...contentionOf('acquire', 'release'), hasSessions: true },
  conditionalUpdates: ['acquire'],
  generator: (options) => holdings(lock, options),
  finalGenerator: (options, keys) => takenInTheEnd(lock, options, keys),
  open: (cluster, node, process) =>
    typedClient(cluster, node, process, byHolders(doing(() => cluster.clock.now())), results),
  promise: linearizableAs(guardedRegister),
  checkers: (budgetMs) => [
    linearizable(guardedRegister, { budgetMs }),
    checkerOf('holders', holdersKind, { isFreeAtEnd: true }),
  ],
};
