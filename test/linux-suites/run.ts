/**
 * Runs test suites of CPython and Go on Linux and in the simulator. Each test that passes on Linux then passes in the
 * simulator, is refused by name, or differs silently. All of it runs in a network namespace that has only the loopback.
 *
 * npm run conformance:linux -- [python:test_os go:sync ...] [--keep FOLDER [--retry]]
 *
 * --keep   keeps builds, results and output (with Clew's CPU seconds) in a folder, and reuses Linux's results from there
 * --retry  runs only the tests that have not passed according to that folder
 *
 * Exits with 1 if fewer than 90 % pass, or if `causes.ts` does not explain a silent difference. Needs `python3` with its
 * tests (Debian 12: libpython3.11-testsuite; PYTHON names another one), `go`, `unshare` and `ip`.
 */

import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { inSimulator, passedOnLinux } from './compare.ts';
import { countsOf, tablesOf, testsOf, type Results } from './report.ts';
import { prepareSuite, suiteNames } from './suites.ts';

const passShareMin = 0.9;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    keep: { type: 'string' },
    retry: { type: 'boolean' },
    isolated: { type: 'boolean' },
  },
});
const say = (line: string): void => void process.stdout.write(`${line}\n`);

async function run(name: string, folder: string): Promise<Results> {
  const suite = prepareSuite(name, folder);
  const file = join(folder, `${name.replace(':', '-')}.json`);
  const kept = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Results).outcomes : null;
  const expected = kept === null ? passedOnLinux(suite) : Object.keys(kept);
  if (expected.length === 0) throw new Error(`no test of ${name} passes on Linux: is the suite installed?`);
  const due = expected.filter((test) => values.retry !== true || kept?.[test]?.kind !== 'pass');
  const log = file.replace(/json$/, 'log');
  writeFileSync(log, '');
  const cpuS = (): string => ((process.cpuUsage().user + process.cpuUsage().system) / 1e6).toFixed(1);
  const outcomes = await inSimulator(suite, due, (line) => appendFileSync(log, `${cpuS()} ${line}\n`));
  const results = { name, version: suite.version, outcomes: { ...kept, ...outcomes } };
  writeFileSync(file, JSON.stringify(results, null, 1));
  return results;
}

async function runAll(folder: string): Promise<boolean> {
  const all: Results[] = [];
  let unexplained = 0;
  for (const name of positionals.length > 0 ? positionals : suiteNames) {
    const results = await run(name, folder);
    all.push(results);
    const { pass, refused, different } = countsOf([results]);
    say(`${name}: ${pass} pass, ${refused} refused by name, ${different} silently different`);
    for (const { test, kind, cause } of testsOf([results])) {
      if (kind === 'pass') continue;
      if (cause === null) unexplained++;
      const last = results.outcomes[test]?.output.at(-1)?.trim().slice(0, 200);
      say(`  ${kind}: ${test}: ${cause ?? `no listed cause: ${last}`}`);
    }
  }
  say(`\n${tablesOf(all)}`);
  const { pass, total } = countsOf(all);
  say(`${pass} of ${total} pass; ${unexplained} differences have no listed cause`);
  return unexplained === 0 && pass >= passShareMin * total;
}

if (values.isolated === true) {
  const folder = resolve(values.keep ?? mkdtempSync(join(tmpdir(), 'clew-suites-')));
  mkdirSync(folder, { recursive: true });
  try {
    process.exitCode = (await runAll(folder)) ? 0 : 1;
  } finally {
    if (values.keep === undefined) rmSync(folder, { recursive: true, force: true });
  }
} else {
  // In the user namespace the tests are root, as in the simulator, but can't change the machine's name or clock.
  const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--isolated'];
  const args = ['-rn', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...self];
  const { status, error } = spawnSync('unshare', args, { stdio: 'inherit' });
  if (error !== undefined) throw error;
  process.exitCode = status ?? 1;
}
