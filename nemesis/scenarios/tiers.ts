/** Scenarios for systems of several tiers, such as proxies, replicas and a coordinator. No cut separates a node from its own clients. */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { FaultPlan } from '../fault.ts';
import { atRole } from '../selection/role.ts';
import { split } from '../topology.ts';
import { durationsMs } from './parameters.ts';
import type { ScenarioContext } from './context.ts';
import { keepCalling, leaderOf, remove } from './steps.ts';

const clientNodes = ({ groups }: ScenarioContext): readonly NodeId[] => groups[0].view.nodes;

/** The other roles, and each dependency. */
export function otherTiers({ view, groups, faults }: ScenarioContext): readonly (readonly NodeId[])[] {
  const roles = groups.map((group) => group.view.nodes);
  const dependencies = faults.machines.filter((machine) => !roles.flat().includes(machine));
  return [...roles, ...dependencies.map((machine) => [machine])].filter((tier) =>
    tier.every((node) => !view.nodes.includes(node)),
  );
}

/** Cuts these links, and waits until another node takes over, or for longer than earlier failovers took. */
async function cutFrom(context: ScenarioContext, node: NodeId, others: readonly NodeId[]) {
  const successor = context.view.watchSuccessor([node]);
  const heal = await context.faults.start('partition', { shape: 'random', edges: split([[node], others]) });
  context.affected.add(node);
  context.load.start('update', node);
  const timeoutMs = Math.max(durationsMs.crashDetection, 1.5 * context.wait.failoverMs());
  await keepCalling(context, timeoutMs, () => successor() !== undefined);
  return { heal, isReplaced: successor() !== undefined };
}

/** Leaves the node only the nodes that have clients. */
export function cutFromBackends(context: ScenarioContext, node: NodeId) {
  const others = context.faults.machines.filter((other) => other !== node && !clientNodes(context).includes(other));
  return cutFrom(context, node, others);
}

/** Where no node reports that it leads, the first one usually does at the start. */
export const likelyLeader = (context: ScenarioContext): NodeId =>
  (context.isHardest && !context.view.hasLeaders ? context.view.nodes[0] : undefined) ?? leaderOf(context);

/** The leader loses another tier, such as its coordinator, and still reaches its replicas. */
export async function tierCut(context: ScenarioContext): Promise<void> {
  const { load, random, isHardest } = context;
  const leader = leaderOf(context);
  const tiers = otherTiers(context);
  const backends = tiers.flat().filter((node) => !clientNodes(context).includes(node));
  const lost = isHardest && backends.length > 0 ? backends : random.pick(tiers);
  if (!(await cutFrom(context, leader, lost)).isReplaced) return;
  await load.untilServed(context.view.nodes.filter((node) => node !== leader));
  load.start('read', leader);
  await keepCalling(context, durationsMs.afterFault);
}

/**
 * A leader behind proxies keeps only those, and so gets updates that it can't replicate. If that starts no failover, it
 * loses the proxies too, since they may be what detects a failure.
 */
export async function leaderBehindProxies(context: ScenarioContext): Promise<void> {
  const { view, faults, load } = context;
  const leader = likelyLeader(context);
  const { isReplaced } = await cutFromBackends(context, leader);
  load.nextKey();
  if (isReplaced) await keepCalling(context, durationsMs.crashDetection);
  await faults.takeOut('partition', [leader]);
  await (isReplaced ? load.untilServed(view.nodes) : load.untilReplaced([leader]));
}

/** The nodes of all roles crash at once, so that no tier can hide what another has lost. */
export async function crashOfAllRoles(context: ScenarioContext): Promise<void> {
  await context.load.call('update', leaderOf(context));
  const restart = await remove(context, 'crash', [...new Set(context.groups.flatMap(({ view }) => view.nodes))]);
  await context.load.readAfter?.(restart);
}

/** A simple fault of this kind at the context's group, whose effect can be measured. Undefined if there is none. */
export function drawAtGroup({ name, view, faults, random }: ScenarioContext, kindName: string): FaultPlan | undefined {
  const fault = faults.transient.find(({ kind }) => kind.name === kindName);
  if (fault === undefined) return undefined;
  const { aimed = [], repeating = [], notFirst = [] } = fault.kind;
  const limited = atRole(fault.kind, name, (node) => view.nodes.includes(node));
  const shapes = limited
    .shapes(faults.machines, faults.capabilities)
    .filter((shape) => fault.shapes.includes(shape) && ![...aimed, ...repeating, ...notFirst].includes(shape));
  if (shapes.length === 0) return undefined;
  return limited.draw(random, faults.machines, shapes.includes('one') ? 'one' : random.pick(shapes));
}
