/**
 * Plays the scenarios of a plan on the groups of a context: the essential and the first ones, then the empty rows of
 * the table of faults and each kind of fault that has had no effect yet, and then random ones with extra steps, some of
 * them under a fault of the schedule.
 */

import { fieldsOf, listOf, type Json } from '../../src/core/json.ts';
import { key, pickByName, random } from '../../src/core/random.ts';
import { baseName } from '../../src/history/nemesis-record.ts';
import type { FaultPlan, Release, ScheduledFault } from '../fault.ts';
import type { FaultTable, FaultRow } from '../selection/fault-rows.ts';
import { majorityOf } from '../topology.ts';
import { surveyFunctions } from './at-sites.ts';
import { divergeClocks } from './clocks.ts';
import { playComposed, type Choice } from './compose.ts';
import { conditions, firstConditions, type Condition } from './conditions.ts';
import { weightOfActivity } from './interruptions.ts';
import {
  essentials,
  isPossible,
  isScenarioName,
  checkingProgress,
  needsElections,
  scenarios,
  withoutClockCondition,
  type Scenario,
  type ScenarioName,
} from './library.ts';
import { restoreMembers } from './maintenance.ts';
import { clockSkews, composition, durationsMs } from './parameters.ts';
import { RowChoice } from './row-choice.ts';
import type { SkewCoverage } from './skew-coverage.ts';
import { hasSites, isRemoval, type ScenarioContext } from './context.ts';
import { leaderOf } from './steps.ts';
import { drawAtGroup } from './tiers.ts';
import type { ScenarioPlan } from './plan.ts';

export interface DriverOptions {
  readonly plan: ScenarioPlan;
  readonly seed: number;
  readonly nowMs: () => number;
  /** How many times as long as usual faults have taken, since the machine is starved. */
  readonly slowdown?: () => number;
  /** When these scenarios begin, if others came before them. */
  readonly fromMs?: number;
  /** All faults have ended by then, unless the plan may overrun. */
  readonly untilMs: number;
  /** How long the system may take to serve again. */
  readonly recoveryMs: number;
  /** The kinds of fault that a role has yet to meet. */
  readonly missingKinds: (role: string) => readonly string[];
  readonly table: FaultTable;
  /** The faults between scenarios. Those whose time passes in a scenario are skipped. */
  readonly schedule: readonly ScheduledFault[];
  readonly inject: (kind: string, plan: FaultPlan) => Promise<{ readonly done: Json; readonly release: Release }>;
  readonly skew: SkewCoverage;
  /** Returns a function that says whether the statuses of the replicas agree. */
  readonly watchAgreement: () => () => boolean;
  /** The kinds that have to show an effect, and have not yet. */
  readonly untried: () => readonly string[];
  /** Gets the scenarios, extra steps and conditions of the plan that this system allows. */
  readonly onPossible: (names: readonly string[]) => void;
  readonly onPlay: (name: string) => void;
  readonly beforeRandom: () => void;
  /** A scenario begins, other than as an extra step. The result is called when all of its faults have ended. */
  readonly onScenario?: (name: ScenarioName) => () => void;
  /** Whether the run can afford another scenario. */
  readonly beforeScenario: () => boolean;
  /** Checks what would be overwritten when the nodes that have left join again. Resolves to whether the run goes on. */
  readonly beforeRejoin?: () => Promise<boolean>;
  /** Checks the claims, and resolves to whether the run goes on. */
  readonly afterScenario: (context: ScenarioContext) => Promise<boolean>;
}

/** The time that is kept for each kind of fault that has yet to have its turn. */
const reserveMs = 2000;
const attemptsPerKind = 2;
/** A fault that begins later before the end would test nothing. */
const shortestMs = 600;

/** The part of a time limit that is kept for the last scenarios. */
const shareOfLast = 0.4;
/** The most that the empty rows of the table take from the first scenarios. */
const shareOfRows = 0.25;

/** The time that a test may need to see an effect of this many kinds of fault. */
export const eachKindWithinMs = (kinds: number): number => kinds * attemptsPerKind * reserveMs;

/** Scenarios and extra steps inject these often enough. */
const hasSteps = (kind: string): boolean => isRemoval(kind) || kind === 'packet' || kind === 'clock';

export class ScenarioDriver {
  readonly #context: ScenarioContext;
  /** The context of each group. */
  readonly #contexts: readonly ScenarioContext[];
  readonly #options: DriverOptions;
  readonly #rows: RowChoice;
  readonly #fromMs: number;
  readonly #lengthMs: number;
  #untilMs: number;
  /** The essentials that were played, which the first scenarios do not repeat. */
  readonly #played: (readonly [ScenarioName, ScenarioContext])[] = [];
  readonly #unused: ScheduledFault[];
  /** How often each scenario has been played. */
  readonly #plays = new Map<ScenarioName, number>();
  #randomTurns = 0;
  #isOver = false;
  /** How long scenarios have waited for sites in vain. */
  #missedMs = 0;
  /** How long the empty rows of the table have taken. */
  #rowsMs = 0;
  #longestScenarioMs = 0;

  constructor(context: ScenarioContext, options: DriverOptions) {
    this.#context = context;
    this.#contexts = context.groups.map((group) => ({ ...context, ...group }));
    this.#options = options;
    this.#rows = new RowChoice(options.plan.fillsTable === true ? options.table : null, context, options.seed);
    const sharesTime = options.plan.last !== undefined && options.plan.ending.mayOverrun !== true;
    this.#fromMs = options.fromMs ?? 0;
    this.#lengthMs = options.untilMs - this.#fromMs;
    this.#untilMs = this.#fromMs + this.#lengthMs * (sharesTime ? 1 - shareOfLast : 1);
    this.#unused = [...options.schedule];
  }

  /** Resolves when all of its faults have ended, to whether the run may go on with other scenarios. */
  async run(): Promise<boolean> {
    const context = this.#context;
    const { view, load } = context;
    const { plan, schedule, nowMs } = this.#options;
    const { firstFaultMs = 0 } = plan;
    if (nowMs() < firstFaultMs) {
      this.#setDeadline(firstFaultMs);
      await context.wait.until(() => nowMs() >= firstFaultMs, Infinity);
    }
    this.#setDeadline(this.#fromMs + this.#lengthMs / 4);
    // Some faults have to meet the first requests.
    if (schedule[0]?.atMs === 0) await this.#scheduled(this.#unused.shift());
    await load.untilServed(view.nodes);
    // Clients that are slow to connect look idle.
    if (plan.ending.mayOverrun === true) await context.wait.until(() => view.updates > 0);
    // A call may succeed before any status has shown the leader, and scenarios that need one would be left out.
    if (!hasSites(context) && [...plan.first, ...plan.random].some(needsElections))
      await context.wait.until(() => this.#contexts.some((one) => one.view.hasLeaders), durationsMs.firstStatus);
    if (hasSites(context) && context.disk === undefined) await surveyFunctions(context);
    this.#options.onPossible([
      ...this.#possible([...plan.first, ...plan.random, ...plan.extraSteps]),
      ...Object.keys(this.#allowed(conditions, plan.conditions)),
    ]);
    if (plan.essentials.length > 0) await this.#playEssentials();
    await this.#playFirst();
    await this.#fillEmptyRows();
    await this.#tryEachKind();
    this.#options.beforeRandom();
    await this.#playRandom(this.#choices(plan.random));
    if (plan.ending.completesSkew === true) await this.#completeSkew();
    await this.#playLast();
    return !this.#isOver;
  }

  #skewsClocks(): boolean {
    return this.#options.plan.firstConditions.includes('divergingClocks') && this.#context.faults.allows('clock.jump');
  }

  #missingSkewMs(): number {
    return this.#skewsClocks() ? this.#options.skew.missingMs(clockSkews.share, clockSkews.afterHealingMs) : 0;
  }

  /**
   * On a slow machine or system, the scenarios and recoveries that need true clocks may take all the time. The run then goes
   * on under one uninterrupted skew. Skewing the clocks earlier would excuse the outages that those scenarios look for.
   */
  async #completeSkew(): Promise<void> {
    const { plan, seed, nowMs, skew, watchAgreement } = this.#options;
    const context = { ...this.#context, random: random(seed, 'remaining skew') };
    const { view, faults, load, wait } = context;
    const kinds = (['partition', 'kill'] as const).filter((kind) => faults.allows(kind) && !skew.hasOverlapped(kind));
    if (this.#isOver || !this.#skewsClocks() || (this.#missingSkewMs() === 0 && kinds.length === 0)) return;
    // A system that has failed every update gets no verdict anyway, and its user should hear that soon.
    if (view.updates === 0 && !view.isIdle(0)) return;
    this.#setDeadline(Infinity);
    // A restart might repair a system that is stuck or has diverged, before the final checks see that.
    const isHealthy = (await this.#extendUntilServing()) && (await wait.until(watchAgreement()));
    const resets = await divergeClocks(context);
    const endMs = nowMs() + this.#missingSkewMs();
    if (isHealthy) {
      for (const kind of kinds) {
        const victims = [leaderOf(context)];
        const bringBack = await faults.takeOut(kind, victims);
        await load.untilReplaced(victims);
        await bringBack();
        await wait.recovery();
      }
      this.#untilMs = endMs;
      await this.#playRandom(this.#choices(plan.random));
    }
    await wait.until(() => nowMs() >= endMs, Infinity);
    for (const reset of resets) await reset();
  }

  async #playLast(): Promise<void> {
    const { plan, nowMs, untilMs, recoveryMs } = this.#options;
    for (const name of this.#possible(plan.last ?? [])) {
      if (plan.ending.mayOverrun !== true) this.#setDeadline(untilMs);
      // Such a scenario may wait for several elections and restarts.
      else if (await this.#extendUntilServing()) this.#setDeadline(nowMs() + 6 * recoveryMs);
      else return;
      if (this.#goesOn()) await this.#play(this.#contextsFor(name)[0] ?? this.#context, name, 'first');
    }
  }

  async #playRandom(rows: readonly Choice[]): Promise<void> {
    this.#setDeadline(this.#untilMs);
    while (this.#goesOn() && (rows.length + this.#unused.length > 0 || this.#rows.leastFilled() !== undefined)) {
      const choice = key(this.#options.seed, 'turn', this.#randomTurns++);
      const isTurnOfTable = rows.length === 0 || random(choice, 'table').next() < composition.tableRow;
      const ofTable = isTurnOfTable ? this.#rows.leastFilled() : undefined;
      if (ofTable !== undefined) {
        await this.#injectRow(ofTable);
        continue;
      }
      const row = pickByName(rows, choice);
      const releaseOther =
        row === undefined || random(choice, 'scheduled').next() < composition.scheduled
          ? await this.#nextScheduled(row !== undefined)
          : undefined;
      if (row === undefined) continue;
      const context = random(choice, 'group').pick(this.#contextsFor(row.name));
      if (!(await this.#play(context, row.name, 'random', releaseOther)))
        row.weight *= (scenarios[row.name] as Scenario).decay ?? 1;
    }
  }

  #setDeadline(atMs: number): void {
    for (const { wait } of this.#contexts) wait.deadlineMs = atMs;
  }

  #firstDeadlineMs(): number {
    return this.#untilMs - reserveMs * this.#options.untried().filter((kind) => !isRemoval(kind)).length;
  }

  /** A campaign leaves the second half of its run to scenarios that overlap other faults. */
  #hasTimeForFirst(): boolean {
    const { plan, nowMs } = this.#options;
    return this.#goesOn() && (plan.ending.triesEachKind === true || nowMs() < (this.#fromMs + this.#untilMs) / 2);
  }

  /** Yields each step only when the one before has ended, since that decides whether it is needed. */
  *#essentialSteps(): Generator<() => Promise<unknown>> {
    const { plan } = this.#options;
    for (const [name, isNeeded] of essentials)
      for (const context of this.#contextsFor(name)) {
        if (!plan.essentials.includes(name) || !isNeeded(context, plan.ending.mayOverrun === true)) continue;
        this.#played.push([name, context]);
        yield () => this.#play(context, name, 'first');
      }
    yield* plan.fillsTable === true ? this.#rowsOfRoles() : this.#missingKindsOfRoles();
  }

  /** Of several roles, each has to meet each kind of fault alone, however long that takes. */
  *#rowsOfRoles(): Generator<() => Promise<unknown>> {
    while (this.#contexts.length > 1) {
      const row = this.#rows.ofUntestedRole();
      if (row === undefined) return;
      yield () => this.#injectRow(row);
    }
  }

  /** For plans without the table. A fault counts for each role that it has hit. */
  *#missingKindsOfRoles(): Generator<() => Promise<unknown>> {
    const { missingKinds } = this.#options;
    for (const context of this.#contexts)
      for (const kind of missingKinds(context.name)) {
        const drawn = drawAtGroup({ ...context, random: random(this.#options.seed, context.name, kind) }, kind);
        if (drawn !== undefined) yield () => this.#scheduled({ kind, plan: drawn, forMs: shortestMs }, reserveMs);
      }
  }

  async #playEssentials(): Promise<void> {
    const { plan, nowMs, untilMs, recoveryMs } = this.#options;
    const { mayOverrun = false } = plan.ending;
    const { view, wait } = this.#context;
    this.#setDeadline(this.#firstDeadlineMs());
    for (const step of this.#essentialSteps()) {
      if (!(mayOverrun ? this.#goesOn() : this.#hasTimeForFirst())) return;
      // A step may wait for a lease, for the successor to serve, and for the recovery afterwards.
      if (mayOverrun) this.#setDeadline(Math.max(untilMs, nowMs() + durationsMs.beyondLease + 3 * recoveryMs));
      await step();
      // A restart of all nodes on one machine may take far longer than a failover, so it gets the rest of the step's time.
      if (mayOverrun && !view.isServing(nowMs() - recoveryMs)) await wait.updates(1, Infinity);
      // On a system that stays down, each further step would only wait for as long.
      if (mayOverrun && nowMs() > untilMs && !view.isServing(nowMs() - recoveryMs)) return;
    }
    if (mayOverrun && this.#goesOn()) this.#untilMs = Math.max(untilMs, nowMs() + this.#lengthMs / 2);
  }

  async #playFirst(): Promise<void> {
    this.#setDeadline(this.#firstDeadlineMs());
    for (const name of this.#possible(this.#options.plan.first))
      for (const context of this.#contextsFor(name)) {
        if (this.#isTimeForRows()) await this.#fillEmptyRows(shareOfRows * this.#lengthMs);
        const wasPlayed = this.#played.some((one) => one[0] === name && one[1] === context);
        if (!wasPlayed && this.#hasTimeForFirst()) await this.#play(context, name, 'first');
      }
  }

  /** The first scenarios fill many rows, so the others wait until one more scenario might leave them too little time. */
  #isTimeForRows(): boolean {
    const neededMs = this.#rows.empty().length * (shortestMs + this.#context.wait.failoverMs());
    const leftMs = this.#firstDeadlineMs() - this.#options.nowMs();
    return leftMs < Math.min(neededMs, shareOfRows * this.#lengthMs) + this.#longestScenarioMs;
  }

  /** They take at most `maxMs` in the whole run. */
  async #fillEmptyRows(maxMs = Infinity): Promise<void> {
    const { nowMs } = this.#options;
    while (this.#goesOn() && this.#rowsMs < maxMs) {
      const [row] = this.#rows.empty();
      if (row === undefined) return;
      const startMs = nowMs();
      await this.#injectRow(row);
      this.#rowsMs += nowMs() - startMs;
    }
  }

  async #injectRow(row: FaultRow): Promise<void> {
    const plan = await this.#rows.drawWhenReady(row);
    if (plan === undefined) return;
    // A clock has jumped as soon as it is set.
    const [forMs, maxMs] = row.direction === undefined ? [shortestMs, reserveMs] : [clockSkews.jumpLastsMs, 0];
    await this.#scheduled({ kind: row.kind.name, plan, forMs }, maxMs);
  }

  #firstConditionsOf(name: ScenarioName, { toleratesMinority }: ScenarioContext): readonly string[] {
    const { plan } = this.#options;
    const checksProgress = [...checkingProgress, ...(plan.last ?? [])].includes(name);
    const mayBeDisturbed = plan.first.includes(name) && !checksProgress;
    const applies: Readonly<Record<string, boolean>> = {
      slowDisks: mayBeDisturbed,
      movingData: mayBeDisturbed,
      // A late copy of a message makes a crashed node look alive, which would excuse its peers for not noticing the crash.
      duplicates: mayBeDisturbed && name !== 'crashInRecovery',
      divergingClocks: !withoutClockCondition.includes(name) && !(checksProgress && toleratesMinority),
    } satisfies Record<keyof typeof firstConditions, boolean>;
    return plan.firstConditions.filter((condition) => applies[condition] === true);
  }

  /** A verdict needs an effect of each kind, so these run after the scenarios' time, too: alone, and again if none was measurable. */
  async #tryEachKind(): Promise<void> {
    const { plan, nowMs, untried } = this.#options;
    let mayWait = plan.ending.mayOverrun === true;
    for (let attempt = 0; attempt < attemptsPerKind; attempt++) {
      const kinds = untried();
      for (const [i, kind] of kinds.entries()) {
        if (nowMs() > (plan.ending.lastStartMs ?? Infinity) * (this.#options.slowdown?.() ?? 1)) return;
        // On a system that stays down, each further wait would only take as long.
        mayWait &&= await this.#extendUntilServing();
        this.#setDeadline(nowMs() + Math.max(shortestMs, (this.#untilMs - nowMs()) / (kinds.length - i)));
        const fault = this.#take((one) => one.kind === kind);
        await this.#scheduled(fault && attempt === 0 ? { ...fault, forMs: this.#aloneMs(fault) } : fault);
      }
    }
  }

  /** A deadline may have ended the last wait for recovery, and a fault tests nothing in an outage. Resolves to whether the system serves. */
  async #extendUntilServing(): Promise<boolean> {
    const { view, wait } = this.#context;
    const { nowMs } = this.#options;
    const startMs = nowMs();
    if (view.isServing(startMs - shortestMs)) return true;
    this.#setDeadline(Infinity);
    const hasRecovered = await wait.recovery();
    if (hasRecovered) this.#untilMs += nowMs() - startMs;
    return hasRecovered;
  }

  /** How long the first fault of a kind lasts. One that strikes again and again needs time, and later other faults disturb it. */
  #aloneMs({ kind, plan, forMs }: ScheduledFault): number {
    if (hasSteps(kind)) return 0;
    const { repeating } = this.#context.faults.transient.find((one) => one.kind.name === kind)?.kind ?? {};
    return repeating?.includes(plan.shape) === true ? durationsMs.repeatingAlone : forMs;
  }

  /** The contexts in which the scenario may be played. Those with a leader come first, since a short run has time for few. */
  #contextsFor(name: ScenarioName): readonly ScenarioContext[] {
    return this.#contexts
      .filter((context) => isPossible(context, scenarios[name]))
      .sort((a, b) => Number(b.view.hasLeaders) - Number(a.view.hasLeaders));
  }

  #possible(names: readonly string[]): readonly ScenarioName[] {
    return names.filter(isScenarioName).filter((name) => this.#contextsFor(name).length > 0);
  }

  #allowed(all: Readonly<Record<string, Condition>>, names: readonly string[]): Readonly<Record<string, Condition>> {
    return Object.fromEntries(
      Object.entries(all).filter(([name, { needs }]) => names.includes(name) && this.#context.faults.allows(needs)),
    );
  }

  #choices(names: readonly string[]): readonly Choice[] {
    return this.#possible(names).map((name) => {
      const { interrupts }: Scenario = scenarios[name];
      return { name, weight: interrupts === undefined ? 1 : weightOfActivity(this.#context, interrupts) };
    });
  }

  #hasTime(): boolean {
    const { wait } = this.#context;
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
    const { wait } = this.#context;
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
    const leaders = this.#contexts.flatMap(({ view }) => view.leaders());
    const { done, release } = await this.#options.inject(fault.kind, fault.plan);
    const hit = listOf(fieldsOf(done)['nodes']);
    const { view, load, wait } =
      this.#contexts.find((context) => context.view.nodes.some((node) => hit.includes(node))) ?? this.#context;
    const victims = view.unavailable();
    const isFailover = victims.some((node) => hit.includes(node) && (!view.hasLeaders || leaders.includes(node)));
    if (isFailover && victims.length < majorityOf(view.nodes.length)) await load.untilReplaced(victims);
    else await wait.sleep(Math.max(fault.forMs, Math.min(maxMs, wait.failoverMs())));
    await release();
    await wait.recovery();
  }

  /** Resolves to false if the scenario has found no site. `releaseOther` ends a fault that overlaps it. */
  async #play(
    base: ScenarioContext,
    name: ScenarioName,
    phase: 'first' | 'random',
    releaseOther?: Release,
  ): Promise<boolean> {
    const { plan, nowMs, beforeScenario, afterScenario, onPlay } = this.#options;
    const isFirst = phase === 'first';
    const isHardest = isFirst && plan.firstAreHardest;
    const extraSteps = isFirst
      ? []
      : this.#choices(plan.extraSteps).filter((step) => isPossible(base, scenarios[step.name]));
    const possible = isFirst
      ? this.#allowed(firstConditions, this.#firstConditionsOf(name, base))
      : {
          ...this.#allowed(conditions, plan.conditions),
          ...(this.#missingSkewMs() > 0 && { divergingClocks: firstConditions.divergingClocks }),
        };
    const isAlone = isFirst || (releaseOther === undefined && extraSteps.length + Object.keys(possible).length === 0);
    const context: ScenarioContext = {
      ...base,
      isHardest,
      hasOptionalSteps: plan.hasOptionalSteps && !isHardest,
      toleratesMinority: base.toleratesMinority && isAlone,
      affected: new Set(),
    };
    const plays = (this.#plays.get(name) ?? 0) + 1;
    this.#plays.set(name, plays);
    const options = {
      seed: key(this.#options.seed, name, plays),
      extraSteps,
      probability: plan.extraStepOdds,
      onPlay,
      conditions: possible,
      hasTime: () => this.#hasTime(),
    };
    const startMs = nowMs();
    this.#isOver = !beforeScenario();
    const onEnd = this.#isOver ? undefined : this.#options.onScenario?.(name);
    const hasMissed = !this.#isOver && (await playComposed(context, name, options)) === false;
    onEnd?.();
    this.#longestScenarioMs = Math.max(this.#longestScenarioMs, nowMs() - startMs);
    if (hasMissed) this.#missedMs += nowMs() - startMs;
    await releaseOther?.();
    if (!this.#context.faults.areAllMembers()) this.#isOver ||= (await this.#options.beforeRejoin?.()) === false;
    this.#isOver ||= !(await restoreMembers(this.#context)) || !(await afterScenario(context));
    return !hasMissed;
  }
}
