/**
 * Variations of a plan that once failed. Any change to a program moves its steps and its timing, so the stored plan may
 * pass although the bug is still there.
 */

import type { Trouble, FaultRecord, Troubles } from '../../../../nemesis/target/primitive-faults.ts';
import { commandsOfRun, type TestSuite } from '../../../definitions/test-suite.ts';
import { random, type Random } from '../../../core/random.ts';
import { pairs } from '../../../history/pairs.ts';
import type { Outcome } from '../../../runner/execute/outcome.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { isListed, momentsOf, moved, withSchedule, withPauses, type ListedPlan } from '../../shrink/edits.ts';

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
  return faults.toSorted((a, b) => a.atMs - b.atMs).filter((primitive) => 'step' in primitive);
}

/** The plan with its holds at these steps, and without their names. */
function holdingAt(plan: ListedPlan, steps: readonly number[]): ListedPlan {
  const holds: readonly Trouble[] = holdsIn(plan.course.faults);
  const faults = plan.course.faults.map((fault): FaultRecord => {
    const { atMs, untilMs } = fault;
    const step = steps[holds.indexOf(fault)];
    return step === undefined ? fault : { kind: 'hold', step, atMs, untilMs };
  });
  return withSchedule(plan, { faults });
}

/** Longer pauses would make held calls time out. */
export const pauseMaxMs = 500;

/**
 * Gives each call the time to reach its hold or its end before the next thing happens. The stored pauses were only long
 * enough for the old program.
 */
async function withRoomForCalls(plan: ListedPlan, execute: Execute): Promise<ListedPlan> {
  const undisturbed = await execute(withSchedule(plan, { faults: [] }));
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

export interface VariedHolds {
  /** With each hold at the nearest step that has its stored name. */
  readonly plan: ListedPlan;
  /** One plan for each place where the race may be now: all steps with that name, or all steps if none has it. */
  readonly placements: readonly ListedPlan[];
  readonly holds: readonly MovedHold[];
}

/** No check could afford more. */
const placementsMax = 1000;

/**
 * Tries each hold at every step of its call, with longer pauses and with the stored ones. Meanwhile the other holds are at
 * the steps that have their stored names, as far as those are known. There are no placements if they would be too many.
 */
export async function varyHolds(plan: ListedPlan, execute: Execute): Promise<VariedHolds> {
  const stored = holdsIn(plan.course.faults);
  const steps = stored.map(({ step }) => step);
  const holds: MovedHold[] = [];
  let placements: readonly (readonly number[])[] = [[]];
  const roomy = await withRoomForCalls(plan, execute);
  for (const [index, { before, step: was }] of stored.entries()) {
    const { names, isComplete } = await atEveryStep(roomy, steps, index, execute);
    const alike = [...names].filter(
      ([, name]) => before !== undefined && withoutValues(name) === withoutValues(before),
    );
    const places = alike.length > 0 ? alike.map(([step]) => step) : names.size > 0 ? [...names.keys()] : [was];
    const isAffordable = placements.length * places.length <= placementsMax;
    placements = isAffordable ? placements.flatMap((earlier) => places.map((step) => [...earlier, step])) : [];
    if (before === undefined) continue;
    const is = (alike.find(([, name]) => name === before) ?? alike[0])?.[0] ?? null;
    if (is !== null || isComplete) holds.push({ before, was, is });
    steps[index] = is ?? was;
  }
  for (const timed of [roomy, plan]) for (const index of steps.keys()) await atEveryStep(timed, steps, index, execute);
  return { plan: holdingAt(plan, steps), placements: placements.map((each) => holdingAt(plan, each)), holds };
}

/** The failure may come from a race in the start, which therefore gets another seed too. */
const reseeded = (plan: RunPlan, by: number): RunPlan => ({
  ...plan,
  seed: plan.seed + by,
  ...(plan.startSeed !== undefined && { startSeed: plan.startSeed + by }),
});

/**
 * Variation `number`, from 1. Listed plans take turns: another seed; pauses of half to twice their length; both. With its
 * own seed, a cluster mostly elects the leader that the faults were aimed at.
 */
function randomVariation(plan: RunPlan, number: number): RunPlan {
  const seed = plan.seed + number;
  if (!isListed(plan) || plan.progress !== null || momentsOf(plan).length === 0 || number % 3 === 1)
    return reseeded(plan, number);
  const prng = random(seed, 'variation');
  return { ...withPauses(plan, (ms) => ms * 2 ** (2 * prng.next() - 1)), seed: number % 3 === 2 ? plan.seed : seed };
}

/** A seed also selects among the commands of test templates, and others could not show the failure. */
function* withSameCommands(
  plan: RunPlan,
  vary: (number: number) => RunPlan,
  count: number,
  suite?: TestSuite,
): Generator<RunPlan, void> {
  const commandsOf = ({ seed }: RunPlan): string => JSON.stringify(suite ? commandsOfRun(suite, seed) : []);
  for (let number = 1, left = count; left > 0; number++) {
    const variation = vary(number);
    if (commandsOf(variation) !== commandsOf(plan)) continue;
    left--;
    yield variation;
  }
}

/** These stay close to the stored run, which helps to find a failure again, but says nothing if they pass. */
export const randomVariations = (plan: RunPlan, count: number, suite?: TestSuite): Iterable<RunPlan> =>
  withSameCommands(plan, (number) => randomVariation(plan, number), count, suite);

/** More would change which timeouts expire, and could ask too much of a correct system's recovery. */
const shiftMaxMs = 500;

/** Each pause gets half to twice its length. Those of the liveness phase stay, since they are part of its check. */
function withShiftedTimes(plan: ListedPlan, prng: Random): ListedPlan {
  const { progress, simulator } = plan;
  const { untilMs = null } = simulator.buggify ?? {};
  const fromMs = progress?.fromMs ?? Infinity;
  const moments = new Set([...momentsOf(plan), progress?.fromMs ?? 0, untilMs ?? 0]);
  const times = new Map<number, number>();
  let [previousMs, shiftMs] = [0, 0];
  for (const atMs of [...moments].sort((a, b) => a - b)) {
    const changeMs = (atMs - previousMs) * (2 ** (2 * prng.next() - 1) - 1);
    if (atMs <= fromMs) shiftMs += Math.max(-shiftMaxMs, Math.min(shiftMaxMs, changeMs));
    times.set(atMs, Math.round((atMs + shiftMs) * 1e6) / 1e6);
    previousMs = atMs;
  }
  return withTimes(plan, (atMs) => times.get(atMs) ?? atMs);
}

/** Like `moved`, and the liveness phase moves too. */
export function withTimes(plan: ListedPlan, timeOf: (atMs: number) => number): ListedPlan {
  const { progress, simulator } = plan;
  const { untilMs = null } = simulator.buggify ?? {};
  return {
    ...moved(plan, timeOf),
    progress: progress && { ...progress, fromMs: Math.round(timeOf(progress.fromMs) * 1e6) / 1e6 },
    ...(untilMs !== null && {
      simulator: { ...simulator, buggify: { ...simulator.buggify, untilMs: timeOf(untilMs) } },
    }),
  };
}

/** An edit renumbers source lines, so each stall selects its lines again. */
function withOtherLines(plan: ListedPlan, prng: Random): ListedPlan {
  const redrawn = (primitive: FaultRecord): FaultRecord => {
    if (primitive.kind !== 'stall') return primitive;
    const { lines: _, ...anywhere } = primitive;
    return { ...anywhere, seed: prng.int(2 ** 31) };
  };
  return withSchedule(plan, { faults: plan.course.faults.map(redrawn) });
}

/** A check has other seeds than the measurement, and than the runs of a campaign. */
const firstSeeds = { measure: 1_000_000_000, check: 1_100_000_000 } as const;

/**
 * Independent variations that keep nothing of the stored run that an edit would change. Each has its own seed from the
 * start of the nodes on, so all latencies, thread switches and elections differ, and a listed plan has other times too.
 */
export function perturbations(
  plan: RunPlan,
  use: keyof typeof firstSeeds,
  count: number,
  suite?: TestSuite,
): Generator<RunPlan, void> {
  const vary = (number: number): RunPlan => {
    const other = reseeded(plan, firstSeeds[use] + number);
    const prng = random(other.seed, 'perturbation');
    return isListed(other) ? withShiftedTimes(withOtherLines(other, prng), prng) : other;
  };
  return withSameCommands(plan, vary, count, suite);
}
