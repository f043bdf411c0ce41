/**
 * Tries tonight's failures at the commit of an earlier night. A name does not identify a bug: two bugs can share a class,
 * and an edit can give one bug another class.
 */

import { shortHash } from '../../../../reports/nights/summary.ts';
import { systemUnderTestOf } from '../../../runner/resolve/extensions.ts';
import type { RequestedCampaign } from '../../../store/campaign.ts';
import { isNews, isPresent, resultIn, type Night, type Nights } from '../../../store/nights.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { isListed, recordsOf } from '../../shrink/edits.ts';
import { describeRate, ratesOf } from '../fixes/failure-rate.ts';
import { measureFailure } from '../fixes/measure.ts';
import type { BaselineResult, Baselines } from './baseline.ts';
import { planOfSchedule, scheduleOf, withoutOriginal } from './schedules.ts';
import {
  addEvidence,
  addFailure,
  nextNumber,
  nightsLimits,
  scheduleBytes,
  type FailureState,
  type Occurrence,
  type Sample,
} from './tracking.ts';

export interface CompareOptions {
  readonly requested: RequestedCampaign;
  readonly before: Nights;
  readonly baselines: Baselines;
  /** The CPU time that is left for this failure. */
  readonly leftMs: () => number;
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

/** How many violations of one class are shrunk and varied after their replay has passed at the baseline. */
const suspectsMax = 3;
/** An older commit differs too much from tonight's for a replay to say anything. */
const baselineAgeMax = 7;

const describeBaseline = ({ number, commit }: Night): string =>
  `the commit of night ${number} (${shortHash(commit?.hash ?? '')})`;

const nightsWith = ({ tracked }: FailureState, { nights }: Nights): readonly Night[] =>
  nights.filter((night) => isPresent(resultIn(night, tracked.id)?.status));

/**
 * The number of the earliest night that may be the baseline. With last night's, a new bug that one night has missed would
 * be known for good. Commits before any news lack a bug that was reported already, those before a rename have another
 * class, and those before a match by name may not build.
 */
export function earliestBaseline({ nights }: Pick<Nights, 'nights'>): number {
  const recent = nights.slice(-baselineAgeMax);
  const limit = recent.findLast(({ results }) =>
    results.some((one) => isNews(one.status) || one.isRenamed === true || one.isMatchedByName === true),
  );
  return (limit ?? recent[0])?.number ?? 0;
}

/**
 * For a failure whose name matches an earlier one or an entry of `accept`. An occurrence that passes at the baseline becomes
 * a new failure in `states`. Rejects with the reason if only the name has matched.
 */
export async function compareWithBaseline(
  state: FailureState,
  options: CompareOptions,
  states: FailureState[],
): Promise<void> {
  const { before, baselines, onProgress } = options;
  const nights = state.was === 'unknown' ? before.nights : nightsWith(state, before);
  const last = nights.at(-1);
  const doubts: string[] = [];
  for (const occurrence of state.occurrences) {
    const samples = (await occurrence.samples?.()) ?? [];
    if (last === undefined || samples[0] === undefined) continue;
    if (!(await baselines.hasChangedSince(last, samples[0].plan))) return;
    const night = baselines.choose(nights, earliestBaseline(before));
    const where = describeBaseline(night);
    onProgress(`trying "${occurrence.failure}" at ${where}`);
    const result = await trySamples(samples, state.formerName ?? occurrence.failure, night, options);
    if (result.kind === 'unknown') doubts.push(`at ${where}, ${result.why}`);
    else if (result.kind === 'fails')
      addEvidence(state, `${result.failed} of ${samples.length} sampled runs also fail at ${where}`);
    else {
      const added = splitOff(state, occurrence, result.plan, states, options);
      added.absentIn = night;
      const rates = ratesOf(result.plan).map(describeRate).join();
      addEvidence(added, `${result.passed} variations pass at ${where}; tonight, ${rates}`);
    }
  }
  if (doubts[0] !== undefined) throw new Error(doubts[0]);
}

async function trySamples(samples: readonly Sample[], failure: string, night: Night, options: CompareOptions) {
  const { requested, baselines, leftMs, signal } = options;
  const run = (plans: readonly RunPlan[], hasVariations: boolean) =>
    baselines.run(night, {
      schedules: plans.map((plan) => scheduleOf(plan, requested)),
      failure,
      hasVariations,
      budgetMs: hasVariations ? leftMs() : leftMs() / 3,
    });
  const parts = await partsOf(samples, leftMs);
  const replays = await run(
    parts.map(({ plan }) => plan),
    false,
  );
  // The shorter a plan is, the less likely has it passed by chance.
  const suspects = parts
    .filter((_, index) => replays[index]?.kind !== 'fails')
    .sort((a, b) => lengthOf(a.plan) - lengthOf(b.plan));
  const unexplained = new Set(suspects);
  let doubt: Extract<BaselineResult, { kind: 'unknown' }> | null = null;
  for (const suspect of suspects.slice(0, suspectsMax)) {
    const shrunk = await planOfSchedule(scheduleOf(await suspect.shrink(leftMs() / 4), requested), requested);
    const measured = await measureFailure(shrunk, await systemUnderTestOf(shrunk), shrunk.found?.failure ?? failure, {
      budgetMs: leftMs() / 3,
      signal,
    });
    // The original run may find the old bug at either commit, so it is the last resort, and only its passing is evidence.
    const alone = withoutOriginal(measured.plan);
    const [own] = await run([alone], true);
    const isDecided = own?.kind === 'fails' || ratesOf(alone).length > 0;
    const plan = isDecided ? alone : measured.plan;
    const [result] = isDecided ? [own] : ratesOf(plan).length > 0 ? await run([plan], true) : [];
    if (result?.kind === 'passes') return { ...result, plan };
    if (own?.kind === 'fails') unexplained.delete(suspect);
    else
      doubt =
        own?.kind === 'unknown' ? own : { kind: 'unknown', why: 'its schedule passes, but it rarely fails tonight' };
  }
  const failed = samples.length - new Set(Array.from(unexplained, ({ sample }) => sample)).size;
  return doubt ?? ({ kind: 'fails', failed } as const);
}

const lengthOf = (plan: RunPlan): number => (isListed(plan) ? recordsOf(plan) : Number.MAX_SAFE_INTEGER);

/**
 * A long run may have both the old bug and a new one. So the first sample is tried in its shrunk form, and each sample in
 * excerpts. Only a run without excerpts is tried whole.
 */
async function partsOf(samples: readonly Sample[], leftMs: () => number) {
  const [example] = samples as readonly [Sample];
  const parts = [{ ...example, plan: await example.shrink(leftMs() / 4), sample: example }];
  const reservedMs = 0.75 * leftMs();
  for (const [index, sample] of samples.entries()) {
    const excerpts = (await sample.excerpts?.((leftMs() - reservedMs) / (samples.length - index))) ?? [];
    const own = excerpts.length > 0 || sample === example ? excerpts : [sample];
    parts.push(...own.map((part) => ({ ...part, sample })));
  }
  return parts;
}

/** Returns the new failure. The earlier one stays known only by its other occurrences, or by its own schedule. */
function splitOff(
  state: FailureState,
  occurrence: Occurrence,
  measured: RunPlan,
  states: FailureState[],
  { requested, before }: CompareOptions,
): FailureState {
  const { failure, reason } = occurrence;
  const plan = { ...measured, found: { failure, reason: measured.found?.reason ?? reason } };
  const added = state.was === 'unknown' ? state : addFailure(states, occurrence, nextNumber(before));
  state.occurrences = state.occurrences.filter((one) => one !== occurrence);
  added.occurrences.unshift({ ...occurrence, ...plan.found, directory: undefined, plan: () => Promise.resolve(plan) });
  const schedule = scheduleOf(plan, requested);
  if (scheduleBytes(schedule) <= nightsLimits.scheduleBytes) added.tracked = { ...added.tracked, schedule };
  if (state.occurrences.length === 0 && state.recurrence !== undefined) {
    state.occurrences.push(state.recurrence);
    addEvidence(state, 'its schedule still fails');
  }
  return added;
}

/** Where the shrunk schedule of tonight's `successor` has the failure of `state`, in words. Null if it does not. */
export async function whereFailsAs(
  state: FailureState,
  successor: FailureState,
  { requested, before, baselines, leftMs }: CompareOptions,
): Promise<string | null> {
  const plan = await successor.occurrences[0]?.plan?.(leftMs() / 2);
  const nights = nightsWith(state, before);
  const last = nights.at(-1);
  // A run that was not shrunk may have any number of bugs.
  if (plan === undefined || !isListed(plan) || last === undefined) return null;
  if (!(await baselines.hasChangedSince(last, plan))) return null;
  const night = baselines.choose(nights);
  const [result] = await baselines.run(night, {
    schedules: [scheduleOf(withoutOriginal(plan), requested)],
    failure: state.tracked.failure,
    hasVariations: true,
    budgetMs: leftMs(),
  });
  return result?.kind === 'fails' ? describeBaseline(night) : null;
}
