/** `npm run bench -- mutants`: compares searches by the planted bugs that they find. See README.md. */

import { join, resolve } from 'node:path';
import { Command, Option } from 'commander';
import { messageOf } from '../../src/core/errors.ts';
import { loadSystem } from '../../src/runner/resolve/extensions.ts';
import { correctSystems } from '../families/parts.ts';
import { defaultCache } from '../known-bugs/install.ts';
import { comparisonHeader, comparisonRows, table } from '../lib/comparison-table.ts';
import { sum } from '../lib/statistics.ts';
import { describeSide, parseSides, positiveInteger, seedList, type Side } from '../lib/sides.ts';
import { cachedRunner, campaignPlans, searchWithin, testPlan, type Search, type Target } from './search.ts';

interface Flags {
  readonly systems?: readonly string[];
  readonly seconds: number;
  readonly runs?: number;
  readonly tests?: true;
  readonly firstSeeds: readonly number[];
  readonly cache: string;
  readonly details?: true;
  readonly json?: true;
}

const command = new Command('npm run bench -- mutants')
  .argument('[sides...]', 'each a checkout, perhaps with --policy; the first is the baseline (default: .)')
  .option('--systems <names>', 'separated by commas (default: all protocols)', (text) => text.split(','))
  .option('--seconds <s>', 'CPU time of each campaign', positiveInteger, 2)
  .addOption(
    new Option('--runs <n>', 'runs of each campaign, in place of a CPU time')
      .argParser(positiveInteger)
      .conflicts('seconds'),
  )
  .addOption(
    new Option('--tests', 'make one simulated default test in place of each campaign').conflicts(['seconds', 'runs']),
  )
  .option('--first-seeds <seeds>', 'where the ranges of seeds start', seedList, [1, 1001, 2001])
  .option('--cache <dir>', 'where results are kept', (text) => resolve(text), defaultCache)
  .option('--details', 'also list the mutants that some search has missed')
  .option('--json', 'print only the search for each mutant, by side and range')
  .parse();
const flags = command.opts<Flags>();

async function targetsOf(system: string): Promise<readonly Target[]> {
  return (await loadSystem(system)).system.mutants.map(({ name }) => ({ system, mutant: name }));
}

/** For each range of seeds, the search for each target. */
async function measure(side: Side, targets: readonly Target[]): Promise<readonly (readonly (Target & Search)[])[]> {
  const run = await cachedRunner(side, join(flags.cache, 'mutants'));
  const budget = flags.runs === undefined ? { seconds: flags.seconds } : { runs: flags.runs };
  const ranges = side.firstSeeds.map((seed) => ({ seed, searches: [] as (Target & Search)[] }));
  for (const [system, mutants] of Map.groupBy(targets, (target) => target.system)) {
    console.error(`side ${side.label}: ${system}`);
    for (const target of mutants)
      for (const { seed, searches } of ranges) {
        const search = flags.tests
          ? await searchWithin([await testPlan(side, target, seed)], run, { runs: 1 })
          : await searchWithin(campaignPlans(side, target, seed), run, budget);
        searches.push({ ...target, ...search });
      }
  }
  return ranges.map(({ searches }) => searches);
}

async function main(): Promise<void> {
  const root = resolve(import.meta.dirname, '../..');
  const sides = await parseSides(command.args.length > 0 ? command.args : [root], flags.firstSeeds);
  const systems = flags.systems ?? correctSystems.map(({ name }) => name);
  const targets = (await Promise.all(systems.map(targetsOf))).flat();
  const results: { readonly label: string; readonly ranges: Awaited<ReturnType<typeof measure>> }[] = [];
  for (const side of sides) results.push({ label: side.label, ranges: await measure(side, targets) });

  if (flags.json) {
    console.log(JSON.stringify(results.map(({ ranges }) => ranges)));
    return;
  }
  for (const side of sides) console.log(describeSide(side));
  const rowsOf = (title: string, score: (search: Search) => number) =>
    comparisonRows(
      title,
      results.map(({ label, ranges }) => ({ label, values: ranges.map((all) => Math.round(sum(all.map(score)))) })),
    );
  const found = rowsOf(`mutants found, of ${targets.length}`, ({ isFound }) => Number(isFound));
  // More time is neither better nor worse.
  const seconds = rowsOf('CPU seconds of the runs', ({ cpuSeconds }) => cpuSeconds).map((row) => row.slice(0, -1));
  console.log(`\n${table([comparisonHeader, ...found, ...seconds])}`);
  if (!flags.details) return;
  const rows = targets.flatMap((target, index) => {
    const counts = results.map(({ ranges }) => ranges.filter((searches) => searches[index]?.isFound).length);
    const isMissed = counts.some((count) => count < flags.firstSeeds.length);
    return isMissed ? [[`${target.system} ${target.mutant}`, ...counts.map(String)]] : [];
  });
  console.log(`\n${table([['ranges that found', ...sides.map(({ label }) => label)], ...rows])}`);
}

await main().catch((thrown: unknown) => command.error(messageOf(thrown)));
