/** The functions of Node's `fs` binding that take paths, translated to the POSIX layer. */

import { isUtf8 } from 'node:buffer';
import { dirname, join } from 'node:path';
import { attempt } from '../../../core/errors.ts';
import type { Directory, Entry } from '../../os/fs/entries.ts';
import { asDirectory, pathOf, walk, type Follows, type Location } from '../../os/fs/lookup.ts';
import { checkAccess } from '../../os/fs/permissions.ts';
import { asCaller, openPath } from '../../os/fs/process-files.ts';
import { RegularFile } from '../../os/fs/regular-file.ts';
import { fail, O } from '../../os/posix.ts';
import { caller } from '../../os/process.ts';
import { descriptorsOf, openFile, openFiles, writeAll } from './file-descriptors.ts';
import { numbersOf, statsOf, type StatsArray } from './file-stats.ts';
import { constants } from 'node:fs';
import * as posix from '../../os/fs/calls.ts';

const { COPYFILE_EXCL, O_CREAT, O_EXCL, O_RDWR, O_TRUNC } = constants;

export type PathLike = string | Uint8Array;
type Encoding = BufferEncoding | 'buffer' | undefined;

function textOf(path: PathLike): string {
  if (typeof path === 'string') return path;
  return isUtf8(path) ? Buffer.from(path).toString() : caller().refuse('the name of a file that is not UTF-8');
}

export function absolute(path: PathLike): string {
  const text = textOf(path);
  return text === '' || text.startsWith('/') ? text : `${caller().directory}/${text}`;
}

const diskOf = () => caller().host.disk;
const self = (): posix.Caller => asCaller(caller());

export const locate = (path: PathLike, follows: Follows = 'name'): Location =>
  walk(diskOf(), diskOf().root, absolute(path), follows);
export const entryAt = (path: PathLike, follows = true): Entry => locate(path, follows).entry ?? fail('ENOENT');
const directoryAt = (path: PathLike): Directory => asDirectory(entryAt(path));

/** Also true for a dangling link. */
const isThere = (path: PathLike): boolean => diskOf().exists(absolute(path), false);

/** Undefined where there is no such file. */
function unlessAbsent<Value>(look: () => Value): Value | undefined {
  try {
    return look();
  } catch (thrown) {
    if ((thrown as { readonly code?: string }).code === 'ENOENT') return undefined;
    throw thrown;
  }
}

const inEncoding = (name: string, encoding: Encoding): string | Buffer =>
  encoding === undefined || encoding === 'utf8'
    ? name
    : encoding === 'buffer'
      ? Buffer.from(name)
      : Buffer.from(name).toString(encoding);

/** Node's flags have the values of the real machine. */
const flagNames = [
  'WRONLY',
  'RDWR',
  'CREAT',
  'EXCL',
  'TRUNC',
  'APPEND',
  'DIRECTORY',
  'NOFOLLOW',
  'DSYNC',
  'SYNC',
] as const;
const flagPairs = flagNames.map((name) => [constants[`O_${name}`], O[name]] as const);
/** Lower descriptors are Node's own. */
const firstFree = 20;

function open(path: PathLike, nodeFlags: number, mode: number): number {
  const flags = flagPairs.reduce((all, [bits, flag]) => ((nodeFlags & bits) === bits ? all | flag : all), 0);
  const opener = { process: caller(), descriptors: descriptorsOf(caller()), contents: diskOf() };
  return opener.descriptors.add(
    openPath(opener, diskOf().root, absolute(path), flags, mode, textOf(path)),
    0,
    firstFree,
  );
}

/** Opens a file for the duration of `use`. A descriptor that is passed in stays open. */
function using<Value>(file: PathLike | number, flags: number, mode: number, use: (fd: number) => Value): Value {
  if (typeof file === 'number') return use(file);
  const fd = open(file, flags, mode);
  try {
    return use(fd);
  } finally {
    openFiles.close(fd);
  }
}

/** Reads from the current offset to the end of the file. */
function readOn(fd: number): Buffer {
  const file = openFile(fd);
  const rest = Buffer.alloc(file instanceof RegularFile ? file.readableBytes() : 1);
  return rest.subarray(0, openFiles.read(fd, rest, 0, rest.length, null));
}

/** `mkdir -p`. Returns the first directory that it created, as the program spelled it. */
function makeFolders(path: string, mode: number): string | undefined {
  const isParentMissing = unlessAbsent(() => locate(path)) === undefined && dirname(path) !== path;
  const first = isParentMissing ? makeFolders(dirname(path), mode) : undefined;
  const location = locate(path);
  if (location.entry !== undefined && entryAt(path).kind === 'directory') return first;
  posix.mkdir(self(), location, mode);
  return first ?? path;
}

/** Node's numbers for the types of directory entries. */
export const kinds = { file: 1, directory: 2, link: 3 } as const;
const letters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';
function temporaryName(prefix: PathLike): string {
  const { random } = caller();
  return textOf(prefix) + Array.from({ length: 6 }, () => letters[random.int(letters.length)]).join('');
}

const utimes = (entry: Entry, accessedS: number, changedS: number): void =>
  posix.setMetadata(caller(), entry, { accessedMs: accessedS * 1000, changedMs: changedS * 1000 });

function stats(look: () => Entry, isBig: boolean, mustBeThere: boolean | undefined): StatsArray | undefined {
  const entry = mustBeThere === false ? unlessAbsent(look) : look();
  return entry === undefined ? undefined : statsOf(entry, isBig);
}

function copyFile(from: PathLike, to: PathLike, mode = 0): void {
  const source = entryAt(from);
  if (source.kind !== 'file') return fail('EISDIR');
  if ((mode & COPYFILE_EXCL) !== 0 && isThere(to)) fail('EEXIST');
  if (isThere(to) && entryAt(to) === source) return;
  const content = Buffer.from(source.data.subarray(0, source.size));
  using(to, constants.O_WRONLY | O_CREAT | O_TRUNC, source.mode, (fd) => writeAll(fd, content));
}

export const files = {
  ...openFiles,
  open,
  access: (path: PathLike, mode: number) => checkAccess(self(), entryAt(path), mode),
  existsSync: (path: PathLike): boolean => attempt<Entry | null>(() => entryAt(path), null) !== null,
  /** 1 for a directory, 0 for any other entry, negative if there is none. */
  internalModuleStat: (path: PathLike): number =>
    files.existsSync(path) ? Number(entryAt(path).kind === 'directory') : -2,
  readFileUtf8: (file: PathLike | number, flags: number) => using(file, flags, 0o666, (fd) => readOn(fd).toString()),
  writeFileUtf8: (file: PathLike | number, text: string, flags: number, mode: number) =>
    using(file, flags, mode, (fd) => writeAll(fd, Buffer.from(text))),
  stat: (path: PathLike, isBig: boolean, _request?: unknown, mustBeThere?: boolean) =>
    mustBeThere === false && !files.existsSync(path) ? undefined : stats(() => entryAt(path), isBig, true),
  lstat: (path: PathLike, isBig: boolean, _request?: unknown, mustBeThere?: boolean) =>
    stats(() => entryAt(path, false), isBig, mustBeThere),
  fstat: (fd: number, isBig: boolean) => stats(() => openFile(fd).entry, isBig, true),
  statfs(path: PathLike, isBig: boolean): StatsArray {
    entryAt(path);
    const [type, size, blocks, free, names, freeNames] = [0xef53, 4096, 2 ** 24, 2 ** 23, 2 ** 20, 2 ** 19];
    return numbersOf([type, size, size, blocks, free, free, names, freeNames], isBig);
  },
  readdir(path: PathLike, encoding: Encoding, withTypes: boolean): unknown {
    const found = diskOf().list(directoryAt(path));
    const names = found.map(([name]) => inEncoding(name, encoding));
    return withTypes ? [names, found.map(([, { kind }]) => kinds[kind])] : names;
  },
  /**
   * Node walks the tree natively. With types, returns the names, their types, and the number of
   * entries in each folder.
   */
  readdirRecursive(path: PathLike, encoding: Encoding, withTypes: boolean): unknown {
    const folders = [''];
    const lists = [];
    // `folders` grows during the loop.
    for (const folder of folders) {
      const found = diskOf().list(directoryAt(join(textOf(path), folder)));
      lists.push(found.map(([name, { kind }]) => ({ name: withTypes ? name : join(folder, name), kind })));
      for (const [name, { kind }] of found) if (kind === 'directory') folders.push(join(folder, name));
    }
    const names = lists.flat().map(({ name }) => inEncoding(name, encoding));
    const types = lists.flat().map(({ kind }) => kinds[kind]);
    return withTypes ? [names, types, lists.map(({ length }) => length), folders] : names;
  },
  mkdir(path: PathLike, mode: number, isRecursive: boolean): string | undefined {
    if (isRecursive) return makeFolders(textOf(path), mode);
    posix.mkdir(self(), locate(path), mode);
    return undefined;
  },
  mkdtemp(prefix: PathLike, encoding: Encoding): string | Buffer {
    const name = temporaryName(prefix);
    posix.mkdir(self(), locate(name), 0o700);
    return inEncoding(name, encoding);
  },
  mkstemp(prefix: PathLike, encoding: Encoding): readonly [name: string | Buffer, fd: number] {
    const name = temporaryName(prefix);
    return [inEncoding(name, encoding), open(name, O_RDWR | O_CREAT | O_EXCL, 0o600)];
  },
  rename: (from: PathLike, to: PathLike) => posix.rename(self(), locate(from), locate(to)),
  unlink: (path: PathLike) => posix.remove(self(), locate(path), 'unlink'),
  rmdir: (path: PathLike) => posix.remove(self(), locate(path), 'rmdir'),
  rmSync(path: PathLike): void {
    if (isThere(path)) diskOf().remove(pathOf(locate(path)), '');
  },
  link: (from: PathLike, to: PathLike) => posix.link(self(), locate(from, false), locate(to)),
  symlink: (target: PathLike, path: PathLike) => posix.symlink(self(), textOf(target), locate(path)),
  readlink: (path: PathLike, encoding: Encoding) => inEncoding(posix.readlink(entryAt(path, false)), encoding),
  realpath(path: PathLike, encoding: Encoding): string | Buffer {
    const location = locate(path, true);
    return location.entry === undefined ? fail('ENOENT') : inEncoding(pathOf(location), encoding);
  },
  chmod: (path: PathLike, mode: number) => posix.chmod(self(), entryAt(path), mode),
  fchmod: (fd: number, mode: number) => posix.chmod(self(), openFile(fd).entry, mode),
  chown: (path: PathLike, uid: number, gid: number) => posix.chown(self(), entryAt(path), uid, gid),
  lchown: (path: PathLike, uid: number, gid: number) => posix.chown(self(), entryAt(path, false), uid, gid),
  fchown: (fd: number, uid: number, gid: number) => posix.chown(self(), openFile(fd).entry, uid, gid),
  utimes: (path: PathLike, accessed: number, changed: number) => utimes(entryAt(path), accessed, changed),
  lutimes: (path: PathLike, accessed: number, changed: number) => utimes(entryAt(path, false), accessed, changed),
  futimes: (fd: number, accessed: number, changed: number) => utimes(openFile(fd).entry, accessed, changed),
  copyFile,
} as const;
