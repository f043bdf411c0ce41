/**
 * Locates the lockstep library, which is preloaded into a real server. It ships prebuilt, for Linux on x86-64 and
 * arm64.
 */

import { existsSync } from 'node:fs';
import { arch, platform } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { packageRoot } from '../../core/package.ts';

export const libraryFile = (): string => join(packageRoot, `src/sim/lockstep/library/lockstep-${arch()}.so`);

/** The variables that preload it. `LD_PRELOAD` splits at spaces and has no quoting, so it gets only the file's name. */
export const preloadVariables = (file = libraryFile()) => ({
  LD_PRELOAD: basename(file),
  LD_LIBRARY_PATH: dirname(file),
});

/** Why there is no library for this machine; null if there is one. */
export function whyNoLibrary(): string | null {
  if (platform() === 'linux' && existsSync(libraryFile()))
    return /[:;]/.test(packageRoot)
      ? `Linux can't preload Clew's lockstep library from a path with ":" or ";": move ${packageRoot}`
      : null;
  return `running a real server in lockstep with the simulator needs Linux on x86-64 or arm64, but this is ${platform()} on ${arch()}`;
}
