/** Plans that repeat one trial of a run after a fresh start. */

import type { FaultRecord } from '../../../../nemesis/target/primitive-faults.ts';
import type { ListedSchedule, RunPlan } from '../../../store/plan.ts';
import { startMs, type Trial } from './calls.ts';

/** The first call comes after this time, as in every run. */
const leadMs = 1000;
/** A hold begins this long before its call. */
const earlyMs = 1;
/** How long an added hold outlasts the calls that overtake it. */
const holdMs = 100;
/** Opening a connection or preparing a statement adds steps, in pairs of a request and its reply. */
const stepShifts = [2, 4, -2];
const addedSteps = [3, 5, 7, 9];

const rounded = (ms: number): number => Math.round(ms * 1e6) / 1e6;

/**
 * First the trial as it was. A service that has just started has fewer connections, so its calls have other steps and
 * other timing: the further plans hold the first of the racing calls elsewhere. `plan` is the listed plan of the run.
 */
export function isolatedPlans(plan: RunPlan, trial: Trial): readonly RunPlan[] {
  const { found: _, ...base } = plan;
  const listed = plan.course as ListedSchedule;
  const [fromMs, toMs] = [Math.min(...trial.calls.map(startMs)), Math.max(...trial.calls.map(startMs))];
  const numbers = new Set(trial.calls.map(startMs));
  const schedule = {
    operations: listed.operations.filter(({ key, atMs }) => key === trial.key && numbers.has(atMs)),
    faults: listed.faults.filter(({ atMs, untilMs }) => (untilMs ?? Infinity) >= fromMs && atMs <= toMs),
  };
  const planOf = ({ operations, faults }: typeof schedule, laterMs = (_atMs: number): number => 0): RunPlan => {
    const moved = (atMs: number): number => rounded(Math.max(0, atMs - Math.floor(fromMs) + leadMs + laterMs(atMs)));
    return {
      ...base,
      progress: null,
      course: {
        kind: 'listed',
        operations: operations.map((one) => ({ ...one, atMs: moved(one.atMs) })),
        faults: faults.map((one) => ({
          ...one,
          atMs: moved(one.atMs),
          untilMs: one.untilMs === null ? null : moved(one.untilMs),
        })),
        healMs: [],
      },
    };
  };
  const hold = schedule.faults.find((fault) => 'step' in fault);
  if (hold !== undefined) {
    const steps = stepShifts.map((shift) => hold.step + shift).filter((step) => step > 0);
    const faultsWith = (step: number) => schedule.faults.map((fault) => (fault === hold ? { ...hold, step } : fault));
    return [planOf(schedule), ...steps.map((step) => planOf({ ...schedule, faults: faultsWith(step) }))];
  }
  const racing = trial.calls.filter(({ isRacing }) => isRacing);
  const [first] = racing;
  if (first === undefined || schedule.faults.length > 0) return [planOf(schedule)];
  const [atMs, lastMs] = [startMs(first), Math.max(...racing.map(({ endMs }) => endMs))];
  const firstRecord = schedule.operations.find((one) => one.atMs === atMs);
  const operations = schedule.operations.map((one) => (one === firstRecord ? { ...one, atMs: atMs - earlyMs } : one));
  // The rivals wait until the first call is held, and the later calls until it has ended.
  const durationMs = lastMs - atMs + holdMs;
  const laterMs = (ms: number): number => (ms < atMs ? 0 : ms <= lastMs ? durationMs : 3 * durationMs);
  const added = (step: number): FaultRecord => ({ kind: 'hold', step, atMs: atMs - 2 * earlyMs, untilMs: lastMs });
  return [planOf(schedule), ...addedSteps.map((step) => planOf({ operations, faults: [added(step)] }, laterMs))];
}

/** One of the `isolatedPlans`, with only the faults that reorder calls. Null if that leaves no race, or removes nothing. */
export function withoutFaults(plan: RunPlan, { calls }: Trial): RunPlan | null {
  const schedule = plan.course as ListedSchedule;
  const faults = schedule.faults.filter(({ kind }) => kind === 'hold' || kind === 'stall');
  const hasOverlap = calls.some((call, i) => (calls[i + 1]?.invocation.index ?? Infinity) < call.end);
  return hasOverlap && faults.length < schedule.faults.length ? { ...plan, course: { ...schedule, faults } } : null;
}
