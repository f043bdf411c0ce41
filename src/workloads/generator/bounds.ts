/** Generators that end early. */

import type { Generator } from './generator.ts';
import { done, lift, type GeneratorLike } from './lift.ts';

/** Ends a generator after at most `count` operations. */
export function limit(count: number, generator: GeneratorLike): Generator {
  return limited(count, lift(generator));
}

function limited(remaining: number, inner: Generator): Generator {
  return {
    next(context) {
      if (remaining <= 0) return done;
      const step = inner.next(context);
      if (step.kind === 'done') return done;
      if (step.kind === 'pending') return { kind: 'pending', rest: limited(remaining, step.rest) };
      return { ...step, rest: step.rest === null || remaining <= 1 ? null : limited(remaining - 1, step.rest) };
    },
    update: (context, event) => limited(remaining, inner.update(context, event)),
  };
}
