/** System V semaphores. They end with the machine's last program, and have no permissions. */

import { E, fail, has, ints, longs, padded, shorts } from './abi.ts';
import { deadlineAfter } from './clocks.ts';
import type { Blocking, Kernel, LinuxProcess, Syscalls, Thread } from './kernel.ts';
import { IPC } from './memory-calls.ts';

const SEM = { GETPID: 11, GETVAL: 12, GETALL: 13, SETVAL: 16, SETALL: 17, UNDO: 0x1000 } as const;
const IPC_NOWAIT = 0o4000;
/** `SEMVMX`, `SEMMSL` and `SEMOPM`. */
const [valueMax, countMax, operationsMax] = [32_767, 32_000, 500];

interface Semaphore {
  value: number;
  lastPid: number;
  /** What `SEM_UNDO` adds to the value when each process exits. */
  readonly adjustments: Map<LinuxProcess, number>;
}

class Sets extends Map<number, { readonly key: number; readonly semaphores: readonly Semaphore[] }> {
  nextId = 1;
  constructor(_kernel: Kernel) {
    super();
  }
}

/** It applies the adjustments of processes that have exited. */
function valueOf(semaphore: Semaphore): number {
  for (const [process, adjustment] of semaphore.adjustments) {
    if (process.exitStatus === null) continue;
    semaphore.value = Math.max(0, Math.min(valueMax, semaphore.value + adjustment));
    semaphore.adjustments.delete(process);
  }
  return semaphore.value;
}

function* semop(thread: Thread, id: number, at: number, count: number, timeoutAt = 0): Blocking {
  const { kernel, memory, process } = thread;
  if (count < 1 || count > operationsMax) return count < 1 ? E.EINVAL : E.E2BIG;
  const [sets, bytes] = [kernel.subsystem(Sets), memory.read(at, 6 * count)];
  const { semaphores } = sets.get(id) ?? fail('EINVAL');
  const operations = Array.from({ length: count }, (_, i) => ({
    semaphore: semaphores[bytes.readUInt16LE(6 * i)] ?? fail('EFBIG'),
    change: bytes.readInt16LE(6 * i + 2),
    flags: bytes.readUInt16LE(6 * i + 4),
  }));
  /** The first operation that can't be done yet. */
  const obstacle = () => {
    const values = new Map<Semaphore, number>();
    return operations.find(({ semaphore, change }) => {
      const value = (values.get(semaphore) ?? valueOf(semaphore)) + change;
      values.set(semaphore, value);
      return change === 0 ? value !== 0 : value < 0;
    });
  };
  const blocked = obstacle();
  if (blocked !== undefined) {
    if (has(blocked.flags, IPC_NOWAIT)) return E.EAGAIN;
    const isReady = (): boolean => !sets.has(id) || obstacle() === undefined;
    const wakeup = yield { isReady, deadlineNs: deadlineAfter(thread, timeoutAt) };
    if (wakeup !== 'ready') return wakeup === 'timeout' ? E.EAGAIN : E.EINTR;
    if (!sets.has(id)) return E.EIDRM;
  }
  if (operations.some(({ semaphore, change }) => semaphore.value + change > valueMax)) return E.ERANGE;
  for (const { semaphore, change, flags } of operations) {
    [semaphore.value, semaphore.lastPid] = [semaphore.value + change, process.pid];
    if (has(flags, SEM.UNDO)) semaphore.adjustments.set(process, (semaphore.adjustments.get(process) ?? 0) - change);
  }
  return 0;
}

function setValue({ process }: Thread, semaphore: Semaphore, value: number): number {
  if (value < 0 || value > valueMax) fail('ERANGE');
  [semaphore.value, semaphore.lastPid] = [value, process.pid];
  semaphore.adjustments.clear();
  return 0;
}

export const semaphoreCalls: Syscalls = {
  semget({ kernel }, key, count, flags) {
    const sets = kernel.subsystem(Sets);
    if (count < 0 || count > countMax) return E.EINVAL;
    const [id, known] = [...sets].find(([, set]) => key !== IPC.PRIVATE && set.key === key) ?? [];
    if (id !== undefined) {
      if (has(flags, IPC.CREAT) && has(flags, IPC.EXCL)) return E.EEXIST;
      return count > (known?.semaphores.length ?? 0) ? E.EINVAL : id;
    }
    if (key !== IPC.PRIVATE && !has(flags, IPC.CREAT)) return E.ENOENT;
    if (count === 0) return E.EINVAL;
    const semaphores = Array.from({ length: count }, (): Semaphore => ({
      value: 0,
      lastPid: 0,
      adjustments: new Map(),
    }));
    sets.set(sets.nextId, { key, semaphores });
    return sets.nextId++;
  },
  semop: (thread, id, at, count) => semop(thread, id, at, count),
  semtimedop: (thread, id, at, count, timeoutAt) => semop(thread, id, at, count, timeoutAt),
  semctl(thread, id, index, command, argument) {
    const { kernel, memory, process } = thread;
    const { key, semaphores } = kernel.subsystem(Sets).get(id) ?? fail('EINVAL');
    const one = (): Semaphore => semaphores[index] ?? fail('EINVAL');
    const [uid, gid] = [process.credentials.uids[1], process.credentials.gids[1]];
    switch (command) {
      case IPC.RMID:
        kernel.subsystem(Sets).delete(id);
        return 0;
      case IPC.SET:
        return 0;
      case IPC.STAT: {
        const usedS = semaphores.some(({ lastPid }) => lastPid !== 0) ? Math.floor(kernel.host.wallMs() / 1000) : 0;
        const permissions = padded(48, ints(key, uid, gid, uid, gid, 0o600));
        return memory.write(argument, padded(104, permissions, longs(usedS, 0, 0, 0, semaphores.length)));
      }
      case SEM.GETPID:
        return one().lastPid;
      case SEM.GETVAL:
        return valueOf(one());
      case SEM.GETALL:
        return memory.write(argument, shorts(...semaphores.map(valueOf)));
      case SEM.SETVAL:
        return setValue(thread, one(), argument | 0);
      case SEM.SETALL: {
        const bytes = memory.read(argument, 2 * semaphores.length);
        for (const [i, semaphore] of semaphores.entries()) setValue(thread, semaphore, bytes.readUInt16LE(2 * i));
        return 0;
      }
      default:
        return kernel.refuse(`the semctl command ${command}`, 'EINVAL');
    }
  },
};
