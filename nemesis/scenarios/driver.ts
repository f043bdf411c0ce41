/**
 * Plays fault scenarios on the groups of a stage: those of the opening, then each kind of fault that has had no effect
 * yet, and then random scenarios with extra steps, some of them under a fault of the schedule.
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
  essentials,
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
import { drawAtGroup } from './tiers.ts';

export interface DriverOptions {
  readonly nowMs: () => number;
  /** All faults have ended by then. */
  readonly untilMs: number;
  /** The essential scenarios and faults are played to their end, and postpone `untilMs` if they leave too little time. */
  readonly mayOverrun: boolean;
  /** How long the system may take to serve again. */
  readonly recoveryMs: number;
  /** Whether the opening begins with `essentials`, and with each kind of fault at each role. */
  readonly hasEssentials?: boolean;
  readonly opening: readonly ScenarioName[];
  /** The kinds of fault that a role has yet to meet. */
  readonly missingKinds: (role: string) => readonly string[];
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
  /** The stage of each group. */
  readonly #stages: readonly Stage[];
  readonly #options: DriverOptions;
  #untilMs: number;
  /** The essentials that were played, which the rest of the opening does not repeat. */
  readonly #played: (readonly [ScenarioName, Stage])[] = [];
  readonly #unused: ScheduledFault[];
  #extraSteps: readonly Choice[] = [];
  #conditions: Readonly<Record<string, Condition>> = {};
  #isOver = false;
  /** How long scenarios have waited for sites in vain. */
  #missedMs = 0;

  constructor(stage: Stage, options: DriverOptions) {
    this.#stage = stage;
    this.#stages = stage.groups.map((group) => ({ ...stage, ...group }));
    this.#options = options;
    this.#untilMs = options.untilMs;
    this.#unused = [...options.schedule];
  }

  /** Resolves when all of its faults have ended. */
  async run(): Promise<void> {
    const stage = this.#stage;
    const { view, load, random } = stage;
    const { untilMs, schedule, weights } = this.#options;
    this.#setDeadline(untilMs / 4);
    // Some faults have to meet the first requests.
    if (schedule[0]?.atMs === 0) await this.#scheduled(this.#unused.shift());
    await load.untilServed(view.nodes);
    // Clients that are slow to connect look idle.
    if (this.#options.mayOverrun) await stage.wait.until(() => view.updates > 0);
    if (hasSites(stage) && stage.disk === undefined) await surveyFunctions(stage);
    if (this.#options.hasEssentials === true) await this.#playEssentials();
    await this.#open();
    this.#options.afterOpening();
    this.#setDeadline(this.#untilMs);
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
    const stage = this.#drawStage(row.name);
    for (let plays = 1; plays <= playsMax; plays++) {
      if (!(await this.#play(stage, row.name, false, plays === 1 ? releaseOther : undefined)))
        row.weight *= (scenarios[row.name] as Scenario).decay ?? 1;
      if (cost === undefined || !this.#goesOn()) return;
      const spent = cost() - before;
      if (spent + spent / plays / 2 <= turn) continue;
      row.weight *= Math.min(1, turn / spent);
      return;
    }
  }

  #setDeadline(atMs: number): void {
    for (const { wait } of this.#stages) wait.deadlineMs = atMs;
  }

  #openingDeadlineMs(): number {
    return this.#untilMs - reserveMs * (this.#options.untried?.() ?? []).filter((kind) => !isRemoval(kind)).length;
  }

  /** A campaign leaves the second half of its run to scenarios that overlap other faults. */
  #openingGoesOn(): boolean {
    const { untried, nowMs } = this.#options;
    return this.#goesOn() && (untried !== null || nowMs() < this.#untilMs / 2);
  }

  /** Yields each step only when the one before has ended, since that decides whether it is needed. */
  *#essentialSteps(): Generator<() => Promise<unknown>> {
    const { mayOverrun, missingKinds } = this.#options;
    for (const [name, isNeeded] of essentials)
      for (const stage of this.#stagesFor(name)) {
        if (!isNeeded(stage, mayOverrun)) continue;
        this.#played.push([name, stage]);
        yield () => this.#play(stage, name, true);
      }
    for (const stage of this.#stages)
      for (const kind of missingKinds(stage.name)) {
        const plan = drawAtGroup(stage, kind);
        if (plan !== undefined) yield () => this.#scheduled({ kind, plan, forMs: shortestMs }, reserveMs);
      }
  }

  async #playEssentials(): Promise<void> {
    const { nowMs, untilMs, mayOverrun, recoveryMs } = this.#options;
    const { view, wait } = this.#stage;
    this.#setDeadline(this.#openingDeadlineMs());
    for (const step of this.#essentialSteps()) {
      if (!(mayOverrun ? this.#goesOn() : this.#openingGoesOn())) return;
      // A step may wait for a lease, for the successor to serve, and for the recovery afterwards.
      if (mayOverrun) this.#setDeadline(Math.max(untilMs, nowMs() + durationsMs.beyondLease + 3 * recoveryMs));
      await step();
      // A restart of all nodes on one machine may take far longer than a failover, so it gets the rest of the step's time.
      if (mayOverrun && !view.isServing(nowMs() - recoveryMs)) await wait.updates(1, Infinity);
      // On a system that stays down, each further step would only wait for as long.
      if (mayOverrun && nowMs() > untilMs && !view.isServing(nowMs() - recoveryMs)) return;
    }
    if (mayOverrun && this.#goesOn()) this.#untilMs = Math.max(untilMs, nowMs() + untilMs / 2);
  }

  async #open(): Promise<void> {
    const { nowMs, opening, untried } = this.#options;
    const untilMs = this.#untilMs;
    this.#setDeadline(this.#openingDeadlineMs());
    for (const name of opening)
      for (const stage of this.#stagesFor(name)) {
        const wasPlayed = this.#played.some((one) => one[0] === name && one[1] === stage);
        if (!wasPlayed && this.#openingGoesOn()) await this.#play(stage, name, stage.isOpening);
      }
    // A verdict needs an effect of each kind, so these run even if time is up: alone, and again if none was measurable.
    for (let attempt = 0; attempt < 2; attempt++) {
      const kinds = untried?.() ?? [];
      for (const [i, kind] of kinds.entries()) {
        this.#setDeadline(nowMs() + Math.max(shortestMs, (untilMs - nowMs()) / (kinds.length - i)));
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

  /** The stages on which the scenario may be played. Those with a leader come first, since a short run has time for few. */
  #stagesFor(name: ScenarioName): readonly Stage[] {
    if (this.#options.avoid.includes(name)) return [];
    return this.#stages
      .filter((stage) => isPossible(stage, scenarios[name]))
      .sort((a, b) => Number(b.view.hasLeaders) - Number(a.view.hasLeaders));
  }

  #drawStage(name: ScenarioName): Stage {
    const stages = this.#stagesFor(name);
    return stages.length > 1 ? this.#stage.random.pick(stages) : (stages[0] ?? this.#stage);
  }

  #allowed(all: Readonly<Record<string, Condition>>, isEnabled = () => true): Readonly<Record<string, Condition>> {
    return Object.fromEntries(
      Object.entries(all).filter(([name]) => !this.#options.avoid.includes(name) && isEnabled()),
    );
  }

  #choices(weights: Weights): readonly Choice[] {
    return Object.entries(weights)
      .map(([name, weight]) => ({ name: name as ScenarioName, weight }))
      .filter(({ name, weight }) => weight > 0 && this.#stagesFor(name).length > 0);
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

  /** A fault that takes the leader out lasts until its successor serves. Others last at least as long as that takes, up to `maxMs`. */
  async #scheduled(
    fault: Pick<ScheduledFault, 'kind' | 'plan' | 'forMs'> | undefined,
    maxMs = Infinity,
  ): Promise<undefined> {
    if (fault === undefined) return;
    const leaders = this.#stages.flatMap(({ view }) => view.leaders());
    const { done, release } = await this.#options.inject(fault.kind, fault.plan);
    const hit = listOf(fieldsOf(done)['nodes']);
    const { view, load, wait } =
      this.#stages.find((stage) => stage.view.nodes.some((node) => hit.includes(node))) ?? this.#stage;
    const victims = view.unavailable();
    const isFailover = victims.some((node) => hit.includes(node) && (!view.hasLeaders || leaders.includes(node)));
    if (isFailover && victims.length < majorityOf(view.nodes.length)) await load.untilReplaced(victims);
    else await wait.sleep(Math.max(fault.forMs, Math.min(maxMs, wait.failoverMs())));
    await release();
    await wait.recovery();
  }

  /** Resolves to false if the scenario has found no site. `releaseOther` ends a fault that overlaps it. */
  async #play(base: Stage, name: ScenarioName, isOpening: boolean, releaseOther?: Release): Promise<boolean> {
    const { nowMs, beforeScenario, afterScenario, onPlay, extraStepOdds = 0 } = this.#options;
    const extraSteps = this.#extraSteps.filter((step) => isPossible(base, scenarios[step.name]));
    const odds = extraSteps.length === 0 ? 0 : extraStepOdds;
    const toleratesMinority = base.toleratesMinority && releaseOther === undefined && odds === 0;
    const stage: Stage = { ...base, isOpening, toleratesMinority, struck: new Set() };
    const inOpening = isOpening && openingWithConditions.includes(name) ? this.#allowed(openingConditions) : {};
    const possible = odds === 0 ? inOpening : this.#conditions;
    const options = { extraSteps, odds, onPlay, conditions: possible, hasTime: () => this.#hasTime() };
    const startMs = nowMs();
    this.#isOver = !beforeScenario();
    const hasMissed = !this.#isOver && (await playComposed(stage, name, options)) === false;
    if (hasMissed) this.#missedMs += nowMs() - startMs;
    await releaseOther?.();
    this.#isOver ||= !(await restoreMembers(this.#stage)) || !(await afterScenario(stage));
    return !hasMissed;
  }
}
