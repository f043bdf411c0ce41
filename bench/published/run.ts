/**
 * `npm run bench -- published`: does Clew reproduce the anomalies that others have published, and are the safe settings
 * valid? It needs root, and the servers that install.sh installs. The n-th run of a command has the seed n.
 * With `--products`, it measures the default test on the list of products.ts instead.
 */

import { appendFile, mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { jsonLines } from '../known-bugs/campaign.ts';
import { cases, type Case } from './cases.ts';
import { products } from './products.ts';
import { productTable, tableOf } from './table.ts';
import { judgeAnomalies, judgeProducts, runTrial, tally, type Trial } from './trials.ts';

interface Flags {
  readonly attempts: number;
  readonly safeRuns: number;
  readonly products?: number;
  readonly results: string;
}

function whole(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Give a whole number.');
  return Number(text);
}

const namesOf = (list: readonly Case[]): string => list.map(({ name }) => name).join(', ');

const command = new Command('npm run bench -- published')
  .argument('[cases...]', `default: all of ${namesOf(cases)}; with --products, all of ${namesOf(products)}`)
  .option('--attempts <count>', 'the most runs for an anomaly to show in', whole, 5)
  .option('--safe-runs <count>', 'valid runs that the safe setting needs', whole, 5)
  .addOption(
    new Option('--products <count>', 'run this many default tests of each product, unsafe and safe')
      .argParser(whole)
      .conflicts(['attempts', 'safeRuns']),
  )
  .option('--results <dir>', 'where runs are kept; those that are there already count', 'store/published')
  .parse();
const flags = command.opts<Flags>();
if (flags.products === 0) command.error('--products needs at least 1 test.');
const known = flags.products === undefined ? cases : products;
const selected =
  command.args.length === 0
    ? known
    : command.args.map(
        (name) => known.find((one) => one.name === name) ?? command.error(`There is no case ${name}: see --help.`),
      );
const directory = resolve(flags.results);
const file = join(directory, 'trials.jsonl');
const counts = (one: Case) => tally(one, jsonLines<Trial>(file));

const lacksSafeRuns = (one: Case): boolean => one.safe !== undefined && counts(one).valid.length < flags.safeRuns;

/** Unlike a miss, this is never chance. */
const doesNotRun = (one: Case): boolean => counts(one).unsafe.every(({ valid }) => valid === 'unknown');

async function run(one: Case, side: 'unsafe' | 'safe'): Promise<void> {
  const trial = await runTrial(one, one[side] ?? [], counts(one)[side].length + 1, directory);
  await appendFile(file, `${JSON.stringify(trial)}\n`);
  const verdict =
    trial.valid === true ? 'valid' : `${trial.valid === false ? 'invalid' : 'no verdict'}: ${trial.reason}`;
  console.error(`${one.name}, ${side}, seed ${trial.seed}: ${verdict}`);
}

/** Resolves to whether enough anomalies have shown, and each safe setting was valid. */
async function reproduceAnomalies(): Promise<boolean> {
  for (const one of selected) {
    while (counts(one).shown.length === 0 && counts(one).unsafe.length < flags.attempts) await run(one, 'unsafe');
    // A run without a verdict shows nothing, so another takes its place.
    while (lacksSafeRuns(one) && counts(one).safe.length < 2 * flags.safeRuns) await run(one, 'safe');
  }
  const trials = jsonLines<Trial>(file);
  console.log(tableOf(selected, trials));
  const hasFailed = (one: Case): boolean =>
    doesNotRun(one) || lacksSafeRuns(one) || counts(one).safe.some(({ valid }) => valid === false);
  const total = cases.every((one) => selected.includes(one)) ? judgeAnomalies(cases, trials) : null;
  console.log(`\n${total?.text ?? 'The total is not judged: that needs all cases.'}`);
  return total?.isTooLow !== true && !selected.some(hasFailed);
}

/** No run is replaced here: a user who gets no verdict has not got the right one. */
async function testProducts(count: number): Promise<boolean> {
  for (const one of selected) {
    for (const side of ['unsafe', 'safe'] as const) while (counts(one)[side].length < count) await run(one, side);
  }
  const trials = jsonLines<Trial>(file);
  console.log(productTable(selected, trials));
  const total = judgeProducts(selected, trials);
  console.log(`\n${total.text}`);
  return (
    !total.isTooLow && !selected.some((one) => doesNotRun(one) || counts(one).safe.some(({ valid }) => valid !== true))
  );
}

await mkdir(directory, { recursive: true });
const hasPassed = await (flags.products === undefined ? reproduceAnomalies() : testProducts(flags.products));
if (!hasPassed) process.exitCode = 1;
