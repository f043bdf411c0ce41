/** The single calls that Clew chooses, such as the retry of what has failed. They come out of the run's load. */

import type { NodeId } from '../../../definitions/protocol.ts';
import type { Operation } from '../../../history/operation.ts';
import type { What } from '../../../workloads/mix.ts';
import { plainReads } from '../../../workloads/reads.ts';
import type { Run } from '../run.ts';
import type { Source } from './source.ts';
import type { Call } from './threads.ts';
import type { SingleCall } from './clients.ts';

/** The workload's own calls in a run. */
export interface ClientLoad extends Pick<Source, 'update'> {
  /** Lets the clients make these calls until `isOver`, or until `hasEnded`. Their updates go to `key`. */
  until(isOver: () => boolean, key?: string): Promise<void>;
  /** Runs `work`, with a steady load beside it. Resolves to undefined if the run ends first. */
  during<Result>(work: () => Promise<Result>): Promise<Result | undefined>;
  /** Takes the next wanted call out of the load, for this thread. Null if `drawsMax` draws don't yield one. */
  draw(isWanted: (drawn: What) => boolean, thread: number): What | null;
  /** The run was ended, or the workload has no more calls. */
  hasEnded(): boolean;
}

/** A call that one of this many draws does not yield is not in the workload's mix. */
export const drawsMax = 64;

export interface CallRequest {
  readonly node: NodeId;
  /** The call itself, or a test that selects it from the workload's generator, which alone can give it unique values. */
  readonly call: SingleCall | ((drawn: What) => boolean);
  /** Replaces the key of a drawn update that may go to any key. */
  readonly key?: string | undefined;
  /** The client is opened again first, so it has no token and no connection. */
  readonly isNewSession?: true;
  /** The node's other clients are left alone, since one may be its only reader. */
  readonly isByFirstClient?: true;
}

/** Makes the call, and resolves to its completion. Null if the workload has no such call, or the run has ended. */
export async function callAt(run: Run, load: ClientLoad, request: CallRequest): Promise<Operation | null> {
  const call = await startAt(run, load, request);
  return call && (await run.clients.completed(call)).completion;
}

/** Starts the call as soon as a client of its node is idle, ahead of the load. Gives up if `isTooLate` holds first. */
export async function startAt(
  run: Run,
  load: ClientLoad,
  { node, call, key, isNewSession, isByFirstClient }: CallRequest,
  isTooLate = (): boolean => false,
): Promise<Call | null> {
  const { clients, plan } = run;
  const position = plan.nodes.indexOf(node);
  let started: Call | null = null;
  await clients.until(() => {
    if (load.hasEnded() || isTooLate()) return true;
    const [thread] = clients.idleAt(position);
    if (thread === undefined || (isByFirstClient && thread !== position) || clients.isQuiet()) return false;
    const what = typeof call === 'function' ? load.draw(call, thread) : call;
    // A session that moves names its node in each call.
    const where = { ...(run.underTest.workload.hasMovingSessions && { node }), ...(isNewSession && { isNewSession }) };
    started = what && clients.start(thread, { ...withKey(run, what, key), ...where }, load);
    return true;
  });
  return started;
}

/** Whether Clew chooses calls in this run. It then leaves others out, so no call may depend on an earlier one. */
export const choosesCalls = ({ supports, kind, underTest: { system, workload } }: Run): boolean =>
  supports.observeService &&
  (workload.reads !== undefined || workload.hasMovingSessions === true) &&
  // The calls of a service's trials refer to the data of their trial.
  (system.promises === undefined || kind.name !== 'trials');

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
