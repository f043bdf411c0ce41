/**
 * Names the top frames of a program that dies of a fault or an abort. Many programs print a report in a handler and then
 * exit or raise another signal, so the first signal counts. The stack is walked only at the exit: a JVM handles faults all the time.
 */

import { basename } from 'node:path';
import { frameSeparator } from '../../../cluster/sites.ts';
import { attempt } from '../../../core/errors.ts';
import type { LinuxProcess, Thread } from '../kernel.ts';
import { nativeFrames } from '../stacks/native.ts';
import { rangeAt } from './sections.ts';
import { runtimeLibrary, savedRegisters, stoppedRegisters, walkStack, type Registers } from './stack.ts';

interface Fault {
  readonly thread: Thread;
  readonly registers: Registers;
  readonly atNs: number;
}

const framesMax = 3;
/** A program that lives on for longer has left its handler by a jump. */
const handlerNsMax = 1e9;

const faults = new WeakMap<LinuxProcess, Fault>();

function currentFault(process: LinuxProcess): Fault | undefined {
  const fault = faults.get(process);
  return fault?.thread.isAlive === true && fault.thread.kernel.nowNs - fault.atNs < handlerNsMax ? fault : undefined;
}

function note(thread: Thread, registers: Registers): void {
  if (currentFault(thread.process) === undefined)
    faults.set(thread.process, { thread, registers, atNs: thread.kernel.nowNs });
}

/** The thread has just stopped at an instruction that it can't execute. */
export function noteFault(thread: Thread): void {
  const { memory } = thread;
  const { rip, rsp, rbp } = stoppedRegisters();
  // After a call through a bad pointer, the return address is on top of the stack.
  if (memory.mappingAt(rip) === undefined)
    note(thread, { rip: attempt(() => memory.readLong(rsp), 0), rsp: rsp + 8, rbp });
  else note(thread, { rip: rip + 1, rsp, rbp });
}

export function noteAbort(thread: Thread): void {
  note(thread, savedRegisters(thread));
}

/** The thread has returned from a handler. */
export function forgetFault(thread: Thread): void {
  if (faults.get(thread.process)?.thread === thread) faults.delete(thread.process);
}

/** Call it when a process fails, while it still has its memory. */
export function recordCrashStack(process: LinuxProcess): void {
  const fault = currentFault(process);
  if (fault === undefined) return;
  const names: string[] = [];
  // For a stripped program. They change with each build.
  const offsets: string[] = [];
  walkStack(fault.thread, fault.registers, (address, _own, { file }, path) => {
    if (runtimeLibrary.test(basename(path))) return true;
    offsets.push(`${basename(path)}+0x${address.toString(16)}`);
    const name = rangeAt(file.functions(), address)?.name;
    return name === undefined || names.push(name) < framesMax;
  });
  const stack = (names.length > 0 ? names : offsets.slice(0, framesMax)).join(frameSeparator);
  const { usage, host, owner } = fault.thread.kernel;
  const frames = nativeFrames(fault.thread, fault.registers);
  if (stack !== '') usage.crashes.set(host.name, { stack, frames, atMs: owner.world.time.nowUs() / 1000 });
}
