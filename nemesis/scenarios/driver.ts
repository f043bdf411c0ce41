/**
 * Plays fault scenarios on a stage: those of the opening, then each kind of fault that has had no effect yet, and then
 * random scenarios with extra steps, some of them under a fault of the schedule.
 */

import { fieldsOf, listOf, type Json } from '../../src/core/json.ts';
import { pickWeighted } from '../../src/core/random.ts';
import { baseName } from '../../src/history/nemesis-record.ts';
import type { FaultPlan, Release, ScheduledFault } from '../fault.ts';
import { majorityOf } from '../topology.ts';
import { surveyFunctions } from './at-sites.ts';
import { playComposed, type Choice } from './compose.ts';
import { conditions, openingConditions, type Condition } from './conditions.ts';
import {
  isPossible,
  openingWithConditions,
  scenarios,
  weights as allWeights,
  type Scenario,
  type ScenarioName,
  type Weights,
} from './library.ts';
import { restoreMembers } from './maintenance.ts';
import { composition, durationsMs, scenarioCosts } from './odds.ts';
import { hasSites, isRemoval, type Stage } from './stage.ts';

export interface DriverOptions {
  readonly nowMs: () => number;
  /** All faults have ended by then. */
  readonly untilMs: number;
  readonly opening: readonly ScenarioName[];
  /** Called once the sites are known. */
  readonly weights: () => Weights;
  /** That a situation in a scenario after the opening leads to an extra step. Default: 0. */
  readonly extraStepOdds?: number;
  /** The cost of the run so far, in the unit of `scenarioCosts`. Without it, a scenario is played once each time it is drawn. */
  readonly cost?: () => number;
  /** The faults between scenarios. Those whose time passes in a scenario are skipped. */
  readonly schedule: readonly ScheduledFault[];
  readonly inject: (kind: string, plan: FaultPlan) => Promise<{ readonly done: Json; readonly release: Release }>;
  /** The kinds of which a test has yet to see an effect. Null for the run of a campaign, which has to end on time. */
  readonly untried: (() => readonly string[]) | null;
  readonly avoid: readonly string[];
  readonly onPlay: (name: string) => void;
  readonly afterOpening: () => void;
  /** Whether the run can afford another scenario. */
  readonly beforeScenario: () => boolean;
  /** Checks the claims, and resolves to whether the run goes on. */
  readonly afterScenario: (stage: Stage) => Promise<boolean>;
}

/** The time that is kept for each kind of fault that has yet to have its turn. */
const reserveMs = 2000;
/** A fault that begins later before the end would test nothing. */
const shortestMs = 600;

/** Scenarios and extra steps inject these often enough. */
const hasSteps = (kind: string): boolean => isRemoval(kind) || kind === 'packet' || kind === 'clock';

export class ScenarioDriver {
  readonly #stage: Stage;
  readonly #options: DriverOptions;
  readonly #unused: ScheduledFault[];
  #extraSteps: readonly Choice[] = [];
  #conditions: Readonly<Record<string, Condition>> = {};
  #isOver = false;
  /** How long scenarios have waited for sites in vain. */
  #missedMs = 0;

  constructor(stage: Stage, options: DriverOptions) {
    this.#stage = stage;
    this.#options = options;
    this.#unused = [...options.schedule];
  }

  /** Resolves when all of its faults have ended. */
  async run(): Promise<void> {
    const stage = this.#stage;
    const { view, load, wait, random } = stage;
    const { untilMs, schedule, weights } = this.#options;
    wait.deadlineMs = untilMs / 4;
    // Some faults have to meet the first requests.
    if (schedule[0]?.atMs === 0) await this.#scheduled(this.#unused.shift());
    await load.untilServed(view.nodes);
    if (hasSites(stage) && stage.disk === undefined) await surveyFunctions(stage);
    await this.#open();
    this.#options.afterOpening();
    wait.deadlineMs = untilMs;
    const rows = this.#choices(weights());
    // Bugs hide behind each other, and a step may prevent what another needs. So each run of a campaign leaves some out.
    const isEnabled = (): boolean => this.#options.untried !== null || random.next() < composition.enabled;
    this.#extraSteps = this.#choices(allWeights.extra).filter(isEnabled);
    this.#conditions = this.#allowed(conditions, isEnabled);
    while (this.#goesOn() && rows.length + this.#unused.length > 0) {
      const row = pickWeighted(rows, random);
      const releaseOther =
        row === undefined || random.next() < composition.scheduled
          ? await this.#nextScheduled(row !== undefined)
          : undefined;
      if (row !== undefined) await this.#playTurn(row, releaseOther);
    }
  }

  /**
   * A cheap scenario is repeated, and a costly one is then drawn less often, so that the weights are shares of the CPU time.
   * Otherwise the costly ones get nearly all of it.
   */
  async #playTurn(row: Choice, releaseOther?: Release): Promise<void> {
    const { cost } = this.#options;
    const { turn, playsMax } = scenarioCosts;
    const before = cost?.() ?? 0;
    for (let plays = 1; plays <= playsMax; plays++) {
      if (!(await this.#play(row.name, false, plays === 1 ? releaseOther : undefined)))
        row.weight *= (scenarios[row.name] as Scenario).decay ?? 1;
      if (cost === undefined || !this.#goesOn()) return;
      const spent = cost() - before;
      if (spent + spent / plays / 2 <= turn) continue;
      row.weight *= Math.min(1, turn / spent);
      return;
    }
  }

  async #open(): Promise<void> {
    const { wait, isOpening } = this.#stage;
    const { nowMs, untilMs, opening, untried } = this.#options;
    wait.deadlineMs = untilMs - reserveMs * (untried?.() ?? []).filter((kind) => !isRemoval(kind)).length;
    for (const name of opening) {
      // A campaign leaves the second half of its run to scenarios that overlap other faults.
      if (!this.#goesOn() || (untried === null && nowMs() >= untilMs / 2)) break;
      if (this.#mayPlay(name)) await this.#play(name, isOpening);
    }
    // A verdict needs an effect of each kind, so these run even if time is up: alone, and again if none was measurable.
    for (let attempt = 0; attempt < 2; attempt++) {
      const kinds = untried?.() ?? [];
      for (const [i, kind] of kinds.entries()) {
        wait.deadlineMs = nowMs() + Math.max(shortestMs, (untilMs - nowMs()) / (kinds.length - i));
        const fault = this.#take((one) => one.kind === kind);
        await this.#scheduled(fault && attempt === 0 ? { ...fault, forMs: this.#aloneMs(fault) } : fault);
      }
    }
  }

  /** How long the first fault of a kind lasts. One that strikes again and again needs time, and later other faults disturb it. */
  #aloneMs({ kind, plan, forMs }: ScheduledFault): number {
    if (hasSteps(kind)) return 0;
    const { repeating } = this.#stage.faults.transient.find((one) => one.kind.name === kind)?.kind ?? {};
    return repeating?.includes(plan.shape) === true ? durationsMs.repeatingAlone : forMs;
  }

  #mayPlay(name: ScenarioName): boolean {
    return !this.#options.avoid.includes(name) && isPossible(this.#stage, scenarios[name]);
  }

  #allowed(all: Readonly<Record<string, Condition>>, isEnabled = () => true): Readonly<Record<string, Condition>> {
    return Object.fromEntries(
      Object.entries(all).filter(([name]) => !this.#options.avoid.includes(name) && isEnabled()),
    );
  }

  #choices(weights: Weights): readonly Choice[] {
    return Object.entries(weights)
      .map(([name, weight]) => ({ name: name as ScenarioName, weight }))
      .filter(({ name, weight }) => weight > 0 && this.#mayPlay(name));
  }

  #hasTime(): boolean {
    const { wait } = this.#stage;
    return !wait.isOver() && this.#options.nowMs() + shortestMs < wait.deadlineMs;
  }

  #goesOn(): boolean {
    return !this.#isOver && this.#missedMs <= durationsMs.fruitless && this.#hasTime();
  }

  #take(matches: (fault: ScheduledFault) => boolean): ScheduledFault | undefined {
    const index = this.#unused.findIndex(matches);
    return index < 0 ? undefined : this.#unused.splice(index, 1)[0];
  }

  /** Bad disks, administrators and the user's own faults do most harm while the leader changes, so those may last. */
  async #nextScheduled(mayLast: boolean): Promise<Release | undefined> {
    const { wait } = this.#stage;
    const isWanted = ({ kind }: ScheduledFault): boolean => !mayLast || !hasSteps(kind);
    const fault =
      this.#take((one) => isWanted(one) && one.atMs + one.forMs >= this.#options.nowMs()) ?? this.#take(isWanted);
    if (fault === undefined || !mayLast || isRemoval(baseName(fault.kind))) return this.#scheduled(fault);
    const { release } = await this.#options.inject(fault.kind, fault.plan);
    // A scenario tests nothing under a fault that stops the system by itself.
    if (!(await wait.updates(2, 2 * wait.failoverMs()))) await release().then(() => wait.recovery());
    return release;
  }

  /** A fault that takes the leader out lasts until its successor serves. Others last at least as long as that takes. */
  async #scheduled(fault: ScheduledFault | undefined): Promise<undefined> {
    if (fault === undefined) return;
    const { view, load, wait } = this.#stage;
    const leaders = view.leaders();
    const { done, release } = await this.#options.inject(fault.kind, fault.plan);
    const hit = listOf(fieldsOf(done)['nodes']);
    const victims = view.unavailable();
    const isFailover = victims.some((node) => hit.includes(node) && (!view.hasLeaders || leaders.includes(node)));
    if (isFailover && victims.length < majorityOf(view.nodes.length)) await load.untilReplaced(victims);
    else await wait.sleep(Math.max(fault.forMs, wait.failoverMs()));
    await release();
    await wait.recovery();
  }

  /** Resolves to false if the scenario has found no site. `releaseOther` ends a fault that overlaps it. */
  async #play(name: ScenarioName, isOpening: boolean, releaseOther?: Release): Promise<boolean> {
    const { nowMs, beforeScenario, afterScenario, onPlay, extraStepOdds = 0 } = this.#options;
    const extraSteps = this.#extraSteps;
    const odds = extraSteps.length === 0 ? 0 : extraStepOdds;
    const toleratesMinority = this.#stage.toleratesMinority && releaseOther === undefined && odds === 0;
    const stage: Stage = { ...this.#stage, isOpening, toleratesMinority, struck: new Set() };
    const inOpening = isOpening && openingWithConditions.includes(name) ? this.#allowed(openingConditions) : {};
    const possible = odds === 0 ? inOpening : this.#conditions;
    const options = { extraSteps, odds, onPlay, conditions: possible, hasTime: () => this.#hasTime() };
    const startMs = nowMs();
    this.#isOver = !beforeScenario();
    const hasMissed = !this.#isOver && (await playComposed(stage, name, options)) === false;
    if (hasMissed) this.#missedMs += nowMs() - startMs;
    await releaseOther?.();
    this.#isOver ||= !(await restoreMembers(stage)) || !(await afterScenario(stage));
    return !hasMissed;
  }
}
