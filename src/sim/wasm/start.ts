/**
 * Starts a WebAssembly program for WASI preview 1 in a simulated process. Its clocks, randomness, files and sockets are
 * those of the simulated machine. It blocks through JSPI (JavaScript Promise Integration): an import that returns a
 * promise suspends the program's stack.
 */

import { EventEmitter } from 'node:events';
import { readFileSync, statSync } from 'node:fs';
import { messageOf, UsageError } from '../../core/errors.ts';
import { DescriptorTable } from '../os/descriptors.ts';
import { RegularFile } from '../os/fs/regular-file.ts';
import { unguarded } from '../os/isolation/fence.ts';
import { O, resultOf } from '../os/posix.ts';
import { Exited, Process, type Command, type Parent } from '../os/process.ts';
import type { Host, World } from '../os/world.ts';
import { basicCalls, Exit } from './basics.ts';
import { errno, errnoOfResult } from './errno.ts';
import { descriptorCalls, pathCalls } from './files.ts';
import { goCalls, goroutinesIn } from './go.ts';
import type { Call, Calls, Kernel } from './kernel.ts';
import { Mappings } from './mappings.ts';
import { Memory, type Growing } from './memory.ts';
import { goOrigins, type Sources } from './origins.ts';
import { socketCalls } from './sockets.ts';
import { stallCalls } from './stalls.ts';
import { Inbox, Printer } from './streams.ts';
import { Waiting } from './waiting.ts';

interface Imported {
  readonly module: string;
  readonly name: string;
  readonly kind: string;
}
/** TypeScript has these types only for browsers. */
interface Wasm {
  readonly Module: (new (bytes: Buffer) => object) & {
    imports(module: object): readonly Imported[];
    exports(module: object): readonly { readonly name: string }[];
    customSections(module: object, name: string): readonly ArrayBuffer[];
  };
  readonly Instance: new (
    module: object,
    imports: object,
  ) => { readonly exports: { memory: Growing; _start: () => void } };
  readonly Suspending: new (call: Call) => object;
  promising(start: () => void): () => Promise<void>;
}
const wasm = (globalThis as unknown as { readonly WebAssembly: Wasm }).WebAssembly;
const wasiName = 'wasi_snapshot_preview1';

export interface WasiProgram {
  readonly module: object;
  readonly imports: readonly Imported[];
}

const compiled = new Map<string, { readonly changedMs: number; readonly program: WasiProgram }>();

function compile(path: string): WasiProgram {
  let module: object;
  try {
    module = new wasm.Module(readFileSync(path));
  } catch (thrown) {
    throw new UsageError(`${path} is not a WebAssembly module for wasip1: ${messageOf(thrown)}`);
  }
  const imports = wasm.Module.imports(module);
  const foreign = imports.find((one) => one.kind !== 'function' || (one.module !== wasiName && one.module !== 'clew'));
  if (foreign !== undefined)
    throw new UsageError(
      `${path} imports ${foreign.module}.${foreign.name}, which is not part of WASI preview 1: build it for wasip1, without threads`,
    );
  if (!wasm.Module.exports(module).some(({ name }) => name === '_start'))
    throw new UsageError(`${path} is a library, not a program: it does not export _start`);
  return { module, imports };
}

/** Compiles a file once in this thread, for all processes and runs. */
export const compileWasi = (path: string): WasiProgram =>
  unguarded(() => {
    const changedMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs;
    if (changedMs === undefined) throw new UsageError(`there is no file ${path}`);
    const known = compiled.get(path);
    const program = known?.changedMs === changedMs ? known.program : compile(path);
    compiled.set(path, { changedMs, program });
    return program;
  });

/** The calls that may block. */
const suspending = new Set(['poll_oneoff', 'fd_read']);
/** The calls that appear in traces, and so need source lines. */
const traced = new Set(['fd_write', 'sync', 'sync_mapping']);

/** Only Clew's builds of Go programs have these imports. */
const isGo = (imports: WasiProgram['imports']): boolean => imports.some(({ module }) => module === 'clew');

const pageBytes = 2 ** 16;
/** 64 MiB. */
const goHeapPagesMax = 1024;

/**
 * Go grows its memory in small steps, and V8 answers many of them by collecting its whole heap. So Go gets its first heap
 * in one step: it uses what is there at its start, and untouched pages take no memory. But V8 counts them, and a large
 * step costs a collection too. So the step is in proportion to the program's static data.
 */
const goHeapPages = ({ buffer }: Growing): number => Math.min(goHeapPagesMax, (2 * buffer.byteLength) / pageBytes);

function importsFor(kernel: Kernel, { imports }: WasiProgram, sources: Sources): object {
  const sockets = socketCalls(kernel);
  const origins = goOrigins(kernel, sources);
  const offered: Readonly<Record<string, Calls>> = {
    [wasiName]: { ...basicCalls(kernel), ...descriptorCalls(kernel), ...pathCalls(kernel), ...sockets.wasi },
    clew: isGo(imports)
      ? { ...goCalls(kernel), ...sockets.clew, ...origins.calls, ...stallCalls(kernel, sources, origins.traceStall) }
      : {},
  };
  const { memory: limits } = kernel.process.world;
  const limitBytes = limits.bytesFor('wasm') + (isGo(imports) ? goHeapPagesMax * pageBytes : 0);
  const all: Record<string, Record<string, object>> = {};
  for (const { module, name } of imports) {
    const lacking = (): number => (kernel.process.refusal(`${module}.${name}`), errno.ENOSYS);
    const plain = offered[module]?.[name] ?? lacking;
    const call: Call = traced.has(name) ? (...args) => origins.attributed(() => plain(...args)) : plain;
    const guarded: Call = (...args) => {
      if (kernel.memory.size > limitBytes) limits.kill(kernel.process, 'wasm');
      if (!kernel.process.isAlive) throw new Exited('the process has ended');
      try {
        return call(...args) ?? 0;
      } catch (thrown) {
        return errnoOfResult(resultOf(thrown));
      }
    };
    (all[module] ??= {})[name] = suspending.has(name) ? new wasm.Suspending(guarded) : guarded;
  }
  return all;
}

/** Writes /etc/hosts, where programs without Node's resolver find the other machines. */
function writeNames({ hosts }: World, { disk }: Host): void {
  if (disk.exists('/etc/hosts')) return;
  if (!disk.exists('/etc')) disk.mkdir('/etc');
  const lines = hosts.filter(({ name }) => name !== 'localhost').map(({ address, name }) => `${address} ${name}\n`);
  const texts = { hosts: `127.0.0.1 localhost\n${lines.join('')}`, 'nsswitch.conf': 'hosts: files\n' };
  for (const [name, text] of Object.entries(texts))
    disk.write(disk.create(`/etc/${name}`, 0o644), Buffer.from(text), 0);
  disk.syncAll();
}

export interface WasiStart {
  readonly program: WasiProgram;
  readonly argv: readonly string[];
  readonly sources: Sources;
  /** If set, the standard streams are pipes, and this receives the lines of stdout. */
  readonly output?: (lines: string) => void;
  /** Receives the exit code, or null after a trap. Not called if the process ends first. */
  readonly ended: (status: number | null) => void;
}

/**
 * Runs the program in the current process. Returns a function that writes to its stdin; call that on a turn of the
 * process.
 */
export function runWasi(process: Process, start: WasiStart): (text: string) => void {
  const { program, argv, sources, output, ended } = start;
  const [memory, descriptors, waiting] = [new Memory(), new DescriptorTable(), new Waiting(process)];
  const kernel: Kernel = { process, argv, memory, descriptors, waiting, mappings: new Mappings(process, memory) };
  const print = (lines: string): void => process.say(lines);
  const [input, printers] = [new Inbox(), [new Printer(output ?? print), new Printer(print)]];
  if (output === undefined) input.last = 0;
  const root = new RegularFile(kernel.mappings, process.host.disk.root, O.RDONLY, '/');
  for (const one of [input, ...printers, root]) descriptors.add(one);
  // Like a native program, it runs until it exits explicitly.
  process.ref();
  process.open.add(() => {
    kernel.mappings.end();
    descriptors.closeAll();
    waiting.end();
    memory.release();
  });
  const end = (thrown: unknown): void => {
    if (!process.isAlive) return;
    for (const printer of printers) printer.flush();
    if (!(thrown instanceof Exit)) process.say(trapOf(thrown));
    ended(thrown instanceof Exit ? thrown.status : null);
  };
  const { exports } = new wasm.Instance(program.module, importsFor(kernel, program, sources));
  if (isGo(program.imports)) exports.memory.grow(goHeapPages(exports.memory));
  memory.of = exports.memory;
  const producers = (): Buffer =>
    Buffer.from(wasm.Module.customSections(program.module, 'producers')[0] ?? new ArrayBuffer());
  if (isGo(program.imports)) process.stacks = () => Promise.resolve(goroutinesIn(kernel, producers()));
  wasm
    .promising(exports._start)()
    .then(() => end(new Exit(0)), end)
    .catch((thrown: unknown) => process.throws(thrown));
  return (text) => {
    input.queue.push(Buffer.from(text));
    waiting.wake();
  };
}

/** Starts the program in a new process. */
export function startWasi(
  world: World,
  host: Host,
  command: Command,
  start: Pick<WasiStart, 'program' | 'sources'>,
  parent: Parent,
): void {
  writeNames(world, host);
  const process = new Process(world, host, command, parent);
  process.self = new EventEmitter();
  process.changes.isScript = false;
  const ended = (status: number | null): void => (status === null ? process.end('SIGABRT') : process.exit(status));
  process.start(async () => runWasi(process, { ...start, argv: command.argv, ended }));
}

/** Formats a trap: its message, and the program's functions without their addresses. */
function trapOf(thrown: unknown): string {
  const stack = thrown instanceof Error ? (thrown.stack ?? '') : '';
  const functions = Array.from(stack.matchAll(/^ +at (\S+) \(wasm:/gm), ([, name]) => `\n    at ${name}`);
  return `fatal trap: ${messageOf(thrown)}${functions.join('')}`;
}
