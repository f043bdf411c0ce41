/** Turns a script into a schedule, and plays that schedule. */

import { UsageError } from '../../src/core/errors.ts';
import { random } from '../../src/core/random.ts';
import type { Capabilities } from '../../src/cluster/faults.ts';
import type { Generator } from '../../src/workloads/generator/generator.ts';
import { lift, sleep, type GeneratorLike } from '../../src/workloads/generator/lift.ts';
import type { NodeId } from '../../systems/protocol.ts';
import type { BoundScript, FaultKind, FaultPlan, ScheduledFault, ScriptedFault } from '../fault.ts';
import { majorityOf } from '../topology.ts';

interface ScriptOptions {
  readonly seed: number;
  readonly nodes: readonly NodeId[];
  readonly capabilities: Capabilities;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The faults of each round that fits, at the times that they have if no step takes any. */
export function scriptSchedule(
  script: string,
  { faults, lengthMs, repeats }: BoundScript,
  options: ScriptOptions,
): readonly ScheduledFault[] {
  const rounds = repeats ? Math.max(1, Math.floor((options.untilMs - options.fromMs) / lengthMs)) : 1;
  return Array.from({ length: rounds }, (_, round) =>
    faults.map((fault, index): ScheduledFault => {
      const { kind, at, order, fromMs, toMs } = fault;
      return {
        id: round * faults.length + index,
        kind: kind.name,
        plan: planOf(fault, options, round),
        atMs: options.fromMs + round * lengthMs + fromMs,
        forMs: toMs - fromMs,
        step: { script, round, order, ...(at && { at }) },
      };
    }),
  ).flat();
}

function planOf({ kind, at, order }: ScriptedFault, { seed, nodes, capabilities }: ScriptOptions, round: number) {
  const prng = random(seed, 'script', round, order[0]);
  const all = kind.shapes(nodes, capabilities);
  // Nothing would keep such damage within the system's budget.
  const shapes = all.filter((shape) => kind.damaging?.includes(shape) !== true);
  if (shapes.length === 0)
    throw new UsageError(`a script can't have the fault ${kind.name}, which damages data for good`);
  const plan = kind.draw(prng, nodes, at === undefined ? prng.pick(shapes) : 'one');
  // An action is otherwise interrupted by a fault that the script does not have.
  return 'isStruck' in plan ? { ...plan, isStruck: false } : plan;
}

/** The plan for exactly these nodes. */
export function aimedAt(
  nodes: readonly NodeId[],
  kind: FaultKind,
  plan: FaultPlan,
  { nodes: all, capabilities }: Pick<ScriptOptions, 'nodes' | 'capabilities'>,
): FaultPlan {
  const size = nodes.length === all.length ? 'all' : nodes.length >= majorityOf(all.length) ? 'majority' : 'minority';
  const shape = nodes.length > 1 && kind.shapes(all, capabilities).includes(size) ? size : 'one';
  const others = all.filter((node) => !nodes.includes(node));
  return 'groups' in plan ? { ...plan, shape, groups: [nodes, others] } : { ...plan, shape, nodes };
}

/**
 * Each wait counts from the end of the step before it, since a measurement or a restart takes time. So later rounds fall
 * behind their times, and one that could not end by `untilMs` is left out.
 */
export function playScript(schedule: readonly ScheduledFault[], untilMs: number): Generator {
  const rounds = [...Map.groupBy(schedule, ({ step }) => step?.round).values()].map((faults) =>
    faults
      .flatMap(({ id, kind, atMs, forMs, step }) => [
        { position: step?.order[0] ?? 0, atMs, template: { f: `start-${kind}`, value: { id } } },
        { position: step?.order[1] ?? 0, atMs: atMs + forMs, template: { f: `stop-${kind}`, value: { id } } },
      ])
      .sort((a, b) => a.position - b.position),
  );
  return lift(({ time }, round) => {
    const events = rounds[round];
    const nowMs = time / 1e6;
    const fromMs = rounds[round - 1]?.at(-1)?.atMs ?? nowMs;
    if (events === undefined || (round > 0 && nowMs + (events.at(-1)?.atMs ?? 0) - fromMs > untilMs)) return null;
    return events.flatMap(({ atMs, template }, i): GeneratorLike[] => {
      const waitMs = atMs - (events[i - 1]?.atMs ?? fromMs);
      return waitMs > 0 ? [sleep(waitMs / 1000), template] : [template];
    });
  });
}
