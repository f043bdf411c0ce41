/**
 * `clew/check`: records and checks the operations of your own test, without the runner and the simulator. Its models
 * and those of `clew` are interchangeable.
 */

import '../core/require-node.mjs';
import { checking } from '../core/inputs/check.ts';
import { recorder as plainRecorder } from '../check/recorder.ts';

export type { CheckOptions } from '../../checkers/linearizability/linearizable.ts';
export { checkLinearizable } from './linearizable.ts';
export type { Failure, LinearizableVerdict, TimeoutBounds, Undecided } from '../../checkers/linearizability/verdict.ts';
export { models } from '../../checkers/models/index.ts';
export { impossible } from '../../checkers/models/model.ts';
export type { CheckResult, PageOptions } from '../check/check.ts';
export { checkEvents, checkOperations } from '../check/check.ts';
export type { Recorder, RecorderOptions } from '../check/recorder.ts';
export const recorder = checking('recorder', plainRecorder);
export type { Call, HistoryEvent, OperationRecord } from '../check/records.ts';
export type { Model, ModelOperation, NondeterministicModel } from '../check/typed-model.ts';
export { byKey, nondeterministic, withInit } from '../check/typed-model.ts';
export type { Json } from '../core/json.ts';
