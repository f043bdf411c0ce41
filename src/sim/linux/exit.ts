/** The end of threads and processes, and waiting for children. */

import { E, ERESTARTSYS, fail, has, ints, padded, SIG, timeval } from './abi.ts';
import { stopBeforeExit } from './debug/debuggee.ts';
import { releaseFutexes } from './futex.ts';
import type { Blocking, Kernel, LinuxProcess, Syscalls, Thread } from './kernel.ts';
import { PidFile } from './pidfd.ts';
import { childInfo, continuedStatus, handlerOf, SA, sendSignal, sentBy, SIG_IGN, siginfoOf } from './signals.ts';
import { recordCrashStack } from './sites/crash-stack.ts';

const W = { NOHANG: 1, STOPPED: 2, EXITED: 4, CONTINUED: 8, NOWAIT: 0x1000000, THREADS: 0xe0000000 } as const;

const P = { ALL: 0, PID: 1, PIDFD: 3 } as const;

export const rusageOf = (cpuNs: number): Buffer => padded(144, timeval(cpuNs));

/** Removes a thread without touching its memory. */
export function removeThread(thread: Thread): void {
  const { kernel, process, memory, slot, call } = thread;
  thread.isAlive = false;
  [thread.call, thread.wait] = [null, null];
  call?.return(0);
  for (const threads of [kernel.threads, process.threads]) threads.splice(threads.indexOf(thread), 1);
  kernel.runQueue.remove(thread);
  memory.freeSlot(slot);
}

export function exitThread(thread: Thread): void {
  releaseFutexes(thread);
  removeThread(thread);
}

/** `status` is as for `wait4`. */
export function exitProcess(kernel: Kernel, process: LinuxProcess, status: number): void {
  const { files } = process;
  if (status !== 0) recordCrashStack(process);
  stopBeforeExit(kernel, process, status);
  for (const thread of [...process.threads]) exitThread(thread);
  for (const fd of files.numbers()) files.close(fd);
  for (const action of process.onExec.splice(0)) action();
  process.exitStatus = status;
  let reaper = process.parent;
  while (reaper !== null && !reaper.isSubreaper) reaper = reaper.parent;
  // Only a container has a process 1.
  if (process.pid !== 1) reaper ??= kernel.processes.get(1) ?? null;
  for (const child of kernel.processes.values()) {
    if (child.parent !== process) continue;
    child.parent = reaper;
    if (child.exitStatus !== null) notifyParent(kernel, child, child.exitStatus);
    else sendSignal(child, sentBy(process, child.parentDeathSignal));
  }
  notifyParent(kernel, process, status);
  process.onExit?.(status);
}

function notifyParent(kernel: Kernel, process: LinuxProcess, status: number): void {
  const { parent } = process;
  const isIgnored = parent === null || handlerOf(parent, SIG.CHLD) === SIG_IGN;
  if (isIgnored || has(parent.actions[SIG.CHLD]?.flags ?? 0, SA.NOCLDWAIT)) kernel.processes.delete(process.pid);
  if (!isIgnored) sendSignal(parent, childInfo(process, status));
}

/** The change of state that these options wait for; null if the child has none. */
function statusFor({ exitStatus, jobStatus }: LinuxProcess, options: number): number | null {
  if (exitStatus !== null) return has(options, W.EXITED) ? exitStatus : null;
  return has(options, jobStatus === continuedStatus ? W.CONTINUED : W.STOPPED) ? jobStatus : null;
}

/** `pid` is as for `wait4`. Returns the child and its status, 0 for `WNOHANG`, or an error. */
function* waitForChild(
  { kernel, process }: Thread,
  pid: number,
  options: number,
): Blocking<readonly [LinuxProcess, number] | number> {
  const group = pid === 0 ? process.pgid : -pid;
  const matches = (child: LinuxProcess): boolean =>
    child.parent === process && (pid === -1 || (pid > 0 ? child.pid === pid : child.pgid === group));
  const children = (): readonly LinuxProcess[] => [...kernel.processes.values()].filter(matches);
  const hasChanged = (child: LinuxProcess): boolean => statusFor(child, options) !== null;
  const isReady = (): boolean => children().length === 0 || children().some(hasChanged);
  if (!isReady()) {
    if (has(options, W.NOHANG)) return 0;
    if ((yield { isReady }) === 'signal') return ERESTARTSYS;
  }
  const child = children().find(hasChanged);
  if (child === undefined) return E.ECHILD;
  const status = statusFor(child, options) as number;
  if (!has(options, W.NOWAIT)) {
    child.jobStatus = null;
    if (child.exitStatus !== null) {
      kernel.processes.delete(child.pid);
      process.childrenCpuNs += child.cpuNs + child.childrenCpuNs;
    }
  }
  return [child, status];
}

export const exitCalls: Syscalls = {
  exit(thread, code) {
    if (thread.process.threads.length > 1) exitThread(thread);
    else exitProcess(thread.kernel, thread.process, (code & 0xff) << 8);
    return null;
  },
  exit_group({ kernel, process }, code) {
    exitProcess(kernel, process, (code & 0xff) << 8);
    return null;
  },
  *wait4(thread, pid, statusAt, options, usageAt) {
    if (has(options, ~(W.NOHANG | W.STOPPED | W.CONTINUED | W.THREADS))) return E.EINVAL;
    const found = yield* waitForChild(thread, pid, options | W.EXITED);
    if (typeof found === 'number') return found;
    const [child, status] = found;
    thread.memory.writeOptional(statusAt, ints(status));
    thread.memory.writeOptional(usageAt, rusageOf(child.cpuNs));
    return child.pid;
  },
  *waitid(thread, idType, id, infoAt, options, usageAt) {
    if (!has(options, W.EXITED | W.STOPPED | W.CONTINUED)) return E.EINVAL;
    const pidOf = (fd: number): number => thread.files.getAs(fd, PidFile, 'EBADF').process.pid;
    const pid = idType === P.PIDFD ? pidOf(id) : ([-1, id, -id][idType] ?? fail('EINVAL'));
    if (idType !== P.ALL && (id < 0 || (idType === P.PID && id === 0))) return E.EINVAL;
    const found = yield* waitForChild(thread, pid, options);
    if (typeof found === 'number') return found < 0 ? found : thread.memory.writeOptional(infoAt, Buffer.alloc(28));
    thread.memory.writeOptional(usageAt, rusageOf(found[0].cpuNs));
    return thread.memory.writeOptional(infoAt, siginfoOf(childInfo(...found)).subarray(0, 28));
  },
};
