import { globSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { clew, clewAlone } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { readPlan } from '../../../src/store/read-plan.ts';

const store = temporaryFolder('explore');

const oneCopy = resolve(import.meta.dirname, '../../../examples/one-copy.ts');

it('clew explore stores a finding as a run that replay repeats', async () => {
  const { code, stdout } = await clew(['explore', oneCopy, '--mutant', 'answers-early', '--store', store]);
  expect(stdout).toMatch(/and 1 deviation .* INVALID/);
  expect(code).toBe(1);
  const [, schedule = ''] = /replay (\S+)/.exec(stdout) ?? [];
  expect((await clew(['replay', schedule, '--store', store])).code).toBe(1);
});

it('the regression file of an explored run fails alike', { tags: ['long'] }, async () => {
  const run = (...args: string[]) => clew(args, {}, undefined, store);
  const { stdout } = await run('explore', 'paxos', '--mutant', 'own-value');
  const [, schedule = ''] = /replay (\S+)/.exec(stdout) ?? [];
  expect(await run('keep', schedule, '--budget', '1s')).toMatchObject({ code: 0, stderr: '' });
  const [file = ''] = globSync('clew-regressions/**/*.json', { cwd: store });
  const replayed = await run('replay', file);
  const failure = (await readPlan(resolve(store, file))).found?.failure ?? '';
  expect(failure).toMatch(/^invariants: /);
  for (const output of [stdout, replayed.stdout]) expect(output).toContain(failure.replace('invariants: ', ''));
  expect(replayed.code).toBe(1);
});

it('clew explore checks only invariants if operations take several requests, and says so', async () => {
  const { code, stdout } = await clew(['explore', 'saga', '--deviations', '0', '--store', store]);
  expect(stdout).toContain('checks invariants only, not client histories');
  expect(code).toBe(0);
});

it('clew explore says why it rejects a system', async () => {
  const { code, stderr } = await clew(['explore', 'semaphore', '--store', store]);
  expect(stderr).toContain("can't explore semaphore: it assumes bounded clock drift");
  expect(code).toBe(254);
});

it('clew explore writes which mutants it finds after the results of campaigns', { tags: ['long'] }, async () => {
  const document = join(store, 'TRACK-RECORD.md');
  const words = ['explore', oneCopy, '--mutant', 'all', '--budget', '500ms', '--write', document];
  for (let time = 0; time < 2; time++) {
    const { code, stdout, stderr } = await clewAlone(words);
    expect(stdout, stderr).toContain('1 of 1 mutant found');
    expect(code).toBe(0);
  }
  const written = readFileSync(document, 'utf8');
  expect(written.match(/^\| answers-early \| linearizable \|/gm)).toHaveLength(1);
});
