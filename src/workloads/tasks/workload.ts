/**
 * The `tasks` workload: workers lease tasks from queues and complete them. Some go silent until another worker has
 * their task, and then report it as done; others abandon it. At the end, all remaining tasks are completed.
 */

import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { family, uniform } from '../../core/random.ts';
import type { Generator, Thread } from '../generator/generator.ts';
import type { Json, Process } from '../../history/operation.ts';
import type { Json as PlainJson } from '../../definitions/protocol.ts';
import { failoverNodesOf, untilFinished } from '../final-work.ts';
import { typedClient, type Doing } from '../typed-client.ts';
import { keyOf, mixedKeys, unfolded, useSlot, type KeyOptions, type Progress, type What } from '../mix.ts';
import { passes } from '../promises.ts';
import { aNumber, nullOr, refusesWith, type ExpectedResults } from '../results.ts';
import type { Workload, WorkloadOptions } from '../workload.ts';
import { tasksKind } from './checker.ts';
import { TaskQueue, type Task } from './client.ts';
import { contentionOf } from '../contention.ts';
import { taskAccesses } from '../accesses.ts';

const ownKeys: KeyOptions = { active: 3, operations: 200, prefix: 'queue' };
const leasesMs = [300, 600, 1200] as const;
/** Shares of workers that fall silent, and that forget their task. */
const sleepers = 0.1;
const forgetful = 0.05;
/** Cumulative shares of the operations of clients without a task; the rest are takes. */
const shares = { enqueue: 0.45, count: 0.48 } as const;
const choices = family('tasks');
const fates = family('workers');

/** A task that a worker has leased. */
interface Work {
  readonly key: string;
  readonly task: Pick<Task, 'id' | 'lease'>;
  /** Until then the worker does nothing; ns since the start. */
  readonly silentUntil: number;
}

interface State extends Progress {
  readonly work: ReadonlyMap<Process, Work>;
}

function wanted(choice: number, value: number): What {
  if (choice < shares.enqueue) return { f: 'enqueue', value };
  if (choice < shares.count) return { f: 'count', value: null };
  const share = (choice - shares.count) / (1 - shares.count);
  return { f: 'take', value: { leaseMs: leasesMs[Math.floor(share * leasesMs.length)] ?? leasesMs[0] } };
}

const leaseMsOf = (value: Json): number => (value as { readonly leaseMs: number }).leaseMs;

function operations({ seed, mix, valueOffset = 0 }: WorkloadOptions): Generator {
  const keys = mixedKeys(ownKeys, mix);
  const next = (state: State, _thread: Thread, process: Process): readonly [What, State] => {
    const { ordinal, used, work } = state;
    const own = work.get(process);
    if (own !== undefined) {
      const others = new Map([...work].filter(([worker]) => worker !== process));
      return [
        { key: own.key, f: 'done', value: own.task },
        { ...state, ordinal: ordinal + 1, work: others },
      ];
    }
    const { slot, name: key } = keyOf(seed, ordinal, used, keys);
    const after = { ...state, ordinal: ordinal + 1, used: useSlot(used, slot, keys.active) };
    return [{ key, ...wanted(uniform(choices(seed), ordinal), valueOffset + ordinal) }, after];
  };
  return unfolded<State>({ ordinal: 1, used: [], work: new Map() }, next, {
    choose: ({ free, processOf, time }, { work }) =>
      free.find((thread) => thread !== 'nemesis' && (work.get(processOf(thread))?.silentUntil ?? 0) <= time),
    onEvent(state, { type, process, f, key = '', value, time }) {
      if (type !== 'ok' || f !== 'take' || value === null) return state;
      const { id, lease } = value as unknown as Task;
      const fate = uniform(fates(seed), state.ordinal);
      if (fate < forgetful) return state;
      const silentMs = fate < forgetful + sleepers ? 1.5 * Math.max(...leasesMs) : 0;
      const taken: Work = { key, task: { id, lease }, silentUntil: time + silentMs * 1e6 };
      return { ...state, work: new Map(state.work).set(process, taken) };
    },
  });
}

/** The polling interval while the remaining tasks are leased. */
const lookS = 0.1;
/** Draining stops if no new task is completed for this long. */
const timeoutS = 10;
/** Servers are then asked for this much longer, since the client that goes on alone may be at a standby. */
const overdueS = 2;
/** A task whose delivery got lost has to come back before that. */
const longestLeaseMs = 4800;

interface Emptying {
  readonly next: 'take' | 'count' | Work['task'];
  /** The ids of tasks that were done: some queues may give out the same ones again and again. */
  readonly done: ReadonlySet<number>;
  /** It doubles when a task could not be completed: in a slow cluster, a short lease always expires before that. */
  readonly leaseMs: number;
  /** The first and the latest time, in ns, at which `take` has found nothing since the last delivery. */
  readonly idle?: readonly [from: number, to: number] | undefined;
}

/** Takes and does tasks until each queue is empty. */
const emptied = ({ settlesWithinS = timeoutS, ...options }: WorkloadOptions, used: readonly string[]): Generator =>
  untilFinished<Emptying>(
    {
      first: { next: 'take', done: new Set(), leaseMs: leasesMs[0] },
      timeoutS: settlesWithinS + (options.isServer === true ? overdueS : 0),
      aloneTimeoutS: 3 * settlesWithinS,
      failoverNodes: failoverNodesOf(options),
      next({ next, leaseMs, idle: [from, to] = [0, 0] }) {
        // This tells the checker that the time for deliveries has run out.
        const overdue = to - from > settlesWithinS * 1e9 && { isOverdue: true };
        if (next === 'take') return { f: 'take', value: { leaseMs, ...overdue } };
        return next === 'count' ? { f: 'count', value: null } : { f: 'done', value: next };
      },
      after({ next, done, leaseMs, idle }, { type, f, value, time }) {
        const nextLeaseMs = f === 'done' ? Math.min(2 * leaseMs, longestLeaseMs) : leaseMs;
        const again = {
          state: { next: 'take', done, leaseMs: nextLeaseMs, idle },
          isProgress: false,
          restS: lookS,
        } as const;
        if (type !== 'ok') return again;
        if (f === 'count') return value === 0 ? null : again;
        if (typeof next === 'object') {
          return {
            state: { next: 'take', done: new Set(done).add(next.id), leaseMs },
            isProgress: !done.has(next.id),
            restS: 0,
          };
        }
        const { id, lease } = (value ?? {}) as Partial<Task>;
        const found = id === undefined || lease === undefined ? 'count' : { id, lease };
        const stillIdle = found === 'count' ? ([idle?.[0] ?? time, time] as const) : undefined;
        return { state: { next: found, done, leaseMs, idle: stillIdle }, isProgress: false, restS: 0 };
      },
    },
    used,
  );

const doing: Doing =
  (client) =>
  async ({ f, key = '', value }) => {
    const queue = new TaskQueue(client, key, f === 'take' ? { leaseMs: leaseMsOf(value) } : {});
    switch (f) {
      case 'take':
        return (await queue.take()) as Json;
      case 'count':
        return queue.count();
      case 'enqueue':
        await queue.enqueue(value as PlainJson);
        break;
      case 'done':
        await queue.done(value as unknown as Task);
    }
    return undefined;
  };

const results: ExpectedResults = {
  take: nullOr('a task as { id, lease, value }', 'id', 'lease'),
  done: refusesWith('not held'),
  count: aNumber('how many tasks are not done'),
};

const checker = checkerOf('tasks', tasksKind);

export const tasks: Workload = {
  name: 'tasks',
  description: 'workers that take tasks out of queues and do them, or die; no task is lost, and none is done twice',
  operatesOn: 'other',
  needs: ['enqueue', 'take', 'done', 'count'],
  mixes: ['activeKeys', 'operationsPerKey'],
  refusals: ['not held'],
  updates: ['enqueue', 'done'],
  contention: { ...contentionOf('enqueue', 'take', 'done'), hasSessions: true },
  generator: operations,
  accessesOf: taskAccesses,
  finalGenerator: emptied,
  open: (cluster, home, process) => typedClient(cluster, home, process, doing, results),
  promise: passes(checker),
  checkers: () => [checker],
};
