/**
 * The clients of a run of trials. A trial starts each call by itself, where other runs follow a generator. The calls
 * are recorded as in any run, so that the run can be listed and replayed.
 */

import type { CallStep } from '../../../cluster/faults.ts';
import { RunError } from '../../../core/errors.ts';
import type { Operation } from '../../../history/operation.ts';
import { atTime, initialContext, withNextProcess } from '../../../workloads/generator/context.ts';
import type { Context, Generator, Invocation } from '../../../workloads/generator/generator.ts';
import type { What } from '../../../workloads/mix.ts';
import { follow, setUp, type ClientOptions } from '../interpreter.ts';
import { gapMs } from '../../check/races/calls.ts';
import type { Run } from '../run.ts';
import { clientPool, threadsAtWork } from '../threads.ts';

export interface Call {
  readonly thread: number;
  readonly invocation: Operation;
  /** Null while the call is in flight. */
  completion: Operation | null;
  /** What it has led to so far. */
  steps: readonly CallStep[];
}

export type TrialClients = ReturnType<typeof trialClients>;

/** Lets a trial wait for conditions, which are tested whenever `notify` is called. */
function conditions({ cluster: { clock }, abort: { signal } }: Run) {
  const waiting = new Set<() => void>();
  const notify = (): void => {
    for (const test of [...waiting]) test();
  };
  signal.addEventListener('abort', notify, { once: true });
  /** Resolves when the condition holds, the time is up or the run has ended. */
  const until = (isDone: () => boolean, ms = Infinity): Promise<void> =>
    new Promise((resolve) => {
      const finish = (): void => {
        waiting.delete(test);
        cancel?.();
        resolve();
      };
      const test = (): void => {
        if (signal.aborted || isDone()) finish();
      };
      const cancel = ms === Infinity ? null : clock.after(ms, finish);
      waiting.add(test);
      test();
    });
  return { notify, until, sleep: (ms: number): Promise<void> => until(() => false, ms) };
}

/** Sets the clients up, and closes them whatever happens. */
export async function withTrialClients(
  run: Run,
  options: ClientOptions,
  work: (clients: TrialClients) => Promise<void>,
): Promise<void> {
  if (run.cluster.faults.calls === undefined) throw new RunError('trials need a server or service in the simulator');
  const clients = trialClients(run, options);
  try {
    await clients.setUp();
    await work(clients);
  } finally {
    clients.close();
  }
}

function trialClients(run: Run, options: ClientOptions) {
  const { plan, cluster, time, recorder, abort } = run;
  const { concurrency, nodes } = plan;
  const { notify, until, sleep } = conditions(run);
  const pool = clientPool(options);
  const inFlight = new Map<number, Call>();
  /** By the name of its client, the call that has not reached the client's process yet. */
  const starting = new Map<string, Call>();
  let context = initialContext(concurrency, plan.seed);
  const nowNs = (): number => Math.round(time.nowMs() * 1e6);

  const threads = threadsAtWork(options, pool, () => {
    for (let ended = threads.next(); ended !== null; ended = threads.next()) {
      const call = inFlight.get(Number(ended.task.thread));
      if (call === undefined || ended.completion === null) continue;
      call.completion = recorder.complete(call.invocation, ended.completion, nowNs());
      inFlight.delete(call.thread);
      if (call.completion.type !== 'info') continue;
      context = withNextProcess(context, call.thread, concurrency);
      pool.close(call.thread);
    }
    notify();
  });
  // A hold is reached within a turn of a program, which must not run the trial's promises.
  const onHeld = (): void => void cluster.clock.after(0, notify);
  cluster.faults.sites?.listen({ onHeld });
  cluster.faults.calls?.listen({
    onCall(client, steps) {
      const [name = ''] = client.split(',');
      const call = starting.get(name);
      starting.delete(name);
      if (call !== undefined) call.steps = steps;
    },
    onHeld,
  });

  const free = (): readonly number[] => [...Array(concurrency).keys()].filter((thread) => !inFlight.has(thread));
  const start = (thread: number, what: What & Pick<Invocation, 'isNewSession'>): Call => {
    if (what.isNewSession === true) {
      pool.close(thread);
      context = withNextProcess(context, thread, concurrency);
    }
    const process = context.processOf(thread);
    const invocation = { type: 'invoke', process, time: nowNs(), ...what } as const;
    const call: Call = { thread, invocation: { ...invocation, index: -1 }, completion: null, steps: [] };
    // The run has ended, and the rest of the trial passes without effect.
    if (abort.signal.aborted) return call;
    inFlight.set(thread, call);
    starting.set(`process ${process}`, call);
    threads.begin(thread, invocation, invocation.time, (recorded) => Object.assign(call, { invocation: recorded }));
    return call;
  };
  const ended = (calls: readonly Call[], ms?: number): Promise<void> =>
    until(() => calls.every(({ completion }) => completion !== null), ms);

  return {
    start,
    ended,
    until,
    sleep,
    setUp: (): Promise<void> => setUp(pool),
    /** An idle client of the node at this position, or else any idle client. */
    threadAt: (position: number): number | undefined =>
      free().find((thread) => thread % nodes.length === position % nodes.length) ?? free()[0],
    /** An idle client of that node that is not `taken`, and not the one that `threadAt` gives. */
    spareAt: (position: number, taken: number): number | undefined =>
      free()
        .filter((thread) => thread % nodes.length === position)
        .slice(1)
        .findLast((thread) => thread !== taken),
    /** What a generator sees if it is to use only this thread. */
    contextFor: (thread: number): Context => ({ ...atTime(context, nowNs()), free: [thread] }),
    /** Makes one call, with no other in flight. */
    async call(thread: number, what: Parameters<typeof start>[1]): Promise<Call> {
      const call = start(thread, what);
      await ended([call]);
      await sleep(gapMs);
      return call;
    },
    /** Waits for all calls in flight. */
    async idle(): Promise<void> {
      await until(() => inFlight.size === 0);
      await sleep(gapMs);
    },
    /** Runs a generator to its end, with no other call in flight. */
    async follow(generator: Generator): Promise<void> {
      if (!abort.signal.aborted) context = await follow({ ...options, generator }, pool, time.startMs(), context);
    },
    close(): void {
      cluster.faults.calls?.listen({});
      threads.abandon(nowNs());
      pool.closeAll();
    },
  };
}
