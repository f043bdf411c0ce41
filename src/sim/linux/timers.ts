/** Interval timers: `setitimer`, POSIX timers and `timerfd`. */

import { E, fail, has, ints, longs, noBytes, O, POLL, SIG, struct, timespec, timeval } from './abi.ts';
import { checkClock, CLOCK, decodeDeadline, decodeTime, isCpuClock, refuseCpuTimer, TIMER_ABSTIME } from './clocks.ts';
import type { Kernel, LinuxProcess, Syscalls, Thread, Timer } from './kernel.ts';
import { checkCreationFlags, OpenFile } from './open-file.ts';
import { sendSignal, SI } from './signals.ts';

const SIGEV = { NONE: 1, THREAD_ID: 4 } as const;

class IntervalTimer implements Timer {
  dueNs = Infinity;
  intervalNs = 0;
  /** The expirations beyond the first, when it last fired. */
  overruns = 0;
  readonly #kernel: Kernel;
  readonly #clock: number;
  readonly #onExpiry: (count: number) => void;

  constructor(kernel: Kernel, clock: number, onExpiry: (count: number) => void) {
    [this.#kernel, this.#clock, this.#onExpiry] = [kernel, checkClock(clock), onExpiry];
  }
  get remainingNs(): number {
    return this.dueNs === Infinity ? 0 : Math.max(1, this.dueNs - this.#kernel.nowNs);
  }
  arm(dueNs: number, intervalNs = 0): void {
    [this.dueNs, this.intervalNs] = [dueNs, intervalNs];
    if (dueNs === Infinity) this.#kernel.timers.delete(this);
    else this.#kernel.timers.add(this);
  }
  expire(): void {
    const { dueNs, intervalNs } = this;
    this.overruns = intervalNs === 0 ? 0 : Math.floor((this.#kernel.nowNs - dueNs) / intervalNs);
    this.arm(intervalNs === 0 ? Infinity : dueNs + (this.overruns + 1) * intervalNs, intervalNs);
    this.#onExpiry(this.overruns + 1);
  }
  /** `struct itimerspec`, or `struct itimerval` with `timeval`. */
  setting(encode = timespec): Buffer {
    return struct(encode(this.intervalNs), encode(this.remainingNs));
  }
  set(setting: Buffer, flags: number, unitNs = 1): void {
    const [intervalNs, valueNs] = [decodeTime(setting, 0, unitNs), decodeTime(setting, 16, unitNs)];
    const kernel = this.#kernel;
    const dueNs = has(flags, TIMER_ABSTIME) ? decodeDeadline(kernel, this.#clock, setting, 16) : kernel.nowNs + valueNs;
    this.arm(valueNs === 0 ? Infinity : dueNs, intervalNs);
  }
}

function setTimer({ memory }: Thread, timer: IntervalTimer, flags: number, at: number, oldAt: number): number {
  const old = timer.setting();
  timer.set(memory.read(at, 32), flags);
  return memory.writeOptional(oldAt, old);
}

class TimerFile extends OpenFile {
  expirations = 0;
  readonly timer: IntervalTimer;

  constructor(kernel: Kernel, clock: number) {
    super(kernel.newInode(0o600), O.RDWR, 'anon_inode:[timerfd]');
    this.timer = new IntervalTimer(kernel, clock, (count) => {
      this.expirations += count;
      this.notify(POLL.IN);
    });
  }
  override poll(): number {
    return this.expirations > 0 ? POLL.IN : 0;
  }
  override read(length: number): Buffer | number {
    if (length < 8) return E.EINVAL;
    const { expirations } = this;
    this.expirations = 0;
    return expirations === 0 ? E.EAGAIN : longs(expirations);
  }
  protected override close(): void {
    this.timer.arm(Infinity);
  }
}

interface ProcessTimers {
  readonly itimers: readonly IntervalTimer[];
  readonly posix: Map<number, IntervalTimer>;
  nextId: number;
}

const timersByProcess = new WeakMap<LinuxProcess, ProcessTimers>();

function timersOf({ kernel, process }: Thread): ProcessTimers {
  const known = timersByProcess.get(process);
  if (known !== undefined) return known;
  const alarm: IntervalTimer = new IntervalTimer(kernel, CLOCK.MONOTONIC, () => {
    if (process.exitStatus !== null) alarm.arm(Infinity);
    sendSignal(process, { signal: SIG.ALRM, code: SI.KERNEL, fields: noBytes });
  });
  const timers = { itimers: [alarm], posix: new Map<number, IntervalTimer>(), nextId: 0 };
  timersByProcess.set(process, timers);
  return timers;
}

const posixTimer = (thread: Thread, id: number): IntervalTimer => timersOf(thread).posix.get(id) ?? fail('EINVAL');
const timerFile = ({ files }: Thread, fd: number): TimerFile => files.getAs(fd, TimerFile, 'EINVAL');

export const timerCalls: Syscalls = {
  alarm(thread, seconds) {
    const timer = timersOf(thread).itimers[0] as IntervalTimer;
    const { remainingNs } = timer;
    timer.arm(seconds === 0 ? Infinity : thread.kernel.nowNs + (seconds >>> 0) * 1e9);
    return remainingNs === 0 ? 0 : Math.max(1, Math.round(remainingNs / 1e9));
  },
  getitimer(thread, which, at) {
    if (which < 0 || which > 2) return E.EINVAL;
    return thread.memory.write(at, timersOf(thread).itimers[which]?.setting(timeval) ?? longs(0, 0, 0, 0));
  },
  setitimer(thread, which, at, oldAt) {
    if (which < 0 || which > 2) return E.EINVAL;
    const setting = at === 0 ? longs(0, 0, 0, 0) : thread.memory.read(at, 32);
    const timer = timersOf(thread).itimers[which];
    if (timer === undefined && decodeTime(setting, 16, 1000) !== 0) refuseCpuTimer(thread);
    const old = timer?.setting(timeval) ?? longs(0, 0, 0, 0);
    timer?.set(setting, 0, 1000);
    return thread.memory.writeOptional(oldAt, old);
  },
  timer_create(thread, clock, eventAt, idAt) {
    if (isCpuClock(clock)) refuseCpuTimer(thread);
    const { kernel, process, memory } = thread;
    const timers = timersOf(thread);
    const id = timers.nextId++;
    const event = eventAt === 0 ? ints(id, 0, SIG.ALRM, 0, 0) : memory.read(eventAt, 20);
    const [signal, how, tid] = [event.readInt32LE(8), event.readInt32LE(12), event.readInt32LE(16)];
    const target =
      how === SIGEV.THREAD_ID ? (process.threads.find((one) => one.tid === tid) ?? fail('EINVAL')) : undefined;
    if (how !== SIGEV.NONE && (signal < 1 || signal > SIG.RTMAX)) return E.EINVAL;
    const timer: IntervalTimer = new IntervalTimer(kernel, clock, (count) => {
      if (how === SIGEV.NONE) return;
      const queued = (target ?? process).pending.find(
        (one) => one.code === SI.TIMER && one.fields.readInt32LE() === id,
      );
      if (queued === undefined) {
        const fields = struct(ints(id, count - 1), event.subarray(0, 8));
        sendSignal(process, { signal, code: SI.TIMER, fields }, target);
      } else {
        timer.overruns = Math.min(2 ** 31 - 1, queued.fields.readInt32LE(4) + count);
        queued.fields.writeInt32LE(timer.overruns, 4);
      }
    });
    timers.posix.set(id, timer);
    process.onExec.push(() => {
      timer.arm(Infinity);
      timers.posix.delete(id);
    });
    return memory.write(idAt, ints(id));
  },
  timer_settime: (thread, id, flags, at, oldAt) => setTimer(thread, posixTimer(thread, id), flags, at, oldAt),
  timer_gettime: (thread, id, at) => thread.memory.write(at, posixTimer(thread, id).setting()),
  timer_getoverrun: (thread, id) => posixTimer(thread, id).overruns,
  timer_delete(thread, id) {
    posixTimer(thread, id).arm(Infinity);
    timersOf(thread).posix.delete(id);
    return 0;
  },
  timerfd_create: ({ kernel, files }, clock, flags) =>
    isCpuClock(clock) ? E.EINVAL : files.add(new TimerFile(kernel, clock), checkCreationFlags(flags)),
  timerfd_settime(thread, fd, flags, at, oldAt) {
    const file = timerFile(thread, fd);
    file.expirations = 0;
    return setTimer(thread, file.timer, flags, at, oldAt);
  },
  timerfd_gettime: (thread, fd, at) => thread.memory.write(at, timerFile(thread, fd).timer.setting()),
};
