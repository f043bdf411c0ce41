/** Limits a workload to the methods that the user's server client implements. */

import { UsageError } from '../core/errors.ts';
import type { Generator } from './generator/generator.ts';
import { filter } from './generator/index.ts';
import type { Workload } from './workload.ts';
import { testsWorkload } from '../core/tests-workload.ts';

/** Filters out operations that the client has no method for, and adds their names to `leftOut`. Throws a UsageError if a required method is missing. */
export function withMethods(
  { name, needs = [], compoundOperations = {} }: Pick<Workload, 'name' | 'needs' | 'compoundOperations'>,
  operations: Generator,
  methods: ReadonlySet<string>,
  leftOut?: Set<string>,
): Generator {
  // Its operations start programs, and call no client.
  if (name === testsWorkload) return operations;
  const missing = needs.filter((method) => !methods.has(method)).map((method) => `"${method}"`);
  if (missing.length > 0) {
    const there = [...methods].join(', ') || 'no methods';
    throw new UsageError(
      `the workload ${name} needs clients with ${missing.join(' and ')} (those of the definition have ${there})`,
    );
  }
  return filter(({ type, f }) => {
    const isCallable = type !== 'invoke' || (compoundOperations[f] ?? [f]).every((one) => methods.has(one));
    if (!isCallable) leftOut?.add(f);
    return isCallable;
  }, operations);
}
