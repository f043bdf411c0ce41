/** How many scenarios default campaigns play for each CPU second, in this checkout and in another. */

import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { extname, join, resolve } from 'node:path';
import { settled } from '../../src/cluster/settled.ts';
import { jsonLines, watchCampaign } from '../known-bugs/campaign.ts';

interface RateOptions {
  /** A file that imports only Clew and Node.js. */
  readonly definition: string;
  readonly seconds: number;
  readonly firstSeeds: readonly number[];
}

async function measureRate(checkout: string, firstSeed: number, { definition, seconds }: RateOptions): Promise<number> {
  const project = mkdtempSync(join(tmpdir(), 'clew-bench-scenarios-'));
  try {
    mkdirSync(join(project, 'node_modules'));
    symlinkSync(checkout, join(project, 'node_modules/clew'));
    writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
    copyFileSync(definition, join(project, `system.clew${extname(definition)}`));
    const store = join(project, 'store');
    const log = join(store, 'scenarios.jsonl');
    const preload = new URL(`scenario-counter.ts?log=${encodeURIComponent(log)}`, import.meta.url).href;
    let last = { names: [] as string[], runs: 0, failed: 0, cpuSeconds: 0 };
    const campaign = { checkout, project, store, firstSeed, preloads: [preload] };
    const output = await watchCampaign(campaign, new AbortController().signal, (runs, cpuSeconds) => {
      const failed = runs.filter(({ failures }) => failures.length > 0).length;
      last = { names: jsonLines<string>(log), runs: runs.length, failed, cpuSeconds };
      return cpuSeconds < seconds;
    });
    if (output !== null) throw new Error(`the campaign of ${checkout} ended before its budget:\n${output}`);
    const { names, runs, failed, cpuSeconds } = last;
    const counts = [...Map.groupBy(names, (name) => name)].map(([name, { length }]) => `${name} ${length}`);
    console.log(
      `${checkout} from seed ${firstSeed}: ${names.length} scenarios in ${cpuSeconds} CPU s; ${failed} of ${runs} runs failed`,
    );
    console.log(`  ${counts.toSorted().join(', ')}`);
    return names.length / cpuSeconds;
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
}

/** The two campaigns of a range of seeds run at the same time, so that they meet the same load. */
export async function compareScenarioRates(other: string, options: RateOptions): Promise<void> {
  const sums = { ours: 0, theirs: 0 };
  for (const firstSeed of options.firstSeeds) {
    const [ours, theirs] = await settled([
      measureRate(resolve(import.meta.dirname, '../..'), firstSeed, options),
      measureRate(resolve(other), firstSeed, options),
    ] as const);
    sums.ours += ours;
    sums.theirs += theirs;
  }
  console.log(`${(sums.ours / sums.theirs).toFixed(2)} times the other's scenarios for each CPU second`);
}
