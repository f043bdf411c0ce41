/**
 * Measures campaigns without a model on backends that the user has prepared: the CPU time until the first race in
 * `FOLDER/NAME/racy`, and the failures in a number of trials in `FOLDER/NAME/fixed`. See README.md.
 */

import { existsSync, globSync, readdirSync, realpathSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Command, Option } from 'commander';
import { execa } from 'execa';
import type { SeedResult } from '../../src/store/seed-results.ts';
import { jsonLines } from '../known-bugs/campaign.ts';
import { processTree } from '../known-bugs/process-tree.ts';
import { summaryOf, type Summary } from './summary.ts';

interface Flags {
  readonly only?: 'racy' | 'fixed';
  readonly budget: number;
  readonly trials: number;
  readonly fixedBudget?: number;
  readonly firstSeed: number;
  readonly faults?: string;
}

const clew = resolve(import.meta.dirname, '../../src/cli/clew.mjs');
const pollMs = 1000;
/** More than any measurement needs. */
const seeds = 1000;

/** Runs a campaign with one worker and no shrinking, until `isEnough`. The time includes the servers that Clew runs. */
async function campaign(project: string, flags: Flags, isEnough: (summary: Summary, cpuSeconds: number) => boolean) {
  const cwd = realpathSync(project);
  const [definition] = globSync('*.clew.{ts,mjs}', { cwd });
  if (definition === undefined) throw new Error(`${project} has no definition: run "clew init" there`);
  const store = resolve(`${project}-store-${flags.firstSeed}`);
  await rm(store, { recursive: true, force: true });
  await mkdir(store);
  const options = [
    ...['--jobs', '1', '--no-shrink', '--seeds', `${flags.firstSeed}..${flags.firstSeed + seeds}`, '--store', store],
    ...(flags.faults === undefined ? [] : ['--faults', flags.faults]),
  ];
  const child = execa(process.execPath, [clew, 'fuzz', `./${definition}`, ...options], {
    cwd,
    stdin: 'ignore',
    all: true,
    reject: false,
    forceKillAfterDelay: false,
  });
  const read = (): Summary =>
    summaryOf(globSync(join(store, '*/campaign-*/results.jsonl')).flatMap((file) => jsonLines<SeedResult>(file)));
  let [summary, cpuSeconds, hasEnded] = [read(), 0, false];
  while (!hasEnded && !isEnough(summary, cpuSeconds)) {
    hasEnded = await Promise.race([child.then(() => true), sleep(pollMs, false)]);
    summary = read();
    const now = processTree(child.pid ?? 0).reduce((sum, each) => sum + each.cpuSeconds, 0);
    cpuSeconds = Math.max(cpuSeconds, now);
  }
  child.kill('SIGINT');
  const { all } = await child;
  if (hasEnded) process.exitCode = 1;
  return { ...summary, cpuSeconds: Math.round(cpuSeconds), ...(hasEnded && { error: all.slice(-1000) }) };
}

async function measure(folder: string, names: readonly string[], flags: Flags): Promise<void> {
  const ends = {
    racy: ({ failures }: Summary, cpuSeconds: number) =>
      Object.keys(failures).some((failure) => failure.startsWith('races: ')) || cpuSeconds >= flags.budget,
    // A service whose runs have no trials would never get there.
    fixed: ({ trials, runs }: Summary, cpuSeconds: number) =>
      trials >= flags.trials || runs >= flags.trials || cpuSeconds >= (flags.fixedBudget ?? Infinity),
  };
  for (const name of names.length > 0 ? names : readdirSync(folder)) {
    for (const version of flags.only === undefined ? (['racy', 'fixed'] as const) : [flags.only]) {
      const project = join(folder, name, version);
      if (existsSync(project))
        console.log(JSON.stringify({ name, version, ...(await campaign(project, flags, ends[version])) }));
    }
  }
}

await new Command('npm run bench -- races')
  .argument('<folder>', 'has a folder for each backend, with the projects "racy" and "fixed"')
  .argument('[names...]', 'only these backends')
  .addOption(new Option('--only <version>', 'only this version').choices(['racy', 'fixed']))
  .option('--budget <seconds>', 'the CPU time in which a race must be found', Number, 120)
  .option('--trials <count>', 'the least number of trials on each fixed version', Number, 334)
  .option('--fixed-budget <seconds>', 'the CPU time after which a fixed version stops, even with fewer trials', Number)
  .option('--first-seed <seed>', 'the first seed of each campaign', Number, 1)
  .option('--faults <names>', 'as for clew fuzz')
  .action(measure)
  .parseAsync();
