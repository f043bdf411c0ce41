/** The client threads of a run: which process each runs, and the call or sleep with which it is busy. */

import type { ClientDeath } from '../../../../nemesis/fault.ts';
import type { Clock } from '../../../cluster/clock.ts';
import type { CallStep } from '../../../cluster/faults.ts';
import { messageOf } from '../../../core/errors.ts';
import { isInputError } from '../../../core/inputs/place.ts';
import { messageWithPlace } from '../../../core/user-code.ts';
import { INTERRUPTED, type Operation } from '../../../history/operation.ts';
import {
  atTime,
  initialContext,
  narrow,
  withBusy,
  withFree,
  withNextProcess,
} from '../../../workloads/generator/context.ts';
import type { Context, Invocation } from '../../../workloads/generator/generator.ts';
import type { Completion } from '../../../workloads/workload.ts';
import type { Recorder } from '../recorder.ts';
import type { ClientPool } from './pool.ts';
import type { Source } from './source.ts';
import { sendUntilServed } from './waiting-read.ts';

export interface Call {
  readonly thread: number;
  readonly invocation: Operation;
  /** Null while the call is in flight. */
  completion: Operation | null;
  /** What it has led to so far. Only trials follow that. */
  steps?: readonly CallStep[];
}

export interface ThreadsOptions {
  readonly clock: Clock;
  /** The time 0 of the history on that clock. */
  readonly startMs: () => number;
  readonly concurrency: number;
  readonly seed: number;
  readonly record: Pick<Recorder, 'invoke' | 'complete'>;
  /** Absent where only a call shows whether a node's port is open. */
  readonly listens?: ((node: string) => boolean) | undefined;
}

/** The source that gets the events of a call. */
export type Owner = Pick<Source, 'update'> | undefined;

type Task = { readonly thread: number; readonly owner: Owner } & (
  | { readonly call: Call }
  | { readonly call: null; readonly cancelSleep: () => void }
);

/** A client may reject to signal an unknown outcome. Only programming errors get their source location added. */
const isBug = (thrown: unknown): boolean =>
  (thrown instanceof TypeError || thrown instanceof ReferenceError) && thrown.cause === undefined;

export class Threads {
  readonly #options: ThreadsOptions;
  readonly #pool: ClientPool;
  readonly #onEnd: () => void;
  /** By thread. */
  readonly #tasks: (Task | undefined)[] = [];
  /** The tasks that have ended since the last `collect`. A sleep has no completion. */
  readonly #ended: { readonly task: Task; readonly completion: Completion | null }[] = [];
  #context: Context;
  /** A wrong result of the user's client. As an unknown outcome, it would hide what the system did. */
  #mistake: Error | null = null;

  /** `onEnd` is called whenever there is something to `collect`. */
  constructor(options: ThreadsOptions, pool: ClientPool, onEnd: () => void) {
    this.#options = options;
    this.#pool = pool;
    this.#onEnd = onEnd;
    this.#context = narrow(initialContext(options.concurrency, options.seed), (thread) => thread !== 'nemesis');
  }

  /** What a generator sees now. */
  context(): Context {
    return (this.#context = atTime(this.#context, this.nowNs()));
  }

  nowNs(): number {
    const { clock, startMs } = this.#options;
    return Math.max(this.#context.time, Math.round((clock.now() - startMs()) * 1e6));
  }

  idle(): readonly number[] {
    return [...Array(this.#options.concurrency).keys()].filter((thread) => this.#tasks[thread] === undefined);
  }

  areAllIdle(): boolean {
    return this.#context.free.length === this.#options.concurrency;
  }

  areBusyFor(owner: Owner): boolean {
    return this.#tasks.some((task) => task !== undefined && task.owner === owner);
  }

  /** In the order of their invocations. */
  inFlight(): readonly Call[] {
    return this.#tasks.flatMap((task) => task?.call ?? []).sort((a, b) => a.invocation.index - b.invocation.index);
  }

  /** Begins a call at the time of the latest `context`. The thread has to be idle. */
  begin(thread: number, requested: Invocation, owner: Owner): Call {
    const { record, clock, listens } = this.#options;
    const { isNewSession = false, retryMs } = requested;
    if (isNewSession) this.#replaceProcess(thread);
    const own = isNewSession ? { ...requested, process: this.#context.processOf(thread) } : requested;
    const { invocation, node, send } = this.#pool.prepare(thread, own);
    const call: Call = { thread, invocation: record.invoke(invocation, this.#context.time, node), completion: null };
    const task = this.#occupy({ thread, owner, call });
    owner?.update(this.#context, call.invocation);
    const onThrow = (thrown: unknown): void => {
      if (isInputError(thrown)) this.#mistake ??= thrown;
      const error = isBug(thrown) ? messageWithPlace(thrown) : messageOf(thrown);
      this.#end(task, { type: 'info', value: call.invocation.value, error });
    };
    try {
      const isListening = () => listens?.(node ?? '');
      const isAbandoned = () => this.#tasks[thread] !== task;
      const sent = retryMs === undefined ? send() : sendUntilServed({ clock, send, retryMs, isListening, isAbandoned });
      sent.then((completion) => this.#end(task, completion), onThrow);
    } catch (error) {
      onThrow(error);
    }
    return call;
  }

  sleep(thread: number, ms: number, owner: Owner): void {
    const cancelSleep = this.#options.clock.after(ms, () => this.#end(task, null));
    const task: Task = this.#occupy({ thread, owner, call: null, cancelSleep });
  }

  /** Records the completions that have arrived, and frees their threads. */
  collect(): void {
    if (this.#mistake !== null) throw this.#mistake;
    for (let next = this.#ended.shift(); next !== undefined; next = this.#ended.shift()) {
      const { task, completion } = next;
      // If the thread has moved on, its client was killed, and this completion is discarded.
      if (this.#tasks[task.thread] !== task) continue;
      this.#free(task.thread);
      if (task.call === null || completion === null) continue;
      task.call.completion = this.#options.record.complete(task.call.invocation, completion, this.#context.time);
      task.owner?.update(this.#context, task.call.completion);
      if (completion.type === 'info') this.#replaceProcess(task.thread);
    }
  }

  /** Kills the client of a thread. Returns null, and does nothing, if it is sleeping or its response has already arrived. */
  kill(thread: number): ClientDeath | null {
    const { concurrency } = this.#options;
    const task = this.#tasks[thread];
    if (thread >= concurrency || task?.call === null || this.#ended.some((one) => one.task === task)) return null;
    const process = Number(this.#context.processOf(thread));
    if (task === undefined) this.#replaceProcess(thread);
    else {
      this.#pool.close(thread);
      this.#end(task, { type: 'info', value: task.call.invocation.value, error: 'the client died' });
    }
    return { process, successor: process + concurrency, wasBusy: task !== undefined };
  }

  cancelSleeps(): void {
    for (const task of this.#tasks) {
      if (task?.call !== null) continue;
      task.cancelSleep();
      this.#free(task.thread);
    }
  }

  /** Completes all calls in flight as `info`. */
  abandon(): void {
    this.cancelSleeps();
    for (const { thread, invocation } of this.inFlight()) {
      this.#free(thread);
      const completion = { type: 'info', value: invocation.value, error: INTERRUPTED } as const;
      this.#options.record.complete(invocation, completion, this.#context.time);
    }
  }

  #occupy(task: Task): Task {
    this.#context = withBusy(this.#context, this.#context.time, task.thread);
    return (this.#tasks[task.thread] = task);
  }

  #free(thread: number): void {
    this.#tasks[thread] = undefined;
    this.#context = withFree(this.#context, this.nowNs(), thread);
  }

  #end(task: Task, completion: Completion | null): void {
    this.#ended.push({ task, completion });
    this.#onEnd();
  }

  /** A process whose call may still take effect never makes another, as in Jepsen. */
  #replaceProcess(thread: number): void {
    this.#pool.close(thread);
    this.#context = withNextProcess(this.#context, thread, this.#options.concurrency);
  }
}
