/**
 * Gathers a night's evidence. It checks the fix of each earlier failure, tries the known ones at an earlier commit, and
 * measures the rate of each new one, as `keep` does.
 */

import { isDeepStrictEqual } from 'node:util';
import { withoutPlace } from '../../../core/cause.ts';
import { messageOf } from '../../../core/errors.ts';
import { isSameFailure, withoutCause } from '../../../core/subclass.ts';
import { systemUnderTestOf } from '../../../runner/resolve/extensions.ts';
import type { Acceptance } from '../../../store/acceptance.ts';
import { differentSettings, isSameCode, lastSeenIn, type Revision } from '../../../store/nights.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { checkFix, type FixCheck } from '../fixes/check-fix.ts';
import { describeRate, ratesOf } from '../fixes/failure-rate.ts';
import { defaultMeasureMs, measureFailure } from '../fixes/measure.ts';
import { threadCpuMs } from '../shrink/shrink-listed.ts';
import { variations } from './baseline.ts';
import { compareWithBaseline, whereFailsAs, type CompareOptions } from './compare.ts';
import { planOfSchedule, plansOfSchedule, scheduleOf, withoutOriginal } from './schedules.ts';
import {
  acceptedReason,
  addEvidence,
  addOccurrence,
  isTrackedAs,
  nextNumber,
  nightsLimits,
  scheduleBytes,
  type FailureState,
  type Occurrence,
} from './tracking.ts';

interface CheckOptions extends CompareOptions {
  readonly revision: Revision;
  readonly accept: readonly Acceptance[];
}

/** How many further failures the check of one fix may find. */
const otherFailuresMax = 3;

/**
 * Updates `states`, and adds the failures that only the checks have found. `budgetMs` is the CPU time for all failures
 * together. An error affects only its own failure.
 */
export async function checkFailures(
  states: FailureState[],
  budgetMs: number,
  options: Omit<CheckOptions, 'leftMs'>,
): Promise<void> {
  const usedMs = (): number => threadCpuMs() + options.baselines.cpuMs();
  const endMs = usedMs() + budgetMs;
  const runEach = async (all: readonly FailureState[], action: typeof check, reserved = () => 0): Promise<void> => {
    for (const [index, state] of all.entries()) {
      if (options.signal.aborted) return;
      const untilMs = usedMs() + (endMs - usedMs()) / (all.length - index + reserved());
      // Without time, a comparison still has to say whether one was needed.
      if (untilMs <= usedMs() && action !== compare)
        addEvidence(state, 'there was no time for its schedule: raise --check-budget');
      else
        await action(state, { ...options, leftMs: () => untilMs - usedMs() }, states).catch((thrown: unknown) => {
          addEvidence(state, `its schedule can't be run: ${messageOf(thrown)}`);
          // Tonight's run takes its place.
          if (state.occurrences.length > 0) state.tracked = { ...state.tracked, schedule: undefined };
        });
    }
  };
  const present = (): readonly FailureState[] => states.filter(({ occurrences }) => occurrences.length > 0);
  const unmeasured = (): readonly FailureState[] =>
    present().filter(({ tracked }) => tracked.schedule?.['measured'] === undefined);
  /** Those that would leave the night green because of their names. */
  const matched = (): readonly FailureState[] =>
    present().filter(
      (state) => state.was === 'open' || (state.was !== 'fixed' && acceptedReason(state, options.accept) !== undefined),
    );
  const earlier = states.filter(({ was, occurrences }) => was !== 'unknown' || occurrences.length === 0);
  const fixed = earlier.filter(({ was, occurrences }) => was === 'fixed' && occurrences.length === 0);
  await runEach(
    earlier.filter((state) => !fixed.includes(state)),
    check,
    () => unmeasured().length + matched().length,
  );
  await runEach(matched(), compare, () => unmeasured().length);
  const first = unmeasured();
  await runEach(first, measure);
  // Fixed failures accumulate, so they get only the time that is left.
  await runEach(fixed.toReversed(), check);
  await runEach(
    unmeasured().filter((state) => !first.includes(state)),
    measure,
  );
}

const compare: typeof check = (state, options, states) =>
  compareWithBaseline(state, options, states).catch((thrown: unknown) => {
    state.isMatchedByName = true;
    addEvidence(state, `matched only by name: ${messageOf(thrown)}`);
  });

/** `plan` has its failure as `found`. */
export const occurrenceIn = (plan: RunPlan): Occurrence => ({
  ...(plan.found ?? { failure: '', reason: '' }),
  runs: 0,
  plan: () => Promise.resolve(plan),
});

async function check(state: FailureState, options: CheckOptions, states: FailureState[]): Promise<void> {
  const { requested, before, revision } = options;
  const { id, failure, schedule } = state.tracked;
  const hasOccurred = state.occurrences.length > 0;
  const lastSeen = lastSeenIn(before.nights, id);
  const isUnchanged = lastSeen !== undefined && isSameCode(lastSeen, revision);
  if (hasOccurred && (isUnchanged || schedule?.['measured'] === undefined)) return;
  if (schedule === undefined) {
    addEvidence(state, "it has no stored schedule, so a fix can't be checked");
    return;
  }
  options.onProgress(`checking whether "${failure}" is fixed`);
  const isAmbiguous = states.some(
    ({ tracked, occurrences }) => occurrences.length > 0 && isSameFailure(tracked.failure, failure),
  );
  const results: FixCheck[] = [];
  for (const plan of await plansOfSchedule(schedule, requested)) {
    const current = scheduleOf(plan, requested);
    const hasOtherSettings = !isDeepStrictEqual(current['settings'], schedule['settings']);
    // A class that names the former setting can't recur, so more variations would show nothing.
    const isRenamed = ({ tracked }: FailureState): boolean =>
      hasOtherSettings && !hasOccurred && withoutCause(tracked.failure) === withoutCause(failure);
    const { result, successors } = await checkAmongOthers(
      isAmbiguous ? withoutOriginal(plan) : plan,
      failure,
      states,
      options,
      isRenamed,
    );
    if (result.failing !== null && isTrackedAs(result.failing.found, failure)) {
      // The commits of its range don't know the new settings.
      state.tracked = { ...state.tracked, schedule: current, ...(hasOtherSettings && { range: undefined }) };
      state.recurrence = { ...occurrenceIn(result.failing), failure };
      if (hasOccurred) return;
      state.occurrences.push(state.recurrence);
      addEvidence(
        state,
        `the search missed it, but its schedule ${state.was === 'fixed' ? 'fails again' : 'still fails'}`,
      );
      return;
    }
    if (!hasOccurred && !isUnchanged)
      for (const successor of successors) if (await rename(state, successor, hasOtherSettings, options)) return;
    // The variations that pass may be just those that passed with the bug, too.
    results.push(successors.length > 0 ? { ...result, valid: 'unknown' } : result);
  }
  const result = results.find(({ valid }) => valid !== true) ?? results[0];
  if (result === undefined) return;
  // Another setting may only hide the bug.
  const changed = lastSeen === undefined ? [] : differentSettings(lastSeen, revision);
  if (result.valid === true && changed.length > 0) {
    if (!hasOccurred)
      addEvidence(state, `${result.passed} variations passed, but with another value of ${changed.join(', ')}`);
  } else if (result.valid === true && result.evidence !== null && !isUnchanged) {
    state.hasPassedCheck = true;
    addEvidence(state, `${result.passed} variations passed; with the bug, ${describeRate(result.evidence.rate)}`);
    const others = new Set(state.occurrences.splice(0).map((one) => addOccurrence(states, one, nextNumber(before))));
    for (const other of [...others].filter(({ was }) => was === 'unknown'))
      addEvidence(other, 'the earlier schedule of this class passes, so this is another bug, or the fix is incomplete');
  } else if (!hasOccurred) addEvidence(state, whyNotFixed(result));
}

/** The schedule of `state` now has the failure `successor`. If they are one bug, `state` takes its name and its runs. */
async function rename(
  state: FailureState,
  successor: FailureState,
  hasOtherSettings: boolean,
  options: CheckOptions,
): Promise<boolean> {
  const formerName = state.tracked.failure;
  const { failure, schedule } = successor.tracked;
  const hasMoved = withoutPlace(failure) === withoutPlace(formerName);
  if (hasMoved) addEvidence(state, 'its schedule has the same crash in another place');
  else if (hasOtherSettings && withoutCause(failure) === withoutCause(formerName))
    addEvidence(state, 'its schedule fails with a renamed setting');
  else {
    // Without this evidence the successor stays new, which hides nothing.
    const where = state.was === 'fixed' ? null : await whereFailsAs(state, successor, options).catch(() => null);
    if (where === null) return false;
    addEvidence(state, `tonight's schedule fails under the former name at ${where}`);
  }
  addEvidence(state, `its class was "${formerName}"`);
  // In the commits of its range, a bisection would recognise only a moved crash.
  state.tracked = { ...state.tracked, failure, schedule, ...(!hasMoved && { range: undefined }) };
  state.occurrences = successor.occurrences.splice(0);
  state.formerName = formerName;
  return true;
}

/**
 * A variation with another failure is no evidence, and does not end the check. That failure is added to `states`. The
 * `successors` are the new failures that the schedule has about as often as it had its own. Only one that
 * `isRenamed` ends the check.
 */
async function checkAmongOthers(
  plan: RunPlan,
  failure: string,
  states: FailureState[],
  { accept, before, leftMs, signal }: CheckOptions,
  isRenamed: (successor: FailureState) => boolean,
) {
  const underTest = await systemUnderTestOf(plan);
  const runs: (readonly string[])[] = [];
  const onRun = ({ course, nodes }: RunPlan, failures: readonly string[]): void => {
    if (course.kind === plan.course.kind && nodes.length === plan.nodes.length) runs.push(failures);
  };
  const rate = ratesOf(plan).find(({ of }) => of === 'schedule');
  const isSuccessor = ({ was, tracked, occurrences }: FailureState): boolean => {
    const shows = runs.map((failures) => failures.some((one) => isSameFailure(one, tracked.failure)));
    const expected = rate === undefined ? Infinity : (runs.length * rate.failures) / rate.runs;
    // The first run is the stored schedule itself.
    return (
      was === 'unknown' && occurrences.length > 0 && (shows[0] === true || shows.filter(Boolean).length > expected / 2)
    );
  };
  for (let found = 1; ; found++) {
    // The first round also stops at a class of tonight's search that may be the new name.
    const others = states.filter((one) => found > 1 || one.was !== 'unknown' || !isRenamed(one));
    const result = await checkFix(plan, underTest, failure, {
      variations,
      budgetS: leftMs() / 1000,
      accept: [...accept, ...others.flatMap(({ occurrences }) => occurrences)],
      onRun,
      signal,
    });
    const { failing } = result;
    const isOther = failing !== null && !isTrackedAs(failing.found, failure);
    if (isOther) {
      const other = addOccurrence(states, occurrenceIn(failing), nextNumber(before));
      if (other.occurrences.length === 1) addEvidence(other, `it showed in a variation of "${failure}"`);
    }
    const successors = states.filter(isSuccessor);
    if (!isOther || found === otherFailuresMax || successors.some(isRenamed)) return { result, successors };
  }
}

function whyNotFixed({ valid, isMeasured, isOutOfTime, failing, misses, undecided, passed, tried }: FixCheck): string {
  const counts = `${passed} of ${tried} variations passed`;
  if (failing !== null) return `${counts}, but other failures may hide it`;
  if (!isMeasured) return `${counts}, but its failure rate was never measured`;
  if (valid === true) return `${counts}, but the code has not changed`;
  const why = isOutOfTime ? 'raise --check-budget' : (misses[0] ?? undecided[0] ?? 'other failures may hide it');
  return `${counts}, which does not show a fix: ${why}`;
}

async function measure(state: FailureState, { requested, leftMs, signal, onProgress }: CheckOptions): Promise<void> {
  const [occurrence] = state.occurrences;
  if (occurrence?.plan === undefined) return;
  const { failure, reason } = occurrence;
  onProgress(`measuring how often variations of "${failure}" fail`);
  const schedule = scheduleOf({ ...(await occurrence.plan(leftMs() / 2)), found: { failure, reason } }, requested);
  if (scheduleBytes(schedule) > nightsLimits.scheduleBytes) {
    addEvidence(state, 'its schedule is too long to store: raise --shrink-budget');
    return;
  }
  // The rate has to be that of the plan which later nights restore.
  const plan = await planOfSchedule(schedule, requested);
  const underTest = await systemUnderTestOf(plan);
  const budgetMs = Math.min(leftMs(), defaultMeasureMs(plan, underTest));
  const measured = await measureFailure(plan, underTest, failure, { budgetMs, signal });
  state.tracked = { ...state.tracked, failure, schedule: scheduleOf(measured.plan, requested) };
  if (ratesOf(measured.plan).length === 0)
    addEvidence(state, `none of ${measured.runs} variations failed, so it can't be bisected or shown to be fixed yet`);
}
