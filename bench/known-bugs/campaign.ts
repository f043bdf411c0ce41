/** Runs `clew fuzz` in a project until it reports the bug or has used its CPU time. */

import { existsSync, globSync, readFileSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { FaultRecord } from '../../nemesis/target/primitive-faults.ts';
import type { SeedResult } from '../../src/store/seed-results.ts';
import { processTree, treeCpuSeconds } from '../lib/process-tree.ts';
import { isTheBug, type Case, type Failure } from './cases.ts';

/** What a campaign has reported. */
export interface Findings {
  readonly runs: number;
  /** Runs without a verdict, and the reason for the first of them. */
  readonly undecided: { readonly runs: number; readonly reason: string } | null;
  /** The first failure that is the bug. */
  readonly bug: (Failure & { readonly seed: number }) | null;
  /** One example of each other class of failure. */
  readonly others: readonly (Failure & { readonly seed: number; readonly runs: number })[];
}

/** A campaign ends when it has used either. */
export interface Budget {
  readonly budgetSeconds: number;
  readonly budgetRuns?: number | undefined;
}

export interface Outcome extends Findings, Budget {
  readonly cpuSeconds: number;
  /** The end of Clew's output, if it stopped before it had finished a run. */
  readonly error?: string;
  /** What `profileOfSeed` says of the run that showed the bug. */
  readonly profile?: string;
}

export interface Shrunk extends Pick<Outcome, 'runs' | 'cpuSeconds'> {
  readonly operations: number;
  readonly faults: readonly FaultRecord[];
  readonly isMinimal: boolean;
}

export interface CampaignOptions extends Budget {
  readonly checkout: string;
  readonly project: string;
  /** Receives the campaign's files and Clew's output. */
  readonly store: string;
  readonly firstSeed: number;
  /** The first seed of an earlier campaign that this one continues. */
  readonly openingSeed?: number;
  /** The first run may take until this much CPU time is used, if that is more than the budget. */
  readonly firstRunSeconds?: number;
  /** Further arguments of `clew fuzz`. */
  readonly flags?: readonly string[];
  /** The URLs of modules that each thread of Clew loads first. */
  readonly preloads?: readonly string[];
}

type Run = Pick<SeedResult, 'seed' | 'failures' | 'unknown'>;

const pollMs = 500;
/** How long Clew may take to clean up after an interrupt. */
const graceMs = 15_000;
/** More than any budget is enough for. */
const seeds = 100_000;

export function findingsOf(one: Pick<Case, 'signatures'>, runs: readonly Run[]): Findings {
  const failures = runs.flatMap(({ seed, failures }) =>
    failures.map(({ failure, reason }) => ({ seed, failure, reason })),
  );
  const classes = Map.groupBy(
    failures.filter((failure) => !isTheBug(one, failure)),
    ({ failure }) => failure,
  );
  const undecided = runs.flatMap(({ unknown, failures }) => (unknown === null || failures.length > 0 ? [] : [unknown]));
  return {
    runs: runs.length,
    undecided: undecided[0] === undefined ? null : { runs: undecided.length, reason: undecided[0] },
    bug: failures.find((failure) => isTheBug(one, failure)) ?? null,
    others: [...classes.values()].flatMap((all) => all.slice(0, 1).map((first) => ({ ...first, runs: all.length }))),
  };
}

/** The complete lines of a file of JSON lines that may be being written, or may have been cut off. */
export function jsonLines<Line>(path: string): Line[] {
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  return lines.slice(0, -1).map((line) => JSON.parse(line) as Line);
}

const clew = (checkout: string): string => join(checkout, 'src/cli/clew.mjs');

function definitionIn(project: string): string {
  const [file] = globSync('system.clew.{mjs,ts}', { cwd: project });
  if (file === undefined) throw new Error(`${project} has no system.clew.mjs or system.clew.ts`);
  return `./${file}`;
}

/** Makes a short run without faults, which also fills Clew's cache of Go builds. Returns its output unless it is valid. */
export async function shortRun(checkout: string, project: string, store: string): Promise<string | null> {
  const flags = [
    '--cluster',
    'sim',
    '--faults',
    'none',
    '--time-limit',
    '2',
    '--rate',
    '20',
    '--seed',
    '1',
    '--store',
    store,
  ];
  const { failed, all } = await execa(process.execPath, [clew(checkout), 'test', definitionIn(project), ...flags], {
    cwd: project,
    reject: false,
    all: true,
  });
  await rm(store, { recursive: true, force: true });
  return failed ? all : null;
}

/** The run profile of a seed in the campaign of `store`, and the moves or faults that its plan allows. */
export async function profileOfSeed(
  { checkout, project, store }: Pick<CampaignOptions, 'checkout' | 'project' | 'store'>,
  seed: number,
): Promise<string> {
  const [campaign = ''] = globSync('*/campaign-*', { cwd: store });
  const script = join(checkout, 'bench/known-bugs/profile.ts');
  return (await execa(process.execPath, [script, join(store, campaign), String(seed)], { cwd: project })).stdout;
}

export async function runCampaign(one: Case, options: CampaignOptions, signal: AbortSignal): Promise<Outcome> {
  return (await runSharedCampaign([one], options, signal)).get(one) as Outcome;
}

/** One campaign for cases with the same project. Each gets the outcome at which a campaign of its own would have stopped. */
export async function runSharedCampaign(
  cases: readonly Case[],
  options: CampaignOptions,
  signal: AbortSignal,
): Promise<ReadonlyMap<Case, Outcome>> {
  const { budgetSeconds, budgetRuns, firstRunSeconds = 0 } = options;
  const { faults } = cases[0] ?? {};
  const flags = [...(faults === undefined ? [] : ['--faults', faults.join()]), ...(options.flags ?? [])];
  const outcomes = new Map<Case, Outcome>();
  const open = (): readonly Case[] => cases.filter((one) => !outcomes.get(one)?.bug);
  const error = await watchCampaign({ ...options, flags }, signal, (runs, cpuSeconds) => {
    for (const one of open()) outcomes.set(one, { ...findingsOf(one, runs), budgetSeconds, budgetRuns, cpuSeconds });
    // After its last run, a campaign would spend minutes on the reports of its failures.
    if (runs.length === budgetRuns) return false;
    return open().length > 0 && cpuSeconds < Math.max(budgetSeconds, runs.length === 0 ? firstRunSeconds : 0);
  });
  if (error === null) return outcomes;
  return new Map([...outcomes].map(([one, outcome]) => [one, outcome.runs > 0 ? outcome : { ...outcome, error }]));
}

/** A range from `firstSeed` would begin with an opening of its own. In a shard of the earlier range, each seed keeps its run. */
export function seedFlags({
  firstSeed,
  openingSeed = firstSeed,
  budgetRuns = seeds + 1,
}: Pick<CampaignOptions, 'firstSeed' | 'openingSeed' | 'budgetRuns'>): string[] {
  const shards = firstSeed - openingSeed + 1;
  return [
    '--seeds',
    `${openingSeed}..${firstSeed + (budgetRuns - 1) * shards}`,
    ...(shards > 1 ? ['--shard', `${shards}/${shards}`] : []),
  ];
}

/**
 * Runs a campaign, and polls its finished runs and its CPU time until `shouldContinue` returns false.
 * Returns the end of Clew's output if Clew exited by itself, and null otherwise.
 */
export async function watchCampaign(
  options: Omit<CampaignOptions, 'budgetSeconds'>,
  signal: AbortSignal,
  shouldContinue: (runs: readonly SeedResult[], cpuSeconds: number) => boolean,
): Promise<string | null> {
  const { checkout, project, store, preloads = [] } = options;
  await rm(store, { recursive: true, force: true });
  await mkdir(store, { recursive: true });
  const flags = ['--jobs', '1', '--no-shrink', ...seedFlags(options), '--store', store, ...(options.flags ?? [])];
  const log = { file: join(store, 'output.txt'), append: true };
  const imports = preloads.flatMap((url) => ['--import', url]);
  const child = execa(process.execPath, [...imports, clew(checkout), 'fuzz', definitionIn(project), ...flags], {
    cwd: project,
    stdin: 'ignore',
    stdout: ['pipe', log],
    stderr: ['pipe', log],
    reject: false,
    forceKillAfterDelay: false,
  });
  const hasEnded = (withinMs: number): Promise<boolean> =>
    Promise.race([child.then(() => true), sleep(withinMs, false, { ref: false })]);
  const read = (): readonly SeedResult[] => {
    // `latest` is a link to the same campaign.
    const [file] = globSync('**/campaign-*/results.jsonl', { cwd: store });
    return file === undefined ? [] : jsonLines<SeedResult>(join(store, file));
  };

  let cpuSeconds = 0;
  let isOver = false;
  while (!isOver && !signal.aborted) {
    isOver = await hasEnded(pollMs);
    const runs = read();
    cpuSeconds = Math.max(cpuSeconds, Math.round(treeCpuSeconds(child.pid) * 10) / 10);
    if (!shouldContinue(runs, cpuSeconds)) break;
  }
  // Runs that end after this point are beyond the budget, and do not count.
  child.kill('SIGINT');
  if (!(await hasEnded(graceMs))) for (const { pid } of processTree(child.pid)) kill(pid);
  const { stdout, stderr } = await child;
  signal.throwIfAborted();
  return isOver ? (stderr || stdout).trim().slice(-1000) : null;
}

/** Shrinks a failure of the campaign in `store`. Null if that fails; `shrinking.txt` then says why. */
export async function shrinkFailure(
  { checkout, project, store }: Pick<CampaignOptions, 'checkout' | 'project' | 'store'>,
  { seed, failure }: Failure & { readonly seed: number },
  cancelSignal: AbortSignal,
): Promise<Shrunk | null> {
  const [campaign = ''] = globSync('*/campaign-*', { cwd: store });
  const args = [join(checkout, 'bench/known-bugs/shrink.ts'), join(store, campaign), String(seed), failure];
  const stderr = { file: join(store, 'shrinking.txt') };
  const { failed, stdout } = await execa(process.execPath, args, { cwd: project, reject: false, stderr, cancelSignal });
  return failed ? null : (JSON.parse(stdout) as Shrunk);
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has ended with its parent.
  }
}
