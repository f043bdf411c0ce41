/** The types that reach Clew in other ways than as an argument of an exported function, or that `exceptions.ts` names. */

import type { DrawingChecker } from '../../checkers/picture.ts';
import type { Checker as PlainChecker } from '../../checkers/verdict.ts';

export type Checker = PlainChecker & Partial<Pick<DrawingChecker, 'picture'>>;
export type { OwnModel as Model } from '../../checkers/models/model.ts';
export type { FaultKind } from '../../nemesis/fault.ts';
export type { PageOptions } from '../../src/check/check.ts';
export type { ConcurrentOperation } from '../../src/search/concurrency/concurrency-options.ts';
export type { WrapOptions } from '../../src/search/concurrency/schedule.ts';
export type { AnyScenarioOptions as ScenarioOptions } from '../../src/search/scenario/scenario-options.ts';
export type { MessageChoice } from '../../src/search/scenario/script.ts';
export type { Template } from '../../src/workloads/generator/lift.ts';
export type { TypedOperation, WorkloadDefinition, WrongCall } from '../../src/workloads/definition.ts';
export type { Workload } from '../../src/workloads/workload.ts';
export type { FaultAction } from '../../src/definitions/fault-commands.ts';
export type { RequestOptions } from '../../src/definitions/operations/promises.ts';
export type { Response, System } from '../../src/definitions/protocol.ts';
export type { ServerStatus } from '../../src/definitions/server-status.ts';
export type { ServerSystem } from '../../src/definitions/server.ts';
