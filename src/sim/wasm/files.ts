/** The WASI calls for descriptors and paths, translated to the POSIX layer. The root directory is preopened as descriptor 3. */

import type { OpenFile } from '../os/descriptors.ts';
import { describeExtent, fileName } from '../os/fs/describe.ts';
import type { Directory, Entry } from '../os/fs/entries.ts';
import { sizeOf, typeOf } from '../os/fs/inodes.ts';
import { asDirectory, walk, type Follows, type Location } from '../os/fs/lookup.ts';
import { asCaller, openPath, readInto, writeFrom } from '../os/fs/process-files.ts';
import { RegularFile } from '../os/fs/regular-file.ts';
import { fail, has, O, S, type ErrorName } from '../os/posix.ts';
import { errno, errnoOfResult } from './errno.ts';
import { counted, type Calls, type Kernel } from './kernel.ts';
import { hasInput } from './poll.ts';
import { Datagrams } from './sockets.ts';
import * as posix from '../os/fs/calls.ts';

const rootFd = 3;

const fileTypes: Readonly<Record<number, number>> = { [S.IFDIR]: 3, [S.IFREG]: 4, [S.IFSOCK]: 6, [S.IFLNK]: 7 };
const otherTypes = { device: 2, datagrams: 5 } as const;
const fileTypeOf = (entry: Entry): number => fileTypes[typeOf(entry)] ?? otherTypes.device;
const openTypeOf = (file: OpenFile): number =>
  file instanceof Datagrams ? otherTypes.datagrams : fileTypeOf(file.entry);

/** In the order of the bits of WASI's `oflags` and `fdflags`. */
const oflags = [O.CREAT, O.DIRECTORY, O.EXCL, O.TRUNC];
const fdflags = [O.APPEND, O.DSYNC, O.NONBLOCK, 0, O.SYNC];
const decodeFlags = (table: readonly number[], bits: number): number =>
  table.reduce((flags, flag, i) => (has(bits, 1 << i) ? flags | flag : flags), 0);

export const fileAt = ({ descriptors }: Kernel, fd: number, otherwise: ErrorName = 'EINVAL'): RegularFile =>
  descriptors.getAs(fd, RegularFile, otherwise);

export function traceFile(
  { process }: Kernel,
  what: 'writes' | 'syncs',
  file: OpenFile,
  offset?: number,
  count = 0,
): void {
  const { world, host, directory } = process;
  if (world.tracer === null) return;
  const extent = offset === undefined ? {} : { extent: describeExtent(offset, count) };
  world.tracer.touches(host, { verb: what, file: fileName(directory, file.name), ...extent });
}

const nsOf = (ms: number): bigint => BigInt(Math.round(ms * 1000)) * 1000n;

function writeFilestat({ memory }: Kernel, at: number, entry: Entry, type = fileTypeOf(entry)): void {
  memory.bytes(at, 64).fill(0)[16] = type;
  memory.set64(at + 8, entry.id);
  memory.set64(at + 24, entry.links);
  memory.set64(at + 32, sizeOf(entry));
  for (const [i, ms] of [entry.accessedMs, entry.changedMs, entry.statusMs].entries())
    memory.set64(at + 40 + 8 * i, nsOf(ms));
}

/** `which` has two bits for each time: set it to the given value, or to now. */
function setTimes({ process }: Kernel, entry: Entry, accessedNs: bigint, changedNs: bigint, which: number): void {
  const nowMs = process.host.wallMs();
  if ((which & 3) !== 0) entry.accessedMs = (which & 2) === 0 ? Number(accessedNs) / 1e6 : nowMs;
  if ((which & 12) !== 0) entry.changedMs = (which & 8) === 0 ? Number(changedNs) / 1e6 : nowMs;
  posix.setMetadata(process, entry, {});
}

function direntOf(name: string, entry: Entry, next: number): Buffer {
  const bytes = Buffer.alloc(24 + Buffer.byteLength(name));
  bytes.writeUInt32LE(next, 0);
  bytes.writeBigUInt64LE(BigInt(entry.id), 8);
  bytes.writeUInt32LE(bytes.write(name, 24), 16);
  bytes[20] = fileTypeOf(entry);
  return bytes;
}

function transferCalls(kernel: Kernel): Calls {
  const { memory, descriptors, process, waiting } = kernel;
  const write = (file: OpenFile, bytes: Buffer, offset: number | null): number => {
    const start = file instanceof RegularFile ? file.startOfWrite(offset) : null;
    const count = writeFrom(process, file, bytes, offset);
    if (start !== null) traceFile(kernel, 'writes', file, start, count);
    return count;
  };
  const transfer =
    (move: typeof write) => (fd: number, at: number, count: number, offset: bigint | null, countAt: number) => {
      const file = offset === null ? descriptors.get(fd) : fileAt(kernel, fd, 'ESPIPE');
      const moved = memory.vectors(at, count, (part, done) =>
        move(file, part, offset === null ? null : Number(offset) + done),
      );
      return counted(kernel, countAt, moved);
    };
  const pread = transfer(readInto);
  const pwrite = transfer(write);
  return {
    fd_pread: pread,
    fd_pwrite: pwrite,
    fd_write: (fd: number, at: number, count: number, countAt: number) => pwrite(fd, at, count, null, countAt),
    fd_read(fd: number, at: number, count: number, countAt: number) {
      const file = descriptors.get(fd);
      const read = (): number => pread(fd, at, count, null, countAt);
      return has(file.flags, O.NONBLOCK) || hasInput(file) ? read() : waiting.until(() => hasInput(file)).then(read);
    },
  };
}

export function descriptorCalls(kernel: Kernel): Calls {
  const { memory, descriptors, mappings, process } = kernel;
  const sync = (isDataOnly: boolean) => (fd: number) => {
    const file = fileAt(kernel, fd);
    mappings.writeBack(file.entry);
    process.host.disk.sync(file, { isDataOnly });
  };
  const close = (fd: number): void => {
    descriptors.get(fd);
    descriptors.close(fd);
  };
  return {
    ...transferCalls(kernel),
    fd_close: close,
    fd_renumber(from: number, to: number) {
      const file = descriptors.get(from);
      if (from === to) return;
      close(to);
      descriptors.add(file, 0, to);
      close(from);
    },
    fd_fdstat_get(fd: number, at: number) {
      const file = descriptors.get(fd);
      // All rights.
      const status = memory.bytes(at, 24).fill(0, 0, 8).fill(0xff, 8);
      status[0] = openTypeOf(file);
      status[2] = fdflags.reduce((bits, flag, i) => (has(file.flags, flag) ? bits | (1 << i) : bits), 0);
    },
    fd_fdstat_set_flags: (fd: number, bits: number) => descriptors.get(fd).setStatus(decodeFlags(fdflags, bits)),
    fd_fdstat_set_rights: () => errno.ENOTSUP,
    fd_sync: sync(false),
    fd_datasync: sync(true),
    fd_advise: () => 0,
    fd_allocate(fd: number, from: bigint, length: bigint) {
      const file = fileAt(kernel, fd);
      file.truncate(Math.max(file.size, Number(from + length)));
    },
    fd_filestat_set_size: (fd: number, size: bigint) => descriptors.get(fd).truncate(Number(size)),
    fd_filestat_set_times: (fd: number, accessed: bigint, changed: bigint, which: number) =>
      setTimes(kernel, descriptors.get(fd).entry, accessed, changed, which),
    fd_filestat_get: (fd: number, at: number) =>
      writeFilestat(kernel, at, descriptors.get(fd).entry, openTypeOf(descriptors.get(fd))),
    fd_tell: (fd: number, at: number) => memory.set64(at, fileAt(kernel, fd, 'ESPIPE').offset),
    fd_seek(fd: number, by: bigint, whence: number, at: number) {
      const offset = descriptors.get(fd).seek(Number(by), whence);
      if (offset >= 0) memory.set64(at, offset);
      return errnoOfResult(offset);
    },
    fd_readdir(fd: number, at: number, length: number, cookie: bigint, countAt: number) {
      const one = fileAt(kernel, fd, 'ENOTDIR');
      if (cookie === 0n) one.listing = posix.readdir(asCaller(process), asDirectory(one.entry));
      const into = memory.bytes(at, length);
      let filled = 0;
      for (let i = Number(cookie), found; (found = one.listing[i]) !== undefined && filled < length; i++)
        filled += direntOf(...found, i + 1).copy(into, filled);
      memory.set32(countAt, filled);
    },
    fd_prestat_get(fd: number, at: number) {
      if (fd !== rootFd) return errno.EBADF;
      memory.set32(at, 0);
      memory.set32(at + 4, '/'.length);
      return 0;
    },
    fd_prestat_dir_name: (_fd: number, at: number) => void memory.bytes(at, 1).write('/'),
  };
}

const rights = { read: 2n, write: 64n };

export function pathCalls(kernel: Kernel): Calls {
  const { memory, descriptors, process, mappings } = kernel;
  const caller = asCaller(process);
  type Path = [fd: number, at: number, length: number];
  const directoryAt = (fd: number): Directory => asDirectory(descriptors.get(fd).entry);
  const locate = ([fd, at, length]: Path, follows: Follows = 'name'): Location =>
    walk(caller, directoryAt(fd), memory.text(at, length), follows);
  const entryAt = (path: Path, follows: number): Entry => locate(path, follows !== 0).entry ?? fail('ENOENT');
  return {
    path_open(
      fd: number,
      follows: number,
      at: number,
      length: number,
      ...more: [number, bigint, bigint, number, number]
    ) {
      const [opening, wanted, , status, fdAt] = more;
      const access = (wanted & rights.write) === 0n ? O.RDONLY : (wanted & rights.read) === 0n ? O.WRONLY : O.RDWR;
      const flags =
        access | decodeFlags(oflags, opening) | decodeFlags(fdflags, status) | (follows === 0 ? O.NOFOLLOW : 0);
      const opener = { process, descriptors, contents: mappings };
      memory.set32(fdAt, descriptors.add(openPath(opener, directoryAt(fd), memory.text(at, length), flags, 0o666)));
    },
    path_filestat_get: (fd: number, follows: number, at: number, length: number, statusAt: number) =>
      writeFilestat(kernel, statusAt, entryAt([fd, at, length], follows)),
    path_filestat_set_times: (
      fd: number,
      follows: number,
      at: number,
      length: number,
      ...times: [bigint, bigint, number]
    ) => setTimes(kernel, entryAt([fd, at, length], follows), ...times),
    path_create_directory: (...path: Path) => posix.mkdir(caller, locate(path), 0o777),
    path_remove_directory: (...path: Path) => posix.remove(caller, locate(path), 'rmdir'),
    path_unlink_file: (...path: Path) => posix.remove(caller, locate(path), 'unlink'),
    path_rename: (fd: number, at: number, length: number, ...to: Path) =>
      posix.rename(caller, locate([fd, at, length]), locate(to)),
    path_link: (fd: number, follows: number, at: number, length: number, ...to: Path) =>
      posix.link(caller, locate([fd, at, length], follows !== 0), locate(to)),
    path_symlink: (at: number, length: number, ...to: Path) =>
      posix.symlink(caller, memory.text(at, length), locate(to)),
    path_readlink(fd: number, at: number, length: number, intoAt: number, room: number, countAt: number) {
      const target = Buffer.from(posix.readlink(entryAt([fd, at, length], 0)));
      memory.set32(countAt, target.copy(memory.bytes(intoAt, room)));
    },
  };
}
