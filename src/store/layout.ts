/** Where the files of a run are: `<store>/<system>/<time>-<seed>/`, and `<store>/latest` points to the last run. */

import { lstat, mkdir, readFile, realpath, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { UsageError, RunError, messageOf } from '../core/errors.ts';
import { followLatest } from './latest.ts';
import { runFiles, type TestRecord } from './run.ts';

const remedies: Readonly<Record<string, string>> = {
  ENOSPC: 'no space left on the device; free some, or choose another place with --store',
  EDQUOT: 'the disk quota is used up; free some space, or choose another place with --store',
  EACCES: 'permission denied; choose another place with --store',
  EPERM: 'permission denied; choose another place with --store',
  EROFS: 'the file system is read-only; choose another place with --store',
  ENOTDIR: 'a part of the path is a file, not a directory; choose another place with --store',
  EEXIST: 'a file of that name is in the way; move it, or choose another place with --store',
  EMFILE: 'too many open files; raise the limit (ulimit -n)',
};

/** The error code of a failed system call, such as `ENOENT`; an empty string for anything else that was thrown. */
export function codeOf(thrown: unknown): string {
  if (!(thrown instanceof Error) || !('code' in thrown)) return '';
  return typeof thrown.code === 'string' ? thrown.code : '';
}

/** `cannot write store/raft/…/test.json: no space left on the device; …`. `doing` is the verb. */
export function storeError(doing: string, path: string, thrown: unknown): RunError {
  const why = remedies[codeOf(thrown)] ?? messageOf(thrown);
  return new RunError(`cannot ${doing} ${path}: ${why}`, { cause: thrown });
}

/** For `catch`: throws that error. */
export const cannot =
  (doing: string, path: string) =>
  (thrown: unknown): never => {
    throw storeError(doing, path, thrown);
  };

/** `2026-11-20T21:55:01.123Z` becomes `20261120T215501.123`, UTC: sorts by time and is a file name everywhere. */
export function timeName(time: Date): string {
  return time.toISOString().replaceAll(/[-:Z]/g, '');
}

/** A system's or node's name as one part of a path: whatever could leave the directory or trouble a shell becomes `_`. */
export function fileName(name: string): string {
  const safe = name.replaceAll(/[^A-Za-z0-9._-]/g, '_');
  return /^\.*$/.test(safe) ? `_${safe}` : safe;
}

/** The path of one of the run's own files. */
export function runFile(directory: string, file: keyof typeof runFiles): string {
  return join(directory, runFiles[file]);
}

/** Where the logs of one node are. */
export function nodeLogFile(directory: string, node: string): string {
  return join(directory, fileName(node), 'log.jsonl');
}

/**
 * Whether the file `path` exists in `directory`. The directory is untrusted input: reading a pipe or a device would
 * block, and a link could leak any file of this machine into a report. Both are a UsageError.
 */
export async function hasPlainFile(directory: string, path: string): Promise<boolean> {
  let target: string;
  try {
    target = await realpath(path);
  } catch (thrown) {
    if (codeOf(thrown) === 'ENOENT') return false;
    throw storeError('read', path, thrown);
  }
  if (!(await stat(target)).isFile()) throw new UsageError(`cannot read ${path}: expected a plain file`);
  if (relative(await realpath(directory), target).split(sep)[0] === '..') {
    throw new UsageError(`cannot read ${path}: it is a link to a file outside ${directory}`);
  }
  return true;
}

/** The text of a plain file in `directory`; null where there is none. */
export async function readIfThere(directory: string, path: string): Promise<string | null> {
  return (await hasPlainFile(directory, path)) ? readFile(path, 'utf8').catch(cannot('read', path)) : null;
}

/** Like recursive `mkdir`, which loops forever if the system rejects a folder as if its parent were missing (/proc). */
export async function makeDirectories(path: string): Promise<void> {
  const make = async (): Promise<void> => {
    try {
      await mkdir(path);
    } catch (thrown) {
      if (codeOf(thrown) !== 'EEXIST' || !(await stat(path)).isDirectory()) throw thrown;
    }
  };
  try {
    await make();
  } catch (thrown) {
    if (codeOf(thrown) !== 'ENOENT' || dirname(path) === path) throw thrown;
    await makeDirectories(dirname(path));
    await make();
  }
}

/** Creates the directory of a campaign, a kill matrix or `test-all`: `<store>/<system>/campaign-<time>`. */
export async function createDirectory(
  store: string,
  system: string,
  what: 'campaign' | 'matrix' | 'test-all',
): Promise<string> {
  const directory = join(store, fileName(system), `${what}-${timeName(new Date())}`);
  await makeDirectories(directory).catch(cannot('create the directory', directory));
  return directory;
}

const sameNameMax = 1_000;

/**
 * Makes the directory of a new run, never one that is there already: a second run of the same millisecond and seed gets
 * `-2` at the end, and so on. Returns its path. Throws a RunError when the store can't be written.
 */
export async function createRunDirectory(
  run: Pick<TestRecord, 'system' | 'seed'> & { readonly store: string; readonly startedAt: Date },
): Promise<string> {
  const parent = join(run.store, fileName(run.system));
  const name = `${timeName(run.startedAt)}-${String(run.seed)}`;
  await makeDirectories(parent).catch(cannot('create the directory', parent));
  for (let attempt = 1; ; attempt++) {
    const directory = join(parent, attempt === 1 ? name : `${name}-${String(attempt)}`);
    try {
      await mkdir(directory);
      return directory;
    } catch (thrown) {
      if (codeOf(thrown) !== 'EEXIST' || attempt === sameNameMax) {
        throw storeError('create the directory', directory, thrown);
      }
    }
  }
}

/**
 * The error codes for unsupported symbolic links: on Windows for ordinary users, and on file systems such as exFAT.
 * Wine reports success, and the link is then missing.
 */
const withoutLinks = ['EPERM', 'ENOTSUP', 'ENOSYS', 'ENOENT'];

async function isForeignLatest(link: string): Promise<boolean> {
  const found = await lstat(link).catch(() => null);
  return found?.isFile() === true && found.size > 0 && followLatest(link) === link;
}

/**
 * Points `<store>/latest` at `directory` atomically: a reader sees the old run or the new one, never nothing. The link
 * is relative, so that the store can be moved. Without symbolic links, `latest` is a text file with the path, which
 * `followLatest` reads. A directory or another file of that name is left alone and causes a RunError.
 */
export async function linkLatest(store: string, directory: string): Promise<void> {
  const link = join(store, 'latest');
  const target = relative(store, directory);
  const temporary = join(store, `.latest-${String(process.pid)}-${fileName(target)}`);
  if (await isForeignLatest(link))
    throw new RunError(`${link} does not lead to the last run, since Clew has not made it: rename or remove it`);
  try {
    await rm(temporary, { force: true });
    await symlink(target, temporary, 'dir')
      .then(() => lstat(temporary))
      .catch(async (thrown: unknown) => {
        if (!withoutLinks.includes(codeOf(thrown))) throw thrown;
        await writeFile(temporary, `${target.replaceAll(sep, '/')}\n`);
      });
    await rename(temporary, link).catch(async (thrown: unknown) => {
      if (codeOf(thrown) !== 'EPERM') throw thrown;
      // Windows can't rename over a link to a directory, so it takes two steps there.
      await rm(link, { force: true });
      await rename(temporary, link);
    });
  } catch (thrown) {
    await rm(temporary, { force: true });
    throw storeError('link', link, thrown);
  }
}
