/**
 * Varies a plan at one moment of its run. The simulator keys its random choices by seed and purpose, so the run stays the
 * same up to the first changed fault. New faults begin at the moment, and the run ends soon after them.
 */

import type { ScheduledFault } from '../../../../nemesis/fault.ts';
import { deaf, edgesOf, mute } from '../../../../nemesis/topology.ts';
import type { NodeId } from '../../../definitions/protocol.ts';
import type { Random } from '../../../core/random.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { variation } from './swarm.ts';

/** When a node reached something new. */
export interface Moment {
  readonly atMs: number;
  readonly node: NodeId;
}

type Fault = Omit<ScheduledFault, 'id'>;

interface Aim extends Moment {
  readonly nodes: readonly NodeId[];
  /** The faults of the plan. */
  readonly schedule: readonly Fault[];
  readonly draw: Random;
}

/** A fault that begins this much before a moment affects what the node sends in it. */
const justMs = 0.01;
/** The gap between the last of the plan's own faults and the healing. */
const gapMs = 50;

/** Faults that aim at the node, by the bundled kind that they have. */
const aimed: Readonly<Record<string, (aim: Aim) => readonly Fault[]>> = {
  kill({ node, atMs, draw }) {
    const fromMs = atMs + justMs + draw.pick(variation.afterMs);
    return [{ kind: 'kill', plan: { shape: 'one', nodes: [node] }, atMs: fromMs, forMs: draw.pick(variation.downMs) }];
  },
  partition({ node, nodes, atMs, draw }) {
    const edges = draw.pick([edgesOf, edgesOf, deaf, mute])(node, nodes);
    const fromMs = atMs - justMs + draw.pick(variation.afterMs);
    return [{ kind: 'partition', plan: { shape: 'random', edges }, atMs: fromMs, forMs: draw.pick(variation.forMs) }];
  },
  /** What the node sends reaches only one other node, and maybe late. */
  packet({ node, nodes, atMs, draw }) {
    const [late, ...lost] = draw.shuffle(mute(node, nodes));
    const during = { kind: 'packet', atMs: atMs - justMs, forMs: draw.pick([3, ...variation.forMs]) };
    const delayMs = draw.pick(variation.delaysMs);
    return [
      { ...during, plan: { shape: 'delay-random', edges: late === undefined ? [] : [late], delayMs, jitterMs: 0 } },
      ...(lost.length === 0 ? [] : [{ ...during, plan: { shape: 'loss-random', edges: lost, loss: 1 } }]),
    ];
  },
};

/**
 * Repeats some faults of the plan, from the moment on. This is how kinds that only the system knows take part. None
 * overlaps another of its kind, since their effects might add up to more than the system tolerates.
 */
function repeated({ schedule, atMs, draw }: Aim): readonly Fault[] {
  const active = schedule.filter((fault) => fault.atMs <= atMs && atMs < fault.atMs + fault.forMs);
  const possible = schedule.filter(({ kind }) => !active.some((other) => other.kind === kind));
  const ofKinds = new Map(draw.shuffle(possible).map((fault) => [fault.kind, fault]));
  let nextMs = atMs + justMs;
  return [...ofKinds.values()].slice(0, 1 + draw.int(variation.repeatedMax)).map(({ kind, plan }) => {
    const fault = { kind, plan, atMs: nextMs, forMs: draw.pick(variation.forMs) };
    nextMs += draw.next() * fault.forMs;
    return fault;
  });
}

/**
 * `kinds` are the bundled faults that may be added although the plan has none of them. The fault budget holds as it does
 * for the plan: only nodes that it damages are damaged, and the nemesis limits kills. Null if there is no fault to add.
 */
export function varyPlan(plan: RunPlan, moment: Moment, kinds: readonly string[], draw: Random): RunPlan | null {
  const { course, progress, simulator, nodes } = plan;
  // Reactive faults ignore the times of their schedule.
  if (course.kind !== 'drawn' || course.nemesis === 'scenarios' || progress === null) return null;
  const aim = { ...moment, nodes, schedule: course.schedule, draw };
  const ways = kinds.flatMap((kind) => aimed[kind] ?? []);
  const again = ways.length === 0 || draw.next() < variation.probabilities.repeated ? repeated(aim) : [];
  const added = again.length > 0 || ways.length === 0 ? again : draw.pick(ways)(aim);
  if (added.length === 0) return null;
  const lastMs = Math.max(...added.map(({ atMs, forMs, plan }) => atMs + forMs + Number(plan['delayMs'] ?? 0)));
  const endMs = Math.ceil(lastMs + draw.pick(variation.tailsMs));
  const untilMs = again.length === 0 && draw.next() < variation.probabilities.laterFaults ? endMs - gapMs : moment.atMs;
  const kept = course.schedule
    .filter(({ atMs }) => atMs <= untilMs)
    .map((fault) => ({ ...fault, forMs: Math.min(fault.forMs, endMs - fault.atMs) }));
  const firstId = Math.max(-1, ...kept.map(({ id }) => id)) + 1;
  // `buggify` slows progress, so it must end with the faults.
  const buggify = { ...simulator.buggify, untilMs: Math.min(endMs, simulator.buggify?.untilMs ?? endMs) };
  return {
    ...plan,
    simulator: { ...simulator, buggify },
    progress: { ...progress, fromMs: endMs },
    course: { ...course, schedule: [...kept, ...added.map((fault, i) => ({ id: firstId + i, ...fault }))] },
  };
}
