/** Converts templates, functions, arrays and null to generators (in Jepsen: maps, functions, sequences and nil). */

import type { Json, Operation, Process } from '../../history/operation.ts';
import { reseed, threadOf } from './context.ts';
import type { Context, Generator, Invocation, OperationStep, Step } from './generator.ts';
import { checkInput } from '../../core/inputs/check.ts';
import { isObject } from '../../core/json.ts';

/**
 * A partial operation. Without `process` it goes to the process that has been free longest; without `time` it happens
 * immediately. It is yielded once: see `repeat`.
 */
export interface Template {
  readonly type?: Invocation['type'];
  readonly f: string;
  readonly key?: string;
  readonly value?: Json;
  readonly process?: Process;
  /** Ns since the test started, and never in the past. */
  readonly time?: number;
  /** The node to send it to. Absent: the node of the process's client. */
  readonly node?: string;
}

/**
 * A function as a generator. It is called with `ordinal` 0, and again each time its result is exhausted. It ends the
 * generator by returning null, or anything else that yields nothing. Must be pure; `context.seed` differs for each
 * ordinal.
 */
export type Make = (context: Context, ordinal: number) => GeneratorLike;

/** Anything that `lift` accepts. An array runs its elements in sequence; null yields nothing. */
export type GeneratorLike = Generator | Template | Make | readonly GeneratorLike[] | null;

export const done: Step = { kind: 'done' };

/** The step with another rest. Each operation passes through several combinators, and a spread would be slower. */
export function withRest({ operation, isUrgent }: OperationStep, rest: Generator | null): Step {
  return isUrgent === true ? { kind: 'operation', operation, rest, isUrgent } : { kind: 'operation', operation, rest };
}

/** The empty generator. */
export const nothing: Generator = { next: () => done, update: () => nothing };

/** Turns a template of an operation, a function, a list or null into a generator. A generator is returned as it is. */
export function lift(like: GeneratorLike): Generator {
  if (like === null) return nothing;
  if (typeof like === 'function') return called(like, 0, null);
  if (isSequence(like)) return like.length === 0 ? nothing : new Sequence(like, 0, lift(like[0] ?? null));
  if (!isObject(like) || !('next' in like)) return template(checkInput('Template', like as Template, ofTemplates));
  // The result of a `function*` has `next` too.
  return ('update' in like ? like : checkInput('Generator', like, { subject: 'a generator' })) as Generator;
}

const ofTemplates = { subject: 'an operation of a generator' };

function isSequence(like: GeneratorLike): like is readonly GeneratorLike[] {
  return Array.isArray(like);
}

function template(blank: Template): Generator {
  const self: Generator = {
    next(context) {
      const process = processFor(blank, context);
      if (process === null) return { kind: 'pending', rest: self };
      const { type = 'invoke', f, key, value = null, node } = blank;
      const time = Math.max(blank.time ?? 0, context.time);
      const operation = key === undefined ? { type, process, time, f, value } : { type, process, time, f, key, value };
      return { kind: 'operation', operation: node === undefined ? operation : { ...operation, node }, rest: null };
    },
    update: () => self,
  };
  return self;
}

/** Null while the process is busy. A process that no thread runs is passed on, for `validateOperation` to report. */
function processFor(blank: Template, context: Context): Process | null {
  if (blank.process === undefined) {
    const thread = context.free[0];
    return thread === undefined ? null : context.processOf(thread);
  }
  const thread = threadOf(context, blank.process);
  return thread === undefined || context.free.includes(thread) ? blank.process : null;
}

function called(make: Make, ordinal: number, current: Generator | null): Generator {
  const self: Generator = {
    next(context) {
      const again = ordinal + 1;
      const step = current?.next(reseed(context, ordinal)) ?? done;
      if (step.kind === 'pending') return { kind: 'pending', rest: called(make, ordinal, step.rest) };
      if (step.kind === 'operation') {
        return { ...step, rest: step.rest ? called(make, ordinal, step.rest) : called(make, again, null) };
      }
      const fresh = current === null ? ordinal : again;
      const inside = reseed(context, fresh);
      const first = lift(make(inside, fresh)).next(inside);
      switch (first.kind) {
        case 'done':
          return done;
        case 'pending':
          // Call `make` again when the operation can start, so that it sees the context of that time.
          return { kind: 'pending', rest: called(make, fresh, null) };
        case 'operation':
          return { ...first, rest: first.rest ? called(make, fresh, first.rest) : called(make, fresh + 1, null) };
      }
    },
    update: (context, event) =>
      current === null ? self : called(make, ordinal, current.update(reseed(context, ordinal), event)),
  };
  return self;
}

/** `items` from index `at` on, where `current` is the state of the first. Only that one receives events. */
class Sequence implements Generator {
  readonly #items: readonly GeneratorLike[];
  readonly #at: number;
  readonly #current: Generator;

  constructor(items: readonly GeneratorLike[], at: number, current: Generator) {
    this.#items = items;
    this.#at = at;
    this.#current = current;
  }

  next(context: Context): Step {
    const items = this.#items;
    for (let i = this.#at; i < items.length; i++) {
      const generator = i === this.#at ? this.#current : lift(items[i] ?? null);
      const step = generator.next(reseed(context, i));
      if (step.kind === 'pending') return { kind: 'pending', rest: new Sequence(items, i, step.rest) };
      if (step.kind === 'operation') {
        if (step.rest !== null) return withRest(step, new Sequence(items, i, step.rest));
        const following = items[i + 1];
        return withRest(step, following === undefined ? null : new Sequence(items, i + 1, lift(following)));
      }
    }
    return done;
  }

  update(context: Context, event: Operation): Generator {
    const updated = this.#current.update(reseed(context, this.#at), event);
    return updated === this.#current ? this : new Sequence(this.#items, this.#at, updated);
  }
}

/** Once, keeps one process busy for `seconds`. */
export function sleep(seconds: number): Generator {
  return lift({ type: 'sleep', f: 'sleep', value: seconds });
}
