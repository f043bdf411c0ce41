/** The files of another machine, from an unpacked pack (src/runner/pack), in place of this machine's. */

import { join } from 'node:path';
import { packageRoot } from '../../core/package.ts';
import { isWithin } from '../../core/paths.ts';
import { plainDirectory, portableSource, type FileSource, type RealEntry } from './source.ts';

export interface PackedEntry extends RealEntry {
  /** SHA-256 in hex. Absent unless the pack has the contents: most files were only looked up. */
  readonly sha256?: string;
}

/** What a run has used of its machine, by the paths there. */
export interface PackedFiles {
  /** The root of the project. */
  readonly project: string;
  /** Programs saw it at `/project`. */
  readonly isMoved: boolean;
  readonly entries: Readonly<Record<string, PackedEntry>>;
  readonly listings: Readonly<Record<string, readonly string[]>>;
  /** The results of searches for installed programs. */
  readonly found: Readonly<Record<string, readonly string[]>>;
}

export interface UnpackedFiles {
  /** It has each file below its original path. */
  readonly folder: string;
  readonly index: PackedFiles;
}

/** `project` is its root on this machine: in the unpacked folder, or for a bundled system that of Clew. */
export function packedSource({ folder, index }: UnpackedFiles, project: string): FileSource {
  const originalPath = (path: string): string => {
    if (isWithin(path, project)) return join(index.project, path.slice(project.length));
    return isWithin(path, folder) ? join('/', path.slice(folder.length)) : path;
  };
  const localPath = (path: string): string =>
    isWithin(path, index.project) ? join(project, path.slice(index.project.length)) : path;
  const packed = (path: string): PackedEntry | undefined => index.entries[originalPath(path)];
  const here = portableSource(project, index.isMoved);
  /** Clew's own programs come from the installed Clew. */
  const isClews = (path: string): boolean => isWithin(`${path}/`, packageRoot) && !isWithin(path, folder);
  return {
    entry(path) {
      const entry = packed(path);
      if (entry !== undefined)
        return entry.target === undefined ? entry : { ...entry, target: localPath(entry.target) };
      if (isClews(path)) return here.entry(path);
      return [folder, packageRoot, index.project].some((below) => isWithin(below, path)) ? plainDirectory : null;
    },
    names: (path) => index.listings[originalPath(path)] ?? (isClews(path) ? here.names(path) : []),
    contentOf(path) {
      if (packed(path)?.sha256 !== undefined) return join(folder, originalPath(path));
      // No such file exists, so a replay that reads more than its run gets an error, and not another content.
      return isClews(path) ? path : join(`${folder}-not-packed`, originalPath(path));
    },
    found: (key) => (Object.hasOwn(index.found, key) ? index.found[key]?.map(localPath) : undefined),
  };
}
