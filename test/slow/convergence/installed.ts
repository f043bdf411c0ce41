/** A copy of an example with its packages, for the tests of one file. It needs npm's registry. */

import { cpSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { beforeAll } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.ts';

/** Returns the path of its definition. */
export function installedExample(name: string): string {
  const folder = temporaryFolder(name);
  beforeAll(async () => {
    const filter = (path: string): boolean => basename(path) !== 'node_modules';
    cpSync(join(import.meta.dirname, '../../../examples', name), folder, { recursive: true, filter });
    await execa('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline'], { cwd: folder });
  }, 300_000);
  return join(folder, `${name}.clew.mjs`);
}
