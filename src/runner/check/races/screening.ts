/** Judges the trials of a run in their order, and collects those that no sequential order explains. */

import type { AnyPromises } from '../../../definitions/operations/promises.ts';
import type { ServerSystem } from '../../../definitions/server.ts';
import type { FinishedRun } from '../finished-run.ts';
import { familyOf, withoutData, type Trial } from './calls.ts';
import { Effects } from './effects.ts';
import { classOfViolation, findingOf } from './findings.ts';
import { holdsAfterFreshStarts, initialNoise, checkTrial, type TrialVerdict, type Violation } from './check-trial.ts';
import type { SequentialOracle } from './orders.ts';
import { Reference } from './reference.ts';

/** Executions after a fresh start are expensive, so a run with that many suspect trials is not judged further. */
const suspectsMax = { restored: 12, fresh: 3 };

interface ScreeningOptions {
  /** The run has one trial and nothing else, so no other run will confirm its failure. */
  readonly isAlone: boolean;
  readonly startsFresh: boolean;
}

export class Screening {
  readonly counts = { checked: 0, passed: 0, suspects: 0, byData: 0 };
  /** A cause for each such trial. */
  readonly undecided: string[] = [];
  /** An operation for each such trial. */
  readonly excused: string[] = [];
  readonly oracle: SequentialOracle;
  readonly effects: Effects;
  readonly #trials: readonly Trial[];
  readonly #run: FinishedRun;
  readonly #system: ServerSystem;
  readonly #isAlone: boolean;
  /** By operation, why its responses prove nothing. */
  readonly #erratic = new Map<string, string>();

  constructor(trials: readonly Trial[], run: FinishedRun, { isAlone, startsFresh }: ScreeningOptions) {
    this.#trials = trials;
    this.#run = run;
    this.#system = run.underTest.system as ServerSystem;
    this.#isAlone = isAlone;
    const promises = this.#system.promises as AnyPromises;
    const reference = new Reference(run.plan, run.underTest, { startsFresh, instance: run.hooks.reference });
    this.oracle = { promises, noise: initialNoise(promises), reference };
    this.effects = new Effects(this.oracle);
  }

  get isOver(): boolean {
    return (
      this.counts.checked === this.#trials.length ||
      this.#run.hooks.signal?.aborted === true ||
      this.counts.suspects >= (this.oracle.reference.startsFresh ? suspectsMax.fresh : suspectsMax.restored)
    );
  }

  /** Goes on until it has `wanted` suspects. */
  async next(wanted: number): Promise<readonly Violation[]> {
    const { onActivity } = this.#run.hooks;
    const suspects: Violation[] = [];
    try {
      while (!this.isOver && suspects.length < wanted) {
        const trial = this.#trials[this.counts.checked++] as Trial;
        onActivity?.({ text: `comparing trial ${this.counts.checked} of ${this.#trials.length}` });
        const verdict = await (this.#isAlone ? this.#checkAlone(trial) : this.#checkAmongOthers(trial));
        this.#count(verdict);
        if (verdict.kind !== 'failed') continue;
        suspects.push(verdict.violation);
        onActivity?.({ text: 'found a suspect', suspect: this.describe(verdict.violation) });
      }
    } finally {
      await this.oracle.reference.close();
    }
    // An operation that varies in one trial may have agreed with its twin by chance in another.
    const doubtOf = ({ nearest: { order, at } }: Violation) => this.#erratic.get(familyOf(order[at]?.f ?? ''));
    this.undecided.push(...suspects.flatMap((one) => doubtOf(one) ?? []));
    return suspects.filter((one) => doubtOf(one) === undefined);
  }

  describe(violation: Violation): { readonly failure: string; readonly reason: string } {
    return { failure: classOfViolation(violation), reason: findingOf(violation, this.oracle.promises).reason };
  }

  /** With a fresh start for each order. */
  async checkAfresh(trial: Trial): Promise<TrialVerdict> {
    const oracle = this.#freshOracle();
    await this.oracle.reference.close();
    return checkTrial(trial, oracle, this.#system);
  }

  #freshOracle(): SequentialOracle {
    return { ...this.oracle, reference: new Reference(this.#run.plan, this.#run.underTest, { startsFresh: true }) };
  }

  #count(verdict: TrialVerdict): void {
    if (verdict.kind === 'failed') this.counts.suspects++;
    else if (verdict.kind === 'passed') {
      this.counts.passed++;
      if (verdict.excused !== undefined) this.excused.push(verdict.excused);
    } else {
      this.undecided.push(verdict.cause);
      if (verdict.erratic !== undefined) this.#erratic.set(verdict.erratic, verdict.cause);
    }
  }

  /** An operation may only seem erratic because it returns a value that each instance draws as it starts. */
  async #checkResponses(trial: Trial): Promise<TrialVerdict> {
    const verdict = await checkTrial(trial, this.oracle, this.#system);
    const erratic = verdict.kind === 'undecided' ? verdict.erratic : undefined;
    const isNew = erratic !== undefined && !this.#erratic.has(erratic) && !this.oracle.reference.startsFresh;
    if (!isNew) return verdict;
    const { rules } = this.oracle.noise;
    const known = rules.size;
    const afresh = await this.checkAfresh(trial);
    // If that took no new rule, the restored instance remembers earlier trials.
    if (afresh.kind === 'passed' && rules.size === known) this.oracle.reference.noteOtherState();
    return afresh;
  }

  /** Compares the tables only if no response shows an effect, since many of their rows never affect a client. */
  async #checkAmongOthers(trial: Trial): Promise<TrialVerdict> {
    const visible = withoutData(trial);
    const verdict = await this.#checkResponses(visible);
    if (verdict.kind !== 'passed' || trial.hasFault || trial.calls.some((call) => call.isAfterFault)) return verdict;
    const isObserved = await this.effects.areObserved(visible, verdict.witness);
    if (isObserved || visible.calls.length === trial.calls.length) return verdict;
    const byData = await checkTrial(trial, this.oracle, this.#system);
    if (byData.kind === 'undecided') return verdict;
    this.counts.byData++;
    return byData;
  }

  async #checkAlone(trial: Trial): Promise<TrialVerdict> {
    const { plan, hooks } = this.#run;
    const verdict = await checkTrial(trial, this.oracle, this.#system);
    if (hooks.races === 'unconfirmed' || this.oracle.reference.startsFresh || verdict.kind === 'passed') return verdict;
    if (verdict.kind === 'failed') {
      const { failure, reason } = this.describe(verdict.violation);
      // A stored failure was confirmed when it was stored.
      const isStored = hooks.confirms !== true && plan.found?.failure === failure && plan.found.reason === reason;
      if (isStored || (await holdsAfterFreshStarts(verdict.violation.trial, this.oracle, this.#freshOracle())))
        return verdict;
    }
    return this.checkAfresh(trial);
  }
}
