/** Draws values from a fast-check arbitrary, with any version of fast-check. */

import { createRequire } from 'node:module';
import type * as FastCheck from 'fast-check';

/** Cached: with module hooks, Node searches the disk on every `require`, which is too slow for each call. */
let loaded: typeof FastCheck | undefined;

/** Loads fast-check lazily. Only definitions with arbitraries need it, and those have it installed. */
export const fastCheck = (): typeof FastCheck =>
  (loaded ??= createRequire(import.meta.url)('fast-check') as typeof FastCheck);

/** Like `sample`, which is asynchronous from version 5 on. `assert` still runs at once, unless a plugin makes it wait. */
export function sampleArbitrary<Value>(arbitrary: FastCheck.Arbitrary<Value>, seed: number, count: number): Value[] {
  const { assert, property } = fastCheck();
  const values: Value[] = [];
  const collecting = property(arbitrary, (value) => void values.push(value));
  void assert(collecting, { seed, numRuns: count, noGlobalPlugins: true });
  return values;
}
