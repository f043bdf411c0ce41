/**
 * Makes all calls of a run: single ones, and those of generators, like jepsen.generator.interpreter. It is event-driven on
 * one clock, and adds no delay between a completion and a generator's next invocation.
 */

import type { ClientControl, ClientDeath, Release } from '../../../../nemesis/fault.ts';
import { messageOf, RunError } from '../../../core/errors.ts';
import type { OperationRecord } from '../../../store/plan.ts';
import { threadOf } from '../../../workloads/generator/context.ts';
import type { Context, Invocation } from '../../../workloads/generator/generator.ts';
import type { GeneratorLike } from '../../../workloads/generator/lift.ts';
import { validateOperation } from '../../../workloads/generator/validate.ts';
import type { What } from '../../../workloads/mix.ts';
import { ClientPool, type PoolOptions } from './pool.ts';
import { GeneratorSource, type Source } from './source.ts';
import { Threads, type Call, type Owner, type ThreadsOptions } from './threads.ts';

export interface ClientOptions extends PoolOptions, ThreadsOptions {
  /** Thread t is bound to the node at the position t modulo this. */
  readonly nodeCount: number;
  /** The pause after `call` and `idle`. A replay starts calls by the clock, and has to keep their order. */
  readonly gapMs: number;
  /** Ends all waits and loads. Calls in flight get one more second, and then complete as `info`. */
  readonly signal?: AbortSignal | undefined;
  /** Gets the error of a generator or of the user's client, after which no call is made. */
  readonly onError?: (error: Error) => void;
}

export type SingleCall = What & Pick<OperationRecord, 'isNewSession' | 'retryMs'>;

/** A source that the clients are following. */
interface Followed {
  readonly source: Source;
  readonly isOver: (() => boolean) | undefined;
  readonly finish: () => void;
  pauses: number;
  /** Since when it has been pending while nothing else happens. */
  stalledSinceNs: number | null;
}

/** How long to wait before polling a pending generator again, unless an operation completes first. */
const pendingMs = 5;
/** The end of a load may depend on the time, so it is also tested between its calls. */
const pollMs = 50;
const stalledMs = 10_000;
/** Longer waits are split, because timers can't be set for months. */
const timerMaxMs = 3_600_000;
const graceMs = 1_000;

export class Clients implements ClientControl {
  /** The number of threads. */
  readonly clients: number;
  readonly #options: ClientOptions;
  readonly #pool: ClientPool;
  readonly #threads: Threads;
  readonly #followed = new Set<Followed>();
  /** Each tests the condition of an `until`. */
  readonly #waits = new Set<() => void>();
  /** One token for each fault that silences the clients. */
  readonly #hushes = new Set<object>();
  #error: Error | null = null;
  #isClosed = false;
  #isAwake = false;
  #timer: { readonly atNs: number; readonly cancel: () => void } | null = null;
  #timerWasEarly = false;
  #cancelGrace: (() => void) | undefined;

  constructor(options: ClientOptions) {
    this.clients = options.concurrency;
    this.#options = options;
    this.#pool = new ClientPool(options);
    this.#threads = new Threads(options, this.#pool, this.wake);
    options.signal?.addEventListener('abort', this.wake, { once: true });
  }

  /** The client of thread 0 sets up before `work`, and that of the last thread tears down after it. All are closed at the end. */
  async use(work: () => Promise<void>): Promise<void> {
    const last = this.clients - 1;
    try {
      if (last >= 0) await this.unlessEnded(this.setUp());
      await work();
      await this.#wait(() => this.#threads.areAllIdle());
      if (this.#error !== null) throw this.#error;
      if (last >= 0 && !this.hasEnded())
        await this.unlessEnded(this.#pool.tearDown(last, Number(this.context().processOf(last))));
    } finally {
      this.#close();
    }
  }

  setUp(): Promise<void> {
    return this.#pool.setUp();
  }

  /** Starts one call on an idle thread, beside any load. Once the run has ended, the call has no effect and never completes. */
  start(thread: number, what: SingleCall, owner?: Owner): Call {
    const { time, processOf } = this.context();
    const invocation = { type: 'invoke', process: processOf(thread), time, ...what } as const;
    if (this.hasEnded()) return { thread, invocation: { ...invocation, index: -1 }, completion: null };
    return this.#threads.begin(thread, invocation, owner);
  }

  /** Makes one call, and waits for it. */
  call(thread: number, what: SingleCall): Promise<Call> {
    return this.completed(this.start(thread, what));
  }

  /** Waits for the call, and for the pause after it. */
  async completed(call: Call): Promise<Call> {
    await this.ended([call]);
    await this.#gap();
    return call;
  }

  /** Follows a generator to its end, and waits for its last completion. */
  run(generator: GeneratorLike): Promise<void> {
    return this.follow(new GeneratorSource(generator));
  }

  /** The same for a source that can be followed again. Once `isOver` holds, it resolves without waiting for calls in flight. */
  async follow(source: Source, isOver?: () => boolean): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    const { clock } = this.#options;
    let cancelPoll: (() => void) | undefined;
    const poll = (): void => {
      cancelPoll = clock.after(pollMs, poll);
      this.wake();
    };
    const finish = (): void => {
      this.#followed.delete(followed);
      cancelPoll?.();
      resolve(undefined);
    };
    const followed: Followed = { source, isOver, finish, pauses: 0, stalledSinceNs: null };
    this.#followed.add(followed);
    if (isOver === undefined) this.wake();
    else poll();
    await promise;
    if (this.#error !== null) throw this.#error;
  }

  /** Follows the source for as long as `work` takes. `work` can ask whether the source has ended. */
  async during<Result>(
    source: Source,
    work: (hasEnded: () => boolean) => Promise<Result>,
  ): Promise<Result | undefined> {
    const state = { isWorkDone: false, hasSourceEnded: false };
    // The source comes first, so that `work` can pause it.
    const following = this.follow(source, () => state.isWorkDone).then(() => (state.hasSourceEnded = true));
    const working = this.unlessEnded(work(() => state.hasSourceEnded)).finally(() => {
      state.isWorkDone = true;
      this.wake();
    });
    return (await Promise.all([working, following]))[0];
  }

  /** No call of the present loads begins during `work`, which may start loads of its own. */
  async paused<Result>(work: () => Promise<Result>): Promise<Result> {
    const loads = [...this.#followed];
    for (const load of loads) load.pauses++;
    try {
      return await work();
    } finally {
      for (const load of loads) load.pauses--;
      this.wake();
    }
  }

  /**
   * Resolves when the condition holds, the time is up or the run has ended. The condition is tested after each completion
   * and each `wake`, before a load can take the idle threads.
   */
  until(isDone: () => boolean, ms = Infinity): Promise<void> {
    return this.#wait(() => this.hasEnded() || isDone(), ms);
  }

  readonly sleep = (ms: number): Promise<void> => this.until(() => false, ms);

  ended(calls: readonly Call[], ms?: number): Promise<void> {
    return this.until(() => calls.every(({ completion }) => completion !== null), ms);
  }

  /** Waits for all calls in flight, and for the pause after them. */
  async idle(): Promise<void> {
    await this.until(() => this.#threads.areAllIdle());
    await this.#gap();
  }

  /** Ends the sleeps that a generator has begun. */
  cancelSleeps(): void {
    this.#threads.cancelSleeps();
  }

  /** Resolves to undefined if the run ends before `work` does. */
  async unlessEnded<Result>(work: Promise<Result>): Promise<Result | undefined> {
    const state = { isSettled: false };
    const onSettled = (): void => {
      state.isSettled = true;
      this.wake();
    };
    work.then(onSettled, onSettled);
    await this.until(() => state.isSettled);
    return state.isSettled ? work : undefined;
  }

  hasEnded(): boolean {
    return this.#isClosed || this.#options.signal?.aborted === true;
  }

  /** What a generator sees now. */
  context(): Context {
    return this.#threads.context();
  }

  /** The idle clients of the node at this position. */
  idleAt(position: number): readonly number[] {
    const { nodeCount } = this.#options;
    return this.#threads.idle().filter((thread) => thread % nodeCount === position % nodeCount);
  }

  /** One of those, or else any idle client. */
  threadAt(position: number): number | undefined {
    return this.idleAt(position)[0] ?? this.#threads.idle()[0];
  }

  inFlight(): readonly Call[] {
    return this.#threads.inFlight();
  }

  killClient(thread: number): Promise<ClientDeath | null> {
    return Promise.resolve(this.#isClosed ? null : this.#threads.kill(thread));
  }

  hush(): Release {
    const token = {};
    this.#hushes.add(token);
    return () => {
      this.#hushes.delete(token);
      this.wake();
      return Promise.resolve();
    };
  }

  isQuiet(): boolean {
    return this.#hushes.size > 0;
  }

  /** Tests the conditions and asks the generators again. That happens in a microtask, so that it sees all completions of this moment. */
  readonly wake = (): void => {
    if (this.#isAwake) return;
    this.#isAwake = true;
    queueMicrotask(this.#advance);
  };

  readonly #advance = (): void => {
    this.#isAwake = false;
    try {
      if (!this.#isClosed) this.#threads.collect();
      if (this.hasEnded()) this.#interrupt();
      for (const test of this.#waits) test();
      let dueNs = Infinity;
      for (const followed of this.#followed) dueNs = Math.min(dueNs, this.#ask(followed));
      this.#wakeAt(dueNs);
    } catch (thrown) {
      this.#fail(thrown);
    }
  };

  /** Begins the operations that are due. Returns when to ask again, unless a call completes first. */
  #ask(followed: Followed): number {
    const { source } = followed;
    while (!this.hasEnded()) {
      if (followed.pauses > 0) return Infinity;
      if (followed.isOver?.() === true) break;
      const context = this.context();
      const step = source.next(context);
      if (step.kind === 'done') {
        // A completion may give it more to do.
        if (this.#threads.areBusyFor(source)) return Infinity;
        break;
      }
      if (step.kind === 'pending') {
        source.take(step);
        this.#checkStall(followed, context.time);
        return context.free.length > 0 ? context.time + pendingMs * 1e6 : Infinity;
      }
      validateOperation(step.operation, context);
      followed.stalledSinceNs = null;
      if (step.operation.time > context.time) return step.operation.time;
      source.take(step);
      this.#begin(step.operation, context, source);
    }
    followed.finish();
    return Infinity;
  }

  #begin(invocation: Invocation, context: Context, source: Source): void {
    const { type, value, process } = invocation;
    const thread = Number(threadOf(context, process));
    if (type === 'log') this.#options.log(typeof value === 'string' ? value : JSON.stringify(value));
    else if (type === 'sleep') this.#threads.sleep(thread, Number(value) * 1000, source);
    else this.#threads.begin(thread, invocation, source);
  }

  #checkStall(followed: Followed, nowNs: number): void {
    const isAlone = this.#waits.size === 0 && this.#threads.areAllIdle();
    followed.stalledSinceNs = isAlone ? (followed.stalledSinceNs ?? nowNs) : null;
    if (nowNs - (followed.stalledSinceNs ?? nowNs) < stalledMs * 1e6) return;
    throw new RunError(
      `the generator has been pending for ${stalledMs / 1000} s with no operation in flight: it would wait forever`,
    );
  }

  #wakeAt(atNs: number): void {
    if ((this.#timer?.atNs ?? Infinity) === atNs) return;
    this.#timer?.cancel();
    this.#timer = null;
    if (atNs === Infinity) return;
    const ms = Math.min(Math.ceil((atNs - this.#threads.nowNs()) / 1e3) / 1e3, timerMaxMs);
    const cancel = this.#options.clock.after(this.#timerWasEarly ? Math.ceil(ms) : ms, () => {
      this.#timer = null;
      // Timers may fire slightly early. Rounding up to whole milliseconds then prevents an endless loop.
      this.#timerWasEarly = this.#threads.nowNs() < atNs;
      this.wake();
    });
    this.#timer = { atNs, cancel };
  }

  #wait(isDone: () => boolean, ms = Infinity): Promise<void> {
    if (isDone()) return Promise.resolve();
    return new Promise((resolve) => {
      const finish = (): void => {
        this.#waits.delete(test);
        cancel?.();
        resolve();
      };
      const test = (): void => {
        if (isDone()) finish();
      };
      const cancel = ms === Infinity ? null : this.#options.clock.after(ms, finish);
      this.#waits.add(test);
    });
  }

  async #gap(): Promise<void> {
    await this.sleep(this.#options.gapMs);
    if (this.#error !== null) throw this.#error;
  }

  #interrupt(): void {
    this.#threads.cancelSleeps();
    if (this.#threads.areAllIdle()) return;
    this.#cancelGrace ??= this.#options.clock.after(graceMs, () => this.#close());
  }

  #fail(thrown: unknown): void {
    if (this.#error !== null) return;
    this.#error = thrown instanceof Error ? thrown : new RunError(messageOf(thrown));
    this.#options.onError?.(this.#error);
    this.#close();
  }

  #close(): void {
    this.#isClosed = true;
    this.#cancelGrace?.();
    this.wake();
    // If the history can't be written, each attempt still frees a thread.
    while (!this.#threads.areAllIdle()) {
      try {
        this.#threads.abandon();
      } catch (thrown) {
        this.#fail(thrown);
      }
    }
    this.#pool.closeAll();
  }
}
