/** Makes one default test or campaign with the code of a checkout. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { compose, type Valid, type Verdict } from '../../checkers/verdict.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';
import { nemesisRecord } from '../../src/history/nemesis-record.ts';
import type { History } from '../../src/history/operation.ts';
import type * as RunChecks from '../../src/runner/check/run-checks.ts';
import type * as RunTest from '../../src/runner/run-test.ts';
import type * as Simulate from '../../src/search/fuzz/execute/simulate.ts';
import type { CampaignObservations } from '../../src/store/observations.ts';
import { readRun } from '../../src/store/read.ts';
import { importFrom, withCurrentNames } from '../lib/checkout.ts';

export interface Case {
  readonly on: 'sim' | 'docker' | 'campaign';
  readonly system: string;
  readonly mutant?: string;
  /** The first one, for a campaign. */
  readonly seed: number;
}

export interface Result {
  readonly valid: Valid;
  /** Of a correct system. */
  readonly reason?: string;
  readonly warnings?: readonly string[];
  readonly skew?: Skew;
}

export interface Skew {
  /** Of the whole history, with recovery and final reads. */
  readonly percent: number;
  /** Whether each of the run's kinds `partition` and `kill` began at least once under a clock fault. */
  readonly overlaps: boolean;
}

export const campaignSeeds = 200;

export function skewOf(history: History): Skew {
  const { faults } = nemesisRecord(history);
  const endNs = history.at(-1)?.time ?? 0;
  const clocks = faults.filter(({ kind, shape }) => kind === 'clock' && shape !== 'timers');
  let [skewedNs, countedToNs] = [0, 0];
  for (const { begunNs, toNs } of clocks) {
    skewedNs += Math.max(0, Math.min(toNs, endNs) - Math.max(begunNs, countedToNs));
    countedToNs = Math.max(countedToNs, toNs);
  }
  const overlaps = ['partition', 'kill']
    .map((kind) => faults.filter((fault) => fault.kind === kind))
    .every(
      (own) =>
        own.length === 0 ||
        own.some(({ fromNs }) => clocks.some(({ begunNs, toNs }) => begunNs <= fromNs && fromNs < toNs)),
    );
  return { percent: Math.floor((100 * skewedNs) / Math.max(1, endNs)), overlaps };
}

function resultOf({ mutant }: Case, verdicts: Readonly<Record<string, Verdict>>, history: History): Result {
  const { valid, reason } = compose(verdicts);
  if (mutant !== undefined) return { valid };
  const warnings = Object.values(verdicts).flatMap(({ warning }) => warning ?? []);
  return { valid, ...omitUndefined({ reason }), ...(warnings.length > 0 && { warnings }), skew: skewOf(history) };
}

/** The plan and the checks of `clew test`, in this process. A process and a report for each would take five times as long. */
async function simulated(checkout: string, one: Case): Promise<Result> {
  const { prepareTest } = (await importFrom(checkout, 'src/runner/run-test.ts')) as typeof RunTest;
  const { simulate } = (await importFrom(checkout, 'src/search/fuzz/execute/simulate.ts')) as typeof Simulate;
  const { missingChecksVerdict } = (await importFrom(checkout, 'src/runner/check/run-checks.ts')) as typeof RunChecks;
  const { system, mutant, seed } = one;
  const planted = mutant !== undefined && { mutant, hints: false, failFast: true };
  const { next } = await prepareTest({ system, cluster: 'sim', seed, ...planted });
  const { plan, underTest } = withCurrentNames(next(0));
  const { verdicts, checks, history } = await simulate(plan, underTest);
  return resultOf(one, { ...verdicts, required: missingChecksVerdict(checks) ?? { valid: true } }, history);
}

/** Throws if the command could not start, so that it is tried again next time. */
async function clew(checkout: string, store: string, words: readonly string[]) {
  const args = [join(checkout, 'src/cli/clew.mjs'), ...words, '--json', '--store', store];
  const { stdout, stderr, exitCode } = await execa(process.execPath, args, { reject: false });
  if (stdout === '') throw new Error(stderr);
  return { output: JSON.parse(stdout) as unknown, exitCode };
}

async function onDocker(checkout: string, one: Case, store: string): Promise<Result> {
  const planted = one.mutant === undefined ? [] : ['--mutant', one.mutant, '--no-hints', '--fail-fast'];
  const { output } = await clew(checkout, store, [
    'test',
    one.system,
    '--cluster',
    'docker',
    '--seed',
    String(one.seed),
    ...planted,
  ]);
  const { results, history } = await readRun((output as RunTest.RunResult).runs[0]?.directory ?? store);
  return resultOf(one, results?.checkers ?? { run: { valid: 'unknown', reason: 'it has no results' } }, history);
}

async function campaign(checkout: string, { system, seed }: Case, store: string): Promise<Result> {
  const { output, exitCode } = await clew(checkout, store, [
    'fuzz',
    system,
    '--seeds',
    `${seed}..${seed + campaignSeeds - 1}`,
    '--jobs',
    '1',
  ]);
  const warnings = (output as CampaignObservations).warnings?.map((one) => `seed ${one.seed}: ${one.warning}`);
  return { valid: exitCode === 0 || (exitCode !== 1 && 'unknown'), ...omitUndefined({ warnings }) };
}

/** Keeps the files of a run with an unexpected result, and prints where. */
export async function measure(checkout: string, one: Case): Promise<Result> {
  if (one.on === 'sim') return simulated(checkout, one);
  const store = await mkdtemp(join(tmpdir(), 'clew-bench-'));
  const result = await (one.on === 'docker' ? onDocker : campaign)(checkout, one, store);
  if (result.valid === (one.mutant === undefined) && result.warnings === undefined)
    await rm(store, { recursive: true });
  else console.log(`kept ${store}`);
  return result;
}
