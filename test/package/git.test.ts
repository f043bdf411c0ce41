/** Clew as npm installs it from a git URL, on whichever Node the machine has. */

import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { outside } from './outside.ts';

const root = resolve(import.meta.dirname, '../..');
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'clew-git-'));
  await mkdir(join(folder, 'project'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

it('a package from a git repository tests a system', async () => {
  const repository = join(folder, 'clew.git');
  // The files as they are now, whether they are committed or not.
  const git = (...words: readonly string[]) =>
    execa('git', ['-c', 'user.name=clew', '-c', 'user.email=clew@localhost', ...words], {
      env: { GIT_DIR: repository, GIT_WORK_TREE: root },
    });
  await git('init', '--quiet');
  await git('add', '--all');
  await git('commit', '--quiet', '--no-verify', '--message', 'as it is');

  const inProject = outside(join(folder, 'project'));
  const options = ['--allow-git=root', '--prefer-offline', '--no-audit', '--no-fund'];
  await inProject('npm', 'install', ...options, `git+file://${repository}`);
  const installed = await readdir(join(folder, 'project/node_modules'));
  expect(installed.filter((name) => !name.startsWith('.')).length).toBeLessThan(12);
  expect(await inProject('npx', 'clew', 'test', 'raft', '--cluster', 'sim', '--time-limit', '10')).toContain('✓ VALID');
});
