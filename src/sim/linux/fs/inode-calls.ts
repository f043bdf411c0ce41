/** The system calls for the metadata, size and durability of files. */

import { isTmpfs, type Entry } from '../../os/fs/entries.ts';
import { typeOf } from '../../os/fs/inodes.ts';
import { asDirectory, isRemoved } from '../../os/fs/lookup.ts';
import { ACCESS, checkAccess, isOwner } from '../../os/fs/permissions.ts';
import { AT, E, encodeName, fail, getLong, has, longs, O, padded, S, shorts, struct } from '../abi.ts';
import { isAssertionsDevice } from './devices.ts';
import type { Blocking, Syscall, Syscalls, Thread } from '../kernel.ts';
import { traceFile } from '../tracing.ts';
import { Contents } from './contents.ts';
import { DiskFile } from './disk-file.ts';
import { inodeNumber, setTime, statOf, statxOf } from './inodes.ts';
import { Watches } from './inotify.ts';
import { callerOf, entryAt } from './lookup.ts';
import { pseudoNames } from './pseudo-files.ts';
import * as posix from '../../os/fs/calls.ts';

const [UTIME_NOW, UTIME_OMIT] = [2 ** 30 - 1, 2 ** 30 - 2];
const FALLOC_FL = { KEEP_SIZE: 1, PUNCH_HOLE: 2, ZERO_RANGE: 0x10 } as const;
const AT_STATX_SYNC_TYPE = 0x6000;
const cwd = AT.FDCWD;

/** `struct statfs` of an ext4 with 64 GiB, half of it free. */
const fileSystem = longs(0xef53, 4096, 2 ** 24, 2 ** 23, 2 ** 23, 2 ** 20, 2 ** 19, 0, 255, 4096, 0x20, 0, 0, 0, 0);

const tmpfs = struct(longs(0x01021994), fileSystem.subarray(8));
const statfs = ({ memory }: Thread, entry: Entry, at: number): number =>
  memory.write(at, isTmpfs(entry) ? tmpfs : fileSystem);

const checked = (flags: number, others = 0): number =>
  has(flags, ~(AT.SYMLINK_NOFOLLOW | AT.EMPTY_PATH | others)) ? fail('EINVAL') : flags;

const stat = ({ memory, process }: Thread, entry: Entry, at: number): number =>
  memory.write(at, statOf(entry, process.credentials.rootsId));

function access(thread: Thread, entry: Entry, mode: number, flags = 0): number {
  if (has(mode, ~7)) return E.EINVAL;
  checkAccess(thread, entry, mode, !has(flags, AT.EACCESS));
  if (has(mode, ACCESS.WRITE)) posix.checkWritable(thread.kernel, entry);
  return 0;
}

function touched({ kernel }: Thread, entry: Entry): number {
  kernel.subsystem(Watches).touched(entry);
  return 0;
}

function chmod(thread: Thread, entry: Entry, mode: number): number {
  // The C++ SDK sets the mode of its output, and stays silent if that fails. Other users must still be able to write.
  if (isAssertionsDevice(entry)) return 0;
  posix.chmod(callerOf(thread), entry, mode);
  return touched(thread, entry);
}

function chown(thread: Thread, entry: Entry, uid: number, gid: number): number {
  posix.chown(callerOf(thread), entry, uid, gid);
  return touched(thread, entry);
}

/** `times` has two of `timespec` if `unitNs` is 1, and of `timeval` if it is 1000. Null is for the current time. */
function setTimes(thread: Thread, entry: Entry, times: Buffer | null, unitNs: number): number {
  const fractionAt = (offset: number): number => (times === null ? UTIME_NOW : getLong(times, offset + 8) * unitNs);
  const fractions = [fractionAt(0), fractionAt(16)];
  if (fractions.some((ns) => ns < 0 || (ns >= 1e9 && ns !== UTIME_NOW && ns !== UTIME_OMIT))) return E.EINVAL;
  if (fractions.every((ns) => ns === UTIME_OMIT)) return 0;
  posix.checkWritable(thread.kernel, entry);
  if (!isOwner(thread, entry)) {
    if (fractions.some((ns) => ns !== UTIME_NOW)) return E.EPERM;
    checkAccess(thread, entry, ACCESS.WRITE);
  }
  for (const [offset, field] of [
    [0, 'accessedMs'],
    [16, 'changedMs'],
  ] as const) {
    const ns = fractionAt(offset);
    if (times === null || ns === UTIME_NOW) entry[field] = thread.kernel.host.wallMs();
    else if (ns !== UTIME_OMIT) setTime(entry, field, [getLong(times, offset), ns]);
  }
  posix.setMetadata(thread.kernel, entry, {});
  return touched(thread, entry);
}

const timesAt = ({ memory }: Thread, at: number): Buffer | null => (at === 0 ? null : memory.read(at, 32));

function fsync(thread: Thread, fd: number, isDataOnly: boolean): Blocking {
  const open = thread.files.getAs(fd, DiskFile, 'EINVAL');
  traceFile(thread, 'syncs', open);
  return open.contents.sync(open, { isDataOnly });
}

function syncAll({ kernel }: Thread): Blocking {
  const contents = kernel.subsystem(Contents);
  contents.collectAll();
  return contents.waitForDisk('fsync', kernel.host.disk.startSyncAll());
}

/** Hints that change nothing here. `sync_file_range` promises no durability either. */
const hint =
  (otherwise: number): Syscall =>
  ({ files }, fd) =>
    files.getOpened(fd) instanceof DiskFile ? 0 : otherwise;

export const inodeCalls: Syscalls = {
  newfstatat: (thread, fd, pathAt, at, flags) =>
    stat(thread, entryAt(thread, fd, pathAt, checked(flags, AT.NO_AUTOMOUNT | AT_STATX_SYNC_TYPE)), at),
  statx(thread, fd, pathAt, flags, _mask, at) {
    const entry = entryAt(thread, fd, pathAt, checked(flags, AT.NO_AUTOMOUNT | AT_STATX_SYNC_TYPE));
    return thread.memory.write(at, statxOf(statOf(entry, thread.process.credentials.rootsId)));
  },
  stat: (thread, pathAt, at) => stat(thread, entryAt(thread, cwd, pathAt), at),
  lstat: (thread, pathAt, at) => stat(thread, entryAt(thread, cwd, pathAt, AT.SYMLINK_NOFOLLOW), at),
  fstat: (thread, fd, at) => stat(thread, thread.files.get(fd).entry, at),
  statfs: (thread, pathAt, at) => statfs(thread, entryAt(thread, cwd, pathAt), at),
  fstatfs: (thread, fd, at) => statfs(thread, thread.files.get(fd).entry, at),
  access: (thread, at, mode) => access(thread, entryAt(thread, cwd, at), mode),
  faccessat: (thread, fd, at, mode) => access(thread, entryAt(thread, fd, at), mode),
  faccessat2: (thread, fd, at, mode, flags) =>
    access(thread, entryAt(thread, fd, at, checked(flags, AT.EACCESS)), mode, flags),
  chmod: (thread, at, mode) => chmod(thread, entryAt(thread, cwd, at), mode),
  fchmod: (thread, fd, mode) => chmod(thread, thread.files.getOpened(fd).entry, mode),
  fchmodat: (thread, fd, at, mode) => chmod(thread, entryAt(thread, fd, at), mode),
  chown: (thread, at, uid, gid) => chown(thread, entryAt(thread, cwd, at), uid, gid),
  lchown: (thread, at, uid, gid) => chown(thread, entryAt(thread, cwd, at, AT.SYMLINK_NOFOLLOW), uid, gid),
  fchown: (thread, fd, uid, gid) => chown(thread, thread.files.getOpened(fd).entry, uid, gid),
  fchownat: (thread, fd, at, uid, gid, flags) => chown(thread, entryAt(thread, fd, at, checked(flags)), uid, gid),
  utimensat: (thread, fd, pathAt, at, flags) =>
    setTimes(
      thread,
      entryAt(thread, fd, pathAt, pathAt === 0 ? AT.EMPTY_PATH : checked(flags)),
      timesAt(thread, at),
      1,
    ),
  utime(thread, pathAt, at) {
    const { memory } = thread;
    const times = at === 0 ? null : longs(memory.readLong(at), 0, memory.readLong(at + 8), 0);
    return setTimes(thread, entryAt(thread, cwd, pathAt), times, 1);
  },
  utimes: (thread, pathAt, at) => setTimes(thread, entryAt(thread, cwd, pathAt), timesAt(thread, at), 1000),
  futimesat: (thread, fd, pathAt, at) =>
    setTimes(thread, entryAt(thread, fd, pathAt, AT.EMPTY_PATH), timesAt(thread, at), 1000),
  truncate(thread, pathAt, size) {
    const entry = entryAt(thread, cwd, pathAt);
    checkAccess(thread, entry, ACCESS.WRITE);
    if (entry.kind !== 'directory' && typeOf(entry) !== S.IFREG) return E.EINVAL;
    posix.checkWritable(thread.kernel, entry);
    new DiskFile(thread.kernel, entry, O.WRONLY, '').truncate(size);
    return 0;
  },
  ftruncate(thread, fd, size) {
    thread.files.getOpened(fd).truncate(size);
    return 0;
  },
  fallocate({ files }, fd, mode, offset, length) {
    const open = files.getAs(fd, DiskFile, 'ESPIPE');
    if (offset < 0 || length <= 0) return E.EINVAL;
    if (!open.isWritable) return E.EBADF;
    if (has(mode, ~(FALLOC_FL.KEEP_SIZE | FALLOC_FL.PUNCH_HOLE | FALLOC_FL.ZERO_RANGE))) return E.EOPNOTSUPP;
    if (has(mode, FALLOC_FL.PUNCH_HOLE) && mode !== (FALLOC_FL.PUNCH_HOLE | FALLOC_FL.KEEP_SIZE)) return E.EOPNOTSUPP;
    const { contents, file } = open;
    const zeros = has(mode, ~FALLOC_FL.KEEP_SIZE) ? Math.min(length, file.size - offset) : 0;
    if (zeros > 0) contents.write(file, Buffer.alloc(zeros), offset);
    if (!has(mode, FALLOC_FL.KEEP_SIZE) && offset + length > file.size) contents.truncate(file, offset + length);
    return 0;
  },
  fsync: (thread, fd) => fsync(thread, fd, false),
  fdatasync: (thread, fd) => fsync(thread, fd, true),
  sync: syncAll,
  syncfs(thread, fd) {
    thread.files.getOpened(fd);
    return syncAll(thread);
  },
  sync_file_range: hint(E.ESPIPE),
  fadvise64: hint(E.ESPIPE),
  readahead: hint(E.EINVAL),
  getdents64(thread, fd, at, room) {
    const open = thread.files.getAs(fd, DiskFile, 'ENOTDIR');
    const directory = asDirectory(open.entry);
    if (isRemoved(directory)) return E.ENOENT;
    // Any file in a real folder may change the run, as when Python looks for its modules.
    if (directory.shows !== null && thread.kernel.host.container === undefined)
      thread.kernel.usage.folders.add(directory.shows);
    if (open.offset === 0 || open.listing.length === 0)
      open.listing = posix.readdir(callerOf(thread), directory, pseudoNames(directory));
    const records: Buffer[] = [];
    let filled = 0;
    while (open.offset < open.listing.length) {
      const [name, entry] = open.listing[open.offset] as (typeof open.listing)[number];
      const bytes = encodeName(name);
      const length = 8 * Math.ceil((20 + bytes.length) / 8);
      if (filled + length > room) break;
      filled += length;
      const head = struct(longs(inodeNumber(entry), ++open.offset), shorts(length), Buffer.of(typeOf(entry) >> 12));
      records.push(padded(length, head, bytes));
    }
    thread.memory.write(at, Buffer.concat(records));
    return filled === 0 && open.offset < open.listing.length ? E.EINVAL : filled;
  },
};
