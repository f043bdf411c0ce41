/** Attaches gdb or Delve to a process of the simulated Linux kernel. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findTool } from '../../cluster/tools.ts';
import { attempt, RunError, unknownName, UsageError } from '../../core/errors.ts';
import { quote } from '../../core/shell.ts';
import { formatMoment, type StoppedRun } from '../../runner/replay/stopped-replay.ts';
import {
  loadLinuxDebugger,
  type Connection,
  type Executable,
  type Kernel,
  type Thread,
} from '../../sim/programs/index.ts';
import { allowStops, startDebugger, type Attachment } from './attachment.ts';
import { say } from '../terminal.ts';
import type { DebugOptions } from './options.ts';

/** A debugger that is about to connect. */
interface Client {
  readonly connection: Connection;
  /** Null if the user starts it. */
  readonly exited: Promise<void> | null;
}

const installDelve = 'go install github.com/go-delve/delve/cmd/dlv@latest';
const pollMs = 10;

const listen = async (port: number): Promise<Connection> => (await loadLinuxDebugger()).Connection.listen(port);

async function chooseThread(kernel: Kernel, wanted: string | undefined): Promise<Thread> {
  const { describeProcess, processesOf } = await loadLinuxDebugger();
  const all = processesOf(kernel);
  const namesOf = ({ program, pid }: (typeof all)[number]): readonly string[] => [basename(program.path), String(pid)];
  const chosen = all.find((one) => wanted === undefined || namesOf(one).includes(wanted));
  if (chosen === undefined) throw unknownName('process', wanted ?? '', all.flatMap(namesOf));
  const others = all.filter((one) => one !== chosen).map(describeProcess);
  say(
    `${kernel.host.name}: ${describeProcess(chosen)}${others.length === 0 ? '' : `; --process selects one of ${others.join(', ')}`}`,
  );
  return chosen.threads[0] as Thread;
}

function chooseDebugger({ language, path }: Executable, options: DebugOptions): 'gdb' | 'dlv' {
  const requested = options.debugger;
  if (requested === 'inspector') throw new UsageError(`${basename(path)} is no Node.js program: use gdb or dlv`);
  if (requested === 'dlv' && language !== 'go') throw new UsageError(`${basename(path)} is no Go program: use gdb`);
  if (language === 'go' && requested !== 'gdb') {
    if (findTool('dlv') !== null) return 'dlv';
    if (requested === 'dlv' || findTool('gdb') === null)
      throw new UsageError(`Delve is not on the PATH: ${installDelve}`);
    say(`note: using gdb, since Delve is not on the PATH (${installDelve})`);
  }
  if (options.port === undefined && findTool('gdb') === null)
    throw new UsageError('gdb is not on the PATH: install it, as with "apt install gdb"');
  return 'gdb';
}

async function startGdb(file: string, { port, args }: DebugOptions): Promise<Client> {
  const connection = await listen(port ?? 0);
  // The server names libraries by their real paths. Without hardware watchpoints, gdb watches by stepping.
  const settings = ['sysroot /', 'can-use-hw-watchpoints 0', 'remotetimeout 60', 'print symbol-loading off'];
  const commands = [...settings.map((setting) => `set ${setting}`), `target remote 127.0.0.1:${connection.port}`];
  const argv = ['gdb', '-q', file, ...commands.flatMap((command) => ['-ex', command]), ...args];
  if (port === undefined) return { connection, exited: startDebugger(argv, { hasTerminal: true }) };
  say(`waiting for: ${argv.map(quote).join(' ')}`);
  return { connection, exited: null };
}

/**
 * Delve can't be given the address of a GDB server. Its backend "lldb" chooses a port, starts `lldb-server` from the PATH,
 * and connects to that port. So a script of that name reports the port, and lives as long as Delve does.
 */
async function startDelve(file: string, { port, args }: DebugOptions): Promise<Client> {
  const folder = mkdtempSync(join(tmpdir(), 'clew-delve-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  const script = '#!/bin/sh\necho "$2" >"$0.port"\nwhile [ -d "/proc/$PPID" ]; do sleep 1; done\n';
  writeFileSync(join(folder, 'lldb-server'), script, { mode: 0o700 });
  const headless = port === undefined ? [] : ['--headless', `--listen=127.0.0.1:${port}`];
  const env = { ...process.env, PATH: `${folder}${delimiter}${process.env['PATH']}` };
  const argv = [findTool('dlv') ?? 'dlv', 'exec', '--backend=lldb', ...headless, ...args, file];
  const state = { hasExited: false };
  const exited = startDebugger(argv, { hasTerminal: port === undefined, env }).then(() => {
    state.hasExited = true;
    remove();
  });
  while (!state.hasExited) {
    const [, chosen] = /:(\d+)\n/.exec(attempt(() => readFileSync(join(folder, 'lldb-server.port'), 'utf8'), '')) ?? [];
    if (chosen !== undefined) return { connection: await listen(Number(chosen)), exited };
    await sleep(pollMs);
  }
  throw new RunError('dlv has ended before it connected');
}

/** Resolves when the debugger first resumes the process. No event may run meanwhile. Null for a JVM, unless gdb is asked for. */
export async function attachNative(
  { nowMs }: StoppedRun,
  kernel: Kernel,
  options: DebugOptions,
): Promise<Attachment | null> {
  const { checkSymbols, GdbServer, inspectExecutable } = await loadLinuxDebugger();
  const thread = await chooseThread(kernel, options.process);
  const executable = inspectExecutable(thread);
  if (executable.language === 'java' && options.debugger === undefined) return null;
  const name = chooseDebugger(executable, options);
  if (options.symbols !== undefined) checkSymbols(executable.path, options.symbols);
  else if (!executable.hasDebugInfo) {
    const build = executable.language === 'go' ? 'without -ldflags="-s -w"' : 'with -g';
    say(`note: ${executable.path} has no debug information: build a copy ${build}, and pass it as --symbols`);
  }

  const restore = allowStops({ hasTerminal: options.port === undefined });
  try {
    const start = name === 'dlv' ? startDelve : startGdb;
    const { connection, exited } = await start(resolve(options.symbols ?? executable.path), options);
    if (exited !== null && !(await Promise.race([connection.accepted.then(() => true), exited.then(() => false)]))) {
      connection.close();
      throw new RunError(`${name} has ended before it connected`);
    }
    await connection.accepted;
    void exited?.then(restore);
    const onDetach = exited === null ? restore : (): void => undefined;
    const server = new GdbServer(connection, thread, { now: () => formatMoment(nowMs()), onDetach });
    server.attach();
    return {
      async end() {
        server.endRun();
        await exited;
      },
    };
  } catch (thrown) {
    restore();
    throw thrown;
  }
}
