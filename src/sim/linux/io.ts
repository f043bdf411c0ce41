/** Reading and writing, for all kinds of open file. */

import { crc32 } from 'node:zlib';
import { E, ERESTARTSYS, fail, getLong, has, O, POLL, SIG } from './abi.ts';
import { DiskFile } from './fs/disk-file.ts';
import { Device, LogPipe } from './fs/devices.ts';
import type { Blocking, Syscalls, Thread } from './kernel.ts';
import { SOCK, Socket } from './net/socket.ts';
import { TcpSocket } from './net/tcp.ts';
import type { OpenFile } from '../os/descriptors.ts';
import { sendSignal, sentBy } from './signals.ts';
import { callStep, noteRead, noteWrite, traceFile, withSourceLines } from './tracing.ts';

/** The buffers of a call, as `struct iovec` has them. */
export type Vectors = readonly (readonly [address: number, length: number])[];

const IOV_MAX = 1024;
/** A stream takes less than this at a time, so a longer write is copied in pieces. */
const pieceBytes = 2 ** 18;
const largeFileBytes = 2 ** 15;
export const RWF = { DSYNC: 2, SYNC: 4, NOWAIT: 8, APPEND: 0x10, ALL: 0x1f } as const;

export function readVectors({ memory }: Thread, address: number, count: number): Vectors {
  if (count < 0 || count > IOV_MAX) fail('EINVAL');
  const bytes = memory.read(address, 16 * count);
  return Array.from({ length: count }, (_, i) => [getLong(bytes, 16 * i), getLong(bytes, 16 * i + 8)]);
}

export const totalLength = (vectors: Vectors): number =>
  vectors.reduce((sum, { 1: length }) => sum + (length < 0 ? fail('EINVAL') : length), 0);

/** The part of the buffers that begins after `skip` bytes, with at most `most` bytes. */
function slice(vectors: Vectors, skip: number, most: number): Vectors {
  let offset = 0;
  const parts: Vectors[number][] = [];
  for (const [address, length] of vectors) {
    const from = Math.max(0, skip - offset);
    const to = Math.min(length, skip + most - offset);
    offset += length;
    if (from < to) parts.push([address + from, to - from]);
  }
  return parts;
}

export function scatter({ memory }: Thread, vectors: Vectors, bytes: Buffer, skip = 0): number {
  const first = vectors[0];
  if (first !== undefined && skip + bytes.length <= first[1])
    return memory.write(first[0] + skip, bytes) + bytes.length;
  let done = 0;
  for (const [address, length] of slice(vectors, skip, bytes.length))
    memory.write(address, bytes.subarray(done, (done += length)));
  return done;
}

/** A Node.js program may receive these bytes, and expects no others in their `ArrayBuffer`. */
const unpooled = (length: number): Buffer => Buffer.alloc(length);

/** All that a program writes enters the hash of the run. */
export function gather({ memory, kernel }: Thread, vectors: Vectors, skip = 0, most = Infinity): Buffer {
  const only = vectors.length === 1 ? vectors[0] : undefined;
  const bytes =
    only !== undefined && skip < only[1]
      ? memory.read(only[0] + skip, Math.min(only[1] - skip, most), unpooled)
      : Buffer.concat(slice(vectors, skip, most).map(([address, length]) => memory.read(address, length)));
  kernel.owner.world.hash.integer(crc32(bytes) | 0);
  return bytes;
}

/** Repeats `attempt` while it returns EAGAIN, if the file blocks. The file stays open meanwhile. */
export function* retrying(
  { kernel }: Thread,
  file: OpenFile,
  events: number,
  attempt: () => number,
  mayBlock = true,
): Blocking {
  let result = attempt();
  if (result === E.EAGAIN && events === POLL.OUT) file.awaitsRoom = true;
  if (result !== E.EAGAIN || !mayBlock || has(file.flags, O.NONBLOCK)) return result;
  const deadlineNs = kernel.nowNs + file.timeoutNs(events);
  file.retain();
  try {
    while (result === E.EAGAIN) {
      // An attempt can fail although `poll` reports the event, as for a datagram that does not fit.
      const edges = has(file.poll(), events) ? file.edges(events) : -1;
      const isReady = (): boolean => has(file.poll(), events | POLL.ERR | POLL.HUP) && file.edges(events) !== edges;
      const wakeup = yield { isReady, deadlineNs };
      if (wakeup === 'timeout') break;
      if (wakeup === 'signal') return deadlineNs === Infinity ? ERESTARTSYS : E.EINTR;
      result = attempt();
    }
    return result;
  } finally {
    file.release();
  }
}

/**
 * Linux handles a packet on the loopback within the call that sends it, so the peer has it when that call returns. The
 * simulated loopback takes time, and the sender waits for it.
 */
export function* delivered({ kernel }: Thread, file: OpenFile, result: number): Blocking {
  const { deliveryUs } = file;
  if (deliveryUs === 0) return result;
  file.deliveryUs = 0;
  let isDone = false;
  kernel.owner.after(deliveryUs, 'loopback', () => {
    isDone = true;
    kernel.wake();
  });
  yield { isReady: () => isDone, isUninterruptible: true };
  return result;
}

export function raiseSigpipe(thread: Thread, result: number): void {
  if (result === E.EPIPE) sendSignal(thread.process, sentBy(thread.process, SIG.PIPE), thread);
}

export interface WriteOptions {
  readonly write: (bytes: Buffer) => number;
  readonly mayBlock?: boolean;
  readonly raisesSigpipe?: boolean;
}

/** A write that blocks returns only when everything is written, or with what was written before an error. */
export function* writeStream(thread: Thread, file: OpenFile, vectors: Vectors, options: WriteOptions): Blocking {
  const { write, mayBlock = true, raisesSigpipe = true } = options;
  const total = totalLength(vectors);
  let done = 0;
  noteWrite(thread, file);
  const writePiece = (): number => write(gather(thread, vectors, done, pieceBytes));
  const send = file instanceof Socket ? () => withSourceLines(thread, file, writePiece) : writePiece;
  // After a part, a full stream is not offered the next: copying it would be in vain.
  const attempt = (): number => (done > 0 && !has(file.poll(), POLL.OUT | POLL.ERR | POLL.HUP) ? E.EAGAIN : send());
  do {
    const count = yield* retrying(thread, file, POLL.OUT, attempt, mayBlock);
    const isQuiet = file instanceof Socket && (done > 0 || file.type !== SOCK.STREAM);
    if (raisesSigpipe && !isQuiet) raiseSigpipe(thread, count);
    if (count < 0 && done > 0) break;
    if (count < 0) return count;
    done += count;
  } while (done < total);
  return file.deliveryUs === 0 ? done : yield* delivered(thread, file, done);
}

export const readable = ({ files }: Thread, fd: number): OpenFile =>
  files.get(fd).isReadable ? files.get(fd) : fail('EBADF');
export const writable = ({ files }: Thread, fd: number): OpenFile =>
  files.get(fd).isWritable ? files.get(fd) : fail('EBADF');
export const seekable = (file: OpenFile, offset: number): DiskFile =>
  offset < 0 ? fail('EINVAL') : file instanceof DiskFile ? file : fail('ESPIPE');

/** Lets the stub read a large installed file, such as the archive of a JVM. Null if the call needs the usual way. */
function readInstalled({ memory }: Thread, file: DiskFile, vectors: Vectors, offset: number | null): number | null {
  const [vector] = vectors;
  if (vector === undefined || vectors.length > 1 || file.size < largeFileBytes) return null;
  const start = offset ?? file.offset;
  const count = Math.min(vector[1], file.size - start);
  const path = count > 0 && memory.canStore(vector[0], count) ? file.contents.realPathOf(file.file) : undefined;
  if (path === undefined) return null;
  memory.stub.storeFromFile(vector[0], path, start, count);
  if (offset === null) file.offset += count;
  return count;
}

/** `offset` is null for the file's own. A device ignores it. */
export function read(
  thread: Thread,
  fd: number,
  vectors: Vectors,
  offset: number | null = null,
  flags = 0,
): number | Blocking {
  if (offset !== null && !(thread.files.getOpened(fd) instanceof Device)) seekable(thread.files.get(fd), offset);
  const file = readable(thread, fd);
  thread.readFd = fd;
  const length = totalLength(vectors);
  if (has(flags, ~RWF.ALL)) return E.EOPNOTSUPP;
  if (file instanceof DiskFile) {
    thread.kernel.owner.world.tracer?.reads(file.entry);
    const count = readInstalled(thread, file, vectors, offset);
    if (count !== null) return count;
    if (offset !== null) return scatter(thread, vectors, file.readAt(offset, length));
  }
  if (length === 0 && file.entry.kind !== 'directory') return 0;
  const attempt = (): number => {
    const bytes = file.read(length);
    if (typeof bytes !== 'number') noteRead(thread, file);
    return typeof bytes === 'number' ? bytes : scatter(thread, vectors, bytes);
  };
  const mayBlock = !has(flags, RWF.NOWAIT) && !has(file.flags, O.NONBLOCK) && !(file instanceof DiskFile);
  return mayBlock ? retrying(thread, file, POLL.IN, attempt) : attempt();
}

/** Ends a write to a file: with `O_DSYNC` or `O_SYNC`, it waits for the disk. */
export function written(thread: Thread, open: DiskFile, count: number, flags: number, offset: number): Blocking {
  traceFile(thread, 'writes', open, offset, count);
  return syncWritten(open, count, flags, offset);
}

/** Like `written`, for a write that is in the trace already. */
export function* syncWritten(open: DiskFile, count: number, flags: number, offset: number): Blocking {
  const scope = open.scopeOfWrite(offset, count, has(flags, RWF.SYNC) ? O.SYNC : has(flags, RWF.DSYNC) ? O.DSYNC : 0);
  return scope === null ? count : (yield* open.contents.sync(open, scope)) || count;
}

export function* write(
  thread: Thread,
  fd: number,
  vectors: Vectors,
  offset: number | null = null,
  flags = 0,
): Blocking {
  if (offset !== null && !(thread.files.getOpened(fd) instanceof Device)) seekable(thread.files.get(fd), offset);
  const file = writable(thread, fd);
  if (has(flags, ~RWF.ALL)) return E.EOPNOTSUPP;
  if (file instanceof DiskFile || file instanceof LogPipe) yield* callStep(thread, file);
  if (!(file instanceof DiskFile)) {
    const put = (bytes: Buffer): number => (file instanceof Socket ? file.send({ bytes }, thread) : file.write(bytes));
    const options = { write: put, mayBlock: !has(flags, RWF.NOWAIT) };
    return yield* writeStream(thread, file, vectors, options);
  }
  const bytes = gather(thread, vectors, 0, totalLength(vectors));
  const appends = has(flags, RWF.APPEND);
  if (appends && offset === null) file.offset = file.size;
  const start = appends ? file.size : file.startOfWrite(offset);
  const count = offset === null ? file.write(bytes) : file.writeAt(appends ? file.size : offset, bytes);
  return yield* written(thread, file, count, flags, start);
}

/** The descriptor in which the thread is likely to seek, if that can't fail; otherwise -1. */
export function seekableOf({ files, soughtFd }: Thread): number {
  const file = soughtFd < 0 ? undefined : files.find(soughtFd);
  return file instanceof DiskFile && file.entry.kind === 'file' && !has(file.flags, O.PATH) ? soughtFd : -1;
}

/** The descriptor that the thread has read last, if another `read` would fail with EAGAIN; otherwise -1. */
export function drainedOf({ files, readFd }: Thread): number {
  const file = readFd < 0 ? undefined : files.find(readFd);
  return file instanceof TcpSocket && has(file.flags, O.NONBLOCK) && file.poll() === POLL.OUT ? readFd : -1;
}

export const ioCalls: Syscalls = {
  read: (thread, fd, at, length) => read(thread, fd, [[at, length]]),
  readv: (thread, fd, at, count) => read(thread, fd, readVectors(thread, at, count)),
  pread64: (thread, fd, at, length, offset) => read(thread, fd, [[at, length]], offset),
  preadv: (thread, fd, at, count, offset) => read(thread, fd, readVectors(thread, at, count), offset),
  preadv2: (thread, fd, at, count, offset, _high, flags) =>
    read(thread, fd, readVectors(thread, at, count), offset === -1 ? null : offset, flags),
  write: (thread, fd, at, length) => write(thread, fd, [[at, length]]),
  writev: (thread, fd, at, count) => write(thread, fd, readVectors(thread, at, count)),
  pwrite64: (thread, fd, at, length, offset) => write(thread, fd, [[at, length]], offset),
  pwritev: (thread, fd, at, count, offset) => write(thread, fd, readVectors(thread, at, count), offset),
  pwritev2: (thread, fd, at, count, offset, _high, flags) =>
    write(thread, fd, readVectors(thread, at, count), offset === -1 ? null : offset, flags),
  lseek(thread, fd, offset, whence) {
    thread.soughtFd = fd;
    return thread.files.getOpened(fd).seek(offset, whence);
  },
};
