/**
 * The `queue` and `at-least-once` workloads: unique elements are enqueued, and each must be dequeued exactly once, or
 * at least once. The queues are drained at the end.
 */

import { checkerOf, hasFailed, isOk } from '../../../checkers/data/data-checker.ts';
import type { Checker } from '../../../checkers/verdict.ts';
import { canonical } from '../../core/json.ts';
import { failoverNodesOf, fromStates, settlingTimeout } from '../final-work.ts';
import { mixesOfKeys, readsAndUpdates, type ReadsAndUpdates } from '../mix.ts';
import { passes } from '../promises.ts';
import { plainUpdate } from '../declarations.ts';
import { declaring } from '../request-client.ts';
import type { Workload } from '../workload.ts';
import { totalQueueKind } from './checker.ts';
import { noReads } from '../reads.ts';
import { contentionOf } from '../contention.ts';
import { pairs, type Pair } from '../../history/pairs.ts';
import { plainAccesses } from '../accesses.ts';

const enqueues: ReadsAndUpdates = {
  name: 'queue',
  keys: { active: 3, operations: 120, prefix: 'queue' },
  reads: 0.45,
  read: { f: 'dequeue' },
  update: (_ordinal, value) => ({ f: 'enqueue', value }),
};

/** Draining stops if a queue returns nothing new for this long. */
const timeoutS = 30;

const againS = 0.5;

interface Drain {
  readonly key: string;
  readonly taken: ReadonlySet<string>;
  /** The acknowledged elements that have not come out. */
  readonly missing: readonly string[];
  /** The dequeues of unknown outcome, each of which may have taken one of those. */
  readonly unanswered: number;
}

function drainOf(key: string, calls: readonly Pair[] = []): Drain {
  const { enqueue = [], dequeue = [] } = Object.groupBy(calls, ({ invocation }) => invocation.f);
  const enqueued = enqueue.filter(isOk).map(({ invocation }) => canonical(invocation.value));
  const dequeued = new Set(dequeue.filter(isOk).map(({ completion }) => canonical(completion?.value ?? null)));
  const unanswered = dequeue.filter((call) => !isOk(call) && !hasFailed(call)).length;
  return { key, taken: new Set(), missing: enqueued.filter((element) => !dequeued.has(element)), unanswered };
}

/**
 * Dequeues from each key until it is empty, and a server has delivered what it has acknowledged. If unfinished elements
 * may be redelivered (`mayComeBack`), the queue must stay empty for the system's `settlesWithinS`.
 */
const emptied =
  (mayComeBack: boolean): Workload['finalGenerator'] =>
  (options, used) => {
    const { settlesWithinS, history = [] } = options;
    const calls = Map.groupBy(options.isServer === true ? pairs(history) : [], ({ invocation }) => invocation.key);
    return fromStates<Drain>(
      {
        ...settlingTimeout(options, timeoutS),
        failoverNodes: failoverNodesOf(options),
        next: ({ key }) => ({ key, f: 'dequeue', value: null }),
        after(state, { type, value }) {
          const { taken, missing, unanswered } = state;
          if (type !== 'ok')
            return { state: { ...state, unanswered: unanswered + Number(type === 'info') }, isProgress: false };
          if (value === null) {
            const waits = missing.length > unanswered || (mayComeBack && settlesWithinS !== undefined);
            return waits ? { state, isProgress: false, restS: againS } : null;
          }
          // Some queues may redeliver an element, but that is not progress.
          const element = canonical(value);
          if (taken.has(element)) return { state, isProgress: false, restS: 0 };
          return {
            state: { ...state, taken: new Set(taken).add(element), missing: missing.filter((one) => one !== element) },
            isProgress: true,
          };
        },
      },
      used.map((key) => drainOf(key, calls.get(key))),
    );
  };

const queues = (name: string, description: string, checker: Checker, mayComeBack: boolean): Workload => ({
  name,
  description,
  onRequest: true,
  operatesOn: 'queues',
  needs: ['enqueue', 'dequeue'],
  mixes: mixesOfKeys,
  ...declaring({ enqueue: plainUpdate }),
  contention: contentionOf('enqueue', 'dequeue'),
  generator: (options) => readsAndUpdates(enqueues, options),
  reads: { ...noReads, needsFinalReads: true },
  accessesOf: plainAccesses({ enqueue: 'add', dequeue: 'take' }),
  finalGenerator: emptied(mayComeBack),
  canRepeatFinalPhase: true,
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
