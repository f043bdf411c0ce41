/** What the reference of `clew/workload` has listed. This only has to type-check. */

export {
  Refused, any, byKey, cycle, defineWorkload, delay, eachNode, eachThread, filter, flipFlop, impossible,
  independentKeys, lift, limit, map, mix, phases, processLimit, random, read, repeat, reserve, sleep, stagger, stateful,
  timeLimit, untilOk, update, weighted, zipf,
} from 'clew/workload';

export type {
  AnyCall, Call, CallChecker, CallFields, CallOutcome, CallTemplates, CheckedRun, ClientHooks, ClientOf, Context,
  DefinedWorkload, FaultSpan, Generator, GeneratorLike, GeneratorOptions, InheritedOperations, MixOptions, ModelCall,
  OperationOptions, Operations, ServerNode, StatefulOptions, Template, TypedModel, TypedOperation, WorkloadDefinition,
  WrongCall,
} from 'clew/workload';
