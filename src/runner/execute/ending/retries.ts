/** Retries each node, operation and key that has last failed, until it is served or its outage can be judged. */

import type { NodeId } from '../../../definitions/protocol.ts';
import type { What } from '../../../workloads/mix.ts';
import type { SuspectOptions } from '../../watch/service/operations.ts';
import { operationOf, type Row } from '../../watch/service/table.ts';
import type { Run } from '../run.ts';
import {
  callAt,
  choosesCalls,
  isForeground,
  movableUpdates,
  readOf,
  serversOf,
  type ClientLoad,
} from '../clients/requests.ts';

const pauseMs = { first: 100, max: 1000 } as const;
/** Of each node, the keys that have failed last are retried. */
const keysMax = 10;
/** Nodes that have needed this long to accept keys which they had refused are busy, and other keys would show the same. */
const busyMs = 1000;
/** A node is asked this often if this many of its calls have failed between its successes. */
const sample = { calls: 12, afterFailures: 2, pauseMs: 50 } as const;

interface RetryOptions extends Pick<SuspectOptions, 'failingMs' | 'isFinal'> {
  /** Only the updates that may go to any key are retried, and all of them go to this one. */
  readonly key?: string;
  /** The retries end early, as at a scenario's deadline. */
  readonly isOver?: () => boolean;
}

/** Where Clew can't choose the calls, the workload's own have to meet each failure again. */
export async function retryUnserved(
  run: Run,
  load: ClientLoad,
  { key, isOver, ...options }: RetryOptions = {},
): Promise<void> {
  const { time, watchers } = run;
  const servers = serversOf(run);
  const isAsking = choosesCalls(run) && servers.length > 0;
  const suspects = watchers.service.operations.watchSuspects(time.nowMs, {
    ...options,
    isAsking,
    ...(key !== undefined && { operations: movableUpdates(run) }),
  });
  const isDone = (): boolean => suspects.isDecided() || load.hasEnded() || isOver?.() === true;
  if (!isAsking) return load.until(isDone);
  const askAt = async (node: NodeId, rows: readonly Row[]): Promise<void> => {
    for (const operation of new Set(rows.map(({ scope }) => scope.operation))) {
      const isOpen = suspects.open().some((row) => row.scope.operation === operation && isAt(row, node));
      const call = (drawn: What): boolean =>
        operation === undefined ? isForeground(run, drawn) : operationOf(drawn) === operation;
      if (!isOpen || (await callAt(run, load, { node, call, key, isNewSession: true })) !== null) continue;
      // Only the ending reads if the mix has no reads.
      const read = readOf(run, watchers.service.table.updates.last?.call.key ?? '');
      if (read?.key && operationOf(read) === operation)
        await callAt(run, load, { node, call: read, isNewSession: true });
      else suspects.skip(operation);
    }
  };
  const askAll = () => Promise.all(servers.map((node) => askAt(node, suspects.open())));
  if (suspects.isDecided()) return;
  await askAll();
  for (let ms: number = pauseMs.first; !isDone(); ms = Math.min(2 * ms, pauseMs.max)) {
    // The load shows what else is served meanwhile, which tells the outage of one node from that of all.
    const dueMs = time.nowMs() + ms;
    await load.until(() => isDone() || time.nowMs() >= dueMs, key);
    if (isDone()) return;
    let areAsked = false;
    await Promise.all([askAll().then(() => (areAsked = true)), load.until(() => areAsked, key)]);
  }
}

const isAt = ({ scope }: Row, node: NodeId): boolean => (scope.node ?? node) === node;

/** Asks again the nodes that serve only some of their calls, and warns if they go on like that. */
export async function sampleUnreliableNodes(run: Run, load: ClientLoad): Promise<void> {
  const { reliability, faultFree } = run.watchers.service;
  if (!choosesCalls(run) || faultFree()?.isStrict !== true) return;
  for (const { node, operation } of reliability.suspects(sample.afterFailures)) {
    const errors: string[] = [];
    const call = (drawn: What): boolean => operationOf(drawn) === operation;
    for (let calls = 0; calls < sample.calls; calls++) {
      const completion = await callAt(run, load, { node, call, isNewSession: true });
      if (completion === null) return;
      if (!run.watchers.service.table.isServed(completion)) errors.push(completion.error ?? 'no reason');
      await run.cluster.clock.sleep(sample.pauseMs);
    }
    reliability.onSample({ node, operation, calls: sample.calls, errors });
  }
}

interface KeyAtNode {
  readonly node: NodeId;
  readonly key: string;
}

/** The servers that have taken an update since the faults. None if an update can't be sent to a given key, or nothing is owed. */
export function updatingNodes(run: Run): readonly NodeId[] {
  const { table, faultFree } = run.watchers.service;
  const period = faultFree();
  if (!choosesCalls(run) || movableUpdates(run).length === 0 || period?.isStrict !== true || !period.isDue) return [];
  return serversOf(run).filter((node) => table.updatesByNode.get(node)?.hasServedSince(period.sinceMs));
}

/** The keys whose last update has failed at a node that takes updates. */
export const failedKeys = (run: Run): readonly KeyAtNode[] =>
  updatingNodes(run).flatMap((node) =>
    [...(run.watchers.service.table.failedKeys.get(node) ?? [])].slice(-keysMax).map((key) => ({ node, key })),
  );

/** Updates each key at its node. If that fails, all updates go to the key until it is served, or its outage can be judged. */
export async function retryKeys(
  run: Run,
  load: ClientLoad,
  keys: readonly KeyAtNode[],
  isReadFirst = false,
): Promise<void> {
  const { table, hasStalled } = run.watchers.service;
  const call = ({ f }: What): boolean => movableUpdates(run).includes(f);
  let waitedMs = 0;
  for (const { node, key } of keys) {
    if (hasStalled() || waitedMs >= busyMs) return;
    if (isReadFirst) {
      const read = readOf(run, key);
      if (read === null || (await callAt(run, load, { node, call: read }))?.type !== 'ok') continue;
    }
    const completion = await callAt(run, load, { node, key, call, isNewSession: true });
    if (completion === null || table.isServed(completion)) continue;
    const fromMs = run.time.nowMs();
    await retryUnserved(run, load, { key });
    waitedMs += run.time.nowMs() - fromMs;
  }
}

/** Between scenarios, since the next restart may free a key. Each is read first, and a stale read could not show its loss. */
export const retryFailedKeys = (run: Run, load: ClientLoad): Promise<void> =>
  retryKeys(run, load, run.requirements.isWeakerModel ? [] : failedKeys(run), true);
