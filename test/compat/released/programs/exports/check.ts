/** What the reference of `clew/check` has listed. This only has to type-check. */

export {
  byKey, checkEvents, checkLinearizable, checkOperations, impossible, models, nondeterministic, recorder, withInit,
} from 'clew/check';

export type {
  Call, CheckOptions, CheckResult, Failure, HistoryEvent, Json, LinearizableVerdict, Model, ModelOperation,
  NondeterministicModel, OperationRecord, PageOptions, Recorder, RecorderOptions, TimeoutBounds, Undecided,
} from 'clew/check';
