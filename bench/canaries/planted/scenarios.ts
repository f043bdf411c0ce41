/** A scenario for each planted bug, on three nodes. Faults that a scenario leaves are ended for it. */

import type { Stage } from '../../../nemesis/scenarios/stage.ts';
import type { OpenSiteHold } from '../../../src/cluster/sites.ts';
import type { NodeId } from '../../../src/definitions/protocol.ts';

/** Enough for a snapshot, and for the compaction of the log before it. */
const manyUpdates = 40;

/** The leader comes first. */
async function byRole({ view, wait }: Stage): Promise<readonly [NodeId, NodeId, NodeId]> {
  await wait.sleep(1500);
  const [leader] = view.leaders();
  const [first, second] = view.nodes.filter((node) => node !== leader);
  if (leader === undefined || first === undefined || second === undefined) throw new Error('no node leads two others');
  return [leader, first, second];
}

/** Stops the first of these nodes that gets to a matching system call, after `skip` such calls. */
async function holdAt(
  { sites, wait }: Stage,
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

function strike({ faults, struck }: Stage, kind: 'kill' | 'partition' | 'pause', node: NodeId) {
  struck.add(node);
  return faults.takeOut(kind, [node]);
}

async function writeSnapshot({ load, wait }: Stage, leader: NodeId): Promise<void> {
  await load.write([leader], manyUpdates);
  await wait.sleep(2500);
}

/** The follower is down, and needs a snapshot when it returns. */
async function leaveBehind(stage: Stage) {
  const [leader, follower, other] = await byRole(stage);
  const restart = await strike(stage, 'kill', follower);
  await writeSnapshot(stage, leader);
  return { leader, follower, other, restart };
}

export const directedScenarios: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  /** One fault at a time, which shows none of the bugs. */
  async plain(stage) {
    for (const kind of ['kill', 'partition', 'pause'] as const)
      for (const role of [0, 1] as const) {
        const victim = (await byRole(stage))[role];
        const others = stage.view.nodes.filter((node) => node !== victim);
        const end = await strike(stage, kind, victim);
        await stage.load.untilServed(others);
        await stage.load.write(others, manyUpdates);
        await stage.wait.sleep(2000);
        await end();
        await stage.wait.sleep(6000);
      }
  },

  async 'planted-1'(stage) {
    const [leader, ...followers] = await byRole(stage);
    const hold = await holdAt(stage, followers, /dispatchLogs/);
    const reconnect = await strike(stage, 'partition', leader);
    stage.load.start('update', leader);
    const successor = await hold.reached();
    await strike(stage, 'partition', successor);
    await hold.end();
    await reconnect();
    await stage.load.untilReplaced([successor]);
  },

  async 'planted-2'(stage) {
    const [leader, follower] = await byRole(stage);
    const hold = await holdAt(stage, [follower], /^fsync .*state\.bin/, { stops: 'thread' });
    await stage.load.write([leader], manyUpdates);
    await hold.reached();
    await stage.load.write([leader], 12);
    await stage.wait.sleep(200);
    await hold.end();
    await stage.wait.sleep(500);
    await strike(stage, 'kill', follower);
  },

  async 'planted-3'(stage) {
    const { leader, follower, restart } = await leaveBehind(stage);
    const hold = await holdAt(stage, [follower], /^fsync .*state\.bin/);
    await restart();
    await hold.reached();
    await strike(stage, 'kill', leader);
    await hold.end();
    await stage.load.untilReplaced([leader]);
  },

  async 'planted-4'(stage) {
    const [leader, follower] = await byRole(stage);
    await writeSnapshot(stage, leader);
    const restart = await strike(stage, 'kill', follower);
    const hold = await holdAt(stage, [follower], /^fdatasync .*tryRestoreSingleSnapshot/, { skip: 1 });
    await restart();
    await hold.reached();
    await strike(stage, 'kill', follower);
    await hold.end();
  },

  async 'planted-5'(stage) {
    const [leader, follower] = await byRole(stage);
    await strike(stage, 'partition', follower);
    await stage.load.write([leader], 5);
    await stage.wait.sleep(2000);
    await strike(stage, 'kill', follower);
  },

  async 'planted-6'(stage) {
    const [leader, leaving, staying] = await byRole(stage);
    // The leader's first sync stores the joint configuration, and its second the commit of that.
    const hold = await holdAt(stage, [leader], /^fdatasync journal/, { skip: 1 });
    const change = { shape: 'majority', steps: [[leader, staying].toSorted()], keepsRunning: true, isUrgent: true };
    // If the leaving node had the change, it might crash first, and a leaving node may exit.
    await stage.faults.inject({ kind: 'partition', edges: [[leader, leaving]] });
    await stage.faults.start('membership', change);
    await hold.reached();
    const restart = await strike(stage, 'kill', leader);
    await hold.end();
    await stage.wait.sleep(3000);
    await restart();
  },

  async 'planted-7'(stage) {
    const { leader, follower, restart } = await leaveBehind(stage);
    // The snapshot then has two chunks, and the follower stops before it acknowledges the first.
    await writeSnapshot(stage, leader);
    const hold = await holdAt(stage, [follower], /serve_peer/);
    await restart();
    await hold.reached();
    await stage.faults.inject({ kind: 'partition', edges: [[leader, follower]] });
    await hold.end();
    await stage.wait.sleep(4000);
  },

  async 'planted-8'(stage) {
    const { follower, restart } = await leaveBehind(stage);
    const hold = await holdAt(stage, [follower], /^fsync snapshot/);
    await restart();
    await hold.reached();
    await strike(stage, 'kill', follower);
    await hold.end();
  },
};
