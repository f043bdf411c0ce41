/** What the reference of `clew/vitest` has listed. This only has to type-check. */

export {
  toBeConsistent, toBeLinearizable, toBeSerializable, toPass,
} from 'clew/vitest';

export type {
  CheckOptions, ConsistencyOptions, MatcherOptions, MatcherResult,
} from 'clew/vitest';
