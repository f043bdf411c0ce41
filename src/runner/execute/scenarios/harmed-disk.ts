/** Sets up the scenarios of a run with a bad disk. */

import type { HarmedDisk, ScenarioContext } from '../../../../nemesis/scenarios/context.ts';
import type { Run } from '../run.ts';
import type { PrimitiveFaults } from '../primitive-faults.ts';
import type { PlannedFaults } from './planned-faults.ts';

export function harmedDisk(
  { plan, rules, faults, watchers }: Run,
  primitives: PrimitiveFaults,
  planned: PlannedFaults,
): HarmedDisk | undefined {
  if (plan.badDisk === undefined) return undefined;
  const { real, anew } = faults.target.capabilities;
  // Among peers, the runs of a campaign get to each node.
  const needsWriter = rules.requiresCoverage || watchers.replication.groups.length > 1;
  return {
    ...(needsWriter && { syncsOf: async (node) => (await faults.target.observe(node))?.disk?.syncs ?? 0 }),
    classes: plan.badDisk,
    node: null,
    unsupported: [...(real === true ? ['unreadable', 'write-error'] : []), ...(anew === true ? [] : ['wipe'])],
    async fail(node, kind) {
      if (rules.measuresFaults)
        return (await planned.inject('disk', { shape: kind, nodes: [node], mayExit: true })).release;
      return primitives.inject({ kind: 'disk', node, trouble: kind === 'stall' ? { kind, mayExit: true } : { kind } });
    },
  };
}

/** Whether the harmed node is down for good, so that no scenario is left. */
export const hasGivenUp = ({ disk, view }: ScenarioContext): boolean =>
  typeof disk?.node === 'string' && !view.isUp(disk.node);
