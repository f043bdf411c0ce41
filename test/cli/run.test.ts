// @module-tag long
// @module-tag symlinks

import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { cp, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ResultsRecord, TestRecord } from '../../src/store/run.ts';
import type { ResultJson, RunJson } from '../../src/cli/run-output.ts';
import { clew } from './clew.ts';

let store: string;
beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'clew-run-'));
});
afterAll(() => rm(store, { recursive: true, force: true }));

const short = (...more: readonly string[]): readonly string[] => {
  const limit = more.includes('--time-limit') ? [] : ['--time-limit', '4'];
  return ['test', 'raft', '--cluster', 'sim', ...limit, '--seed', '7', '--store', store, ...more];
};
const latest = (file: string): string => readFileSync(join(store, 'latest', file), 'utf8');

describe('clew test', () => {
  it('runs, says valid, and leaves everything in the run directory', async () => {
    const { code, stdout, stderr } = await clew(short('--faults', 'none'));
    expect(stderr).toContain('cluster: sim');
    expect(stdout).toContain('VALID');
    expect(stdout).toContain('report.html');
    expect(stdout).toContain('--seed 7');
    expect(code).toBe(0);
    const files = await readdir(join(store, 'latest'));
    expect(files).toEqual(
      expect.arrayContaining(['test.json', 'history.jsonl', 'results.json', 'report.html', 'junit.xml']),
    );
    expect((JSON.parse(latest('results.json')) as ResultsRecord).valid).toBe(true);
  });

  it('passes every option on', async () => {
    const words =
      '--faults kill,pause --fault-interval 1.5 --nodes 3 --concurrency 4 --rate 50 --mix reads=1,activeKeys=2 --workload append';
    await clew(short(...words.split(' ')));
    expect(JSON.parse(latest('test.json')) as TestRecord).toMatchObject({
      system: 'raft',
      workload: 'append',
      cluster: 'sim',
      nodes: ['n1', 'n2', 'n3'],
      concurrency: 4,
      rate: 50,
      mix: { reads: 1, activeKeys: 2 },
      timeLimitS: 4,
      seed: 7,
      faults: ['kill', 'pause'],
      faultIntervalS: 1.5,
      mutant: null,
    });
  });

  it('stops at the first invalid run of a mutant when asked to, and exits 1', async () => {
    const words = ['--mutant', 'stale-read', '--time-limit', '30', '--runs', '20', '--fail-fast'];
    const { code, stdout, stderr } = await clew(short(...words));
    expect(code).toBe(1);
    expect(stdout).toContain('INVALID');
    expect(stderr.match(/^run \d+\/20 {2}INVALID/gm)).toHaveLength(1);
    expect(stdout).toMatch(/\d+ runs: .*1 invalid \(seed \d+\)/);
  });

  it('prints one JSON document on request, with the worst run and the result of each', async () => {
    const { code, stdout } = await clew(short('--faults', 'none', '--runs', '2', '--json'));
    expect(code).toBe(0);
    const printed = JSON.parse(stdout) as ResultJson;
    const { seed, hash, directory, report } = printed;
    expect(printed).toMatchObject({ valid: true, exitCode: 0, reason: null, interrupted: false, asked: 2, seed: 8 });
    expect(printed.command).toContain('--seed 8');
    expect(printed.runs.map((run) => run.seed)).toEqual([7, 8]);
    expect(printed.runs[1]).toMatchObject({ valid: true, directory, hash, error: null });
    expect(report).toBeNull();

    const rendered = JSON.parse((await clew(['report', directory ?? '', '--json'])).stdout) as RunJson;
    expect(rendered).toMatchObject({
      valid: true,
      directory,
      seed,
      hash,
      report: join(directory ?? '', 'report.html'),
    });
  });

  it('writes a GitHub job summary if the environment names one', async () => {
    const file = join(store, 'summary.md');
    writeFileSync(file, 'before\n');
    await clew(short('--faults', 'none'), { GITHUB_STEP_SUMMARY: file });
    expect(await readFile(file, 'utf8')).toMatch(/^before\n## .*raft, register: valid/);
  });

  it('says in one line that the store can not be written, and exits 255', { tags: ['posix'] }, async () => {
    const { code, stderr } = await clew(short('--faults', 'none', '--store', '/dev/null/store'), { TMPDIR: store });
    expect(code).toBe(255);
    expect(stderr.split('\n').filter((line) => line.startsWith('clew: '))).toHaveLength(1);
    expect(stderr).toContain('/dev/null/store');
  });
});

describe('the command that repeats a run', { tags: ['posix', 'long'] }, () => {
  const main = resolve(import.meta.dirname, '../../src/cli/clew.mjs');

  it.each([
    ['the checkout', () => resolve(import.meta.dirname, '../..')],
    ['another directory', () => store],
  ])('works as printed in %s', async (_where, directory) => {
    const options = { cwd: directory(), env: { CLEW_STORE: store } };
    const first = await execa(process.execPath, [main, ...short('--faults', 'none')], options);
    const hash = (JSON.parse(latest('results.json')) as ResultsRecord).hash;
    const command = / {2}again +(.*)/.exec(first.stdout)?.[1] ?? '';
    const again = await execa('sh', ['-c', `${command} --store "$CLEW_STORE"`], options);
    expect(again.stdout).toContain('✓ VALID');
    expect((JSON.parse(latest('results.json')) as ResultsRecord).hash).toBe(hash);
  });
});

describe('a system in a folder without the package clew', () => {
  it('can import values from the entries of Clew', async () => {
    const example = readFileSync(resolve(import.meta.dirname, '../../examples/one-copy.ts'), 'utf8');
    const module = join(store, 'outside.ts');
    writeFileSync(module, `import { invariant } from 'clew/system';\ninvariant(true, '');\n${example}`);
    const { code, stdout } = await clew(['test', module, ...short('--faults', 'none').slice(2)]);
    expect(stdout).toContain('✓ VALID');
    expect(code).toBe(0);
  });

  it(
    'may lie in node_modules as the examples of the package do, which Node alone refuses',
    { tags: ['long'] },
    async () => {
      const folder = join(store, 'node_modules', 'clew', 'examples');
      await cp(resolve(import.meta.dirname, '../../examples'), folder, { recursive: true });
      const words = ['fuzz', join(folder, 'one-copy.ts'), '--seeds', '1..2', '--faults', 'none', '--store', store];
      const { code, stdout, stderr } = await clew(words);
      expect(stderr).not.toContain('Warning');
      expect(stdout).toContain('nothing failed');
      expect(code).toBe(0);
    },
  );
});

describe('clew replay and clew report', () => {
  it('repeat a simulated run event by event, and render it again', async () => {
    await clew(short('--faults', 'kill'));
    const run = realpathSync(join(store, 'latest'));
    const history = latest('history.jsonl');
    const { code, stdout } = await clew(['replay', run, '--store', store]);
    expect(code).toBe(0);
    expect(stdout).toContain('the same run, event by event');
    const json = await clew(['replay', run, '--store', store, '--json']);
    expect(JSON.parse(json.stdout)).toMatchObject({ valid: true, same: true, seed: 7 });
    expect(realpathSync(join(store, 'latest'))).not.toBe(run);
    expect(latest('history.jsonl')).toBe(history);

    await rm(join(run, 'report.html'));
    expect(await clew(['report', run])).toMatchObject({ code: 0, stderr: '' });
    expect(readFileSync(join(run, 'report.html'), 'utf8')).toContain('</html>');
  });
});
