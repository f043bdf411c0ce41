/** What a user of a real older Node sees. */

import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../temporary-folder.ts';
import { commitCheckout } from './installs.ts';
import { npm } from './old-project.ts';
import { installTool, outside } from './outside.ts';
import { tarball } from './packed.ts';

const folder = temporaryFolder('older-node');

describe.each([
  // Node parses all modules before it runs one, and this version can't parse those of `clew`.
  { version: '20.20.2', entries: ['clew/check'], tags: [] },
  { version: '24.24.1', entries: ['clew/check', 'clew'], tags: ['exhaustive'] },
])('on Node $version', ({ version, entries, tags }) => {
  const sentence = String.raw`Clew needs Node\.js 26 or newer \(https://nodejs\.org\), but .+ is version ${version}\.`;

  async function newProject() {
    const project = await mkdtemp(join(folder, 'project-'));
    await writeFile(join(project, 'package.json'), '{ "private": true }');
    return outside(project, ...(await installTool(folder, `node-linux-${process.arch}@${version}`)));
  }

  it('the package installs, and its command and libraries say that they need a newer one', { tags }, async () => {
    const run = await newProject();
    await run('npm', ...npm.add, tarball());
    await expect(run('npx', 'clew', 'test', 'raft')).rejects.toMatchObject({
      all: expect.stringMatching(`^${sentence}$`) as unknown,
      exitCode: 255,
    });
    for (const code of [...entries.map((entry) => `import("${entry}")`), 'require("clew/check")'])
      await expect(run('node', '-e', code), code).rejects.toThrow(new RegExp(`^Error: ${sentence}$`, 'm'));
    await run('node', '-e', 'import("clew/assert")');
  });

  it('an install from git stops with that sentence', { tags: ['exhaustive'] }, async () => {
    const run = await newProject();
    await expect(run('npm', ...npm.add, await commitCheckout(folder))).rejects.toThrow(new RegExp(sentence));
  });
});
