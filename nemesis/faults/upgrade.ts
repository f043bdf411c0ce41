/**
 * The `upgrade` fault: a rolling upgrade. One node after the other is killed or shut down, and starts on its old data
 * with the new version; the next follows when it is ready. If the definition allows it, they return to the old
 * version in the end. A plan with `to` is one step between two phases of a test, and its node keeps that version.
 * An interruption may hit a node during its first start with the other version, while it converts its data.
 */

import type { NodeVersions, Version } from '../../src/cluster/faults.ts';
import { UsageError } from '../../src/core/errors.ts';
import { random, type Random } from '../../src/core/random.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import { definitionsOf } from '../../src/definitions/roles.ts';
import type { ServerSystem } from '../../src/definitions/server.ts';
import { background, untilStopped, type Pause } from '../background.ts';
import type { ActiveFault, FaultKind, NemesisTarget } from '../fault.ts';
import { planNodes, planNumber, unknownShape } from '../fault-plan.ts';
import { hitting } from '../selection/host.ts';
import { durationText, weigh, type Finding } from '../effects/measure.ts';
import { interruptedShare } from './interruptions.ts';
import { majorityOf } from '../topology.ts';
import { shutdownGraceMs } from './victim.ts';
import { startTimeout } from '../../src/cluster/timeouts.ts';
import { upgradeAt } from '../../src/definitions/version-phases.ts';

const pollMs = 10;
/** The assumed time until a node is ready, before the run has measured it. */
const assumedStartMs = 200;
const interruptionMsMax = 1_000;
/** The least time that a node gets to become ready. */
const readyWithinS = 20;
/** A node that exits on purpose is restarted within this time. */
const restartsWithinMs = 3_000;

const sizes: Readonly<Record<string, (nodes: number) => number>> = {
  one: () => 1,
  majority: majorityOf,
  all: (nodes) => nodes,
};

export type Upgradable = Pick<ServerSystem, 'upgrade' | 'roles' | 'needs' | 'recoversWithinS' | 'startsWithinS'>;

export const canUpgrade = (system: Upgradable): boolean =>
  definitionsOf(system).some((definition) => definition.upgrade !== undefined);

interface Step {
  readonly subject: NodeId;
  readonly finding: Finding;
  readonly isReady: boolean;
}

/** What the steps of one fault share. */
interface Rollout {
  readonly target: NemesisTarget;
  readonly versions: NodeVersions;
  readonly timeoutMs: number;
  readonly isClean: boolean;
  /** Null if no interruption comes. */
  readonly prng: Random | null;
}

/** Restarts the node. Resolves to a description of the interruption that has hit its start; null if none has. */
async function restart({ target, prng, isClean }: Rollout, node: NodeId, pause: Pause): Promise<string | null> {
  const interruption = prng === null ? null : await target.strikes?.aim(node, prng);
  const start = await target.holdDead(node, isClean ? shutdownGraceMs : undefined);
  await start();
  if (prng === null || !interruption) return null;
  const delayMs = prng.next() * (target.strikes?.durationsMs.get('upgrade') ?? assumedStartMs);
  if (!(await pause(delayMs))) return null;
  const release = await interruption.begin();
  await pause(prng.next() * interruptionMsMax);
  await release();
  return `${interruption.description} ${durationText(delayMs)} into that start`;
}

async function changeVersion(rollout: Rollout, node: NodeId, to: Version, pause: Pause): Promise<Step> {
  const { target, versions, timeoutMs } = rollout;
  const { clock } = target;
  await target.hold({ kind: 'upgrade', node, to });
  const from = (await Promise.race([versions.serving(node), untilStopped(pause)]))?.version ?? null;
  const hit = await restart(rollout, node, pause);
  const step = (isReady: boolean, effect: Finding['effect'], detail: string): Step => ({
    subject: node,
    isReady,
    finding: { effect, detail: hit === null ? detail : `${detail} (${hit})` },
  });
  const startedMs = clock.now();
  const hasExpired = startTimeout(clock, timeoutMs);
  let lastUpMs = startedMs;
  while (!hasExpired() && (await pause(pollMs))) {
    if (target.state(node).status !== 'running') return step(false, 'unknown', 'is held down by another fault');
    if (target.isUp?.(node) !== false) lastUpMs = clock.now();
    else if (clock.now() > lastUpMs + restartsWithinMs) return step(false, 'unknown', `exited with the ${to} version`);
    const after = await versions.serving(node);
    if (after === null) continue;
    if (hit === null) target.strikes?.durationsMs.set('upgrade', clock.now() - startedMs);
    if (from === null || after.version === null) return step(true, 'observed', `serves with the ${to} version`);
    if (from === after.version) return step(true, 'absent', `still reports the version ${from}`);
    return step(true, 'observed', `went from ${from} to ${after.version}`);
  }
  const waited = durationText(clock.now() - startedMs);
  return step(false, 'unknown', `was started with the ${to} version, and was not ready after ${waited}`);
}

/** Changes the version of one node after the other, in the background. */
function roll(rollout: Rollout, nodes: readonly NodeId[], to: Version) {
  const { target, versions } = rollout;
  const steps: Step[] = [];
  const ended = Promise.withResolvers<undefined>();
  let isLast = false;
  const changeAll = async (pause: Pause): Promise<void> => {
    for (const node of nodes) {
      // No version changes while a node is not back from its own change. A rollback would hide that it never comes back.
      const all = Promise.all(target.nodes.map((one) => versions.serving(one)));
      if ((await Promise.race([all, untilStopped(pause)]))?.includes(null) !== false) return;
      if (target.mayKill([node]).length === 0) return;
      const step = await changeVersion(rollout, node, to, pause);
      steps.push(step);
      if (!step.isReady || isLast) return;
    }
  };
  const work = background(target.clock, (pause) => changeAll(pause).finally(() => ended.resolve(undefined)));
  /** Ends after the step in progress, after all steps, or at once. Resolves to the steps that were made. */
  return async (when: 'step' | 'all' | 'now'): Promise<readonly Step[]> => {
    isLast = when !== 'all';
    if (when !== 'now') await ended.promise;
    await work.stop();
    return steps;
  };
}

/** The clusters in which an upgrade is under way. A second one would kill a node in the middle of its first start. */
const upgrading = new WeakSet<NodeVersions>();

function oneAtATime(versions: NodeVersions, begin: () => ActiveFault): ActiveFault {
  if (upgrading.has(versions)) {
    return {
      done: { nodes: [] },
      observe: () => Promise.resolve({ effect: 'unknown', detail: 'another upgrade was under way' }),
      undo: () => Promise.resolve(undefined),
    };
  }
  const fault = begin();
  upgrading.add(versions);
  return { ...fault, undo: () => fault.undo().finally(() => upgrading.delete(versions)) };
}

function inject(
  rollout: Rollout,
  order: readonly NodeId[],
  count: number,
  canRollBack: (node: NodeId) => boolean,
): ActiveFault {
  const old = order.filter((node) => rollout.versions.of(node) === 'old');
  const to = old.length > 0 ? 'new' : 'old';
  const nodes = (to === 'new' ? old : order.filter(canRollBack)).slice(0, count);
  const finish = roll(rollout, nodes, to);
  let isMeasured = false;
  return {
    done: { nodes },
    async observe() {
      isMeasured = true;
      if (nodes.length === 0) return { effect: 'unknown', detail: 'all nodes had the new version already' };
      // The remaining nodes could outlast the clients.
      return weigh(await finish('step'));
    },
    async undo() {
      const steps = await finish('now');
      const back = steps.map(({ subject }) => subject).filter(canRollBack);
      // A fault that is not measured has to end on time. A later one rolls back, once all nodes have the new version.
      if (!isMeasured || to === 'old' || back.length === 0) return undefined;
      const finishRollback = roll(rollout, back.toReversed(), 'old');
      return weigh([...steps, ...(await finishRollback('all'))]);
    },
  };
}

/** Ends only when the nodes are ready with that version, or one of them has timed out. */
function changeForGood(rollout: Rollout, nodes: readonly NodeId[], to: Version): ActiveFault {
  const finish = roll(rollout, nodes, to);
  const evidence = async () => weigh(await finish('all'));
  return { done: { nodes, to }, observe: evidence, undo: evidence };
}

export function upgrade(system: Upgradable): FaultKind {
  const timeoutMs = 1000 * Math.max(readyWithinS, system.recoversWithinS ?? 0, system.startsWithinS ?? 0);
  const isOnlyImage = definitionsOf(system).some(
    (one) => one.upgrade?.image !== undefined && one.upgrade.run === undefined,
  );
  const needs: FaultKind['needs'] = isOnlyImage ? ['kill', 'real'] : ['kill'];
  const kind: FaultKind = {
    name: 'upgrade',
    description: 'restarts one node after the other with a new version',
    colour: '#3d8f7a',
    // Only Kubernetes lacks that, where a restart would keep the image.
    needs: [...needs, 'ownStarts'],
    shapes: (nodes, capabilities) =>
      needs.every((need) => capabilities[need] === true) && (capabilities.ownStarts ?? true) === true
        ? ['one', ...(nodes.length > 2 ? ['majority'] : []), ...(nodes.length > 1 ? ['all'] : [])]
        : [],
    draw: (prng, nodes, shape) => ({
      shape,
      order: prng.shuffle(nodes),
      seed: prng.int(2 ** 31),
      isStruck: prng.next() < interruptedShare,
      isClean: prng.next() < 0.5,
    }),
    apply(plan, target) {
      const size = sizes[plan.shape];
      if (size === undefined) throw unknownShape('upgrade', plan, Object.keys(sizes));
      const { versions } = target;
      if (versions === undefined) throw new UsageError('this cluster has only one version of its nodes');
      const order = planNodes(plan, 'order', target.nodes);
      const prng = plan['isStruck'] === true ? random(planNumber(plan, 'seed'), 'strike') : null;
      const canRollBack = (node: NodeId): boolean => upgradeAt(system, node)?.canRollBack === true;
      const rollout = { target, versions, timeoutMs, prng, isClean: plan['isClean'] === true };
      const { to } = plan;
      return Promise.resolve(
        oneAtATime(versions, () =>
          to === 'old' || to === 'new'
            ? changeForGood(rollout, order, to)
            : inject(rollout, order, size(order.length), canRollBack),
        ),
      );
    },
  };
  return hitting(kind, (nodes) => nodes.filter((node) => upgradeAt(system, node) !== undefined));
}
