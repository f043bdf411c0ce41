/** `clew/workload`: everything for a workload of your own, with the generators that suites use. It loads hardly anything else of Clew. */

import '../core/require-node.mjs';
import { checking } from '../core/inputs/check.ts';
import { read as plainRead, update as plainUpdate } from '../workloads/definition.ts';
import {
  delay as plainDelay,
  eachNode as plainEachNode,
  filter as plainFilter,
  limit as plainLimit,
  map as plainMap,
  mix as plainMix,
  processLimit as plainProcessLimit,
  sleep as plainSleep,
  stagger as plainStagger,
  stateful as plainStateful,
  timeLimit as plainTimeLimit,
} from '../workloads/generator/index.ts';

export { defineWorkload } from '../workloads/definition.ts';
export const read = checking('read', plainRead);
export const update = checking('update', plainUpdate);
export type {
  Call,
  CallChecker,
  CallTemplates,
  CheckedRun,
  ClientHooks,
  ClientOf,
  DefinedWorkload,
  FaultSpan,
  GeneratorOptions,
  ModelCall,
  OperationOptions,
  Operations,
  TypedModel,
  TypedOperation,
  WorkloadDefinition,
  WrongCall,
} from '../workloads/definition.ts';
export type { InheritedOperations } from '../workloads/inherited.ts';
export type { AnyCall, CallFields, CallOutcome } from '../history/call.ts';
export { Refused } from '../definitions/refused.ts';
export type { ServerNode } from '../definitions/server-node.ts';
export { byKey, impossible } from '../../checkers/models/model.ts';
export { random } from '../core/random.ts';

export type {
  Context,
  Generator,
  GeneratorLike,
  MixOptions,
  StatefulOptions,
  Template,
} from '../workloads/generator/index.ts';
export {
  any,
  cycle,
  eachThread,
  flipFlop,
  independentKeys,
  lift,
  phases,
  repeat,
  reserve,
  untilOk,
  weighted,
  zipf,
} from '../workloads/generator/index.ts';
export const delay = checking('delay', plainDelay);
export const eachNode = checking('eachNode', plainEachNode);
export const filter = checking('filter', plainFilter);
export const map = checking('map', plainMap);
export const processLimit = checking('processLimit', plainProcessLimit);
export const sleep = checking('sleep', plainSleep);
export const stagger = checking('stagger', plainStagger);
export const timeLimit = checking('timeLimit', plainTimeLimit);
export const limit = checking('limit', plainLimit);
export const mix = checking('mix', plainMix);
export const stateful = checking('stateful', plainStateful);
