/** Priorities, policies and affinities. They are kept for each process, and have no effect: the seed schedules all threads. */

import { E, fail, hardware, ints, longs, timespec } from './abi.ts';
import type { LinuxProcess, Syscalls, Thread } from './kernel.ts';
import { processOf, remember } from './process-calls.ts';

const SCHED = { OTHER: 0, FIFO: 1, RR: 2, BATCH: 3, IDLE: 5, RESET_ON_FORK: 0x40000000 } as const;
const PRIO = { PROCESS: 0, PGRP: 1, USER: 2 } as const;
const IOPRIO_WHO_PROCESS = 1;
const allProcessors = 2 ** hardware.processors - 1;

function priorityRange(policy: number): readonly [number, number] {
  if (policy === SCHED.FIFO || policy === SCHED.RR) return [1, 99];
  return policy === SCHED.OTHER || policy === SCHED.BATCH || policy === SCHED.IDLE ? [0, 0] : fail('EINVAL');
}

const target = (thread: Thread, pid: number): LinuxProcess => (pid < 0 ? fail('EINVAL') : processOf(thread, pid));
const policyOf = ({ settings }: LinuxProcess): number => settings['policy'] ?? SCHED.OTHER;

function setScheduler(thread: Thread, pid: number, policy: number, at: number): number {
  const process = target(thread, pid);
  const priority = at === 0 ? fail('EINVAL') : thread.memory.readInt(at);
  const [least, most] = priorityRange(policy & ~SCHED.RESET_ON_FORK);
  if (priority < least || priority > most) return E.EINVAL;
  if (priority > 0 && thread.process.credentials.uids[1] !== 0) return E.EPERM;
  remember(process, 'policy', policy);
  return remember(process, 'priority', priority);
}

function prioritized(thread: Thread, which: number, who: number): readonly LinuxProcess[] {
  if (which === PRIO.PROCESS) return [processOf(thread, who)];
  if (which !== PRIO.PGRP && which !== PRIO.USER) fail('EINVAL');
  const idOf = ({ pgid, credentials }: LinuxProcess): number => (which === PRIO.PGRP ? pgid : credentials.uids[0]);
  const all = [...thread.kernel.processes.values()].filter((one) => idOf(one) === (who || idOf(thread.process)));
  return all.length > 0 ? all : fail('ESRCH');
}

const ioTarget = (thread: Thread, which: number, who: number): LinuxProcess =>
  which === IOPRIO_WHO_PROCESS ? processOf(thread, who) : fail('EINVAL');

export const schedulingCalls: Syscalls = {
  getpriority: (thread, which, who) => 20 - Math.min(...prioritized(thread, which, who).map(({ nice }) => nice)),
  setpriority(thread, which, who, nice) {
    for (const process of prioritized(thread, which, who)) process.nice = Math.max(-20, Math.min(19, nice));
    return 0;
  },
  sched_getaffinity(thread, pid, size, at) {
    const mask = processOf(thread, pid).settings[`affinity ${pid || thread.tid}`] ?? allProcessors;
    return size < 8 || size % 8 !== 0 ? E.EINVAL : thread.memory.write(at, longs(mask)) + 8;
  },
  /** Runtimes count their processors by the affinity, so that of one thread must not limit the others. */
  sched_setaffinity(thread, pid, size, at) {
    const mask = (thread.memory.read(at, Math.min(size, 1))[0] ?? 0) & allProcessors;
    return mask === 0 ? E.EINVAL : remember(processOf(thread, pid), `affinity ${pid || thread.tid}`, mask);
  },
  sched_setscheduler: setScheduler,
  sched_getscheduler: (thread, pid) => policyOf(target(thread, pid)),
  sched_setparam: (thread, pid, at) => setScheduler(thread, pid, policyOf(target(thread, pid)), at),
  sched_getparam: (thread, pid, at) => thread.memory.write(at, ints(target(thread, pid).settings['priority'] ?? 0)),
  sched_get_priority_min: (_thread, policy) => priorityRange(policy)[0],
  sched_get_priority_max: (_thread, policy) => priorityRange(policy)[1],
  sched_rr_get_interval(thread, pid, at) {
    target(thread, pid);
    return thread.memory.write(at, timespec(4e6));
  },
  // The scheduler acts on it.
  sched_yield: () => 0,
  getcpu: ({ memory }, cpuAt, nodeAt) => memory.writeOptional(cpuAt, ints(0)) + memory.writeOptional(nodeAt, ints(0)),
  ioprio_set: (thread, which, who, value) => remember(ioTarget(thread, which, who), 'ioprio', value),
  ioprio_get: (thread, which, who) => ioTarget(thread, which, who).settings['ioprio'] ?? 0,
};
