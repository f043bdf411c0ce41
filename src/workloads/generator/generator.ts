/**
 * Generators are pure values that yield the next operation, given a context (jepsen.generator, after Jepsen 0.2).
 * All effects live in the clients (`src/runner/execute/clients`).
 */

import type { Json, Operation, Process } from '../../history/operation.ts';

/** A worker: one logical thread of the test. Client threads are 0, 1, …; a thread runs one process at a time. */
export type Thread = number | 'nemesis';

/** What a generator may look at. Immutable. */
export interface Context {
  /** Nanoseconds since the test started. */
  readonly time: number;
  /** All threads that this generator may use. */
  readonly threads: readonly Thread[];
  /** The idle ones among them, in a fair order. */
  readonly free: readonly Thread[];
  /** The process that each thread runs now. */
  readonly processOf: (thread: Thread) => Process;
  /** Decides every random choice together with a generator's own state. */
  readonly seed: number;
}

/** An operation before it has happened; the combinators fill in what a user's template leaves open. */
export interface Invocation {
  /** `sleep` makes its process wait `value` seconds, `log` prints `value`; neither enters the history. */
  readonly type: 'invoke' | 'sleep' | 'log';
  readonly process: Process;
  /** When it should happen, in ns since the test started; never before the `Context.time` at which it was generated. */
  readonly time: number;
  readonly f: string;
  readonly key?: string;
  readonly value: Json;
  /** The node to send it to. Absent: the node that the process's client is bound to. */
  readonly node?: string;
  /** @internal The thread opens a new client for it, as its next process. */
  readonly isNewSession?: true;
  /** @internal A read that waits for its node: while the port is closed, it tries again after this many ms. */
  readonly retryMs?: number;
  /** @internal A session's final read, which goes to the client's method `final`. */
  readonly readsOwnCopy?: true;
}

/**
 * The result of `next`: `done` (unless an outstanding operation changes that), `pending`, or an operation and the rest
 * of the generator.
 */
export type Step =
  | { readonly kind: 'done' }
  | { readonly kind: 'pending'; readonly rest: Generator }
  | {
      readonly kind: 'operation';
      readonly operation: Invocation;
      readonly rest: Generator | null;
      /** `stagger` does not delay this operation, but the next one by as much more. */
      readonly isUrgent?: true;
    };

export type OperationStep = Extract<Step, { kind: 'operation' }>;

/** An immutable source of operations, which decides what each client calls next. */
export interface Generator {
  /** The next step. Pure: the same context gives the same step. */
  next(context: Context): Step;
  /**
   * The generator after `event` (an invocation or a completion, including those of the nemesis) has entered the
   * history.
   */
  update(context: Context, event: Operation): Generator;
}
