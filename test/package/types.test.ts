/** The declarations of the package compile without `skipLibCheck`, so none of them refers to something that was stripped as internal. */

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { packageRoot } from '../../src/core/package.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { npm, oldVersions } from './old-project.ts';
import { outside } from './outside.ts';
import { tarball } from './packed.ts';

interface Manifest {
  readonly exports: Readonly<Record<string, string | object>>;
  readonly devDependencies: Readonly<Record<string, string>>;
}

const { exports, devDependencies } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8')) as Manifest;
const entries = Object.keys(exports).filter((entry) => typeof exports[entry] === 'object');
const parent = temporaryFolder('types');

const newVersions = {
  '@types/node': devDependencies['@types/node'],
  'fast-check': devDependencies['fast-check'],
  typescript: devDependencies['typescript7']?.replace('npm:typescript@', ''),
  vitest: devDependencies['vitest'],
};

const compilerOptions = { target: 'es2022', module: 'nodenext', types: ['node'], strict: true, noEmit: true };

describe.each([
  ['oldest', oldVersions],
  ['newest', newVersions],
] as const)('with the %s TypeScript and peers', (name, versions) => {
  const project = join(parent, name);
  async function errorsIn(some: readonly string[]): Promise<string> {
    const lines = some.map((entry, i) => `export * as entry${i} from 'clew${entry.slice(1)}';\n`);
    writeFileSync(join(project, 'entries.ts'), lines.join(''));
    const tsc = ['node_modules/typescript/bin/tsc'];
    const { all, exitCode } = await execa(process.execPath, tsc, { cwd: project, all: true, reject: false });
    return exitCode === 0 ? '' : `exit code ${exitCode}: ${all}`;
  }

  beforeAll(async () => {
    mkdirSync(project);
    copyFileSync(tarball(), join(project, 'clew.tgz'));
    const dependencies = Object.fromEntries(Object.entries(versions).filter(([peer]) => peer in newVersions));
    writeFileSync(join(project, 'package.json'), JSON.stringify({ name, private: true, type: 'module', dependencies }));
    writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['entries.ts'] }));
    await outside(project, dirname(process.execPath))('npm', ...npm.add, '--ignore-scripts', 'clew@file:./clew.tgz');
  });

  it('all entries compile together', async () => {
    expect(entries).toContain('./workload');
    expect(await errorsIn(entries)).toBe('');
  });

  // One entry may load a declaration that another one needs. TypeScript 5 takes seconds for each.
  it.each(entries)('the entry %s compiles alone', { tags: name === 'oldest' ? ['exhaustive'] : [] }, async (entry) => {
    expect(await errorsIn([entry])).toBe('');
  });
});
