/** Decides how a test injects the faults of `badDisk`. */

import type { FaultKind } from '../../../nemesis/fault.ts';
import { namedFault } from '../../../nemesis/index.ts';
import { whyImpossible } from '../../../nemesis/schedule.ts';
import { diskClassesFor, diskFaultClasses, faultsOfClasses, type DiskFaultClass } from '../../definitions/bad-disk.ts';
import { scenarioGroups } from '../../definitions/groups.ts';
import { toleratesMinority } from '../resolve/claims.ts';
import { isInjectable, type FaultTarget } from '../resolve/fault-selection.ts';
import type { ResolvedOptions } from '../resolve/resolve-test.ts';

export interface TestDisks {
  /** The ways in which scenarios harm the disk of one node. */
  readonly classes: readonly DiskFaultClass[];
  /** Those scenarios follow the others. Otherwise the user has named their faults, and the test has no others. */
  readonly areLast: boolean;
  /** The faults of which the test has to show an effect. */
  readonly faults: readonly FaultKind[];
  /** Why a default test lacks a declared class, as a clause; null if it has it. */
  readonly whyNot: (name: DiskFaultClass) => string | null;
}

const declaredClasses = ({ system, faults, faultSource }: ResolvedOptions): readonly DiskFaultClass[] =>
  diskClassesFor(system, faults, faultSource === 'all');

/** The kinds of fault that the cluster has to be set up for. */
export const declaredDiskFaults = (options: ResolvedOptions): readonly FaultKind[] =>
  faultsOfClasses(declaredClasses(options)).map((name) => namedFault(name, options.system));

/** What a single node gets in place of the scenarios. */
const timedFaults: Partial<Record<DiskFaultClass, readonly string[]>> = {
  errors: ['disk:io-error', 'disk:write-error'],
};

export function planDisks(options: ResolvedOptions, target: FaultTarget, mayReact: boolean): TestDisks {
  const { plan, system, faults, faultSource } = options;
  const declared = declaredClasses(options);
  const besides = (classes: readonly DiskFaultClass[]) =>
    faults.filter(({ name }) => !faultsOfClasses(classes).includes(name));
  const groups = scenarioGroups(system, plan);
  const backends = groups.filter(({ hasClients }) => !hasClients);
  // A test ends with a check of progress, so the system has to do without a node that stays down.
  const maySpareNode = (backends.length > 0 ? backends : [groups[0]]).every(({ nodes }) =>
    toleratesMinority(system, nodes.length),
  );
  if (faultSource !== 'all') {
    // These could hit the data of a second node.
    const isAlone = !besides(declared).some(({ changesQuorum }) => changesQuorum === true);
    return { classes: mayReact && maySpareNode && isAlone ? declared : [], areLast: false, faults, whyNot: () => null };
  }

  const whyNot = (name: DiskFaultClass): string | null => {
    const kind = namedFault(diskFaultClasses[name], system);
    if (!isInjectable(kind, target)) return whyImpossible(kind, target.machines, target.capabilities);
    if (mayReact)
      return kind.name === 'disk' || maySpareNode ? null : 'a test needs three nodes, of which any two serve';
    return target.machines.length === 1 && name in timedFaults
      ? null
      : 'a test with timed faults lacks that; use the command "fuzz"';
  };
  const possible = declared.filter((name) => whyNot(name) === null);
  if (mayReact) return { classes: possible, areLast: possible.length > 0, faults: besides(possible), whyNot };
  const timed = possible.flatMap((name) => timedFaults[name] ?? []).map((name) => namedFault(name, system));
  const added = timed.filter(
    (kind) => isInjectable(kind, target) && !faults.some(({ name }) => name === 'disk' || name === kind.name),
  );
  return { classes: [], areLast: false, faults: [...faults, ...added], whyNot };
}
