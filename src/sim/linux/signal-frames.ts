/** Running signal handlers. A thread takes a signal only where it has stopped anyway, so that runs stay exact. */

import { E, ERESTARTSYS, getLong, has, longs, resultOf, setLong, SIG, struct, unsignedLong } from './abi.ts';
import { exitProcess } from './exit.ts';
import type { SignalAction, SignalInfo, Thread } from './kernel.ts';
import * as signals from './signals.ts';
import { REG, slots, Stub } from './stub.ts';
import { forgetFault, noteAbort } from './sites/crash-stack.ts';

const { SA, SIG_DFL, SIG_IGN, bitOf, blockable } = signals;

const [SS_ONSTACK, SS_DISABLE] = [1, 2];
const redZoneBytes = 128;
const syscallInstructionBytes = 2;
/** Offsets in `struct ucontext`, and its size. In a frame, the return address comes before it and `siginfo_t` after it. */
const ucontext = { registers: 40, fpstate: 224, mask: 296, bytes: 304 } as const;
const gregsBytes = 8 * REG.fsBase;
/** The flags that a handler starts without: trap, direction and resume. */
const clearedFlags = 0x10500;

export const isOnSignalStack = ({ signalStack: { address, size } }: Thread, rsp: number): boolean =>
  rsp > address && rsp <= address + size;

/** `stack_t`. */
export function signalStackOf(thread: Thread, rsp: number): Buffer {
  const { address, size } = thread.signalStack;
  return longs(address, size === 0 ? SS_DISABLE : isOnSignalStack(thread, rsp) ? SS_ONSTACK : 0, size);
}

function pushFrame(thread: Thread, info: SignalInfo, action: SignalAction, mask: bigint): void {
  const { memory, slot, signalStack, result } = thread;
  const saved = memory.readSlot(slot);
  const [registers, xsave] = [saved.subarray(0, gregsBytes), saved.subarray(slots.xsaveOffset)];
  if (result !== null) setLong(registers, 8 * REG.rax, result);
  const rsp = getLong(registers, 8 * REG.rsp);
  const switchesStack = has(action.flags, SA.ONSTACK) && signalStack.size > 0 && !isOnSignalStack(thread, rsp);
  const top = switchesStack ? signalStack.address + signalStack.size : rsp - redZoneBytes;
  const xsaveAt = Math.floor((top - xsave.length) / 64) * 64;
  // The padding aligns the stack as after a call.
  const head = struct(
    longs(action.restorer, 7, 0),
    signalStackOf(thread, rsp),
    registers,
    longs(xsaveAt, 0, 0, 0, 0, 0, 0, 0, 0),
    unsignedLong(mask),
    signals.siginfoOf(info),
    longs(0, 0),
  );
  const frameAt = xsaveAt - head.length;
  memory.write(frameAt, struct(head, xsave));
  setLong(registers, 8 * REG.rdi, info.signal);
  setLong(registers, 8 * REG.rsi, frameAt + 8 + ucontext.bytes);
  setLong(registers, 8 * REG.rdx, frameAt + 8);
  setLong(registers, 8 * REG.rsp, frameAt);
  setLong(registers, 8 * REG.rip, action.handler);
  setLong(registers, 8 * REG.eflags, getLong(registers, 8 * REG.eflags) & ~clearedFlags);
  memory.writeSlot(slot, 0, registers);
  thread.result = 0;
}

function restartCall(thread: Thread): void {
  const { memory, slot } = thread;
  memory.setRegister(slot, REG.rip, memory.register(slot, REG.rip) - syscallInstructionBytes);
  thread.result = thread.syscall;
}

/** Called before a thread runs. It may end or stop the thread's process. */
export function deliverSignals(thread: Thread): void {
  const { kernel, process } = thread;
  // A call with its own mask that ends for another reason leaves the signal pending.
  if (thread.savedMask !== null && thread.result !== E.EINTR)
    [thread.blocked, thread.savedMask] = [thread.savedMask, null];
  for (let info; !process.isStopped && (info = signals.deliverable(thread)) !== undefined;) {
    const { signal } = info;
    const action = process.actions[signal];
    signals.dequeue(thread, info);
    if (signal === SIG.ABRT) noteAbort(thread);
    if (action === undefined || action.handler === SIG_DFL) {
      if (signals.isStopSignal(signal)) signals.changeJobState(process, signal);
      else exitProcess(kernel, process, signal);
      break;
    }
    if (thread.result === ERESTARTSYS) {
      if (has(action.flags, SA.RESTART)) restartCall(thread);
      else thread.result = E.EINTR;
    }
    try {
      pushFrame(thread, info, action, thread.savedMask ?? thread.blocked);
    } catch (thrown) {
      // The stack has no room for the frame.
      resultOf(thrown);
      exitProcess(kernel, process, SIG.SEGV);
      break;
    }
    thread.savedMask = null;
    thread.blocked |= (action.mask | (has(action.flags, SA.NODEFER) ? 0n : bitOf(signal))) & blockable;
    if (has(action.flags, SA.RESETHAND)) process.actions[signal] = { ...action, handler: SIG_DFL };
  }
  if (thread.savedMask !== null) [thread.blocked, thread.savedMask] = [thread.savedMask, null];
  if (thread.isAlive && thread.result === ERESTARTSYS) restartCall(thread);
}

/** A fault of the program's own can't be blocked or ignored. Returns whether the program handles it. */
export function raiseFault(thread: Thread, info: SignalInfo): boolean {
  const { process } = thread;
  const { signal } = info;
  if (signals.isIn(thread.blocked, signal) || signals.handlerOf(process, signal) === SIG_IGN) {
    process.actions[signal] = undefined;
    thread.blocked &= ~bitOf(signal);
  }
  thread.pending.unshift(info);
  return signals.handlerOf(process, signal) !== SIG_DFL;
}

export function sigreturn(thread: Thread): null {
  const { memory, slot } = thread;
  forgetFault(thread);
  const context = memory.read(memory.register(slot, REG.rsp), ucontext.bytes);
  const xsaveAt = getLong(context, ucontext.fpstate);
  if (xsaveAt !== 0) memory.writeSlot(slot, slots.xsaveOffset, memory.read(xsaveAt, Stub.root().xsaveBytes));
  memory.writeSlot(slot, 0, context.subarray(ucontext.registers, ucontext.registers + 8 * (REG.eflags + 1)));
  thread.blocked = context.readBigUInt64LE(ucontext.mask) & blockable;
  return null;
}
