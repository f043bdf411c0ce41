/** Decides whether a stored failure is gone: its plan has to pass, and so do its variations. */

import type { Valid } from '../../../../checkers/verdict.ts';
import { isSiteHold } from '../../../../nemesis/target/troubles.ts';
import { count } from '../../../../reports/format/values.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import type { Subject } from '../../../runner/extensions.ts';
import { checkOf, classOf, nameNow, isOfClass } from '../../../runner/failures.ts';
import { ReferenceInstance } from '../../../runner/races/instance.ts';
import { acceptanceOf, type Acceptance } from '../../../store/acceptance.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { withNamedHolds } from '../name-holds.ts';
import { threadCpuMs, withOpenEnd } from '../shrink-listed.ts';
import { simulate } from '../simulate.ts';
import { isListed } from '../../shrink/edits.ts';
import { varySites, type MovedSite, type SiteRuns } from './site-variations.ts';
import { holdsIn, randomVariations, varyHolds, type MovedHold } from './variations.ts';
import { neverChecked } from '../../../../checkers/checks.ts';
import { abilitiesOfSystem } from '../../../runner/abilities.ts';

export interface CheckFixOptions {
  /** The number of variations of seed and timing. The default is 200 for a protocol, and 20 for programs. */
  readonly variations?: number | undefined;
  /** CPU seconds for the variations of one failure. The default is 120. */
  readonly budgetS?: number | undefined;
  /** Known failures, which do not count. The stored one always does. */
  readonly accept?: readonly Acceptance[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface FixCheck {
  /** False: a variation has a failure that is not accepted. Unknown: the time ran out, or fewer than half had a verdict. */
  readonly valid: Valid;
  /** The stored class of failure. */
  readonly failure: string;
  readonly tried: number;
  readonly passed: number;
  readonly isOutOfTime: boolean;
  /** Why variations had no verdict. */
  readonly undecided: readonly string[];
  readonly holds: readonly MovedHold[];
  readonly sites: readonly MovedSite[];
  /** The variation that fails, with its failure as `found`. */
  readonly failing: RunPlan | null;
}

/** A list of steps has no seed or timing, and a real cluster varies by itself. */
export const hasVariations = ({ cluster = 'sim', course }: RunPlan): boolean =>
  cluster === 'sim' && course.kind !== 'steps';

/**
 * Runs `stored` and its variations, until one fails. Any failure that is not accepted counts, since half a fix often
 * changes the symptom, and a fix may add a bug. Rejects if a run breaks.
 */
export async function checkFix(
  stored: RunPlan,
  subject: Subject,
  failure: string,
  {
    variations = abilitiesOfSystem(subject.system).affordManyRuns ? 200 : 20,
    budgetS = 120,
    accept = [],
    signal,
  }: CheckFixOptions = {},
  onProgress?: (tried: number) => void,
): Promise<FixCheck> {
  const plan = withOpenEnd(stored, subject, failure);
  const hasHolds = isListed(plan) && holdsIn(plan.course.faults).length > 0;
  const hasSites = isListed(plan) && plan.course.faults.some(isSiteHold);
  const endMs = threadCpuMs() + 1000 * budgetS;
  const state = { tried: 0, passed: 0, isOutOfTime: false, failing: null as RunPlan | null };
  const undecided = new Set<string>();
  const reference = new ReferenceInstance();
  const isSame = ({ check }: { readonly check: string }): boolean => check === checkOf(failure);

  const execute = async (variation: RunPlan, trace: 'state' | 'full' = 'state') => {
    if (state.failing !== null) return null;
    state.isOutOfTime = signal?.aborted === true || (state.tried > 0 && threadCpuMs() >= endMs);
    if (state.isOutOfTime) return null;
    const options = { trace, ...omitUndefined({ signal }) };
    // Without a model, only a suspect is worth the fresh starts of a full judgement.
    let outcome = await simulate(variation, subject, { ...options, reference, races: 'unconfirmed' });
    if (outcome.compared !== undefined && (outcome.failures.length > 0 || outcome.unknown !== null)) {
      await reference.stop();
      outcome = await simulate(variation, subject, options);
    }
    const failures = outcome.failures.filter(
      (one) => isOfClass(one, nameNow(failure)) || acceptanceOf(accept, classOf(one)) === undefined,
    );
    const found = failures.find(isSame) ?? failures[0];
    const doubt = outcome.unknown ?? neverChecked(outcome.checks).find(({ name }) => name === checkOf(failure))?.reason;
    if (found !== undefined) state.failing = { ...variation, found: { failure: classOf(found), reason: found.reason } };
    else if (doubt === undefined) state.passed++;
    else undecided.add(doubt);
    state.tried++;
    onProgress?.(state.tried);
    const faults = outcome.injected();
    return { history: outcome.history, injected: () => faults };
  };
  const traced = new Map<string, ReturnType<typeof execute>>();
  const executeOnce = (variation: RunPlan): ReturnType<typeof execute> => {
    const key = JSON.stringify(variation);
    const run = traced.get(key) ?? execute(variation, 'full');
    traced.set(key, run);
    return run;
  };
  const probe: SiteRuns['probe'] = async (variation, onSite) =>
    state.failing !== null || state.isOutOfTime
      ? []
      : (await simulate(variation, subject, { onSite, replicas: 'skip' })).injected();

  const vary = async () => {
    // The variations of holds include the plan itself.
    if (!hasHolds && !hasSites) await execute(plan);
    const atSites = hasSites ? await varySites(plan, { execute, probe }) : null;
    const moved = hasHolds
      ? await varyHolds(atSites?.plan ?? plan, executeOnce)
      : { plan: atSites?.plan ?? plan, holds: [] };
    const varied = randomVariations(moved.plan, hasVariations(plan) ? variations : 0, subject.system.compose?.tests);
    for (const variation of varied) {
      if ((await execute(variation)) === null) break;
    }
    return { holds: moved.holds, sites: atSites?.sites ?? [] };
  };
  const { holds, sites } = await vary().finally(() => reference.stop());
  const { failing, isOutOfTime, passed, tried } = state;
  return {
    ...state,
    valid: failing !== null ? false : isOutOfTime || passed < tried / 2 ? 'unknown' : true,
    failure: nameNow(failure),
    undecided: [...undecided],
    holds,
    sites,
    failing: failing !== null && isListed(failing) ? await withNamedHolds(failing, subject) : failing,
  };
}

/** The conclusion, and then its details. */
export function describeFix(check: FixCheck): readonly string[] {
  const { valid, failure, tried, passed, isOutOfTime, undecided, holds, sites, failing } = check;
  const tally = `${passed === tried ? '' : `${passed} of `}${count(tried, 'variation')} passed`;
  const found = failing?.found?.failure ?? failure;
  const conclusion =
    failing !== null
      ? checkOf(found) === checkOf(failure)
        ? `"${failure}" is not fixed: variation ${tried} fails with "${found}"`
        : `"${failure}" did not show, but variation ${tried} fails with "${found}"`
      : valid === true
        ? `"${failure}" is gone: ${tally}`
        : `"${failure}" may still be there: ${tally}${isOutOfTime ? ', and there was no time for the others' : ''}`;
  return [
    conclusion,
    ...holds
      .filter(({ was, is }) => was !== is)
      .map(({ before, was, is }) =>
        is === null
          ? `the held call no longer gets to ${before}`
          : `the hold before ${before} has moved from step ${was} to ${is}`,
      ),
    ...sites.map(({ was, is }) =>
      is === null ? `the held node no longer gets to ${was}` : `the hold before ${was} has moved to ${is}`,
    ),
    ...undecided.slice(0, 3).map((reason) => `a variation has no verdict: ${reason}`),
  ];
}
