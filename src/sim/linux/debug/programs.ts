/** What a debugger needs to know of a process and its files. Paths are those of the real machine. */

import { basename } from 'node:path';
import { attempt, messageOf, UsageError } from '../../../core/errors.ts';
import type { AddressSpace } from '../address-space.ts';
import { INT3 } from '../breakpoint-table.ts';
import type { Kernel, LinuxProcess, Thread } from '../kernel.ts';
import { Socket } from '../net/socket.ts';
import { codeIn } from '../sites/code-file.ts';
import { readSections } from '../sites/sections.ts';
import { isJvm } from '../stacks/jvm.ts';

export const describeProcess = ({ program, pid }: LinuxProcess): string => `${basename(program.path)} (pid ${pid})`;

const listens = ({ files }: LinuxProcess): boolean =>
  files.numbers().some((fd) => {
    const file = files.find(fd);
    return file instanceof Socket && file.isListening;
  });

/** The running processes, with the likeliest server first: the oldest that listens, or else the busiest. */
export function processesOf({ processes }: Kernel): readonly LinuxProcess[] {
  const running = [...processes.values()].filter(({ threads }) => threads.length > 0);
  const others = running.filter((process) => !listens(process));
  return [...running.filter(listens), ...others.toSorted((a, b) => b.cpuNs - a.cpuNs)];
}

export const executablePathOf = ({ memory, process }: Thread): string =>
  memory.mappings.find(({ name }) => name === process.program.path)?.file?.realPath ?? process.program.path;

export interface Executable {
  readonly path: string;
  readonly language: 'go' | 'java' | 'other';
  readonly hasDebugInfo: boolean;
}

export function inspectExecutable(thread: Thread): Executable {
  const path = executablePathOf(thread);
  const names = [...attempt(() => readSections(path), new Map()).keys()];
  return {
    path,
    language: isJvm(thread) ? 'java' : names.includes('.go.buildinfo') ? 'go' : 'other',
    hasDebugInfo: names.includes('.debug_info') || names.includes('.zdebug_info'),
  };
}

/** Throws a UsageError unless `symbols` has the same code as the executable. Other code would show wrong values. */
export function checkSymbols(executable: string, symbols: string): void {
  const codeOf = (path: string) => {
    try {
      return readSections(path).get('.text');
    } catch (thrown) {
      throw new UsageError(`${path} can't be read as an executable: ${messageOf(thrown)}`);
    }
  };
  const [running, given] = [codeOf(executable), codeOf(symbols)];
  if (running !== undefined && given?.address === running.address && given.read().equals(running.read())) return;
  throw new UsageError(
    `${symbols} has other code than ${executable}: build it from the same sources, with the same compiler and flags, and don't strip it`,
  );
}

export interface Library {
  readonly path: string;
  readonly bias: number;
  /** Where its section `.dynamic` is in memory. */
  readonly dynamicAddress: number;
}

/** The loader's own list has the paths of the simulated machine, which a debugger can't open. */
export function librariesOf({ memory, process }: Thread): readonly Library[] {
  const libraries = new Map<number, Library>();
  for (const mapping of memory.mappings) {
    const code = mapping.name === process.program.path ? null : codeIn(mapping);
    if (code === null) continue;
    const { file, bias } = code;
    const dynamic = readSections(file.path).get('.dynamic');
    if (dynamic !== undefined) libraries.set(bias, { path: file.path, bias, dynamicAddress: bias + dynamic.address });
  }
  return [...libraries.values()];
}

/** Memory without any planted breakpoint, which a debugger would take for an instruction. Null if a page is not there. */
export function readWithoutBreakpoints(memory: AddressSpace, address: number, length: number): Buffer | null {
  const bytes = memory.breakpoints.read(address, length);
  for (let at = -1; bytes !== null && (at = bytes.indexOf(INT3, at + 1)) >= 0;) {
    const code = codeIn(memory.mappingAt(address + at));
    if (code !== null) bytes[at] = code.file.code()[address + at - code.bias - code.file.text.address] ?? INT3;
  }
  return bytes;
}
