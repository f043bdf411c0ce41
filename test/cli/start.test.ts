/** If Clew can't start, it exits with 255. Node's own code 1 would mean that a violation was found. */

import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';

let folder: string;
let launcher: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'clew-start-'));
  mkdirSync(join(folder, 'src/cli'), { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  launcher = join(folder, 'src/cli/clew.mjs');
  mkdirSync(join(folder, 'src/core'));
  for (const file of ['src/cli/clew.mjs', 'src/core/own-files.ts', 'src/core/require-node.mjs']) {
    copyFileSync(resolve(import.meta.dirname, '../..', file), join(folder, file));
  }
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.each([
  ['nothing was built', null, /Cannot find module.*npm install/],
  ['a package is missing', 'import "no-such-package";', /no-such-package.*npm install/],
  ['a file is broken', 'const = 1;', /clew: /],
  ['it throws', 'throw new Error("at once");', /clew: at once/],
  ['a promise is rejected that nobody waits for', 'void Promise.reject(new Error("late"));', /clew: late/],
  ['something is thrown later', 'setTimeout(() => { throw new Error("later"); });', /clew: later/],
  ['it waits for what never comes', 'await new Promise(() => undefined);', /await/],
])('when %s', async (_, main, says) => {
  const file = join(folder, 'src/cli/main.ts');
  if (main === null) rmSync(file, { force: true });
  else writeFileSync(file, main);
  const { exitCode, stderr } = await execa(process.execPath, [launcher, 'list'], { reject: false });
  expect(stderr).toMatch(says);
  expect(exitCode).toBe(255);
});
