/** The system calls that open files and change names, on the machine's simulated disk. No real file is ever written. */

import { OpenFile } from '../../os/descriptors.ts';
import { devices, isShared, type Entry, type File } from '../../os/fs/entries.ts';
import { typeOf } from '../../os/fs/inodes.ts';
import { asDirectory, isRemoved, pathOf, pathOfDirectory, type Location } from '../../os/fs/lookup.ts';
import { ACCESS, checkAccess } from '../../os/fs/permissions.ts';
import { AT, cString, E, encodeName, ERESTARTSYS, has, O, S } from '../abi.ts';
import { CAP, isCapable } from '../capabilities.ts';
import type { Blocking, Syscalls, Thread } from '../kernel.ts';
import { PipeEnd } from '../pipes.ts';
import { traceMissing, traceNames } from '../tracing.ts';
import { Contents } from './contents.ts';
import { DiskFile } from './disk-file.ts';
import { Watches } from './inotify.ts';
import { callerOf, entryAt, locate } from './lookup.ts';
import { openers } from './pseudo-files.ts';
import * as posix from '../../os/fs/calls.ts';

const [RENAME_NOREPLACE, RENAME_EXCHANGE] = [1, 2];
const MFD = { CLOEXEC: 1, ALLOW_SEALING: 2 } as const;
const pathFlags = O.PATH | O.CLOEXEC | O.DIRECTORY | O.NOFOLLOW;
const creationFlags = O.CREAT | O.EXCL | O.NOCTTY | O.TRUNC | O.CLOEXEC;

/** Makes a call that may change a name, and reports the change to inotify. */
export const naming = <Result>(thread: Thread, action: (caller: posix.Caller) => Result): Result =>
  thread.kernel.subsystem(Watches).naming(() => action(callerOf(thread)));

const createFile = (thread: Thread, location: Location, mode: number): File =>
  naming(thread, (caller) => posix.mknod(caller, location, mode));

function* openFifo({ kernel, files }: Thread, entry: Entry, flags: number, path: string): Blocking {
  if (isShared(entry)) kernel.refuse('a FIFO on a volume that containers share', 'ENXIO');
  const end = new PipeEnd(entry, flags & ~creationFlags, path).retain();
  const other = end.isReadable ? 'writers' : 'readers';
  const { pipe } = end;
  const opened = pipe.opened[other];
  try {
    // A pipe without a name, reopened through /proc, does not wait for its other end.
    if (pipe[other].size === 0 && entry.device !== devices.kernel) {
      if (!has(flags, O.NONBLOCK)) {
        if ((yield { isReady: () => pipe.opened[other] !== opened }) === 'signal') return ERESTARTSYS;
      } else if (end.isWritable) return E.ENXIO;
    }
    return files.add(end, flags);
  } finally {
    end.release();
  }
}

function open(thread: Thread, dirfd: number, pathAt: number, requested: number, mode: number): number | Blocking {
  const { kernel, files } = thread;
  const flags = has(requested, O.PATH) ? requested & pathFlags : requested;
  // As on a file system without it. Programs then create a file and unlink it.
  if (has(flags, O.TMPFILE)) return E.EOPNOTSUPP;
  let location: Location | undefined;
  try {
    location = locate(thread, dirfd, pathAt, posix.openFollows(flags), has(flags, O.CREAT));
  } finally {
    // It throws if a folder of the path is missing.
    if (location?.entry === undefined && !has(flags, O.CREAT) && dirfd === AT.FDCWD) traceMissing(thread, pathAt);
  }
  const { openFile } = location;
  const path = openFile?.name ?? pathOf(location);
  const status = (flags & ~creationFlags) | (has(flags, O.PATH) ? 0 : O.LARGEFILE);
  files.nextFree();
  const isSpecial = openFile instanceof OpenFile && !(openFile instanceof DiskFile) && !(openFile instanceof PipeEnd);
  if (isSpecial && !has(flags, O.PATH | O.DIRECTORY) && typeOf(openFile.entry) !== S.IFSOCK)
    return files.add(openFile, flags & O.CLOEXEC);
  const entry = naming(thread, (caller) => posix.open(caller, location, flags, mode));
  if (location.entry === undefined || has(flags, O.PATH))
    return files.add(new DiskFile(kernel, entry, status, path), flags);
  const opener = openers.get(entry);
  if (opener !== undefined) return files.add(opener(status), flags);
  if (typeOf(entry) === S.IFIFO) return openFifo(thread, entry, flags | O.LARGEFILE, path);
  if (has(flags, O.TRUNC) && entry.kind === 'file') kernel.subsystem(Contents).truncate(entry, 0);
  return files.add(new DiskFile(kernel, entry, status, path), flags);
}

function mkdir(thread: Thread, dirfd: number, pathAt: number, mode: number): number {
  naming(thread, (caller) => posix.mkdir(caller, locate(thread, dirfd, pathAt, 'name'), mode));
  return 0;
}

function mknod(thread: Thread, dirfd: number, pathAt: number, mode: number): number {
  const type = mode & S.IFMT || S.IFREG;
  if (type === S.IFCHR || type === S.IFBLK) thread.kernel.refuse('making a device file', 'EPERM');
  if (type !== S.IFREG && type !== S.IFIFO && type !== S.IFSOCK) return type === S.IFDIR ? E.EPERM : E.EINVAL;
  createFile(thread, locate(thread, dirfd, pathAt, 'name'), mode & (type === S.IFREG ? 0o7777 : 0o177777));
  return 0;
}

function unlink(thread: Thread, dirfd: number, pathAt: number, flags: number): number {
  if (has(flags, ~AT.REMOVEDIR)) return E.EINVAL;
  const location = locate(thread, dirfd, pathAt, 'name');
  naming(thread, (caller) => posix.remove(caller, location, has(flags, AT.REMOVEDIR) ? 'rmdir' : 'unlink'));
  traceNames(thread, 'removes', pathOf(location));
  return 0;
}

function rename(thread: Thread, fromFd: number, fromAt: number, toFd: number, toAt: number, flags: number): number {
  const [from, to] = [locate(thread, fromFd, fromAt, 'name'), locate(thread, toFd, toAt, 'name')];
  if (flags === RENAME_EXCHANGE) thread.kernel.refuse('RENAME_EXCHANGE', 'EINVAL');
  if (has(flags, ~RENAME_NOREPLACE)) return E.EINVAL;
  naming(thread, (caller) => posix.rename(caller, from, to, !has(flags, RENAME_NOREPLACE)));
  traceNames(thread, 'renames', pathOf(from), pathOf(to));
  return 0;
}

function link(thread: Thread, fromFd: number, fromAt: number, toFd: number, toAt: number, flags: number): number {
  if (has(flags, ~(AT.SYMLINK_FOLLOW | AT.EMPTY_PATH))) return E.EINVAL;
  const from = locate(thread, fromFd, fromAt, has(flags, AT.SYMLINK_FOLLOW));
  naming(thread, (caller) => posix.link(caller, from, locate(thread, toFd, toAt, 'name')));
  return 0;
}

function symlink(thread: Thread, targetAt: number, dirfd: number, pathAt: number): number {
  const target = thread.memory.readString(targetAt);
  naming(thread, (caller) => posix.symlink(caller, target, locate(thread, dirfd, pathAt, 'name')));
  return 0;
}

function readlink(thread: Thread, dirfd: number, pathAt: number, at: number, room: number): number {
  const entry = entryAt(thread, dirfd, pathAt, AT.SYMLINK_NOFOLLOW | (dirfd === AT.FDCWD ? 0 : AT.EMPTY_PATH));
  if (room <= 0) return E.EINVAL;
  const target = encodeName(posix.readlink(entry)).subarray(0, room);
  thread.memory.write(at, target);
  return target.length;
}

function chdir(thread: Thread, entry: Entry): number {
  checkAccess(thread, asDirectory(entry), ACCESS.EXECUTE);
  thread.process.directory = asDirectory(entry);
  return 0;
}

const cwd = AT.FDCWD;

export const pathCalls: Syscalls = {
  openat: open,
  open: (thread, at, flags, mode) => open(thread, cwd, at, flags, mode),
  creat: (thread, at, mode) => open(thread, cwd, at, O.CREAT | O.WRONLY | O.TRUNC, mode),
  mkdirat: mkdir,
  mkdir: (thread, at, mode) => mkdir(thread, cwd, at, mode),
  mknodat: mknod,
  mknod: (thread, at, mode) => mknod(thread, cwd, at, mode),
  unlinkat: unlink,
  unlink: (thread, at) => unlink(thread, cwd, at, 0),
  rmdir: (thread, at) => unlink(thread, cwd, at, AT.REMOVEDIR),
  renameat2: rename,
  renameat: (thread, fromFd, fromAt, toFd, toAt) => rename(thread, fromFd, fromAt, toFd, toAt, 0),
  rename: (thread, fromAt, toAt) => rename(thread, cwd, fromAt, cwd, toAt, 0),
  linkat: link,
  link: (thread, fromAt, toAt) => link(thread, cwd, fromAt, cwd, toAt, 0),
  symlinkat: symlink,
  symlink: (thread, targetAt, at) => symlink(thread, targetAt, cwd, at),
  readlinkat: readlink,
  readlink: (thread, pathAt, at, room) => readlink(thread, cwd, pathAt, at, room),
  chdir: (thread, at) => chdir(thread, entryAt(thread, cwd, at)),
  fchdir: (thread, fd) => chdir(thread, thread.files.get(fd).entry),
  chroot(thread, at) {
    const directory = asDirectory(entryAt(thread, cwd, at));
    if (!isCapable(thread, CAP.SYS_CHROOT)) return E.EPERM;
    // Entry points run `chroot --userspec=… /` only to change the user.
    return directory === thread.kernel.root ? 0 : thread.kernel.refuse('chroot to a folder other than /', 'EPERM');
  },
  getcwd({ kernel, process, memory }, at, room) {
    if (isRemoved(process.directory)) return E.ENOENT;
    const path = cString(pathOfDirectory(process.directory, kernel.host.disk.mounts));
    if (path.length > room) return E.ERANGE;
    memory.write(at, path);
    return path.length;
  },
  umask({ process }, mask) {
    const old = process.umask;
    process.umask = mask & 0o777;
    return old;
  },
  memfd_create({ kernel, files, memory }, nameAt, flags) {
    const file = new DiskFile(kernel, kernel.newInode(0o777), O.RDWR, `/memfd:${memory.readString(nameAt)} (deleted)`);
    return has(flags, ~(MFD.CLOEXEC | MFD.ALLOW_SEALING))
      ? E.EINVAL
      : files.add(file, has(flags, MFD.CLOEXEC) ? O.CLOEXEC : 0);
  },
};
