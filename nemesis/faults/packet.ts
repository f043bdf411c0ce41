/**
 * The `packet` fault: packets are lost, duplicated, reordered, delayed, throttled or queued, on all links, on those of
 * one node, or on random ones.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import {
  packetEffectNames,
  packetEffects,
  type Capabilities,
  type Edge,
  type PacketCapability,
  type PacketEffect,
} from '../../src/cluster/faults.ts';
import type { Random } from '../../src/core/random.ts';
import { background } from '../background.ts';
import { durationText } from '../effects/measure.ts';
import type { Evidence, FaultKind, FaultPlan, NemesisTarget, Shaping, ActiveFault, Release } from '../fault.ts';
import { someNodes } from '../selection/group.ts';
import { isLinkUp, roundTrips } from '../effects/round-trips.ts';
import { unlessBypassed } from '../effects/bypass.ts';
import { observeSilence } from '../effects/silence.ts';
import { planEdges, planNode, planNumber, unknownShape, planNodes } from '../fault-plan.ts';
import { allEdges, edgesOf, someEdges } from '../topology.ts';
import { startTimeout } from '../../src/cluster/timeouts.ts';

const places = ['all', 'one', 'random'] as const;
type Place = (typeof places)[number];

const shares = [0.1, 0.2, 0.3, 0.45, 0.6] as const;
const delaysMs = [30, 60, 120, 250] as const;
const jitterShares = [0.1, 0.3, 0.6] as const;
const bandwidthsKbps = [16, 64, 256] as const;

/** How long to wait for an effect. */
const effectTimeoutMs = 3000;

/** One kind of packet fault. Its key in `packetFaults` is the capability that it needs. */
interface PacketFault {
  /** Draws an amount for each effect that it has. */
  readonly draw: (random: Random) => Readonly<Partial<Record<PacketEffect, number>>>;
  readonly observe: (target: NemesisTarget, edges: readonly Edge[], shaping: Shaping) => Promise<Evidence>;
}

/** A fault that hits a share of the packets. The cluster counts them. `past`: what happened to a packet, as a participle. */
const counted = (effect: PacketEffect, past: string): PacketFault => ({
  draw: (random) => ({ [effect]: random.pick(shares) }),
  observe: (target, edges, shaping) => observeCount(target, edges, shaping, past),
});

const packetFaults: Readonly<Record<PacketCapability, PacketFault>> = {
  loss: counted('loss', 'dropped'),
  delay: {
    draw(random) {
      const delayMs = random.pick(delaysMs);
      return { delayMs, jitterMs: Math.round(delayMs * random.pick(jitterShares)) };
    },
    observe: observeDelay,
  },
  duplicate: counted('duplicate', 'doubled'),
  reorder: counted('reorder', 'held back'),
  bandwidth: {
    draw: (random) => ({ bandwidthKbps: random.pick(bandwidthsKbps) }),
    async observe(target, edges, shaping) {
      const evidence = await observeCount(target, edges, shaping, 'dropped');
      // A system that stays below the limit is not affected.
      return evidence.effect === 'absent' ? { ...evidence, effect: 'unknown' } : evidence;
    },
  },
};

/** Clogs are not packet rules, but apply to the same sets of links. */
const names = [...(Object.keys(packetFaults) as readonly PacketCapability[]), 'clog'] as const;
const shapes = [...names.flatMap((name) => places.map((place) => `${name}-${place}` as const)), 'swizzle'];

export const packet: FaultKind = {
  name: 'packet',
  description: 'drops, delays, duplicates, reorders, throttles or holds up packets on some or all links',
  colour: '#3c9d6d',
  needs: names,
  shapes: shapesFor,
  // The system may send too little to reach the limit.
  notFirst: places.map((place) => `bandwidth-${place}`),
  draw(random, nodes, shape) {
    if (shape === 'swizzle') {
      const clogged = random.shuffle(someNodes(random, nodes, 2 + random.int(nodes.length - 1)));
      return { shape, nodes: clogged, back: random.shuffle(clogged), stepMs: 20 + random.int(380) };
    }
    const [name, place] = read({ shape });
    const where = drawPlace(random, nodes, place);
    return { shape, ...where, ...(name === 'clog' ? {} : packetFaults[name].draw(random)) };
  },
  async apply(plan, target) {
    if (plan.shape === 'swizzle') return swizzle(plan, target);
    const [name, place] = read(plan);
    const edges = edgesFor(plan, place, target.nodes);
    const nodes = place === 'one' ? [planNode(plan, 'node', target.nodes)] : target.nodes;
    const some = place === 'random' ? { edges } : {};
    if (name === 'clog') return clog(edges, { nodes, ...some }, target);
    const effects = packetEffectNames.filter((effect) => packetEffects[effect].capability === name);
    const amounts = Object.fromEntries(effects.map((effect) => [effect, planNumber(plan, effect)]));
    const shaping = await target.addShape([{ edges, ...amounts }]);
    const since = target.clock.now();
    return {
      done: { nodes, ...amounts, ...some },
      observe: async () =>
        unlessBypassed(target, edges, since, await packetFaults[name].observe(target, edges, shaping)),
      async undo() {
        await shaping.release();
        return undefined;
      },
    };
  },
};

function shapesFor(nodes: readonly NodeId[], capabilities: Capabilities): readonly string[] {
  if (nodes.length < 2) return [];
  // With two nodes, every link belongs to both.
  const distinct = nodes.length === 2 ? ['all'] : places;
  const possible = names
    .filter((name) => capabilities[name] === true)
    .flatMap((name) => distinct.map((place) => `${name}-${place}`));
  return capabilities.clog === true && nodes.length > 2 ? [...possible, 'swizzle'] : possible;
}

function read(plan: FaultPlan): readonly [name: (typeof names)[number], place: Place] {
  for (const name of names) {
    for (const place of places) if (plan.shape === `${name}-${place}`) return [name, place];
  }
  throw unknownShape('packet', plan, shapes);
}

function drawPlace(random: Random, nodes: readonly NodeId[], place: Place) {
  switch (place) {
    case 'all':
      return {};
    case 'one':
      return { node: random.pick(nodes) };
    case 'random':
      return { edges: someEdges(random, nodes, 0.4) };
  }
}

function edgesFor(plan: FaultPlan, place: Place, nodes: readonly NodeId[]): readonly Edge[] {
  switch (place) {
    case 'all':
      return allEdges(nodes);
    case 'one':
      return edgesOf(planNode(plan, 'node', nodes), nodes);
    case 'random':
      return planEdges(plan, 'edges', nodes);
  }
}

/**
 * Requires packets to be affected while no other network fault is active: a count shared with other faults proves
 * nothing.
 */
async function observeCount(
  target: NemesisTarget,
  edges: readonly Edge[],
  shaping: Shaping,
  past: string,
): Promise<Evidence> {
  const hasExpired = startTimeout(target.clock, effectTimeoutMs);
  for (;;) {
    const dropped = await shaping.dropped();
    if (dropped === null) return { effect: 'unknown', detail: 'this cluster does not count what it drops' };
    if (dropped.alone > 0) return { effect: 'observed', detail: `${dropped.alone} packets ${past}` };
    if (hasExpired()) {
      if (dropped.shared > 0) {
        return {
          effect: 'unknown',
          detail: `${dropped.shared} packets ${past}, but other faults broke the network too`,
        };
      }
      if (!(await anyLinkResponds(target, edges))) return noLink;
      return { effect: 'absent', detail: `no packet was ${past} in ${durationText(effectTimeoutMs)}` };
    }
    await target.clock.sleep(100);
  }
}

const noLink: Evidence = {
  effect: 'unknown',
  detail: 'every affected link was already cut, or one of its nodes was down',
};

/** Whether both ends of any uncut edge respond. A node may have exited by itself, so `state` alone is not enough. */
async function anyLinkResponds(target: NemesisTarget, edges: readonly Edge[]): Promise<boolean> {
  const candidates = edges.filter((edge) => isLinkUp(target, edge));
  const nodes = [...new Set(candidates.flat())];
  const seen = await Promise.all(nodes.map((node) => target.observe(node)));
  const answers = new Set(nodes.filter((_, i) => seen[i] !== null));
  return candidates.some((edge) => edge.every((node) => answers.has(node)));
}

async function observeDelay(target: NemesisTarget, edges: readonly Edge[]): Promise<Evidence> {
  const hasExpired = startTimeout(target.clock, effectTimeoutMs);
  for (;;) {
    const measured = await roundTrips(target, edges);
    const late = measured.filter((trip) => trip.late);
    const over = hasExpired();
    if (measured.length > 0 && (over || late.length === measured.length)) {
      const [least, most] = [Math.min, Math.max].map((extreme) =>
        durationText(extreme(...(late.length > 0 ? late : measured).map((trip) => trip.rttMs))),
      );
      const expected = durationText(Math.max(...measured.map((trip) => trip.expectedMs)));
      return {
        effect: late.length > 0 ? 'observed' : 'absent',
        detail: `${late.length} of ${measured.length} round trips were late, ${least} to ${most}, expected up to ${expected}`,
      };
    }
    if (over) return noLink;
    await target.clock.sleep(100);
  }
}

const clogLabels = { past: 'clogged', event: 'clog', underWayMs: 400 };

/** Clogs the same links until the fault ends. */
async function clog(edges: readonly Edge[], done: ActiveFault['done'], target: NemesisTarget): Promise<ActiveFault> {
  const release = await target.addClog(edges);
  const at = target.clock.now();
  return {
    done,
    observe: () => observeSilence(target, edges, at, clogLabels),
    async undo() {
      await release();
      return undefined;
    },
  };
}

/**
 * Clogs nodes one by one and unclogs them in another order, so that old messages of some nodes meet new ones of others
 * (FoundationDB's "swizzling"; Zhou et al., SIGMOD 2021).
 */
async function swizzle(plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const order = planNodes(plan, 'nodes', target.nodes);
  const back = planNodes(plan, 'back', target.nodes);
  const stepMs = planNumber(plan, 'stepMs');
  const held = new Map<NodeId, Release>();
  let at = 0;
  const hold = async (node: NodeId): Promise<void> => {
    held.set(node, await target.addClog(edgesOf(node, target.nodes)));
    at = target.clock.now();
  };
  const [first, ...rest] = order;
  if (first !== undefined) await hold(first);
  const work = background(target.clock, async (pause) => {
    for (const node of rest) if (await pause(stepMs)) await hold(node);
  });
  return {
    done: { nodes: order, back, stepMs },
    async observe() {
      await work.stop();
      const edges = target.nodes.flatMap((from) =>
        target.nodes.filter((to) => to !== from && (held.has(from) || held.has(to))).map((to): Edge => [from, to]),
      );
      return observeSilence(target, edges, at, clogLabels);
    },
    async undo() {
      try {
        await work.stop();
      } finally {
        for (const [i, node] of back.entries()) {
          const release = held.get(node);
          if (release === undefined) continue;
          if (i > 0) await target.clock.sleep(stepMs);
          await release();
        }
      }
      return undefined;
    },
  };
}
