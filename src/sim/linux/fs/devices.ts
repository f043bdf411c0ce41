/** Character devices, and the standard streams of a program that Clew starts. */

import { StringDecoder } from 'node:string_decoder';
import type { Entry } from '../../os/fs/entries.ts';
import { writeAssertions } from '../../os/fs/assertions-device.ts';
import { E, noBytes, O, POLL, S } from '../abi.ts';
import type { Kernel, LinuxProcess } from '../kernel.ts';
import { ByteQueue, OpenFile } from '../../os/descriptors.ts';
import { deviceNumbers } from './inodes.ts';

interface Driver {
  /** Under the major number 1. */
  readonly minor: number;
  readonly read: (kernel: Kernel, length: number, opener?: LinuxProcess) => Buffer;
  readonly write?: (kernel: Kernel, bytes: Buffer) => number;
}

const zeros: Driver['read'] = (_kernel, length) => Buffer.alloc(length);
const random: Driver['read'] = (kernel, length, opener) => kernel.randomBytes(length, opener);

/** By their names in /dev. */
export const drivers = {
  null: { minor: 3, read: () => noBytes },
  zero: { minor: 5, read: zeros },
  full: { minor: 7, read: zeros, write: () => E.ENOSPC },
  random: { minor: 8, read: random },
  urandom: { minor: 9, read: random },
  'clew-assertions': {
    minor: 255,
    read: () => noBytes,
    write({ owner }, bytes) {
      writeAssertions(owner, bytes);
      return bytes.length;
    },
  },
} as const satisfies Readonly<Record<string, Driver>>;

const numberOf = (name: keyof typeof drivers): number => 0x100 + drivers[name].minor;

export const isAssertionsDevice = (entry: Entry): boolean => deviceNumbers.get(entry) === numberOf('clew-assertions');

export function asDevice(entry: Entry, name: keyof typeof drivers): Entry {
  deviceNumbers.set(entry, numberOf(name));
  return entry;
}

const readBytesMax = 2 ** 25;

export class Device extends OpenFile {
  override readonly isPollable = false;
  readonly #kernel: Kernel;
  readonly #driver: Driver;
  readonly #opener: LinuxProcess | undefined;

  constructor(
    kernel: Kernel,
    name: keyof typeof drivers,
    flags: number,
    entry = asDevice(kernel.newInode(S.IFCHR | 0o666), name),
    opener?: LinuxProcess,
  ) {
    super(entry, flags, `/dev/${name}`);
    this.#kernel = kernel;
    this.#driver = drivers[name];
    this.#opener = opener;
  }
  override read(length: number): Buffer {
    return this.#driver.read(this.#kernel, Math.min(length, readBytesMax), this.#opener);
  }
  override write(bytes: Buffer): number {
    return this.#driver.write?.(this.#kernel, bytes) ?? bytes.length;
  }
  override seek(): number {
    return 0;
  }
}

/** A pipe that Clew writes to, and never closes. */
export class InputPipe extends OpenFile {
  readonly #queue = new ByteQueue();

  constructor(kernel: Kernel) {
    const entry = kernel.newInode(S.IFIFO | 0o600);
    super(entry, O.RDONLY, `pipe:[${entry.id}]`);
  }
  push(bytes: Buffer): void {
    this.#queue.push(bytes);
    this.notify(POLL.IN);
  }
  override poll(): number {
    return this.#queue.length > 0 ? POLL.IN : 0;
  }
  override readableBytes(): number {
    return this.#queue.length;
  }
  override read(length: number): Buffer | number {
    return this.#queue.length === 0 ? E.EAGAIN : this.#queue.take(length);
  }
}

/** A pipe whose lines go to the node's log. */
export class LogPipe extends OpenFile {
  readonly #onLine: (line: string) => void;
  readonly #decoder = new StringDecoder();
  #partial = '';

  constructor(kernel: Kernel, onLine: (line: string) => void) {
    const entry = kernel.newInode(S.IFIFO | 0o600);
    super(entry, O.WRONLY, `pipe:[${entry.id}]`);
    this.#onLine = onLine;
  }
  override poll(): number {
    return POLL.OUT;
  }
  override write(bytes: Buffer): number {
    const lines = (this.#partial + this.#decoder.write(bytes)).split('\n');
    this.#partial = lines.pop() as string;
    for (const line of lines) this.#onLine(line);
    return bytes.length;
  }
  protected override close(): void {
    if (this.#partial !== '') this.#onLine(this.#partial);
  }
}
