/** What the checks of a run make of a node with a bad disk: it may stop, but nothing else may go wrong. */

import { formatPrimitiveFault, harmsDisk, type Trouble } from '../../../nemesis/target/primitive-faults.ts';
import type { DiskFaultClass } from '../../definitions/bad-disk.ts';
import type { Definition } from '../../definitions/definition.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import { machinesOf, type RunPlan } from '../../store/plan.ts';
import type { FinishedRun } from './finished-run.ts';
import { isIdleHold } from '../plan/planned-faults.ts';
import { toleratesMinority } from '../resolve/claims.ts';

/** Lost data has to come back from other nodes. */
export const possibleClasses = (classes: readonly DiskFaultClass[], system: Definition, nodes: number) =>
  classes.filter((name) => name !== 'loss' || toleratesMinority(system, nodes));

export const mayStop = ({ plan, cluster }: FinishedRun, node: NodeId): boolean =>
  plan.badDisk !== undefined && cluster.faults.mayStop?.(node) === true;

/** The nodes that have exited because of their disks. */
export const exitedNodes = (run: FinishedRun): readonly NodeId[] =>
  machinesOf(run.plan).filter((node) => mayStop(run, node) && run.cluster.faults.isUp?.(node) === false);

/** Whether the system depends on a node that may have stopped. */
export const mayBeUnavailable = (run: FinishedRun): boolean =>
  run.watchers.replication.groups
    .filter(({ hasClients }, i) => i === 0 || !hasClients)
    .some(
      ({ nodes }) => nodes.some((node) => mayStop(run, node)) && !toleratesMinority(run.underTest.system, nodes.length),
    );

/** Adds the last thing that happened to the disk to the reason of a failure. */
export function withLastHarm({ plan, faults }: FinishedRun, reason: string): string {
  if (plan.badDisk === undefined) return reason;
  const harms = faults.target.records().filter((record) => harmsDisk(record) && !isIdleHold(record));
  // An error that lasts says less than the call with which it began.
  const last = harms.findLast(({ kind }) => kind !== 'disk') ?? harms.at(-1);
  return last === undefined ? reason : `${reason}; the last fault of ${formatPrimitiveFault(last, plan.nodes)}`;
}

/** Whether a shrunk plan still harms one node of as many. */
export function harmsOneNode({ badDisk, nodes, course }: RunPlan, original: RunPlan): boolean {
  if (badDisk === undefined || course.kind !== 'listed') return true;
  const faults: readonly Trouble[] = course.faults;
  return nodes.length === original.nodes.length && new Set(faults.filter(harmsDisk).map(({ node }) => node)).size <= 1;
}
