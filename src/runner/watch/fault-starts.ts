/** Notes how things stood when each fault began. A fault tests little while no call is served, and a clock without a lease. */

import { isRemoval } from '../../../nemesis/scenarios/context.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import { isFields } from '../../core/json.ts';
import { baseName, faultStep } from '../../history/nemesis-record.ts';
import type { Operation } from '../../history/operation.ts';
import type { ReplicationWatch } from './replication/watch.ts';
import type { RunSetup } from './run-setup.ts';
import type { Watcher } from './watcher.ts';
import { drawnPart } from '../../store/plan.ts';

export interface Circumstances {
  /** A call has just succeeded, and it was invoked after the last fault that took nodes out. */
  readonly isServing: boolean;
  /** The workload asks for leases, and no client holds one. */
  readonly lacksLease: boolean;
  readonly leaders: readonly NodeId[];
}

export interface FaultStarts extends Watcher {
  now(): Circumstances;
  /** By the index of the operation that began the fault. */
  at(index: number): Circumstances | undefined;
}

/** A success is recent for this long, or for the time of this many calls. */
const recent = { ms: 1000, calls: 5 } as const;

/** These operations give a lease back. */
const releases = ['release', 'complete'];

const leaseMsOf = ({ value }: Operation): number =>
  isFields(value) && typeof value['leaseMs'] === 'number' ? value['leaseMs'] : 0;

export function faultStartsWatch({ plan, time }: RunSetup, { groups }: ReplicationWatch): FaultStarts {
  const { rate = Infinity } = drawnPart(plan);
  const recentMs = Math.max(recent.ms, (1000 * recent.calls) / rate);
  const invocations = new Map<Operation['process'], Operation>();
  const leaseEndsMs = new Map<Operation['process'], number>();
  const noted = new Map<number, Circumstances>();
  let hasLeases = false;
  let lastRemovalNs = -Infinity;
  let servedAtMs = -Infinity;

  const now = (): Circumstances => ({
    isServing: servedAtMs >= time.nowMs() - recentMs,
    lacksLease: hasLeases && [...leaseEndsMs.values()].every((endMs) => endMs <= time.nowMs()),
    leaders: groups.flatMap(({ view }) => view.leaders()),
  });

  function onNemesis({ type, f, index, time: ns }: Operation): void {
    const step = faultStep(f);
    if (step?.verb !== 'start' || type !== 'invoke') return;
    noted.set(index, now());
    if (!isRemoval(baseName(step.kind))) return;
    lastRemovalNs = ns;
    servedAtMs = -Infinity;
  }

  function onInvocation(operation: Operation): void {
    invocations.set(operation.process, operation);
    hasLeases ||= leaseMsOf(operation) > 0;
    if (hasLeases && releases.includes(operation.f)) leaseEndsMs.delete(operation.process);
  }

  function onCompletion({ process, type, time: ns }: Operation): void {
    const invocation = invocations.get(process);
    if (type === 'info') invocations.delete(process);
    if (type !== 'ok' || invocation === undefined) return;
    if (invocation.time > lastRemovalNs) servedAtMs = ns / 1e6;
    // The server may have granted it at any time during the call, so only the first half is certain enough.
    if (leaseMsOf(invocation) > 0) leaseEndsMs.set(process, ns / 1e6 + leaseMsOf(invocation) / 2);
  }

  return {
    now,
    at: (index) => noted.get(index),
    onOperation(operation) {
      if (operation.process === 'nemesis') onNemesis(operation);
      else if (operation.type === 'invoke') onInvocation(operation);
      else onCompletion(operation);
    },
  };
}
