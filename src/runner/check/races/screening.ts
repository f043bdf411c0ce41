/** Judges the trials of a run in their order, and collects those that no sequential order explains. */

import type { AnyPromises } from '../../../definitions/operations/promises.ts';
import type { ServerSystem } from '../../../definitions/server.ts';
import type { FinishedRun } from '../finished-run.ts';
import { familyOf, withoutData, type Trial } from './calls.ts';
import { Effects } from './effects.ts';
import { classOfViolation, findingOf } from './findings.ts';
import { holdsAfterFreshStarts, initialNoise, judgeTrial, type Judgement, type Violation } from './judge-trial.ts';
import type { Judging } from './orders.ts';
import { Reference } from './reference.ts';

/** Executions after a fresh start are expensive, so a run with that many suspect trials is not judged further. */
const suspectsMax = { restored: 12, fresh: 3 };

interface ScreeningOptions {
  /** The run has one trial and nothing else, so no other run will confirm its failure. */
  readonly isAlone: boolean;
  readonly startsFresh: boolean;
}

export class Screening {
  readonly counts = { judged: 0, passed: 0, suspects: 0, byData: 0 };
  /** A cause for each such trial. */
  readonly undecided: string[] = [];
  /** An operation for each such trial. */
  readonly excused: string[] = [];
  readonly judging: Judging;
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
    this.#system = run.subject.system as ServerSystem;
    this.#isAlone = isAlone;
    const promises = this.#system.promises as AnyPromises;
    const reference = new Reference(run.plan, run.subject, { startsFresh, instance: run.hooks.reference });
    this.judging = { promises, noise: initialNoise(promises), reference };
    this.effects = new Effects(this.judging);
  }

  get isOver(): boolean {
    return (
      this.counts.judged === this.#trials.length ||
      this.#run.hooks.signal?.aborted === true ||
      this.counts.suspects >= (this.judging.reference.startsFresh ? suspectsMax.fresh : suspectsMax.restored)
    );
  }

  /** Goes on until it has `wanted` suspects. */
  async next(wanted: number): Promise<readonly Violation[]> {
    const { onActivity } = this.#run.hooks;
    const suspects: Violation[] = [];
    try {
      while (!this.isOver && suspects.length < wanted) {
        const trial = this.#trials[this.counts.judged++] as Trial;
        onActivity?.({ text: `comparing trial ${this.counts.judged} of ${this.#trials.length}` });
        const judgement = await (this.#isAlone ? this.#judgeAlone(trial) : this.#judgeAmongOthers(trial));
        this.#count(judgement);
        if (judgement.kind !== 'failed') continue;
        suspects.push(judgement.violation);
        onActivity?.({ text: 'found a suspect', suspect: this.describe(judgement.violation) });
      }
    } finally {
      await this.judging.reference.close();
    }
    // An operation that varies in one trial may have agreed with its twin by chance in another.
    const doubtOf = ({ nearest: { order, at } }: Violation) => this.#erratic.get(familyOf(order[at]?.f ?? ''));
    this.undecided.push(...suspects.flatMap((one) => doubtOf(one) ?? []));
    return suspects.filter((one) => doubtOf(one) === undefined);
  }

  describe(violation: Violation): { readonly failure: string; readonly reason: string } {
    return { failure: classOfViolation(violation), reason: findingOf(violation, this.judging.promises).reason };
  }

  /** With a fresh start for each order. */
  async judgeAfresh(trial: Trial): Promise<Judgement> {
    const judging = this.#freshJudging();
    await this.judging.reference.close();
    return judgeTrial(trial, judging, this.#system);
  }

  #freshJudging(): Judging {
    return { ...this.judging, reference: new Reference(this.#run.plan, this.#run.subject, { startsFresh: true }) };
  }

  #count(judgement: Judgement): void {
    if (judgement.kind === 'failed') this.counts.suspects++;
    else if (judgement.kind === 'passed') {
      this.counts.passed++;
      if (judgement.excused !== undefined) this.excused.push(judgement.excused);
    } else {
      this.undecided.push(judgement.cause);
      if (judgement.erratic !== undefined) this.#erratic.set(judgement.erratic, judgement.cause);
    }
  }

  /** An operation may only seem erratic because it returns a value that each instance draws as it starts. */
  async #judgeResponses(trial: Trial): Promise<Judgement> {
    const judgement = await judgeTrial(trial, this.judging, this.#system);
    const erratic = judgement.kind === 'undecided' ? judgement.erratic : undefined;
    const isNew = erratic !== undefined && !this.#erratic.has(erratic) && !this.judging.reference.startsFresh;
    if (!isNew) return judgement;
    const { rules } = this.judging.noise;
    const known = rules.size;
    const afresh = await this.judgeAfresh(trial);
    // If that took no new rule, the restored instance remembers earlier trials.
    if (afresh.kind === 'passed' && rules.size === known) this.judging.reference.noteOtherState();
    return afresh;
  }

  /** Compares the tables only if no response shows an effect, since many of their rows never affect a client. */
  async #judgeAmongOthers(trial: Trial): Promise<Judgement> {
    const visible = withoutData(trial);
    const judgement = await this.#judgeResponses(visible);
    if (judgement.kind !== 'passed' || trial.hasFault || trial.calls.some((call) => call.isAfterFault))
      return judgement;
    const isObserved = await this.effects.areObserved(visible, judgement.witness);
    if (isObserved || visible.calls.length === trial.calls.length) return judgement;
    const byData = await judgeTrial(trial, this.judging, this.#system);
    if (byData.kind === 'undecided') return judgement;
    this.counts.byData++;
    return byData;
  }

  async #judgeAlone(trial: Trial): Promise<Judgement> {
    const { plan, hooks } = this.#run;
    const judgement = await judgeTrial(trial, this.judging, this.#system);
    if (hooks.races === 'unconfirmed' || this.judging.reference.startsFresh || judgement.kind === 'passed')
      return judgement;
    if (judgement.kind === 'failed') {
      const { failure, reason } = this.describe(judgement.violation);
      // A stored failure was confirmed when it was stored.
      const isStored = hooks.confirms !== true && plan.found?.failure === failure && plan.found.reason === reason;
      if (isStored || (await holdsAfterFreshStarts(judgement.violation.trial, this.judging, this.#freshJudging())))
        return judgement;
    }
    return this.judgeAfresh(trial);
  }
}
