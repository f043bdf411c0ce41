/** The system calls that create processes and threads, and those for their ids and attributes. */

import { cString, E, fail, has, ints, longs, O, padded, SIG } from './abi.ts';
import { ambientCall, dropFromBoundingSet, isInBoundingSet } from './capabilities.ts';
import { rusageOf } from './exit.ts';
import { Thread, type Blocking, type LinuxProcess, type Syscalls } from './kernel.ts';
import { PidFile } from './pidfd.ts';
import { REG } from './stub.ts';

// prettier-ignore
const CLONE = {
  VM: 0x100, FILES: 0x400, PIDFD: 0x1000, VFORK: 0x4000, PARENT: 0x8000, THREAD: 0x10000, SETTLS: 0x80000,
  PARENT_SETTID: 0x100000, CHILD_CLEARTID: 0x200000, CHILD_SETTID: 0x1000000, NAMESPACES: 0x7e020000,
} as const;
// prettier-ignore
const PR = {
  SET_PDEATHSIG: 1, GET_PDEATHSIG: 2, SET_NAME: 15, GET_NAME: 16, SET_SECCOMP: 22, CAPBSET_READ: 23, CAPBSET_DROP: 24,
  GET_SECUREBITS: 27, SET_CHILD_SUBREAPER: 36, GET_CHILD_SUBREAPER: 37, CAP_AMBIENT: 47,
} as const;
const SECBIT_KEEP_CAPS = 0x10;
/** Settings of `prctl` without an effect here. */
const prctlSettings = [
  { name: 'dumpable', get: 3, set: 4, initial: 1 },
  { name: 'keepcaps', get: 7, set: 8, initial: 0 },
  { name: 'timerslack', get: 30, set: 29, initial: 50_000 },
  { name: 'no_new_privs', get: 39, set: 38, initial: 0 },
  { name: 'thp_disable', get: 42, set: 41, initial: 0 },
] as const;
const ARCH = { SET_FS: 0x1002, GET_FS: 0x1003 } as const;
const RUSAGE = { CHILDREN: -1, THREAD: 1 } as const;

function forkProcess({ kernel, process }: Thread, flags: number): LinuxProcess {
  const { directory, umask, credentials, capabilities, program, actions, limits, pgid, sid, nice, settings, files } =
    process;
  const inherited = { directory, umask, credentials, capabilities, program, limits, pgid, sid, nice, settings };
  const parent = has(flags, CLONE.PARENT) ? process.parent : process;
  return kernel.addProcess(parent, { ...inherited, actions: [...actions], files: files.copy() });
}

function* clone(thread: Thread, flags: number, stack = 0, parentTidAt = 0, childTidAt = 0, tls = 0): Blocking {
  const { kernel } = thread;
  const isThread = has(flags, CLONE.THREAD);
  if (has(flags, CLONE.NAMESPACES) || has(flags, CLONE.FILES) !== isThread) {
    kernel.unsupported('clone with namespaces, or with descriptors that are not those of its process', 'EINVAL');
    return E.EINVAL;
  }
  if (isThread && (has(flags, CLONE.PIDFD) || !has(flags, CLONE.VM))) return E.EINVAL;
  if (has(flags, CLONE.PIDFD)) thread.memory.write(parentTidAt, ints(thread.files.nextFree()));
  const memory = has(flags, CLONE.VM) ? thread.memory : thread.memory.fork(thread.slot);
  const slot = has(flags, CLONE.VM) ? memory.allocateSlot(thread.slot) : thread.slot;
  const process = isThread ? thread.process : forkProcess(thread, flags);
  const child = new Thread(kernel, process, isThread ? kernel.nextPid() : process.pid, memory, slot);
  const { tid } = child;
  if (has(flags, CLONE.PIDFD)) thread.files.add(new PidFile(kernel, process), O.CLOEXEC);
  Object.assign(child, { result: 0, name: thread.name, blocked: thread.blocked });
  if (!has(flags, CLONE.VM) || has(flags, CLONE.VFORK)) child.signalStack = thread.signalStack;
  if (stack !== 0) memory.setRegister(slot, REG.rsp, stack);
  if (has(flags, CLONE.SETTLS)) memory.setRegister(slot, REG.fsBase, tls);
  if (has(flags, CLONE.PARENT_SETTID)) thread.memory.write(parentTidAt, ints(tid));
  if (has(flags, CLONE.CHILD_SETTID)) memory.write(childTidAt, ints(tid));
  if (has(flags, CLONE.CHILD_CLEARTID)) child.clearChildTid = childTidAt;
  if (has(flags, CLONE.VFORK)) {
    let isReleased = false;
    process.onExec.push(() => (isReleased = true));
    yield { isReady: () => isReleased, isUninterruptible: true };
  }
  return tid;
}

/** 0 is the caller. The id of a thread stands for its process. */
export const processOf = ({ kernel, process }: Thread, id: number): LinuxProcess =>
  id === 0
    ? process
    : (kernel.processes.get(id) ?? kernel.threads.find(({ tid }) => tid === id)?.process ?? fail('ESRCH'));

export function remember(process: LinuxProcess, name: string, value: number): 0 {
  process.settings = { ...process.settings, [name]: value };
  return 0;
}

function prctl(thread: Thread, operation: number, argument: number, second: number): number {
  const { kernel, memory, process } = thread;
  const setting = prctlSettings.find(({ get, set }) => operation === get || operation === set);
  if (operation === setting?.get) return process.settings[setting.name] ?? setting.initial;
  if (setting !== undefined) return remember(process, setting.name, argument);
  switch (operation) {
    case PR.SET_PDEATHSIG:
      if (argument < 0 || argument > SIG.RTMAX) return E.EINVAL;
      process.parentDeathSignal = argument;
      return 0;
    case PR.GET_PDEATHSIG:
      return memory.write(argument, ints(process.parentDeathSignal));
    case PR.SET_NAME:
      thread.kernel.runQueue.rename(thread, memory.readString(argument).slice(0, 15));
      return 0;
    case PR.GET_NAME:
      return memory.write(argument, padded(16, cString(thread.name)));
    case PR.SET_CHILD_SUBREAPER:
      process.isSubreaper = argument !== 0;
      return 0;
    case PR.GET_CHILD_SUBREAPER:
      return memory.write(argument, ints(Number(process.isSubreaper)));
    case PR.CAPBSET_READ:
      return Number(isInBoundingSet(process, argument));
    case PR.CAPBSET_DROP:
      return dropFromBoundingSet(thread, argument);
    case PR.CAP_AMBIENT:
      return ambientCall(process, argument, second);
    case PR.GET_SECUREBITS:
      return process.settings['keepcaps'] === 1 ? SECBIT_KEEP_CAPS : 0;
    case PR.SET_SECCOMP:
      return kernel.refuse('seccomp', 'EINVAL');
    default:
      // As on a kernel that was built without the feature.
      return E.EINVAL;
  }
}

export const processCalls: Syscalls = {
  clone,
  fork: (thread) => clone(thread, 0),
  vfork: (thread) => clone(thread, CLONE.VM | CLONE.VFORK),
  getpid: ({ process }) => process.pid,
  getppid: ({ process }) => process.parent?.pid ?? (process.pid === 1 ? 0 : 1),
  gettid: ({ tid }) => tid,
  getpgrp: ({ process }) => process.pgid,
  getpgid: (thread, pid) => processOf(thread, pid).pgid,
  getsid: (thread, pid) => processOf(thread, pid).sid,
  setpgid(thread, pid, pgid) {
    const target = processOf(thread, pid);
    if (pgid < 0) return E.EINVAL;
    if (target !== thread.process && target.parent !== thread.process) return E.ESRCH;
    const group = pgid === 0 ? target.pid : pgid;
    const exists = [...thread.kernel.processes.values()].some((one) => one.pgid === group && one.sid === target.sid);
    if (target.sid === target.pid || (group !== target.pid && !exists)) return E.EPERM;
    target.pgid = group;
    return 0;
  },
  setsid: ({ process }) => (process.pgid === process.pid ? E.EPERM : (process.sid = process.pgid = process.pid)),
  arch_prctl({ memory, slot }, operation, address) {
    if (operation === ARCH.GET_FS) return memory.write(address, longs(memory.register(slot, REG.fsBase)));
    if (operation !== ARCH.SET_FS) return E.EINVAL;
    if (address < 0 || address >= 2 ** 47) return E.EPERM;
    memory.setRegister(slot, REG.fsBase, address);
    return 0;
  },
  prctl,
  getrusage({ memory, process, cpuNs }, who, at) {
    if (who < RUSAGE.CHILDREN || who > RUSAGE.THREAD) return E.EINVAL;
    return memory.write(
      at,
      rusageOf(who === RUSAGE.CHILDREN ? process.childrenCpuNs : who === RUSAGE.THREAD ? cpuNs : process.cpuNs),
    );
  },
  times({ kernel, memory, process }, at) {
    memory.writeOptional(at, longs(Math.floor(process.cpuNs / 1e7), 0, Math.floor(process.childrenCpuNs / 1e7), 0));
    return Math.floor(kernel.nowNs / 1e7);
  },
  personality({ process }, persona) {
    const old = process.settings['personality'] ?? 0;
    if (persona !== -1) remember(process, 'personality', persona);
    return old;
  },
};
