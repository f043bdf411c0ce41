/** Scenarios: which operations each process calls, one after the other. */

import * as fc from 'fast-check';
import type { ConcurrentOperation, Settings } from './concurrency-options.ts';

/** One call that a process makes on the tested object. */
export interface Call {
  /** Stays the same when shrinking removes other calls. */
  readonly id: string;
  /** The name in `operations`. */
  readonly name: string;
  readonly args: readonly unknown[];
}

/** The calls of each process. Every process has at least one. */
export type Scenario = readonly (readonly Call[])[];

/** One call in this many is omitted, so that shorter scenarios occur too. */
const oneLeftOutOf = 8;

/** Random scenarios. They shrink by leaving calls out, one at a time, and to simpler arguments. */
export function scenarios<Subject>(settings: Settings<Subject>): fc.Arbitrary<Scenario> {
  const { operations, processes, operationsPerProcess } = settings;
  const calls = fc.oneof(
    ...[...operations].map(([name, operation]) => ({
      weight: operation.weight ?? 1,
      arbitrary: argumentsOf(operation).map((args) => ({ name, args })),
    })),
  );
  // `freq` of fast-check counts the values; the rest is `nil`. A list could not shrink below the length it begins with.
  const slot = fc.option(calls, { nil: null, freq: oneLeftOutOf });
  const process = fc.tuple(...Array.from({ length: operationsPerProcess }, () => slot));
  return fc
    .tuple(...Array.from({ length: processes }, () => process))
    .map((all) =>
      compacted(
        all.map((slots, p) =>
          slots.flatMap((call, i): readonly Call[] => (call === null ? [] : [{ id: `${p}.${i}`, ...call }])),
        ),
      ),
    );
}

/** Removes the processes without calls. */
export function compacted(scenario: Scenario): Scenario {
  return scenario.filter((calls) => calls.length > 0);
}

function argumentsOf<Subject>(operation: ConcurrentOperation<Subject>): fc.Arbitrary<readonly unknown[]> {
  return fc.tuple(...(operation.arguments ?? []));
}
