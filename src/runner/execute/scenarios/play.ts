/** Sets up the context for the fault scenarios of a run, and plays them under a steady or a directed load. */

import type { Pause } from '../../../../nemesis/background.ts';
import type { Release, ScheduledFault } from '../../../../nemesis/fault.ts';
import { Catalog } from '../../../../nemesis/scenarios/catalog.ts';
import { ScenarioDriver, type DriverOptions } from '../../../../nemesis/scenarios/driver.ts';
import { restartBudget } from '../../../../nemesis/scenarios/parameters.ts';
import type { ScenarioPlan } from '../../../../nemesis/scenarios/plan.ts';
import type { Group, Injector, ScenarioContext } from '../../../../nemesis/scenarios/context.ts';
import { steadyLoad } from '../../../../nemesis/scenarios/steady-load.ts';
import { Waits, type WaitOptions } from '../../../../nemesis/scenarios/waits.ts';
import { random } from '../../../core/random.ts';
import { thread } from '../../../sim/thread.ts';
import { drawnPart, machinesOf, scheduledFaults } from '../../../store/plan.ts';
import { toleratesOneWayCuts } from '../../watch/service/timeline.ts';
import { statusAgreement } from '../ending/compare-replicas.ts';
import type { ClientLoad } from '../clients/requests.ts';
import { learnWhoServes } from '../ending/first-calls.ts';
import { retryFailedKeys, retryKeys, retryUnserved, updatingNodes } from '../ending/retries.ts';
import type { Run } from '../run.ts';
import { primitiveFaults, type PrimitiveFaults } from '../primitive-faults.ts';
import { loadInRounds } from '../trials/load.ts';
import { haveSameMembers, inspect, settle, type Directed } from './after-scenario.ts';
import { directedLoad, measuringFailovers } from './directed-load.ts';
import { hasVersionPhases, injectorOf } from './injector.ts';
import { PlannedFaults } from './planned-faults.ts';
import { harmedDisk, hasGivenUp } from './harmed-disk.ts';
import { faultTable, missingKinds } from '../../check/fault-table.ts';
import type { ReadBack } from './read-back.ts';
import { toleratesMinority } from '../../resolve/claims.ts';
import { timeoutsOf } from '../../plan/timeouts.ts';
import { playVersionPhases, type PhaseOptions } from '../../../../nemesis/scenarios/version-phases.ts';
import { versionPhases } from '../../../definitions/version-phases.ts';
import type { LoadRows } from '../clients/load-rows.ts';

const startsWithinMs = 30_000;
/** Where operations don't show whether the system serves, no wait for one lasts longer. */
const blindWaitMs = 2000;

interface SteadyParts {
  readonly load: ClientLoad;
  readonly rows: LoadRows;
  readonly pause: Pause;
  readonly readBack: ReadBack;
}

/** Plays the scenarios beside the run's load. */
export function playUnderSteadyLoad(
  run: Run,
  scenarios: ScenarioPlan,
  { load, rows, pause, readBack }: SteadyParts,
): Promise<void> {
  return play(run, scenarios, {
    schedule: scheduledFaults(run.plan).filter(({ kind }) => kind !== 'upgrade' || !hasVersionPhases(run)),
    pause,
    loadOf: (wait) => ({
      ...steadyLoad(wait, (meanwhile) => readBack.readLatest(meanwhile)),
      ...(rows.has('denseBurst') && { densely: (fault) => rows.densely(fault) }),
    }),
    planned: new PlannedFaults(run, rows),
    primitives: primitiveFaults(run, pause),
    load,
    ...(hasVersionPhases(run) && { earlierData: readBack }),
    afterScenario: (context) => settle(run, load, context),
  });
}

/** Resolves to whether the run has a violation, which more calls could only hide. */
export async function playUnderDirectedLoad(parts: Omit<Directed, 'load'>, scenarios: ScenarioPlan): Promise<boolean> {
  const { run, clients, source } = parts;
  const { hasStalled } = run.watchers.service;
  const load = directedLoad(parts, source);
  const { callsMax = Infinity, lastStartMs = Infinity } = scenarios.ending;
  let health = 'healthy';
  await play(run, scenarios, {
    loadOf: (wait) => measuringFailovers(load, wait),
    schedule: [],
    planned: new PlannedFaults(run),
    primitives: parts.faults,
    load: loadInRounds(parts),
    pause: (ms, isDone = () => false) => clients.until(isDone, ms).then(() => !run.abort.signal.aborted),
    async afterScenario(context) {
      if (hasStalled()) return false;
      if (context.affected.size > 0) health = await inspect({ ...parts, load }, context, scenarios.checksReplicas);
      if (health !== 'healthy' || (context.affected.size > 0 && source.isInvalid())) return false;
      return load.started() <= callsMax && !source.isFull() && run.time.nowMs() <= lastStartMs;
    },
  });
  await clients.idle();
  // A node with a bad disk may have stopped, which only the final checks can tell.
  if (run.plan.badDisk !== undefined) health = 'suspect';
  // A call that was still in flight may explain what looked like a violation.
  return health === 'diverged' || hasStalled() || source.isInvalid();
}

type PlayOptions = Pick<DriverOptions, 'schedule' | 'afterScenario'> &
  Pick<GroupOptions, 'pause' | 'loadOf'> & {
    readonly planned: PlannedFaults;
    readonly primitives: PrimitiveFaults;
    readonly load: ClientLoad;
    /** Present if the scenarios are played in each phase of an upgrade. */
    readonly earlierData?: ReadBack;
  };

async function play(
  run: Run,
  scenarios: ScenarioPlan,
  { schedule, pause, planned, primitives, load, loadOf, earlierData, ...forDriver }: PlayOptions,
): Promise<void> {
  const { plan, underTest, cluster, time, played, supports } = run;
  const { triedSites, ending } = scenarios;
  const isInitial = ({ kind }: ScheduledFault): boolean =>
    underTest.faults.some(({ name, isInborn }) => name === kind && isInborn === true);
  const later = schedule.filter((fault) => !isInitial(fault));
  // With a Byzantine node, one more fault may rightly stop the system. Waiting for it would use up the run.
  const mayStall = later.length < schedule.length;
  const recoveryMs = supports.observeService && !mayStall ? timeoutsOf(underTest.system).failoverMs : blindWaitMs;
  const groups = groupsOf(run, { pause, loadOf, recoveryMs, mayStall, faults: injectorOf(run, primitives, planned) });
  const [{ wait }] = groups;
  const catalog = new Catalog(triedSites ?? []);
  const watch = triedSites !== undefined && (cluster.native?.() ?? null) !== null ? cluster.faults.sites : undefined;
  const context: ScenarioContext = {
    ...groups[0],
    groups,
    random: random(plan.seed, 'scenarios'),
    sites:
      watch === undefined
        ? null
        : {
            catalog,
            hold: primitives.holdAtSite,
            listen: (listener) => watch.listen(listener),
            coverFunctions: (node) => watch.coverFunctions(node),
          },
    // The bundled faults wait for a restart by themselves.
    untilListens: (node, isDone) =>
      wait.until(
        () => scenarios.faults === 'bundled' || isDone?.() === true || cluster.listens?.(node) !== false,
        supports.observeService ? startsWithinMs : blindWaitMs,
      ),
    untilAllServed: () => retryUnserved(run, load, { isOver: () => wait.isOver() }),
    affected: new Set(),
    disk: harmedDisk(run, primitives, planned),
    toleratesOneWayCuts: toleratesOneWayCuts(underTest.system),
    isHardest: false,
    hasOptionalSteps: false,
    emptyPairs: scenarios.emptyPairs ?? [],
    outageMs: scenarios.outageMs,
  };
  const unlisten = watch?.listen({ onSite: (node, site) => catalog.add(node, site, time.nowMs()) });
  const releases: Release[] = [];
  for (const fault of schedule.filter(isInitial)) releases.push((await planned.inject(fault.kind, fault.plan)).release);
  const kinds = [...new Set(later.map(({ kind }) => kind))];
  const options: DriverOptions = {
    ...forDriver,
    plan: scenarios,
    seed: plan.seed,
    untilMs: drawnPart(plan).reactive?.untilMs ?? Infinity,
    recoveryMs,
    missingKinds: (role) => missingKinds(run, role),
    table: faultTable(run),
    nowMs: time.nowMs,
    slowdown: () => cluster.clock.slowdownSince?.(time.startMs()) ?? 1,
    schedule: later.filter(({ kind }) => plan.avoid?.includes(kind) !== true),
    onPossible: (names) => played.possible.push(...names),
    onPlay: (name) => played.steps.push({ name, atMs: time.nowMs() }),
    onScenario: (name) => recordScenario(run, name),
    inject: (kind, faultPlan) => planned.inject(kind, faultPlan),
    skew: planned.skew,
    watchAgreement: () => statusAgreement(run),
    beforeRejoin: () => haveSameMembers(run, context),
    beforeRandom: () => planned.onComposing(),
    untried: () => (ending.triesEachKind === true ? kinds.filter((kind) => !planned.tested.has(kind)) : []),
    beforeScenario: () =>
      run.cutoff.record === null &&
      !hasGivenUp(context) &&
      (ending.limitsRestarts !== true || beginScenario(run, catalog, primitives)),
  };
  // Some faults have to meet the first requests.
  if (options.schedule[0]?.atMs !== 0) await learnWhoServes(run, load, options.untilMs / 4);
  if (earlierData === undefined) await new ScenarioDriver(context, options).run();
  else
    await playVersionPhases(context, {
      ...options,
      ...phaseOptions(run, context, { readBack: earlierData, planned, load }),
    });
  for (const release of releases) await release();
  unlisten?.();
  if (triedSites !== undefined) played.sites = catalog.coverage();
}

function phaseOptions(
  run: Run,
  { wait, untilAllServed }: ScenarioContext,
  { readBack, planned, load }: { readBack: ReadBack; planned: PlannedFaults; load: ClientLoad },
): PhaseOptions {
  const { plan, underTest, cluster } = run;
  const { versions } = cluster.faults;
  const { hasStalled } = run.watchers.service;
  const prng = random(plan.seed, 'version phases');
  const checkService = async (): Promise<void> => {
    // The checks have their own timeouts.
    wait.deadlineMs = Infinity;
    if (await wait.recovery()) await wait.updates(2 * plan.nodes.length);
    await untilAllServed();
  };
  return {
    phases: versionPhases(underTest.system, prng.shuffle(machinesOf(plan)), (nodes) => 1 + prng.int(nodes - 1)),
    hasVersion: async (node, version) => versions?.of(node) === version && (await versions.serving(node)) !== null,
    retireKeys: () => readBack.retireKeys(),
    async readEarlierData({ leavesSome }) {
      await readBack.readRetired(leavesSome, (isDone) => wait.until(isDone, Infinity));
      if (leavesSome || wait.isOver()) return;
      await checkService();
      const key = readBack.oldKey();
      const atEachNode = key === undefined ? [] : updatingNodes(run).map((node) => ({ node, key }));
      await run.clients.paused(() => retryKeys(run, load, atEachNode));
    },
    async checkPhase() {
      await checkService();
      if (!hasStalled()) await readBack.readAll((isDone) => wait.until(() => isDone() || hasStalled(), Infinity));
      await run.clients.paused(() => retryFailedKeys(run, load));
      return !hasStalled();
    },
    forgetTriedKinds: () => planned.tested.clear(),
  };
}

/** Returns a function that records the scenario's end. */
function recordScenario({ played, time }: Run, name: string): () => void {
  const period = { name, fromMs: time.nowMs(), toMs: null as number | null };
  played.scenarios.push(period);
  return () => void (period.toMs = time.nowMs());
}

interface GroupOptions extends Pick<WaitOptions, 'pause' | 'recoveryMs'> {
  readonly loadOf: (wait: Waits) => Group['load'];
  readonly faults: Injector;
  readonly mayStall: boolean;
}

function groupsOf(run: Run, { loadOf, faults, mayStall, ...forWaits }: GroupOptions): ScenarioContext['groups'] {
  const { underTest, time, supports } = run;
  const { groups } = run.watchers.replication;
  const { backoffMs, majority } = run.watchers.service;
  const [first, ...others] = groups;
  const { rate = 0 } = drawnPart(run.plan);
  const groupOf = ({ name, hasClients, view }: typeof first): Group => {
    const wait = new Waits({
      ...forWaits,
      view,
      mayHideLeader: supports.runPrograms,
      nowMs: time.nowMs,
      backoffMs: () => backoffMs(time.nowMs()),
      slowdownSince: (fromMs) => run.cluster.clock.slowdownSince?.(time.startMs() + fromMs) ?? 1,
      callEveryMs: rate > 0 ? 1000 / rate : 0,
      needsTime: () => majority?.needsTime(time.nowMs()) === true,
    });
    return {
      name,
      hasClients,
      view,
      wait,
      load: loadOf(wait),
      // A change of the members names all nodes with clients.
      faults: view === first.view ? faults : withoutMembership(faults),
      toleratesMinority: !mayStall && toleratesMinority(underTest.system, view.nodes.length),
    };
  };
  return [groupOf(first), ...others.map(groupOf)];
}

const withoutMembership = (faults: Injector): Injector => ({
  ...faults,
  allows: (kind) => kind !== 'membership' && faults.allows(kind),
  transient: faults.transient.filter(({ kind }) => kind.name !== 'membership'),
});

/** Counts a scenario, unless the run has used up its budget. */
function beginScenario(
  { plan, watchers, played, time, hooks }: Run,
  catalog: Catalog,
  { restarts }: PrimitiveFaults,
): boolean {
  const { sitesEach, least, most } = restartBudget;
  const startsMs = played.trialStartsMs;
  thread.onProgress();
  if (watchers.failures.crashes.length > 0 || startsMs.length >= (drawnPart(plan).trials?.count ?? Infinity))
    return false;
  if (restarts() >= Math.min(most, Math.max(least, catalog.size / sitesEach))) return false;
  startsMs.push(time.nowMs());
  hooks.onActivity?.({ text: `scenario ${startsMs.length}` });
  catalog.activity = 'idle';
  return true;
}
