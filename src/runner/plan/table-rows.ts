/** The rows of the table of faults that a plan's definition and options allow. */

import type { FaultKind } from '../../../nemesis/fault.ts';
import { needSurvives, faultKinds } from '../../../nemesis/index.ts';
import { faultRows, type FaultRow } from '../../../nemesis/selection/fault-rows.ts';
import type { Definition } from '../../definitions/definition.ts';
import { roleGroups } from '../../definitions/groups.ts';
import { crashLimitOf } from '../../definitions/operator.ts';
import type { NodeId } from '../../definitions/protocol.ts';
import type { Capabilities } from '../../cluster/faults.ts';
import type { RunPlan } from '../../store/plan.ts';

export interface TableTarget {
  readonly plan: Pick<RunPlan, 'nodes' | 'needs'>;
  readonly system: Definition;
  /** The faults of the run. */
  readonly faults: readonly FaultKind[];
  readonly capabilities: Capabilities;
  /** Whether a node among these reports that it leads. */
  readonly hasLeader: (nodes: readonly NodeId[]) => boolean;
}

export function rowsFor({ plan, system, faults, capabilities, hasLeader }: TableTarget): readonly FaultRow[] {
  // A script gives all faults, and the disk of a server is harmed only as its `badDisk` says.
  if (faults.some(({ script }) => script !== undefined)) return [];
  const isGeneral = ({ name }: FaultKind): boolean =>
    faultKinds.some((kind) => kind.name === name) && (name !== 'disk' || system.systemKind === 'protocol');
  const roles = roleGroups(system, plan);
  return faultRows({
    kinds: faultKinds.flatMap(({ name }) => faults.find((kind) => kind.name === name && isGeneral(kind)) ?? []),
    roles: roles.map((role) => ({ ...role, hasLeader: hasLeader(role.nodes) })),
    needsFor: (kind) =>
      Object.entries(system.needs ?? {}).flatMap(([name, needed]) => (needSurvives(needed, kind) ? name : [])),
    mayCrashAll:
      system.budget?.amnesia === undefined && roles.every(({ nodes }) => crashLimitOf(system, nodes) >= nodes.length),
    capabilities,
  });
}
