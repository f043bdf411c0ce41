/** What the reference of `clew/concurrency` has listed. This only has to type-check. */

export {
  ConcurrencyError, assertConcurrent, checkConcurrent, promised,
} from 'clew/concurrency';

export type {
  Call, ConcurrencyLimits, ConcurrencyOptions, ConcurrencyResult, ConcurrentOperation, Counterexample, Delays, Event,
  Execution, FailureKind, OnThrown, Promised, PromisedObject, Scenario, Schedule, ThrownMeaning, WrapOptions, Wrapped,
} from 'clew/concurrency';
