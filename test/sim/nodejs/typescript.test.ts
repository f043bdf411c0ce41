/** TypeScript programs run as their tsconfig.json specifies. */

// @module-tag long

// @module-tag symlinks

import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { packageRoot } from '../../../src/core/package.ts';
import { clew } from '../../cli/clew.ts';
import { real, simulated } from './programs.ts';

const here = resolve(import.meta.dirname, 'typescript');
const folder = mkdtempSync(join(tmpdir(), 'clew-typescript-'));
afterAll(() => rmSync(folder, { recursive: true }));

const run = (path: string) => simulated(join(here, path), { module: join(here, path) });

it('a program behaves as when tsc has built it, including decorators and their metadata', async () => {
  cpSync(join(here, 'built'), folder, { recursive: true });
  symlinkSync(join(packageRoot, 'node_modules'), join(folder, 'node_modules'));
  execFileSync(process.execPath, [
    join(packageRoot, 'node_modules/typescript/bin/tsc'),
    '-p',
    folder,
    '--outDir',
    join(folder, 'dist'),
    '--noCheck',
  ]);
  const { lines, how } = await run('built/src/main.ts');
  expect({ lines, how }).toEqual(await real(join(folder, 'dist/main.js')));
  expect(lines).toContain("parameters [ 'Customer', 'Object', 'Date' ]");
});

it('a JavaScript program may load TypeScript through a runner package', async () => {
  const { lines, how } = await run('built/start.js');
  expect(how).toBe('code 0');
  expect(lines).toContain('script string false object function');
});

it('stack traces have the line numbers of the TypeScript source', async () => {
  const { lines } = await run('built/src/fails.ts');
  expect(lines).toEqual([expect.stringMatching(/at Service\.fail \(.*built\/src\/fails\.ts:10:11\)$/)]);
});

it('imports resolve by "paths" and "baseUrl", also in a tsconfig.json that refers to others', async () => {
  expect(await run('plain/main.ts')).toMatchObject({ lines: ['by paths by baseUrl by paths'], how: 'code 0' });
});

it('a file that is loaded by its absolute path, as a plugin is, imports TypeScript too', async () => {
  expect(await run('plain/autoload.ts')).toMatchObject({ lines: ['by paths by baseUrl'], how: 'code 0' });
});

it('a definition loads in a package created by "npm init", next to the project\'s code', async () => {
  const words = ['--seeds', '1..2', '--store', join(folder, 'store')];
  const { code, stdout } = await clew(['fuzz', join(here, 'npm-init/counter.clew.ts'), ...words]);
  expect(stdout).toMatch(/^✓ 2 runs/m);
  expect(code).toBe(0);
});
