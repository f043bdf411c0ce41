/**
 * Helpers for definitions of services: `resultOf` for arguments, and `newId` and `oneOf` for choices that the class leaves to the service.
 */

import { createRequire } from 'node:module';
import type * as FastCheck from 'fast-check';
import type { Arbitrary } from 'fast-check';
import type { Json } from '../protocol.ts';

/** A placeholder for an earlier result, resolved when the call is made. `pick`, in [0, 1), chooses among several. */
export interface ResultOf {
  readonly $resultOf: string;
  readonly part: string;
  readonly pick: number;
  /** The call that returned it. */
  readonly n?: number;
}

const require = createRequire(import.meta.url);

/**
 * An argument that is the result of an earlier call, such as the id of a booking. `part` picks a field of
 * that result, or a path such as `user.token`.
 */
// The compiler can't know what a service returns.
// eslint-disable-next-line @typescript-eslint/no-explicit-any
export function resultOf(operation: string, part = ''): Arbitrary<any> {
  // Loaded lazily: only callers of this function need fast-check, and it is slow to load.
  const { nat } = require('fast-check') as typeof FastCheck;
  return nat(999).map((pick): ResultOf => ({ $resultOf: operation, part, pick: pick / 1000 }));
}

/** Makes the model's nondeterministic choices while Clew explores the possible outcomes of a call. */
export interface Choosing {
  newId(): Json;
  oneOf(choices: readonly unknown[]): unknown;
}

/** The user's module may have another copy of this file. */
const shared = globalThis as unknown as Record<symbol, Choosing | undefined>;
const choosing = Symbol.for('clew.choosing');

/** Runs `work` with `choices` handling the calls of `newId` and `oneOf`. */
export function whileChoosing<Result>(choices: Choosing, work: () => Result): Result {
  const before = shared[choosing];
  shared[choosing] = choices;
  try {
    return work();
  } finally {
    shared[choosing] = before;
  }
}

let made = 0;

/** For the model class: an id that the service generates. */
export const newId = (): string =>
  // Outside Clew, as in a unit test of the class, any fresh id will do.
  (shared[choosing]?.newId() ?? `id${++made}`) as string;

/**
 * For the model class: the service may choose any of these values. `oneOf([true, false])` can also model whether
 * something has expired.
 */
export const oneOf = <Choice>(choices: readonly Choice[]): Choice =>
  (shared[choosing] === undefined ? choices[0] : shared[choosing].oneOf(choices)) as Choice;
