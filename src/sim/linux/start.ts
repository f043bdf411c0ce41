/** Starts a Linux program on a simulated machine. The programs of one machine share a kernel, until the last one ends. */

import { EventEmitter } from 'node:events';
import { getSystemErrorMap } from 'node:util';
import { DescriptorTable } from '../os/descriptors.ts';
import type { Directory, File } from '../os/fs/entries.ts';
import { asDirectory, walk } from '../os/fs/lookup.ts';
import { unguarded } from '../os/isolation/fence.ts';
import { contextFor, Process, type Command, type Parent } from '../os/process.ts';
import { signalNamed } from '../os/system-error.ts';
import type { Host, World } from '../os/world.ts';
import { encodeName, fail, O, resultOf } from './abi.ts';
import { addon } from './addon.ts';
import { AddressSpace } from './address-space.ts';
import { execute } from './exec.ts';
import { exitProcess, removeThread } from './exit.ts';
import { Contents } from './fs/contents.ts';
import { Device, InputPipe, LogPipe } from './fs/devices.ts';
import { initialCapabilities } from './capabilities.ts';
import { prepareDisk, showInstallation, showReal } from './fs/installed.ts';
import { callerOf } from './fs/lookup.ts';
import { Thread, type Kernel } from './kernel.ts';
import { Scheduler } from './scheduler.ts';
import { setLimits } from './limits.ts';
import { sendSignal, sentBy } from './signals.ts';
import { threadDumps } from './thread-dumps.ts';
import { random } from '../../core/random.ts';
import { serveNames } from './net/name-server.ts';

export interface LinuxCommand extends Command {
  /** The executable. */
  readonly path: string;
  /** Other executables that it may start, whose installations it has to see. */
  readonly tools?: readonly string[];
  readonly uid: number;
  /** All processes of its container end with it. */
  readonly isMain?: boolean;
  /** Its standard input is a pipe, and not /dev/null. */
  readonly hasInput?: boolean;
  /** Takes the lines of its standard output, which otherwise go to its parent. */
  readonly output?: (line: string) => void;
  /** In a container: decides the random bytes that it and its children get. */
  readonly seed?: number;
}

export interface LinuxProgram {
  write(input: string): void;
  signal(signal: number): void;
  /** In a container, that is the program with its children. */
  signalSession(signal: number): void;
}

interface Machine {
  readonly scheduler: Scheduler;
  /** The programs that Clew has started, and that have not ended. */
  readonly programs: Set<Parent>;
}

const machines = new WeakMap<Host, Machine>();

/** Null unless a Linux program is running there. */
export const kernelOf = (host: Host): Kernel | null => machines.get(host)?.scheduler.kernel ?? null;

/** With what programs have stored through mappings, which the disk does not have yet. */
export const readFile = (host: Host, file: File): Buffer =>
  (file.realChangedMs === undefined ? kernelOf(host) : null)?.subsystem(Contents).read(file, 0, file.size) ??
  file.data.subarray(0, file.size);

/** Ends all real processes, and closes all files as the kernel does for a killed process. */
function shutDown(kernel: Kernel): void {
  for (const thread of [...kernel.threads]) removeThread(thread);
  for (const { files } of kernel.processes.values()) for (const fd of files.numbers()) files.close(fd);
  for (const cleanup of kernel.cleanups) cleanup();
  addon()?.clearTraps();
}

/** `first` gets the notices of the kernel. */
function boot(world: World, host: Host, command: Command, first: Parent): Machine {
  prepareDisk(world, host);
  const programs = new Set<Parent>();
  const owner = new Process(world, host, command, {
    line: (...line) => ([...programs][0] ?? first).line(...line),
    exit(how) {
      for (const parent of programs) parent.exit(host.container === undefined ? how : 'SIGKILL');
    },
  });
  owner.self = new EventEmitter().setMaxListeners(0);
  owner.changes.isScript = false;
  owner.ref();
  if (host.container !== undefined) serveNames(owner, host.container);
  const scheduler = new Scheduler(owner);
  owner.stacks = (mayRun) => threadDumps(scheduler.kernel, mayRun);
  owner.open.add(() => {
    machines.delete(host);
    unguarded(() => shutDown(scheduler.kernel));
  });
  const machine = { scheduler, programs };
  machines.set(host, machine);
  return machine;
}

function spawn({ scheduler: { kernel }, programs }: Machine, command: LinuxCommand, parent: Parent) {
  const { owner } = kernel;
  const { path, argv, env, directory, uid } = command;
  const print = (line: string): void => owner.outside(() => parent.line(line));
  const files = new DescriptorTable();
  const { output = parent.line } = command;
  const input = command.hasInput === true ? new InputPipe(kernel) : null;
  files.add(input ?? new Device(kernel, 'null', O.RDONLY));
  files.add(new LogPipe(kernel, (line) => owner.outside(() => output(line))));
  files.add(new LogPipe(kernel, print));
  const [pid, ids] = [kernel.nextPid(), [uid, uid, uid] as const];
  const inherited = {
    files,
    directory: kernel.root,
    umask: 0o22,
    capabilities: initialCapabilities,
    actions: [],
    limits: new Map(),
    pgid: pid,
    sid: 1,
    nice: 0,
    settings: {},
    credentials: { uids: ids, gids: ids, groups: [], rootsId: uid },
    program: { path, argv: [], env: [] },
  };
  const process = kernel.addProcess(null, inherited, pid);
  const { container } = kernel.host;
  if (container !== undefined) {
    const { gid, groups } = container.user;
    process.credentials = { uids: ids, gids: [gid, gid, gid], groups, rootsId: 0 };
    process.sid = pid;
    setLimits(process, container.limits);
    if (command.seed !== undefined) kernel.entropy.set(pid, random(command.seed, 'entropy'));
  }
  process.onExit = (status) => {
    const how = (status & 0x7f) === 0 ? `code ${status >> 8}` : (signalNamed(status) ?? `signal ${status}`);
    programs.delete(parent);
    if (programs.size === 0 || command.isMain === true) owner.end(how);
    owner.outside(() => parent.exit(how));
  };
  const memory = new AddressSpace();
  const thread = new Thread(kernel, process, pid, memory, memory.allocateSlot());
  try {
    const cwd: Directory = asDirectory(walk(callerOf(thread), kernel.root, directory, true).entry ?? fail('ENOENT'));
    process.directory = cwd;
    execute(
      thread,
      path,
      argv.map(encodeName),
      Object.entries(env).map(([name, value]) => encodeName(`${name}=${value}`)),
    );
  } catch (thrown) {
    print(`${path} can't be started: ${getSystemErrorMap().get(resultOf(thrown))?.[1]}`);
    exitProcess(kernel, process, 127 << 8);
  }
  return { process, input };
}

/** The absolute paths in a command's arguments and variables, also in lists and after `=`. */
const pathsIn = ({ argv, env }: Command): readonly string[] =>
  [...argv, ...Object.values(env)].flatMap((text) => text.match(/(?<=^|[\s=:,])\/[^\s:,*]*[^\s:,*/]/g) ?? []);

export function startLinux(world: World, host: Host, command: LinuxCommand, parent: Parent): LinuxProgram {
  for (const program of [command.path, ...(command.tools ?? [])]) showInstallation(host.disk, program);
  for (const path of pathsIn(command)) showReal(host.disk, path);
  const machine = machines.get(host) ?? boot(world, host, command, parent);
  const { scheduler, programs } = machine;
  const { kernel } = scheduler;
  const inTurn = (what: string, action: () => void): void => {
    const turn = (): void => {
      scheduler.guarded(action);
      kernel.wake();
    };
    kernel.owner.after(0, what, turn, 0, contextFor(kernel.owner, 'linux'));
  };
  let started: ReturnType<typeof spawn> | undefined;
  const signalBy = (id: 'pid' | 'sid') => (signal: number) =>
    inTurn('signal', () => {
      for (const process of kernel.processes.values())
        if (process[id] === started?.process.pid) sendSignal(process, sentBy(process, signal));
    });
  programs.add(parent);
  kernel.owner.self.on('SIGTERM', (_name, signal: number) => signalBy('pid')(signal));
  inTurn('start', () => (started = spawn(machine, command, parent)));
  return {
    write: (text) => inTurn('input', () => started?.input?.push(Buffer.from(text))),
    signal: signalBy('pid'),
    signalSession: signalBy('sid'),
  };
}
