/**
 * Skews the wall clock of running processes in any language, by patching their vDSO: the code through which programs
 * read the time without a system call. The monotonic clock, and the clocks of the machine and of other processes, are
 * unaffected. It works on x86-64 only, and needs ptrace permission.
 */

import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readdirSync, readFileSync, readSync, writeSync } from 'node:fs';
import { arch, constants, platform } from 'node:os';

import { attempt, messageOf } from '../core/errors.ts';
import type { Skew } from './faults.ts';
import { writeByPtrace } from './ptrace-write.ts';
import { signalProcess } from './signal-process.ts';
import { skewedClock, type SkewedClock } from './vdso.ts';

export type ProcessClock = ReturnType<typeof processClock>;

/** How often a drifting clock is updated, and how often newly started processes are looked for. */
const driftEveryMs = 20;
const newcomersEveryMs = 100;
/** How often to retry for a process that is in the middle of an exec. */
const startingTries = 1000;
const measuresWithinMs = 3000;

/** One clock for all processes that `pids` lists. `skewMs` measures the first. */
export function processClock(pids: () => readonly number[]) {
  let timer: NodeJS.Timeout | undefined;
  let apply: () => void = () => undefined;
  let isSkewed = false;
  const stop = (): void => {
    clearInterval(timer);
    apply = () => undefined;
    isSkewed = false;
  };
  return {
    /**
     * Applies the skew from `since` (a `Date.now()` value) until another is set, also to processes that start later.
     */
    set({ offsetMs, rate }: Skew, since: number): void {
      stop();
      apply = () => {
        const nowMs = offsetMs + (rate - 1) * (Date.now() - since);
        for (const pid of pids()) unlessGone(pid, () => skewProcess(pid, nowMs));
      };
      isSkewed = offsetMs !== 0 || rate !== 1;
      apply();
      if (!isSkewed) return;
      // Errors are ignored here: a later measurement of the clock reveals them.
      timer = setInterval(() => attempt(apply, undefined), rate === 1 ? newcomersEveryMs : driftEveryMs);
      timer.unref();
    },
    /** The current skew of the first process. */
    skewMs(): number {
      for (const deadline = performance.now() + measuresWithinMs; ;) {
        // On a busy machine, a drifting clock may not have been updated for a while.
        apply();
        const [first] = pids();
        if (first === undefined) return 0;
        const found = unlessGone(first, () => skewOf(first));
        if (found !== undefined || !isSkewed || !isAlive(first) || performance.now() > deadline) return found ?? 0;
        // The process is in an exec, and gets a new vDSO.
        wait(1);
      }
    },
    stop,
  };
}

function unlessGone<T>(pid: number, work: () => T): T | undefined {
  try {
    return work();
  } catch (thrown) {
    if (isAlive(pid)) throw thrown;
    return undefined;
  }
}

/**
 * How many times a process must be seen without memory to count as exiting. During an exec it briefly looks the same.
 */
const endedLooks = 5;

/** An exiting process has no memory mappings. */
function isAlive(pid: number): boolean {
  for (let look = 0; look < endedLooks; look++) {
    if (attempt(() => readFileSync(`/proc/${pid}/maps`, 'utf8'), '') !== '') return true;
  }
  return false;
}

interface Vdso {
  readonly memory: number;
  readonly start: number;
  readonly image: Buffer;
}

/** The line of a process's memory map with its vDSO; undefined during an exec or an exit. */
const vdsoMappingOf = (pid: number): string | undefined =>
  readFileSync(`/proc/${pid}/maps`, 'utf8')
    .split('\n')
    .find((line) => line.endsWith('[vdso]'));

function withVdso<T>(pid: number, work: (vdso: Vdso) => T): T | undefined {
  for (;;) {
    const mapping = vdsoMappingOf(pid);
    if (mapping === undefined) return undefined;
    try {
      return withMemory(pid, mapping, work);
    } catch (thrown) {
      // The process may have exec'd meanwhile, which moves its vDSO.
      if (vdsoMappingOf(pid) === mapping) throw thrown;
    }
  }
}

function rangeOf(mapping: string): readonly [start: number, end: number] {
  const [start = 0, end = 0] = (mapping.split(' ')[0] ?? '').split('-').map((part) => Number.parseInt(part, 16));
  return [start, end];
}

function withMemory<T>(pid: number, mapping: string, work: (vdso: Vdso) => T): T {
  const [start, end] = rangeOf(mapping);
  const memory = openSync(`/proc/${pid}/mem`, 'r+');
  try {
    const image = Buffer.alloc(end - start);
    readSync(memory, image, 0, image.length, start);
    return work({ memory, start, image });
  } finally {
    closeSync(memory);
  }
}

/** Undefined if no skew has been set since the process's last exec. */
const skewOf = (pid: number): number | undefined =>
  withVdso(pid, ({ memory, image }) => {
    const { pointerAt, patches } = skewedClock(image);
    if (patches.length > 0) return undefined;
    const nanoseconds = Buffer.alloc(8);
    if (readSync(memory, nanoseconds, 0, 8, image.readBigInt64LE(pointerAt)) < 8) return undefined;
    return Number(nanoseconds.readBigInt64LE()) / 1e6;
  });

/** Offsets the process's wall clock by `skewMs`. A process that can't be stopped now is left to the next call. */
function skewProcess(pid: number, skewMs: number): void {
  withVdso(pid, (vdso) => {
    const clock = skewedClock(vdso.image);
    const isPatched = clock.patches.length === 0;
    if (!isPatched && skewMs === 0) return;
    const address = isPatched ? Number(vdso.image.readBigInt64LE(clock.pointerAt)) : patchVdso(pid, vdso, clock);
    if (address !== null) writeMemory(vdso.memory, address, int64(Math.round(skewMs * 1e6)));
  });
}

const int64 = (value: number): Buffer => Buffer.from(BigInt64Array.of(BigInt(value)).buffer);

function writeMemory(memory: number, address: number, bytes: Buffer): void {
  const written = writeSync(memory, bytes, 0, bytes.length, address);
  // Nothing is written after an exit or an exec. The next call finds the new memory.
  if (written > 0 && written < bytes.length) throw new Error(`wrote only ${written} of ${bytes.length} bytes`);
}

/** Returns the address of the skew, or null if the process can't be patched now. */
function patchVdso(pid: number, { memory, start, image }: Vdso, clock: SkewedClock): number | null {
  const wasStopped = isStopping(pid);
  try {
    if (!stopOutside(pid, start, start + image.length, wasStopped ? 1 : stopTries)) return null;
    const address = spareWordOf(pid);
    if (address === null) return null;
    // After the code, which has room for it, and before the jumps to that code.
    const patches = clock.patches.toSpliced(1, 0, { at: clock.pointerAt, bytes: int64(address) });
    try {
      for (const { at, bytes } of patches) writeMemory(memory, start + at, bytes);
    } catch (thrown) {
      if ((thrown as NodeJS.ErrnoException).code !== 'EIO') throw thrown;
      if (!writeByPtrace(pid, start, image, patches)) return null;
    }
    return address;
  } finally {
    if (!wasStopped) process.kill(pid, 'SIGCONT');
  }
}

const AT_EXECFN = 31n;

/**
 * The last word of the first stack, which Linux leaves zero after the executable's name. Unlike the vDSO it is writable, so
 * a drifting clock needs no ptrace for each step. Null during an exec.
 */
function spareWordOf(pid: number): number | null {
  const vector = new BigUint64Array(Uint8Array.from(readFileSync(`/proc/${pid}/auxv`)).buffer);
  const name = Number(vector.find((_, i) => i % 2 === 1 && vector[i - 1] === AT_EXECFN));
  const ranges = readFileSync(`/proc/${pid}/maps`, 'utf8').split('\n').map(rangeOf);
  const stack = ranges.find(([start, end]) => start <= name && name < end);
  return stack === undefined ? null : stack[1] - 8;
}

const stopTries = 100;
const stopsWithinMs = 1000;
/** The wait for a process none of whose threads can run: it is frozen, or waits for a disk. */
const blockedWaitMs = 10;

/** Sleeps synchronously, so that nothing else runs in this thread. */
const wait = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

/** Reads a file of each thread that still exists. */
const ofThreads = (pid: number, file: string): readonly string[] =>
  readdirSync(`/proc/${pid}/task`).flatMap((thread) => {
    const directory = `/proc/${pid}/task/${thread}`;
    try {
      return readFileSync(`${directory}/${file}`, 'utf8');
    } catch (thrown) {
      if (!existsSync(directory)) return [];
      throw thrown;
    }
  });

/** The states of the threads that have not exited, as one letter each. */
const threadStates = (pid: number): string =>
  ofThreads(pid, 'status')
    .map((status) => /^State:\s+([^\sZX])/m.exec(status)?.[1] ?? '')
    .join('');

/** Whether the process is stopped, or has a SIGSTOP pending. A SIGCONT would then end its pause. */
function isStopping(pid: number): boolean {
  const pending = /^ShdPnd:\s+(\w+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? '0';
  return (BigInt(`0x${pending}`) >> BigInt(constants.signals.SIGSTOP - 1)) % 2n === 1n || /T/i.test(threadStates(pid));
}

/** Sends SIGSTOP, and returns whether the process can no longer execute its own code. */
function stopProcess(pid: number): boolean {
  signalProcess(pid, 'SIGSTOP');
  for (const began = performance.now(); ;) {
    const states = threadStates(pid);
    // A thread in state D stops as it leaves the kernel, if it is the only one or another has taken the signal.
    if (states === 'D' || /^D*T[TD]*$/i.test(states)) return true;
    if (states === '' || performance.now() - began > (states.includes('R') ? stopsWithinMs : blockedWaitMs))
      return false;
    wait(1);
  }
}

/** Stops the process at a moment when no thread is executing the code to be patched. False if it found no such moment. */
function stopOutside(pid: number, start: number, end: number, tries: number): boolean {
  const isOutside = (call: string): boolean => {
    const counter = Number(call.trim().split(' ').at(-1));
    return counter < start || counter >= end;
  };
  for (let i = 1; stopProcess(pid); i++) {
    if (ofThreads(pid, 'syscall').every(isOutside)) return true;
    if (i === tries) break;
    process.kill(pid, 'SIGCONT');
    // On a busy machine, a thread makes no progress between two signals in quick succession.
    wait(1 + i / 10);
  }
  return false;
}

/** A probe can fail by chance, which would cost a test its clock faults. So a failure is confirmed, and only a success is remembered. */
function probeWith(wrapper: readonly string[]): () => true | string {
  let known: true | string | null = null;
  return () => {
    if (known !== true) known = tryOut(wrapper) === true || tryOut(wrapper);
    return known;
  };
}

/** True if the clocks of processes can be skewed here, else the reason why not. */
export const clockSupport = probeWith([]);

const supportInNamespace = probeWith(['unshare', '-Ur']);

/** The same for the processes of Clew's own user namespace, which Yama lets any process of this user trace. */
export function clockSupportInNamespace(): true | string {
  const support = clockSupport();
  return support === true || process.getuid?.() === 0 ? support : supportInNamespace();
}

function tryOut(wrapper: readonly string[]): true | string {
  if (platform() !== 'linux' || arch() !== 'x64') return 'clocks of servers can be set on Linux and x86-64 only';
  const [program, ...args] = [...wrapper, 'sleep', '60'];
  const child = spawn(program, args, { stdio: 'ignore' }).on('error', () => undefined);
  const { pid } = child;
  try {
    if (pid === undefined) return 'no process can be started';
    for (let i = 0; i < startingTries && readFileSync(`/proc/${pid}/comm`, 'utf8') !== 'sleep\n'; i++) wait(1);
    // The process may still be in its exec.
    for (let i = 0; i < startingTries && skewOf(pid) !== 1000; i++) skewProcess(pid, 1000);
    return skewOf(pid) === 1000 ? true : 'setting the clock of a process had no effect';
  } catch (thrown) {
    return `can't set the clock of a process: ${messageOf(thrown)}`;
  } finally {
    child.kill('SIGKILL');
  }
}
