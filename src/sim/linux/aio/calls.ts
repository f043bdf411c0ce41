/** The system calls of kernel AIO. */

import { E, fail, longs, resultOf } from '../abi.ts';
import { deadlineAfter } from '../clocks.ts';
import type { Blocking, Syscalls, Thread } from '../kernel.ts';
import { deliverable, maskDuringCall } from '../signals.ts';
import { stoppedRegisters } from '../sites/stack.ts';
import { AioContext, AioContexts, aioRequestsMax, eventBytes } from './context.ts';
import { keyAt, submit } from './requests.ts';

/** Linux refuses a ring above 256 MiB, with two events for each request, before it looks at the machine's limit. */
const ringRequestsMax = 2 ** 28 / eventBytes / 2;

/** A context belongs to an address space, so the child of a `fork` has none. */
function contextOf({ kernel, memory }: Thread, id: number): AioContext {
  for (const context of kernel.subsystem(AioContexts).all)
    if (context.memory === memory && context.address === id && !context.isDestroyed) return context;
  return fail('EINVAL');
}

function* getEvents(
  thread: Thread,
  id: number,
  [least, most]: readonly [number, number],
  at: number,
  timeoutAt: number,
): Blocking {
  const deadlineNs = deadlineAfter(thread, timeoutAt);
  const context = contextOf(thread, id);
  if (least < 0 || least > most) return E.EINVAL;
  let count = context.takeEvents(at, most);
  while (count < least && thread.kernel.nowNs < deadlineNs && deliverable(thread) === undefined) {
    const { completions } = context;
    yield { isReady: () => context.completions > completions || context.isDestroyed, deadlineNs };
    if (context.isDestroyed) return count || E.EINVAL;
    count += context.takeEvents(at + eventBytes * count, most - count);
  }
  return count === 0 && deliverable(thread) !== undefined ? E.EINTR : count;
}

export const aioCalls: Syscalls = {
  io_setup(thread, size, idAt) {
    const { kernel, memory, process } = thread;
    const { all, reserved } = kernel.subsystem(AioContexts);
    if (memory.readLong(idAt) !== 0 || size <= 0 || size > ringRequestsMax) return E.EINVAL;
    if (reserved + size > aioRequestsMax) return E.EAGAIN;
    // A read-only address must fail before there is a context.
    memory.write(idAt, longs(0));
    const context = new AioContext(thread, size);
    const end = (): void => {
      if (all.delete(context)) context.abandon();
    };
    all.add(context);
    process.onExec.push(end);
    // Writes in flight need the contents of files, which the other cleanups close.
    kernel.cleanups.unshift(end);
    return memory.write(idAt, longs(context.address));
  },
  *io_destroy(thread, id) {
    const context = contextOf(thread, id);
    yield* context.destroy();
    thread.kernel.subsystem(AioContexts).all.delete(context);
    return 0;
  },
  *io_submit(thread, id, count, listAt) {
    const registers = stoppedRegisters();
    const context = contextOf(thread, id);
    for (let i = 0; i < count; i++) {
      try {
        yield* submit(thread, registers, context, thread.memory.readLong(listAt + 8 * i));
      } catch (thrown) {
        const error = resultOf(thrown);
        return i > 0 ? i : error;
      }
    }
    return count < 0 ? E.EINVAL : count;
  },
  io_cancel(thread, id, address) {
    if (thread.memory.readInt(address + keyAt) !== 0) return E.EINVAL;
    const context = contextOf(thread, id);
    const request = context.requests.find((one) => one.address === address && one.isCancellable);
    if (request === undefined) return E.EINVAL;
    // The event goes to the ring, and this error stands for success.
    context.complete(request, 0);
    return E.EINPROGRESS;
  },
  io_getevents: (thread, id, least, most, at, timeoutAt) => getEvents(thread, id, [least, most], at, timeoutAt),
  io_pgetevents(thread, id, least, most, at, timeoutAt, maskAt) {
    if (maskAt !== 0) maskDuringCall(thread, thread.memory.readLong(maskAt));
    return getEvents(thread, id, [least, most], at, timeoutAt);
  },
};
