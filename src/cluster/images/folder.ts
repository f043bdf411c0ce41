/** Copies a folder or file of the user's into the store, for a bind mount. Later edits then change no run. */

import { createReadStream, lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { storeBytes, storeStream } from './store.ts';
import { checkDepth, emptyDirectory, fixedAttributes, type ImageNode } from './tree.ts';

/** A stream for each small file would take most of the time. */
const smallFileBytes = 2 ** 20;

/** Null if there is nothing, or a socket or device. */
export async function importFolder(
  path: string,
  isLeftOut: (path: string) => boolean,
  depth = 0,
): Promise<ImageNode | null> {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return null;
  const { size } = stats;
  const attributes = { ...fixedAttributes(stats.mode & 0o7777), uid: stats.uid, gid: stats.gid };
  if (stats.isSymbolicLink()) return { kind: 'link', ...attributes, target: readlinkSync(path) };
  if (stats.isFile()) {
    const digest =
      size <= smallFileBytes ? storeBytes(readFileSync(path)) : await storeStream(createReadStream(path), size);
    return { kind: 'file', ...attributes, size, digest };
  }
  if (!stats.isDirectory()) return null;
  checkDepth(path, depth);
  const directory = { ...emptyDirectory(), ...attributes };
  for (const name of readdirSync(path).toSorted()) {
    const child = isLeftOut(join(path, name)) ? null : await importFolder(join(path, name), isLeftOut, depth + 1);
    if (child !== null) directory.children.set(name, child);
  }
  return directory;
}
