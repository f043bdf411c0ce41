/** What the methods of a server's client must return, for workloads that build later operations on the results. */

import type { Json } from '../definitions/protocol.ts';
import { fieldsOf } from '../core/json.ts';

export interface ExpectedResult {
  /** Completes `and has to …`. */
  readonly expected: string;
  /** A method that returned nothing gives null. */
  accepts(result: Json): boolean;
}

/** By method. Other methods may return anything. */
export type ExpectedResults = Readonly<Record<string, ExpectedResult>>;

export const aNumber = (what: string): ExpectedResult => ({
  expected: `return ${what}, a number`,
  accepts: (result) => typeof result === 'number',
});

/** Null, or an object with numbers in these fields. */
export const nullOr = (what: string, ...fields: readonly string[]): ExpectedResult => ({
  expected: `return ${what}, or null`,
  accepts: (result) => result === null || fields.every((field) => typeof fieldsOf(result)[field] === 'number'),
});

/** A method that returns has succeeded, so a `false` that means the opposite would cause a false violation. */
export const refusesWith = (error: string): ExpectedResult => ({
  expected: `throw new Refused('${error}') if it fails`,
  accepts: (result) => result !== false,
});
