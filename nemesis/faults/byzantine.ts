/**
 * The `byzantine` fault: some nodes ("traitors") run different code for the whole run (Lamport, Shostak and Pease, "The
 * Byzantine generals problem", 1982). The system defines the kinds of Byzantine node and how many it tolerates. The
 * schedule chooses the nodes and the cluster starts them that way, so `apply` has nothing left to inject.
 */

import type { NodeId, System } from '../../src/definitions/protocol.ts';
import type { Random } from '../../src/core/random.ts';
import type { FaultKind, ScheduledFault } from '../fault.ts';
import { planNodes } from '../fault-plan.ts';
import { someNodes } from '../selection/group.ts';
import { untilObserved, weigh, type Finding } from '../effects/measure.ts';
import { survivesTraitors, within } from '../selection/shares.ts';

const name = 'byzantine';
/** A Byzantine node may have been killed like any other, and still be restarting. */
const restartMs = 2000;

/**
 * The fault for one system, within its budget. Its shapes are the names of the system's `traitors`. All Byzantine nodes
 * of a run are of one kind.
 */
export function byzantine({ traitors = {}, budget }: Pick<System, 'traitors' | 'budget'>): FaultKind {
  const { hostile } = budget ?? {};
  const draw = (random: Random, nodes: readonly NodeId[]): readonly NodeId[] => {
    if (hostile === undefined) {
      const drawn = someNodes(random, nodes, 1 + random.int(budget?.traitors?.(nodes.length) ?? 0));
      const [first = ''] = nodes;
      // With rotating leaders the first node leads first, possibly for the whole run. A Byzantine node that never leads
      // can do little harm.
      const isToLead = random.next() < 0.5 && !drawn.includes(first);
      return isToLead ? [first, ...drawn.slice(1)] : drawn;
    }
    const possible = within(hostile, random.shuffle(nodes), nodes, budget?.power?.(nodes.length));
    return possible.slice(0, 1 + random.int(possible.length)).toSorted();
  };
  return {
    name,
    description: 'makes nodes Byzantine: they send conflicting messages to different peers',
    changesQuorum: true,
    colour: '#5b3a70',
    needs: [],
    isInborn: true,
    // Where hostile miners are a share of the mining power, only some runs of a campaign have them.
    isLate: hostile !== undefined,
    shapes: (nodes) => (nodes.some((node) => survivesTraitors(budget, [node], nodes)) ? Object.keys(traitors) : []),
    draw: (random, nodes, shape) => ({ shape, nodes: draw(random, nodes) }),
    apply(plan, target) {
      const nodes = planNodes(plan, 'nodes', target.nodes);
      const find = async (node: NodeId): Promise<Finding> => {
        const seen = await untilObserved(target, node, restartMs);
        if (seen === null) return { effect: 'unknown', detail: 'did not answer' };
        const isTraitor = seen.probes['role'] === 'traitor';
        return isTraitor
          ? { effect: 'observed', detail: 'is a traitor' }
          : { effect: 'absent', detail: 'runs the code of an honest node' };
      };
      return Promise.resolve({
        done: { nodes },
        observe: async () =>
          weigh(await Promise.all(nodes.map(async (node) => ({ subject: node, finding: await find(node) })))),
        undo: () => Promise.resolve(undefined),
      });
    },
  };
}

/** Maps each Byzantine node of this schedule to its kind. */
export function traitorsIn(faults: readonly Pick<ScheduledFault, 'kind' | 'plan'>[]): Readonly<Record<NodeId, string>> {
  return Object.fromEntries(
    faults
      .filter(({ kind }) => kind === name)
      .flatMap(({ plan }) => (plan['nodes'] as readonly NodeId[]).map((node) => [node, plan.shape])),
  );
}
