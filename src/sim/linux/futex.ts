/** Futexes, with priority-inheriting and robust ones. Threads have no priorities, so inheritance changes nothing. */

import { E, ERESTARTSYS, fail, has, ints, longs, resultOf } from './abi.ts';
import type { AddressSpace } from './address-space.ts';
import { absoluteWait, CLOCK, deadlineAfter, type Timeout } from './clocks.ts';
import type { Blocking, Syscalls, Thread } from './kernel.ts';
import { MemoryFile } from './fs/memory-file.ts';

// prettier-ignore
const FUTEX = {
  WAIT: 0, WAKE: 1, REQUEUE: 3, CMP_REQUEUE: 4, WAKE_OP: 5, LOCK_PI: 6, UNLOCK_PI: 7, TRYLOCK_PI: 8, WAIT_BITSET: 9,
  WAKE_BITSET: 10, LOCK_PI2: 13, PRIVATE: 128, CLOCK_REALTIME: 256,
} as const;
const [FUTEX_WAITERS, FUTEX_OWNER_DIED, FUTEX_TID_MASK] = [1 << 31, 1 << 30, (1 << 30) - 1];
const anyBit = -1;

/** A futex in shared memory is identified by its file and offset, any other by its address space and address. */
interface Key {
  readonly memory: object;
  readonly offset: number;
}

interface Waiter {
  readonly thread: Thread;
  key: Key;
  readonly bitset: number;
}

const buckets = 251;

/** A hash table of wait queues, each in the order of arrival. */
class Waiters {
  readonly #queues = Array.from({ length: buckets }, (): Waiter[] => []);

  /** It may have waiters for other keys too. */
  queueOf({ offset }: Key): Waiter[] {
    return this.#queues[(offset >>> 2) % buckets] as Waiter[];
  }
  add(waiter: Waiter, address: number): void {
    this.queueOf(waiter.key).push(waiter);
    waiter.thread.memory.stub.setFutex(waiter.thread.slot, address);
  }
  remove(waiter: Waiter): void {
    const queue = this.queueOf(waiter.key);
    const index = queue.indexOf(waiter);
    if (index >= 0) {
      for (let i = index + 1; i < queue.length; i++) queue[i - 1] = queue[i] as Waiter;
      queue.pop();
    }
    waiter.thread.memory.stub.setFutex(waiter.thread.slot, 0);
  }
}

function keyOf(memory: AddressSpace, address: number): Key {
  if (address % 4 !== 0) fail('EINVAL');
  const mapping = memory.mappingAt(address);
  if (mapping?.isShared !== true || mapping.file === null) return { memory, offset: address };
  return { memory: mapping.file, offset: mapping.offset + address - mapping.start };
}

function waitersAt({ kernel, memory }: Thread, address: number, bitset = anyBit): readonly Waiter[] {
  const wanted = keyOf(memory, address);
  return kernel
    .subsystem(Waiters)
    .queueOf(wanted)
    .filter((one) => one.key.offset === wanted.offset && one.key.memory === wanted.memory && has(one.bitset, bitset));
}

function wake(thread: Thread, address: number, count: number, bitset = anyBit): number {
  const { kernel } = thread;
  let woken = 0;
  for (const waiter of waitersAt(thread, address, bitset)) {
    kernel.subsystem(Waiters).remove(waiter);
    kernel.runQueue.wake(waiter.thread);
    if (++woken >= count) break;
  }
  return woken;
}

function* wait(thread: Thread, address: number, bitset: number, timeout: Timeout): Blocking {
  const waiters = thread.kernel.subsystem(Waiters);
  const waiter = { thread, key: keyOf(thread.memory, address), bitset };
  if (waiter.key.memory instanceof MemoryFile && waiter.key.memory.machines.size > 1)
    thread.kernel.owner.world.refuse('a futex in a file that several containers have mapped', 'which is not simulated');
  waiters.add(waiter, address);
  try {
    const wakeup = yield timeout;
    if (wakeup === 'signal') return timeout.deadlineNs === Infinity ? ERESTARTSYS : E.EINTR;
    return wakeup === 'ready' ? 0 : E.ETIMEDOUT;
  } finally {
    waiters.remove(waiter);
  }
}

function requeue(thread: Thread, address: number, wakes: number, moves: number, target: number): number {
  if (wakes < 0 || moves < 0) return E.EINVAL;
  const woken = wakes === 0 ? 0 : wake(thread, address, wakes);
  const moved = waitersAt(thread, address).slice(0, moves);
  const waiters = thread.kernel.subsystem(Waiters);
  const key = keyOf(thread.memory, target);
  for (const waiter of moved) {
    waiters.remove(waiter);
    waiter.key = key;
    waiters.add(waiter, target);
  }
  return woken + moved.length;
}

/** Changes the word as `FUTEX_WAKE_OP` encodes it, and returns the result of the comparison with its old value. */
function applyOperation({ memory }: Thread, address: number, encoded: number): boolean {
  const [given, other] = [(encoded << 8) >> 20, (encoded << 20) >> 20];
  const operand = encoded < 0 ? 1 << given : given;
  const old = memory.readInt(address);
  const values = [operand, old + operand, old | operand, old & ~operand, old ^ operand];
  memory.write(address, ints(values[(encoded >> 28) & 7] ?? fail('ENOSYS')));
  const outcomes = [old === other, old !== other, old < other, old <= other, old > other, old >= other];
  return outcomes[(encoded >> 24) & 15] ?? fail('ENOSYS');
}

function* lockPi(thread: Thread, address: number, timeout: Timeout | null): Blocking {
  const { memory, tid } = thread;
  for (;;) {
    const word = memory.readInt(address);
    const owner = word & FUTEX_TID_MASK;
    if (owner === tid) return E.EDEADLK;
    const others = waitersAt(thread, address).length > 0 ? FUTEX_WAITERS : 0;
    if (owner === 0) return memory.write(address, ints(tid | others | (word & FUTEX_OWNER_DIED)));
    if (timeout === null) return E.EAGAIN;
    memory.write(address, ints(word | FUTEX_WAITERS));
    const result = yield* wait(thread, address, anyBit, timeout);
    if ((memory.readInt(address) & FUTEX_TID_MASK) === tid) return 0;
    if (result !== 0) return result;
  }
}

/** Hands the lock to the first waiter. */
function unlockPi(thread: Thread, address: number): number {
  const { memory, tid } = thread;
  if ((memory.readInt(address) & FUTEX_TID_MASK) !== tid) return E.EPERM;
  const [next] = waitersAt(thread, address);
  wake(thread, address, 1);
  return memory.write(address, ints(next === undefined ? 0 : next.thread.tid | FUTEX_WAITERS));
}

const [robustListMax, robustHeadBytes] = [2048, 24];

/** When a thread ends: marks the robust mutexes that it holds, and wakes the thread that joins it. */
export function releaseFutexes(thread: Thread): void {
  const { memory, tid, robustList, clearChildTid } = thread;
  [thread.robustList, thread.clearChildTid] = [0, 0];
  const release = (entry: number): void => {
    const address = entry + memory.readLong(robustList + 8);
    const word = memory.readInt(address);
    if ((word & FUTEX_TID_MASK) !== tid) return;
    memory.write(address, ints((word & FUTEX_WAITERS) | FUTEX_OWNER_DIED));
    wake(thread, address, 1);
  };
  // The lowest bit of a link marks a priority-inheriting mutex.
  const linkAt = (address: number): number => Math.floor(memory.readLong(address) / 2) * 2;
  try {
    if (robustList !== 0) {
      for (let i = 0, at = linkAt(robustList); at !== robustList && i < robustListMax; i++, at = linkAt(at))
        release(at);
      if (linkAt(robustList + 16) !== 0) release(linkAt(robustList + 16));
    }
    if (clearChildTid === 0) return;
    memory.write(clearChildTid, ints(0));
    wake(thread, clearChildTid, 1);
  } catch (thrown) {
    // Linux ignores bad addresses here.
    resultOf(thrown);
  }
}

export const futexCalls: Syscalls = {
  futex(thread, address, operation, value, timeoutAt, second, third) {
    const { kernel, memory } = thread;
    const command = operation & ~(FUTEX.PRIVATE | FUTEX.CLOCK_REALTIME);
    const isWall = has(operation, FUTEX.CLOCK_REALTIME) || command === FUTEX.LOCK_PI;
    const deadline = (): Timeout =>
      timeoutAt === 0
        ? { deadlineNs: Infinity }
        : absoluteWait(kernel, isWall ? CLOCK.REALTIME : CLOCK.MONOTONIC, memory.read(timeoutAt, 16));
    const isExpected = (expected: number): boolean => memory.readInt(address) === expected;
    switch (command) {
      case FUTEX.WAIT:
        return isExpected(value)
          ? wait(thread, address, anyBit, { deadlineNs: deadlineAfter(thread, timeoutAt) })
          : E.EAGAIN;
      case FUTEX.WAIT_BITSET:
        if (third === 0) return E.EINVAL;
        return isExpected(value) ? wait(thread, address, third, deadline()) : E.EAGAIN;
      case FUTEX.WAKE:
        return wake(thread, address, value);
      case FUTEX.WAKE_BITSET:
        return third === 0 ? E.EINVAL : wake(thread, address, value, third);
      case FUTEX.REQUEUE:
        return requeue(thread, address, value, timeoutAt | 0, second);
      case FUTEX.CMP_REQUEUE:
        return isExpected(third) ? requeue(thread, address, value, timeoutAt | 0, second) : E.EAGAIN;
      case FUTEX.WAKE_OP: {
        const wakesSecond = applyOperation(thread, second, third);
        return wake(thread, address, value) + (wakesSecond ? wake(thread, second, timeoutAt | 0) : 0);
      }
      case FUTEX.LOCK_PI:
      case FUTEX.LOCK_PI2:
        return lockPi(thread, address, deadline());
      case FUTEX.TRYLOCK_PI:
        return lockPi(thread, address, null);
      case FUTEX.UNLOCK_PI:
        return unlockPi(thread, address);
      default:
        return kernel.refuse(`the futex operation ${command}`, 'ENOSYS');
    }
  },
  get_robust_list({ kernel, memory, tid }, id, at, lengthAt) {
    const { robustList } = kernel.threads.find((one) => one.tid === (id || tid)) ?? fail('ESRCH');
    return memory.write(lengthAt, longs(robustHeadBytes)) + memory.write(at, longs(robustList));
  },
  set_robust_list(thread, address, length) {
    if (length !== robustHeadBytes) return E.EINVAL;
    thread.robustList = address;
    return 0;
  },
  set_tid_address(thread, address) {
    thread.clearChildTid = address;
    return thread.tid;
  },
};
