/** Runs one campaign with canaries, and stores when each hit and each run's result came. */

import { hash } from 'node:crypto';
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { writeJson } from '../../src/store/write.ts';
import { jsonLines, watchCampaign } from '../known-bugs/campaign.ts';
import { filesOf, foldersOf, type Case, type Failure } from '../known-bugs/cases.ts';
import type { Patch } from '../known-bugs/registries.ts';
import type { Hit } from './canary.ts';

/** What decides a measurement, apart from its budget. */
export interface CampaignKey {
  readonly name: string;
  /** From `projectHash`. */
  readonly project: string;
  /** The checkout's `clewCode`. Unlike a commit, it covers uncommitted edits, and ignores documents and tests. */
  readonly code: string;
  readonly processor: string;
  readonly flags: readonly string[];
  readonly firstSeed: number;
}

export interface TimedHit extends Hit {
  readonly cpuSeconds: number;
}

export interface TimedRun {
  readonly seed: number;
  readonly hash: string;
  readonly failures: readonly Failure[];
  readonly hasVerdict: boolean;
  readonly cpuSeconds: number;
}

/** Its times count from the start of the campaign, so it also answers any smaller budget. */
export interface Measurement {
  readonly budgetSeconds: number;
  readonly hits: readonly TimedHit[];
  readonly runs: readonly TimedRun[];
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

const folderOf = (results: string, key: CampaignKey): string =>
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

/** Throws, and stores nothing, if the campaign ends before its budget or hits no probe. */
export async function measure(key: CampaignKey, options: MeasureOptions, signal: AbortSignal): Promise<void> {
  const { results, checkout, project, isComplete } = options;
  let { budgetSeconds } = options;
  const store = folderOf(results, key);
  const hitsFile = join(store, 'hits.jsonl');
  const parameters = new URLSearchParams({ hits: hitsFile, checkout: pathToFileURL(checkout).href });
  const preload = new URL(`counter.ts?${parameters.toString()}`, import.meta.url).href;
  const campaign = { checkout, project, store, preload, flags: key.flags, firstSeed: key.firstSeed };
  const hits: TimedHit[] = [];
  const runs: TimedRun[] = [];
  const output = await watchCampaign(campaign, signal, (finished, cpuSeconds) => {
    for (const hit of jsonLines<Hit>(hitsFile).slice(hits.length)) hits.push({ ...hit, cpuSeconds });
    for (const { seed, hash, failures, unknown } of finished.slice(runs.length))
      runs.push({ seed, hash, failures, hasVerdict: unknown === null || failures.length > 0, cpuSeconds });
    if (isComplete?.({ budgetSeconds, hits, runs }) === true) budgetSeconds = Math.min(budgetSeconds, cpuSeconds);
    return cpuSeconds < budgetSeconds;
  });
  if (output !== null) throw new Error(`the campaign in ${store} ended before its budget:\n${output}`);
  if (hits.length === 0)
    throw new Error(`the campaign in ${store} hit no probe: its budget is too small, or its nodes do not start`);
  await writeJson(`${store}.json`, { key, budgetSeconds, hits, runs });
}
