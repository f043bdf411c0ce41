/**
 * Runs a generator, like jepsen.generator.interpreter: hands each operation to a client or the nemesis at its time, and
 * records the completion. It is event-driven on one clock, and adds no delay between a completion and the next
 * invocation.
 */

import type { ClientControl, ClientDeath } from '../../../nemesis/fault.ts';
import { messageOf, RunError } from '../../core/errors.ts';
import { messageWithPlace } from '../../core/user-code.ts';
import {
  atTime,
  initialContext,
  withNextProcess,
  threadOf,
  withBusy,
  withFree,
} from '../../workloads/generator/context.ts';
import type { Context, Generator, Invocation } from '../../workloads/generator/generator.ts';
import { lift, nothing, type GeneratorLike } from '../../workloads/generator/lift.ts';
import { validateOperation } from '../../workloads/generator/validate.ts';
import type { Completion } from '../../workloads/workload.ts';
import { clientPool, threadsAtWork, type ClientPool, type ThreadsOptions } from './threads.ts';

/** Lets the nemesis kill or silence the clients while the interpreter runs them. */
export class ClientFaults implements ClientControl {
  readonly clients: number;
  #kill: (thread: number) => ClientDeath | null = () => null;
  /** One token for each fault that currently silences the clients. */
  readonly #hushes = new Set<object>();

  constructor(clients: number) {
    this.clients = clients;
  }

  killClient(thread: number): Promise<ClientDeath | null> {
    return Promise.resolve(this.#kill(thread));
  }

  hush(): () => Promise<void> {
    const own = {};
    this.#hushes.add(own);
    return () => {
      this.#hushes.delete(own);
      return Promise.resolve();
    };
  }

  isQuiet(): boolean {
    return this.#hushes.size > 0;
  }

  /** The interpreter registers its kill function here. */
  onKill(kill: (thread: number) => ClientDeath | null): void {
    this.#kill = kill;
  }
}

export interface ClientOptions extends ThreadsOptions {
  /** The time 0 of the history, which has to be that of the trace. Default: now. */
  readonly startMs?: number;
  /** Client threads. */
  readonly concurrency: number;
  /** Lets the nemesis kill clients. */
  readonly clientFaults?: ClientFaults;
  readonly seed: number;
  /** Ends the run early. Operations in flight get one more second, and then complete as `info`, "interrupted". */
  readonly signal?: AbortSignal;
}

export interface InterpretOptions extends ClientOptions {
  readonly generator: GeneratorLike;
}

/** How long to wait before polling a pending generator again, unless an operation completes first. */
const pendingMs = 5;
const stalledMs = 10_000;
/** Longer waits are split, because timers can't be set for months. */
const timerMaxMs = 3_600_000;
/** Grace period for operations in flight when the run is interrupted. */
const graceMs = 1_000;

/**
 * Lets `work` run generators on the same clients, one after the other. `follow` runs one to its end, and waits for the
 * last completion. History times are ns of `clock` since `startMs`.
 *
 * A client is opened when its thread first needs it, and reopened after an `info`; all are closed at the end. The client
 * of thread 0 sets up before the first operation. That of the last thread tears down after the last operation, unless
 * the run was interrupted. Rejects if a generator or the setup fails; operations in flight then complete as `info`,
 * "interrupted".
 */
export async function withInterpreter(
  options: ClientOptions,
  work: (follow: (generator: GeneratorLike) => Promise<void>) => Promise<void>,
): Promise<void> {
  const { clock, concurrency, log, signal } = options;
  const start = options.startMs ?? clock.now();
  const clients = clientPool(options);
  try {
    if (concurrency > 0) await unlessAborted(setUp(clients), signal);
    let context = initialContext(concurrency, options.seed);
    await work(async (generator) => {
      context = await follow({ ...options, generator }, clients, start, context);
    });
    if (concurrency > 0 && signal?.aborted !== true) {
      await unlessAborted(tearDown(clients, context, concurrency - 1, log), signal);
    }
  } finally {
    clients.closeAll();
  }
}

/** The same for one generator. */
export const interpret = (options: InterpretOptions): Promise<void> =>
  withInterpreter(options, (run) => run(options.generator));

/** Runs a generator on idle clients, which stay open. Times count from `startMs`. Resolves to the final context. */
export const follow = (
  options: InterpretOptions,
  clients: ClientPool,
  startMs: number,
  context: Context,
): Promise<Context> => new Interpreter(options, clients, startMs, context).run();

export async function setUp(clients: ClientPool): Promise<void> {
  try {
    await clients.of(0, 0).client.setup?.();
  } catch (error) {
    throw new RunError(`the client of thread 0 could not set up: ${messageWithPlace(error)}`, { cause: error });
  }
}

async function tearDown(
  clients: ClientPool,
  context: Context,
  thread: number,
  log: (message: string) => void,
): Promise<void> {
  try {
    await clients.of(thread, Number(context.processOf(thread))).client.teardown?.();
  } catch (error) {
    log(`the client of thread ${thread} could not tear down: ${messageOf(error)}`);
  }
}

/** Waits for `work`, unless the run is interrupted first. */
async function unlessAborted(work: Promise<void>, signal: AbortSignal | undefined): Promise<void> {
  if (signal === undefined) return work;
  const race = Promise.withResolvers<undefined>();
  const stop = (): void => race.resolve(undefined);
  if (signal.aborted) stop();
  signal.addEventListener('abort', stop, { once: true });
  try {
    await Promise.race([work, race.promise]);
  } finally {
    signal.removeEventListener('abort', stop);
  }
}

const asError = (thrown: unknown): Error => (thrown instanceof Error ? thrown : new RunError(messageOf(thrown)));

/** Polls the generator for operations, and updates it with invocations and completions. */
class Interpreter {
  readonly #options: InterpretOptions;
  readonly #clients: ClientPool;
  readonly #startMs: number;
  readonly #threads: ReturnType<typeof threadsAtWork>;
  readonly #over = Promise.withResolvers<Context>();
  #context: Context;
  #generator: Generator;
  #isAdvancing = false;
  #hasEnded = false;
  #isInterrupted = false;
  #timer: { readonly at: number; readonly cancel: () => void } | null = null;
  /** The last timer fired too soon. */
  #wasEarly = false;
  #stalledSince: number | null = null;

  constructor(options: InterpretOptions, clients: ClientPool, startMs: number, context: Context) {
    this.#options = options;
    this.#clients = clients;
    this.#startMs = startMs;
    this.#threads = threadsAtWork(options, clients, this.#wake);
    this.#context = context;
    this.#generator = lift(options.generator);
  }

  /** Resolves to the final context. */
  run(): Promise<Context> {
    const { signal, clientFaults } = this.#options;
    signal?.addEventListener('abort', this.#wake);
    clientFaults?.onKill((thread) => this.#kill(thread));
    this.#advance();
    return this.#over.promise;
  }

  #now(): number {
    return Math.max(this.#context.time, Math.round((this.#options.clock.now() - this.#startMs) * 1e6));
  }

  /** Schedules `#advance` as a microtask, so that it sees all completions of this moment. */
  readonly #wake = (): void => {
    if (this.#isAdvancing || this.#hasEnded) return;
    this.#isAdvancing = true;
    queueMicrotask(this.#advance);
  };

  #wakeAt(time: number): void {
    if (this.#timer?.at === time) return;
    this.#timer?.cancel();
    const ms = Math.min(Math.ceil((time - this.#context.time) / 1e3) / 1e3, timerMaxMs);
    const cancel = this.#options.clock.after(this.#wasEarly ? Math.ceil(ms) : ms, () => {
      this.#timer = null;
      // Timers may fire slightly early. Rounding up to whole milliseconds then prevents an endless loop.
      this.#wasEarly = this.#now() < time;
      this.#wake();
    });
    this.#timer = { at: time, cancel };
  }

  #end(settle: () => void): void {
    this.#hasEnded = true;
    this.#timer?.cancel();
    this.#options.signal?.removeEventListener('abort', this.#wake);
    try {
      this.#threads.abandon(this.#now());
      settle();
    } catch (error) {
      this.#over.reject(asError(error));
    }
  }

  readonly #finish = (): void => this.#end(() => this.#over.resolve(this.#context));

  readonly #advance = (): void => {
    this.#isAdvancing = false;
    if (this.#hasEnded) return;
    try {
      this.#complete();
      if (this.#options.signal?.aborted === true) this.#interrupt();
      else this.#ask();
    } catch (error) {
      this.#end(() => this.#over.reject(asError(error)));
    }
  };

  #complete(): void {
    const { record, concurrency } = this.#options;
    for (let ended = this.#threads.next(); ended !== null; ended = this.#threads.next()) {
      const { thread, operation } = ended.task;
      this.#context = withFree(this.#context, this.#now(), thread);
      if (operation === null || ended.completion === null) continue;
      const isNemesis = thread === 'nemesis';
      const completion: Completion = isNemesis ? { ...ended.completion, type: 'info' } : ended.completion;
      const event = record.complete(operation, completion, this.#context.time);
      this.#generator = this.#generator.update(this.#context, event);
      if (completion.type !== 'info' || isNemesis) continue;
      this.#context = withNextProcess(this.#context, thread, concurrency);
      this.#clients.close(thread);
    }
  }

  #ask(): void {
    for (;;) {
      this.#context = atTime(this.#context, this.#now());
      const { time, free } = this.#context;
      const step = this.#generator.next(this.#context);
      switch (step.kind) {
        case 'done':
          if (this.#threads.busy() === 0) this.#finish();
          return;
        case 'pending':
          this.#generator = step.rest;
          if (this.#threads.busy() === 0) this.#checkStall();
          if (free.length > 0) this.#wakeAt(time + pendingMs * 1e6);
          return;
        case 'operation':
          validateOperation(step.operation, this.#context);
          this.#stalledSince = null;
          if (step.operation.time > time) {
            this.#wakeAt(step.operation.time);
            return;
          }
          this.#generator = step.rest ?? nothing;
          this.#begin(step.operation);
      }
    }
  }

  #checkStall(): void {
    const { time } = this.#context;
    this.#stalledSince ??= time;
    if (time - this.#stalledSince < stalledMs * 1e6) return;
    throw new RunError(
      `the generator has been pending for ${stalledMs / 1000} s with no operation in flight: it would wait forever`,
    );
  }

  #begin(invocation: Invocation): void {
    const { type, value } = invocation;
    if (type === 'log') {
      this.#options.log(typeof value === 'string' ? value : JSON.stringify(value));
      return;
    }
    const thread = threadOf(this.#context, invocation.process);
    if (thread === undefined) throw new RunError(`no thread runs process ${invocation.process}`);
    this.#context = withBusy(this.#context, this.#context.time, thread);
    if (type === 'sleep') {
      this.#threads.sleep(thread, Number(value) * 1000);
      return;
    }
    if (invocation.isNewSession === true && thread !== 'nemesis') {
      this.#clients.close(thread);
      this.#context = withNextProcess(this.#context, thread, this.#options.concurrency);
    }
    const own = invocation.isNewSession ? { ...invocation, process: this.#context.processOf(thread) } : invocation;
    this.#threads.begin(thread, own, this.#context.time, (operation) => {
      this.#generator = this.#generator.update(this.#context, operation);
    });
  }

  #kill(thread: number): ClientDeath | null {
    const { concurrency } = this.#options;
    const process = Number(this.#context.processOf(thread));
    const death = this.#hasEnded || thread >= concurrency ? null : this.#threads.kill(thread);
    if (death === null) return null;
    if (!death.wasBusy) this.#context = withNextProcess(this.#context, thread, concurrency);
    return { process, successor: process + concurrency, ...death };
  }

  #interrupt(): void {
    if (!this.#isInterrupted) {
      this.#isInterrupted = true;
      this.#timer?.cancel();
      this.#threads.rouse();
      if (this.#threads.busy() > 0) {
        this.#timer = { at: Infinity, cancel: this.#options.clock.after(graceMs, this.#finish) };
      }
    }
    if (this.#threads.busy() === 0) this.#finish();
  }
}
