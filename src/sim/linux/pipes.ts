/** Pipes, FIFOs and `eventfd`. */

import { ByteQueue, checkCreationFlags, OpenFile } from '../os/descriptors.ts';
import type { Entry } from '../os/fs/entries.ts';
import { own } from '../os/fs/permissions.ts';
import { E, has, ints, noBytes, O, POLL, S, unsignedLong } from './abi.ts';
import type { Kernel, Syscalls, Thread } from './kernel.ts';

const PIPE_BUF = 4096;
/** `fs.pipe-max-size`. */
const capacityMax = 2 ** 20;

export class Pipe {
  readonly queue = new ByteQueue();
  capacity = 65_536;
  readonly readers = new Set<OpenFile>();
  readonly writers = new Set<OpenFile>();
  /** How often each end was opened. Opening a FIFO waits for the other end. */
  readonly opened = { readers: 0, writers: 0 };

  /** `F_SETPIPE_SZ`. */
  resize(bytes: number): number {
    if (bytes > capacityMax) return bytes > 2 ** 31 ? E.EINVAL : E.EPERM;
    const capacity = 2 ** Math.ceil(Math.log2(Math.max(PIPE_BUF, bytes)));
    if (capacity < this.queue.length) return E.EBUSY;
    for (const writer of this.writers) writer.notify(POLL.OUT);
    return (this.capacity = capacity);
  }
}

const pipes = new WeakMap<Entry, Pipe>();

export class PipeEnd extends OpenFile {
  override readonly notifiesAlways = true;
  readonly pipe: Pipe;

  constructor(entry: Entry, flags: number, name = `pipe:[${entry.id}]`) {
    super(entry, flags, name);
    const known = pipes.get(entry);
    this.pipe = known === undefined || known.readers.size + known.writers.size === 0 ? new Pipe() : known;
    pipes.set(entry, this.pipe);
    const { readers, writers, opened } = this.pipe;
    if (this.isReadable) opened.readers += readers.add(this).size;
    if (this.isWritable) opened.writers += writers.add(this).size;
  }
  override poll(): number {
    const { queue, capacity, readers, writers, opened } = this.pipe;
    const forReader = (queue.length > 0 ? POLL.IN : 0) | (writers.size === 0 && opened.writers > 0 ? POLL.HUP : 0);
    const forWriter = (capacity - queue.length >= PIPE_BUF ? POLL.OUT : 0) | (readers.size === 0 ? POLL.ERR : 0);
    return (this.isReadable ? forReader : 0) | (this.isWritable ? forWriter : 0);
  }
  override read(length: number): Buffer | number {
    const { queue, capacity, writers } = this.pipe;
    if (queue.length === 0) return writers.size === 0 ? noBytes : E.EAGAIN;
    if (capacity - queue.length < PIPE_BUF) for (const writer of writers) writer.notify(POLL.OUT);
    return queue.take(length);
  }
  override write(bytes: Buffer): number {
    const { queue, capacity, readers } = this.pipe;
    if (bytes.length === 0) return 0;
    if (readers.size === 0) return E.EPIPE;
    const count = Math.min(bytes.length, capacity - queue.length);
    // A small write is atomic.
    if (count < Math.min(bytes.length, PIPE_BUF)) return E.EAGAIN;
    queue.push(bytes.subarray(0, count));
    for (const reader of readers) reader.notify(POLL.IN);
    return count;
  }
  override readableBytes(): number {
    return this.pipe.queue.length;
  }
  protected override close(): void {
    const { readers, writers } = this.pipe;
    readers.delete(this);
    writers.delete(this);
    if (readers.size === 0 || writers.size === 0) for (const other of [...readers, ...writers]) other.notify();
  }
}

const EFD_SEMAPHORE = 1;
const countMax = 2n ** 64n - 2n;

export class EventFile extends OpenFile {
  override readonly notifiesAlways = true;
  #count: bigint;
  readonly #isSemaphore: boolean;

  constructor(kernel: Kernel, count: number, flags: number) {
    super(kernel.newInode(0o600), O.RDWR, 'anon_inode:[eventfd]');
    [this.#count, this.#isSemaphore] = [BigInt(count >>> 0), has(flags, EFD_SEMAPHORE)];
  }
  override poll(): number {
    return (this.#count > 0n ? POLL.IN : 0) | (this.#count < countMax ? POLL.OUT : 0);
  }
  override read(length: number): Buffer | number {
    if (length < 8) return E.EINVAL;
    if (this.#count === 0n) return E.EAGAIN;
    const taken = this.#isSemaphore ? 1n : this.#count;
    this.#count -= taken;
    this.notify(POLL.OUT);
    return unsignedLong(taken);
  }
  override write(bytes: Buffer): number {
    if (bytes.length < 8 || bytes.readBigUInt64LE() > countMax) return E.EINVAL;
    if (this.#count + bytes.readBigUInt64LE() > countMax) return E.EAGAIN;
    this.#count += bytes.readBigUInt64LE();
    this.notify(POLL.IN);
    return 8;
  }
}

/** Gives two new files their descriptors, or neither. */
export function addPair({ files, memory }: Thread, pair: readonly OpenFile[], at: number, flags: number): number {
  memory.write(at, ints(files.nextFree(), files.nextFree(files.nextFree() + 1)));
  for (const file of pair) files.add(file, flags);
  return 0;
}

function pipe(thread: Thread, at: number, flags: number): number {
  if (has(flags, O.DIRECT)) thread.kernel.refuse('a pipe with O_DIRECT', 'EINVAL');
  checkCreationFlags(flags);
  const entry = own(thread, thread.kernel.newInode(S.IFIFO | 0o600));
  return addPair(thread, [new PipeEnd(entry, O.RDONLY), new PipeEnd(entry, O.WRONLY)], at, flags);
}

export const pipeCalls: Syscalls = {
  pipe: (thread, at) => pipe(thread, at, 0),
  pipe2: pipe,
  eventfd: ({ kernel, files }, count) => files.add(new EventFile(kernel, count, 0)),
  eventfd2: ({ kernel, files }, count, flags) =>
    files.add(new EventFile(kernel, count, flags), checkCreationFlags(flags & ~EFD_SEMAPHORE)),
};
