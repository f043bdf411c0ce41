/**
 * The kill matrix of a system: several campaigns against each of its mutants, and the same runs without a mutant, in which
 * nothing may fail. A campaign gets no hint of what a mutant needs, because the bugs of users come without one.
 */

import { cpus, loadavg } from 'node:os';
import { join } from 'node:path';
import type { Mutant, System } from '../../definitions/protocol.ts';
import { UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { packageVersion } from '../../core/package.ts';
import { loadSystem, systemUnderTestOf } from '../../runner/resolve/extensions.ts';
import { seedsOf } from '../../store/campaign.ts';
import { fileName } from '../../store/layout.ts';
import type { ControlRecord, HuntRecord, Kill, MatrixRecord, MutantRecord, SmallestKill } from '../../store/matrix.ts';
import type { SeedResult } from '../../store/seed-results.ts';
import { writeJson } from '../../store/write.ts';
import { checkOf, mostFrequent } from '../../store/failures.ts';
import { learningStrategies } from './plan/learning.ts';
import { handOut, withPlans } from './execute/hand-out.ts';
import { pool, type Pool } from './execute/pool.ts';
import { proposals as proposalsOf, type Proposals } from './plan/proposals.ts';
import { drawFor } from './plan/strategy.ts';
import { executeAndStore } from '../../runner/store/execute-and-store.ts';
import { silentObserver } from '../../runner/execute/run-events.ts';
import { parseDuration } from '../../core/duration.ts';
import { resolveFuzz, type FuzzOptions } from './resolve/campaign-options.ts';
import { shrinkClass, smallestFrom } from './shrink/shrink-class.ts';

export interface MatrixOptions extends Omit<Awaited<ReturnType<typeof resolveMatrix>>, 'storeDirectory'> {
  readonly command: string;
  readonly directory: string;
}

export type MatrixProgress =
  | {
      readonly kind: 'hunt';
      readonly mutant: string;
      /** From 0. */
      readonly place: number;
      readonly mutants: number;
      readonly campaign: number;
      readonly campaigns: number;
      readonly seeds: number;
    }
  | { readonly kind: 'shrinking'; readonly mutant: string; readonly operations: number; readonly faults: number }
  | { readonly kind: 'mutant'; readonly mutant: MutantRecord }
  | { readonly kind: 'control'; readonly done: number; readonly total: number; readonly failed: number };

/** Campaign k begins with the seed `k * stride + 1`. */
const stride = 100_000;

interface Running extends MatrixOptions {
  readonly onProgress: (progress: MatrixProgress) => void;
  readonly signal: AbortSignal;
}

export async function runMatrix(
  options: MatrixOptions,
  onProgress: Running['onProgress'],
  signal: AbortSignal,
): Promise<MatrixRecord> {
  const { requested, directory, jobs, campaigns } = options;
  const openingSeeds = controlSeeds(campaigns, campaigns);
  const running = { ...options, requested: { ...requested, openingSeeds }, onProgress, signal };
  const { system } = await loadSystem(requested.system);
  const startedAt = new Date().toISOString();
  const began = performance.now();
  const mutants: MutantRecord[] = [];
  /** The failing runs that were variations of others. */
  const varied: SeedResult[] = [];
  const write = (record: MatrixRecord): Promise<void> => writeJson(join(directory, 'matrix.json'), record);
  const recordOf = (control: MatrixRecord['control']): MatrixRecord => ({
    version: 1,
    clew: packageVersion(),
    startedAt,
    seconds: (performance.now() - began) / 1000,
    command: options.command,
    host: hostNow(),
    system: requested.system,
    name: system.name,
    description: system.description,
    jobs,
    campaigns,
    killBudgetS: options.killBudgetMs / 1000,
    mutants,
    control,
    notPlanted: system.notPlanted ?? [],
  });
  for (const [place, mutant] of system.mutants.entries()) {
    const { record, failing } = await runMutant(running, system, mutant, place);
    if (signal.aborted) return recordOf(null);
    mutants.push(record);
    varied.push(...failing.filter(({ plan }) => plan !== undefined));
    onProgress({ kind: 'mutant', mutant: record });
    await write(recordOf(null));
  }
  // A seed draws the same plan for every mutant, so these seeds and the variations include every kill.
  const longest = Math.max(
    0,
    ...mutants.flatMap(({ hunts }) => hunts).map(({ kill, seeds }) => (kill === null ? 0 : seeds)),
  );
  const seeds = controlSeeds(Math.max(longest * campaigns, options.controlMin), campaigns);
  const record = recordOf(await runControl(running, seeds, varied));
  await write(record);
  return record;
}

/** `count` seeds, taken evenly from the start of each campaign's range. */
export function controlSeeds(count: number, campaigns: number): readonly number[] {
  return Array.from({ length: count }, (_, i) => (i % campaigns) * stride + 1 + Math.floor(i / campaigns));
}

async function runMutant(
  running: Running,
  system: System,
  mutant: Mutant<never>,
  place: number,
): Promise<{ readonly record: MutantRecord; readonly failing: readonly SeedResult[] }> {
  const { jobs, campaigns, killBudgetMs: budgetMs, onProgress, signal } = running;
  const { name, broken, source, faults, killedBy, rare } = mutant;
  const mutants = system.mutants.length;
  const requested = { ...running.requested, mutant: name, hints: false } as const;
  const hunts: HuntRecord[] = [];
  const failing: SeedResult[] = [];
  const draw = await drawFor(requested);
  const workers = pool(requested, jobs);
  try {
    // Loading what workers run is no part of the search.
    await Promise.all(Array.from({ length: jobs }, () => workers.assign({ kind: 'seeds', seeds: [] })));
    for (let campaign = 0; campaign < campaigns && !signal.aborted; campaign++) {
      const seeds = { firstSeed: campaign * stride + 1, lastSeed: (campaign + 1) * stride };
      const proposals = proposalsOf({ ...requested, ...seeds }, draw, await learningStrategies(requested, draw));
      const found = await hunt(
        { workers: withPlans(workers, proposals), proposals, ...seeds, budgetMs, cpuMs: processCpuMs },
        (seeds) => onProgress({ kind: 'hunt', mutant: name, place, mutants, campaign, campaigns, seeds }),
        signal,
      );
      if (found.failing !== null) failing.push(found.failing);
      hunts.push(found.record);
    }
    const smallest = await smallestOf({ ...running, requested }, failing, withPlansOf(workers, failing));
    return { record: { name, broken, source, faults, killedBy, ...omitUndefined({ rare }), hunts, smallest }, failing };
  } finally {
    await workers.end();
  }
}

const withPlansOf = (workers: Pool, results: readonly SeedResult[]): Pool =>
  withPlans(workers, { planOf: (seed) => results.find((result) => result.seed === seed)?.plan });

export interface HuntOptions {
  readonly workers: Pool;
  readonly proposals?: Proposals;
  readonly firstSeed: number;
  readonly lastSeed: number;
  /** No runs are started once `cpuMs` has grown by this much. */
  readonly budgetMs: number;
  readonly cpuMs: () => number;
}

/** The CPU time of all threads. Unlike wall-clock time, it does not depend on the machine's load. */
function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/**
 * Searches for the first failing seed. Seeds start in order, and none after a failure. Earlier seeds still in progress
 * are awaited, so the result is the lowest failing seed.
 */
export async function hunt(
  { firstSeed, lastSeed, budgetMs, cpuMs, ...search }: HuntOptions,
  onRun: (seeds: number) => void,
  signal: AbortSignal,
) {
  const began = performance.now();
  const beganCpuMs = cpuMs();
  let busyMs = 0;
  let done = 0;
  /** The first seed of all whose run fails, however many workers there were. */
  let failing: SeedResult | null = null;

  const mayGoOn = (): boolean => !signal.aborted && failing === null && busyMs < budgetMs;
  await handOut({ ...search, seeds: seedsOf({ firstSeed, lastSeed }), batch: () => 1, mayGoOn }, (ran) => {
    busyMs = cpuMs() - beganCpuMs;
    for (const result of ran.results) {
      done++;
      if (result.failures.length > 0 && result.seed < (failing?.seed ?? Infinity)) failing = result;
    }
    onRun(done);
  });
  const found = failing as SeedResult | null;
  const record: HuntRecord = {
    firstSeed,
    seeds: found === null ? done : found.seed - firstSeed + 1,
    seconds: (performance.now() - began) / 1000,
    busySeconds: busyMs / 1000,
    kill: killOf(found),
  };
  return { failing: found, record };
}

function killOf(failing: SeedResult | null): Kill | null {
  const first = failing?.failures[0];
  if (failing === null || first === undefined) return null;
  return {
    seed: failing.seed,
    check: checkOf(first.failure),
    failures: failing.failures.map(({ failure }) => failure),
    reason: first.reason,
    ...omitUndefined({ isProposed: failing.isProposed }),
  };
}

/** Shrinks the failure class that killed the mutant in the most campaigns. */
async function smallestOf(
  { requested, shrinkMs, directory, onProgress, signal }: Running & { readonly requested: { readonly mutant: string } },
  failing: readonly SeedResult[],
  workers: Pool,
): Promise<SmallestKill | null> {
  const failure = mostFrequent(failing.flatMap(({ failures }) => failures.slice(0, 1).map((first) => first.failure)));
  if (failure === null || shrinkMs === null) return null;
  const { mutant } = requested;
  const began = performance.now();
  const { shrunk: best } = await shrinkClass(
    {
      requested,
      failure,
      runs: failing.filter(({ failures }) => failures[0]?.failure === failure),
      workers,
      budgetMs: shrinkMs,
      onProgress: (_seed, { operations, faults }) => onProgress({ kind: 'shrinking', mutant, operations, faults }),
    },
    signal,
  );
  if (best === null) return null;
  const { plan } = best;
  const seconds = (performance.now() - began) / 1000;
  const kept = fileName(mutant);
  await executeAndStore(plan, await systemUnderTestOf(plan), { directory: join(directory, kept) }, silentObserver);
  return { failure, ...smallestFrom(best, kept), seconds };
}

export function hostNow(): MatrixRecord['host'] {
  const model = cpus()[0]?.model.trim() ?? '';
  return {
    cpu: model === 'unknown' ? '' : model,
    cores: cpus().length,
    node: process.versions.node,
    platform: process.platform,
    load: loadavg()[0] ?? 0,
  };
}

/** How many failures of the control runs are listed. */
const listedMax = 20;

async function runControl(
  { requested, jobs, onProgress, signal }: Running,
  seeds: readonly number[],
  varied: readonly SeedResult[],
): Promise<ControlRecord> {
  const began = performance.now();
  const failed: { readonly seed: number; readonly failure: string; readonly reason: string }[] = [];
  let runs = 0;
  let unknown = 0;
  const workers = pool({ ...requested, mutant: null }, jobs);
  const run = (some: readonly number[], on: Pool): Promise<void> =>
    handOut({ workers: on, seeds: some, mayGoOn: () => !signal.aborted }, ({ results }) => {
      for (const { seed, failures, unknown: undecided } of results) {
        runs++;
        if (undecided !== null) unknown++;
        const [first] = failures;
        if (first !== undefined) failed.push({ seed, ...first });
      }
      onProgress({ kind: 'control', done: runs, total: seeds.length + varied.length, failed: failed.length });
    });
  try {
    await run(seeds, workers);
    for (const result of varied) await run([result.seed], withPlansOf(workers, [result]));
  } finally {
    await workers.end();
  }
  failed.sort((a, b) => a.seed - b.seed);
  const seconds = (performance.now() - began) / 1000;
  return { runs, unknown, failed: failed.slice(0, listedMax), failedRuns: failed.length, seconds };
}

export interface RequestedMatrix extends Pick<
  FuzzOptions,
  | 'system'
  | 'workload'
  | 'nodes'
  | 'faults'
  | 'settings'
  | 'feedback'
  | 'jobs'
  | 'shrink'
  | 'shrinkBudgetS'
  | 'storeDirectory'
> {
  /** Against each mutant. */
  readonly campaigns?: number;
  /** `60s`: CPU time of one campaign. */
  readonly killBudget?: string;
  /** The minimum number of runs without a mutant. */
  readonly control?: number;
}

const matrixDefaults = { campaigns: 10, killBudget: '60s', control: 200 } as const;

const campaignsMax = 1000;

/** Throws a UsageError that says what is wrong. */
export async function resolveMatrix({
  campaigns = matrixDefaults.campaigns,
  killBudget = matrixDefaults.killBudget,
  control = matrixDefaults.control,
  ...rest
}: RequestedMatrix) {
  const { requested, jobs, shrinkMs, storeDirectory } = await resolveFuzz(rest);
  const { system } = await loadSystem(rest.system);
  if (system.mutants.length === 0) throw new UsageError(`${system.name} has no mutants`);
  if (campaigns > campaignsMax) throw new UsageError(`--campaigns ${campaigns}: at most ${campaignsMax}`);
  return {
    /** What every campaign runs, whatever the mutant; its seeds are not used. */
    requested,
    jobs,
    campaigns,
    storeDirectory,
    /** CPU time for each campaign. */
    killBudgetMs: parseDuration(killBudget, '--kill-budget'),
    /** Control runs at least. */
    controlMin: control,
    /** For each mutant; null: nothing is shrunk. */
    shrinkMs,
  };
}
