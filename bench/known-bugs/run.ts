/** `npm run bench -- known-bugs`: do default campaigns find the bugs that real projects had? See README.md. */

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { appendFile, cp, mkdir, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { positiveInteger, seedList } from '../lib/sides.ts';
import { execa } from 'execa';
import { messageOf } from '../../src/core/errors.ts';
import { originOf } from '../lib/origin.ts';
import { costCounter } from '../shares/costs.ts';
import {
  jsonLines,
  profileOfSeed,
  runSharedCampaign,
  shortRun,
  shrinkFailure,
  type Budget,
  type CampaignOptions,
  type Outcome,
} from './campaign.ts';
import { haveSameCampaign, isTraced, readCases, selectCases, whySkipped, type Case } from './cases.ts';
import { defaultCache, install } from './install.ts';
import { searchByFaults, type Campaigns } from './minimal-faults.ts';
import type { Side } from './registries.ts';
import { answers, resultLine, stored, verdictOf, type Result } from './results.ts';
import { profileTable, resultTable, sectionOf } from './tables.ts';
import { judgeSection } from './totals.ts';
import { failureList, keepRuns } from './traced.ts';

interface Flags {
  readonly budget?: number;
  readonly fixedBudget?: number;
  readonly runs?: number;
  readonly fixedRuns?: number;
  readonly cache: string;
  readonly results?: string;
  readonly clew: string;
  readonly firstSeed: number;
  readonly fixed: boolean;
  readonly shrink?: true;
  readonly policy?: string;
  readonly keep?: readonly number[];
  readonly again?: true;
  readonly installOnly?: true;
  readonly directed?: true;
  readonly startOnly?: true;
  readonly setAside?: true;
  readonly profiles?: true;
  readonly tableOnly?: true;
}

function seconds(text: string): number {
  if (!(Number(text) > 0)) throw new InvalidArgumentError('Give a positive number of seconds.');
  return Number(text);
}

const path = (text: string): string => resolve(text);
const command = new Command('npm run bench -- known-bugs')
  .argument(
    '[cases...]',
    'names of cases, node, go, replicated, etcd, raft-libraries or current (default: all but the last two)',
  )
  .option('--budget <s>', 'CPU time for the bad version (default: 120, or 300 for a replicated system)', seconds)
  .option('--fixed-budget <s>', 'CPU time for the fixed version (default: 30, or 20 for a replicated system)', seconds)
  .addOption(
    new Option('--runs <n>', 'runs for the bad version, in place of a CPU time')
      .argParser(positiveInteger)
      .conflicts('budget'),
  )
  .addOption(
    new Option('--fixed-runs <n>', 'runs for the fixed version, in place of a CPU time')
      .argParser(positiveInteger)
      .conflicts('fixedBudget'),
  )
  .option('--cache <dir>', 'where the versions are installed', path, defaultCache)
  .option('--results <dir>', 'where results and campaigns are kept (default: results/COMMIT in the cache)', path)
  .option('--clew <dir>', 'the checkout of Clew to measure', path, resolve(import.meta.dirname, '../..'))
  .option('--first-seed <n>', 'where the campaign on the bad version starts', Number, 1)
  .option('--no-fixed', 'skip the fixed version')
  .option('--shrink', 'also shrink each bug that was found, outside the budget')
  .option('--policy <json>', 'changes to the search policy, such as {"off":["steering"]}')
  .option(
    '--keep <seeds>',
    'for a case of raft-libraries or current: store these runs, such as 3,8 (default: the first of each class of failure)',
    seedList,
  )
  .option('--again', 'also measure cases that have a result')
  .option('--set-aside', 'also measure the cases that are set aside')
  .option('--profiles', 'also print the run profile that showed each bug, with its moves or faults')
  .option('--start-only', 'install both versions, make a short run of each without faults, and measure nothing')
  .option('--directed', 'play the scenario of each case that has one, in both versions, and measure nothing')
  .option('--install-only', 'install both versions, and measure nothing')
  .option('--table-only', 'print the results so far, and measure nothing')
  .parse();
const flags = command.opts<Flags>();
if (process.platform !== 'linux') command.error('This benchmark reads CPU times from /proc: run it on Linux.');

const cases = readCases(import.meta.dirname);
const selected = selectCases(cases, command.args);
const traced = selected.filter(isTraced);
const scored = selected.filter((one) => !isTraced(one));
const { release, commit, processor } = await originOf(flags.clew);
const variant = [
  commit,
  flags.policy && `policy-${hash('sha256', flags.policy).slice(0, 8)}`,
  flags.firstSeed > 1 && `from-${flags.firstSeed}`,
];
const directory = flags.results ?? join(flags.cache, 'results', variant.filter(Boolean).join('-'));
const resultsFile = join(directory, 'results.jsonl');
const readResults = () => new Map(jsonLines<Result>(resultsFile).map((result) => [result.name, result]));
const interrupt = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => interrupt.abort());

/** A number of runs is limited by time only so that a run that hangs can't stop the benchmark. */
const secondsPerRunMax = 300;

const budgetOf = (budgetRuns: number | undefined, budgetSeconds: number): Budget =>
  budgetRuns === undefined ? { budgetSeconds } : { budgetSeconds: budgetRuns * secondsPerRunMax, budgetRuns };

function budgetsOf({ group, budgetSeconds }: Case): Readonly<Record<Side, Budget>> {
  const defaults = group === 'node' || group === 'go' ? { bad: 120, fixed: 30 } : { bad: 300, fixed: 20 };
  return {
    bad: budgetOf(flags.runs, flags.budget ?? budgetSeconds ?? defaults.bad),
    fixed: budgetOf(flags.fixedRuns, flags.fixedBudget ?? defaults.fixed),
  };
}

/** The outcomes that cases have got from the campaign of another. */
const shared = new Map<Case, Outcome>();

/** A campaign on a bad version also serves the later cases that would repeat it. */
async function runOrReuse(one: Case, side: Side, options: CampaignOptions): Promise<Outcome> {
  const reused = side === 'bad' ? shared.get(one) : undefined;
  if (reused !== undefined) return reused;
  const later = side === 'bad' ? selected.slice(selected.indexOf(one) + 1) : [];
  const others = later.filter((other) => isDue(other) && haveSameCampaign(one, other));
  const outcomes = await runSharedCampaign([one, ...others], options, interrupt.signal);
  for (const other of others) {
    const store = join(directory, other.name, side);
    await rm(store, { recursive: true, force: true });
    await cp(options.store, store, { recursive: true, verbatimSymlinks: true });
    shared.set(other, outcomes.get(other) as Outcome);
  }
  return outcomes.get(one) as Outcome;
}

async function campaign(one: Case, side: Side, firstSeed: number): Promise<Outcome> {
  const budget = budgetsOf(one)[side];
  const project = await install(one, side, flags.cache, flags.clew);
  const store = join(directory, one.name, side);
  if (one.group === 'go') await shortRun(flags.clew, project, store);
  const policy = flags.policy === undefined ? [] : ['--policy', flags.policy];
  // The seed that showed the bug must get its verdict in the fixed version too, and one run of etcd takes long.
  const firstRunSeconds = budgetsOf(one).bad.budgetSeconds;
  const preloads = isTraced(one) ? [costCounter(store)] : [];
  const options = { checkout: flags.clew, project, store, firstRunSeconds, flags: policy, preloads };
  const campaigns: Campaigns = {
    run: (seed, left) => runOrReuse(one, side, { ...options, firstSeed: seed, openingSeed: flags.firstSeed, ...left }),
    async minimalFaults(bug) {
      const shrunk = await shrinkFailure(options, bug, interrupt.signal);
      return shrunk?.isMinimal === true ? JSON.stringify(shrunk.faults) : null;
    },
  };
  const search = { ...budget, firstSeed, isFixed: side === 'fixed' };
  const outcome = await (one.minimalFaults === undefined
    ? campaigns.run(firstSeed, budget)
    : searchByFaults(campaigns, { ...search, pattern: new RegExp(one.minimalFaults) }));
  if (!flags.profiles || side === 'fixed' || outcome.bug === null) return outcome;
  return { ...outcome, profile: await profileOfSeed(options, outcome.bug.seed) };
}

async function measure(one: Case): Promise<Result> {
  const date = new Date().toISOString().slice(0, 10);
  let result: Result = { name: one.name, date, release, commit, processor };
  try {
    // A measurement without the fixed version can be completed later.
    const earlier = flags.again ? undefined : readResults().get(one.name);
    if (earlier?.bad?.bug && answers(earlier.bad, budgetsOf(one).bad)) result = earlier;
    const bad = result.bad ?? (await campaign(one, 'bad', flags.firstSeed));
    result = { ...result, bad };
    if (one.fixed === null) return { ...result, hasNoFix: true };
    // The seed that showed the bug is the likeliest to show it again.
    return bad.bug === null || !flags.fixed ? result : { ...result, fixed: await campaign(one, 'fixed', bad.bug.seed) };
  } catch (thrown) {
    return { ...result, error: messageOf(thrown).slice(0, 1000) };
  }
}

async function record(result: Result): Promise<void> {
  if (interrupt.signal.aborted) return;
  await appendFile(resultsFile, `${JSON.stringify(result)}\n`);
  if (!traced.some(({ name }) => name === result.name)) console.error(resultLine(result));
}

async function shrink(one: Case): Promise<void> {
  const result = readResults().get(one.name);
  if (!result?.bad?.bug || result.shrunk || interrupt.signal.aborted) return;
  const project = await install(one, 'bad', flags.cache, flags.clew);
  const options = { checkout: flags.clew, project, store: join(directory, one.name, 'bad') };
  await record({ ...result, shrunk: await shrinkFailure(options, result.bad.bug, interrupt.signal) });
}

async function keepFailures(one: Case): Promise<void> {
  const seeds =
    flags.keep ??
    readResults()
      .get(one.name)
      ?.bad?.others.map(({ seed }) => seed) ??
    [];
  if (seeds.length === 0 || interrupt.signal.aborted) return;
  const project = await install(one, 'bad', flags.cache, flags.clew);
  await keepRuns({ checkout: flags.clew, project, store: join(directory, one.name, 'bad') }, seeds, interrupt.signal);
}

function isMeasured(one: Case): boolean {
  const { bad, fixed, error } = readResults().get(one.name) ?? {};
  if (bad === undefined || error !== undefined) return false;
  if (!answers(bad, budgetsOf(one).bad)) return false;
  if (bad.bug === null || one.fixed === null || !flags.fixed) return true;
  return fixed !== undefined && answers(fixed, budgetsOf(one).fixed);
}

const isDue = (one: Case): boolean =>
  whySkipped(one, flags.setAside ?? false) === null && (flags.again ?? !isMeasured(one));

async function checkInstallation(one: Case, side: Side): Promise<void> {
  const problem = await install(one, side, flags.cache, flags.clew).then(
    (project) => (flags.startOnly ? shortRun(flags.clew, project, join(directory, one.name, 'start')) : null),
    messageOf,
  );
  console.error(`${one.name}, ${side} version: ${problem ?? 'ok'}`);
  if (problem !== null) process.exitCode = 1;
}

async function playDirected(one: Case): Promise<void> {
  const scenarios = join(import.meta.dirname, 'directed');
  if (!existsSync(join(scenarios, `${one.name}.mjs`))) return;
  const sides: readonly Side[] = one.fixed === null || !flags.fixed ? ['bad'] : ['bad', 'fixed'];
  for (const side of sides) {
    const cwd = await install(one, side, flags.cache, flags.clew);
    const args = ['--conditions=clew-source', join(scenarios, 'main.mjs'), one.name];
    const { stdout } = await execa(process.execPath, args, { cwd, cancelSignal: interrupt.signal });
    const file = join(directory, `${one.name}-${side}.txt`);
    await writeFile(file, stdout);
    console.log(`${one.name}, ${side} version: ${stdout.split('\n', 1).join()} (${file})`);
  }
}

if (flags.directed && command.getOptionValueSource('clew') === 'cli')
  command.error('--directed plays scenarios with this checkout: leave out --clew.');

const isCheck = flags.directed ?? flags.installOnly ?? flags.startOnly ?? false;
await mkdir(directory, { recursive: true });
for (const one of flags.tableOnly ? [] : selected) {
  const skipped = whySkipped(one, flags.setAside ?? isCheck);
  if (skipped !== null) {
    console.error(`${one.name}: skipped. ${skipped}`);
  } else if (flags.directed) {
    await playDirected(one);
  } else if (isCheck) {
    await checkInstallation(one, 'bad');
    if (one.fixed !== null) await checkInstallation(one, 'fixed');
  } else {
    if (isDue(one)) await record(await measure(one));
    if (flags.shrink) await shrink(one);
    if (traced.includes(one)) await keepFailures(one);
  }
  if (interrupt.signal.aborted) command.error('Interrupted. The same command continues.', { exitCode: 130 });
}
if (!isCheck) {
  for (const { name } of traced)
    console.log(`## ${name}\n\n${failureList(readResults().get(name), join(directory, name, 'bad'))}\n`);
  const measured = new Map(
    scored.flatMap(({ name }) => readResults().get(name) ?? []).map((one) => [one.name, stored(one)]),
  );
  const hasDefaultBudgets =
    flags.fixed && (flags.budget ?? flags.fixedBudget ?? flags.runs ?? flags.fixedRuns) === undefined;
  for (const [section, members] of Map.groupBy(scored, sectionOf)) {
    const total = hasDefaultBudgets ? judgeSection(section, cases, measured) : null;
    const verdict =
      total === null
        ? 'The total is not judged: that needs all cases of this table, with the default budgets.'
        : `With the cases in doubt, ${total.text}`;
    console.log(`## ${section}\n\n${resultTable(members, measured)}\n\n${verdict}\n`);
    if (total?.isTooLow !== true) continue;
    console.error(`FAILED: ${section}: ${total.text}`);
    process.exitCode = 1;
  }
  if (flags.profiles) console.log(profileTable(scored, readResults()));
  for (const one of selected) {
    const result = readResults().get(one.name);
    if (result === undefined || verdictOf(result) !== 'does not run') continue;
    console.error(`FAILED: ${resultLine(result)}`);
    process.exitCode = 1;
  }
}
