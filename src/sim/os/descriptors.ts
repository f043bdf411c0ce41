/** Open file descriptions, and the descriptor table of a process. */

import type { Trail } from './causes.ts';
import { assertionsDevice } from './fs/assertions-device.ts';
import type { Entry } from './fs/entries.ts';
import { unlockAll } from './fs/locks.ts';
import { E, fail, has, O, POLL, type ErrorName } from './posix.ts';
import type { Connection } from './world.ts';

/** A request that a machine works on. */
export interface Serving {
  /** The accepted connection on which it came; null if that is unknown. */
  readonly connection: Connection | null;
  readonly trail: Trail | undefined;
  isAnswered: boolean;
}

/** Its methods never block. They return a negative errno, such as EAGAIN, in place of a result. */
export class OpenFile {
  readonly entry: Entry;
  /** The access mode and the status flags. */
  flags: number;
  /** The target of its link in /proc/self/fd. */
  readonly name: string;
  /** Whether epoll accepts it. */
  readonly isPollable: boolean = true;
  /** Whether it calls `notify` for each event that `poll` gains. Otherwise epoll has to keep asking. */
  readonly notifiesAlways: boolean = false;
  /** The connection, if this is a socket that a listener has accepted. */
  accepted: Connection | null = null;
  /** The request that the data in it belongs to. */
  serving: Serving | null = null;
  /** The time that the loopback needs for what the current call has sent. */
  deliveryUs = 0;
  /** `F_SETOWN` and `F_SETSIG`, and the function that sends this signal while the file has `O_ASYNC`. */
  signalling: { owner: number; signal: number; send(events: number): void } | null = null;
  /** A write has found no room, and none has come since. */
  awaitsRoom = false;
  /** Called at each edge, and with 0 after a change that is none, such as closing. */
  readonly watchers = new Set<(events: number) => void>();
  #references = 0;
  #readEvents = 0;
  #writeEvents = 0;

  constructor(entry: Entry, flags: number, name: string) {
    this.entry = entry;
    this.flags = flags;
    this.name = name;
  }

  get isReadable(): boolean {
    return (this.flags & O.ACCMODE) !== O.WRONLY && !has(this.flags, O.PATH);
  }
  get isWritable(): boolean {
    return (this.flags & O.ACCMODE) !== O.RDONLY && !has(this.flags, O.PATH);
  }
  get isClosed(): boolean {
    return this.#references === 0;
  }
  /** `F_SETFL`. The flags for synchronous writes stay as they were at `open`. */
  setStatus(flags: number): void {
    const settable = O.APPEND | O.NONBLOCK | O.DIRECT | O.NOATIME;
    this.flags = (this.flags & ~settable) | (flags & settable);
  }
  /** The events of `poll` that hold now. */
  poll(): number {
    return POLL.IN | POLL.OUT;
  }
  read(_length: number): Buffer | number {
    return E.EINVAL;
  }
  /** Returns how many bytes it took. It may keep the buffer. */
  write(_bytes: Buffer): number {
    return E.EINVAL;
  }
  seek(_offset: number, _whence: number): number {
    return E.ESPIPE;
  }
  truncate(_size: number): void {
    // Older SDKs truncate the output for their assertions, and stay silent if that fails.
    if (this.name !== assertionsDevice) fail('EINVAL');
  }
  /** `FIONREAD`. */
  readableBytes(): number {
    return fail('ENOTTY');
  }
  /** How long a blocking call waits for these events. */
  timeoutNs(_events: number): number {
    return Infinity;
  }
  /** Called when the last reference is gone. */
  protected close(): void {
    // Most files hold nothing.
  }

  /** Records an edge, for `EPOLLET`. */
  notify(events: number = POLL.IN | POLL.OUT): void {
    if (has(events, POLL.IN)) this.#readEvents++;
    if (has(events, POLL.OUT)) this.#writeEvents++;
    for (const watcher of this.watchers) watcher(events);
    const signalled = this.awaitsRoom ? events : events & ~POLL.OUT;
    if (has(events, POLL.OUT)) this.awaitsRoom = false;
    if (has(this.flags, O.ASYNC) && signalled !== 0) this.signalling?.send(signalled);
  }
  /** Grows with each edge that matters to a waiter for these events. */
  edges(events: number): number {
    const isOnlyOut = has(events, POLL.OUT) && !has(events, POLL.IN);
    return (isOnlyOut ? 0 : this.#readEvents) + (has(events, POLL.OUT) ? this.#writeEvents : 0);
  }
  retain(): this {
    if (this.#references++ === 0) this.entry.opens++;
    return this;
  }
  release(): void {
    if (--this.#references > 0) return;
    this.entry.opens--;
    unlockAll(this.entry, this);
    this.close();
    if (this.watchers.size > 0) this.notify(0);
  }
}

/** The flags that most calls take for a new descriptor. */
export const checkCreationFlags = (flags: number): number =>
  has(flags, ~(O.CLOEXEC | O.NONBLOCK)) ? fail('EINVAL') : flags;

interface Descriptor {
  file: OpenFile;
  closesOnExec: boolean;
}

export class DescriptorTable {
  readonly #all: (Descriptor | undefined)[] = [];
  /** The soft `RLIMIT_NOFILE`. */
  limit = 20_000;
  /** No descriptor below it is free. */
  #firstFree = 0;

  copy(): DescriptorTable {
    const copy = new DescriptorTable();
    copy.limit = this.limit;
    for (const one of this.#all) copy.#all.push(one && { ...one, file: one.file.retain() });
    return copy;
  }
  /** The size of Linux's table, which grows by doubling. */
  get capacity(): number {
    return 2 ** Math.ceil(Math.log2(Math.max(64, this.#all.length)));
  }
  numbers(): readonly number[] {
    return this.#all.flatMap((one, fd) => (one === undefined ? [] : [fd]));
  }
  /** The lowest free descriptor from `least` on. */
  nextFree(least = 0): number {
    while (this.#all[this.#firstFree] !== undefined) this.#firstFree++;
    let fd = Math.max(least, this.#firstFree);
    while (this.#all[fd] !== undefined) fd++;
    return fd < this.limit ? fd : fail('EMFILE');
  }
  /** `flags` may have `O_CLOEXEC` and `O_NONBLOCK`. */
  add(file: OpenFile, flags = 0, least = 0): number {
    const fd = this.nextFree(least);
    this.#all[fd] = { file: file.retain(), closesOnExec: has(flags, O.CLOEXEC) };
    file.flags |= flags & O.NONBLOCK;
    return fd;
  }
  find(fd: number): OpenFile | undefined {
    return this.#all[fd]?.file;
  }
  descriptor(fd: number): Descriptor {
    return this.#all[fd] ?? fail('EBADF');
  }
  get(fd: number): OpenFile {
    return this.descriptor(fd).file;
  }
  /** For the calls that take no descriptor with `O_PATH`. */
  getOpened(fd: number): OpenFile {
    const file = this.get(fd);
    return has(file.flags, O.PATH) ? fail('EBADF') : file;
  }
  /** Fails with `otherwise` if the file is of another class. */
  getAs<Kind>(fd: number, kind: abstract new (...args: never[]) => Kind, otherwise: ErrorName): Kind {
    const file = this.getOpened(fd);
    return file instanceof kind ? file : fail(otherwise);
  }
  close(fd: number): void {
    const file = this.find(fd);
    if (file === undefined) return;
    this.#all[fd] = undefined;
    this.#firstFree = Math.min(this.#firstFree, fd);
    // Closing any descriptor of a file drops the process's POSIX locks on it.
    if (!has(file.flags, O.PATH)) unlockAll(file.entry, this);
    file.release();
  }
  closeAll(): void {
    for (const fd of this.numbers()) this.close(fd);
  }
}

/** A queue of bytes, for pipes and streams. */
export class ByteQueue {
  #chunks: Buffer[] = [];
  length = 0;

  push(bytes: Buffer): void {
    this.#chunks.push(bytes);
    this.length += bytes.length;
  }
  take(most: number, peeks = false): Buffer {
    const first = this.#chunks[0];
    const isEnough = first !== undefined && (first.length >= most || this.#chunks.length === 1);
    if (!isEnough) this.#chunks = [Buffer.concat(this.#chunks)];
    const head = this.#chunks[0] as Buffer;
    const taken = head.length > most ? head.subarray(0, most) : head;
    if (peeks) return taken;
    if (taken.length === head.length) this.#chunks.shift();
    else this.#chunks[0] = head.subarray(most);
    this.length -= taken.length;
    return taken;
  }
}
