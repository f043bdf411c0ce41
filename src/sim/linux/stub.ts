/**
 * The real process behind one address space. It runs `stub/stub.c`, and only while Clew waits for it. Commands that
 * have no result are queued, and travel with the next one that has. Real system calls are most of the cost of a simulated
 * one, so small writes to its memory are queued too, and a stop brings along the memory that its call is likely to need.
 */

import { aside } from '../os/process.ts';
import { noBytes, padded, setLong } from './abi.ts';
import { commandBytes, commands, RealProcess, accessFailure, reportBytesMax } from './real-process.ts';
import { StartingProcess, type Start } from './warm-start.ts';

const queueBytes = 24_576;
const storeBytesMax = 8192;
const runFlags = { hasResult: 1, isSingleStep: 2 } as const;

/** Why a thread has stopped, besides the numbers of the signals for faults. */
export const stopReasons = {
  runaway: -2,
  trap: 5,
  syscall: 31,
  pollsClock: 100,
  stepped: 101,
  spins: 102,
  outOfMemory: 103,
  singleStep: 104,
} as const;

/** Indices into `gregset_t`. A slot has `fsBase` behind them. */
// prettier-ignore
export const REG = {
  r8: 0, r9: 1, r10: 2, rdi: 8, rsi: 9, rbp: 10, rdx: 12, rax: 13, rsp: 15, rip: 16, eflags: 17, fsBase: 23,
} as const;

/** Where the stub keeps the registers of threads. */
export const slots = { address: 0x6e0000000000, bytes: 16_384, xsaveOffset: 256, max: 16_384 } as const;

/** `struct stop`, and behind it the contents of its windows into the program's memory. */
const report = Buffer.alloc(reportBytesMax);
const reportInts = new Int32Array(report.buffer, report.byteOffset, report.length / 4);
/** In longs. */
const registersIndex = 4;
const windowsIndex = 27;
const answersIndex = 31;
const answerLongs = 4;
/** The most calls that the stub answers between two stops. */
const answersMax = 6;
const stopBytes = 8 * (answersIndex + 1 + answerLongs * answersMax);
/** With more threads, sending their futexes costs more than it saves. */
const futexSlotsMax = 256;
/** `struct run`, without its futexes. */
const runBytes = 48;
/** The end of `struct command`. */
const argumentBytes = 64;
const noArguments: readonly number[] = [];
/** The process whose memory the windows show; null if there are none, or that memory may have changed. */
let windowsOf: RealProcess | StartingProcess | null = null;

const reported = (index: number): number =>
  (reportInts[2 * index + 1] as number) * 2 ** 32 + ((reportInts[2 * index] as number) >>> 0);

/** `set` calls into C++, which costs more than a short loop. */
function copyInto(to: Uint8Array, at: number, bytes: Uint8Array): void {
  if (bytes.length > 160) to.set(bytes, at);
  else for (let i = 0; i < bytes.length; i++) to[at + i] = bytes[i] as number;
}

/** Returns false unless a window has all the bytes. */
function readWindows(address: number, bytes: Uint8Array): boolean {
  for (let index = windowsIndex, at = stopBytes; index < windowsIndex + 4; index += 2) {
    const offset = address - reported(index);
    const length = reported(index + 1);
    if (offset >= 0 && offset + bytes.length <= length) {
      // A view costs more than a short loop.
      if (bytes.length <= 32) for (let i = 0; i < bytes.length; i++) bytes[i] = report[at + offset + i] as number;
      else report.copy(bytes, 0, at + offset, at + offset + bytes.length);
      return true;
    }
    at += length;
  }
  return false;
}

/** The last report of any stub. It is valid until the next command. */
export const lastStop = {
  reason: (): number => reported(0),
  code: (): number => reported(1),
  address: (): number => reported(2),
  nowNs: (): number => reported(3),
  long: (register: number): number => reported(registersIndex + register),
  int: (register: number): number => reportInts[2 * (registersIndex + register)] as number,
  /** How many calls the stub has answered on the way. The kernel still has to make them. */
  answers: (): number => reported(answersIndex),
  /** Field 0 is the number of such a call, and 1 to 3 are its arguments. The others are 0. */
  answered: (call: number, field: number): number => reported(answersIndex + 1 + answerLongs * call + field),
};

export interface RunOptions {
  readonly slot: number;
  /** The result of its system call; null leaves `rax` as it is. */
  readonly result: number | null;
  readonly nowNs: number;
  readonly wallOffsetUs: number;
  /** Stops after this many instructions at the latest; 0 for no limit; -1 goes on counting after a breakpoint. */
  readonly steps: number;
  /** The stub answers `getpid` and `gettid` itself. */
  readonly pid: number;
  readonly tid: number;
  /** It may also answer this many calls whose result is known: waking a futex, and calls on the following descriptors. */
  readonly answers: number;
  /** An epoll descriptor on which nothing is ready, or -1. */
  readonly emptyEpoll: number;
  /** The descriptor of a regular file, for `SEEK_SET`, or -1. */
  readonly seekable: number;
  /** A descriptor whose `read` would fail with EAGAIN, or -1. */
  readonly drained: number;
  /** It stops soon after its private memory exceeds this. */
  readonly memoryBytesMax: number;
}

export interface Root {
  readonly process: RealProcess;
  /** The addresses of `clock_gettime`, `gettimeofday` and `time`. */
  readonly vdso: readonly number[];
  /** The addresses of the stand-in for `pthread_mutex_unlock`, and of its pointer to the real function. */
  readonly unlock: { readonly wrapper: number; readonly target: number };
  /** The size of this processor's floating-point and vector state. */
  readonly xsaveBytes: number;
}

let root: Root | null = null;

export class Stub {
  #process: RealProcess | StartingProcess;
  readonly #queue = Buffer.allocUnsafeSlow(queueBytes);
  readonly #queueView = new DataView(this.#queue.buffer);
  #queued = 0;
  /** The queued writes to its memory. */
  #stores: { readonly address: number; readonly length: number }[] = [];
  /** A queued command may change its mappings. */
  #isRemapping = false;
  /** For each slot, the address of the futex that its thread waits on, as a long. */
  #futexes: Buffer = noBytes;
  /** The real file that it has open for `storeFromFile`. */
  #openPath = '';

  private constructor(process: RealProcess | StartingProcess) {
    this.#process = process;
  }

  /** The empty stub that all others are copies of. It ends with this thread. */
  static root(): Root {
    // In a program's turn, `Atomics.wait` would wait in virtual time.
    return (root ??= aside(() => Stub.#startRoot()));
  }
  static #startRoot(): Root {
    const process = RealProcess.spawn(report);
    const unlock = { wrapper: lastStop.long(REG.r8), target: lastStop.long(REG.r9) };
    return { process, unlock, vdso: [REG.rdi, REG.rsi, REG.rdx].map(lastStop.long), xsaveBytes: process.xsaveBytes() };
  }
  /** A stub without a program. It may skip a `start` that it has seen before. */
  static empty(start?: Start): Stub {
    const process = Stub.root().process.fork();
    return new Stub(start === undefined ? process : new StartingProcess(start, process));
  }

  /** For measuring only. It lags behind during a start that is skipped. */
  get real(): RealProcess {
    return this.#process instanceof StartingProcess ? this.#process.real : this.#process;
  }
  get isStarting(): boolean {
    return this.#process instanceof StartingProcess;
  }
  /** Call it before the process shares memory, since a recording would lack what others write there. */
  finishStart(): void {
    if (this.#process instanceof StartingProcess) this.#process = this.#process.finish();
  }
  fork(): Stub {
    this.flush();
    if (this.#process instanceof RealProcess) return new Stub(this.#process.fork());
    const [parent, child] = this.#process.split();
    this.#process = parent;
    return new Stub(child);
  }
  end(): void {
    this.#process.end();
  }
  /** Runs a thread until it stops. `lastStop` then says why. A debugger's single step ends after one instruction at most. */
  run(options: RunOptions, isSingleStep = false): void {
    const { slot, result, nowNs, wallOffsetUs, steps, pid, tid } = options;
    const { answers, emptyEpoll, seekable, drained, memoryBytesMax } = options;
    if (this.#process instanceof StartingProcess && this.#process.isTooLong) this.finishStart();
    const futexes = this.#futexes;
    const hasFutexes = answers > 0 && futexes.length <= 8 * futexSlotsMax;
    const flags = (result === null ? 0 : runFlags.hasResult) | (isSingleStep ? runFlags.isSingleStep : 0);
    const at = this.#reserve(commands.run, noArguments, runBytes + (hasFutexes ? futexes.length : 0));
    // One by one, since this is the most frequent command, and an array of them costs more than all the rest.
    const argumentsAt = at - argumentBytes;
    this.#setLong(argumentsAt, slot);
    this.#setLong(argumentsAt + 8, flags);
    this.#setLong(argumentsAt + 16, result ?? 0);
    this.#setLong(argumentsAt + 24, nowNs);
    this.#setLong(argumentsAt + 32, wallOffsetUs);
    this.#setLong(argumentsAt + 40, steps);
    this.#setLong(argumentsAt + 48, pid);
    this.#setLong(argumentsAt + 56, tid);
    this.#setLong(at, Math.min(answers, answersMax));
    this.#setLong(at + 8, emptyEpoll);
    this.#setLong(at + 16, seekable);
    this.#setLong(at + 24, drained);
    this.#setLong(at + 32, memoryBytesMax);
    this.#setLong(at + 40, hasFutexes ? futexes.length / 8 : -1);
    if (hasFutexes) copyInto(this.#queue, at + runBytes, futexes);
    this.#send();
  }
  /** Call it when a thread begins to wait on a futex, and with 0 when it leaves the queue. */
  setFutex(slot: number, address: number): void {
    if (8 * slot >= this.#futexes.length) this.#futexes = padded(8 * (slot + 1), this.#futexes);
    setLong(this.#futexes, 8 * slot, address);
  }
  /** Queues a real system call that must not fail. */
  syscall(...numberAndArgs: readonly number[]): void {
    this.#reserve(commands.syscall, numberAndArgs, 0);
    this.#isRemapping = true;
  }
  /** `args`: the address, length, protection, flags and offset for `mmap`, and the flags for `open`. */
  mapFile(path: string, args: readonly number[]): void {
    if (this.#process instanceof StartingProcess) this.#process.dependOn(path);
    this.#enqueue(commands.mapFile, args, Buffer.from(`${path}\0`));
    this.#isRemapping = true;
  }
  flush(): void {
    if (this.#queued === 0) return;
    this.#reserve(commands.flush, [], 0);
    this.#send();
  }

  /** Writes to memory that is certain to be there and writable, and that no other process sees. */
  store(address: number, bytes: Uint8Array): void {
    const { length } = bytes;
    if (length > storeBytesMax) this.mustTransfer('write', address, bytes);
    else {
      this.#enqueue(commands.store, [address], bytes);
      this.#stores.push({ address, length });
    }
  }
  /** Like `store`, for bytes of a real file. The stub reads them itself, so they are neither copied nor recorded. */
  storeFromFile(address: number, path: string, offset: number, length: number): void {
    if (path !== this.#openPath) {
      if (this.#process instanceof StartingProcess) this.#process.dependOn(path);
      this.#enqueue(commands.openFile, [], Buffer.from(`${path}\0`));
      this.#openPath = path;
    }
    this.#reserve(commands.readFile, [address, length, offset], 0);
    this.#stores.push({ address, length });
  }
  /** Returns false if a page is not there, as beyond the end of a mapped file. */
  transfer(direction: 'read' | 'write', address: number, bytes: Uint8Array): boolean {
    const { length } = bytes;
    if (this.#isRemapping || this.#hasStoreWithin(address, length)) this.flush();
    if (direction === 'write') windowsOf = null;
    else if (windowsOf === this.#process && readWindows(address, bytes)) return true;
    return this.#process.transfer(direction, address, bytes);
  }
  /** For memory that is certain to be there. */
  mustTransfer(direction: 'read' | 'write', address: number, bytes: Uint8Array): void {
    if (!this.transfer(direction, address, bytes)) throw accessFailure(direction, address);
  }
  /** Sends the commands of `work` at once. Their reports would otherwise replace `lastStop`. */
  keepingLastStop<Value>(work: () => Value): Value {
    const saved = Buffer.from(report);
    const value = work();
    this.flush();
    saved.copy(report);
    return value;
  }
  #hasStoreWithin(address: number, length: number): boolean {
    for (const store of this.#stores)
      if (store.address < address + length && address < store.address + store.length) return true;
    return false;
  }

  #enqueue(kind: number, args: readonly number[], data: Uint8Array): void {
    copyInto(this.#queue, this.#reserve(kind, args, data.length), data);
  }
  /** Queues a command, and returns where its data belongs. */
  #reserve(kind: number, args: readonly number[], dataBytes: number): number {
    // There is always room left for the flush itself.
    if (kind !== commands.flush && this.#queued + 2 * commandBytes + dataBytes > queueBytes) this.flush();
    const at = this.#queued;
    this.#setLong(at, kind);
    this.#setLong(at + 8, dataBytes);
    if (kind !== commands.run)
      for (let i = 0; i < 8; i++) this.#setLong(at + 16 + 8 * i, i < args.length ? (args[i] as number) : 0);
    this.#queued += commandBytes + dataBytes;
    return at + commandBytes;
  }
  #setLong(at: number, value: number): void {
    this.#queueView.setInt32(at, value | 0, true);
    this.#queueView.setInt32(at + 4, Math.floor(value / 2 ** 32) | 0, true);
  }
  #send(): void {
    const queued = this.#queued;
    this.#queued = 0;
    this.#isRemapping = false;
    if (this.#stores.length > 0) this.#stores = [];
    const length = this.#process.exchange(this.#queue, queued, report);
    const hasWindows =
      length > stopBytes && length === stopBytes + reported(windowsIndex + 1) + reported(windowsIndex + 3);
    windowsOf = hasWindows ? this.#process : null;
  }
}
