/** Generators that end early. */

import type { Process } from '../../history/operation.ts';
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

/**
 * Ends a generator before its threads have run more than `count` processes. Each unknown outcome starts a new process,
 * and makes a history harder to check.
 */
export function processLimit(count: number, generator: GeneratorLike): Generator {
  return withFewProcesses(count, new Set(), lift(generator));
}

function withFewProcesses(count: number, seen: ReadonlySet<Process>, inner: Generator): Generator {
  return {
    next(context) {
      const all = new Set([...seen, ...context.threads.map((thread) => context.processOf(thread))]);
      const step = all.size > count ? done : inner.next(context);
      if (step.kind === 'done') return done;
      if (step.kind === 'pending') return { kind: 'pending', rest: withFewProcesses(count, seen, step.rest) };
      return { ...step, rest: step.rest && withFewProcesses(count, all, step.rest) };
    },
    update: (context, event) => withFewProcesses(count, seen, inner.update(context, event)),
  };
}
