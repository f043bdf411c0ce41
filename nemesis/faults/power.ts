/**
 * The `power` fault: nodes stop immediately, and their disks lose all unsynced writes. After a mere kill, the kernel
 * would keep those.
 */

import type { Unsynced } from '../../src/cluster/faults.ts';
import { count } from '../../src/history/format.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { ActiveFault, FaultKind, NemesisTarget } from '../fault.ts';
import { unknownShape } from '../fault-plan.ts';
import { drawGroup, groupShapes, resolveGroup, type GroupShape } from '../selection/group.ts';
import { holdAll, releaseAll } from '../hold.ts';
import { both, findReturn, killNode, type Victim } from './victim.ts';
import { weigh, type Finding } from '../effects/measure.ts';

export const power: FaultKind = {
  name: 'power',
  description: 'cuts the power of nodes, which lose what is not synced to their disks, and starts them again',
  colour: '#8c564b',
  needs: ['power', 'kill'],
  aimed: ['primaries'],
  shapes: (nodes, { kill, power: able }) => (kill === true && able === true ? groupShapes(nodes.length) : []),
  draw: (random, nodes, shape) => drawGroup(random, nodes, shape as GroupShape),
  async apply(plan, target) {
    const shapes = groupShapes(target.nodes.length);
    if (!shapes.some((shape) => shape === plan.shape)) throw unknownShape('power', plan, shapes);
    const nodes = target.mayKill(await resolveGroup(plan, target));
    return cutPower(nodes, target);
  },
};

interface Unpowered extends Victim {
  readonly loss: Finding;
}

async function cutPower(nodes: readonly NodeId[], target: NemesisTarget): Promise<ActiveFault> {
  // Cut all nodes at once: only then is data lost that no node has synced.
  const victims = await holdAll(nodes, async (node): Promise<Unpowered> => {
    const victim = await killNode(target, node);
    try {
      const unsynced = (await target.unsynced?.(node)) ?? null;
      const whyUnused = (await target.whyDiskUnused?.(node)) ?? null;
      const hasLost = await target.losePower(node);
      if (whyUnused === null) return { ...victim, loss: findLoss(hasLost, unsynced) };
      return { ...victim, loss: { effect: 'unknown', detail: `${whyUnused}, so this was only a kill` } };
    } catch (thrown) {
      await victim.release();
      throw thrown;
    }
  });
  const findings = victims.map(({ node, loss }) => ({ subject: node, finding: loss }));
  return {
    done: { nodes },
    observe: () => Promise.resolve(weigh(findings)),
    async undo() {
      await releaseAll(victims);
      const returns = await Promise.all(victims.map((victim) => findReturn(target, victim)));
      return weigh(
        findings.map(({ subject, finding }, i) => ({
          subject,
          finding: finding.effect === 'unknown' ? finding : both(finding, returns[i]),
        })),
      );
    },
  };
}

/** The fault counts as observed even if the node had synced everything, and so lost nothing. */
function findLoss(hasLost: boolean, unsynced: Unsynced | null): Finding {
  if (!hasLost) return { effect: 'absent', detail: 'kept its unsynced data' };
  if (unsynced === null) return { effect: 'observed', detail: 'lost its unsynced data' };
  const { bytes, names } = unsynced;
  if (bytes + names === 0) return { effect: 'observed', detail: 'had synced all that it had written' };
  return { effect: 'observed', detail: `had ${count(bytes, 'byte')} and ${count(names, 'name')} that were not synced` };
}
