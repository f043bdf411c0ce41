/** Modules that are named in place of a definition: nothing of them runs, however they are written. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { beforeAll, expect, it } from 'vitest';
import { isExported } from '../../../src/runner/resolve/exports.ts';
import { loadAnySystem } from '../../../src/runner/resolve/extensions.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const folder = temporaryFolder('exports');
const ran = "globalThis.hasRun = 'it ran';\n";
const definition = "{ name: 'mine', description: '', workloads: [], survives: [], client() {} }";

const files: Readonly<Record<string, string>> = {
  'service.ts': `${ran}export const app: string = 'app';\nexport default app;\n`,
  'silent.ts': `${ran}import 'node:http';\n`,
  'service.cjs': `${ran}module.exports = { listen() {} };\n`,
  'type.ts': `${ran}export type system = string;\n`,
  'star-of-service.ts': "export * from './service.ts';\n",
  'system.ts': `${ran}export const system = ${definition};\n`,
  'star.ts': "export * from './system.ts';\n",
  'named.ts': "export { system } from './system.ts';\n",
  'renamed.ts': `const other = ${definition};\nexport { other as system };\n`,
  'system.cjs': `${ran}exports.system = ${definition};\n`,
  'again.cjs': "module.exports = require('./system.cjs');\n",
  'star-of-cjs.ts': "export * from './again.cjs';\n",
  'broken.ts': 'export const system = = 1;\n',
};

beforeAll(() => {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
});

const hasRun = (): unknown => (globalThis as { readonly hasRun?: unknown }).hasRun;

it.each(Object.keys(files))('%s is inspected for its exports without running', async (name) => {
  const isDefinition = !/service|silent|type/.test(name);
  expect(await isExported(join(folder, name), 'system')).toBe(name === 'broken.ts' ? null : isDefinition);
  expect(hasRun()).toBeUndefined();
});

it.each(['service.ts', 'silent.ts', 'service.cjs', 'star-of-service.ts'])(
  '%s in place of a definition is refused, and does not run',
  async (name) => {
    const loading = loadAnySystem(join(folder, name));
    await expect(loading).rejects.toThrow(
      /does not export "system" \(it exports .*\), and was not run\..* init --service/,
    );
    expect(hasRun()).toBeUndefined();
  },
);

it('a definition that is exported under another name gets an error with the right one', async () => {
  const path = join(folder, 'default.ts');
  writeFileSync(path, "import { defineSystem } from 'clew/system';\nexport default defineSystem({});\n");
  await expect(loadAnySystem(path)).rejects.toThrow('write "export const system = defineSystem({ … })"');
});

it('definitions load from wherever they are exported', { tags: ['long'] }, async () => {
  const names = ['system.ts', 'star.ts', 'named.ts', 'renamed.ts', 'system.cjs', 'again.cjs', 'star-of-cjs.ts'];
  const script = `const { loadAnySystem } = await import(${JSON.stringify(pathToFileURL('src/runner/resolve/extensions.ts').href)});
    for (const name of ${JSON.stringify(names)}) console.log((await loadAnySystem(${JSON.stringify(folder)} + '/' + name)).system.name);`;
  const { stdout } = await execa(process.execPath, [
    '--conditions=clew-source',
    '--input-type=module',
    '--eval',
    script,
  ]);
  expect(stdout.split('\n')).toEqual(names.map(() => 'mine'));
});
