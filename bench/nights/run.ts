/** `npm run bench -- nights`: what do hours of testing find, and does Clew last through them? See README.md. */

import { cpSync, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { messageOf } from '../../src/core/errors.ts';
import { readCases, selectCases } from '../known-bugs/cases.ts';
import { defaultCache, install } from '../known-bugs/install.ts';
import { positiveInteger } from '../lib/sides.ts';
import { firstFailures, periods, readSearches } from './tables.ts';
import { startClew, watch } from './watch.ts';

const root = resolve(import.meta.dirname, '../..');
const definition = './system.clew.mjs';
const nights = [1, 2, 3, 4];
const shards = [1, 2];

function newFolder(path: string): string {
  if (existsSync(path)) throw new Error(`${path} exists already`);
  return resolve(path);
}

async function projectOf(name: string): Promise<string> {
  const [one, ...others] = selectCases(readCases(join(root, 'bench/known-bugs')), [name]);
  if (one === undefined || others.length > 0) throw new Error(`"${name}" is not the name of one case`);
  return install(one, 'bad', defaultCache, root);
}

/** The commands of examples/nightly/campaign.yml. Each job has its own store, as it has its own machine there. */
async function campaigns(name: string, folder: string, { seconds }: { readonly seconds: number }): Promise<void> {
  const project = await projectOf(name);
  async function job(path: string, flags: readonly string[]): Promise<void> {
    await watch(project, path, ['fuzz', definition, '--nights', join(folder, 'nights.json'), '--jobs', '1', ...flags]);
    await startClew(project, path, ['pack', join(path, 'store'), '--system', definition, '--refuse-secrets']);
  }
  for (const night of nights) {
    const artifacts = join(folder, `night-${night}/artifacts`);
    for (const shard of shards) {
      const path = join(folder, `night-${night}/shard-${shard}`);
      await job(path, ['--shard', `${shard}/${shards.length}`, '--budget', `${seconds}s`, '--no-shrink']);
      cpSync(join(path, 'store'), join(artifacts, `shard-${shard}`), { recursive: true, dereference: true });
    }
    // With the defaults, a merge could take longer than a short night's search.
    const budgets = ['--shrink-budget', '1m', '--check-budget', '2m'];
    await job(join(folder, `night-${night}/merge`), ['--merge', artifacts, ...budgets]);
  }
}

/** The command of examples/nightly/series.yml. */
async function series(system: string, folder: string, { runs }: { readonly runs: number }): Promise<void> {
  const flags = ['--nights', join(folder, 'nights.json'), '--runs', String(runs)];
  for (const night of nights) await watch(root, join(folder, `night-${night}/series`), ['test', system, ...flags]);
}

async function long(name: string, folder: string, { minutes }: { readonly minutes: number }): Promise<void> {
  const flags = ['--seeds', '1000001..2000000', '--budget', `${minutes}m`, '--jobs', '1', '--no-shrink'];
  await watch(await projectOf(name), folder, ['fuzz', definition, ...flags]);
}

function printTables(folder: string): void {
  const searches = readSearches(folder);
  if (searches[0] === undefined) throw new Error(`${folder} has no results of "campaigns" or "long"`);
  console.log(firstFailures(searches));
  if (searches.length === 1) console.log(`\n${periods(searches[0])}`);
}

const program = new Command('npm run bench -- nights');
program
  .command('campaigns')
  .description('four nights in the simulator, each of two shards and a merge')
  .argument('<case>', 'a case of the benchmark known-bugs')
  .argument('<folder>', 'a new folder for the results', newFolder)
  .option('--seconds <s>', 'wall-clock time of each shard', positiveInteger, 450)
  .action(campaigns);
program
  .command('series')
  .description('four nights on a real cluster')
  .argument('<system>', 'a bundled system')
  .argument('<folder>', 'a new folder for the results', newFolder)
  .option('--runs <count>', 'runs in each night', positiveInteger, 10)
  .action(series);
program
  .command('long')
  .description('one campaign in a single process')
  .argument('<case>', 'a case of the benchmark known-bugs')
  .argument('<folder>', 'a new folder for the results', newFolder)
  .option('--minutes <n>', 'its wall-clock time', positiveInteger, 120)
  .action(long);
program
  .command('tables')
  .description('print when each class of failure first showed, and the memory and speed of a long campaign')
  .argument('<folder>', 'the results of "campaigns" or "long"')
  .action(printTables);
await program.parseAsync().catch((thrown: unknown) => program.error(messageOf(thrown)));
