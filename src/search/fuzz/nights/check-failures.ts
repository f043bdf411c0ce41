/** Gathers a night's evidence: it checks the fix of each earlier failure, and measures the rate of each new one, as `keep` does. */

import { messageOf } from '../../../core/errors.ts';
import { isSameFailure, isStoredAs } from '../../../core/subclass.ts';
import { subjectOf } from '../../../runner/resolve/extensions.ts';
import type { Acceptance } from '../../../store/acceptance.ts';
import type { CampaignAsked } from '../../../store/campaign.ts';
import { isSameCode, lastSeenIn, type Nights, type Revision } from '../../../store/nights.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { checkFix, type FixCheck } from '../fixes/check-fix.ts';
import { describeRate, ratesOf, withRates } from '../fixes/failure-rate.ts';
import { defaultMeasureMs, measureFailure } from '../fixes/measure.ts';
import { threadCpuMs } from '../shrink/shrink-listed.ts';
import { planOfSchedule, scheduleOf } from './schedules.ts';
import {
  addOccurrence,
  nextNumber,
  nightsLimits,
  scheduleBytes,
  type FailureState,
  type Occurrence,
} from './tracking.ts';

export interface CheckOptions {
  readonly asked: CampaignAsked;
  readonly before: Nights;
  readonly revision: Revision;
  readonly accept: readonly Acceptance[];
  /** CPU time for all failures together. */
  readonly budgetMs: number;
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

/** The least number for each check. A measured rate may need more. */
const variations = 20;
/** How many further failures the check of one fix may find. */
const otherFailuresMax = 3;

/** Updates `states`, and adds the failures that only the checks have found. An error affects only its own failure. */
export async function checkFailures(states: FailureState[], options: CheckOptions): Promise<void> {
  const endMs = threadCpuMs() + options.budgetMs;
  const unmeasured = (): readonly FailureState[] =>
    states.filter(({ tracked, occurrences }) => occurrences.length > 0 && tracked.schedule?.['measured'] === undefined);
  const runEach = async (all: readonly FailureState[], reserved: () => number, action: typeof check): Promise<void> => {
    for (const [index, state] of all.entries()) {
      if (options.signal.aborted) return;
      const budgetMs = (endMs - threadCpuMs()) / (all.length - index + reserved());
      if (budgetMs <= 0) addEvidence(state, 'there was no time for its schedule: raise --check-budget');
      else
        await action(state, { ...options, budgetMs }, states).catch((thrown: unknown) => {
          addEvidence(state, `its schedule can't be run: ${messageOf(thrown)}`);
          // Tonight's run takes its place.
          if (state.occurrences.length > 0) state.tracked = { ...state.tracked, schedule: undefined };
        });
    }
  };
  const earlier = states.filter(({ was }) => was !== 'unknown');
  const fixed = earlier.filter(({ was, occurrences }) => was === 'fixed' && occurrences.length === 0);
  await runEach(
    earlier.filter((state) => !fixed.includes(state)),
    () => unmeasured().length,
    check,
  );
  const first = unmeasured();
  await runEach(first, () => 0, measure);
  // Fixed failures accumulate, so they get only the time that is left.
  await runEach(fixed.toReversed(), () => 0, check);
  await runEach(
    unmeasured().filter((state) => !first.includes(state)),
    () => 0,
    measure,
  );
}

function addEvidence(state: FailureState, text: string): void {
  const { evidence } = state.tracked;
  state.tracked = { ...state.tracked, evidence: evidence === undefined ? text : `${evidence}; ${text}` };
}

/** `plan` has its failure as `found`. */
export const occurrenceIn = (plan: RunPlan): Occurrence => ({
  ...(plan.found ?? { failure: '', reason: '' }),
  runs: 0,
  plan: () => Promise.resolve(plan),
});

async function check(state: FailureState, options: CheckOptions, states: FailureState[]): Promise<void> {
  const { asked, before, revision } = options;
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
  const plan = await planOfSchedule(schedule, asked);
  // A scenario would also find the other bugs of its class.
  const isAmbiguous = states.some(
    ({ tracked, occurrences }) => occurrences.length > 0 && isSameFailure(tracked.failure, failure),
  );
  const result = await checkAmongOthers(isAmbiguous ? withoutOriginal(plan) : plan, failure, states, options);
  const { failing, valid, evidence, passed } = result;
  if (failing !== null && isStoredAs(failing.found, failure)) {
    if (hasOccurred) return;
    state.occurrences.push({ ...occurrenceIn(failing), failure });
    addEvidence(
      state,
      `the search missed it, but its schedule ${state.was === 'fixed' ? 'fails again' : 'still fails'}`,
    );
  } else if (valid === true && evidence !== null && !isUnchanged) {
    state.hasPassedCheck = true;
    addEvidence(state, `${passed} variations passed; with the bug, ${describeRate(evidence.rate)}`);
    for (const other of new Set(
      state.occurrences.splice(0).map((one) => addOccurrence(states, one, nextNumber(before))),
    ))
      if (other.was === 'unknown')
        addEvidence(
          other,
          'the earlier schedule of this class passes, so this is another bug, or the fix is incomplete',
        );
  } else if (!hasOccurred) addEvidence(state, whyNotFixed(result));
}

function withoutOriginal(plan: RunPlan): RunPlan {
  const { scenario: _, ...alone } = plan;
  return withRates(
    alone,
    ratesOf(plan).filter(({ of }) => of === 'schedule'),
    plan.measured?.calls,
  );
}

/** A variation with another failure is no evidence, and does not end the check. That failure is added to `states`. */
async function checkAmongOthers(
  plan: RunPlan,
  failure: string,
  states: FailureState[],
  { accept, before, budgetMs, signal }: CheckOptions,
): Promise<FixCheck> {
  const subject = await subjectOf(plan);
  const endMs = threadCpuMs() + budgetMs;
  for (let found = 1; ; found++) {
    const others = states.flatMap(({ occurrences }) => occurrences);
    const budgetS = (endMs - threadCpuMs()) / 1000;
    const result = await checkFix(plan, subject, failure, {
      variations,
      budgetS,
      accept: [...accept, ...others],
      signal,
    });
    const { failing } = result;
    if (failing === null || isStoredAs(failing.found, failure)) return result;
    const other = addOccurrence(states, occurrenceIn(failing), nextNumber(before));
    if (other.occurrences.length === 1) addEvidence(other, `it showed in a variation of "${failure}"`);
    if (found === otherFailuresMax) return result;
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

async function measure(state: FailureState, { asked, budgetMs, signal, onProgress }: CheckOptions): Promise<void> {
  const [occurrence] = state.occurrences;
  if (occurrence?.plan === undefined) return;
  const { failure, reason } = occurrence;
  onProgress(`measuring how often variations of "${failure}" fail`);
  const endMs = threadCpuMs() + budgetMs;
  const schedule = scheduleOf({ ...(await occurrence.plan(budgetMs / 2)), found: { failure, reason } }, asked);
  if (scheduleBytes(schedule) > nightsLimits.scheduleBytes) {
    addEvidence(state, 'its schedule is too long to store: raise --shrink-budget');
    return;
  }
  // The rate has to be that of the plan which later nights restore.
  const plan = await planOfSchedule(schedule, asked);
  const subject = await subjectOf(plan);
  const leftMs = Math.min(endMs - threadCpuMs(), defaultMeasureMs(plan, subject));
  const measured = await measureFailure(plan, subject, failure, { budgetMs: leftMs, signal });
  state.tracked = { ...state.tracked, failure, schedule: scheduleOf(measured.plan, asked) };
  if (ratesOf(measured.plan).length === 0)
    addEvidence(state, `none of ${measured.runs} variations failed, so it can't be bisected or shown to be fixed yet`);
}
