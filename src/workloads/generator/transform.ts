/** Generators that change what another one yields. */

import { RunError } from '../../core/errors.ts';
import type { Operation } from '../../history/operation.ts';
import type { Context, Generator, Invocation, Step } from './generator.ts';
import { done, lift, withRest, type GeneratorLike } from './lift.ts';

/** Transforms every operation with `change`. */
export function map(
  change: (operation: Invocation, context: Context) => Invocation,
  generator: GeneratorLike,
): Generator {
  return mapped(change, lift(generator));
}

function mapped(change: (operation: Invocation, context: Context) => Invocation, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'done') return done;
      if (step.kind === 'pending') return { kind: 'pending', rest: mapped(change, step.rest) };
      const rest = step.rest === null ? null : mapped(change, step.rest);
      return { kind: 'operation', operation: change(step.operation, context), rest };
    },
    update: (context, event) => mapped(change, inner.update(context, event)),
  };
}

const rejectedInARowMax = 100_000;

/**
 * Drops the operations that `accepts` rejects. Throws a RunError after 100,000 rejections in a row, since an infinite
 * generator would otherwise be searched forever. With `filter<typeof operations>(…)`, the compiler checks the names
 * that `f` is compared with.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- only the caller knows the operations
export function filter<Declared = Readonly<Record<string, unknown>>>(
  accepts: (operation: Invocation & { readonly f: NoInfer<(keyof Declared & string) | 'sleep'> }) => boolean,
  generator: GeneratorLike,
): Generator {
  return new Filtered(accepts as (operation: Invocation) => boolean, lift(generator));
}

class Filtered implements Generator {
  readonly #accepts: (operation: Invocation) => boolean;
  readonly #inner: Generator;

  constructor(accepts: (operation: Invocation) => boolean, inner: Generator) {
    this.#accepts = accepts;
    this.#inner = inner;
  }

  next(context: Context): Step {
    const accepts = this.#accepts;
    let generator = this.#inner;
    for (let rejected = 0; rejected < rejectedInARowMax; rejected++) {
      const step = generator.next(context);
      if (step.kind === 'done') return done;
      if (step.kind === 'pending') return { kind: 'pending', rest: new Filtered(accepts, step.rest) };
      if (accepts(step.operation)) return withRest(step, step.rest && new Filtered(accepts, step.rest));
      if (step.rest === null) return done;
      generator = step.rest;
    }
    throw new RunError(`a filter rejected ${rejectedInARowMax} operations in a row: does it let any through?`);
  }

  update(context: Context, event: Operation): Generator {
    const updated = this.#inner.update(context, event);
    return updated === this.#inner ? this : new Filtered(this.#accepts, updated);
  }
}

/** Makes the generator's random choices depend on `seed` alone, and not on the combinators around it. */
export function withSeed(seed: number, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next({ ...context, seed });
      if (step.kind === 'done') return done;
      if (step.kind === 'pending') return { kind: 'pending', rest: withSeed(seed, step.rest) };
      return withRest(step, step.rest && withSeed(seed, step.rest));
    },
    update: (context, event) => withSeed(seed, inner.update({ ...context, seed }, event)),
  };
}
