/**
 * The `pause` fault: a process is suspended without noticing, as in a long garbage collection or on a stopped VM. Or it
 * is slowed down, and handles every event late.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import { random } from '../../src/core/random.ts';
import { allDone, background } from '../background.ts';
import { untilObserved, waitUntil, weigh, type Finding } from '../effects/measure.ts';
import type { ActiveFault, FaultKind, FaultPlan, NemesisTarget, Release } from '../fault.ts';
import { drawGroup, groupShapes, resolveGroup, someNodes, type GroupShape } from '../selection/group.ts';
import { holdAll, releaseAll } from '../hold.ts';
import { planNodes, planNumber, unknownShape } from '../fault-plan.ts';
import { minorityOf } from '../topology.ts';
import { startTimeout } from '../../src/cluster/timeouts.ts';

/**
 * `flaps`: some nodes are paused briefly and repeatedly. `slow`: some nodes take longer for each event. In all other
 * shapes the nodes are paused until the fault ends.
 */
const pauses = (n: number): readonly string[] => [...groupShapes(n).filter((shape) => shape !== 'all'), 'flaps'];
const shapesOf = (n: number): readonly string[] => [...pauses(n), 'slow'];

/** From a busy machine to one that can't keep up. */
const perEventsMs = [0.3, 1, 3, 10, 30] as const;
/** How long to wait for an effect. */
const effectTimeoutMs = 3000;

export const pause: FaultKind = {
  name: 'pause',
  description:
    'stops node processes for a while, so that they wake up with an outdated view of the world, or slows them down',
  colour: '#e0a030',
  needs: ['pause', 'slow'],
  shapes: (nodes, capabilities) => [
    ...(capabilities.pause === true ? pauses(nodes.length) : []),
    ...(capabilities.slow === true ? ['slow'] : []),
  ],
  draw(random, nodes, shape) {
    if (shape === 'slow') {
      const nodesSlowed = someNodes(random, nodes, 1 + random.int(nodes.length));
      return { shape, nodes: nodesSlowed, perEventMs: random.pick(perEventsMs) };
    }
    if (shape !== 'flaps') return drawGroup(random, nodes, shape as GroupShape);
    const count = 1 + random.int(Math.max(1, minorityOf(nodes.length)));
    return { shape, nodes: someNodes(random, nodes, count), seed: random.int(2 ** 31) };
  },
  async apply(plan, target) {
    if (!shapesOf(target.nodes.length).includes(plan.shape)) throw unknownShape('pause', plan, shapesOf(5));
    if (plan.shape === 'slow') return slow(plan, target);
    return plan.shape === 'flaps' ? flaps(plan, target) : keepPaused(await resolveGroup(plan, target), target);
  },
};

interface Held {
  readonly node: NodeId;
  /** Its program had exited, so nothing was paused. A restart may bring it back before the pause ends. */
  readonly hadExited: boolean;
  readonly release: Release;
}

const hold = async (target: NemesisTarget, node: NodeId): Promise<Held> => ({
  node,
  release: await target.holdPaused(node),
  hadExited: target.isUp?.(node) === false,
});

async function findSilence(target: NemesisTarget, { node, hadExited }: Held): Promise<Finding> {
  const isDown = (): boolean => ['dead', 'lost'].includes(target.state(node).status) || target.isUp?.(node) === false;
  const wasDown = isDown();
  const observation = await target.observe(node);
  if (hadExited || wasDown || isDown()) return { effect: 'unknown', detail: 'was dead meanwhile' };
  if (observation !== null) return { effect: 'absent', detail: 'still answered while paused' };
  const witness = await peerStillReceiving(target, node);
  if (witness !== null)
    return { effect: 'absent', detail: `did not respond while paused, but still sent messages to ${witness}` };
  return { effect: 'observed', detail: 'fell silent' };
}

/**
 * Cross-checks the pause with the node's peers. Returns a peer that received new traffic from it in each of three
 * polls. One poll is not enough, since the kernel still sends what the process wrote before the pause.
 */
async function peerStillReceiving(target: NemesisTarget, node: NodeId): Promise<NodeId | null> {
  const lookEveryMs = 300;
  await waitUntil(target, target.state(node).since + lookEveryMs);
  let witnesses = target.nodes.filter((peer) => peer !== node);
  for (let look = 0; look < 3; look++) {
    if (witnesses.length === 0) return null;
    if (look > 0) await target.clock.sleep(lookEveryMs);
    const running = witnesses.filter((peer) => target.state(peer).status === 'running');
    const observations = await Promise.all(running.map((peer) => target.observe(peer)));
    // A running node sends something about every 100 ms.
    witnesses = running.filter((_, i) => (observations[i]?.heardMs[node] ?? Number.POSITIVE_INFINITY) < 250);
  }
  return target.state(node).status === 'paused' ? (witnesses[0] ?? null) : null;
}

/** A paused node must respond again once it is released. If it does not, its silence had another cause. */
async function findReturn(target: NemesisTarget, node: NodeId, silence: Finding): Promise<Finding> {
  if (silence.effect !== 'observed') return silence;
  if (target.state(node).status !== 'running') return silence;
  return (await untilObserved(target, node, 2000)) === null
    ? { effect: 'unknown', detail: 'fell silent and did not answer after the pause either' }
    : { effect: 'observed', detail: 'fell silent and answered again afterwards' };
}

async function keepPaused(nodes: readonly NodeId[], target: NemesisTarget): Promise<ActiveFault> {
  const held = await holdAll(nodes, (node) => hold(target, node));
  return { done: { nodes, paused: nodes }, ...measured(target, nodes, () => Promise.resolve(held)) };
}

async function slow(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const nodes = planNodes(plan, 'nodes', target.nodes);
  const perEventMs = planNumber(plan, 'perEventMs');
  const held = await holdAll(nodes, async (node) => ({ release: await target.holdSlow(node, perEventMs) }));
  return {
    done: { nodes, perEventMs },
    async observe() {
      const findings = await Promise.all(nodes.map((node) => findLateness(target, node, perEventMs)));
      return weigh(findings.map((finding, i) => ({ subject: nodes[i] ?? '', finding })));
    },
    async undo() {
      await releaseAll(held);
      return undefined;
    },
  };
}

/** Whether the node's latest event was as late as the plan says, or later. An idle node shows nothing. */
async function findLateness(target: NemesisTarget, node: NodeId, perEventMs: number): Promise<Finding> {
  const hasExpired = startTimeout(target.clock, effectTimeoutMs);
  let handledBefore: number | undefined;
  for (;;) {
    const observation = target.state(node).status === 'running' ? await target.observe(node) : null;
    const lateMs = observation?.lateMs;
    if (lateMs === undefined) return { effect: 'unknown', detail: 'was down or did not answer' };
    if (lateMs >= perEventMs) return { effect: 'observed', detail: `was late by ${perEventMs} ms or more` };
    const handled = observation?.handled ?? 0;
    handledBefore ??= handled;
    if (hasExpired()) {
      // One event may have begun before the node was slow.
      if (handled - handledBefore <= 1) return { effect: 'unknown', detail: 'had nothing to do' };
      return { effect: 'absent', detail: `was late by ${lateMs} ms, expected ${perEventMs} ms` };
    }
    await target.clock.sleep(50);
  }
}

/** These pauses are too short to be seen from outside, so the last one goes on until it has been measured. */
function flaps(plan: FaultPlan, target: NemesisTarget): ActiveFault {
  const nodes = planNodes(plan, 'nodes', target.nodes);
  const seed = planNumber(plan, 'seed');
  const work = background(target.clock, async (pause) => {
    await allDone(
      nodes.map(async (node) => {
        const source = random(seed, 'flaps', node);
        do {
          const { release } = await hold(target, node);
          await pause(30 + source.int(270));
          await release();
        } while (await pause(100 + source.int(500)));
      }),
    );
  });
  const lastPause = async () => {
    await work.stop();
    return holdAll(nodes, (node) => hold(target, node));
  };
  return { done: { nodes, paused: nodes }, ...measured(target, nodes, lastPause) };
}

/** Measures and ends the pause that `paused` returns; it may begin that pause first. */
function measured(
  target: NemesisTarget,
  nodes: readonly NodeId[],
  paused: () => Promise<readonly Held[]>,
): Pick<ActiveFault, 'observe' | 'undo'> {
  let held: readonly Held[] | null = null;
  let silences: readonly Finding[] = nodes.map(() => ({ effect: 'unknown', detail: 'was not asked while paused' }));
  const weighed = (findings: readonly Finding[]) =>
    weigh(findings.map((finding, i) => ({ subject: nodes[i] ?? '', finding })));
  return {
    async observe() {
      held = await paused();
      silences = await Promise.all(held.map((one) => findSilence(target, one)));
      return weighed(silences);
    },
    async undo() {
      held ??= await paused();
      await releaseAll(held);
      return weighed(await Promise.all(silences.map((silence, i) => findReturn(target, nodes[i] ?? '', silence))));
    },
  };
}
