/** The load whose calls a scenario starts one by one. They come from the workload's generator. */

import type { NodeId } from '../../../definitions/protocol.ts';
import type { What } from '../../../workloads/mix.ts';
import type { Call } from '../clients/threads.ts';
import { isOk } from '../trials/source.ts';
import type { TrialParts } from '../trials/trial.ts';
import type { WorkloadSource } from '../trials/workload-source.ts';
import { durationsMs } from '../../../../nemesis/scenarios/parameters.ts';
import { overrunMs, type Waits } from '../../../../nemesis/scenarios/waits.ts';
import type { Load, Mix, PreparedMaintenance } from '../../../../nemesis/scenarios/context.ts';
import { keysOf } from '../../../workloads/reads.ts';
import type { Maintenance } from '../../../workloads/workload.ts';

export type DirectedLoad = ReturnType<typeof directedLoad>;

const retryMs = 100;
const readsMax = 4;
/** An update goes to any node, also to one whose latest update has failed. */
const anyNodeProbability = 0.1;
const racingGapMs = 0.1;
/** Concurrent updates share messages and syncs, so they cost less. The last ones of a series come singly. */
const writes = { atOnce: 4, singly: 8 } as const;
const probeMs = { first: 100, growth: 1.3, max: 1000 } as const;

const never = (): boolean => false;

/** Starts single calls, and remembers which nodes accept updates. */
function caller({ run, clients, prng }: TrialParts, source: WorkloadSource) {
  const { nodes } = run.plan;
  const { view } = run.watchers.replication;
  const latestUpdates = new Map<NodeId, Call>();
  const refuses = (node: NodeId): boolean => latestUpdates.get(node)?.completion?.type === 'fail';
  const state = { started: 0, key: null as string | null, latestUpdate: null as Call | null };
  const nodeFor = (mix: Mix | What): NodeId => {
    const accepting = nodes.filter((node) => mix === 'read' || !refuses(node) || view.leaders().includes(node));
    return prng.pick(accepting.length > 0 && prng.next() >= anyNodeProbability ? accepting : nodes);
  };
  const draw = (mix: Mix, thread: number): What | null =>
    mix === 'update'
      ? source.drawChange(thread)
      : ((mix === 'read' ? source.read(state.key) : null) ?? source.draw(thread));
  /** Starts no call if all clients of the node are busy. A node without clients is reached through any other. */
  const start = (mix: Mix | What, wanted?: NodeId): readonly Call[] => {
    const node = wanted !== undefined && nodes.includes(wanted) ? wanted : nodeFor(mix);
    const thread = clients.threadAt(nodes.indexOf(node));
    if (thread === undefined || nodes[thread % nodes.length] !== node || run.cluster.listens?.(node) === false)
      return [];
    const what = typeof mix === 'string' ? draw(mix, thread) : mix;
    if (what === null) return [];
    state.started++;
    if (what !== mix) state.key = keysOf(what).at(-1) ?? state.key;
    const call = clients.start(thread, what);
    if (mix === 'update') latestUpdates.set(node, (state.latestUpdate = call));
    else if (view.isUpdate(call.invocation)) latestUpdates.set(node, call);
    return [call];
  };
  return { start, refuses, state };
}

async function prepare(
  { calls, checksAt }: Maintenance,
  node: NodeId,
  call: (what: What | undefined, node: NodeId) => Promise<boolean>,
): Promise<PreparedMaintenance> {
  for (const what of calls.slice(0, -1)) await call(what, node);
  return {
    start: () => call(calls.at(-1), node),
    async check(at) {
      for (const what of checksAt(at)) await call(what, at);
    },
  };
}

/** The load for one group of nodes, whose waits learn from its failovers. */
export const measuringFailovers = (load: Load, wait: Waits): Load => ({
  ...load,
  untilReplaced: (victims) => wait.measureFailover(victims, load.untilReplaced(victims)),
});

export function directedLoad(parts: TrialParts, source: WorkloadSource) {
  const { run, clients, prng } = parts;
  const { plan, time, abort } = run;
  const { replication, service } = run.watchers;
  const { start, refuses, state } = caller(parts, source);
  const finish = async (calls: readonly Call[], ms: number): Promise<boolean> => {
    await clients.ended(calls, ms);
    await clients.sleep(1);
    return calls.some(isOk);
  };
  const repeat = async (ms: number, isDone: () => boolean, round: () => number): Promise<void> => {
    const endMs = time.nowMs() + ms;
    while (time.nowMs() < endMs && !isDone() && !abort.signal.aborted) await clients.until(isDone, round());
  };
  /** Tries updates at these nodes, ever less often. Each leader that they report gets one out of turn. */
  const untilServed = async (at: readonly NodeId[], isDone = never): Promise<boolean> => {
    const calls: Call[] = [];
    const isOver = (): boolean => isDone() || calls.some(isOk);
    const triedLeaders = new Set<NodeId>();
    let round = 0;
    const endMs = time.nowMs() + run.timeouts.failoverMs + service.backoffMs(time.nowMs()) + overrunMs;
    const isTimeUp = (): boolean => time.nowMs() >= endMs && service.majority?.needsTime(time.nowMs()) !== true;
    await repeat(
      Infinity,
      () => isOver() || isTimeUp(),
      () => {
        const leader = replication.view.leaders().find((node) => at.includes(node) && !triedLeaders.has(node));
        calls.push(...start('update', leader ?? at[round % at.length]));
        if (leader !== undefined) {
          triedLeaders.add(leader);
          return probeMs.first;
        }
        return Math.min(probeMs.max, Math.round(probeMs.first * probeMs.growth ** round++));
      },
    );
    return finish(calls, 0);
  };
  const appliedAt = (node: NodeId): number => Number(replication.probesOf(node)['applied'] ?? -1);

  const load: Load = {
    kind: 'directed',
    start,
    untilServed,
    // Without plain reads, another call would pass for one.
    call: async (mix, node) =>
      (mix !== 'read' || source.read(state.key) !== null) && finish(start(mix, node), durationsMs.call),
    nextKey: () => source.skipKey(state.key),
    run: (mix, ms, { isDone = never, sparse = 1 } = {}) =>
      repeat(ms, isDone, () => {
        start(mix);
        return 1 + prng.int(sparse * durationsMs.gap);
      }),
    async burst(mix, node, count, ms) {
      const calls: Call[] = [];
      for (let i = 0; i < count; i++) {
        calls.push(...start(mix, node));
        await clients.sleep(racingGapMs);
      }
      await finish(calls, ms);
    },
    async write(at, count) {
      let left = count;
      const acceptingFirst = at.toSorted((a, b) => Number(refuses(a)) - Number(refuses(b)));
      for (const node of acceptingFirst)
        while (left > 0) {
          const calls = Array.from({ length: left > writes.singly ? writes.atOnce : 1 }, () =>
            start('update', node),
          ).flat();
          if (!(await finish(calls, durationsMs.call))) break;
          left -= calls.filter(isOk).length;
        }
    },
    async readLatest(node, count) {
      const updates = run.history.filter((one) => one.type === 'ok' && replication.view.isUpdate(one));
      const reads = [...new Set(updates.flatMap(keysOf))].slice(-count).flatMap((key) => source.read(key) ?? []);
      for (const read of reads) if (!(await finish(start(read, node), durationsMs.call))) return;
    },
    untilRecovered: async (at) => (state.latestUpdate !== null && isOk(state.latestUpdate)) || untilServed(at),
    untilReplaced: (victims) => untilServed(prng.shuffle(plan.nodes.filter((node) => !victims.includes(node)))),
    /** A success is not enough, since the client or the node may have passed the update on. Some followers refuse all. */
    async untilCaughtUp(node, isDone) {
      const peers = replication.groups.find(({ nodes }) => nodes.includes(node))?.nodes ?? [];
      const wanted = Math.max(...peers.map(appliedAt));
      const earliestMs = time.nowMs() + durationsMs.wait.recovery;
      const hasApplied = (): boolean => time.nowMs() >= earliestMs && appliedAt(node) >= wanted;
      const follows = (): boolean => refuses(node) && replication.view.follows(node) && hasApplied();
      if (await untilServed([node], () => isDone() || follows()))
        await load.run('update', durationsMs.wait.catchUp, { sparse: 8, isDone: () => isDone() || hasApplied() });
    },
  };
  const call = (what: What | undefined, node: NodeId) => finish(what ? start(what, node) : [], durationsMs.call);
  const { maintenance } = source;
  return {
    ...load,
    ...(maintenance && { prepareMaintenance: (node: NodeId) => prepare(maintenance(state.key ?? ''), node, call) }),
    start,
    finish,
    started: (): number => state.started,
    readBack: readsAfterFaults(parts, (node, ms) => finish(start('read', node), ms)),
  };
}

/** Returns a function that reads at a node before another update can repair what it has lost. A follower may never serve. */
function readsAfterFaults({ run, clients }: TrialParts, read: (node: NodeId, ms: number) => Promise<boolean>) {
  const { view } = run.watchers.replication;
  /** Null until a follower has served a read, or has failed all retries. */
  let followersServe: boolean | null = null;
  const isFollower = (node: NodeId): boolean => view.follows(node) && view.leaders().length > 0;
  return async (node: NodeId): Promise<boolean> => {
    for (let i = 0; i < readsMax; i++) {
      await clients.sleep(retryMs * 2 ** i);
      const isServed = await read(node, durationsMs.call * 2 ** i);
      if (isServed && isFollower(node)) followersServe = true;
      if (isServed || (followersServe === false && isFollower(node))) return isServed;
    }
    if (isFollower(node)) followersServe ??= false;
    return false;
  };
}
