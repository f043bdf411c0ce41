/** A stored run starts only a program of the user's own project. */

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, it, vi } from 'vitest';
import { refuseChosenCommands } from '../../src/runner/build/native-programs.ts';
import { loadAnySystem } from '../../src/runner/resolve/extensions.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const maelstrom = await loadAnySystem('maelstrom');
const project = temporaryFolder('maelstrom-trust');

beforeAll(() => {
  for (const name of ['package.json', 'node.mjs', 'sent/node.mjs', 'node_modules/tool/cli.mjs']) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), '{}');
  }
  symlinkSync(process.execPath, join(project, 'link'));
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(project);
  return () => cwd.mockRestore();
});

const open = (settings: Record<string, string | string[]>) =>
  refuseChosenCommands({ system: 'maelstrom', cluster: 'netns', settings }, maelstrom, join(project, 'sent'));

it.each([
  [{ bin: 'sent/node.mjs' }, 'may have come with it'],
  [{ bin: process.execPath }, 'outside the present project'],
  [{ bin: '../node.mjs' }, 'outside the present project'],
  [{ bin: 'link' }, 'a link to a place outside'],
  [{ bin: 'node_modules/tool/cli.mjs' }, 'belongs to an installed package'],
  [{ bin: 'node.mjs', args: ['--require', 'x'] }, 'not plain words'],
])('%j needs consent', { tags: ['posix'] }, async (settings, why) => {
  await expect(open(settings)).rejects.toThrow(new RegExp(`is not started: .*${why}.*--system maelstrom$`));
});

it('a program of the project needs none', { tags: ['posix'] }, async () => {
  await expect(open({ bin: 'node.mjs', args: ['g-set'] })).resolves.toBeUndefined();
});
