/** The `partition` fault: some edges drop all traffic, including that of open connections. */

import type { Json, NodeId } from '../../src/definitions/protocol.ts';
import type { Edge } from '../../src/cluster/faults.ts';
import { type Random, random } from '../../src/core/random.ts';
import { background } from '../background.ts';
import type { FaultKind, FaultPlan, NemesisTarget, ActiveFault, Release } from '../fault.ts';
import { resolvePrimaries } from '../selection/group.ts';
import { observeSilence } from '../effects/silence.ts';
import { planEdges, planGroups, planNode, planNodes, unknownShape, planNumber } from '../fault-plan.ts';
import { deaf, majoritiesRing, majorityOf, minorityOf, mute, someEdges, split } from '../topology.ts';

/** Each shape, with the minimum number of nodes at which it differs from the shapes before it. */
const shapes = {
  /** One node isolated from the rest. */
  one: 2,
  /** The largest minority, of more than one node, isolated from the rest. */
  minority: 5,
  /** The most even split: a majority and a minority for an odd number of nodes, no majority for an even number. */
  halves: 4,
  /** Two halves, and one node connected to both. */
  bridge: 3,
  /** Every node is connected to a different majority. */
  ring: 4,
  /** Every node that claims to be leader is isolated. */
  primaries: 2,
  /** The leader among a minority. */
  'leader-minority': 5,
  /** Each new leader is isolated as soon as it is seen, and the previous one is reconnected. */
  chase: 3,
  /** One node receives nothing. */
  'one-way-in': 2,
  /** All messages from one node are dropped. */
  'one-way-out': 2,
  /** Each direction of each link is cut with the same probability. */
  random: 3,
} as const;

type Shape = keyof typeof shapes;
/** The shapes whose edges are decided once. */
type StillShape = Exclude<Shape, 'chase'>;
const shapeNames = Object.keys(shapes) as readonly Shape[];

export const partition: FaultKind = {
  name: 'partition',
  description: 'cuts the network between nodes: completely, one-way, or partially',
  colour: '#8067c7',
  needs: ['cut'],
  aimed: ['primaries', 'leader-minority', 'chase'],
  repeating: ['chase'],
  shapes: (nodes, capabilities) =>
    capabilities.cut === true ? shapeNames.filter((shape) => nodes.length >= shapes[shape]) : [],
  draw,
  async apply(plan, target) {
    if (plan.shape === 'chase') return chase(plan, target);
    const { edges, ...chosen } = await cutOf(plan, target);
    const release = await target.addCut(edges);
    const cutAt = target.clock.now();
    return {
      done: { ...chosen, edges },
      observe: () => observeSilence(target, edges, cutAt),
      async undo() {
        await release();
        return undefined;
      },
    };
  },
};

function draw(random: Random, nodes: readonly NodeId[], shape: string): FaultPlan {
  const order = random.shuffle(nodes);
  const named = (group: readonly NodeId[]) => nodes.filter((node) => group.includes(node));
  const cutAt = (count: number) => [named(order.slice(0, count)), named(order.slice(count))];
  switch (shape as Shape) {
    case 'one':
      return { shape, groups: cutAt(1) };
    case 'minority':
    case 'halves':
      return { shape, groups: cutAt(shape === 'minority' ? minorityOf(nodes.length) : Math.floor(nodes.length / 2)) };
    case 'bridge': {
      const [bridge, ...rest] = order;
      const half = Math.floor(rest.length / 2);
      return { shape, bridge: bridge ?? null, groups: [named(rest.slice(0, half)), named(rest.slice(half))] };
    }
    case 'ring':
      return { shape, ring: order };
    case 'primaries':
      return { shape, otherwise: random.pick(nodes) };
    case 'leader-minority':
      return { shape, otherwise: random.pick(nodes), companions: order };
    case 'chase':
      return { shape, seed: random.int(2 ** 31), otherwise: random.pick(nodes) };
    case 'one-way-in':
    case 'one-way-out':
      return { shape, node: random.pick(nodes) };
    case 'random':
      return { shape, edges: someEdges(random, nodes, random.pick([0.15, 0.3, 0.5, 0.7])) };
    default:
      throw unknownShape('partition', { shape }, shapeNames);
  }
}

/** The edges to cut, and the choices that were made at injection. */
type Cut = { readonly edges: readonly Edge[]; readonly [parameter: string]: Json };

async function cutOf(plan: FaultPlan, target: NemesisTarget): Promise<Cut> {
  const { nodes } = target;
  const apart = (group: readonly NodeId[]) => nodes.filter((node) => !group.includes(node));
  switch (plan.shape as StillShape) {
    case 'one':
    case 'minority':
    case 'halves': {
      const groups = planGroups(plan, 'groups', nodes);
      return { nodes: groups[0] ?? [], groups, edges: split(groups) };
    }
    case 'bridge': {
      const groups = planGroups(plan, 'groups', nodes);
      return { nodes: groups[0] ?? [], bridge: planNode(plan, 'bridge', nodes), groups, edges: split(groups) };
    }
    case 'ring': {
      const ring = planNodes(plan, 'ring', nodes);
      return { nodes: ring, ring, edges: majoritiesRing(ring) };
    }
    case 'primaries': {
      const primaries = await resolvePrimaries(plan, target);
      const rest = apart(primaries);
      const groups = [...primaries.map((node) => [node]), ...(rest.length > 0 ? [rest] : [])];
      return { nodes: primaries, groups, edges: split(groups) };
    }
    case 'leader-minority': {
      const companions = planNodes(plan, 'companions', nodes);
      const [leader] = await resolvePrimaries(plan, target);
      const others = companions.filter((node) => node !== leader);
      const group = [leader, ...others.slice(0, nodes.length - majorityOf(nodes.length) - 1)];
      const groups = [group, apart(group)];
      return { nodes: group, leader, groups, edges: split(groups) };
    }
    case 'one-way-in': {
      const node = planNode(plan, 'node', nodes);
      return { nodes: [node], edges: deaf(node, nodes) };
    }
    case 'one-way-out': {
      const node = planNode(plan, 'node', nodes);
      return { nodes: [node], edges: mute(node, nodes) };
    }
    case 'random':
      return { nodes, edges: planEdges(plan, 'edges', nodes) };
    default:
      throw unknownShape('partition', plan, shapeNames);
  }
}

interface ChasedCut {
  readonly apart: readonly NodeId[];
  readonly edges: readonly Edge[];
  readonly at: number;
  readonly release: Release;
}

/**
 * Leaders of several terms end up with entries that no other node has, and then meet again: figure 8 of the Raft paper. Each
 * is cut off alone or with one companion, a little after it was seen to lead.
 */
async function chase(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const source = random(planNumber(plan, 'seed'), 'chase');

  const cutOff = async (leader: NodeId): Promise<ChasedCut> => {
    const companion = source.next() < 0.3 ? [source.pick(target.nodes)] : [];
    const apart = target.nodes.filter((node) => node === leader || companion.includes(node));
    const edges = split([apart, target.nodes.filter((node) => !apart.includes(node))]);
    return { apart, edges, release: await target.addCut(edges), at: target.clock.now() };
  };
  let current = await cutOff((await resolvePrimaries(plan, target))[0]);
  const working = background(target.clock, async (pause) => {
    let goOn = await pause(5);
    while (goOn) {
      const leader = (await target.leaders()).find((node) => !current.apart.includes(node));
      if (leader === undefined) {
        goOn = await pause(5 + source.int(10));
      } else if ((goOn = await pause(source.int(source.next() < 0.5 ? 8 : 60)))) {
        const { release } = current;
        current = await cutOff(leader);
        await release();
      }
    }
  });
  return {
    done: { nodes: target.nodes },
    async observe() {
      await working.stop();
      return observeSilence(target, current.edges, current.at);
    },
    async undo() {
      try {
        await working.stop();
      } finally {
        await current.release();
      }
      return undefined;
    },
  };
}
