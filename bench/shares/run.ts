/** `npm run bench -- shares`: what each profile and scenario costs, and what it finds first. See README.md. */

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { execa } from 'execa';
import { count } from '../../src/history/format.ts';
import { jsonLines } from '../known-bugs/campaign.ts';
import { sum } from '../lib/statistics.ts';
import { costCounter, costsFile, type CostLine } from './costs.ts';
import { shareTable } from './table.ts';

const command = new Command('npm run bench -- shares')
  .argument('[folders...]', 'campaigns of the benchmark canaries, or of a case in known-bugs/current')
  .option(
    '--mutants <arguments>',
    'run the benchmark mutants with these arguments, such as "--first-seeds 1 --runs 10"',
  )
  .parse();
const { mutants } = command.opts<{ readonly mutants?: string }>();
if ((mutants === undefined) === (command.args.length === 0)) command.error('Give either folders or --mutants.');

function readCosts(folder: string): readonly CostLine[] {
  if (!existsSync(costsFile(folder))) command.error(`${costsFile(folder)} does not exist.`);
  return jsonLines<CostLine>(costsFile(folder));
}

/** With an empty cache, since a stored run would not be counted. */
async function searchMutants(args: readonly string[]): Promise<readonly CostLine[]> {
  const folder = mkdtempSync(join(tmpdir(), 'clew-bench-shares-'));
  try {
    const node = [...process.execArgv, '--import', costCounter(folder), join(import.meta.dirname, '../lib/main.ts')];
    await execa(process.execPath, [...node, 'mutants', ...args, '--cache', folder], { stdio: 'inherit' });
    return readCosts(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const campaigns = mutants === undefined ? command.args.map(readCosts) : [await searchMutants(mutants.split(' '))];
const runs = campaigns.flat().filter((line) => line.kind === 'run');
const seconds = Math.round(sum(runs.map(({ cpuSeconds }) => cpuSeconds)));
console.log(`${count(runs.length, 'run')} took ${seconds} s of CPU time in the simulating thread.`);
for (const part of ['profile', 'scenario'] as const) console.log(`\n${shareTable(part, campaigns)}`);
