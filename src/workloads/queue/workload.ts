/**
 * The `queue` and `at-least-once` workloads: unique elements are enqueued, and each must be dequeued exactly once, or
 * at least once. The queues are drained at the end.
 */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import type { Checker } from '../../../checkers/verdict.ts';
import { canonical } from '../../core/json.ts';
import { failoverNodesOf, untilFinished } from '../final-work.ts';
import { mixesOfKeys, readsAndUpdates, type ReadsAndUpdates } from '../mix.ts';
import { passes } from '../promises.ts';
import { requestClient } from '../request-client.ts';
import type { Workload } from '../workload.ts';
import { totalQueueKind } from './checker.ts';
import { noReads } from '../reads.ts';

const enqueues: ReadsAndUpdates = {
  name: 'queue',
  keys: { active: 3, operations: 120, prefix: 'queue' },
  reads: 0.45,
  read: { f: 'dequeue' },
  update: (ordinal) => ({ f: 'enqueue', value: ordinal }),
};

/** Draining stops if a queue returns nothing new for this long. */
const timeoutS = 30;

const againS = 0.5;

/**
 * Dequeues from each key until it is empty. If unfinished elements may be redelivered (`mayComeBack`), the queue must
 * stay empty for the system's `settlesWithinS`.
 */
const emptied =
  (mayComeBack: boolean): Workload['finalGenerator'] =>
  ({ settlesWithinS, ...options }, used) =>
    untilFinished<ReadonlySet<string>>(
      {
        first: new Set(),
        timeoutS: settlesWithinS ?? timeoutS,
        failoverNodes: failoverNodesOf(options),
        next: () => ({ f: 'dequeue', value: null }),
        after(taken, { type, value }) {
          if (type !== 'ok') return { state: taken, isProgress: false };
          if (value === null)
            return settlesWithinS === undefined || !mayComeBack
              ? null
              : { state: taken, isProgress: false, restS: againS };
          // Some queues may redeliver an element, but that is not progress.
          const element = canonical(value);
          if (taken.has(element)) return { state: taken, isProgress: false, restS: 0 };
          return { state: new Set(taken).add(element), isProgress: true };
        },
      },
      used,
    );

const queues = (name: string, description: string, checker: Checker, mayComeBack: boolean): Workload => ({
  name,
  description,
  onRequest: true,
  needs: ['enqueue', 'dequeue'],
  mixes: mixesOfKeys,
  updates: ['enqueue'],
  generator: (options) => readsAndUpdates(enqueues, options),
  reads: { ...noReads, needsFinalReads: true },
  finalGenerator: emptied(mayComeBack),
  open: requestClient,
  promise: passes(checker),
  checkers: () => [checker],
});

export const queue = queues(
  'queue',
  'puts elements into queues and takes them out; each comes out once',
  checkerOf('total-queue', totalQueueKind, { once: true }),
  false,
);

export const atLeastOnce = queues(
  'at-least-once',
  'as queue, but elements may come out again; none is lost',
  checkerOf('total-queue', totalQueueKind, { once: false }),
  true,
);
