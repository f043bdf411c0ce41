/**
 * Measures the memory of a long test, the size of its files, and its time after the last call beside `clew check`.
 *
 *     npm run bench -- long-runs WORKLOAD OPERATIONS [--stale] [--rate OPERATIONS_PER_S] [--store FOLDER]
 *
 * It needs Linux. A test has a time limit and no count, so a short first test finds a rate that the machine sustains,
 * unless `--rate` gives one. `--stale` plants one stale read near the end, and `--store` keeps the run.
 * The exit code is 1 if the verdict is wrong or the report is missing.
 */

import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { execa } from 'execa';

import type { StatsVerdict } from '../../checkers/stats.ts';
import type { Verdict } from '../../checkers/verdict.ts';
import { treeOf } from '../../src/cluster/process-tree.ts';
import { attempt } from '../../src/core/errors.ts';
import { figure, markdown, megabytes, seconds } from '../lib/format.ts';
import { launcher } from '../lib/process-cost.ts';
import { positiveInteger } from '../lib/sides.ts';

const checkFlags: Readonly<Record<string, string>> = {
  register: '--model cas-register',
  set: '--model set',
  'txn-list-append': '--consistency strict-serializable',
  'kv-sessions': '--consistency CCv',
};
/** With its default, `clew check` gives up half way through ten million operations. */
const checkMemoryMb = 8000;
const trialS = 10;
/** The share of the first test's rate that the long one asks for. */
const rateShare = 0.9;
const staleAtShare = 0.95;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { stale: { type: 'boolean', default: false }, rate: { type: 'string' }, store: { type: 'string' } },
});
const [workload = '', wanted = ''] = positionals;
const flags = checkFlags[workload];
if (flags === undefined)
  throw new Error(`give a workload (${Object.keys(checkFlags).join(', ')}) and a number of operations`);
const operations = positiveInteger(wanted);
/** Sessions move between nodes, and convergence compares them. */
const nodes = workload === 'kv-sessions' ? 3 : 1;

const memoryMb = (pid: number, field: string): number =>
  attempt(
    () => Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1000,
    0,
  );

/** `peakMb` is the highest sum over all its processes, or the peak of one if that fell between two samples. */
async function clew(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const child = execa(process.execPath, [launcher, ...args], { env, all: true, reject: false });
  let peakMb = 0;
  let beganAtMs = NaN;
  child.stderr.on('data', (text) => {
    if (/^running/m.test(String(text))) beganAtMs = Date.now();
  });
  const sampler = setInterval(() => {
    const pids = [...treeOf([child.pid ?? 0])];
    const total = pids.reduce((sum, pid) => sum + memoryMb(pid, 'VmRSS'), 0);
    peakMb = Math.max(peakMb, total, ...pids.map((pid) => memoryMb(pid, 'VmHWM')));
  }, 200);
  const { all: output, durationMs, exitCode } = await child;
  clearInterval(sampler);
  return { output, durationMs, exitCode, peakMb, beganAtMs, endedAtMs: Date.now() };
}

/** Since the test began. The file's own time is later, since its last lines are written after the check. */
async function lastEventMs(history: string): Promise<number> {
  const { stdout } = await execa('tail', ['-n', '1', history]);
  return (JSON.parse(stdout) as { readonly time: number }).time / 1e6;
}

interface Results extends Verdict {
  readonly checkers: { readonly stats?: StatsVerdict };
  readonly tookMs: Readonly<Record<string, number>>;
}

async function test(store: string, rate: number, limitS: number, isStale: boolean) {
  const options = `--workload ${workload} --nodes ${nodes} --cluster netns --faults none --concurrency 21 --rate ${rate} --time-limit ${limitS}`;
  const ended = await clew(
    ['test', join(import.meta.dirname, 'system.ts'), ...options.split(' '), '--store', store],
    isStale ? { STALE_AFTER_MS: String(1000 * staleAtShare * limitS) } : {},
  );
  const folder = join(store, 'latest');
  const results = attempt<Results | null>(
    () => JSON.parse(readFileSync(join(folder, 'results.json'), 'utf8')) as Results,
    null,
  );
  if (results?.checkers.stats === undefined) throw new Error(`the test has no verdict:\n${ended.output}`);
  return { ...ended, ...results, folder, count: results.checkers.stats.count };
}

async function sustainedRate(store: string): Promise<number> {
  const { count, tookMs } = await test(store, 0, trialS, false);
  return Math.ceil((rateShare * count) / ((tookMs['run'] ?? NaN) / 1000));
}

const temporary = mkdtempSync(join(tmpdir(), 'clew-long-'));
try {
  const rate = values.rate === undefined ? await sustainedRate(join(temporary, 'trial')) : positiveInteger(values.rate);
  const run = await test(values.store ?? temporary, rate, Math.ceil(operations / rate), values.stale);
  const history = join(run.folder, 'history.jsonl');
  const check = await clew(['check', history, ...flags.split(' '), '--memory-budget', String(checkMemoryMb)]);
  const afterMs = run.endedAtMs - run.beganAtMs - (await lastEventMs(history));
  const bytes = globSync(`${run.folder}/**`).reduce((sum, path) => sum + statSync(path).size, 0);
  const hasReport = existsSync(join(run.folder, 'report.html'));
  const slowest = Object.entries(run.tookMs)
    .filter(([name]) => name !== 'run')
    .sort(([, a], [, b]) => b - a);
  const rows = [
    ['operations, with the final reads', `${figure(run.count)}, at --rate ${rate}`],
    ['verdict', run.valid === true ? 'valid' : `${run.valid === false ? 'invalid' : 'unknown'}: ${run.reason ?? ''}`],
    ['report', hasReport ? 'written' : 'missing'],
    ['peak memory of all processes', megabytes(run.peakMb)],
    ['files', `${megabytes(bytes / 1e6)}; the history has ${megabytes(statSync(history).size / 1e6)}`],
    ['after the last call', `${seconds(afterMs)}: ${(afterMs / check.durationMs).toFixed(1)} times clew check`],
    [
      'slowest checkers',
      slowest
        .slice(0, 4)
        .map(([name, ms]) => `${name} ${seconds(ms)}`)
        .join(', '),
    ],
    [`clew check ${flags}`, `${seconds(check.durationMs)}, ${megabytes(check.peakMb)}, exit code ${check.exitCode}`],
  ];
  console.log(markdown({ columns: [workload, 'result'], rows }));
  if (run.valid !== !values.stale || !hasReport) {
    console.error(run.output);
    process.exitCode = 1;
  }
} finally {
  rmSync(temporary, { recursive: true });
}
