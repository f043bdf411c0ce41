/** A scenario for each planted bug, on three nodes. Faults that a scenario leaves are ended for it. */

import type { ScenarioContext } from '../../../nemesis/scenarios/context.ts';
import type { OpenSiteHold } from '../../../src/cluster/sites.ts';
import type { NodeId } from '../../../src/definitions/protocol.ts';

/** Enough for a snapshot, and for the compaction of the log before it. */
const manyUpdates = 40;

/** The leader comes first. */
async function byRole({ view, wait }: ScenarioContext): Promise<readonly [NodeId, NodeId, NodeId]> {
  await wait.sleep(1500);
  const [leader] = view.leaders();
  const [first, second] = view.nodes.filter((node) => node !== leader);
  if (leader === undefined || first === undefined || second === undefined) throw new Error('no node leads two others');
  return [leader, first, second];
}

/** Stops the first of these nodes that gets to a matching system call, after `skip` such calls. */
async function holdAt(
  { sites, wait }: ScenarioContext,
  nodes: readonly NodeId[],
  pattern: RegExp,
  { stops = 'node', skip = 0 }: { stops?: OpenSiteHold['stops']; skip?: number } = {},
) {
  if (sites === null) throw new Error('the programs have no sites');
  let left = skip;
  const { end, held } = await sites.hold({
    site: null,
    stops,
    matches: (node, { name }) => nodes.includes(node) && pattern.test(name) && left-- === 0,
  });
  async function reached(): Promise<NodeId> {
    await wait.until(() => held() !== null, 15_000);
    const place = held();
    if (place === null) throw new Error(`no node got to ${pattern}`);
    return place.node;
  }
  return { end, reached };
}

function strike({ faults, affected }: ScenarioContext, kind: 'kill' | 'partition' | 'pause', node: NodeId) {
  affected.add(node);
  return faults.takeOut(kind, [node]);
}

async function writeSnapshot({ load, wait }: ScenarioContext, leader: NodeId): Promise<void> {
  await load.write([leader], manyUpdates);
  await wait.sleep(2500);
}

/** The follower is down, and needs a snapshot when it returns. */
async function leaveBehind(context: ScenarioContext) {
  const [leader, follower, other] = await byRole(context);
  const restart = await strike(context, 'kill', follower);
  await writeSnapshot(context, leader);
  return { leader, follower, other, restart };
}

export const directedScenarios: Readonly<Record<string, (context: ScenarioContext) => Promise<void>>> = {
  /** One fault at a time, which shows none of the bugs. */
  async plain(context) {
    for (const kind of ['kill', 'partition', 'pause'] as const)
      for (const role of [0, 1] as const) {
        const victim = (await byRole(context))[role];
        const others = context.view.nodes.filter((node) => node !== victim);
        const end = await strike(context, kind, victim);
        await context.load.untilServed(others);
        await context.load.write(others, manyUpdates);
        await context.wait.sleep(2000);
        await end();
        await context.wait.sleep(6000);
      }
  },

  async 'planted-1'(context) {
    const [leader, ...followers] = await byRole(context);
    const hold = await holdAt(context, followers, /dispatchLogs/);
    const reconnect = await strike(context, 'partition', leader);
    context.load.start('update', leader);
    const successor = await hold.reached();
    await strike(context, 'partition', successor);
    await hold.end();
    await reconnect();
    await context.load.untilReplaced([successor]);
  },

  async 'planted-2'(context) {
    const [leader, follower] = await byRole(context);
    const hold = await holdAt(context, [follower], /^fsync .*state\.bin/, { stops: 'thread' });
    await context.load.write([leader], manyUpdates);
    await hold.reached();
    await context.load.write([leader], 12);
    await context.wait.sleep(200);
    await hold.end();
    await context.wait.sleep(500);
    await strike(context, 'kill', follower);
  },

  async 'planted-3'(context) {
    const { leader, follower, restart } = await leaveBehind(context);
    const hold = await holdAt(context, [follower], /^fsync .*state\.bin/);
    await restart();
    await hold.reached();
    await strike(context, 'kill', leader);
    await hold.end();
    await context.load.untilReplaced([leader]);
  },

  async 'planted-4'(context) {
    const [leader, follower] = await byRole(context);
    await writeSnapshot(context, leader);
    const restart = await strike(context, 'kill', follower);
    const hold = await holdAt(context, [follower], /^fdatasync .*tryRestoreSingleSnapshot/, { skip: 1 });
    await restart();
    await hold.reached();
    await strike(context, 'kill', follower);
    await hold.end();
  },

  async 'planted-5'(context) {
    const [leader, follower] = await byRole(context);
    await strike(context, 'partition', follower);
    await context.load.write([leader], 5);
    await context.wait.sleep(2000);
    await strike(context, 'kill', follower);
  },

  async 'planted-6'(context) {
    const [leader, leaving, staying] = await byRole(context);
    // The leader's first sync stores the joint configuration, and its second the commit of that.
    const hold = await holdAt(context, [leader], /^fdatasync journal/, { skip: 1 });
    const change = { shape: 'majority', steps: [[leader, staying].toSorted()], keepsRunning: true, isUrgent: true };
    // If the leaving node had the change, it might crash first, and a leaving node may exit.
    await context.faults.inject({ kind: 'partition', edges: [[leader, leaving]] });
    await context.faults.start('membership', change);
    await hold.reached();
    const restart = await strike(context, 'kill', leader);
    await hold.end();
    await context.wait.sleep(3000);
    await restart();
  },

  async 'planted-7'(context) {
    const { leader, follower, restart } = await leaveBehind(context);
    // The snapshot then has two chunks, and the follower stops before it acknowledges the first.
    await writeSnapshot(context, leader);
    const hold = await holdAt(context, [follower], /serve_peer/);
    await restart();
    await hold.reached();
    await context.faults.inject({ kind: 'partition', edges: [[leader, follower]] });
    await hold.end();
    await context.wait.sleep(4000);
  },

  async 'planted-8'(context) {
    const { follower, restart } = await leaveBehind(context);
    const hold = await holdAt(context, [follower], /^fsync snapshot/);
    await restart();
    await hold.reached();
    await strike(context, 'kill', follower);
    await hold.end();
  },
};
