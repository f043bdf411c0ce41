/**
 * The `local` cluster: machines are plain processes on this one, without root or containers, on any OS. Their real
 * network can't be partitioned, so their programs send all messages through Clew's router, which injects the faults.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join, resolve } from 'node:path';
import type { Duplex } from 'node:stream';
import type { NodeId } from '../../definitions/protocol.ts';
import type { Program } from '../../definitions/server.ts';
import { attempt, RunError } from '../../core/errors.ts';
import { assertionFiles } from '../assertion-files.ts';
import { realClock } from '../clock.ts';
import type { ServerOptions } from '../cluster.ts';
import { noDisk } from '../disks.ts';
import { realProcesses, type Capabilities } from '../faults.ts';
import type { Listener, Platform, ProgramListener, ServerMachine, ServerMachines } from '../machines/platform.ts';
import { lineReader } from '../node-log.ts';
import { keptLines } from '../../core/printed.ts';
import { nodeProcesses, type NodeProcesses, type ProcessRole } from '../node-processes.ts';
import { statOf } from '../process-tree.ts';
import { startDriver } from '../servers/driver-client.ts';
import { makeWorkspace, removeWorkspace } from '../workspace.ts';
import { makeRouter, type Router } from './router.ts';
import { latencies } from './latencies.ts';

const capabilities: Capabilities = {
  ...realProcesses,
  cut: true,
  loss: true,
  delay: true,
  duplicate: true,
  reorder: true,
  kill: true,
  pause: true,
  anew: true,
  clock: 'all programs have the clock of this machine',
  bandwidth: 'messages have no size',
};

/**
 * Marks the processes of a node. Clew can't adopt their orphans here, so a daemon that also replaces its environment is
 * not found.
 */
const nodeVariable = 'CLEW_NODE_DIRECTORY';

/** The processes that belong to one directory: a node's, or that of the clients. */
class Programs {
  readonly processes: NodeProcesses;
  readonly #directory: string;
  constructor(directory: string) {
    const since = statOf(process.pid)?.startTime ?? 0;
    const isMarked = (pid: number): boolean =>
      attempt(() => readFileSync(`/proc/${pid}/environ`).includes(`${nodeVariable}=${directory}\0`), false);
    this.#directory = directory;
    this.processes = nodeProcesses(
      ({ pid, parent, startTime }) => startTime >= since && parent !== process.pid && isMarked(pid),
    );
  }
  /**
   * `channel` is the kind of the program's file descriptor 3. Either kind closes when this process ends, which the
   * program notices.
   */
  async start(
    { command: [name = '', ...args], env, cwd = '' }: Program,
    role: ProcessRole,
    { line, exit }: ProgramListener,
    channel: 'pipe' | 'ipc' = 'pipe',
  ): Promise<ChildProcess> {
    const child = spawn(name, args, {
      cwd: resolve(this.#directory, cwd),
      stdio: ['ignore', 'pipe', 'pipe', channel],
      env: { ...process.env, ...env, CLEW_WIRE: '3', [nodeVariable]: this.#directory },
    });
    await once(child, 'spawn');
    this.processes.add(child, role, exit);
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', lineReader(line));
    return child;
  }
}

interface Site {
  readonly home: string;
  readonly router: Router;
  readonly listener: Listener;
}

type LocalMachine = ServerMachine & { readonly isAwake: () => boolean };

/** According to the kernel, the process exists and is not stopped. */
const isAwake = ({ pid }: ChildProcess): boolean => pid !== undefined && statOf(pid)?.isStopped === false;

function localMachine(name: NodeId, host: string, { home, router, listener }: Site): LocalMachine {
  const directory = join(home, name);
  mkdirSync(directory);
  const own = new Set<ChildProcess>();
  const onLine = (text: string): void => listener.line(name, text);
  const programs = new Programs(directory);
  const { processes } = programs;
  return {
    name,
    host,
    directory,
    ...noDisk(realProcesses.power),
    assertions: assertionFiles(`${directory}-assertions`),
    runs: () => own.size > 0,
    isAwake: () => [...own].some(isAwake),
    kill: () => processes.signal('SIGKILL'),
    pause: () => processes.signal('SIGSTOP'),
    resume: () => processes.signal('SIGCONT'),
    async empty() {
      rmSync(directory, { recursive: true, force: true });
      mkdirSync(directory);
    },
    async write(files) {
      for (const [file, text] of Object.entries(files)) writeFileSync(join(directory, file), text);
    },
    async run(started) {
      for (const program of started) {
        const exit = (how: string): void => {
          own.delete(child);
          listener.exit(name, program.command[0] ?? '', how);
        };
        const child: ChildProcess = await programs.start(program, 'program', { line: onLine, exit });
        own.add(child);
        router.plug(name, child.stdio[3] as Duplex);
      }
    },
    async execute(program) {
      const printed = keptLines(onLine, program.isQuiet);
      const ended = Promise.withResolvers<string>();
      await programs.start(program, 'command', { line: printed.line, exit: ended.resolve });
      const how = await ended.promise;
      if (how !== 'code 0') throw new RunError(`${program.command.join(' ')} ended with ${how}`);
      return printed.text();
    },
    hears: async () =>
      processes.isAwake() ? { incarnation: '', skewMs: 0, ...router.connectivityOf(name), probes: {} } : null,
    skew: () => Promise.resolve(),
    skewMs: () => Promise.resolve(0),
  };
}

export function localPlatform({ runId, nodes, seed, deployment }: ServerOptions): Platform<ServerMachines> {
  const router = makeRouter(nodes, seed, latencies(deployment.settings));
  const open = async (listener: Listener): Promise<ServerMachines> => {
    const net = await ownNetwork();
    const home = makeWorkspace(runId);
    const clients = new Programs(home);
    const site = { home, router, listener };
    const all = nodes.map((name, index) => localMachine(name, `${net.prefix}.${index + 1}`, site));
    router.start(() => all.map((machine) => machine.isAwake()));
    return {
      all,
      network: router.faults,
      startClients: startDriver({
        home,
        async runClients(command, clientListener) {
          await clients.start({ command }, 'program', clientListener, 'ipc');
        },
      }),
      async stop() {
        router.stop();
        await Promise.allSettled([clients.processes.signal('SIGKILL'), ...all.map((machine) => machine.kill())]);
        net.release();
        removeWorkspace(home);
      },
    };
  };
  return { kind: 'local', clock: realClock, capabilities, messages: router.messages, open };
}

/** A run reserves its address range by listening on this port, which no program uses. */
const lockPort = 7699;
const attemptsMax = 50;

/** A range of loopback addresses that no other run uses until it is released. */
async function ownNetwork(): Promise<{ readonly prefix: string; readonly release: () => void }> {
  for (let i = 0; i < attemptsMax; i++) {
    const prefix = `127.${1 + ((process.pid + i) % 250)}.${1 + Math.floor((process.pid / 250) % 250)}`;
    const lock = createServer();
    lock.listen(lockPort, `${prefix}.254`);
    const isOwn = await once(lock, 'listening').then(
      () => true,
      () => false,
    );
    if (isOwn) return { prefix, release: () => void lock.close() };
  }
  throw new RunError(
    `no free addresses: this machine needs all of 127.0.0.0/8, as Linux has it, or fewer runs at once`,
  );
}
