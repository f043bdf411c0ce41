/** A copy of docs/findings/cases with its packages, for the tests of one file. It needs npm's registry. */

import { cpSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { execa } from 'execa';
import { beforeAll } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.ts';

export const findings = resolve(import.meta.dirname, '../../../docs/findings');
export const cases = join(findings, 'cases');

export function installedCases(): string {
  const folder = temporaryFolder('findings');
  beforeAll(async () => {
    cpSync(cases, folder, {
      recursive: true,
      filter: (path) => !['node_modules', 'target', '.venv'].includes(basename(path)),
    });
    await execa('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline'], { cwd: folder });
  });
  return folder;
}
