/** A generator that ends with its first success. */

import type { Process } from '../../history/operation.ts';
import type { Generator } from './generator.ts';
import { done, lift, nothing, withRest, type GeneratorLike } from './lift.ts';

/**
 * Yields the generator's operations until one of them has completed as `ok`. Other threads may have calls in flight by
 * then, so several can succeed. It repeats nothing by itself: write `untilOk(repeat(call.create()))`.
 */
export function untilOk(generator: GeneratorLike): Generator {
  return untilOneIsOk(new Set(), lift(generator));
}

/** `callers` have one of its calls in flight. It also gets the events of the generators beside it. */
function untilOneIsOk(callers: ReadonlySet<Process>, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'done') return done;
      if (step.kind === 'pending') return { kind: 'pending', rest: untilOneIsOk(callers, step.rest) };
      const { type, process } = step.operation;
      const withCaller = type === 'invoke' ? new Set(callers).add(process) : callers;
      return withRest(step, step.rest && untilOneIsOk(withCaller, step.rest));
    },
    update(context, event) {
      const isOwnCompletion = event.type !== 'invoke' && callers.has(event.process);
      if (isOwnCompletion && event.type === 'ok') return nothing;
      const remaining = isOwnCompletion ? new Set([...callers].filter((one) => one !== event.process)) : callers;
      return untilOneIsOk(remaining, inner.update(context, event));
    },
  };
}
