// @module-tag long

import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, describe, expect, expectTypeOf, it } from 'vitest';
import { defineConfig } from '../../src/public/config.ts';
import { findConfigFile } from '../../src/runner/resolve/config-file.ts';
import { followLatest } from '../../src/store/latest.ts';
import type { MatrixRecord } from '../../src/store/matrix.ts';
import type { TestRecord } from '../../src/store/run.ts';
import { clew, type Said } from './clew.ts';

/** `outside/project/inner`: the project has a package.json, and what is outside of it belongs to others. */
let outside: string;
let project: string;
let inner: string;
beforeEach(() => {
  outside = mkdtempSync(join(tmpdir(), 'clew-config-'));
  project = join(outside, 'project');
  inner = join(project, 'inner');
  mkdirSync(inner, { recursive: true });
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
});
afterEach(() => {
  rmSync(outside, { recursive: true });
});

const file = 'clew.config.ts';
const write = (config: string, directory = project): void => {
  writeFileSync(join(directory, file), `export default ${config} as object;\n`);
};
const run = (words: readonly string[], directory = project): Promise<Said> => clew(words, {}, undefined, directory);
const latest = (store: string): TestRecord =>
  JSON.parse(readFileSync(followLatest(join(store, 'latest/test.json')), 'utf8')) as TestRecord;

describe('clew.config.ts', () => {
  it('sets the system and defaults, with paths relative to itself; flags win', async () => {
    const faults = `test: { faults: ['kill', 'pause'] }`;
    write(
      `{ system: 'raft', cluster: 'sim', nodes: 3, timeLimit: 4, rate: 50, store: 'runs', ${faults}, fuzz: { nodes: 7 } }`,
    );
    const { code, stdout, stderr } = await run(['test', '--seed', '7', '--nodes', '5', '--faults', 'kill'], inner);
    expect(code).toBe(0);
    const taken = 'raft --cluster sim --rate 50 --time-limit 4 --store ../runs';
    expect(stderr.split('\n')[0]).toBe(`defaults from ../${file}: ${taken}`);
    const test = latest(join(project, 'runs'));
    expect(test).toMatchObject({ system: 'raft', seed: 7, timeLimitS: 4, rate: 50, faults: ['kill'] });
    expect(test.nodes).toHaveLength(5);
    // Five nodes are the default without the file: with it, the command has to say that it does not count.
    expect(stdout).toMatch(
      /again +.* raft --cluster sim --seed 7 --world plain --faults kill --rate 50 --time-limit 4 --no-config$/m,
    );
  });

  it.each([
    ['test', `{ detector: 'phi', heartbeatMs: 20, mostMs: undefined }`],
    ['test', `['detector=phi', 'heartbeatMs=20']`],
    ['test-all', `{ detector: 'phi', heartbeatMs: 20 }`],
  ])('gives %s the settings %s', async (command, settings) => {
    write(`{ system: 'failure-detector', cluster: 'sim', timeLimit: 1, faults: 'none', set: ${settings} }`);
    const { code, stderr } = await run([command, '--store', 'runs']);
    expect(code, stderr).toBe(0);
    expect(stderr.split('\n')[0]).toContain('--set detector=phi --set heartbeatMs=20');
    const [schedule = ''] = globSync(join(project, 'runs/**/schedule.json'));
    expect(JSON.parse(readFileSync(schedule, 'utf8'))).toHaveProperty('settings', { detector: 'phi', heartbeatMs: 20 });
  });

  it('keeps a text apart from the number that it spells', async () => {
    write(`{ system: 'failure-detector', cluster: 'sim', timeLimit: 1, set: { heartbeatMs: '20' } }`);
    const { code, stderr } = await run(['test']);
    expect(stderr).toContain(`--set 'heartbeatMs="20"'`);
    expect(code).toBe(254);
  });

  it('also applies to fuzz, which ignores options that do not fit its mode', async () => {
    write(`{ system: 'raft', nodes: 3, fuzz: { seeds: '5..6', shrink: false, campaigns: 2, jobs: 1 } }`);
    const { code, stdout, stderr } = await run(['fuzz']);
    expect(stderr).toContain(`defaults from ${file}: raft --seeds 5..6 --jobs 1 --nodes 3 --no-shrink --campaigns 2`);
    expect(stdout).toContain('seeds 5 to 6');
    expect(code).toBe(0);
  });

  it('contributes its applicable options to the command that a kill matrix records', async () => {
    const system = resolve(import.meta.dirname, '../search/fuzz/matrix/spared.ts');
    const small = `campaigns: 1, killBudget: '200ms', control: 1, jobs: 1, shrink: false`;
    write(`{ system: ${JSON.stringify(system)}, nodes: 3, fuzz: { seeds: '5..6', ${small} } }`);
    const { stdout } = await run(['fuzz', '--mutant', 'all', '--json']);
    const { command } = JSON.parse(stdout) as MatrixRecord;
    const words = '--jobs 1 --mutant all --nodes 3 --no-shrink --campaigns 1 --kill-budget 200ms --control 1 --json';
    expect(command.replace(/^.* fuzz \S+ /, '')).toBe(`${words} --no-config`);
  });

  const wrong: readonly (readonly [config: string, says: string])[] = [
    [`{ node: 3 }`, 'unknown field "node"; did you mean "nodes"?'],
    [`{ fuzz: { seed: 3 } }`, 'unknown field of fuzz "seed"; did you mean "seeds"?'],
    [`{ fuzz: 3 }`, 'fuzz: expected an object, not 3'],
    [`{ nodes: 'five' }`, 'nodes: expected a number, not "five"'],
    [`{ nodes: [3] }`, 'nodes: expected one value, not [3]'],
    [`{ timeLimit: true }`, 'timeLimit: expected text or a number, not true'],
    [`{ failFast: 'yes' }`, 'failFast: expected true or false, not "yes"'],
    [`{ set: ['fsync'] }`, 'set: expected an object such as { fsync: "off" }, not ["fsync"]'],
    [`{ set: { fsync: () => 1 } }`, 'set has a function'],
    [`5`, 'expected "export default defineConfig({ … })"'],
  ];
  it.each(wrong)('that holds %s is refused in one line', async (config, says) => {
    write(config);
    const { code, stdout, stderr } = await run(['test', 'raft', '--cluster', 'sim']);
    expect(stderr).toMatch(/^clew: .*$/);
    expect(stderr).toContain(`${file}: ${says}`);
    expect({ code, stdout }).toEqual({ code: 254, stdout: '' });
  });

  it('that can not be loaded is named with the reason', async () => {
    writeFileSync(join(project, file), 'throw new Error("not today");\nexport default {};');
    expect((await run(['test'])).stderr).toBe(`clew: cannot load ${file}: not today (${file}:1:7)`);
    expect((await run(['test', '--config', 'other.ts'])).stderr).toContain('cannot load other.ts: ');
  });

  it('is run neither by commands that read data nor with --no-config', async () => {
    const ran = join(outside, 'ran');
    const program = `(await import('node:fs')).writeFileSync(${JSON.stringify(ran)}, ''), {}`;
    write(`(${program})`);
    writeFileSync(
      join(project, 'history.jsonl'),
      '{"process":0,"type":"invoke","f":"read","value":null}\n{"process":0,"type":"ok","f":"read","value":null}\n',
    );
    expect((await run(['check', 'history.jsonl', '--model', 'register'])).code).toBe(0);
    for (const words of [
      ['replay', '.'],
      ['report', '.'],
      ['explain', '.'],
      ['test', '--no-config'],
    ]) {
      expect((await run(words)).code, words.join(' ')).toBe(254);
    }
    expect(existsSync(ran)).toBe(false);
    await run(['check', 'history.jsonl', '--config', file]);
    expect(existsSync(ran)).toBe(true);
  });

  it('is searched up to the project root, and outside a project only in the directory itself', () => {
    write('{}', outside);
    expect(findConfigFile(inner)).toBeNull();
    expect(findConfigFile(outside)).toBe(join(outside, file));
    write('{}');
    expect(findConfigFile(inner)).toBe(join(project, file));
    rmSync(join(project, 'package.json'));
    expect(findConfigFile(inner)).toBeNull();
  });

  it('is typed by defineConfig', () => {
    const config = defineConfig({ system: './mine.ts', faults: ['kill'], concurrency: 4, fuzz: { shrink: false } });
    expect(config.fuzz).toEqual({ shrink: false });
    expectTypeOf<'sim'>().toExtend<typeof config.cluster>();
    // @ts-expect-error there is no such option
    defineConfig({ node: 3 });
    // @ts-expect-error an option of fuzz alone
    defineConfig({ test: { seeds: '1..3' } });
    // @ts-expect-error text is no number
    defineConfig({ nodes: 'five' });
  });
});

it('a failure that clew.config.ts accepts does not fail a campaign or stop --fail-fast', async () => {
  const words = ['fuzz', resolve(import.meta.dirname, '../search/fuzz/fragile.ts'), '--jobs', '1', '--fail-fast'];
  write(
    `{ accept: [{ failure: 'invariants: *', reason: 'issue 12' }, { failure: 'linearizable', reason: 'issue 13' }] }`,
  );
  const { code, stdout } = await run([...words, '--seeds', '1..3', '--nodes', '3']);
  expect(stdout).toMatch(/3 runs, nothing new failed; \d runs? had only accepted failures[^]*accepted +issue 12/);
  // That failure ends each run before its first operation.
  expect(stdout).toContain('checked in no run: checker linearizable');
  expect(code).toBe(2);

  const oneCopy = resolve(import.meta.dirname, '../../examples/one-copy.ts');
  const later = await run([...words.with(1, oneCopy), '--mutant', 'answers-early', '--seeds', '1..2']);
  expect(later.stdout).toMatch(/accepted +issue 13/);
  expect(later.code).toBe(0);
});

describe('a field that asks for a check', () => {
  it.each([
    [`{ atLeast: 'causal' }`, ['fuzz', 'raft'], '"atLeast", which fuzz without "consistency" does not check'],
    [`{ consistency: 'causal' }`, ['fuzz', 'raft', '--mutant', 'all'], '"consistency", which fuzz --mutant all'],
    [`{ requireChecks: 'all' }`, ['check', '.', '--config', file], '"requireChecks", which the check of a run'],
  ])('in %s is refused by %j, which would not make it', async (config, words, problem) => {
    write(config);
    writeFileSync(join(project, 'test.json'), '{}');
    expect(await run(words)).toMatchObject({ code: 254, stderr: expect.stringContaining(problem) as string });
  });
});

it('a campaign is resumed with the options that it has, and not with others', async () => {
  const own = '--seeds 1..2 --nodes 3 --concurrency 2n --faults kill,pause --workload register --set maxInflight=4';
  const { directory } = JSON.parse((await run(`fuzz raft ${own} --jobs 1 --json`.split(' '))).stdout) as {
    directory: string;
  };
  const resume = (options: string) => run(`fuzz --resume ${directory} --jobs 1 ${options}`.trim().split(' '));
  expect(await resume(own)).toMatchObject({ code: 0, stderr: '' });
  for (const other of ['--set maxInflight=8', '--faults kill', '--faults all', '--seeds 1..3', '--mutant stale-read'])
    expect(await resume(other)).toMatchObject({
      code: 254,
      stderr: expect.stringContaining(`this one was not made with ${other}:`) as string,
    });
  write('{ nodes: 5 }');
  expect((await resume('')).stderr).toContain("the campaign's own options replace the defaults --nodes 5");
  write(`{ consistency: 'sequential' }`, inner);
  expect((await resume(`--config inner/${file}`)).stderr).toContain(
    'this one was not made with --consistency sequential',
  );
});
