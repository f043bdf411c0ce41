/** Plays a schedule whose faults were drawn before the run, or written as a script. */

import type { Pause } from './background.ts';
import type { ScheduledFault } from './fault.ts';
import type { Injected, Nemesis } from './nemesis.ts';

export interface TimedOptions {
  /** The time since the schedule's start. */
  readonly nowMs: () => number;
  /** No step follows once it resolves to false. Healing ends the faults that are then in force. */
  readonly pause: Pause;
  /** A script begins no round that would outlast this time. */
  readonly untilMs: number;
}

/** The start or the end of a fault. */
interface Step {
  readonly atMs: number;
  /** Its place in a round of a script. */
  readonly position: number;
  readonly perform: () => Promise<unknown>;
}

/** Resolves when the last fault has ended. */
export async function playSchedule(
  nemesis: Nemesis,
  schedule: readonly ScheduledFault[],
  options: TimedOptions,
): Promise<void> {
  const { timed = [], scripted = [] } = Object.groupBy(schedule, ({ step }) => (step ? 'scripted' : 'timed'));
  await Promise.all([playTimed(nemesis, timed, options), playScript(nemesis, scripted, options)]);
}

/** Each step comes at its time, or as soon as the one before has ended. */
async function playTimed(nemesis: Nemesis, faults: readonly ScheduledFault[], { nowMs, pause }: TimedOptions) {
  for (const { atMs, perform } of stepsOf(nemesis, faults).sort((a, b) => a.atMs - b.atMs)) {
    if (!(await pause(atMs - nowMs()))) return;
    await perform();
  }
}

/** Each wait counts from the end of the step before it, since a measurement or a restart takes time. So later rounds fall behind. */
async function playScript(
  nemesis: Nemesis,
  faults: readonly ScheduledFault[],
  { nowMs, pause, untilMs }: TimedOptions,
) {
  let plannedMs = nowMs();
  for (const [i, round] of [...Map.groupBy(faults, ({ step }) => step?.round).values()].entries()) {
    const steps = stepsOf(nemesis, round).sort((a, b) => a.position - b.position);
    if (i > 0 && nowMs() + (steps.at(-1)?.atMs ?? 0) - plannedMs > untilMs) return;
    for (const { atMs, perform } of steps) {
      if (!(await pause(atMs - plannedMs))) return;
      plannedMs = atMs;
      await perform();
    }
  }
}

const stepsOf = (nemesis: Nemesis, faults: readonly ScheduledFault[]): Step[] =>
  faults.flatMap((fault) => {
    const { atMs, forMs, step } = fault;
    let injected: Injected | undefined;
    return [
      { atMs, position: step?.order[0] ?? 0, perform: async () => (injected = await nemesis.inject(fault)) },
      { atMs: atMs + forMs, position: step?.order[1] ?? 0, perform: async () => injected?.end() },
    ];
  });
