/** Path resolution, one component at a time as in Linux: `..` leads up from where a symbolic link has led. */

import { fail } from '../posix.ts';
import type { Directory, Entry } from './entries.ts';
import { ACCESS, checkAccess, type User } from './permissions.ts';
import type { Mounts, Name } from './mounts.ts';

/** The tree of files as a process sees it. */
export interface View extends User {
  readonly root: Directory;
  /** Only containers have any. */
  readonly mounts?: Mounts | undefined;
  child(directory: Directory, name: string): Entry | undefined;
}

/** Where each directory was last seen. The simulated disk has no links to parents. */
const parents = new WeakMap<Directory, Name>();

const parentOf = (directory: Directory, mounts?: Mounts): Name | undefined =>
  mounts?.places.get(directory) ?? parents.get(directory);

export function pathOfDirectory(directory: Directory, mounts?: Mounts): string {
  const parent = parentOf(directory, mounts);
  return parent === undefined ? '/' : pathOf(parent, mounts);
}

export function pathOf(place: Name & Pick<View, 'mounts'>, mounts = place.mounts): string {
  const { directory, name } = place;
  const above = pathOfDirectory(directory, mounts);
  if (name === '.') return above;
  if (name === '..') return pathOfDirectory(parentOf(directory, mounts)?.directory ?? directory, mounts);
  return above === '/' ? `/${name}` : `${above}/${name}`;
}

export const isRemoved = (directory: Directory): boolean => directory.links === 0 && parents.has(directory);

const symlinksMax = 40;
const nameMax = 255;
export const pathMax = 4096;

/** An open file, as far as a lookup needs it. */
interface LinkedFile {
  readonly entry: Entry;
  readonly name: string;
}

/** A name in a directory, and what it refers to. */
export interface Location extends Name, Pick<View, 'mounts'> {
  readonly entry: Entry | undefined;
  /** The path ends with a slash. */
  readonly mustBeDirectory: boolean;
  /** Set if the path has led through /proc/self/fd. */
  readonly openFile?: LinkedFile;
}

/** The links in /proc/self/fd lead to the open file itself, even if it has no name. */
export const linkedFiles = new WeakMap<Entry, LinkedFile>();

export function childOf(view: View, directory: Directory, name: string): Entry | undefined {
  const { mounts } = view;
  if (name === '.') return directory;
  if (name === '..') return parentOf(directory, mounts)?.directory ?? directory;
  // In a name that is not UTF-8, each character stands for one byte.
  if (name.length * 3 > nameMax && (name.isWellFormed() ? Buffer.byteLength(name) : name.length) > nameMax)
    fail('ENAMETOOLONG');
  const entry = mounts?.at(directory, name)?.entry ?? view.child(directory, name);
  if (entry?.kind === 'directory')
    (mounts?.places.has(entry) === true ? mounts.places : parents).set(entry, { directory, name });
  return entry;
}

/**
 * Whether a symbolic link in the last component is followed. With `false`, a trailing slash still follows it.
 * `name` is for calls that add or remove the name itself.
 */
export type Follows = boolean | 'name';

/** Only the last component may be missing. `creates`: for `O_CREAT`. */
export function walk(view: View, start: Directory, path: string, follows: Follows, creates = false): Location {
  return path.length >= pathMax ? fail('ENAMETOOLONG') : walkAnyLength(view, start, path, follows, creates);
}

/** For the disk's own absolute paths. The limit is on the arguments of calls, so a tree may be deeper. */
export function walkAnyLength(view: View, start: Directory, path: string, follows: Follows, creates = false): Location {
  if (path === '') fail('ENOENT');
  const { root, mounts } = view;
  const namesIn = (text: string): string[] => text.split('/').filter(Boolean).toReversed();
  let mustBeDirectory = path.endsWith('/');
  const remaining = namesIn(path);
  let directory = path.startsWith('/') ? root : start;
  for (let symlinks = 0; ;) {
    const name = remaining.pop() ?? '.';
    const isLast = remaining.length === 0;
    if (view.credentials.uids[1] !== 0) checkAccess(view, directory, ACCESS.EXECUTE);
    if (isLast && creates && mustBeDirectory && name !== '.' && name !== '..') fail('EISDIR');
    let entry = childOf(view, directory, name);
    if (isLast && follows === 'name') return { directory, name, entry, mustBeDirectory, mounts };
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
      if (isLast) return { directory, name, entry, mustBeDirectory, mounts, openFile };
    }
    if (entry !== undefined && entry.kind !== 'directory' && (mustBeDirectory || !isLast)) fail('ENOTDIR');
    if (isLast) return { directory, name, entry, mustBeDirectory, mounts };
    directory = entry?.kind === 'directory' ? entry : fail('ENOENT');
  }
}

export const asDirectory = (entry: Entry): Directory => (entry.kind === 'directory' ? entry : fail('ENOTDIR'));
