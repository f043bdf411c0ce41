/** Node's error for a missing package leads to the same advice wherever it occurs. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { missingPackageIn } from '../../../src/core/errors.ts';
import { clew } from '../../cli/clew.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('missing-package');

it.each([
  ["Cannot find package 'pg' imported from /a/b.js", 'pg'],
  ["Error: Cannot find module '@scope/name/part'\nRequire stack:", '@scope/name'],
  ["Cannot find module './near.js'", null],
  ["Cannot find module 'C:\\a\\b.js'", null],
  ["Cannot find package '/a/node_modules/pg/index.js' imported from /a/b.js", null],
  ["Cannot find package '@/lib' imported from /a/b.js", null],
])('%s', (text, name) => {
  expect(missingPackageIn(text)).toBe(name);
});

it.each([
  ['absent.cjs', "require('absent/part')", 'it needs the package "absent": npm install --save-dev absent'],
  ['present.cjs', "require('present/part')", "Cannot find module 'present/part'"],
  ['alias.mjs', "import '@/lib'", "Cannot find package '@/lib'"],
])('a module %s with %s', async (file, source, words) => {
  mkdirSync(join(folder, 'node_modules/present'), { recursive: true });
  writeFileSync(join(folder, file), source);
  expect((await clew(['check', '-', '--show', '1', '--read', file], {}, undefined, folder)).stderr).toContain(words);
});
