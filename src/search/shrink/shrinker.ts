/**
 * Shrinks a failing run to a minimal schedule with the same failure class. Passes propose candidates. Each candidate is
 * a run, and replaces the best plan if it still fails. Candidates may end with a short final check (short-check.ts). The
 * result then gets the full one, which may cost as much as all candidates together. If it passes, the passes begin again with a longer check.
 */

import { hash } from 'node:crypto';
import type { FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import type { RunPlan } from '../../store/plan.ts';
import { isListed, sizeOf, type ListedPlan } from './edits.ts';
import type { Evidence } from './focus.ts';

const digestOf = (plan: RunPlan): string => hash('sha1', JSON.stringify(plan));

export interface ShrinkPlanOptions {
  /** The classes of failure that a run of this plan shows. With `waitMs`, its final check waits only that long. */
  readonly classesOf: (plan: ListedPlan, waitMs?: number) => Promise<readonly string[]>;
  /** The values of `waitMs` to try before the full check, the shortest first. */
  readonly shortWaitsMs?: readonly number[];
  /** What the failing run of this plan has shown. Without it, passes get no hints. */
  readonly evidence?: (plan: ListedPlan) => Evidence;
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
  readonly onProgress?: (progress: ShrinkProgress, smallest: ShrunkPlan) => void;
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
  /** Only while shrinking goes on, and if `plan` has had only a short check: the plan to use if it passes the full one. */
  readonly fallback?: ListedPlan;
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
  /**
   * Unless a candidate has failed, runs the best plan, even without any budget. If it passes, that ends the passes: with
   * DoesNotFail, or to begin again with a longer check.
   */
  readonly confirm: () => Promise<void>;
  /** A shrinker that is also out of time once this share of the budget has passed without a smaller plan. */
  readonly withPatience: (share: number) => Shrinker;
  /** How many runs like the latest ones the rest of the budget allows. */
  readonly runsLeft: () => number;
}

/** A pass proposes only plans that are simpler than the best one, and uses no random numbers. */
export type Pass = (shrinker: Shrinker) => Promise<unknown>;

/** This many runs tell what the next one will cost. */
const latestRuns = 5;

/** Throws a RangeError unless `plan` is listed, and DoesNotFail unless it, or a part of it, fails with the class. */
export async function shrinkPlan(
  plan: RunPlan,
  passes: readonly Pass[],
  options: ShrinkPlanOptions,
): Promise<ShrunkPlan> {
  if (!isListed(plan)) throw new RangeError('only a listed plan can be shrunk');
  const search = new Search(plan, options);
  for (const waitMs of options.shortWaitsMs ?? []) {
    const shrunk = await search.runPasses(passes, waitMs);
    if (shrunk !== null) return shrunk;
  }
  const shrunk = await search.runPasses(passes, undefined);
  if (shrunk === null) throw new DoesNotFail(`the plan does not fail with "${options.failure}"`);
  return shrunk;
}

class Search {
  readonly #options: ShrinkPlanOptions;
  readonly #original: ListedPlan;
  readonly #beganMs: number;
  readonly #runTimesMs: number[] = [];
  /** The smallest plan that has failed the full check. */
  #confirmed: ListedPlan | null = null;
  /** The ever smaller plans that have failed only the short check since. */
  #unconfirmed: ListedPlan[] = [];
  #waitMs: number | undefined;
  /** Whether a plan fails with this wait, by its digest. Later passes propose many candidates again. */
  #results = new Map<string, boolean>();
  /** The check has missed the failure, or has seen one where the full check sees none. */
  #isMisleading = false;
  #improvedMs: number;
  #hasGivenUp = false;

  constructor(original: ListedPlan, options: ShrinkPlanOptions) {
    this.#options = options;
    this.#original = original;
    this.#beganMs = this.#improvedMs = options.now();
  }

  /** Null if the check with this wait is misleading. The smallest confirmed plan remains for the next call. */
  async runPasses(passes: readonly Pass[], waitMs: number | undefined): Promise<ShrunkPlan | null> {
    const { budgetMs, now } = this.#options;
    if (waitMs !== undefined && this.#leftMs() <= 0) return null;
    this.#waitMs = waitMs;
    this.#isMisleading = false;
    this.#results = new Map(waitMs === undefined && this.#confirmed ? [[digestOf(this.#confirmed), true]] : []);
    const shrinker = this.#shrinker(() => this.#isOver());
    for (const pass of passes) {
      this.#hasGivenUp = false;
      await pass(shrinker);
    }
    const isMinimal = !this.#isOver() && !this.#hasGivenUp;
    await this.#checkInFull();
    // oxlint-disable-next-line typescript/no-unnecessary-condition -- the passes set it
    if (this.#isMisleading) return null;
    const tookMs = Math.min(budgetMs, now() - this.#beganMs);
    return { plan: this.#best(), runs: this.#runTimesMs.length, isMinimal, tookMs };
  }

  #best(): ListedPlan {
    return this.#unconfirmed.at(-1) ?? this.#confirmed ?? this.#original;
  }

  #leftMs(): number {
    return this.#beganMs + this.#options.budgetMs - this.#options.now();
  }

  #isOver(): boolean {
    return this.#isMisleading || this.#leftMs() <= 0;
  }

  #shrinker(isOutOfTime: () => boolean): Shrinker {
    const { evidence = () => ({ calls: [], endMs: Infinity }), budgetMs, now } = this.#options;
    return {
      ...this.#options,
      best: () => this.#best(),
      evidence: () => evidence(this.#best()),
      isOutOfTime,
      fails: async (candidate) => !isOutOfTime() && this.#try(candidate),
      confirm: async () => {
        this.#isMisleading ||= !(await this.#try(this.#best()));
      },
      withPatience: (share) => {
        const sinceMs = now();
        return this.#shrinker(() => {
          const isOver = isOutOfTime() || now() >= Math.max(sinceMs, this.#improvedMs) + share * budgetMs;
          this.#hasGivenUp ||= isOver;
          return isOver;
        });
      },
      runsLeft: () => {
        const latest = this.#runTimesMs.slice(-latestRuns);
        return (this.#leftMs() * latest.length) / latest.reduce((sum, ms) => sum + ms, Number.MIN_VALUE);
      },
    };
  }

  async #fails(plan: ListedPlan, waitMs: number | undefined): Promise<boolean> {
    const { classesOf, failure, now } = this.#options;
    const beganMs = now();
    const classes = await classesOf(plan, waitMs);
    this.#runTimesMs.push(now() - beganMs);
    return classes.includes(failure);
  }

  /** The candidate becomes the best if it fails. */
  async #try(candidate: ListedPlan): Promise<boolean> {
    const digest = digestOf(candidate);
    const known = this.#results.get(digest);
    if (known !== undefined) return known;
    const fails = await this.#fails(candidate, this.#waitMs);
    const before = this.#best();
    // No pass may return to an earlier plan.
    if (fails) this.#results.set(digestOf(before), false);
    this.#results.set(digest, fails);
    if (!fails) return false;
    if (this.#waitMs === undefined) this.#confirmed = candidate;
    else if (candidate !== this.#confirmed) this.#unconfirmed.push(candidate);
    this.#improvedMs = this.#options.now();
    if (candidate !== before) this.#report();
    return true;
  }

  /** If the best plan passes, bisection finds the last one that does not. */
  async #checkInFull(): Promise<void> {
    const plans = this.#unconfirmed;
    if (plans.length === 0) return;
    this.#unconfirmed = [];
    for (let [low, high, at] = [0, plans.length, plans.length - 1]; low < high; at = (low + high) >> 1) {
      const plan = plans[at] ?? this.#original;
      if (await this.#fails(plan, undefined)) [this.#confirmed, low] = [plan, at + 1];
      else [this.#isMisleading, high] = [true, at];
    }
    if (this.#confirmed !== null) this.#report();
  }

  #report(): void {
    const plan = this.#best();
    if (plan === this.#original) return;
    const runs = this.#runTimesMs.length;
    const { operations, faults } = plan.course;
    const fallback = this.#unconfirmed.length === 0 ? {} : { fallback: this.#confirmed ?? this.#original };
    this.#options.onProgress?.(
      { runs, operations: operations.length, faults: faults.length },
      { plan, runs, isMinimal: false, ...fallback },
    );
  }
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
