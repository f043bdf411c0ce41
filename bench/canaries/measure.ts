/** Runs one campaign with canaries, and stores when each hit and each run's result came. */

import { hash } from 'node:crypto';
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Library from '../../nemesis/scenarios/library.ts';
import type { CampaignRecord } from '../../src/store/campaign.ts';
import type { PairTable } from '../../src/store/pairs.ts';
import type { SeedResult } from '../../src/store/seed-results.ts';
import { writeJson } from '../../src/store/write.ts';
import { jsonLines, watchCampaign } from '../known-bugs/campaign.ts';
import { filesOf, foldersOf, type Case, type Failure } from '../known-bugs/cases.ts';
import type { Patch } from '../known-bugs/registries.ts';
import { importFrom } from '../lib/checkout.ts';
import { sum } from '../lib/statistics.ts';
import { costCounter } from '../shares/costs.ts';
import type { Hit } from './canary.ts';

/** What decides a measurement, apart from a budget of CPU time. */
export interface CampaignKey {
  readonly name: string;
  /** From `projectHash`. */
  readonly project: string;
  /** The checkout's `clewCode`. Unlike a commit, it covers uncommitted edits, and ignores documents and tests. */
  readonly code: string;
  readonly processor: string;
  readonly flags: readonly string[];
  readonly firstSeed: number;
  /** Present if the campaign makes this many runs, whatever time they take. */
  readonly runs?: number | undefined;
}

export interface TimedHit extends Hit {
  readonly cpuSeconds: number;
}

export interface TimedRun {
  readonly seed: number;
  readonly hash: string;
  readonly failures: readonly Failure[];
  readonly hasVerdict: boolean;
  /** How many scenarios it played, also as extra steps. Absent if its result lists none. */
  readonly scenarios?: number;
  readonly cpuSeconds: number;
}

/** Its times count from the start of the campaign, so it also answers any smaller budget. */
export interface Measurement {
  readonly budgetSeconds: number;
  readonly hits: readonly TimedHit[];
  readonly runs: readonly TimedRun[];
  /** Present after a fixed number of runs, if the checkout counts pairs. */
  readonly pairs?: PairTable;
}

/** Whether a campaign needs no more of its budget. */
export type IsComplete = (measurement: Measurement) => boolean;

/** Of the versions, the service, its definition and the probes. */
export function projectHash(base: Case, patch: Patch): string {
  const paths = foldersOf(base).flatMap((folder) => globSync(join(folder, '**/!(case.json)')).sort());
  const files = [...paths.filter((path) => statSync(path).isFile()), ...filesOf(base).map(({ source }) => source)];
  const contents = files.map((path) => readFileSync(path, 'utf8'));
  return hash('sha256', JSON.stringify([base.bad, base.dependencies, contents, patch.id]));
}

/** Has the campaign's own files, Clew's output and the hits. */
export const folderOf = (results: string, key: CampaignKey): string =>
  join(results, key.name, `from-${key.firstSeed}-${hash('sha256', JSON.stringify(key)).slice(0, 12)}`);

/** Null if no stored campaign had at least this budget, or is complete. */
export function storedMeasurement(
  results: string,
  key: CampaignKey,
  budgetSeconds: number,
  isComplete?: IsComplete,
): Measurement | null {
  const path = `${folderOf(results, key)}.json`;
  if (!existsSync(path)) return null;
  const stored = JSON.parse(readFileSync(path, 'utf8')) as Measurement;
  if (key.runs !== undefined) return stored;
  if (stored.budgetSeconds < budgetSeconds && isComplete?.(stored) !== true) return null;
  const isInBudget = ({ cpuSeconds }: TimedHit | TimedRun): boolean => cpuSeconds <= budgetSeconds;
  return { budgetSeconds, hits: stored.hits.filter(isInBudget), runs: stored.runs.filter(isInBudget) };
}

interface MeasureOptions {
  readonly results: string;
  readonly checkout: string;
  readonly project: string;
  readonly budgetSeconds: number;
  readonly isComplete?: IsComplete;
}

/** `plays` also has the conditions under which scenarios were played. Only the checkout can tell their names apart. */
async function countScenarios(checkout: string, plays: SeedResult['plays']): Promise<Pick<TimedRun, 'scenarios'>> {
  if (plays === undefined) return {};
  const { scenarios } = (await importFrom(checkout, 'nemesis/scenarios/library.ts')) as typeof Library;
  return { scenarios: sum(Object.keys(scenarios).map((name) => plays[name] ?? 0)) };
}

function pairsIn(store: string): PairTable | undefined {
  const [file] = globSync('**/campaign-*/campaign.json', { cwd: store });
  return file === undefined ? undefined : (JSON.parse(readFileSync(join(store, file), 'utf8')) as CampaignRecord).pairs;
}

/** Throws, and stores nothing, if the campaign ends before its budget or hits no probe. */
export async function measure(key: CampaignKey, options: MeasureOptions, signal: AbortSignal): Promise<void> {
  const { results, checkout, project, isComplete } = options;
  let { budgetSeconds } = options;
  const store = folderOf(results, key);
  const hitsFile = join(store, 'hits.jsonl');
  const parameters = new URLSearchParams({
    hits: hitsFile,
    checkout: pathToFileURL(checkout).href,
    costs: costCounter(store),
  });
  const preloads = [new URL(`counter.ts?${parameters.toString()}`, import.meta.url).href];
  const campaign = {
    checkout,
    project,
    store,
    preloads,
    flags: key.flags,
    firstSeed: key.firstSeed,
    budgetRuns: key.runs,
  };
  const hits: TimedHit[] = [];
  const runs: (TimedRun & { readonly plays: SeedResult['plays'] })[] = [];
  const output = await watchCampaign(campaign, signal, (finished, cpuSeconds) => {
    for (const hit of jsonLines<Hit>(hitsFile).slice(hits.length)) hits.push({ ...hit, cpuSeconds });
    for (const { seed, hash, failures, unknown, plays } of finished.slice(runs.length))
      runs.push({ seed, hash, failures, hasVerdict: unknown === null || failures.length > 0, plays, cpuSeconds });
    // After its last run, a campaign would spend minutes on the reports of its failures.
    if (key.runs !== undefined) return runs.length < key.runs;
    if (isComplete?.({ budgetSeconds, hits, runs }) === true) budgetSeconds = Math.min(budgetSeconds, cpuSeconds);
    return cpuSeconds < budgetSeconds;
  });
  if (output !== null && runs.length !== key.runs)
    throw new Error(`the campaign in ${store} ended before its budget:\n${output}`);
  if (hits.length === 0)
    throw new Error(`the campaign in ${store} hit no probe: its budget is too small, or its nodes do not start`);
  const counted = await Promise.all(
    runs.map(async ({ plays, ...run }) => ({ ...run, ...(await countScenarios(checkout, plays)) })),
  );
  const totals =
    key.runs === undefined ? { budgetSeconds } : { budgetSeconds: runs.at(-1)?.cpuSeconds, pairs: pairsIn(store) };
  await writeJson(`${store}.json`, { key, ...totals, hits, runs: counted });
}
