/**
 * Clew as a library: what a test, a system of your own or a checker in your own test suite needs. Nothing else is public.
 */

export type { ClewConfig } from './config.ts';
export { defineConfig } from './config.ts';
export { exitCodes, RunError, UsageError } from '../core/errors.ts';
export type { Random } from '../core/random.ts';
export { random } from '../core/random.ts';

export type { History, Json, Operation, OperationType, Process } from '../history/operation.ts';
export { readHistoryFile } from '../history/reader.ts';
export type { FailedCas, HistoryColumns } from '../history/columns.ts';
export { columnsOf } from '../history/columns-builder.ts';
export { historyOf } from '../history/history-of.ts';
export type { Pair } from '../history/pairs.ts';
export { pairs } from '../history/pairs.ts';
export type {
  ColumnsRead,
  Format,
  ReadColumnsOptions,
  ReadRecord,
  RecordedOperation,
} from '../history/read-columns.ts';
export { readColumns } from '../history/read-columns.ts';

export type { Disk, Env, Response } from './env.ts';
export type { Invariant, InvariantWatch, System } from './invariants.ts';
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
  Traitor,
  ViolationReport,
} from '../../systems/protocol.ts';
export type { ViolationSubject } from '../core/violation-subject.ts';
export { invariant, InvariantViolation } from '../../systems/protocol.ts';
export { isSignedByClient } from '../../systems/parts/signed.ts';
export { silent, twins } from '../../systems/parts/traitors.ts';
export { systems } from './systems.ts';

export type { Composed, Checker, Valid, Verdict } from '../../checkers/verdict.ts';
export { compose, mergeValid } from '../../checkers/verdict.ts';
export type { DataVerdict } from '../../checkers/data/data-checker.ts';
export type { Finding, FindingArrow } from '../../checkers/finding.ts';
export type { DrawingChecker, Lane, Mark, Picture } from '../../checkers/picture.ts';
export type { DataKindName } from '../workloads/index.ts';
export { dataChecker } from '../workloads/index.ts';
export type { CheckOptions, LinearizableOptions } from '../../checkers/linearizability/linearizable.ts';
export { checkLinearizable, linearizable } from '../../checkers/linearizability/linearizable.ts';
export type { Failure, LinearizableVerdict, Undecided } from '../../checkers/linearizability/verdict.ts';
export type { IsolationLevel, SpectrumModel, SpectrumOptions, SpectrumResult, SpectrumVerdict } from './spectrum.ts';
export { checkSpectrum, consistency, spectrumModelNamed } from './spectrum.ts';
export type { Assumptions, CommittedVersion, KeyAssumption } from '../../checkers/transactions/assumptions.ts';
export type { AnomalyFound, AnomalyName, ReadAnomaly } from '../../checkers/transactions/levels.ts';
export type { SubHistory } from '../../checkers/explanation/sub-history.ts';
export type { StreamingCheck, StreamingOptions } from '../../checkers/linearizability/streaming.ts';
export { streaming } from '../../checkers/linearizability/streaming.ts';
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
export { linearizableAs, passes } from '../workloads/promises.ts';
export type { Answered, ProtocolClient } from '../workloads/protocol-client.ts';
export { protocolClient } from '../workloads/protocol-client.ts';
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
export { lift, limit, mix, phases, repeat } from '../workloads/generator/index.ts';

export type { RunEvent, RunObserver, Tick } from '../runner/execute/run-events.ts';
export { silentObserver } from '../runner/execute/run-events.ts';
export type { TestOptions } from '../runner/resolve/test-options.ts';
export type { Acceptance } from '../store/acceptance.ts';
export type { RunSummary } from '../runner/store/keep-run.ts';
export type { RunResult } from '../runner/run-test.ts';
export { runTest } from '../runner/run-test.ts';
export type { ReplayOptions, ReplayResult } from '../runner/replay/replay.ts';
export { replay } from '../runner/replay/replay.ts';
export type { RegressionOptions } from '../search/fuzz/fixes/regressions.ts';
export { checkRegressions } from '../search/fuzz/fixes/regressions.ts';

export type { ResultsRecord, TestRecord, TraceRecord } from '../store/run.ts';
export type { RunData } from '../store/read.ts';
export { readRun } from '../store/read.ts';
