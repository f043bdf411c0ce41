/** How the ending makes single calls of a workload, whether its load is steady or a run of trials directs it. */

import type { NodeId } from '../../../definitions/protocol.ts';
import type { Operation } from '../../../history/operation.ts';
import type { What } from '../../../workloads/mix.ts';
import { plainReads } from '../../../workloads/reads.ts';
import { trialsOf } from '../../../store/plan.ts';
import type { Run } from '../run.ts';

export interface CallRequest {
  readonly node: NodeId;
  /** The call itself, or a test that selects it from the workload's generator, which alone can give it unique values. */
  readonly call: What | ((drawn: What) => boolean);
  /** Replaces the key of a drawn update that may go to any key. */
  readonly key?: string | undefined;
  /** The client is opened again first, so it has no token and no connection. */
  readonly isNewSession?: true;
}

export interface Caller {
  /** Resolves to the completion, or to null if the workload has no such call or the run has ended. */
  call(request: CallRequest): Promise<Operation | null>;
  /** Lets the clients make the workload's own calls until `isOver`, or until `hasEnded`. Their updates go to `key`. */
  load(isOver: () => boolean, key?: string): Promise<void>;
  /** No call of the workload's own begins during `work`, except in `load`. */
  alone<Result>(work: () => Promise<Result>): Promise<Result>;
  /** The run was ended, or the workload has no more calls. */
  hasEnded(): boolean;
}

/** A call that one of this many draws does not yield is not in the workload's mix. */
export const drawsMax = 64;

/** Whether Clew chooses calls in this run. It then leaves others out, so no call may depend on an earlier one. */
export const choosesCalls = ({ supports, plan, underTest: { system, workload } }: Run): boolean =>
  supports.observeService &&
  (workload.reads !== undefined || workload.hasMovingSessions === true) &&
  // The calls of a service's trials refer to the data of their trial.
  (system.promises === undefined || trialsOf(plan) === undefined);

/** The servers with clients of their own. */
export const serversOf = ({ watchers }: Run): readonly NodeId[] => watchers.service.servers;

/** Null if the workload can't read a key without changing it. */
export function readOf({ plan, underTest: { workload }, cluster }: Run, key: string): What | null {
  const read = (workload.reads ?? plainReads).of(key, plan.seed);
  return read === null || cluster.clients?.methods.has(read.f) === false ? null : read;
}

export const isForeground = ({ underTest }: Run, { f }: What): boolean =>
  underTest.workload.background?.includes(f) !== true;

export const isForegroundUpdate = (run: Run, call: What): boolean =>
  isForeground(run, call) && run.watchers.service.table.isUpdate(call);

/** The updates that may go to any key. */
export const movableUpdates = ({ underTest }: Run): readonly string[] =>
  underTest.workload.finalConflicts?.updates ?? [];

export const withKey = <Call extends What>(run: Run, call: Call, key: string | undefined): Call =>
  key !== undefined && movableUpdates(run).includes(call.f) ? { ...call, key } : call;

/** The call as the request wants it. A session that moves names its node in each call. */
export const aimed = (run: Run, call: What, { node, key }: CallRequest): What => ({
  ...withKey(run, call, key),
  ...(run.underTest.workload.hasMovingSessions === true && { node }),
});

/** The same caller for a scenario, whose waits end at its deadline. */
export const within = (caller: Caller, wait: { isOver(): boolean }): Caller => ({
  call: (request) => caller.call(request),
  load: (isOver, key) => caller.load(() => isOver() || wait.isOver(), key),
  alone: (work) => caller.alone(work),
  hasEnded: () => caller.hasEnded() || wait.isOver(),
});
