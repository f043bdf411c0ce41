/** Clew's cache folders. They hold executable code, so no other user may write to them. */

import { accessSync, constants, lstatSync, mkdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { attempt, messageOf, RunError } from './errors.ts';
import { packageRoot } from './package.ts';

/**
 * Whether the nearest existing folder of the path belongs to another user, as under sudo. That user could neither use nor
 * remove what is created there. Folders such as /tmp are for everybody.
 */
function isInForeignFolder(path: string): boolean {
  const found = attempt(() => statSync(path, { throwIfNoEntry: false }), undefined);
  if (found === undefined) return dirname(path) !== path && isInForeignFolder(dirname(path));
  return found.uid !== (process.getuid?.() ?? found.uid) && (found.mode & 0o002) === 0;
}

/** The cache folder of the installed packages; null if it is read-only, or belongs to another user, who could put code there. */
export function packageCache(): string | null {
  const own = resolve(packageRoot);
  const modules = dirname(own).endsWith('node_modules') ? dirname(own) : join(own, 'node_modules');
  const folder = join(modules, '.cache/clew');
  if (isInForeignFolder(folder)) return null;
  const isOwn = attempt(() => {
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.W_OK);
    return statSync(folder).uid === process.getuid?.();
  }, false);
  return isOwn ? folder : null;
}

/** The cache folder of this user. Throws a RunError if others can write there. */
export function userCache(): string {
  const uid = process.getuid?.() ?? 0;
  const xdg = process.env['XDG_CACHE_HOME'];
  const path =
    xdg !== undefined && xdg !== '' && !isInForeignFolder(join(xdg, 'clew'))
      ? join(xdg, 'clew')
      : join(tmpdir(), `clew-cache-${uid}`);
  try {
    mkdirSync(path, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw new RunError(`can't make the cache directory ${path}: ${messageOf(error)}`);
  }
  const found = lstatSync(path);
  const foreign = process.getuid !== undefined && found.uid !== uid;
  if (!found.isDirectory() || foreign || (process.getuid !== undefined && (found.mode & 0o022) !== 0)) {
    throw new RunError(`${path} is not a directory that only this user can write; remove it or set XDG_CACHE_HOME`);
  }
  return path;
}
