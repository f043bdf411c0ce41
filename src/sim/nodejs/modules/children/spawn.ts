/** The bindings below Node's `child_process`: they start a process, connect its descriptors, and report its exit. */

import { execFileSync } from 'node:child_process';
import { constants } from 'node:os';
import { resolve } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { optionsIn, splitNodeOptions } from '../../../../cluster/nodejs/options.ts';
import { Sink } from '../../../os/fs/process-files.ts';
import { unguarded } from '../../../os/isolation/fence.ts';
import { pipeBetween } from '../../../os/net/tcp-connect.ts';
import { aside, caller, contextFor, contextNow, type Outlet, type Process } from '../../../os/process.ts';
import { errnoOf, signalNamed } from '../../../os/system-error.ts';
import type { Connection } from '../../../os/world.ts';
import { Hold } from '../../handle-ref.ts';
import { unsimulatedOption } from '../../node-options.ts';
import { descriptorsOf, openFile, outletTo } from '../file-descriptors.ts';
import { PipeHandle, type Channel } from '../pipe-handle.ts';
import type { TcpHandle } from '../tcp-handle.ts';
import { whatRuns, type Found, type Invocation, type Outcome } from './commands.ts';
import { runText, starterOf, type Offspring } from './family.ts';
import { runSteps } from './shell.ts';
import realFs from 'node:fs';
import realNet from 'node:net';
import realProcess from 'node:process';

/** A descriptor of the child, as Node specifies it. */
interface Stdio {
  readonly type: 'ignore' | 'pipe' | 'overlapped' | 'inherit' | 'fd' | 'wrap';
  readonly fd?: number;
  readonly handle?: TcpHandle;
  readonly ipc?: true;
  readonly input?: Uint8Array;
}

interface Options {
  readonly file: string;
  readonly args?: readonly string[] | undefined;
  readonly cwd?: string | undefined;
  readonly envPairs?: readonly string[] | undefined;
  readonly stdio: readonly Stdio[];
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
  readonly timeout?: number;
  readonly maxBuffer?: number;
  readonly killSignal?: number;
}

const startsUs = { node: 30_000, command: 1000 };

/** The output of the real `node --v8-options`, which the command-line tool of knex runs at its start. */
let v8Options: string | null = null;

function find({ file, args = [], cwd, envPairs = [], uid, gid }: Options): (Found & { invocation: Invocation }) | null {
  const process = caller();
  if ((uid ?? 0) > 0 || (gid ?? 0) > 0) process.refuse('a child process of another user');
  const env = Object.fromEntries(envPairs.map((pair) => pair.split(/=(.*)/s, 2) as [string, string]));
  const invocation = {
    words: [file, ...args.slice(1).map(String)],
    env,
    directory: resolve(process.directory, cwd ?? ''),
  };
  const found = process.host.disk.exists(invocation.directory) ? whatRuns(invocation, process) : null;
  if (found === null || !('node' in found) || found.node.words.join() !== '--v8-options')
    return found && { ...found, invocation };
  // Tools such as knex query the V8 options before they start.
  v8Options ??= aside(() =>
    unguarded(() => execFileSync(realProcess.execPath, ['--v8-options'], { encoding: 'utf8' })),
  );
  return { outcome: { stdout: v8Options }, invocation };
}

function nodeProgram({ words, env, directory }: Invocation, prepare: () => void): Offspring {
  const { options, place } = optionsIn(words, 0);
  const valueOf = (name: string): string | undefined => options.findLast((one) => one.name === name)?.value;
  const [printed, type] = [valueOf('--print'), valueOf('--input-type')];
  const text = printed === undefined ? valueOf('--eval') : `console.log(eval(${JSON.stringify(printed)}))`;
  const more = optionsIn(splitNodeOptions(env['NODE_OPTIONS']), 0).options;
  const all = [...more, ...options].filter(({ name }) => !/^--(?:eval|print|input-type)$/.test(name));
  const node = { words: words.slice(0, place), options: all, folder: directory };
  const [first = '', ...given] = words.slice(place);
  const lacking = unsimulatedOption(node);
  if (lacking !== null) caller().refuse(`node with ${lacking}`);
  const path = text === undefined && first !== '' ? resolve(directory, first) : null;
  const argv = ['/usr/bin/node', ...(path === null ? words.slice(place) : [path, ...given])];
  const main: Offspring['main'] = (loader) => {
    const run = (code: string) => runText(loader, directory, code, type);
    if (path !== null) return loader.runFile(path);
    return text === undefined ? textOf(process.stdin).then(run) : run(text);
  };
  return { command: { argv, env, directory }, node, delayUs: startsUs.node, prepare, main };
}

function print(outcome: Outcome): null {
  const { stdin, stdout, stderr } = process;
  if (outcome.copies) stdin.pipe(stdout, { end: false });
  if (outcome.stdout?.length) stdout.write(outcome.stdout);
  if (outcome.stderr) stderr.write(outcome.stderr);
  if (outcome.takesMs) setTimeout(() => undefined, outcome.takesMs);
  process.exitCode = outcome.code;
  return null;
}

function offspringOf(
  { invocation: { words, env, directory }, ...found }: Found & { invocation: Invocation },
  prepare: () => void,
): Offspring {
  if ('node' in found) return nodeProgram(found.node, prepare);
  const main = () => ('steps' in found ? runSteps(found.steps) : print(found.outcome));
  return { command: { argv: words, env, directory }, delayUs: startsUs.command, main };
}

/** The child's end of the IPC channel to its parent, which `process.send` writes to. */
export const channelOf = (process: Process): { open: (() => PipeHandle) | null } =>
  process.own('channel to the parent', () => ({ open: null }));

/** As in Node, stdin keeps the process alive only while the program reads it. */
function stdinOver(handle: TcpHandle): realNet.Socket {
  const stdin = new realNet.Socket({ handle, readable: true, writable: false, manualStart: true } as object);
  return stdin.on('pause', () => handle.unref()).on('resume', () => handle.ref());
}

const noDescriptor = (): never => caller().refuse('process.channel.fd');

function connect(
  parent: Process,
  child: Process,
  { type, fd: from = -1, handle, ipc }: Stdio,
  fd: number,
  passing: Channel['passing'],
): void {
  const reads = (make: () => TcpHandle): void => {
    child.input = () => stdinOver(make());
  };
  const writesTo =
    (connection: Connection | null): Outlet =>
    (chunk) =>
      void connection?.write(chunk);
  if (type === 'ignore') child.outlets[fd] = () => undefined;
  else if (handle === undefined) {
    if (fd > 0) child.outlets[fd] = outletTo(from);
    else if (openFile(from) instanceof Sink) child.input = from === 0 ? parent.input : null;
    else {
      descriptorsOf(child).close(0);
      descriptorsOf(child).add(openFile(from));
      child.input = () => (caller().builtin('fs') as typeof realFs).createReadStream('', { fd: 0, autoClose: false });
    }
  } else if (type === 'wrap') {
    if (fd === 0) reads(() => handle.copy());
    else child.outlets[fd] = writesTo(handle.connection);
  } else {
    const [near, far] = pipeBetween(parent.world, parent, child, contextFor(parent, 'PIPEWRAP'));
    far.moveTo(child, contextFor(child, 'PIPEWRAP'));
    handle.use(near);
    near.pause();
    if (ipc) {
      const channel: Channel = { passing, sent: [], coming: [] };
      Object.assign(handle, { channel });
      const other = { passing, sent: channel.coming, coming: channel.sent };
      channelOf(child).open = () =>
        Object.defineProperties(PipeHandle.over(far), { channel: { value: other }, fd: { get: noDescriptor } });
    } else if (fd === 0) reads(() => PipeHandle.over(far));
    else child.outlets[fd] = writesTo(far);
  }
}

/** Replaces the class of `process_wrap`. `prepare` runs first in a child that is a Node.js program. */
export const processClass = (prepare: () => void, passing: Channel['passing']): new () => object =>
  class ProcessHandle extends Hold {
    readonly #process = caller();
    #child: Process | null = null;
    pid: number | undefined;
    onexit: (code: number, signal?: string) => void = () => undefined;

    constructor() {
      super('ProcessWrap');
    }
    spawn(file: string, ...more: readonly unknown[]): number {
      const [args, cwd, envPairs, stdio, , uid, gid] = more;
      const options = { file, args, cwd, envPairs, stdio, uid, gid } as Options;
      const process = this.#process;
      const found = find(options);
      if (found === null) {
        // The child's pipes close at once.
        for (const { handle, type } of options.stdio) if (type !== 'wrap') handle?.use(closedPipe(process));
        return errnoOf('ENOENT');
      }
      const other = options.stdio.findIndex(({ type, ipc }, fd) => fd > 2 && type !== 'ignore' && !ipc);
      if (other >= 0) process.refuse(`descriptor ${other} of a child process`);
      const context = contextNow('PROCESSWRAP');
      const exit = (how: string): void => {
        const [code, signal] = how.startsWith('code ') ? [Number(how.slice(5)) & 255, ''] : [0, how];
        // The exit is reported after the child's last output.
        if (process.isAlive) process.after(200, 'child ends', () => this.onexit(code, signal), 0, context);
      };
      const child = starterOf(process)(offspringOf(found, prepare), { line: process.parent.line, exit });
      Object.assign(child.self, { ppid: process.pid, argv0: options.args?.[0] });
      options.stdio.forEach((one, fd) => connect(process, child, one, fd, passing));
      this.#child = child;
      this.pid = child.pid;
      this.setActive(true);
      return 0;
    }
    kill(number: number): number {
      if (this.#child?.isAlive !== true) return errnoOf('ESRCH');
      const signal = signalNamed(number);
      if (signal !== undefined) this.#child.sendSignal(signal);
      return 0;
    }
    close(): void {
      this.setActive(false);
      this.#child = null;
    }
  };

function closedPipe(process: Process): Connection {
  const [near, far] = pipeBetween(process.world, process, process, contextFor(process, 'PIPEWRAP'));
  far.close();
  return near;
}

/**
 * Replaces `spawn_sync`. Node.js children are refused: their events would have to run in the middle of the current one.
 */
export function spawnSync(options: Options): object {
  const process = caller();
  const found = find(options);
  if (found === null) return { error: errnoOf('ENOENT'), status: null, signal: null, output: null, pid: 0 };
  if ('node' in found) return process.refuse('a program for Node.js that is started by spawnSync or execSync');
  if ('steps' in found) return process.refuse(`the shell command "${options.args?.[2]}" by spawnSync or execSync`);
  const { copies, stdout = '', stderr = '', code = 0, takesMs = 0 } = found.outcome;
  const { stdio, timeout = 0, maxBuffer = Infinity, killSignal = constants.signals.SIGTERM } = options;
  const isLate = timeout > 0 && timeout < takesMs;
  process.host.block(startsUs.command + 1000 * (isLate ? timeout : takesMs));
  const { fd: from, input = copies && from !== undefined ? realFs.readFileSync(from) : '' } = stdio[0] ?? {};
  const printed = ['', copies ? input : stdout, stderr].map((one) => Buffer.from(one));
  const output = stdio.map(({ type, fd: to }, fd) => {
    const chunk = printed[fd] ?? Buffer.alloc(0);
    if (fd > 0 && to !== undefined && chunk.length > 0) realFs.writeSync(to, chunk);
    return fd > 0 && type === 'pipe' ? chunk : null;
  });
  const pid = 100 + process.host.next('process');
  const error = isLate ? 'ETIMEDOUT' : output.some((one) => (one?.length ?? 0) > maxBuffer) ? 'ENOBUFS' : null;
  if (error === null) return { status: code, signal: null, output, pid };
  return { error: errnoOf(error), status: null, signal: signalNamed(killSignal), output, pid };
}
