/** A global setup of Vitest: builds and packs the checkout once, as `clew init` does for a new project. */

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot, packageVersion } from '../../src/core/package.ts';
import { outside } from './outside.ts';

/** `.ci/run` names a folder here, so that its jobs share one build. */
const variable = 'CLEW_TEST_PACKED';

/** What `clew init` has made. Tests work on copies. */
export const newProject = (): string => join(process.env[variable] ?? '', 'my system');
export const tarball = (): string => join(newProject(), `clew-${packageVersion()}.tgz`);

export async function setup(): Promise<() => void> {
  const isShared = variable in process.env;
  const folder = (process.env[variable] ??= mkdtempSync(join(tmpdir(), 'clew-packed-')));
  if (!existsSync(tarball())) await outside(packageRoot)(process.execPath, 'src/cli/clew.mjs', 'init', newProject());
  return () => {
    if (!isShared) rmSync(folder, { recursive: true });
  };
}
