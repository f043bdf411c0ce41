/** Tracks what each thread of a run is doing: an operation of a client or the nemesis, or a sleep. */

import type { Clock } from '../../cluster/clock.ts';
import { messageOf } from '../../core/errors.ts';
import { messageWithPlace } from '../../core/user-code.ts';
import type { Invocation, Thread } from '../../workloads/generator/generator.ts';
import type { Operation } from '../../history/operation.ts';
import type { Client, Completion } from '../../workloads/workload.ts';
import type { Recorder } from './recorder.ts';
import { isInputError } from '../../core/inputs/place.ts';

/** A client and the node that it is bound to. */
export interface BoundClient {
  readonly client: Client;
  readonly node?: string;
}

export interface ThreadsOptions {
  readonly clock: Clock;
  /** Opens a client for a thread that starts as `process`. If it throws, the operation completes as `fail`. */
  readonly open: (thread: number, process: number) => BoundClient;
  /** Its completions are always recorded as `info`. */
  readonly nemesis: { invoke(operation: Invocation): Promise<Completion> };
  readonly record: Recorder;
  /** Receives the messages of `log` operations, and client errors outside operations. */
  readonly log: (message: string) => void;
}

export type ClientPool = ReturnType<typeof clientPool>;

export function clientPool({ open, log }: ThreadsOptions) {
  const clients = new Map<number, BoundClient>();
  const close = (thread: number): void => {
    try {
      clients.get(thread)?.client.close();
    } catch (error) {
      log(`the client of thread ${thread} could not be closed: ${messageOf(error)}`);
    }
    clients.delete(thread);
  };
  return {
    /** The thread's client, opened when there is none. Throws what opening throws. */
    of(thread: number, process: number): BoundClient {
      const client = clients.get(thread) ?? open(thread, process);
      clients.set(thread, client);
      return client;
    },
    close,
    closeAll() {
      for (const thread of [...clients.keys()]) close(thread);
    },
  };
}

/** A client may reject to signal an unknown outcome. Only programming errors get their source location added. */
const isBug = (thrown: unknown): boolean =>
  (thrown instanceof TypeError || thrown instanceof ReferenceError) && thrown.cause === undefined;

/** What a busy thread does: an operation, or sleep. */
interface Task {
  readonly thread: Thread;
  readonly operation: Operation | null;
  /** Cancels the timer of a sleep. */
  readonly cancel: () => void;
}

interface Ended {
  readonly task: Task;
  /** Null after sleep. */
  readonly completion: Completion | null;
}

/** The task of each busy thread. Keys stay, because a Map that deletes them is rebuilt every few operations. */
class Tasks {
  readonly #byThread = new Map<Thread, Task | undefined>();
  size = 0;

  get(thread: Thread): Task | undefined {
    return this.#byThread.get(thread);
  }

  add(task: Task): void {
    this.#byThread.set(task.thread, task);
    this.size++;
  }

  delete(thread: Thread): void {
    this.#byThread.set(thread, undefined);
    this.size--;
  }

  /** Operations are in the order of their invocations. */
  values(): readonly Task[] {
    const tasks = [...this.#byThread.values()].filter((task) => task !== undefined);
    return tasks.sort((a, b) => (a.operation?.index ?? -1) - (b.operation?.index ?? -1));
  }
}

/** `wake` is called whenever a thread finishes its task. */
export function threadsAtWork(options: ThreadsOptions, clients: ClientPool, wake: () => void) {
  const { clock, nemesis, record } = options;
  const busy = new Tasks();
  const ended: Ended[] = [];
  const end = (task: Task, completion: Completion | null): void => {
    ended.push({ task, completion });
    wake();
  };

  /** A wrong result of the user's client. As an unknown outcome, it would hide what the system did. */
  let mistake: Error | null = null;

  /** Prepares the call. If no client can be opened, the operation definitely fails. */
  const prepare = (
    thread: Thread,
    invocation: Invocation,
  ): {
    readonly work: () => Promise<Completion>;
    readonly node?: string | undefined;
    readonly invoked?: Invocation;
  } => {
    if (thread === 'nemesis') return { work: () => nemesis.invoke(invocation) };
    try {
      const { client, node } = clients.of(thread, Number(invocation.process));
      const invoked = client.asked?.(invocation) ?? invocation;
      return { work: () => client.invoke(invoked), invoked, node };
    } catch (error) {
      if (isInputError(error)) throw error;
      const refused: Completion = { type: 'fail', value: invocation.value, error: `no client: ${messageOf(error)}` };
      return { work: () => Promise.resolve(refused) };
    }
  };

  return {
    /** The number of busy threads. */
    busy: (): number => busy.size,
    sleep(thread: Thread, ms: number): void {
      const task: Task = { thread, operation: null, cancel: clock.after(ms, () => end(task, null)) };
      busy.add(task);
    },
    /** Calls `onInvoke` with the recorded invocation before the operation starts. */
    begin(thread: Thread, invocation: Invocation, time: number, onInvoke: (operation: Operation) => void): void {
      const { work, node, invoked = invocation } = prepare(thread, invocation);
      const operation = record.invoke(invoked, time, node);
      if (invocation.isNewSession === true) record.newSessions.add(operation.index);
      const task: Task = { thread, operation, cancel: () => undefined };
      const crashed = (thrown: unknown): void => {
        if (isInputError(thrown)) mistake ??= thrown;
        const error = isBug(thrown) ? messageWithPlace(thrown) : messageOf(thrown);
        end(task, { type: 'info', value: operation.value, error });
      };
      busy.add(task);
      onInvoke(operation);
      try {
        work().then((completion) => end(task, completion), crashed);
      } catch (error) {
        crashed(error);
      }
    },
    /** Returns the next finished task, and frees its thread. Null if there is none. */
    next(): Ended | null {
      if (mistake !== null) throw mistake;
      for (let next = ended.shift(); next !== undefined; next = ended.shift()) {
        const { task } = next;
        // If the thread has moved on, its client was killed, and this completion is discarded.
        if (busy.get(task.thread) !== task) continue;
        busy.delete(task.thread);
        return next;
      }
      return null;
    },
    /**
     * Kills the client of a thread. Returns null, and does nothing, if it is sleeping or its response has already
     * arrived.
     */
    kill(thread: number): { readonly wasBusy: boolean } | null {
      const task = busy.get(thread);
      if (task?.operation === null || ended.some((one) => one.task === task)) return null;
      clients.close(thread);
      if (task === undefined) return { wasBusy: false };
      end(task, { type: 'info', value: task.operation.value, error: 'the client died' });
      return { wasBusy: true };
    },
    /** Cancels all sleeps. */
    rouse(): void {
      for (const { thread, operation, cancel } of busy.values()) {
        if (operation !== null) continue;
        cancel();
        busy.delete(thread);
      }
    },
    /** Completes all operations in flight as `info`. */
    abandon(time: number): void {
      for (const { operation, cancel } of busy.values()) {
        cancel();
        if (operation === null) continue;
        record.complete(operation, { type: 'info', value: operation.value, error: 'interrupted' }, time);
      }
    },
  };
}
