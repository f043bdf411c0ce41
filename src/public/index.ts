/**
 * Clew as a library: what a test, a system of your own or a checker in your own test suite needs. Nothing else is public.
 */

import '../core/require-node.mjs';
import { checking } from '../core/inputs/check.ts';
import { readHistoryFile as plainReadHistoryFile } from '../history/reader.ts';
import { columnsOf as plainColumnsOf } from '../history/columns-builder.ts';
import { readColumns as plainReadColumns } from '../history/read-columns.ts';
import { compose as plainCompose } from '../../checkers/verdict.ts';
import { linearizable as plainLinearizable } from '../../checkers/linearizability/linearizable.ts';
import { streaming as plainStreaming } from '../../checkers/linearizability/streaming.ts';
import {
  checkSpectrum as plainCheckSpectrum,
  consistency as plainConsistency,
} from '../../checkers/spectrum/spectrum.ts';
import { passes as plainPasses } from '../workloads/promises.ts';
import { protocolClient as plainProtocolClient } from '../workloads/protocol-client.ts';
import { limit as plainLimit, mix as plainMix } from '../workloads/generator/index.ts';
import { runTest as plainRunTest } from '../runner/run-test.ts';
import { replay as plainReplay } from '../runner/replay/replay.ts';
import { checkRegressions as plainCheckRegressions } from '../search/fuzz/fixes/regressions.ts';
import { readRun as plainReadRun } from '../store/read.ts';

export type { ClewConfig } from './config.ts';
export { defineConfig } from './config.ts';
export { exitCodes, RunError, UsageError } from '../core/errors.ts';
export type { Random } from '../core/random.ts';
export { random } from '../core/random.ts';

export type { History, Json, Operation, OperationType, Process } from '../history/operation.ts';
export const readHistoryFile = checking('readHistoryFile', plainReadHistoryFile);
export type { FailedCas, HistoryColumns } from '../history/columns.ts';
export const columnsOf = checking('columnsOf', plainColumnsOf);
export { historyOf } from '../history/history-of.ts';
export type { Pair } from '../history/pairs.ts';
export { pairs } from '../history/pairs.ts';
export type {
  ColumnsRead,
  Format,
  ParsedOperation,
  ReadColumnsOptions,
  TransformOperation,
  ReadRecord,
  RecordedOperation,
} from '../history/read-columns.ts';
export const readColumns = checking('readColumns', plainReadColumns);

export type { Disk, Env, Response } from './env.ts';
export type {
  Adversary,
  ClientOperation,
  ClusterState,
  CreateProtocol,
  Dialect,
  DiskImage,
  DiskLog,
  FaultBudget,
  Figure,
  Holding,
  Holdings,
  HoldingsIdiom,
  Idiom,
  Invariant,
  InvariantWatch,
  LogView,
  MessageSummary,
  Mutant,
  NotPlanted,
  NodeId,
  NodeView,
  ObservedNode,
  Protocol,
  Request,
  RequestId,
  SyncTicket,
  System,
  Traitor,
  ViolationReport,
} from '../definitions/protocol.ts';
export type { ViolationSubject } from '../history/violation-subject.ts';
export { invariant, InvariantViolation } from '../definitions/protocol.ts';
export { isSignedByClient } from '../../systems/parts/signed.ts';
export { silent, twins } from '../../systems/parts/traitors.ts';
export { systems } from '../../systems/index.ts';

export type { Composed, Checker, Valid, Verdict } from '../../checkers/verdict.ts';
export { mergeValid } from '../../checkers/verdict.ts';
export const compose = checking('compose', plainCompose);
export type { DataVerdict } from '../../checkers/data/data-checker.ts';
export type { Finding, FindingArrow } from '../../checkers/finding.ts';
export type { DrawingChecker, Lane, Mark, Picture } from '../../checkers/picture.ts';
export type { DataKindName } from '../workloads/index.ts';
export { dataChecker } from '../workloads/index.ts';
export type { CheckOptions, LinearizableOptions } from '../../checkers/linearizability/linearizable.ts';
export { checkLinearizable } from './linearizable.ts';
export const linearizable = checking('linearizable', plainLinearizable);
export type { Failure, LinearizableVerdict, TimeoutBounds, Undecided } from '../../checkers/linearizability/verdict.ts';
export { spectrumModelNamed, type SpectrumModel } from '../../checkers/spectrum/lattice.ts';
export type { SpectrumOptions, SpectrumResult, SpectrumVerdict } from '../../checkers/spectrum/spectrum.ts';
export const checkSpectrum = checking('checkSpectrum', plainCheckSpectrum);
export const consistency = checking('consistency', plainConsistency);
export type { Assumptions, CommittedVersion, KeyAssumption } from '../../checkers/transactions/assumptions.ts';
export type { AnomalyFound, AnomalyName, IsolationLevel, ReadAnomaly } from '../../checkers/transactions/levels.ts';
export type { SubHistory } from '../../checkers/explanation/sub-history.ts';
export type { StreamingCheck, StreamingOptions } from '../../checkers/linearizability/streaming.ts';
export const streaming = checking('streaming', plainStreaming);
export type { ModelName } from '../../checkers/models/index.ts';
export { models } from '../../checkers/models/index.ts';
export type { Explanation, Family, Model, ModelOperation, TimedOperation } from '../../checkers/models/model.ts';
export { byKey, impossible } from '../../checkers/models/model.ts';
export { multiRegister } from '../../checkers/models/multi-register.ts';
export { semaphore } from '../../checkers/models/locks.ts';
export { nondeterministic } from '../../checkers/models/nondeterministic.ts';
export { withInit } from '../../checkers/models/model.ts';

export type { Client, Completion, Workload, WorkloadMix, WorkloadOptions } from '../workloads/workload.ts';
export type { Cluster, Connection } from '../cluster/cluster.ts';
export type { HistoryPromise } from '../workloads/promises.ts';
export { linearizableAs } from '../workloads/promises.ts';
export const passes = checking('passes', plainPasses);
export type { Answered, ProtocolClient } from '../workloads/protocol-client.ts';
export const protocolClient = checking('protocolClient', plainProtocolClient);
export { requestClient } from '../workloads/request-client.ts';
export type {
  Context,
  Generator,
  GeneratorLike,
  Invocation,
  Step,
  Template,
  Thread,
} from '../workloads/generator/index.ts';
export { lift, phases, repeat } from '../workloads/generator/index.ts';
export const limit = checking('limit', plainLimit);
export const mix = checking('mix', plainMix);

export type { RunEvent, RunObserver, Tick } from '../runner/execute/run-events.ts';
export { silentObserver } from '../runner/execute/run-events.ts';
export type { TestOptions } from '../runner/resolve/test-options.ts';
export type { Acceptance } from '../store/acceptance.ts';
export type { RunSummary } from '../runner/store/execute-and-store.ts';
export type { RunResult } from '../runner/run-test.ts';
export const runTest = checking('runTest', plainRunTest);
export type { ReplayOptions, ReplayResult } from '../runner/replay/replay.ts';
export const replay = checking('replay', plainReplay);
export type { RegressionOptions } from '../search/fuzz/fixes/regressions.ts';
export const checkRegressions = checking('checkRegressions', plainCheckRegressions);

export type { ResultsRecord, TestRecord, TraceRecord } from '../store/run.ts';
export type { RunData } from '../store/read.ts';
export const readRun = checking('readRun', plainReadRun);
