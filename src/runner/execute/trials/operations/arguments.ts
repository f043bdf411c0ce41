/** Draws the arguments of a service's own operations so that the calls of one trial concern the same data. */

import type { AnyPromises } from '../../../../definitions/operations/promises.ts';
import { canonical, type Json } from '../../../../core/json.ts';
import { key, type Random } from '../../../../core/random.ts';
import { drawArguments, namedIn } from '../../../../workloads/service/random-calls.ts';

/** A call of an operation. Its arguments may refer to the results of calls with other numbers. */
export interface OwnCall {
  readonly f: string;
  readonly args: readonly Json[];
  readonly user?: string;
}

/** How many values of each argument show whether it repeats. */
const samples = 24;
/** How often an argument is taken from the rival call, where it could have been drawn so. */
const sharedProbability = 0.6;

/**
 * A value is used twice only where random draws repeat it too. A definition may rely on it that an argument such as
 * `fc.uuid()` is unique.
 */
export function argumentDrawer({ operations }: AnyPromises, seed: number, prng: Random) {
  const known = new Map<string, readonly ReadonlySet<string>[]>();
  let ordinal = 0;
  const drawn = (f: string, from: number, number: number): readonly Json[] => {
    const operation = operations[f];
    return operation === undefined ? [] : drawArguments(operation, from, number);
  };
  const fresh = (f: string): readonly Json[] => drawn(f, seed, ordinal++);
  const valuesOf = (f: string, position: number): ReadonlySet<string> => {
    if (!known.has(f)) {
      const all = Array.from({ length: samples }, (_, i) => drawn(f, key(seed, 'samples'), i));
      known.set(f, all[0]?.map((_, i) => new Set(all.map((args) => canonical(args[i] ?? null)))) ?? []);
    }
    return known.get(f)?.[position] ?? new Set();
  };
  const repeats = (f: string, position: number): boolean => valuesOf(f, position).size < samples;
  const isReference = (value: Json): boolean => namedIn(value).length > 0;
  return {
    fresh,
    /** Arguments for `f` that often have values of the rival's. */
    like: (f: string, rival: OwnCall, probability = sharedProbability): readonly Json[] =>
      fresh(f).map((value, position) => {
        if (isReference(value) || prng.next() >= probability || !repeats(f, position)) return value;
        if (f === rival.f) return rival.args[position] ?? null;
        const fitting = rival.args.filter((other) => valuesOf(f, position).has(canonical(other)));
        return fitting.length === 0 ? value : prng.pick(fitting);
      }),
    /** The same arguments, but for those that are unique. */
    again: ({ f, args }: OwnCall): readonly Json[] =>
      args.map((value, position) =>
        isReference(value) || repeats(f, position) ? value : (fresh(f)[position] ?? null),
      ),
  };
}
