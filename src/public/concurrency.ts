/**
 * `clew/concurrency`: finds the interleaving that breaks an asynchronous object of JavaScript, as Lincheck does on the
 * JVM (Koval et al., CAV 2023). Several processes call its methods at the same time; fast-check's scheduler decides
 * whose awaits are resolved first; a model says which results are right. A failure is shrunk to the fewest calls,
 * the simplest arguments, and the fewest switches between processes.
 *
 * @example
 * await assertConcurrent({
 *   create: (schedule) => new Counter(schedule.wrapAll(fakeStore())),
 *   operations: {
 *     add: { arguments: [fc.integer({ min: 1, max: 9 })], call: (counter, by: number) => counter.add(by) },
 *     get: { call: (counter) => counter.get() },
 *   },
 *   model: counterModel,
 * });
 */

import '../core/require-node.mjs';
import '../check/model-shape.ts';
import { findInterleaving } from '../search/concurrency/find-interleaving.ts';
import { concurrencySettings, type ConcurrencyOptions } from '../search/concurrency/concurrency-options.ts';
import type { ConcurrencyResult } from '../search/concurrency/counterexample.ts';
import { requirePeers } from '../core/peer-packages.ts';
import { checkArguments } from '../core/inputs/check.ts';

export type { Event, Execution } from '../search/concurrency/execution.ts';
export type { FailureKind } from '../search/concurrency/verdict.ts';
export type {
  ConcurrencyLimits,
  ConcurrencyOptions,
  ConcurrentOperation,
  OnThrown,
  ThrownMeaning,
} from '../search/concurrency/concurrency-options.ts';
export { promised, type Promised, type PromisedObject } from '../search/concurrency/promised.ts';
export type { ConcurrencyResult, Counterexample } from '../search/concurrency/counterexample.ts';
export type { Call, Scenario } from '../search/concurrency/scenario.ts';
export type { Delays, Schedule, Wrapped, WrapOptions } from '../search/concurrency/schedule.ts';

/**
 * Runs scenarios until one shows a bug or `numRuns` have passed. `valid` is true if all passed, which proves nothing about other
 * interleavings. It is false with a counterexample, and `'unknown'` if a history could not be checked in time. The same seed gives the same
 * result.
 *
 * Throws a UsageError for invalid options, and for an operation that the model does not know, has values that are not JSON, or waits for a
 * real timer or socket. An endless loop without an `await` on the schedule can't be interrupted.
 */
export async function checkConcurrent<Subject, State, Arguments extends Record<string, readonly unknown[]>>(
  options: ConcurrencyOptions<Subject, State, Arguments>,
): Promise<ConcurrencyResult> {
  requirePeers('clew/concurrency');
  const [checked] = checkArguments('checkConcurrent', [options], { subject: 'the concurrency test' });
  return findInterleaving(concurrencySettings(checked), checked.model);
}

/** Like `checkConcurrent`, for a test: throws a ConcurrencyError that describes the counterexample, unless all runs passed. */
export async function assertConcurrent<Subject, State, Arguments extends Record<string, readonly unknown[]>>(
  options: ConcurrencyOptions<Subject, State, Arguments>,
): Promise<void> {
  const result = await checkConcurrent(options);
  if (result.valid !== true) throw new ConcurrencyError(result);
}

/** Thrown by `assertConcurrent`; the message describes the counterexample. */
export class ConcurrencyError extends Error {
  override readonly name = 'ConcurrencyError';
  readonly result: ConcurrencyResult;

  constructor(result: ConcurrencyResult) {
    const { counterexample, reason = '', runs, seed } = result;
    super(counterexample?.text ?? `${reason}\n\nNo counterexample was found in ${runs} runs with seed ${seed}.`);
    this.result = result;
  }
}
