/** The stacks of all processes of a machine, at the present moment of a simulation. */

import { basename } from 'node:path';
import { attempt } from '../../core/errors.ts';
import { withoutStacks, type ProcessStacks } from '../../core/stacks.ts';
import { Cursor } from '../os/code-tables.ts';
import { goStacks } from '../os/go/goroutines.ts';
import type { GoMemory } from '../os/go/tables.ts';
import { unguarded } from '../os/isolation/fence.ts';
import { has, noBytes, PROT } from './abi.ts';
import type { Kernel, Thread } from './kernel.ts';
import { executableOf, runsInterpreter } from './sites/code-file.ts';
import { savedRegisters } from './sites/stack.ts';
import { isJvm, jvmStacks } from './stacks/jvm.ts';
import { nativeThread, pythonThread } from './stacks/native.ts';

/** The header that `go version` reads. Since Go 1.18 it has a flag, and the version's length and text follow it. */
const BUILD_INFO = { magic: Buffer.from('\xff Go buildinf:', 'latin1'), flags: 15, isInline: 2, bytes: 32 } as const;

/** Null for a program in another language. */
function goMemory({ memory, process }: Thread): GoMemory | null {
  const read = (address: number, length: number): Buffer => attempt(() => memory.read(address, length), noBytes);
  const data = memory.mappings.filter(
    ({ name, protection }) => name === process.program.path && has(protection, PROT.WRITE),
  );
  for (const { start, end } of data) {
    const bytes = read(start, end - start);
    const at = bytes.indexOf(BUILD_INFO.magic);
    if (at < 0) continue;
    const isInline = has(bytes[at + BUILD_INFO.flags] ?? 0, BUILD_INFO.isInline);
    const version = isInline ? new Cursor(bytes, at + BUILD_INFO.bytes).text() : 'before go1.18';
    return { version, read, data, isWebAssembly: false };
  }
  return null;
}

/** For the process of the thread `first`. */
function readStacks(first: Thread, program: string): ProcessStacks {
  const { threads } = first.process;
  const ofGo = attempt(() => goMemory(first), null);
  if (ofGo !== null) return goStacks(program, ofGo, threads.map(savedRegisters));
  const ofPython = attempt(() => threads.map(pythonThread), []).filter(({ frames }) => frames.length > 0);
  if (ofPython.length > 0) return { program, unit: 'thread', threads: ofPython };
  if (runsInterpreter(first)) return withoutStacks(program, "Clew can't read the stacks of this interpreter");
  const isStripped = executableOf(first)?.file.isStripped() ?? true;
  const problem = 'it is stripped, so only the functions that it exports have names';
  return { program, unit: 'thread', threads: threads.map(nativeThread), ...(isStripped && { problem }) };
}

/**
 * Go, Python and compiled programs are read from memory before the call returns, which changes nothing in the run.
 * A JVM has to print its threads. That takes virtual time, so the simulation must be driven, and it changes the run
 * from then on. Without `mayRun`, a JVM therefore only gets a `problem`.
 */
export function threadDumps(kernel: Kernel, mayRun: boolean): Promise<readonly ProcessStacks[]> {
  const all = [...kernel.processes.values()];
  const dumps = all.map(async (process): Promise<readonly ProcessStacks[]> => {
    const [first] = process.threads;
    if (first === undefined) return [];
    const program = basename(process.program.path);
    if (isJvm(first))
      return [
        mayRun
          ? await jvmStacks(first, program)
          : { ...withoutStacks(program, 'a JVM has to run to print its threads'), needsRun: true },
      ];
    const stacks = unguarded(() => readStacks(first, program));
    // A child that has exited, and was not waited for, has no stacks to show instead.
    const hasChild = all.some(({ parent, threads }) => parent === process && threads.length > 0);
    const isStartScript = stacks.threads.length === 0 && hasChild;
    return isStartScript ? [] : [stacks];
  });
  return Promise.all(dumps).then((lists) => lists.flat());
}
