/** What the reference of `clew` has listed. This only has to type-check. */

export {
  InvariantViolation, RunError, UsageError, byKey, checkLinearizable, checkRegressions, checkSpectrum, columnsOf,
  compose, consistency, dataChecker, defineConfig, exitCodes, historyOf, impossible, invariant, isSignedByClient, lift,
  limit, linearizable, linearizableAs, mergeValid, mix, models, multiRegister, nondeterministic, pairs, passes, phases,
  protocolClient, random, readColumns, readHistoryFile, readRun, repeat, replay, requestClient, runTest, semaphore,
  silent, silentObserver, spectrumModelNamed, streaming, systems, twins, withInit,
} from 'clew';

export type {
  Acceptance, Adversary, AnomalyFound, AnomalyName, Answered, Assumptions, CheckOptions, Checker, ClewConfig, Client,
  ClientOperation, Cluster, ClusterState, ColumnsRead, CommittedVersion, Completion, Composed, Connection, Context,
  CreateProtocol, DataKindName, DataVerdict, Dialect, Disk, DiskImage, DiskLog, DrawingChecker, Env, Explanation,
  FailedCas, Failure, Family, FaultBudget, Figure, Finding, FindingArrow, Format, Generator, GeneratorLike, History,
  HistoryColumns, HistoryPromise, Holding, Holdings, HoldingsIdiom, Idiom, Invariant, InvariantWatch, Invocation,
  IsolationLevel, Json, KeyAssumption, Lane, LinearizableOptions, LinearizableVerdict, LogView, Mark, MessageSummary,
  Model, ModelName, ModelOperation, Mutant, NodeId, NodeView, NotPlanted, ObservedNode, Operation, OperationType, Pair,
  ParsedOperation, Picture, Process, Protocol, ProtocolClient, Random, ReadAnomaly, ReadColumnsOptions, ReadRecord,
  RecordedOperation, RegressionOptions, ReplayOptions, ReplayResult, Request, RequestId, Response, ResultsRecord,
  RunData, RunEvent, RunObserver, RunResult, RunSummary, SpectrumModel, SpectrumOptions, SpectrumResult,
  SpectrumVerdict, Step, StreamingCheck, StreamingOptions, SubHistory, SyncTicket, System, Template, TestOptions,
  TestRecord, Thread, Tick, TimedOperation, TimeoutBounds, TraceRecord, Traitor, TransformOperation, Undecided, Valid,
  Verdict, ViolationReport, ViolationSubject, Workload, WorkloadMix, WorkloadOptions,
} from 'clew';
