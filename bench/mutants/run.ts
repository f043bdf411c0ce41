/** `npm run bench -- mutants`: compares searches by the planted bugs that they find. See README.md. */

import { join, resolve } from 'node:path';
import { Command, Option } from 'commander';
import { messageOf } from '../../src/core/errors.ts';
import { loadSystem } from '../../src/runner/resolve/extensions.ts';
import { correctSystems } from '../families/parts.ts';
import { defaultCache } from '../known-bugs/install.ts';
import { comparisonHeader, comparisonRows, table } from '../lib/comparison-table.ts';
import { describeSide, parseSides, positiveInteger, seedList, type Side } from '../lib/sides.ts';
import { cachedRunner, campaignPlans, failsWithin, testPlan, type Target } from './search.ts';

interface Flags {
  readonly systems?: readonly string[];
  readonly seconds: number;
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
  .addOption(new Option('--tests', 'make one simulated default test in place of each campaign').conflicts('seconds'))
  .option('--first-seeds <seeds>', 'where the ranges of seeds start', seedList, [1, 1001, 2001])
  .option('--cache <dir>', 'where results are kept', (text) => resolve(text), defaultCache)
  .option('--details', 'also list the mutants that some search has missed')
  .option('--json', 'print only the mutants that were found, for each side and range')
  .parse();
const flags = command.opts<Flags>();

async function targetsOf(system: string): Promise<readonly Target[]> {
  return (await loadSystem(system)).system.mutants.map(({ name }) => ({ system, mutant: name }));
}

/** For each range of seeds, the mutants that were found. */
async function measure(side: Side, targets: readonly Target[]): Promise<readonly ReadonlySet<Target>[]> {
  const run = await cachedRunner(side, join(flags.cache, 'mutants'));
  const ranges = side.firstSeeds.map((seed) => ({ seed, found: new Set<Target>() }));
  for (const [system, mutants] of Map.groupBy(targets, (target) => target.system)) {
    console.error(`side ${side.label}: ${system}`);
    for (const target of mutants)
      for (const { seed, found } of ranges) {
        const isFound = flags.tests
          ? (await run(await testPlan(side, target, seed))).hasFailed
          : await failsWithin(campaignPlans(side, target, seed), run, flags.seconds);
        if (isFound) found.add(target);
      }
  }
  return ranges.map(({ found }) => found);
}

async function main(): Promise<void> {
  const root = resolve(import.meta.dirname, '../..');
  const sides = await parseSides(command.args.length > 0 ? command.args : [root], flags.firstSeeds);
  const systems = flags.systems ?? correctSystems.map(({ name }) => name);
  const targets = (await Promise.all(systems.map(targetsOf))).flat();
  const results: { readonly label: string; readonly ranges: readonly ReadonlySet<Target>[] }[] = [];
  for (const side of sides) results.push({ label: side.label, ranges: await measure(side, targets) });

  if (flags.json) {
    console.log(JSON.stringify(results.map(({ ranges }) => ranges.map((found) => [...found]))));
    return;
  }
  for (const side of sides) console.log(describeSide(side));
  const scores = results.map(({ label, ranges }) => ({ label, values: ranges.map(({ size }) => size) }));
  console.log(`\n${table([comparisonHeader, ...comparisonRows(`mutants found, of ${targets.length}`, scores)])}`);
  if (!flags.details) return;
  const rows = targets.flatMap((target) => {
    const counts = results.map(({ ranges }) => ranges.filter((found) => found.has(target)).length);
    const isMissed = counts.some((count) => count < flags.firstSeeds.length);
    return isMissed ? [[`${target.system} ${target.mutant}`, ...counts.map(String)]] : [];
  });
  console.log(`\n${table([['ranges that found', ...sides.map(({ label }) => label)], ...rows])}`);
}

await main().catch((thrown: unknown) => command.error(messageOf(thrown)));
