/** Test generators that reveal how combinators handle events and time. */

import type { Json, Operation } from '../../../src/history/operation.ts';
import type { Context, Generator } from '../../../src/workloads/generator/generator.ts';
import { done, lift, type GeneratorLike } from '../../../src/workloads/generator/lift.ts';
import { validateOperation } from '../../../src/workloads/generator/validate.ts';
import { onThreads } from '../../../src/workloads/generator/threads.ts';

/** Once, prints `message`. */
export const log = (message: Json): Generator => lift({ type: 'log', f: 'log', value: message });

/** Given the generator as it is after `event`, `onUpdate` around it included, says what it is to be from now on. */
export type UpdateHandler = (self: Generator, context: Context, event: Operation) => GeneratorLike;

/**
 * Asks `handle` after every event what to go on with; `(self) => self` changes nothing. Unlike Jepsen's, the generator
 * inside hears of the event first.
 */
export function onUpdate(handle: UpdateHandler, generator: GeneratorLike): Generator {
  return handled(handle, lift(generator));
}

function handled(handle: UpdateHandler, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'done') return done;
      return { ...step, rest: handled(handle, step.rest ?? lift(null)) };
    },
    update: (context, event) => lift(handle(handled(handle, inner.update(context, event)), context, event)),
  };
}

/**
 * The same generator; a RunError when it yields an operation that can't be done: malformed, in the past, or for a
 * process that is not free.
 */
export function validate(generator: GeneratorLike): Generator {
  const inner = lift(generator);
  const self: Generator = {
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'done') return step;
      if (step.kind === 'pending') return { kind: 'pending', rest: validate(step.rest) };
      validateOperation(step.operation, context);
      return step.rest === null ? step : { ...step, rest: validate(step.rest) };
    },
    update(context, event) {
      const updated = inner.update(context, event);
      return updated === inner ? self : validate(updated);
    },
  };
  return self;
}

export const nemesis = (generator: GeneratorLike): Generator => onThreads((thread) => thread === 'nemesis', generator);
