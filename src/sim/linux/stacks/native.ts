/** The stack of a thread in C, C++, Rust or Python. */

import { basename } from 'node:path';
import type { StackFrame, ThreadStack } from '../../../core/stacks.ts';
import type { Thread } from '../kernel.ts';
import { packageFolder, standardLibrary } from '../python/source-lines.ts';
import { pythonStack } from '../python/stack.ts';
import { rangeAt } from '../sites/sections.ts';
import { runtimeLibrary, savedRegisters, walkStack, type Registers } from '../sites/stack.ts';
import { signatures } from '../syscall-names.ts';
import { rustName } from './rust-names.ts';

const lockFunction = /^pthread_(?:mutex_|rwlock_(?:rd|wr))lock$/;

const stateOf = ({ call, syscall }: Thread): string =>
  call === null ? 'running' : `in ${signatures.get(syscall)?.name ?? 'a system call'}`;

export function nativeFrames(thread: Thread, registers: Registers): readonly StackFrame[] {
  const frames: StackFrame[] = [];
  walkStack(thread, registers, (address, _own, { file }, path) => {
    const found = rangeAt(file.functions(), address);
    const name = rustName(found?.symbol ?? '') ?? found?.name;
    // `functions` leaves out the standard libraries of C++ and Rust.
    const isRuntime = runtimeLibrary.test(basename(path)) || (name === undefined && !file.isStripped());
    const at = `${basename(path)}+0x${address.toString(16)}`;
    frames.push({ function: name ?? '?', at, ...(isRuntime && { isRuntime }) });
    return true;
  });
  return frames;
}

export function nativeThread(thread: Thread): ThreadStack {
  const { rip, rsp, rbp } = savedRegisters(thread);
  // The walk expects an address behind an instruction, but a held thread is at the first one of its function.
  const frames = nativeFrames(thread, { rip: rip + 1, rsp, rbp });
  const isBlocked = thread.call !== null && frames.some((frame) => lockFunction.test(frame.function));
  return {
    name: thread.name,
    ...(isBlocked ? { state: 'waits for a lock', isBlocked } : { state: stateOf(thread) }),
    frames,
  };
}

/** It has no frames unless the thread runs Python code. Throws if the memory has another layout. */
export function pythonThread(thread: Thread): ThreadStack {
  const frames = pythonStack(thread).map(({ path, name, line }): StackFrame => {
    const isInPackage = packageFolder.test(path);
    const at = `${isInPackage ? path.replace(packageFolder, '') : basename(path)}:${line()}`;
    const isRuntime = !isInPackage && (standardLibrary.test(path) || path.startsWith('<frozen '));
    return { function: name(), at, ...(isRuntime && { isRuntime }) };
  });
  // Conditions and queues wait inside the standard library, and the wait for the interpreter's lock has a timeout.
  const hasNoTimeout = (thread.wait?.deadlineNs ?? Infinity) === Infinity;
  const isBlocked = stateOf(thread) === 'in futex' && hasNoTimeout && frames[0]?.isRuntime !== true;
  return { ...(isBlocked ? { state: 'waits for a lock', isBlocked } : { state: stateOf(thread) }), frames };
}
