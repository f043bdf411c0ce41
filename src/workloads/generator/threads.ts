/** Combinators that restrict generators to certain threads. */

import type { Operation } from '../../history/operation.ts';
import { key, uniform } from '../../core/random.ts';
import { soonest, type Offer } from './choice.ts';
import { narrow, narrowing, reseed, threadOf } from './context.ts';
import type { Context, Generator, Step, Thread } from './generator.ts';
import { done, lift, nothing, type GeneratorLike } from './lift.ts';
import { without } from './lists.ts';

/**
 * Only on the threads that `allows` lets through; only their events reach the generator. Where there are no such
 * threads it has nothing to do.
 */
export function onThreads(allows: (thread: Thread) => boolean, generator: GeneratorLike): Generator {
  return new Restricted(
    allows,
    narrowing((threads) => threads.filter(allows)),
    lift(generator),
  );
}

class Restricted implements Generator {
  readonly #allows: (thread: Thread) => boolean;
  readonly #narrowed: (context: Context) => Context;
  readonly #inner: Generator;

  constructor(allows: (thread: Thread) => boolean, narrowed: (context: Context) => Context, inner: Generator) {
    this.#allows = allows;
    this.#narrowed = narrowed;
    this.#inner = inner;
  }

  next(context: Context): Step {
    const inside = this.#narrowed(context);
    const step = inside.threads.length === 0 ? done : this.#inner.next(inside);
    if (step.kind === 'done') return done;
    if (step.kind === 'pending') return { kind: 'pending', rest: this.#with(step.rest) };
    const { operation, rest } = step;
    return { kind: 'operation', operation, rest: rest === null ? null : this.#with(rest) };
  }

  update(context: Context, event: Operation): Generator {
    const thread = threadOf(context, event.process);
    if (thread === undefined || !this.#allows(thread)) return this;
    return this.#with(this.#inner.update(this.#narrowed(context), event));
  }

  #with(inner: Generator): Generator {
    return inner === this.#inner ? this : new Restricted(this.#allows, this.#narrowed, inner);
  }
}

/** Only on client threads. */
export const clients = (generator: GeneratorLike): Generator =>
  new Restricted(
    (thread) => thread !== 'nemesis',
    narrowing((threads) => without(threads, 'nemesis')),
    lift(generator),
  );

/** A copy of the generator for each thread, which sees that thread and its events alone. */
export function eachThread(generator: GeneratorLike): Generator {
  return copied(lift(generator), 0, new Map());
}

function copied(original: Generator, ordinal: number, copies: ReadonlyMap<Thread, Generator>): Generator {
  const copyOf = (thread: Thread): Generator => copies.get(thread) ?? original;
  const contextOf = (thread: Thread, context: Context): Context =>
    reseed(
      narrow(context, (other) => other === thread),
      thread === 'nemesis' ? -1 : thread,
    );
  const withCopy = (nextOrdinal: number, thread: Thread, copy: Generator): Generator =>
    copied(original, nextOrdinal, new Map(copies).set(thread, copy));

  const self: Generator = {
    next(context) {
      const offers: Offer<Thread>[] = [];
      let waits = context.free.length < context.threads.length;
      for (const thread of context.free) {
        const step = copyOf(thread).next(contextOf(thread, context));
        if (step.kind === 'operation') offers.push({ source: thread, step });
        if (step.kind === 'pending') waits = true;
      }
      const chosen = soonest(offers, () => uniform(key(context.seed, 'each', 'thread'), ordinal));
      if (chosen === undefined) return waits ? { kind: 'pending', rest: self } : done;
      return { ...chosen.step, rest: withCopy(ordinal + 1, chosen.source, chosen.step.rest ?? nothing) };
    },
    update(context, event) {
      const thread = threadOf(context, event.process);
      if (thread === undefined) return self;
      return withCopy(ordinal, thread, copyOf(thread).update(contextOf(thread, context), event));
    },
  };
  return self;
}
