/** A real process that runs `stub/stub.c`: the pipes to it, its memory, and the layout of its commands and reports. */

import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, readSync, writeSync } from 'node:fs';
import realProcess from 'node:process';
import { getSystemErrorName } from 'node:util';
import { attempt, messageOf, RunError } from '../../core/errors.ts';
import { optimizeEarly } from '../../core/optimize-early.ts';
import { thread } from '../thread.ts';
import { getLong, longs, padded } from './abi.ts';
import { addon } from './addon.ts';
import { Affinity } from './affinity.ts';
import { stubFile } from './support.ts';

export const commands = {
  run: 1,
  syscall: 2,
  mapFile: 3,
  fork: 4,
  memfd: 5,
  flush: 6,
  store: 7,
  pin: 8,
  openFile: 9,
  readFile: 10,
} as const;
export const commandBytes = 80;
export const reportBytesMax = 4096;
const FAILED = -1;
const SYS_close = 3;

/** All the ways in which Clew affects or observes a real process. */
export interface Channel {
  /** Sends commands, of which only the last has a result. Returns the length of the report. */
  exchange(queue: Uint8Array, length: number, report: Buffer): number;
  /** Returns false if a page is not there, as beyond the end of a mapped file. On some kernels, also if it is protected. */
  transfer(direction: 'read' | 'write', address: number, bytes: Uint8Array): boolean;
  end(): void;
}

/** Errors of the real machine must not look like errors of the program's system call. */
const uncontrolled = (thrown: unknown): RunError =>
  new RunError(`its real process can't be controlled (${messageOf(thrown)})`);

export const accessFailure = (direction: 'read' | 'write', address: number): RunError =>
  uncontrolled(`can't ${direction} its memory at 0x${address.toString(16)}`);

/** `length` is that of the report, or a negative errno. */
function checked(report: Buffer, length: number): number {
  if (length < 0) throw uncontrolled(getSystemErrorName(length));
  if (length === 0) throw new RunError('its real process has died; the machine may be out of memory');
  if (report.readInt32LE() === FAILED)
    throw new RunError(`the real system call ${getLong(report, 16)} has failed with errno ${-getLong(report, 8)}`);
  return length;
}

/** In a report: the reason of the stop, the clock, `rsp` and `rip`. */
const placeOffsets = [0, 24, 152, 160];

/** Whether two reports are of the same moment in a program. */
export const isSamePlace = (a: Uint8Array, b: Uint8Array): boolean =>
  placeOffsets.every((at) => Buffer.compare(a.subarray(at, at + 8), b.subarray(at, at + 8)) === 0);

const command = (kind: number, ...args: readonly number[]): Buffer => padded(commandBytes, longs(kind, 0, ...args));

export class RealProcess implements Channel {
  readonly pid: number;
  readonly #commands: number;
  readonly #stops: number;
  readonly #memory: number;
  readonly #affinity: Affinity;
  /** Null until it is pinned: a copy has the core of its original. */
  #core: number | null = null;
  #isNew = true;

  private constructor(pid: number, commandsFd: number, stopsFd: number, affinity?: Affinity) {
    this.#affinity = affinity ?? new Affinity((tid, core) => this.#request(command(commands.pin, tid, core))[1]);
    this.pid = pid;
    this.#commands = this.#open(`fd/${commandsFd}`, 'w');
    this.#stops = this.#open(`fd/${stopsFd}`, 'r');
    this.#memory = this.#open('mem', 'r+');
  }
  #open(file: string, flags: string): number {
    try {
      return openSync(`/proc/${this.pid}/${file}`, flags);
    } catch (thrown) {
      throw uncontrolled(thrown);
    }
  }

  /** Starts an empty stub, and reads its first stop into `report`. It ends with this thread, and so do its copies. */
  static spawn(report: Buffer): RealProcess {
    // That pays from a thread's second run on. Later would be too late: a function keeps the threshold that it began with.
    if (thread.isForRuns) optimizeEarly();
    const child = spawn(stubFile(), [String(realProcess.pid)], { stdio: 'ignore', env: {} });
    child.on('error', () => undefined).unref();
    const { pid } = child;
    if (pid === undefined) throw new RunError(`${stubFile()} can't be started: make sure that it is executable`);
    const sleeper = new Int32Array(new SharedArrayBuffer(4));
    for (let ms = 0; ms < 60_000 && !existsSync(`/proc/${pid}/fd/6`); ms++) Atomics.wait(sleeper, 0, 0, 1);
    const process = new RealProcess(pid, 4, 5);
    process.#receive(report);
    return process;
  }
  fork(): RealProcess {
    return new RealProcess(...this.#request(command(commands.fork)), this.#affinity);
  }
  /** The process exits when its pipe is closed. Until its first command, it holds that pipe open itself. */
  end(): void {
    thread.programsCpuMs += this.cpuMs();
    if (this.#isNew) attempt(() => void this.#request(command(commands.flush)), undefined);
    for (const fd of [this.#commands, this.#stops, this.#memory]) closeSync(fd);
    attempt(() => this.#affinity.release(), undefined);
  }
  cpuMs(): number {
    // The first field is the time on a processor, in ns.
    return attempt(() => parseInt(readFileSync(`/proc/${this.pid}/schedstat`, 'latin1')), 0) / 1e6;
  }
  /** Its resident memory, without the pages of files. */
  privateBytes(): number {
    return this.#bytesIn('status', /^RssAnon:\s*(\d+)/m);
  }
  /** The same, but a page that forks still share is divided among them. */
  proportionalBytes(): number {
    return this.#bytesIn('smaps_rollup', /^Pss_Anon:\s*(\d+)/m);
  }
  #bytesIn(file: string, kilobytes: RegExp): number {
    const text = attempt(() => readFileSync(`/proc/${this.pid}/${file}`, 'latin1'), '');
    return 1024 * Number(kilobytes.exec(text)?.[1] ?? 0);
  }
  /** The size of this processor's floating-point and vector state. */
  xsaveBytes(): number {
    return this.#request(command(commands.flush))[1];
  }
  /** Makes a real file in memory, and returns Clew's descriptor for it. Node.js has no `memfd_create`. */
  createMemoryFile(): number {
    const [, fd] = this.#request(command(commands.memfd));
    const own = this.#open(`fd/${fd}`, 'r+');
    this.#request(Buffer.concat([command(commands.syscall, SYS_close, fd), command(commands.flush)]));
    return own;
  }

  exchange(queue: Uint8Array, length: number, report: Buffer): number {
    const core = this.#affinity.next();
    if (core !== this.#core) this.#core = this.#affinity.pin(this.pid, core);
    return this.#exchange(queue, length, report);
  }
  #exchange(queue: Uint8Array, length: number, report: Buffer): number {
    this.#isNew = false;
    const received = addon()?.exchange(this.#commands, this.#stops, length, queue, report);
    if (received !== undefined) return checked(report, received);
    try {
      writeSync(this.#commands, queue, 0, length);
    } catch (thrown) {
      throw uncontrolled(thrown);
    }
    return this.#receive(report);
  }
  transfer(direction: 'read' | 'write', address: number, bytes: Uint8Array): boolean {
    const { length } = bytes;
    try {
      if (direction === 'write') return writeSync(this.#memory, bytes, 0, length, address) === length;
      return (
        (addon()?.readAt(this.#memory, address, bytes) ?? readSync(this.#memory, bytes, 0, length, address)) === length
      );
    } catch {
      return false;
    }
  }

  /** Returns the first three fields of the report. */
  #request(queue: Buffer): [number, number, number] {
    const report = Buffer.allocUnsafe(reportBytesMax);
    this.#exchange(queue, queue.length, report);
    return [getLong(report), getLong(report, 8), getLong(report, 16)];
  }
  #receive(report: Buffer): number {
    let length: number;
    try {
      length = readSync(this.#stops, report, 0, report.length, null);
    } catch (thrown) {
      throw uncontrolled(thrown);
    }
    return checked(report, length);
  }
}
