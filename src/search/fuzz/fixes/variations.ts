/**
 * Variations of a plan that once failed. Any change to a program moves its steps and its timing, so the stored plan may
 * pass although the bug is still there.
 */

import type { AnyTrouble, FaultRecord, Troubles } from '../../../../nemesis/target/troubles.ts';
import { commandsOfRun, type TestSuite } from '../../../../systems/test-suite.ts';
import { random } from '../../../core/random.ts';
import { pairs } from '../../../history/pairs.ts';
import type { Outcome } from '../../../runner/execute-plan.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { isListed, momentsOf, withCourse, withPauses, type ListedPlan } from '../../shrink/edits.ts';

type Hold = Troubles['hold'];

/** What variations need of a run; null if there is no more time. It must be traced, so that its holds have names. */
type Execute = (plan: RunPlan) => Promise<Pick<Outcome, 'history' | 'injected'> | null>;

export interface MovedHold {
  /** What the hold stopped in the failing run. */
  readonly before: string;
  /** The number of that step then. */
  readonly was: number;
  /** Its number now; null if the call has no such step. */
  readonly is: number | null;
}

/** In the order in which they begin. */
export function holdsIn(faults: readonly FaultRecord[]): readonly Hold[] {
  const troubles: readonly AnyTrouble[] = faults.toSorted((a, b) => a.atMs - b.atMs);
  return troubles.filter((trouble) => 'step' in trouble);
}

/** The plan with its holds at these steps, and without their names. */
function holdingAt(plan: ListedPlan, steps: readonly number[]): ListedPlan {
  const holds: readonly AnyTrouble[] = holdsIn(plan.course.faults);
  const faults = plan.course.faults.map((fault) => {
    const { kind, atMs, untilMs } = fault;
    const step = steps[holds.indexOf(fault)];
    return step === undefined ? fault : ({ kind, step, atMs, untilMs } as unknown as FaultRecord);
  });
  return withCourse(plan, { faults });
}

/** Longer pauses would make held calls time out. */
const pauseMaxMs = 500;

/**
 * Gives each call the time to reach its hold or its end before the next thing happens. The stored pauses were only long
 * enough for the old program.
 */
async function withRoomForCalls(plan: ListedPlan, execute: Execute): Promise<ListedPlan> {
  const undisturbed = await execute(withCourse(plan, { faults: [] }));
  const longestNs = pairs(undisturbed?.history ?? []).reduce(
    (longest, { invocation, completion }) => Math.max(longest, (completion?.time ?? 0) - invocation.time),
    0,
  );
  const roomMs = Math.min(pauseMaxMs, Math.ceil((2 * longestNs) / 1e6));
  return withPauses(plan, (ms) => Math.max(ms, roomMs));
}

/** Runs the plan with one hold at each step of its call, nearest first. Returns the names of the steps in that order. */
async function atEveryStep(plan: ListedPlan, steps: readonly number[], index: number, execute: Execute) {
  const names = new Map<number, string>();
  const first = steps[index] ?? 1;
  let unreached = Infinity;
  for (let distance = 0; distance < first || first + distance < unreached; distance++) {
    for (const step of new Set([first + distance, first - distance])) {
      if (step < 1 || step >= unreached) continue;
      const outcome = await execute(holdingAt(plan, steps.with(index, step)));
      if (outcome === null) return { names, isComplete: false };
      const name = holdsIn(outcome.injected())[index]?.before;
      if (name === undefined) unreached = step;
      else names.set(step, name);
    }
  }
  return { names, isComplete: true };
}

/** Ids and times in a message differ between runs. */
const withoutValues = (name: string): string => name.replaceAll(/[\w-]*\d[\w-]*/g, '#');

/**
 * Tries each hold at every step of its call, with longer pauses and with the stored ones. Meanwhile the other holds are at
 * the steps that have their stored names, as far as those are known. Returns the plan with all holds at those steps.
 */
export async function varyHolds(
  plan: ListedPlan,
  execute: Execute,
): Promise<{ readonly plan: ListedPlan; readonly holds: readonly MovedHold[] }> {
  const stored = holdsIn(plan.course.faults);
  const steps = stored.map(({ step }) => step);
  const holds: MovedHold[] = [];
  const roomy = await withRoomForCalls(plan, execute);
  for (const [index, { before, step: was }] of stored.entries()) {
    const { names, isComplete } = await atEveryStep(roomy, steps, index, execute);
    if (before === undefined) continue;
    const alike = [...names].filter(([, name]) => withoutValues(name) === withoutValues(before));
    const is = (alike.find(([, name]) => name === before) ?? alike[0])?.[0] ?? null;
    if (is !== null || isComplete) holds.push({ before, was, is });
    steps[index] = is ?? was;
  }
  for (const timed of [roomy, plan]) for (const index of steps.keys()) await atEveryStep(timed, steps, index, execute);
  return { plan: holdingAt(plan, steps), holds };
}

/**
 * Variation `number`, from 1. Listed plans take turns: another seed; pauses of half to twice their length; both. With its
 * own seed, a cluster mostly elects the leader that the faults were aimed at.
 */
function randomVariation(plan: RunPlan, number: number): RunPlan {
  const seed = plan.seed + number;
  if (!isListed(plan) || plan.progress !== null || momentsOf(plan).length === 0 || number % 3 === 1)
    // The failure may come from a race in the start.
    return { ...plan, seed, ...(plan.startSeed !== undefined && { startSeed: plan.startSeed + number }) };
  const prng = random(seed, 'variation');
  return { ...withPauses(plan, (ms) => ms * 2 ** (2 * prng.next() - 1)), seed: number % 3 === 2 ? plan.seed : seed };
}

/** A seed also selects among the commands of test templates, and others could not show the failure. */
export function* randomVariations(plan: RunPlan, count: number, suite?: TestSuite): Generator<RunPlan> {
  const commandsOf = ({ seed }: RunPlan): string => JSON.stringify(suite ? commandsOfRun(suite, seed) : []);
  for (let number = 1, left = count; left > 0; number++) {
    const variation = randomVariation(plan, number);
    if (commandsOf(variation) !== commandsOf(plan)) continue;
    left--;
    yield variation;
  }
}
