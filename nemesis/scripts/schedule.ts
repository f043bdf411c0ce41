/** Turns a script into a schedule. */

import { UsageError } from '../../src/core/errors.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';
import { random } from '../../src/core/random.ts';
import type { Capabilities } from '../../src/cluster/faults.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { BoundScript, ScheduledFault, ScriptedFault } from '../fault.ts';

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
        step: { script, round, order, ...omitUndefined({ at }) },
      };
    }),
  ).flat();
}

function planOf(fault: ScriptedFault, { seed, nodes, capabilities }: ScriptOptions, round: number) {
  const { kind, order } = fault;
  const prng = random(seed, 'script', round, order[0]);
  const all = kind.shapes(nodes, capabilities);
  // Nothing would keep such damage within the system's budget.
  const shapes = all.filter((shape) => kind.damaging?.includes(shape) !== true);
  if (shapes.length === 0)
    throw new UsageError(`a script can't have the fault ${kind.name}, which damages data for good`);
  const plan = kind.draw(prng, nodes, fault.at === undefined ? prng.pick(shapes) : 'one');
  // An action is otherwise interrupted by a fault that the script does not have.
  return 'isStruck' in plan ? { ...plan, isStruck: false } : plan;
}
