/** Combinators that run generators in sequence. */

import { reseed } from './context.ts';
import type { Generator } from './generator.ts';
import { done, lift, type GeneratorLike } from './lift.ts';

/** Waits until every thread is free before it begins. */
export function synchronize(generator: GeneratorLike): Generator {
  return waiting(lift(generator));
}

function waiting(inner: Generator): Generator {
  const self: Generator = {
    next: (context) =>
      context.free.length === context.threads.length ? inner.next(context) : { kind: 'pending', rest: self },
    update: (context, event) => waiting(inner.update(context, event)),
  };
  return self;
}

/** Runs each generator to its end. All threads are free before the next one begins. */
export function phases(...generators: readonly GeneratorLike[]): Generator {
  return lift(generators.map(synchronize));
}

/**
 * Repeats the generator's first operation, at most `times` times. Its state is reset after each operation, but its
 * random choices differ each time.
 */
export function repeat(generator: GeneratorLike): Generator;
export function repeat(times: number, generator: GeneratorLike): Generator;
export function repeat(...args: [GeneratorLike] | [number, GeneratorLike]): Generator {
  return args.length === 1 ? repeated(Infinity, 0, lift(args[0])) : repeated(args[0], 0, lift(args[1]));
}

function repeated(times: number, count: number, inner: Generator): Generator {
  return {
    next(context) {
      if (count >= times) return done;
      const step = inner.next(reseed(context, count));
      if (step.kind === 'done') return done;
      if (step.kind === 'pending') return { kind: 'pending', rest: repeated(times, count, step.rest) };
      return { ...step, rest: count + 1 < times ? repeated(times, count + 1, inner) : null };
    },
    update: (context, event) => repeated(times, count, inner.update(reseed(context, count), event)),
  };
}

/** Runs the generator to its end, again and again, with new random choices. It ends if a round yields nothing. */
export const cycle = (generator: GeneratorLike): Generator => lift(() => generator);
