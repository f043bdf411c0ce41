/**
 * Shrinks a failing run to a minimal schedule with the same failure class. Passes propose candidates. Each candidate is
 * a full run, and replaces the best plan if it still fails.
 */

import { hash } from 'node:crypto';
import type { FaultRecord } from '../../../nemesis/target/troubles.ts';
import type { RunPlan } from '../../store/plan.ts';
import { isListed, sizeOf, type ListedPlan } from './edits.ts';
import type { Evidence } from './focus.ts';

export const digestOf = (plan: RunPlan): string => hash('sha1', JSON.stringify(plan));

export interface ShrinkPlanOptions {
  /** The classes of failure that a run of this plan shows. */
  readonly classesOf: (plan: RunPlan) => Promise<readonly string[]>;
  /** What the latest failing run has shown. Without it, passes get no hints. */
  readonly evidence?: () => Evidence;
  /** The faults as a run of this plan injects them, at least until all its holds are reached, which says when they are. */
  readonly injectedBy?: (plan: RunPlan) => Promise<readonly FaultRecord[]>;
  /** The class to preserve. */
  readonly failure: string;
  /** Settings that may be left out; absent: all. With another setting, a program may fail for another reason. */
  readonly settings?: readonly string[];
  /** Time for it, in ms of `now`. */
  readonly budgetMs: number;
  readonly now: () => number;
  /** Called with each schedule that is smaller than all before it. */
  readonly onProgress?: (progress: ShrinkProgress, smallest: ListedPlan) => void;
}

export interface ShrinkProgress {
  readonly runs: number;
  readonly operations: number;
  readonly faults: number;
}

export interface ShrunkPlan {
  readonly plan: ListedPlan;
  /** How many runs it took. */
  readonly runs: number;
  /** False where the time ran out first, or the last pass gave up. */
  readonly isMinimal: boolean;
  /** How much of the budget it used. */
  readonly tookMs?: number;
}

/** The plan does not show the expected failure. */
export class DoesNotFail extends RangeError {
  override readonly name = 'DoesNotFail';
}

export interface Shrinker extends Pick<ShrinkPlanOptions, 'failure' | 'settings' | 'injectedBy'> {
  readonly best: () => ListedPlan;
  /** From the run of the best plan. */
  readonly evidence: () => Evidence;
  readonly isOutOfTime: () => boolean;
  /** Whether the candidate fails. If so, it becomes the best. */
  readonly fails: (candidate: ListedPlan) => Promise<boolean>;
  /** Unless a candidate has failed, runs the original plan, even without any budget. Throws DoesNotFail if it passes. */
  readonly confirm: () => Promise<void>;
  /** A shrinker that is also out of time once this share of the budget has passed without a smaller plan. */
  readonly withPatience: (share: number) => Shrinker;
}

/** A pass proposes only plans that are simpler than the best one, and uses no random numbers. */
export type Pass = (shrinker: Shrinker) => Promise<unknown>;

/** Throws a RangeError unless `plan` is listed, and DoesNotFail unless it, or a part of it, fails with the class. */
export async function shrinkPlan(
  plan: RunPlan,
  passes: readonly Pass[],
  options: ShrinkPlanOptions,
): Promise<ShrunkPlan> {
  const { classesOf, failure, budgetMs, now, onProgress } = options;
  if (!isListed(plan)) throw new RangeError('only a listed plan can be shrunk');
  const began = now();
  const isOutOfTime = (): boolean => now() >= began + budgetMs;
  /** Later passes propose many candidates again, and the same plan gives the same run. */
  const passed = new Set<string>();
  let runs = 0;
  let best = plan;
  let improvedMs = began;
  const lastPass = { hasGivenUp: false };
  /** Null until a run has failed. */
  let bestDigest: string | null = null;
  const run = async (candidate: ListedPlan): Promise<boolean> => {
    const digest = digestOf(candidate);
    if (digest === bestDigest || passed.has(digest)) return digest === bestDigest;
    runs++;
    if (!(await classesOf(candidate)).includes(failure)) {
      passed.add(digest);
      return false;
    }
    best = candidate;
    improvedMs = now();
    bestDigest = digest;
    if (best !== plan)
      onProgress?.({ runs, operations: best.course.operations.length, faults: best.course.faults.length }, best);
    return true;
  };
  const shrinker: Shrinker = {
    evidence: () => ({ calls: [], endMs: Infinity }),
    ...options,
    best: () => best,
    isOutOfTime,
    fails: async (candidate) => !isOutOfTime() && run(candidate),
    async confirm() {
      if (!(await run(best))) throw new DoesNotFail(`the plan does not fail with "${failure}"`);
    },
    withPatience(share) {
      const sinceMs = now();
      const givesUp = (): boolean => {
        const isOver = isOutOfTime() || now() >= Math.max(sinceMs, improvedMs) + share * budgetMs;
        lastPass.hasGivenUp ||= isOver;
        return isOver;
      };
      return { ...shrinker, isOutOfTime: givesUp, fails: async (candidate) => !givesUp() && run(candidate) };
    },
  };
  for (const pass of passes) {
    lastPass.hasGivenUp = false;
    await pass(shrinker);
  }
  const isMinimal = !isOutOfTime() && !lastPass.hasGivenUp;
  return { plan: best, runs, isMinimal, tookMs: Math.min(budgetMs, now() - began) };
}

/** Stops at the first candidate that fails. */
export async function anyFails({ fails }: Shrinker, candidates: readonly ListedPlan[]): Promise<boolean> {
  for (const candidate of candidates) if (await fails(candidate)) return true;
  return false;
}

/** Repeats the passes until they make the plan no smaller. */
export const repeated =
  (...passes: readonly Pass[]): Pass =>
  async (shrinker) => {
    for (let before = Infinity; sizeOf(shrinker.best()) < before && !shrinker.isOutOfTime();) {
      before = sizeOf(shrinker.best());
      for (const pass of passes) await pass(shrinker);
    }
  };

/**
 * Also tries each candidate with other seeds. A random choice may be what keeps it from failing, such as a message that
 * now arrives slightly earlier.
 */
export const withOtherSeeds = (shrinker: Shrinker, count: (candidate: ListedPlan) => number): Shrinker => ({
  ...shrinker,
  fails: (plan) =>
    anyFails(
      shrinker,
      Array.from({ length: 1 + count(plan) }, (_, i) => ({ ...plan, seed: plan.seed + i })),
    ),
});
