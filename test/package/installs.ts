/** Installs Clew into a new project, from a package or from git. */

import { mkdtemp, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import { packageRoot } from '../../src/core/package.ts';
import { writeYarnSettings, type Manager } from './old-project.ts';
import { installTool, outside } from './outside.ts';

/** Makes a repository of the checkout's files as they are now, committed or not, and returns its URL. */
export async function commitCheckout(folder: string): Promise<string> {
  const repository = join(await mkdtemp(join(folder, 'git-')), 'clew.git');
  const git = (...words: readonly string[]) =>
    execa('git', ['-c', 'user.name=clew', '-c', 'user.email=clew@localhost', ...words], {
      env: { GIT_DIR: repository, GIT_WORK_TREE: packageRoot },
    });
  await git('init', '--quiet');
  await git('add', '--all');
  await git('commit', '--quiet', '--no-verify', '--message', 'as it is');
  return `git+file://${repository}#${(await git('rev-parse', 'HEAD')).stdout}`;
}

/** Adds Clew from `source` to a new project. It must run there, and bring few packages. */
export async function expectInstalled(folder: string, { name, from, add }: Manager, source: string): Promise<void> {
  const project = await mkdtemp(join(folder, 'project-'));
  const scripts = {
    model: 'clew check h.jsonl --model ./model.ts',
    raft: 'clew test raft --cluster sim --faults none --time-limit 3',
  };
  // pnpm builds a package from git only if it is listed.
  const pnpm = { onlyBuiltDependencies: source.startsWith('git') ? [`clew@${source}`] : [] };
  await writeFile(join(project, 'package.json'), JSON.stringify({ name: 'new', private: true, scripts, pnpm }));
  await writeYarnSettings(project);
  const run = outside(project, ...(await installTool(folder, from)));

  await run(name, ...add, `clew@${source}`);
  expect(await run(name, 'run', 'raft')).toContain('✓ VALID');
  await writeFile(join(project, 'h.jsonl'), '{"client":0,"f":"next","output":1,"start":0,"end":1}\n');
  await writeFile(
    join(project, 'model.ts'),
    `import { impossible, type Model } from 'clew/check';
    export default { init: 1, step: (next, { output }) => (output === next ? next + 1 : impossible) } as Model<number>;`,
  );
  expect(await run(name, 'run', 'model')).toContain('✓ VALID');
  const installed = await readdir(join(project, 'node_modules'));
  expect(installed).not.toContain('node');
  expect(installed.filter((one) => !one.startsWith('.')).length).toBeLessThan(12);
}
