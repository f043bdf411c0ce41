/**
 * Single faults at one node, which a run may add between any two steps of a scenario. Each ends after a time of its own,
 * so a scenario that needs the node only has to wait.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import { someEdges, split } from '../topology.ts';
import { composition, durationsMs, probabilities } from './parameters.ts';
import { hasSites, type ScenarioContext } from './context.ts';
import {
  anyCall,
  atFunction,
  blackhole,
  keepCalling,
  noRelease,
  othersThan,
  remove,
  runCommand,
  shutDown,
  slowDisks,
  waysToRemove,
} from './steps.ts';

const clockJumpsMs = [1000, 10_000, 600_000] as const;
const eventDelaysMs = [1, 5, 20] as const;
/** A step waits at this many functions at once, since most are not entered in its time. */
const awaitedFunctions = 4;
const flaps = 6;

const lengthMs = ({ random, wait }: ScenarioContext): number =>
  Math.round(random.pick(composition.lengths) * wait.failoverMs());
const linger = (context: ScenarioContext) => keepCalling(context, lengthMs(context));

export async function restart(context: ScenarioContext, node: NodeId): Promise<void> {
  // Otherwise a crash seldom meets a write that is not synced.
  if (context.faults.allows('slowSync') && context.random.next() < 0.5) {
    await slowDisks(context, [node], () => 2 * composition.leadMs);
    await context.load.run('update', composition.leadMs);
  }
  await remove(context, 'crash', [node]);
  if (context.random.next() < 0.5) await linger(context);
}

export const cleanRestart = (context: ScenarioContext, node: NodeId): Promise<unknown> => shutDown(context, [node]);

export async function suspend(context: ScenarioContext, node: NodeId): Promise<void> {
  await remove(context, 'suspend', [node]);
  await linger(context);
}

/** The longer syncs outlast an election. With the shorter ones, writes pile up behind the disk. */
export async function slowSync(context: ScenarioContext, node: NodeId): Promise<void> {
  const { load, random, view } = context;
  const ms = lengthMs(context);
  const syncMs = Math.ceil(ms * random.pick([0.03, 0.2, 1, 1]));
  await slowDisks(context, random.pick([[node], [node], othersThan(context, node), view.nodes]), () => syncMs);
  load.start('update');
  await keepCalling(context, ms);
}

export async function slowNode(context: ScenarioContext, node: NodeId): Promise<void> {
  await context.faults.inject({ kind: 'pause', node, perEventMs: context.random.pick(eventDelaysMs) });
  await linger(context);
}

/** The node keeps its links to some of its peers. */
export async function partialCut(context: ScenarioContext, node: NodeId): Promise<void> {
  const peers = othersThan(context, node);
  const edges = split([[node], peers.slice(1 + context.random.int(peers.length - 1))]);
  await context.faults.start('partition', { shape: 'random', edges });
  await keepCalling(context, context.wait.failoverMs() + lengthMs(context));
}

export async function oneWayCut(context: ScenarioContext, node: NodeId): Promise<void> {
  await context.faults.start('partition', { shape: context.random.pick(['one-way-in', 'one-way-out']), node });
  await linger(context);
}

/** Other links are cut every moment, so that each election and each update reaches other nodes. */
export async function flappingLinks(context: ScenarioContext): Promise<void> {
  const { faults, view, wait, random } = context;
  let heal = noRelease;
  for (let i = 0; i < flaps; i++) {
    const nodes = random.shuffle(view.nodes);
    const size = 1 + random.int(nodes.length - 1);
    const edges =
      random.next() < 0.5 ? someEdges(random, nodes, 0.4) : split([nodes.slice(0, size), nodes.slice(size)]);
    const healPrevious = heal;
    heal = await faults.start('partition', { shape: 'random', edges });
    await healPrevious();
    await keepCalling(context, random.pick([0.1, 0.3, 1.2]) * wait.failoverMs());
  }
}

/** The messages of one link, or all from or to the node, arrive late. Unlike a one-way cut, that stalls TCP in only one direction. */
export async function delayMessages(context: ScenarioContext, node: NodeId): Promise<void> {
  const { faults, random } = context;
  const peers = othersThan(context, node).slice(0, random.pick([1, Infinity]));
  const isIncoming = random.next() < 0.5;
  await faults.inject({ kind: 'packet', clogged: peers.map((peer) => (isIncoming ? [peer, node] : [node, peer])) });
  await linger(context);
}

/** One connection to the node is reset or silently dropped. The next one may break or hang as it opens. */
export async function breakConnection(context: ScenarioContext, node: NodeId): Promise<void> {
  const { faults, random } = context;
  const one = { kind: 'connection', node, share: 0.5, times: 1, isSilent: random.next() < 0.5 } as const;
  if (random.next() < 0.5)
    await faults.inject({ ...one, hits: 'handshake', how: random.pick(['reset', 'reset', 'late']) });
  await faults.inject({ ...one, hits: random.pick(['open', 'message']), how: 'reset' });
  await linger(context);
}

/** It outlasts a failover, so the peer may replace the connection, whose old messages then arrive after newer ones. */
export async function blackholeConnection(context: ScenarioContext, node: NodeId): Promise<void> {
  await blackhole(context, node);
  context.affected.add(node);
  await keepCalling(context, context.wait.failoverMs() + lengthMs(context));
}

export async function clockJump(context: ScenarioContext, node: NodeId): Promise<void> {
  const offsetMs = context.random.pick([-1, 1]) * context.random.pick(clockJumpsMs);
  await context.faults.start('clock', { shape: 'jump', nodes: [node], offsetMs });
  await linger(context);
}

/** A command for the node, or one that only the leader takes. */
export function anyCommandAt({ faults, view, random }: ScenarioContext, node: NodeId) {
  const [leader = node] = view.leaders();
  const name = random.pick([...new Set([...faults.commands('one'), ...faults.commands('leader')])]);
  return { name, at: faults.commands('one').includes(name) ? node : leader };
}

export async function command(context: ScenarioContext, node: NodeId): Promise<void> {
  const { at, name } = anyCommandAt(context, node);
  await runCommand(context, at, name);
  await context.wait.sleep(durationsMs.gap);
}

/** The node leaves, and joins again when the step ends. */
export async function leaveAndJoin(context: ScenarioContext, node: NodeId): Promise<void> {
  await context.faults.start('membership', {
    shape: 'remove',
    isUrgent: true,
    steps: [othersThan(context, node).toSorted()],
  });
  await linger(context);
}

/** Reads and updates that meet the node in its present state. */
export const callBurst = ({ load, random }: ScenarioContext, node: NodeId): Promise<unknown> =>
  load.burst(random.pick(['read', 'update', 'any']), node, random.pick([2, 8]), durationsMs.call);

/** A thread stops in code that an undisturbed cluster does not run, as that of elections and snapshots. Its node may then crash. */
export async function holdThread(context: ScenarioContext, node: NodeId): Promise<void> {
  if (!hasSites(context)) return;
  const { sites, wait, random } = context;
  const { catalog } = sites;
  const targets = [anyCall(context, probabilities.take, (site, at) => at === node && catalog.isRare(site))];
  for (let i = 0; i < awaitedFunctions; i++) {
    const entry = catalog.drawFunction(random, ({ activity }) => !['idle', 'read', 'update'].includes(activity));
    if (entry === undefined) break;
    catalog.noteMiss(entry.name);
    targets.push(atFunction(entry));
  }
  const holds = await Promise.all(targets.map((target) => sites.hold({ ...target, stops: 'thread' })));
  const reached = () => holds.flatMap(({ held }) => held() ?? []);
  await wait.until(() => reached().length > 0, wait.electionMs());
  for (const { held, end } of holds) if (held() === null) await end();
  for (const { site } of reached()) catalog.noteTrial(site);
  const [first] = reached();
  if (first !== undefined) {
    await linger(context);
    if (waysToRemove(context, 'crash').length > 0 && random.next() < 0.3) await remove(context, 'crash', [first.node]);
  }
  for (const { end } of holds) await end();
}

/** Any of the run's faults in any shape, also one of the user's. Those that strike again and again come more often. */
export async function anyFault(context: ScenarioContext): Promise<void> {
  const { faults, random, wait } = context;
  const { kind, shapes, draw } = random.pick(faults.transient);
  const repeating = shapes.filter((shape) => kind.repeating?.includes(shape) === true);
  const shape = random.pick(repeating.length > 0 && random.next() < 0.5 ? repeating : shapes);
  await faults.start(kind.name, draw(random, shape));
  await keepCalling(context, wait.failoverMs() + lengthMs(context));
}
