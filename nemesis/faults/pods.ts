/** The faults that only a system on Kubernetes has: on its pods, on their link to the API server, and on its operator. */

import type { PodFaults, PodOutage } from '../../src/cluster/faults.ts';
import { UsageError } from '../../src/core/errors.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { allDone, background } from '../background.ts';
import { weigh, type Finding } from '../effects/measure.ts';
import { unknownShape } from '../fault-plan.ts';
import type { ActiveFault, FaultKind, NemesisTarget } from '../fault.ts';
import { drawGroup, groupShapes, resolveGroup, type GroupShape } from '../selection/group.ts';

function podsOf({ pods }: NemesisTarget): PodFaults {
  if (pods === undefined) throw new UsageError('this fault needs --cluster kubernetes');
  return pods;
}

/** Resolves when the node's next pod runs, or when Clew has stopped waiting for it. */
async function restart(target: NemesisTarget, node: NodeId): Promise<void> {
  const release = await target.holdDead(node);
  await release();
}

export const deletePod: FaultKind = {
  name: 'delete-pod',
  description: 'deletes pods, which Kubernetes replaces with others at new addresses',
  colour: '#a23b72',
  needs: ['podDeletion'],
  aimed: ['primaries'],
  shapes: (nodes, capabilities) => (capabilities.podDeletion === true ? groupShapes(nodes.length) : []),
  draw: (random, nodes, shape) => drawGroup(random, nodes, shape as GroupShape),
  async apply(plan, target) {
    const pods = podsOf(target);
    const nodes = target.mayKill(await resolveGroup(plan, target));
    const before = nodes.map((node) => pods.podOf(node)?.uid);
    const replaced = background(target.clock, async () => {
      await allDone(nodes.map((node) => pods.deletePod(node).then(() => restart(target, node))));
    });
    const findingOf = (node: NodeId, i: number): Finding => {
      const { name, uid } = pods.podOf(node) ?? {};
      return uid === before[i]
        ? { effect: 'unknown', detail: 'has no new pod yet' }
        : { effect: 'observed', detail: `came back in the new pod ${name ?? ''}` };
    };
    return {
      done: { nodes },
      async observe() {
        await replaced.stop();
        return weigh(nodes.map((node, i) => ({ subject: node, finding: findingOf(node, i) })));
      },
      undo: () => replaced.stop().then(() => undefined),
    };
  },
};

/** `effect` says what a pod does while the fault has its effect. */
function outageFault(done: ActiveFault['done'], outages: readonly PodOutage[], effect: string): ActiveFault {
  const findingOf = async ({ pod, hasEffect }: PodOutage) => {
    const isObserved = await hasEffect();
    const finding: Finding =
      typeof isObserved === 'string'
        ? { effect: 'unknown', detail: isObserved }
        : isObserved
          ? { effect: 'observed', detail: effect }
          : { effect: 'absent', detail: 'still reached the API server' };
    return { subject: pod, finding };
  };
  return {
    done,
    observe: async () => weigh(await Promise.all(outages.map(findingOf))),
    undo: () => allDone(outages.map(({ end }) => end())).then(() => undefined),
  };
}

const unreachable = 'could no longer reach the API server';

export const apiServer: FaultKind = {
  name: 'api-server',
  description: 'cuts pods off from the API server of Kubernetes, while they still reach their peers and clients',
  colour: '#6a4c93',
  needs: ['apiServerCut'],
  aimed: ['primaries'],
  shapes: (nodes, capabilities) => (capabilities.apiServerCut === true ? groupShapes(nodes.length) : []),
  draw: (random, nodes, shape) => drawGroup(random, nodes, shape as GroupShape),
  async apply(plan, target) {
    const nodes = await resolveGroup(plan, target);
    const outages = await allDone(nodes.map((node) => podsOf(target).cutOffApiServer(node)));
    return outageFault({ nodes }, outages, unreachable);
  },
};

const operatorShapes = ['kill', 'isolate'];

export const operator: FaultKind = {
  name: 'operator',
  description: "kills the operator's pods, or cuts them off from everything",
  colour: '#1b998b',
  needs: ['operator'],
  shapes: (_nodes, capabilities) => (capabilities.operator === true ? operatorShapes : []),
  draw: (_random, _nodes, shape) => ({ shape }),
  async apply(plan, target) {
    if (!operatorShapes.includes(plan.shape)) throw unknownShape('operator', plan, operatorShapes);
    const isKill = plan.shape === 'kill';
    const outages = await (isKill ? podsOf(target).killOperator() : podsOf(target).isolateOperator());
    return outageFault({ pods: outages.map(({ pod }) => pod) }, outages, isKill ? 'exited' : unreachable);
  },
};

export const podFaults: readonly FaultKind[] = [deletePod, apiServer, operator];
