/**
 * A correct program gets a plain check mark and a broken one never does, for each way into Clew and for each claim.
 * The table for compose projects is in test/compose/verdicts.test.ts.
 *
 * @module-tag long
 */

import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { clew } from '../cli/clew.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('verdicts');
const ids = './test/verdicts/ids.clew.mjs';

/** `words` may contain spaces. */
async function run(line: string, ...words: readonly string[]) {
  const store = ['--store', mkdtempSync(join(folder, 'store-'))];
  const defaults = {
    test: ['--cluster', 'sim', '--seed', '1', ...store],
    fuzz: ['--jobs', '1', '--no-shrink', '--fail-fast', ...store],
  }[line.slice(0, 4)];
  const result = await clew([...line.split(' '), ...words, ...(defaults ?? [])]);
  const report = /^ {2}report +(.*)$/m.exec(result.stdout)?.[1] ?? '';
  return { ...result, file: (name: string) => readFileSync(join(dirname(report), name), 'utf8') };
}

function expectPlainPass({ code, stdout, stderr }: Awaited<ReturnType<typeof run>>) {
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/^✓/m);
  // Unique ids have no final reads that a restart could be checked with.
  expect(stdout).not.toMatch(/checks did not run|not checked: (?!fault final-restart)/);
}

function history(read: number): string {
  const file = join(folder, `${read}.jsonl`);
  const calls = [
    ['invoke', 'write', 1],
    ['ok', 'write', 1],
    ['invoke', 'read', null],
    ['ok', 'read', read],
  ];
  const lines = calls.map(([type, f, value]) => `${JSON.stringify({ process: 0, type, f, value })}\n`);
  beforeAll(() => writeFileSync(file, lines.join('')));
  return file;
}

const server = `test ${ids} --faults kill --time-limit 8 --rate 20`;
const standby = './test/verdicts/standby.clew.mjs';
const standbyTest = `test ${standby} --faults none --time-limit 3 --rate 40 --mix activeKeys=1,operationsPerKey=20`;

it.each([
  ['a protocol', 'test raft --faults partition --nodes 3 --time-limit 10', [], ['--mutant', 'stale-read']],
  ['a server', server, [], ['--set', 'bug=same-id']],
  [
    'a service with a model',
    'fuzz ./examples/services/seats.clew.ts --faults none',
    ['--set', 'fixed=true', '--seeds', '1..2'],
    ['--seeds', '1..20'],
  ],
  [
    'a service without a model',
    'fuzz ./test/runner/check/races/wallet.clew.ts --faults none',
    ['--set', 'mode=careful', '--seeds', '1'],
    ['--seeds', '1..20'],
  ],
  ['a primary whose standbys refuse', standbyTest, [], ['--set', 'bug=drops-list']],
  ['a history', 'check --model cas-register', [history(1)], [history(2)]],
])('%s passes only if it is correct', async (_, line, correct, broken) => {
  expectPlainPass(await run(line, ...correct));
  const { code, stdout } = await run(line, ...broken);
  expect(code, stdout).toBe(1);
});

it.each([
  ['replicas-agree', 'diverges', 1, '✗ replicas-agree'],
  ['replicas-agree', 'empty', 0, 'not checked: claim replicas-agree at n3'],
  ['majority-progress', 'needs-n1', 1, '✗ majority-progress'],
  ['majority-progress', 'full-queue', 1, '✗ majority-progress'],
  ['monotonic-terms', 'term-falls', 1, '✗ monotonic-terms'],
  ['monotonic-terms', 'no-term', 2, 'not checked: claim monotonic-terms'],
  ['monotonic-commits', 'commit-falls', 1, '✗ monotonic-commits'],
  ['one-leader-per-term', 'two-leaders', 1, '✗ one-leader-per-term'],
])('the claim %s gets no plain check mark with the bug %s', async (_, bug, exitCode, text) => {
  const { code, stdout } = await run(`${server} --set bug=${bug}`);
  expect(stdout).toContain(text);
  expect(stdout.split('\n')[0]).toMatch(/^[✗?]|did not run/);
  expect(code).toBe(exitCode);
});

it.each([
  ['unreadable-list', standbyTest, "the key k0 can't be read"],
  ['reads-stop', `fuzz ${standby} --faults none --seeds 1`, /"read" is not served|can't be read/],
])('a primary with the bug %s is invalid', async (bug, line, text) => {
  const { code, stdout } = await run(`${line} --set bug=${bug}`);
  expect(stdout).toMatch(text);
  expect(code).toBe(1);
});

describe('a check that did not run', () => {
  it('is in the report, the JSON and the JUnit file of a test', async () => {
    const { code, file } = await run(`test ${ids} --time-limit 8 --rate 20`);
    expect(code).toBe(0);
    const { checks } = JSON.parse(file('results.json')) as { checks: { kind: string; name: string }[] };
    expect(checks.filter(({ kind, name }) => kind === 'fault' && !name.includes(':'))).toMatchObject([
      { name: 'kill', status: 'passed' },
      { name: 'final-restart', status: 'not-checked' },
      { name: 'compact', status: 'not-checked' },
    ]);
    expect(file('report.html')).toContain('Not checked: fault compact: missing in');
    expect(file('junit.xml')).toContain('name="fault compact" time="0"><skipped');
  });

  it('leaves a campaign without a verdict if it is a claim, after a warning', async () => {
    const { code, stdout, stderr, file } = await run(`fuzz ${ids} --set bug=no-term --seeds 1 --verbose`);
    expect(code).toBe(2);
    expect(stderr).toContain('warning: seed 1: the claim "monotonic-terms" was not checked');
    expect(stdout).toContain('checked in no run: claim monotonic-terms');
    expect(stdout).toContain('runs that checked each claim: majority-progress 1');
    expect(file('junit.xml')).toContain('name="claim monotonic-terms" time="0"><error');
    expect(file('report.html')).toContain('A required check never ran');
  });

  it('leaves a campaign without a verdict if it is a named fault', async () => {
    const { code, stdout } = await run(`fuzz ${ids} --faults refused --seeds 1`);
    expect(stdout).toContain('checked in no run: fault refused: it was refused');
    expect(code).toBe(2);
  });
});

it.each([
  ['a default test waits for the end of an outage', '', true],
  ['a test with a time limit does not wait for the end of an outage', ' --time-limit 50', false],
])('%s before the first fault of a kind', { tags: ['exhaustive'] }, async (_, limit, isAfterOutage) => {
  const { file } = await run(`test ./test/verdicts/slow-recovery.clew.mjs --rate 5${limit}`);
  const lines = file('history.jsonl').split('\n');
  const firstFault = lines.findIndex((line) => line.includes('start-packet'));
  expect(firstFault).toBeGreaterThan(lines.findIndex((line) => line.includes('recovering')));
  expect(firstFault > lines.findLastIndex((line) => line.includes('recovering'))).toBe(isAfterOutage);
});

it('a default test of a server that never serves does not go on under a skew of the clocks', async () => {
  const { code, stdout } = await run(`test ${standby} --set bug=no-primary --rate 1`);
  expect(code).toBe(2);
  expect(stdout).toContain('reason: no append and no read ever succeeded');
  // With that skew, it takes two minutes.
  expect(stdout).toMatch(/ operations in \d+ s: 0 ok/);
});
