/**
 * Makes the entries of functions sites. A breakpoint replaces a function's first byte until a thread gets there. Unless
 * that thread is held, it goes on as if it had not stopped: a replay has fewer breakpoints, and must be the same run.
 * The same breakpoints measure which functions a run enters.
 */

import { basename } from 'node:path';
import type { AddressSpace } from '../address-space.ts';
import { INT3 } from '../breakpoint-table.ts';
import { resume } from '../debug/debuggee.ts';
import type { Thread, Wait } from '../kernel.ts';
import { lastStop, REG, stopReasons, type RunOptions } from '../stub.ts';
import { threadHold } from '../tracing.ts';
import { entryName, executableOf, runsInterpreter, type LoadedCode } from './code-file.ts';
import type { ProgramFunction } from './elf-symbols.ts';
import { rangeAt } from './sections.ts';
import { ownFrames, sourceLines, stoppedRegisters } from './stack.ts';

/** The breakpoints of an address space that are sites. Its others only measure coverage. */
interface SiteBreakpoints {
  /** Of the holds. */
  revision: number;
  isEverywhere: boolean;
  readonly starts: Set<number>;
}

const siteBreakpoints = new WeakMap<AddressSpace, SiteBreakpoints>();

/** A stripped program that exports fewer is a tool in a script, or would show an arbitrary part of its code. */
const exportsMin = 200;

function plantEverywhere({ breakpoints }: AddressSpace, { file, bias }: LoadedCode): void {
  if (file.functions().length === 0) return;
  // The loader or the program may have patched the code, so the file's copy would not do.
  const code = breakpoints.read(bias + file.text.address, file.code().length);
  if (code === null) return;
  for (const { start } of file.functions()) code[start - file.text.address] = INT3;
  breakpoints.write(bias + file.text.address, code);
}

/** Call it for a program that is loaded and has not run. It gets breakpoints in the functions that this run has yet to enter. */
export function plantForCoverage(thread: Thread): void {
  const { host, owner } = thread.kernel;
  const coverage = owner.world.holds.sites.functionCoverage;
  // The name of the link, where one executable has several.
  const program = basename(String(thread.process.program.argv[0]));
  const loaded = coverage?.nodes.includes(host.name) === true && !runsInterpreter(thread) ? executableOf(thread) : null;
  if (coverage === null || loaded === null) return;
  const { file, bias } = loaded;
  const known = coverage.programs.get(file.table());
  // What starts beside a running server is a client or an administrator's tool.
  if (known === undefined && host.ports.size > 0) return;
  const functions = file.functions();
  if (functions.length < (file.isStripped() ? exportsMin : 1)) return;
  const entered = known?.entered ?? new Uint8Array(functions.length);
  coverage.programs.set(file.table(), known ?? { program, path: file.path, table: file.table(), entered });
  const [from, to] = [functions[0]?.start ?? 0, (functions.at(-1)?.start ?? 0) + 1];
  const code = Buffer.from(file.code().subarray(from - file.text.address, to - file.text.address));
  for (const [start, position] of file.positions()) if (entered[position] === 0) code[start - from] = INT3;
  thread.memory.breakpoints.write(bias + from, code);
}

function plant(thread: Thread): void {
  const { memory, kernel } = thread;
  const { sites } = kernel.owner.world.holds;
  const planted = siteBreakpoints.get(memory) ?? { revision: 0, isEverywhere: false, starts: new Set<number>() };
  const { revision } = planted;
  if (revision === sites.revision) return;
  planted.revision = sites.revision;
  siteBreakpoints.set(memory, planted);
  const code = executableOf(thread);
  if (code === null) return;
  if (sites.isCoveredSince(kernel.owner, revision) && !runsInterpreter(thread)) {
    plantEverywhere(memory, code);
    planted.isEverywhere = true;
  }
  for (const name of sites.awaitedAt(kernel.host.name))
    for (const { start } of code.file.entries().get(name) ?? []) {
      memory.breakpoints.write(code.bias + start, Buffer.of(INT3));
      planted.starts.add(start);
    }
}

/** Removes the breakpoint that the thread has executed, and moves the thread back. Null if the trap is the program's own. */
function remove(thread: Thread, address: number): ProgramFunction | null {
  const { memory, slot } = thread;
  const code = executableOf(thread);
  if (code === null) return null;
  const { file, bias } = code;
  const entered = rangeAt(file.functions(), address - bias);
  const original = file.code()[address - bias - file.text.address] ?? INT3;
  if (entered?.start !== address - bias || original === INT3) return null;
  memory.breakpoints.write(address, Buffer.of(original));
  memory.setRegister(slot, REG.rip, address);
  const measured = thread.kernel.owner.world.holds.sites.functionCoverage?.programs.get(file.table());
  if (measured !== undefined) measured.entered[file.positions().get(entered.start) as number] = 1;
  return entered;
}

/** Runs the thread as `Stub.run` does. If it is held at a function, there is no stop to handle: returns what it waits for. */
export function runToStop(thread: Thread, options: RunOptions): Wait | null {
  const { kernel, memory } = thread;
  const { sites } = kernel.owner.world.holds;
  if (sites.revision > 0) plant(thread);
  resume(thread, options);
  while ((sites.revision > 0 || sites.functionCoverage !== null) && lastStop.reason() === stopReasons.trap) {
    const registers = stoppedRegisters();
    const nowNs = lastStop.nowNs();
    const entered = remove(thread, registers.rip - 1);
    if (entered === null) break;
    const site = { kind: 'function', name: entryName(entered) } as const;
    const lines = (): string | undefined => sourceLines(ownFrames(thread, registers));
    const planted = siteBreakpoints.get(memory);
    const isSite = planted !== undefined && (planted.isEverywhere || planted.starts.has(entered.start));
    const wait = isSite ? threadHold(thread, (stop) => sites.reach(kernel.owner, site, lines, stop)) : null;
    if (wait !== null) {
      kernel.nowNs = nowNs;
      return wait;
    }
    resume(thread, { ...options, result: null, nowNs, steps: -1 });
  }
  return null;
}
