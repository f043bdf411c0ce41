/** What the checks of a run make of a node with a bad disk: it may stop, but nothing else may go wrong. */

import { formatTrouble, harmsDisk, type AnyTrouble } from '../../../nemesis/target/troubles.ts';
import type { DiskFaultClass } from '../../../systems/bad-disk.ts';
import type { Definition } from '../../../systems/definition.ts';
import type { NodeId } from '../../../systems/protocol.ts';
import { machinesOf, type RunPlan } from '../../store/plan.ts';
import type { Run } from '../execute/run.ts';
import { isIdleHold } from '../plan/planned-faults.ts';
import { toleratesMinority } from '../resolve/claims.ts';

/** Lost data has to come back from other nodes. */
export const possibleClasses = (classes: readonly DiskFaultClass[], system: Definition, nodes: number) =>
  classes.filter((name) => name !== 'loss' || toleratesMinority(system, nodes));

export const mayStop = ({ plan, cluster }: Run, node: NodeId): boolean =>
  plan.badDisk !== undefined && cluster.faults.mayStop?.(node) === true;

/** Asks the node whether it is ready. A replay would not, so call it only after the last operation. */
export async function stoppedNodes(run: Run): Promise<readonly NodeId[]> {
  const stopped: NodeId[] = [];
  for (const node of machinesOf(run.plan))
    if (mayStop(run, node) && (await run.cluster.faults.hasStopped?.(node)) === true) stopped.push(node);
  return stopped;
}

/** The nodes that have exited because of their disks. */
export const exitedNodes = (run: Run): readonly NodeId[] =>
  machinesOf(run.plan).filter((node) => mayStop(run, node) && run.cluster.faults.isUp?.(node) === false);

/** Whether the system depends on a node that may have stopped. */
export const mayBeUnavailable = (run: Run): boolean =>
  run.notes.replication.groups
    .filter(({ hasClients }, i) => i === 0 || !hasClients)
    .some(
      ({ nodes }) => nodes.some((node) => mayStop(run, node)) && !toleratesMinority(run.subject.system, nodes.length),
    );

/** Adds the last thing that happened to the disk to the reason of a failure. */
export function withLastHarm({ plan, faults }: Run, reason: string): string {
  if (plan.badDisk === undefined) return reason;
  const harms = faults.target.records().filter((record) => harmsDisk(record) && !isIdleHold(record));
  // An error that lasts says less than the call with which it began.
  const last = harms.findLast(({ kind }) => kind !== 'disk') ?? harms.at(-1);
  return last === undefined ? reason : `${reason}; the last fault of ${formatTrouble(last, plan.nodes)}`;
}

/** Whether a shrunk plan still harms one node of as many. */
export function harmsOneNode({ badDisk, nodes, course }: RunPlan, original: RunPlan): boolean {
  if (badDisk === undefined || course.kind !== 'listed') return true;
  const faults: readonly AnyTrouble[] = course.faults;
  return nodes.length === original.nodes.length && new Set(faults.filter(harmsDisk).map(({ node }) => node)).size <= 1;
}
