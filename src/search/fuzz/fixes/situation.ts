/**
 * Decides whether a variation got to the situation of its failure. A schedule has fixed times, so after an edit its
 * faults may miss its calls. Such a variation is run again with times that fit the program as it is now.
 */

import { siteHoldsIn, type FaultRecord } from '../../../../nemesis/target/primitive-faults.ts';
import type { History } from '../../../history/operation.ts';
import type { SystemUnderTest } from '../../../runner/resolve/extensions.ts';
import type { ExpectedCall, RunPlan } from '../../../store/plan.ts';
import { isListed, withSchedule, type ListedPlan } from '../../shrink/edits.ts';
import {
  assumedCalls,
  deadlineMs,
  deviationOf,
  hasHolds,
  isHold,
  isSuccess,
  listedRun,
  nextEventMs,
  type CallResult,
  type Deviation,
  type ListedRun,
} from './expected-calls.ts';
import { pauseMaxMs, withTimes } from './variations.ts';

export interface VariationRun {
  readonly history: History;
  readonly injected: () => readonly FaultRecord[];
  /** It has a verdict, and no failure: even an accepted one may have hidden the bug. */
  readonly isClean: boolean;
  /** It has no failure, but the check that had failed had nothing to judge. */
  readonly isUnchecked: boolean;
}

/** Null if there is no more time, or a variation has failed. */
type Execute = (plan: RunPlan) => Promise<VariationRun | null>;

/** In a longer schedule, too many calls succeed or fail by chance to compare each. */
const comparedCallsMax = 20;
/** For one call of one variation. */
const adjustmentsMax = 4;
const longPauseMs = 5000;
/** A correct node may refuse calls from such a fault on, also after its end. */
const lastingFaults: readonly string[] = ['disk', 'damage'];

const deviationTexts: Readonly<Record<Deviation, string>> = {
  failed: 'no longer succeeds',
  late: 'no longer succeeds before the next call or fault',
  early: 'ends too long before its fault',
  short: 'ends before the next call or fault meets it',
};

/** Whether a hold that stopped its program in the stored run did not do so in this one. */
export function missesSite(plan: RunPlan, injected: readonly FaultRecord[]): boolean {
  const countReached = (faults: readonly FaultRecord[]): number =>
    siteHoldsIn(faults).filter(({ reachedMs }) => reachedMs !== undefined).length;
  return isListed(plan) && countReached(injected) < countReached(plan.course.faults);
}

export class Situation {
  /** Why variations did not count. */
  readonly misses = new Set<string>();
  /** The operations whose calls the program now refuses during a fault, or after a conflicting call. */
  readonly refused = new Set<string>();
  /** The variations that count although the refusals left their check nothing to judge. */
  refusedRuns = 0;
  readonly #stored: RunPlan;
  readonly #expected: readonly ExpectedCall[];
  readonly #isAssumed: boolean;
  readonly #recoveryMs: number;
  readonly #execute: Execute;
  #faultless: ListedRun['calls'] | undefined;
  #passesWithoutFaults = false;

  constructor(
    stored: RunPlan,
    measured: readonly ExpectedCall[] | undefined,
    { system }: SystemUnderTest,
    execute: Execute,
  ) {
    this.#stored = stored;
    this.#expected = measured ?? (isListed(stored) ? assumedCalls(stored) : []);
    this.#isAssumed = measured === undefined;
    this.#recoveryMs = Math.max(longPauseMs, 1000 * (system.recoversWithinS ?? 0));
    this.#execute = execute;
  }

  /** Runs a variation of the schedule or its scenario, and says whether it is evidence of a fix. Null as for `Execute`. */
  async attempt(variation: RunPlan): Promise<boolean | null> {
    const first = await this.#execute(variation);
    if (first === null) return null;
    if (!isListed(variation)) return this.#hasOperations(first) && this.#hasFaults(first) && first.isClean;
    const { progress, course } = variation;
    // The liveness phase has a check of its own.
    const compared = [...course.operations.entries()]
      .filter(([, { atMs }]) => atMs < (progress?.fromMs ?? Infinity))
      .sort(([, a], [, b]) => a.atMs - b.atMs);
    let run = { ...first, ...listedRun(variation, first.history) };
    if (compared.length > comparedCallsMax) return this.#hasOperations(run) && this.#hasSites(run) && run.isClean;
    let hasRefusal = false;
    for (const [index, { f }] of compared) {
      const expected = this.#expected[index] ?? { succeeded: false };
      const adjusted = await this.#adjusted(run, index, expected);
      if (adjusted === null) return null;
      run = adjusted;
      const deviation = deviationOf(run, index, expected);
      if (deviation === null || (deviation === 'failed' && !expected.succeeded)) continue;
      // With more time it still waited for that event, as a call does behind a new lock.
      if (deviation === 'late' && run.calls[index]?.type === 'ok') continue;
      if (!['failed', 'late'].includes(deviation) || !(await this.#mayRefuse(run, index, expected)))
        return this.#miss(`call ${index + 1} (${f}) ${deviationTexts[deviation]}`);
      if (!this.#isAssumed) this.refused.add(f);
      hasRefusal ||= !this.#isAssumed;
    }
    if (!this.#hasSites(run)) return false;
    // Without its split brain, a cluster may rightly refuse every call of the schedule.
    const isRefused = run.isUnchecked && hasRefusal && this.#passesWithoutFaults;
    if (isRefused) this.refusedRuns++;
    return run.isClean || isRefused;
  }

  #miss(reason: string): false {
    this.misses.add(reason);
    return false;
  }

  #hasOperations({ history }: VariationRun): boolean {
    const operations = isListed(this.#stored) ? this.#stored.course.operations : [];
    const succeeded = new Set(history.filter(isSuccess).map(({ f }) => f));
    const missing = operations.find(({ f }, index) => this.#expected[index]?.succeeded === true && !succeeded.has(f));
    return missing === undefined || this.#miss(`no call of ${missing.f} succeeds`);
  }

  #hasFaults({ injected }: VariationRun): boolean {
    const kinds = new Set(isListed(this.#stored) ? this.#stored.course.faults.map(({ kind }) => kind) : []);
    const isInjected = kinds.size === 0 || injected().some(({ kind }) => kinds.has(kind));
    return isInjected || this.#miss(`the original run injects no ${[...kinds].join(' or ')}`);
  }

  /** A rate without calls also counted the runs that missed their sites. */
  #hasSites({ plan, injected }: ListedRun & VariationRun): boolean {
    return this.#isAssumed || !missesSite(plan, injected()) || this.#miss('a held node does not get to its site');
  }

  /** The run with times at which this call behaves as expected, as far as there are any. Null as for `Execute`. */
  async #adjusted(from: ListedRun & VariationRun, index: number, expected: ExpectedCall) {
    let run = from;
    for (let i = 0; i < adjustmentsMax; i++) {
      const [call, deviation] = [run.calls[index], deviationOf(run, index, expected)];
      if (call === undefined || deviation === null) break;
      const before = run;
      for (const plan of await this.#adjustments(run.plan, index, call, deviation, expected)) {
        const outcome = await this.#execute(plan);
        if (outcome === null) return null;
        const next = { ...outcome, ...listedRun(plan, outcome.history) };
        const isWorse = call.type === 'ok' && next.calls[index]?.type !== 'ok';
        if (isWorse || deviationOf(next, index, expected) === deviation) continue;
        run = next;
        break;
      }
      if (run === before) break;
      // The added time was a guess. What follows the call has to be as close to it as it was.
      const now = run.calls[index];
      if (deviation !== 'late' || now?.type !== 'ok' || hasHolds(run.plan)) continue;
      const plan = withGap(run.plan, now, expected);
      const outcome = await this.#execute(plan);
      if (outcome === null) return null;
      run = { ...outcome, ...listedRun(plan, outcome.history) };
    }
    return run;
  }

  /** Plans that may remove the deviation, the smallest change first. */
  async #adjustments(plan: ListedPlan, index: number, call: CallResult, deviation: Deviation, expected: ExpectedCall) {
    if (deviation === 'early') return [withGap(plan, call, expected)];
    if (deviation === 'short') {
      const nextMs = nextEventMs(plan, call.fromMs);
      return [shifted(plan, nextMs, (call.fromMs + call.toMs) / 2 - nextMs)];
    }
    const alone = (await this.#withoutFaults())[index];
    const isRefusalPlanned = alone?.type === 'fail' || activeFaults(plan, call, expected).length > 0;
    if (!expected.succeeded && isRefusalPlanned) return [];
    const shortMs = Math.max(pauseMaxMs, alone?.type === 'ok' ? 2 * (alone.toMs - alone.fromMs) : 0);
    const fromMs = deviation === 'late' ? deadlineMs(plan, expected) : (plan.course.operations[index]?.atMs ?? 0);
    const isHeld = plan.course.faults.some(
      (fault) => isHold(fault) && fault.atMs < fromMs && fromMs <= (fault.untilMs ?? Infinity),
    );
    return (isHeld ? [shortMs] : [shortMs, shortMs + this.#recoveryMs]).map((ms) => shifted(plan, fromMs, ms));
  }

  /** The results of the stored calls when no fault disturbs them, and the nodes have had time to start. */
  async #withoutFaults(): Promise<ListedRun['calls']> {
    if (this.#faultless !== undefined || !isListed(this.#stored)) return this.#faultless ?? [];
    const plan = shifted(withSchedule({ ...this.#stored, progress: null }, { faults: [] }), 0, longPauseMs);
    const run = await this.#execute(plan);
    this.#passesWithoutFaults = run?.isClean === true;
    this.#faultless = listedRun(plan, run?.history ?? []).calls;
    return this.#faultless;
  }

  /**
   * Many fixes refuse a call: a read at a deposed leader, or the second request for a lock. The operation must still
   * work without faults, and either a fault or such a conflict must explain the refusal.
   */
  async #mayRefuse({ plan, calls }: ListedRun, index: number, expected: ExpectedCall): Promise<boolean> {
    const call = calls[index];
    if (call === undefined) return false;
    const { operations } = plan.course;
    const alike = (await this.#withoutFaults()).filter((_, other) => operations[other]?.f === operations[index]?.f);
    const isConflict = call.type === 'fail' && alike.some((one) => one?.type === 'fail');
    // It may have been refused with the bug, too.
    if (isConflict && this.#isAssumed) return true;
    return alike.some((one) => one?.type === 'ok') && (isConflict || activeFaults(plan, call, expected).length > 0);
  }
}

/** The faults that may affect a call, without those that should have followed it. */
const activeFaults = (plan: ListedPlan, { fromMs, toMs }: CallResult, expected: ExpectedCall): readonly FaultRecord[] =>
  plan.course.faults.filter(({ kind, atMs, untilMs }) => {
    const endMs = untilMs ?? Math.min(...plan.course.healMs.filter((healMs) => healMs > atMs));
    return atMs <= toMs && atMs < deadlineMs(plan, expected) && (fromMs < endMs || lastingFaults.includes(kind));
  });

/** Moves everything from `fromMs` on. */
const shifted = (plan: ListedPlan, fromMs: number, byMs: number): ListedPlan =>
  withTimes(plan, (atMs) => (atMs >= fromMs ? atMs + byMs : atMs));

/** The next event follows the end of the call as it did in the failing runs. */
function withGap(plan: ListedPlan, { toMs }: CallResult, { gapMs = 0 }: ExpectedCall): ListedPlan {
  const nextMs = nextEventMs(plan, toMs);
  return shifted(plan, nextMs, toMs + gapMs - nextMs);
}
