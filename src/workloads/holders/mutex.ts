/** The `mutex` workload: leased locks that protect no value. */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { typedClient, type Doing } from '../typed-client.ts';
import { passes } from '../promises.ts';
import type { Workload } from '../workload.ts';
import { holdersKind } from './checker.ts';
import { Mutex } from './client.ts';
import { mayBeQueued } from './free-at-end.ts';
import { byHolders, holdings, leaseResults, leasesMs, takenInTheEnd, type Holdable } from './leases.ts';
import { contentionOf } from '../contention.ts';

const mutexes: Holdable = {
  keys: { active: 3, operations: 300, prefix: 'lock' },
  acquireValue: (leaseMs) => ({ leaseMs }),
  lastAcquireValue: () => ({ leaseMs: leasesMs[0] }),
  use: () => null,
};

const doing =
  (now: () => number): Doing =>
  (client) => {
    const own = new Map<string, Mutex>();
    return async ({ f, key = '', value }) => {
      if (f === 'acquire') {
        const mutex = new Mutex(client, key, { ...(value as { readonly leaseMs: number }), now });
        own.set(key, mutex);
        return mutex.acquire();
      }
      const mutex = own.get(key) ?? new Mutex(client, key);
      await (f === 'renew' ? mutex.renew() : mutex.release());
      return undefined;
    };
  };

export const mutex: Workload = {
  name: 'mutex',
  description: 'locks that are acquired, renewed and released',
  operatesOn: 'other',
  needs: ['acquire', 'renew', 'release'],
  contention: { ...contentionOf('acquire', 'release'), hasSessions: true },
  mixes: ['activeKeys', 'operationsPerKey'],
  generator: (options) => holdings(mutexes, options),
  isExcused: mayBeQueued,
  refusals: ['not held'],
  finalGenerator: (options, keys) => takenInTheEnd(mutexes, options, keys),
  open: (cluster, node, process) =>
    typedClient(cluster, node, process, byHolders(doing(() => cluster.clock.now())), leaseResults),
  promise: passes(checkerOf('holders', holdersKind)),
  checkers: () => [checkerOf('holders', holdersKind, { isFreeAtEnd: true })],
};
