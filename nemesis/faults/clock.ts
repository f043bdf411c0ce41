/**
 * Clock faults: a node's wall clock jumps, runs fast or slow, or flips between two times. Or its monotonic clock and timers
 * run fast or slow, as with an inexact crystal; the monotonic clock never goes back.
 */

import type { NodeId } from '../../src/definitions/protocol.ts';
import type { Random } from '../../src/core/random.ts';
import { allDone, background } from '../background.ts';
import { durationText, weigh, type Finding } from '../effects/measure.ts';
import type { ActiveFault, FaultKind, FaultPlan, NemesisTarget, Skewing } from '../fault.ts';
import { someNodes } from '../selection/group.ts';
import { endAll, holdAll, releaseAll } from '../hold.ts';
import { planNodes, planNumber, unknownShape } from '../fault-plan.ts';

const wallShapes = ['jump', 'drift', 'strobe'] as const;
const shapes = [...wallShapes, 'timers'] as const;
type Shape = (typeof shapes)[number];

/** From 100 ms to an hour, to cover timers, leases and certificates. */
const jumpsMs = [100, 250, 500, 1000, 2500, 10_000, 60_000, 600_000, 3_600_000] as const;
const rates = [0.5, 0.7, 0.85, 1.2, 1.5, 2] as const;
const timerRates = [0.7, 0.9, 0.99, 1.01, 1.1, 1.3] as const;
const strobesMs = [100, 300, 1000, 5000, 60_000] as const;

/** How far a measured skew may differ from the expected one, since the node's response takes time. */
const toleranceMs = 50;

export const clock: FaultKind = {
  name: 'clock',
  description:
    'makes wall clocks jump by up to two hours, drift, or flip between two times, and timers run fast or slow',
  colour: '#2f86a6',
  needs: ['clock', 'timers'],
  shapes: (_nodes, capabilities) => [
    ...(capabilities.clock === true ? wallShapes : []),
    ...(capabilities.timers === true ? (['timers'] as const) : []),
  ],
  draw,
  apply(plan, target) {
    const nodes = planNodes(plan, 'nodes', target.nodes);
    switch (plan.shape as Shape) {
      case 'jump': {
        const offsetMs = planNumber(plan, 'offsetMs');
        return steady(nodes, { offsetMs, rate: 1 }, target);
      }
      case 'drift':
        return steady(nodes, { offsetMs: 0, rate: planNumber(plan, 'rate') }, target);
      case 'strobe':
        return strobe(nodes, plan, target);
      case 'timers':
        return timers(nodes, planNumber(plan, 'rate'), target);
      default:
        throw unknownShape('clock', plan, shapes);
    }
  },
};

/**
 * `clock` for a system with `maxClockSkewMs`. The target enforces that bound. This asks for no more than the target allows,
 * so that the history has the real offsets.
 */
export function boundedClock(maxSkewMs: number): FaultKind {
  // A drift has no bound, and the two times of a smaller strobe can't be told apart.
  const omitted = maxSkewMs / 2 < 2 * toleranceMs ? ['drift', 'strobe'] : ['drift'];
  return {
    ...clock,
    shapes: (nodes, capabilities) => clock.shapes(nodes, capabilities).filter((shape) => !omitted.includes(shape)),
    apply(plan, target) {
      if (plan.shape === 'timers') return clock.apply(plan, target);
      // Offsets add up, so a clock has one fault at a time.
      const nodes = planNodes(plan, 'nodes', target.nodes).filter((node) => !target.isSkewed(node));
      if (nodes.length === 0) return steady(nodes, { offsetMs: 0, rate: 1 }, target);
      // A plan that was stored before the definition had its bound may have any shape.
      const expectedMs =
        plan.shape === 'drift' ? Math.sign(planNumber(plan, 'rate') - 1) * maxSkewMs : planNumber(plan, 'offsetMs');
      const offsetMs = Math.sign(expectedMs) * Math.min(Math.abs(expectedMs), maxSkewMs / 2);
      return clock.apply(
        { ...plan, shape: omitted.includes(plan.shape) ? 'jump' : plan.shape, nodes, offsetMs },
        target,
      );
    },
  };
}

function draw(random: Random, all: readonly NodeId[], shape: string): FaultPlan {
  const nodes = someNodes(random, all, 1 + random.int(all.length));
  const sign = random.pick([-1, 1]);
  switch (shape as Shape) {
    case 'jump':
      return { shape, nodes, offsetMs: sign * random.pick(jumpsMs) };
    case 'drift':
      return { shape, nodes, rate: random.pick(rates) };
    case 'strobe':
      return { shape, nodes, offsetMs: sign * random.pick(strobesMs), periodMs: 5 + random.int(30) };
    case 'timers':
      return { shape, nodes, rate: random.pick(timerRates) };
    default:
      throw unknownShape('clock', { shape }, shapes);
  }
}

interface Skewed extends Skewing {
  readonly node: NodeId;
}

const skewAll = (nodes: readonly NodeId[], skew: { offsetMs: number; rate: number }, target: NemesisTarget) =>
  holdAll(nodes, async (node): Promise<Skewed> => ({ node, ...(await target.addSkew(node, skew)) }));

/** A jump or a drift. */
async function steady(
  nodes: readonly NodeId[],
  skew: { offsetMs: number; rate: number },
  target: NemesisTarget,
): Promise<ActiveFault> {
  const skewed = await skewAll(nodes, skew, target);
  return {
    done: { nodes, ...skew },
    async observe() {
      // A drift can be measured once it has grown beyond the tolerance.
      const grownMs = (skew.rate - 1) * 1000;
      const share = skewed[0]?.shareMs() ?? 0;
      if (grownMs !== 0 && Math.abs(share) < 3 * toleranceMs) {
        await target.clock.sleep((1000 * (3 * toleranceMs - Math.abs(share))) / Math.abs(grownMs));
      }
      const findings = await Promise.all(skewed.map(({ node }) => findSkew(target, node)));
      return weigh(findings.map((finding, i) => ({ subject: nodes[i] ?? '', finding })));
    },
    async undo() {
      await releaseAll(skewed);
      return undefined;
    },
  };
}

/** Compares the node's measured skew with the sum of all clock faults on it. */
async function findSkew(target: NemesisTarget, node: NodeId): Promise<Finding> {
  let finding = noResponse;
  for (let i = 0; i < 20; i++) {
    const before = target.skewChanges(node);
    const reading = await readSkew(target, node);
    if (reading === null) return noResponse;
    if (target.skewChanges(node) === before) {
      const { expectedMs, measuredMs, slackMs } = reading;
      return Math.abs(measuredMs - expectedMs) <= slackMs
        ? { effect: 'observed', detail: `was off by ${durationText(measuredMs)} as asked` }
        : {
            effect: 'absent',
            detail: `was off by ${durationText(measuredMs)}, expected ${durationText(expectedMs)}`,
          };
    }
    // Another fault set the clock in the meantime: the reading may be from before or after that.
    finding = { effect: 'unknown', detail: 'had its clock changed by another fault during every reading' };
    await target.clock.sleep(1 + ((i * 7) % 11));
  }
  return finding;
}

const noResponse: Finding = { effect: 'unknown', detail: 'was down or did not answer' };

interface Reading {
  readonly expectedMs: number;
  readonly measuredMs: number;
  /** The allowed measurement error: the tolerance, plus the drift during the round trip. */
  readonly slackMs: number;
}

async function readSkew(target: NemesisTarget, node: NodeId): Promise<Reading | null> {
  const { status, since } = target.state(node);
  if (status !== 'running') return null;
  const expectedMs = target.skewMs(node);
  const observation = await target.observe(node);
  const now = target.state(node);
  if (observation === null || now.status !== 'running' || now.since !== since) return null;
  const slackMs = toleranceMs + Math.abs(target.skewMs(node) - expectedMs) + target.skewSlackMs(node);
  return { expectedMs, measuredMs: observation.skewMs, slackMs };
}

/** Flips the clock between the true time and an offset. */
async function strobe(nodes: readonly NodeId[], plan: FaultPlan, target: NemesisTarget): Promise<ActiveFault> {
  const offsetMs = planNumber(plan, 'offsetMs');
  const periodMs = Math.max(1, planNumber(plan, 'periodMs'));
  const skewed = await skewAll(nodes, { offsetMs, rate: 1 }, target);
  const work = background(target.clock, async (pause) => {
    for (let off = true; await pause(periodMs);) {
      off = !off;
      await allDone(skewed.map(({ set }) => set({ offsetMs: off ? offsetMs : 0, rate: 1 })));
    }
  });
  return {
    done: { nodes, offsetMs, periodMs },
    async observe() {
      const findings = await Promise.all(skewed.map((one) => findFlips(target, one, offsetMs, periodMs)));
      return weigh(findings.map((finding, i) => ({ subject: nodes[i] ?? '', finding })));
    },
    undo: () => endAll(work, skewed),
  };
}

/**
 * Reads the clock at irregular intervals until it has shown both offsets. Any third offset means that the strobe does
 * not work.
 */
async function findFlips(
  target: NemesisTarget,
  { node, shareMs, changes }: Skewed,
  offsetMs: number,
  periodMs: number,
): Promise<Finding> {
  const readings = 40;
  const seen = { off: 0, back: 0 };
  const othersChanges = () => target.skewChanges(node) - changes();
  for (let i = 0; i < readings && (seen.off === 0 || seen.back === 0); i++) {
    const share = shareMs();
    const before = othersChanges();
    const reading = await readSkew(target, node);
    // Skip the reading if another fault set the clock meanwhile: that fault's contribution is unknown.
    if (reading !== null && othersChanges() === before) {
      const ownMs = reading.measuredMs - (reading.expectedMs - share);
      // The clock may have flipped during the reading, and `slackMs` would count that as drift. So only the tolerance
      // applies.
      if (Math.abs(ownMs - offsetMs) <= toleranceMs) seen.off++;
      else if (Math.abs(ownMs) <= toleranceMs) seen.back++;
      else
        return {
          effect: 'absent',
          detail: `was off by ${durationText(ownMs)} in a strobe of ${durationText(offsetMs)}`,
        };
    }
    await target.clock.sleep(1 + ((i * 7) % 11) * 0.1 * periodMs);
  }
  if (seen.off > 0 && seen.back > 0)
    return { effect: 'observed', detail: `flipped back and forth by ${durationText(offsetMs)}` };
  if (seen.off + seen.back === 0) return noResponse;
  const stood = seen.off > 0 ? durationText(offsetMs) : 'the true time';
  return { effect: 'absent', detail: `stayed at ${stood} in a strobe of ${durationText(offsetMs)}` };
}

/** Changes the rate of the monotonic clock and timers of some nodes. */
async function timers(nodes: readonly NodeId[], rate: number, target: NemesisTarget): Promise<ActiveFault> {
  const held = await holdAll(nodes, async (node) => ({ release: await target.addTimerRate(node, rate) }));
  let during: readonly (number | null)[] | null = null;
  return {
    done: { nodes, rate },
    async observe() {
      during = await Promise.all(nodes.map((node) => ownRate(target, node)));
      return { effect: 'unknown', detail: 'can be measured only once the fault has ended' };
    },
    async undo() {
      await releaseAll(held);
      if (during === null) return undefined;
      const after = await Promise.all(nodes.map((node) => ownRate(target, node)));
      const findings = nodes.map((_, i) => findRate(rate, during?.[i] ?? null, after[i] ?? null));
      return weigh(findings.map((finding, i) => ({ subject: nodes[i] ?? '', finding })));
    },
  };
}

/**
 * Measures the rate of the node's monotonic clock from two readings, divided by the combined rate of all faults on it.
 * Null if it can't be measured.
 */
async function ownRate(target: NemesisTarget, node: NodeId): Promise<number | null> {
  const apartMs = 50;
  const requested = target.timerRate(node);
  const read = async (): Promise<{ readonly at: number; readonly ms: number } | null> => {
    if (target.state(node).status !== 'running') return null;
    const ms = (await target.observe(node))?.monotonicMs;
    return ms === undefined ? null : { at: target.clock.now(), ms };
  };
  const first = await read();
  await target.clock.sleep(apartMs);
  const second = await read();
  if (first === null || second === null || target.timerRate(node) !== requested) return null;
  return (second.ms - first.ms) / (second.at - first.at) / requested;
}

/**
 * `during` and `after` are the node's rates with the faults divided out, so they are equal if the fault took effect.
 */
function findRate(rate: number, during: number | null, after: number | null): Finding {
  if (during === null || after === null) return noResponse;
  const ran = (rate * during) / after;
  return Math.abs(ran - rate) <= Math.abs(rate - 1) / 2
    ? { effect: 'observed', detail: `ran ${rate} times as fast as without the fault` }
    : { effect: 'absent', detail: `ran ${ran.toFixed(3)} times as fast as without the fault, expected ${rate}` };
}
