/** The results of the cases in `raft-libraries/` and `current/`. No signature judges their failures, so these are listed and stored for tracing. */

import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { SeedResult } from '../../src/store/seed-results.ts';
import { jsonLines, type CampaignOptions } from './campaign.ts';
import { cost, resultLine, verdictOf, type Result } from './results.ts';

const campaignIn = (store: string): string => join(store, globSync('*/campaign-*', { cwd: store })[0] ?? '');
const runFolder = (store: string, seed: number): string => join(store, `seed-${seed}`);

/** Repeats these runs of the campaign in `store`, and stores each with its logs, unless that was done before. */
export async function keepRuns(
  { checkout, project, store }: Pick<CampaignOptions, 'checkout' | 'project' | 'store'>,
  seeds: readonly number[],
  cancelSignal: AbortSignal,
): Promise<void> {
  const script = join(import.meta.dirname, 'keep-run.ts');
  for (const seed of new Set(seeds)) {
    const folder = runFolder(store, seed);
    if (existsSync(join(folder, 'results.json')) || cancelSignal.aborted) continue;
    const args = [script, checkout, campaignIn(store), String(seed), folder];
    await execa(process.execPath, args, { cwd: project, stderr: 'inherit', reject: false, cancelSignal });
  }
}

/** The runs of the campaign in `store` that failed within its budget. */
const failedRunsOf = ({ bad }: Result, store: string): readonly SeedResult[] =>
  jsonLines<SeedResult>(join(campaignIn(store), 'results.jsonl'))
    .slice(0, bad?.runs ?? 0)
    .filter(({ failures }) => failures.length > 0);

/** Markdown: each failure that the campaign in `store` has reported within its budget. */
export function failureList(result: Result | undefined, store: string): string {
  if (result === undefined) return 'Not measured.';
  const { bad, commit } = result;
  if (bad === undefined || verdictOf(result) === 'does not run') return resultLine(result);
  const failed = failedRunsOf(result, store);
  const lines = failed.flatMap(({ seed, failures }) => [
    `- Seed ${seed}: ${existsSync(runFolder(store, seed)) ? runFolder(store, seed) : `--keep ${seed} stores it`}`,
    ...failures.map(({ failure, reason }) => `  - ${failure}: ${reason.replaceAll(/\s+/g, ' ')}`),
  ]);
  const summary = `At ${commit}: ${cost(bad)}, ${failed.length} failed, ${bad.undecided?.runs ?? 0} without a verdict.`;
  return [summary, ...lines].join('\n');
}
