/** Path resolution, one component at a time as in Linux: `..` leads up from where a symbolic link has led. */

import type { Directory, Entry } from '../../os/fs/entries.ts';
import { AT, encodeName, fail, has } from '../abi.ts';
import type { Thread } from '../kernel.ts';
import type { OpenFile } from '../open-file.ts';
import { isRemoved, parents, pathOf } from './parents.ts';
import { isPseudoDirectory, linkedFiles, pseudoChild, pseudoNames } from './pseudo-files.ts';

const [symlinksMax, nameMax] = [40, 255];
export const pathMax = 4096;

/** A name in a directory, and what it refers to. */
export interface Location {
  readonly directory: Directory;
  readonly name: string;
  readonly entry: Entry | undefined;
  /** The path ends with a slash. */
  readonly mustBeDirectory: boolean;
  /** Set if the path has led through /proc/self/fd. */
  readonly openFile?: OpenFile;
}

export function childOf(thread: Thread, directory: Directory, name: string): Entry | undefined {
  if (name === '.') return directory;
  if (name === '..') return parents.get(directory)?.directory ?? directory;
  if (name.length * 3 > nameMax && encodeName(name).length > nameMax) fail('ENAMETOOLONG');
  const { root, host } = thread.kernel;
  const isPseudo = isPseudoDirectory(directory);
  let entry = isPseudo || directory === root ? pseudoChild(thread, directory, name) : undefined;
  if (!isPseudo) entry ??= host.disk.child(directory, name);
  if (entry?.kind === 'directory') parents.set(entry, { directory, name });
  return entry;
}

export function listDirectory(thread: Thread, directory: Directory): readonly (readonly [string, Entry])[] {
  const onDisk = (): readonly string[] => thread.kernel.host.disk.list(directory).map(([name]) => name);
  const names = ['.', '..', ...(isPseudoDirectory(directory) ? pseudoNames(directory) : onDisk())];
  return names.flatMap((name) => {
    const entry = childOf(thread, directory, name);
    return entry === undefined ? [] : [[name, entry] as const];
  });
}

/**
 * Whether a symbolic link in the last component is followed. With `false`, a trailing slash still follows it.
 * `name` is for calls that add or remove the name itself.
 */
export type Follows = boolean | 'name';

/** Only the last component may be missing. `creates`: for `O_CREAT`. */
export function walk(thread: Thread, start: Directory, path: string, follows: Follows, creates = false): Location {
  if (path === '') fail('ENOENT');
  if (path.length >= pathMax) fail('ENAMETOOLONG');
  const { root } = thread.kernel;
  const namesIn = (text: string): string[] => text.split('/').filter(Boolean).toReversed();
  let mustBeDirectory = path.endsWith('/');
  const remaining = namesIn(path);
  let directory = path.startsWith('/') ? root : start;
  for (let symlinks = 0; ;) {
    const name = remaining.pop() ?? '.';
    const isLast = remaining.length === 0;
    if (thread.process.credentials.uids[1] !== 0) checkAccess(thread, directory, ACCESS.EXECUTE);
    if (isLast && creates && mustBeDirectory && name !== '.' && name !== '..') fail('EISDIR');
    let entry = childOf(thread, directory, name);
    if (isLast && follows === 'name') return { directory, name, entry, mustBeDirectory };
    if (entry?.kind === 'link' && (follows === true || !isLast || mustBeDirectory)) {
      const openFile = linkedFiles.get(entry);
      if (openFile === undefined) {
        if (++symlinks > symlinksMax) fail('ELOOP');
        remaining.push(...namesIn(entry.target));
        mustBeDirectory ||= isLast && entry.target.endsWith('/');
        if (entry.target.startsWith('/')) directory = root;
        continue;
      }
      entry = openFile.entry;
      if (isLast) return { directory, name, entry, mustBeDirectory, openFile };
    }
    if (entry !== undefined && entry.kind !== 'directory' && (mustBeDirectory || !isLast)) fail('ENOTDIR');
    if (isLast) return { directory, name, entry, mustBeDirectory };
    directory = entry?.kind === 'directory' ? entry : fail('ENOENT');
  }
}

export const asDirectory = (entry: Entry): Directory => (entry.kind === 'directory' ? entry : fail('ENOTDIR'));

/** Resolves the arguments `dirfd` and `pathname` of a system call. */
export function locate(thread: Thread, dirfd: number, pathAt: number, follows: Follows, creates = false): Location {
  const path = thread.memory.readString(pathAt);
  const isFromCwd = dirfd === AT.FDCWD || path.startsWith('/') || path === '';
  return walk(
    thread,
    isFromCwd ? thread.process.directory : asDirectory(thread.files.get(dirfd).entry),
    path,
    follows,
    creates,
  );
}

/** The inode that must exist there. `flags` may have `AT_SYMLINK_NOFOLLOW` and `AT_EMPTY_PATH`. */
export function entryAt(thread: Thread, dirfd: number, pathAt: number, flags = 0): Entry {
  if (has(flags, AT.EMPTY_PATH) && (pathAt === 0 || thread.memory.read(pathAt, 1)[0] === 0))
    return dirfd === AT.FDCWD ? thread.process.directory : thread.files.get(dirfd).entry;
  return locate(thread, dirfd, pathAt, !has(flags, AT.SYMLINK_NOFOLLOW)).entry ?? fail('ENOENT');
}

export const ACCESS = { READ: 4, WRITE: 2, EXECUTE: 1 } as const;

/** Fails with EACCES unless the thread may access the inode in all these ways. `access` asks with the real ids. */
export function checkAccess(
  { process }: Thread,
  { kind, mode, uid, gid }: Entry,
  wanted: number,
  isReal = false,
): void {
  const { uids, gids, groups, rootsId } = process.credentials;
  const [user, group] = isReal ? [uids[0], gids[0]] : [uids[1], gids[1]];
  let granted = mode;
  if (user === 0) granted = kind === 'directory' || has(mode, 0o111) ? 7 : 6;
  else if ((uid || rootsId) === user) granted = mode >> 6;
  else if ([group, ...groups].includes(gid || rootsId)) granted = mode >> 3;
  if ((granted & wanted) !== wanted) fail('EACCES');
}

export function isOwner({ process: { credentials } }: Thread, { uid }: Entry): boolean {
  return credentials.uids[1] === 0 || credentials.uids[1] === (uid || credentials.rootsId);
}

const S_ISVTX = 0o1000;

/** The path of a name that the thread is about to add or remove. */
export function pathToChange(thread: Thread, location: Location): string {
  if (isPseudoDirectory(location.directory)) fail('EACCES');
  if (isRemoved(location.directory)) fail('ENOENT');
  const { directory, entry } = location;
  checkAccess(thread, directory, ACCESS.WRITE);
  if (entry !== undefined && has(directory.mode, S_ISVTX) && !isOwner(thread, entry) && !isOwner(thread, directory))
    fail('EPERM');
  return pathOf(location);
}
