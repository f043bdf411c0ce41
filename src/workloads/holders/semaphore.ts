/** The `semaphore` workload: there must never be more permits in use than exist, and all must become free again. */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { family, uniform } from '../../core/random.ts';
import { resultOf } from '../service-client.ts';
import { typedClient, type Doing } from '../typed-client.ts';
import { passes } from '../promises.ts';
import type { ExpectedResults } from '../results.ts';
import type { Workload, WorkloadOptions } from '../workload.ts';
import { holdersKind } from './checker.ts';
import { Semaphore } from './client.ts';
import { mayBeQueued } from './free-at-end.ts';
import { byHolders, holdings, leaseResults, leasesMs, takenInTheEnd, type Holdable } from './leases.ts';
import { contentionOf } from '../contention.ts';

const size = 3;

/** The size that unusual clients pass instead of `size`. The service keeps the size of the first acquire. */
const otherSize = 5;
const sizes = family('sizes of semaphores');

interface AcquireValue {
  readonly permits: number;
  /** Absent: `size`. */
  readonly of?: number;
  readonly leaseMs: number;
}

const permits = ({ seed, mix }: WorkloadOptions): Holdable => ({
  keys: { active: 2, operations: 300, prefix: 'pool' },
  acquireValue: (leaseMs, process, sample) => ({
    leaseMs,
    permits: sample < 0.7 ? 1 : 2,
    ...(uniform(sizes(seed), Number(process)) < (mix?.unusual ?? 0) ? { of: otherSize } : {}),
  }),
  lastAcquireValue: () => ({ leaseMs: leasesMs[0], permits: size }),
  use: () => null,
  look: () => ({ f: 'observe', value: null }),
});

const doing =
  (now: () => number): Doing =>
  (client) => {
    const own = new Map<string, Semaphore>();
    return async ({ f, key = '', value }) => {
      if (f === 'acquire') {
        const requested = value as unknown as AcquireValue;
        const handle = new Semaphore(client, key, requested.of ?? size, { leaseMs: requested.leaseMs, now });
        own.set(key, handle);
        return handle.acquire(requested.permits);
      }
      // The typed client only counts the holders, and the checker needs their tokens.
      if (f === 'observe') return resultOf(await client.query({ f, key, value: null }));
      const semaphore = own.get(key) ?? new Semaphore(client, key, size);
      await (f === 'renew' ? semaphore.renew() : semaphore.release());
      return undefined;
    };
  };

const results: ExpectedResults = {
  ...leaseResults,
  observe: { expected: 'return a list with an entry for each holder', accepts: Array.isArray },
};

const checker = checkerOf('holders', holdersKind, { most: size, isFreeAtEnd: true });

export const semaphore: Workload = {
  name: 'semaphore',
  description: `semaphores of ${size} permits, which are acquired, renewed and released`,
  operatesOn: 'other',
  needs: ['acquire', 'renew', 'release', 'observe'],
  mixes: ['reads', 'activeKeys', 'operationsPerKey', 'unusual'],
  isExcused: mayBeQueued,
  refusals: ['not held'],
  updates: ['renew', 'release'],
  contention: { ...contentionOf('acquire', 'release'), hasSessions: true },
  conditionalUpdates: ['acquire'],
  generator: (options) => holdings(permits(options), options),
  finalGenerator: (options, keys) => takenInTheEnd(permits(options), options, keys),
  open: (cluster, node, process) =>
    typedClient(cluster, node, process, byHolders(doing(() => cluster.clock.now())), results),
  promise: passes(checkerOf('holders', holdersKind, { most: size })),
  checkers: () => [checker],
};
