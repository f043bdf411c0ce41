/**
 * Runs a campaign: one simulated run per seed, on all cores. It groups failures into classes, and shrinks each class to
 * a minimal schedule. Results are saved as they arrive, so that a campaign can be stopped and resumed.
 */

import type { Definition } from '../../../systems/definition.ts';
import { clewCode } from '../../core/code.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { testsWorkload } from '../../core/tests-workload.ts';
import { loadSimulated } from '../../runner/resolve/extensions.ts';
import { nameNow } from '../../runner/check/failures.ts';
import { isExpectedRefusal } from '../../runner/check/races/evidence.ts';
import { acceptedFor } from '../../store/acceptance.ts';
import {
  campaignFile,
  hasSeed,
  seedCount,
  seedsOf,
  type CampaignTiming,
  type CampaignRecord,
} from '../../store/campaign.ts';
import type { DeclaredOperation } from '../../store/exercised.ts';
import { losses } from '../../store/recording.ts';
import { addSeedResults, sortSeedResults, type SeedResult } from '../../store/seed-results.ts';
import { writeJson } from '../../store/write.ts';
import { withActivities } from './execute/activities.ts';
import { learningStrategies } from './plan/learning.ts';
import { handOut, withPlans } from './execute/hand-out.ts';
import { oneThreadFirst, pool, type Pool } from './execute/pool.ts';
import { proposals as proposalsOf } from './plan/proposals.ts';
import { withProposedSeeds, writeProposed } from './store/proposed-files.ts';
import { minimalRuns } from './shrink/minimal-runs.ts';
import type { CampaignOptions, CampaignProgress, Shrunk } from './campaign-api.ts';
import { drawFor, withProposed } from './plan/strategy.ts';
import { tally } from './check/tally.ts';
import { expectedChecks, firstWarnings, optionalFaults } from './check/campaign-checks.ts';
import { suspectList } from './check/suspects.ts';
import { plansOf } from '../../store/proposed-plan.ts';
import { storeFirstRuns } from './store/first-runs.ts';
import type { FunctionEntries } from '../../cluster/sites.ts';
import { programCoverage } from './check/function-packages.ts';
import { probeRuns } from './check/probe-runs.ts';
import { logWriter } from '../../store/run-logs.ts';
import type { Results } from './execute/campaign-worker.ts';
import { expectedPairs } from './check/expected-pairs.ts';

export type Campaign = Awaited<ReturnType<typeof runCampaign>>;

/** On a farm, shrinking starts once a class has this many runs, while other seeds continue. */
const earlyRuns = 3;
/** How long a campaign that has to stop waits for the runs in progress. One run of a large server takes minutes. */
const graceMs = 5000;
/** Give up after this many broken runs in a row: the definition is wrong, or this machine lacks something. */
const hopeless = 20;
/** Give up sooner if no run has ever finished: a service that does not start takes seconds each time. */
const hopelessAtFirst = 5;
/** How often a campaign checks its budget, and reports progress. */
const tickMs = 1000;
/** A thread batches results for about this long. A report after each quick run would slow the campaign. */
const sliceMs = 100;

export async function runCampaign(
  options: CampaignOptions,
  onProgress: (progress: CampaignProgress) => void,
  signal: AbortSignal,
) {
  const { asked, directory, earlier, farm, lost = losses() } = options;
  const startedAt = new Date().toISOString();
  const code = await clewCode();
  const began = performance.now();
  const state = await earlierResults(options);
  const { sum, suspects, done, draw, proposals } = state;
  const total = seedCount(asked);
  let [busyMs, events, virtualMs] = [0, 0, 0];
  let isEnough = false;
  const isHopeless = brokenRunWatch(sum, onProgress);
  const advise = adviser(onProgress);
  const warn = firstWarnings(asked, onProgress);
  const shrunk: Required<Shrunk> = { smallest: new Map(), problems: new Map(), firstRuns: new Map() };

  let functions: Pick<CampaignRecord, 'functions'> = {};
  const record = () =>
    withProposedSeeds(suspects.addTo({ ...sum.record(asked, shrunk, code), ...functions }), proposals);
  const writeRecord = (): Promise<void> => lost.attempt(() => writeJson(campaignFile(directory, 'campaign'), record()));
  const mayShrink = (): boolean => !signal.aborted && lost.first() === null;
  const mayGoOn = (): boolean => !isEnough && mayShrink() && hasTime(options, performance.now() - began, sum.runs());
  const reportProgress = (): void =>
    onProgress({
      kind: 'runs',
      done: sum.runs(),
      total,
      events,
      virtualMs,
      elapsedMs: performance.now() - began,
      failures: sum.counts(),
      ...omitUndefined({ farm: farm?.record(), activity: workers.activity() }),
    });

  await writeRecord();
  const workers = withActivities(withPlans(workersFor(options), proposals), sum.isAccepted, onProgress);
  const storing = { ...options, lost, workers, ...shrunk, onProgress, signal };
  const shrink = minimalRuns({ ...storing, runsOf: sum.failed });
  const { hurry, stopSoon } = gracePeriod(signal);
  const ticking = setInterval(() => {
    if (mayGoOn()) {
      if (sum.runs() < total) reportProgress();
    } else if (farm !== undefined) farm.release();
    // Without any run, the campaign would have nothing to say.
    else if (sum.runs() > 0) stopSoon();
  }, tickMs);
  try {
    reportProgress();
    const left = total - sum.runs();
    const batch = farm === undefined ? { sliceMs } : { batch: (given: number) => farm.batch(left - given) };
    const seeds = seedsOf(asked, done);
    const save = await resultWriter(directory);
    await handOut({ workers, seeds, proposals, mayGoOn, hurry, ...batch }, async (ran) => {
      await lost.attempt(() => save(ran));
      busyMs += ran.tookMs;
      for (const result of ran.results) take(result);
      reportProgress();
    });
    suspects.setPending(workers.pendingSuspects());
    if (hurry.aborted) workers.abandon?.();
    await lost.attempt(() => sortSeedResults(directory, asked));
    functions = await namedFunctions(sum.functions());
    await writeRecord();
    if (mayShrink()) await lost.attempt(() => probeRuns(sum, storing));
    await lost.attempt(() => writeProposed(directory, record(), draw, proposals));
    await writeRecord();
    for (const failure of sum.toShrink(options.failFast)) if (mayShrink()) await shrink(failure);
    await storeFirstRuns(record().failures, state.planOf, storing);
    if (mayShrink()) await lost.attempt(() => storeSuspects(record(), state, options, onProgress, signal));
  } finally {
    clearInterval(ticking);
    await lost.attempt(() => workers.end());
  }
  await writeRecord();
  const timing = timingWith(earlier, {
    startedAt,
    seconds: (performance.now() - began) / 1000,
    jobs: options.jobs,
    busySeconds: busyMs / 1000,
    ...omitUndefined({ farm: farm?.record() }),
  });
  await lost.attempt(() => writeJson(campaignFile(directory, 'timing'), timing));
  // It is complete if the run of every seed came to an end.
  return { record: record(), timing, isComplete: sum.runs() - sum.broke() === total };

  function take(result: SeedResult): void {
    events += result.events;
    virtualMs += result.virtualMs;
    sum.add(result);
    suspects.add(result);
    if (isHopeless(result)) isEnough = true;
    advise(result);
    warn(result);
    isEnough ||= sum.runs() === 1 && needsOtherDefinition(result);
    for (const one of result.failures.filter((failure) => !sum.isAccepted(failure))) {
      const times = sum.failed(one.failure).length;
      if (times === 1) onProgress({ kind: 'failure', seed: result.seed, ...one });
      if (options.failFast) isEnough = true;
      // Probing may still move the run to another class.
      if (farm !== undefined && times === earlyRuns && result.traits === undefined) void shrink(one.failure);
    }
  }
}

/** `hurry` aborts a little after `signal`, or after the first call of `stopSoon`. */
function gracePeriod(signal: AbortSignal) {
  const hurry = new AbortController();
  const stopSoon = (): void => void setTimeout(() => hurry.abort(), graceMs).unref();
  signal.addEventListener('abort', stopSoon);
  return { hurry: hurry.signal, stopSoon };
}

/** Logs are written with their results, so that an interrupt loses none. */
async function resultWriter(directory: string) {
  const writeLog = await logWriter(directory);
  return async ({ results, logs = {} }: Results): Promise<void> => {
    for (const [seed, text] of Object.entries(logs)) await writeLog(Number(seed), text);
    await addSeedResults(directory, results);
  };
}

function hasTime({ budgetMs, farm }: CampaignOptions, elapsedMs: number, runs: number): boolean {
  if (budgetMs === null || elapsedMs < budgetMs) return true;
  // On a busy machine, the start alone can outlast a short budget. A budget of 0 only merges, and a farm may have no worker.
  return runs === 0 && budgetMs > 0 && farm === undefined;
}

/** Returns a function that takes each result after `sum` has, and says whether too many runs have broken. */
function brokenRunWatch(sum: ReturnType<typeof tally>, onProgress: (progress: CampaignProgress) => void) {
  let inARow = 0;
  return ({ broke }: SeedResult): boolean => {
    inARow = broke === true ? inARow + 1 : 0;
    if (sum.broke() === sum.runs()) return inARow >= hopelessAtFirst;
    if (inARow === hopeless) onProgress({ kind: 'hopeless', runs: hopeless });
    return inARow >= hopeless;
  };
}

async function namedFunctions(programs: readonly FunctionEntries[]): Promise<Pick<CampaignRecord, 'functions'>> {
  return programs.length === 0 ? {} : { functions: await Promise.all(programs.map(programCoverage)) };
}

/** Reports each piece of advice with the first run that has it. */
function adviser(onProgress: (progress: CampaignProgress) => void): (result: SeedResult) => void {
  const advised = new Set<string>();
  return ({ seed, unknown, advice }) => {
    if (unknown === null || advice === undefined || advised.has(advice)) return;
    advised.add(advice);
    onProgress({ kind: 'undecided', seed, reason: unknown, advice });
  };
}

/** With `--no-shrink`, only the runs of confirmed failures are repeated. */
async function storeSuspects(
  record: CampaignRecord,
  { suspects, planOf }: Awaited<ReturnType<typeof earlierResults>>,
  { directory, shrinkMs }: CampaignOptions,
  onProgress: (progress: CampaignProgress) => void,
  signal: AbortSignal,
): Promise<void> {
  for (const suspect of record.suspects ?? []) {
    if (shrinkMs === null || signal.aborted) return;
    const { seed } = suspect;
    onProgress({ kind: 'storing', seed, what: 'suspect' });
    await suspects.store(suspect, planOf(seed), directory, signal);
  }
}

/** Whether no trial can be compared until the definition changes, as when its recording does not replay. */
const needsOtherDefinition = ({ advice, compared, failures }: SeedResult): boolean =>
  advice !== undefined && compared?.trials === 0 && failures.length === 0;

/** They learn whether a failure may be accepted, since a run that stopped at an accepted race would hide the others. */
function workersFor(options: CampaignOptions): Pool {
  const workers = options.farm ?? threadsFor(options);
  const { accept = [] } = options;
  return { ...workers, assign: (work, onReport) => workers.assign({ ...work, accept }, onReport) };
}

/** A budget asks for as many runs as fit into it, so all threads start at once. */
function threadsFor({ asked, jobs, failFast, budgetMs }: CampaignOptions): Pool {
  const all = pool(asked, jobs);
  return failFast && budgetMs === null ? oneThreadFirst(all) : all;
}

/** The probes, or `sometimes` statements, that some run should reach. */
const expectedCoverage = (system: Definition): readonly string[] =>
  system.systemKind === 'servers' ? Object.keys(system.promises?.sometimes ?? {}) : (system.coverage ?? []);

function declaredOperations(system: Definition, workload: string | null): readonly DeclaredOperation[] {
  const runsTests =
    workload === null ? system.workloads.every((name) => name === testsWorkload) : workload === testsWorkload;
  const tests = system.compose?.tests;
  if (runsTests && tests !== undefined)
    // A `first` command runs before the history begins.
    return tests.commands
      .filter(({ kind }) => kind !== 'first')
      .map(({ name }) => ({ operation: name, isCommand: true }));
  return Object.entries(system.promises?.operations ?? {}).map(([operation, one]) => ({
    operation,
    ...(isExpectedRefusal(one) && { isExpectedRefusal: true }),
  }));
}

/** The tally and the seeds of the results from earlier sessions. */
async function earlierResults({
  asked,
  directory,
  farm,
  budgetMs,
  strategies,
  triedSites,
  accept = [],
}: CampaignOptions) {
  const { system } = await loadSimulated(asked.system, asked.settings);
  const sum = tally(
    expectedCoverage(system),
    system.figures,
    acceptedFor(accept, system.name),
    declaredOperations(system, asked.workload),
    await expectedChecks(asked),
    await optionalFaults(asked),
    await expectedPairs(asked),
  );
  const suspects = suspectList(sum.isAccepted);
  const done = new Set<number>();
  const draw = await drawFor(asked);
  const learning =
    budgetMs === 0 ? [] : (strategies ?? (await learningStrategies(asked, draw, sum.isAccepted, triedSites, accept)));
  const proposals = proposalsOf(asked, draw, learning);
  const add = (found: SeedResult, source: string): SeedResult => {
    const result = proposals.restored(found, source);
    done.add(result.seed);
    const failures = result.failures.map((one) => ({ ...one, failure: nameNow(one.failure) }));
    sum.add({ ...result, failures });
    suspects.add(result);
    return result;
  };
  const stoppedAtAccepted = ({ compared, failures }: SeedResult): boolean =>
    compared?.skipped !== undefined && failures.every(sum.isAccepted);
  // Broken and incomplete runs are repeated, unless no runs are started at all.
  const isKept = (result: SeedResult): boolean =>
    (result.broke !== true && !stoppedAtAccepted(result)) || budgetMs === 0;
  await sortSeedResults(directory, asked, (result) => add(result, campaignFile(directory, 'results')), isKept);
  for (const result of farm?.left.toSorted((a, b) => a.seed - b.seed) ?? []) {
    if (!hasSeed(asked, result.seed) || done.has(result.seed) || !isKept(result)) continue;
    await addSeedResults(directory, [add(result, 'the queue')]);
  }
  const planOf = (seed: number) => withProposed(draw, plansOf([seed], proposals.planOf).plans)(seed);
  return { sum, suspects, done, draw, proposals, planOf };
}

/** Adds up the timing of all sessions of a campaign. */
function timingWith(
  earlier: CampaignTiming | null,
  { startedAt, seconds, jobs, busySeconds, farm }: CampaignTiming,
): CampaignTiming {
  return {
    startedAt: earlier?.startedAt ?? startedAt,
    seconds: (earlier?.seconds ?? 0) + seconds,
    jobs: Math.max(farm?.machines.reduce((all, machine) => all + machine.jobs, 0) ?? jobs, earlier?.jobs ?? 0),
    busySeconds: (earlier?.busySeconds ?? 0) + busySeconds,
    ...omitUndefined({ farm }),
  };
}
