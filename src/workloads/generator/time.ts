/** When operations happen. Durations are seconds, as in Jepsen; times inside are nanoseconds since the test started. */

import { UsageError } from '../../core/errors.ts';
import { family, uniform } from '../../core/random.ts';
import type { Salted } from './choice.ts';
import type { Operation } from '../../history/operation.ts';
import type { Context, Generator, Step } from './generator.ts';
import { done, lift, type GeneratorLike } from './lift.ts';

const nanoseconds = (seconds: number): number => Math.round(seconds * 1e9);

/** Operations that happen less than `seconds` after the generator's first. */
export function timeLimit(seconds: number, generator: GeneratorLike): Generator {
  return new TimeLimited(nanoseconds(seconds), null, lift(generator));
}

// Classes instead of closures here: every operation allocates several of these generators, and instances are smaller.

class TimeLimited implements Generator {
  readonly #length: number;
  readonly #cutoff: number | null;
  readonly #inner: Generator;

  constructor(length: number, cutoff: number | null, inner: Generator) {
    this.#length = length;
    this.#cutoff = cutoff;
    this.#inner = inner;
  }

  next(context: Context): Step {
    const cutoff = this.#cutoff;
    if (cutoff !== null && context.time >= cutoff) return done;
    const step = this.#inner.next(context);
    if (step.kind === 'done') return done;
    if (step.kind === 'pending') return { kind: 'pending', rest: new TimeLimited(this.#length, cutoff, step.rest) };
    const { operation, rest } = step;
    const end = cutoff ?? operation.time + this.#length;
    if (operation.time >= end) return done;
    return { kind: 'operation', operation, rest: rest === null ? null : new TimeLimited(this.#length, end, rest) };
  }

  update(context: Context, event: Operation): Generator {
    const updated = this.#inner.update(context, event);
    return updated === this.#inner ? this : new TimeLimited(this.#length, this.#cutoff, updated);
  }
}

/** The lateness that is attributed to timer jitter. */
const latenessMax = nanoseconds(0.005);

/** When the next operation is due, after one that was planned for `planned` and began at `time`. All are in ns. */
export const nextDue = (planned: number, time: number, interval: number): number =>
  (time - planned <= latenessMax ? planned : time) + Math.floor(interval);

/**
 * One operation every `seconds` on average, over all threads together; intervals are uniform between 0 and twice that.
 * It catches up after a few milliseconds of timer lateness, but not after time in which no thread was free.
 */
export function stagger(seconds: number, generator: GeneratorLike, { salt = 0 }: Salted = {}): Generator {
  const intervals = { spread: 2 * nanoseconds(seconds), family: family('stagger', salt) };
  return new Staggered(intervals, 0, null, lift(generator));
}

interface Intervals {
  /** The upper bound of an interval, in ns. */
  readonly spread: number;
  readonly family: (seed: number) => number;
}

class Staggered implements Generator {
  readonly #intervals: Intervals;
  readonly #ordinal: number;
  readonly #due: number | null;
  readonly #inner: Generator;

  constructor(intervals: Intervals, ordinal: number, due: number | null, inner: Generator) {
    this.#intervals = intervals;
    this.#ordinal = ordinal;
    this.#due = due;
    this.#inner = inner;
  }

  next(context: Context): Step {
    const { spread, family } = this.#intervals;
    const step = this.#inner.next(context);
    if (step.kind === 'done') return done;
    if (step.kind === 'pending')
      return { kind: 'pending', rest: new Staggered(this.#intervals, this.#ordinal, this.#due, step.rest) };
    const planned = this.#due ?? step.operation.time;
    const time = step.isUrgent === true ? step.operation.time : Math.max(planned, step.operation.time);
    const operation = { ...step.operation, time };
    if (step.rest === null) return { kind: 'operation', operation, rest: null };
    const next = nextDue(planned, time, uniform(family(context.seed), this.#ordinal) * spread);
    return { kind: 'operation', operation, rest: new Staggered(this.#intervals, this.#ordinal + 1, next, step.rest) };
  }

  update(context: Context, event: Operation): Generator {
    const updated = this.#inner.update(context, event);
    return updated === this.#inner ? this : new Staggered(this.#intervals, this.#ordinal, this.#due, updated);
  }
}

/**
 * Begins an operation every `seconds`, over all threads together, and the first at once. If an operation begins late,
 * for lack of a free thread or because of the rate, the next interval counts from then.
 */
export function delay(seconds: number, generator: GeneratorLike): Generator {
  if (!Number.isFinite(seconds) || seconds < 0)
    throw new UsageError(`delay needs a number of seconds that is not negative, not ${seconds}`);
  return delayed(nanoseconds(seconds), 0, lift(generator));
}

function delayed(interval: number, due: number, inner: Generator): Generator {
  return {
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'done') return done;
      if (step.kind === 'pending') return { kind: 'pending', rest: delayed(interval, due, step.rest) };
      const time = Math.max(due, step.operation.time);
      const rest = step.rest && delayed(interval, time + interval, step.rest);
      return { kind: 'operation', operation: { ...step.operation, time }, rest };
    },
    update: (context, event) => delayed(interval, due, inner.update(context, event)),
  };
}
