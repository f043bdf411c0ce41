/** The baseline of a night is the commit of an earlier one. This file says what can be tried there, and tries it. */

import type { Fields } from '../../../core/checks.ts';
import { withoutCause } from '../../../core/subclass.ts';
import { isOfClassAnywhere } from '../../../store/failures.ts';
import { systemUnderTestOf } from '../../../runner/resolve/extensions.ts';
import type { RequestedCampaign } from '../../../store/campaign.ts';
import type { Night } from '../../../store/nights.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { simulate } from '../execute/simulate.ts';
import { anyOtherFailure, checkFix } from '../fixes/check-fix.ts';
import { threadCpuMs } from '../shrink/shrink-listed.ts';
import { plansOfSchedule } from './schedules.ts';

export interface BaselineRequest {
  readonly schedules: readonly Fields[];
  /** The class that the failure had at that commit. */
  readonly failure: string;
  /** Without variations, each schedule runs once, which can't show that it passes. */
  readonly hasVariations: boolean;
  /** CPU time. */
  readonly budgetMs: number;
}

export type BaselineResult =
  | { readonly kind: 'fails' }
  | { readonly kind: 'passes'; readonly passed: number }
  | { readonly kind: 'unknown'; readonly why: string };

export interface Baselines {
  /** Whether tonight's programs differ from those of that night. `plan` shows which files they read. */
  hasChangedSince(night: Night, plan: RunPlan): Promise<boolean>;
  /**
   * Among these nights whose commits may be built: the first from number `earliest` on, or else the latest. Throws an Error
   * that says why there is none.
   */
  choose(nights: readonly Night[], earliest?: number): Night;
  /** Builds that night's commit if necessary, and gives a result for each schedule. Rejects if it can't. */
  run(night: Night, request: BaselineRequest): Promise<readonly BaselineResult[]>;
  /** The CPU time of the runs at all baselines so far. */
  cpuMs(): number;
}

/** The least number for each check. A measured rate may need more. */
export const variations = 20;

/** Runs in a process of its own, in the checkout of the baseline. */
export async function tryAtBaseline(
  request: BaselineRequest,
  requested: RequestedCampaign,
): Promise<readonly BaselineResult[]> {
  const endMs = threadCpuMs() + request.budgetMs;
  const results: BaselineResult[] = [];
  for (const schedule of request.schedules) {
    const each: BaselineResult[] = [];
    for (const plan of await plansOfSchedule(schedule, requested))
      if (each.at(-1)?.kind !== 'fails') each.push(await tryPlan(plan, request, endMs - threadCpuMs()));
    results.push(each.findLast(({ kind }) => kind !== 'passes') ?? (each[0] as BaselineResult));
  }
  return results;
}

const outOfTime = { kind: 'unknown', why: 'there was no time: raise --check-budget' } as const;

async function tryPlan(plan: RunPlan, request: BaselineRequest, budgetMs: number): Promise<BaselineResult> {
  if (budgetMs <= 0) return outOfTime;
  const underTest = await systemUnderTestOf(plan);
  // One bug may get different causes.
  const failure = withoutCause(request.failure);
  if (!request.hasVariations) {
    const { failures } = await simulate(plan, underTest);
    const fails = failures.some((one) => isOfClassAnywhere(one, failure));
    return fails ? { kind: 'fails' } : { kind: 'unknown', why: 'one replay did not have the failure' };
  }
  const { valid, passed, tried, isOutOfTime, misses, undecided } = await checkFix(plan, underTest, failure, {
    ...anyOtherFailure,
    variations,
    budgetS: budgetMs / 1000,
  });
  if (valid !== 'unknown') return valid ? { kind: 'passes', passed } : { kind: 'fails' };
  const why = misses[0] ?? undecided[0] ?? 'other failures may hide it';
  return isOutOfTime ? outOfTime : { kind: 'unknown', why: `${passed} of ${tried} variations passed, but ${why}` };
}
