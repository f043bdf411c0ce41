/** Finds the project's configuration file, which holds defaults for the options of commands. */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

const names = ['clew.config.ts', 'clew.config.js', 'clew.config.mjs'] as const;
const rootMarks = ['package.json', '.git'] as const;

/**
 * The path of the configuration file in `directory` or a parent, up to the project root (the first directory with a
 * package.json or .git); null if there is none. Outside a project only `directory` itself is searched, so that another
 * user's file in a shared parent, such as /tmp, never runs.
 */
export function findConfigFile(directory: string = process.cwd()): string | null {
  let inParent: string | null = null;
  for (let at = directory; ; at = dirname(at)) {
    const found = names.map((name) => join(at, name)).find((path) => existsSync(path)) ?? null;
    if (at === directory && found !== null) return found;
    inParent ??= found;
    if (rootMarks.some((mark) => existsSync(join(at, mark)))) return inParent;
    if (dirname(at) === at) return null;
  }
}

/**
 * `--no-config` if a configuration file exists. Printed command lines omit default values, which that file could
 * override.
 */
export function withoutConfig(): readonly string[] {
  return findConfigFile() === null ? [] : ['--no-config'];
}
