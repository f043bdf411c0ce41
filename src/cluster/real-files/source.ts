/**
 * The files of this machine, as the lower layer of simulated disks gets them. For a portable run, what differs between
 * two checkouts of a project is left out: times, most of the mode, and the files that tools leave there.
 */

import { lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { attempt } from '../../core/errors.ts';
import { isWithin } from '../../core/paths.ts';

export interface RealEntry {
  readonly kind: 'file' | 'directory' | 'link';
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  readonly mtimeMs: number;
  /** Of a link. */
  readonly target?: string;
}

/** All paths are absolute, and have no symbolic link before their last name. */
export interface FileSource {
  /** Null for a missing file, and for devices, pipes and sockets. */
  entry(path: string): RealEntry | null;
  /** A folder that can't be read is empty. */
  names(folder: string): readonly string[];
  /** The file of this machine that has the contents. */
  contentOf(path: string): string;
  /** The stored result of a search for installed programs; undefined if this machine has to be searched. */
  found(key: string): readonly string[] | undefined;
}

/** The modification time of real files in a portable run. */
export const fixedTimeMs = Date.UTC(2025, 0, 1);

export const plainDirectory: RealEntry = { kind: 'directory', mode: 0o755, uid: 0, gid: 0, size: 0, mtimeMs: 0 };

export const machineSource: FileSource = {
  entry(path) {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return null;
    const { uid, gid, size, mtimeMs } = stats;
    const common = { mode: stats.mode & 0o7777, uid, gid, size, mtimeMs };
    if (stats.isFile()) return { kind: 'file', ...common };
    if (stats.isDirectory()) return { kind: 'directory', ...common };
    return stats.isSymbolicLink() ? { kind: 'link', ...common, target: readlinkSync(path) } : null;
  },
  names: (folder) => attempt(() => readdirSync(folder), []),
  contentOf: (path) => path,
  found: () => undefined,
};

/** Whether a path is one of the project's own files, and not of a package or a Python that is installed there. */
export const isOwn = (project: string, path: string): boolean =>
  isWithin(path, project) &&
  !/\/(?:node_modules|(?:site|dist)-packages|lib(?:64)?\/(?:python|pypy)\d[^/]*)(?:\/|$)/.test(
    path.slice(project.length),
  );

/** As Git stores a mode. A private file stays private, since servers refuse keys that others can read. */
function plainMode(mode: number): number {
  const usual = (mode & 0o100) === 0 ? 0o644 : 0o755;
  return (mode & 0o077) === 0 ? usual & 0o700 : usual;
}

/** Real data of other programs is there, and maybe the project. */
const unlistedFolders = ['/tmp', '/var/tmp', '/root'];
const unlistedNames = /^(?:\.git|\.DS_Store|clew-regressions|.*\.clewpack)$/;
const runName = /^(?:[a-z-]+-)?\d{8}T\d{6}\.\d{3}/;
/** A store has a folder of runs for each system, and few other names. */
const probedNamesMax = 8;

/** By its contents: `--store` may give it any name, and a program may have a package `store`. */
const isStore = (folder: string): boolean =>
  machineSource
    .names(folder)
    .slice(0, probedNamesMax)
    .some((system) => machineSource.names(join(folder, system)).some((name) => runName.test(name)));

/** `absoluteLinks`: a relative link out of the project gets its absolute target, since the project is shown elsewhere. */
export function portableSource(project: string, absoluteLinks: boolean): FileSource {
  const listings = new Map<string, readonly string[]>();
  function namesIn(folder: string): readonly string[] {
    if (unlistedFolders.includes(folder) && folder !== project) return [];
    const names = machineSource.names(folder);
    return isOwn(project, folder)
      ? names.filter((name) => !unlistedNames.test(name) && (name === 'node_modules' || !isStore(join(folder, name))))
      : names;
  }
  function entry(path: string): RealEntry | null {
    // Only real runs write these caches, and they are not valid for sources with a fixed time.
    if (basename(path) === '__pycache__' && isOwn(project, path)) return null;
    const real = machineSource.entry(path);
    if (real === null) return null;
    // Python compiles a module again unless its cache has the time of the source. `view.ts` decides about jars.
    const keepsTime = path.endsWith('.jar') || (path.endsWith('.py') && !isOwn(project, path));
    const mtimeMs = keepsTime ? real.mtimeMs : fixedTimeMs;
    if (!isWithin(path, project)) return { ...real, mtimeMs };
    const plain = { ...real, mtimeMs, mode: plainMode(real.mode), uid: 0, gid: 0 };
    if (real.target === undefined || !absoluteLinks) return plain;
    const target = resolve(dirname(path), real.target);
    return isWithin(target, project) ? plain : { ...plain, target };
  }
  return { ...machineSource, entry, names: (folder) => listings.getOrInsertComputed(folder, () => namesIn(folder)) };
}
