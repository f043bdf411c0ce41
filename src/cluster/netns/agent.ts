/**
 * The agent: the process inside the namespaces. It reads the control node's commands from stdin and reports on stdout.
 * It is pid 1 of its pid namespace, so nothing that it started outlives it, not even a stopped process. It exits at the
 * end of its input, so it never outlives the control node.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';

import { callsByLine } from '../calls-by-line.ts';
import type { Skew } from '../faults.ts';
import { hostNft, type Nft } from '../nft.ts';
import { lineReader } from '../node-log.ts';
import { signalTree, stateOfTree, terminate, treeOf, type ProcessSignal } from '../process-tree.ts';
import { processClock, type ProcessClock } from '../process-clock.ts';
import { runCommand, serveCommand, type Command } from '../tools.ts';
import { removeWorkspace } from '../workspace.ts';

/** Receives the agent's reports about itself and the processes that it started. */
export interface AgentListener {
  /** The agent accepts commands. */
  readonly ready: () => void;
  readonly line: (name: string, text: string) => void;
  /** `how` is `code 0` or the name of the signal. */
  readonly exit: (name: string, how: string) => void;
}

export interface Running {
  readonly child: ChildProcess;
  readonly clock: ProcessClock;
  readonly gone: Promise<void>;
}

/** The agent's commands. */
export type AgentOrders = ReturnType<typeof ordersOn>;

/** `detached`: each long-lived process leads a process group of its own. */
export function ordersOn(processes: Map<string, Running>, control: () => AgentListener, { detached = false } = {}) {
  let nft: Nft | null = null;
  return {
    run: runCommand,
    /** Runs an nftables script. Its tables disappear with the namespaces. */
    nft: (script: string): Promise<string> => (nft ??= hostNft('')).run(script),
    /** Starts a program of Clew's own, as `serveCommand` does. It ends with the namespaces, too. */
    async serve(argv: Command['argv']): Promise<void> {
      await serveCommand(argv);
    },
    /**
     * Starts a long-lived process under a unique name. Resolves when it runs; its output and exit are reported later.
     */
    async spawn(
      name: string,
      [command = '', ...args]: readonly string[],
      environment: Readonly<Record<string, string>> = {},
      cwd?: string,
    ): Promise<void> {
      if (processes.has(name)) throw new Error(`${name} is already running`);
      const env = { ...process.env, ...environment };
      const child = spawn(command, args, { cwd, env, detached, stdio: ['ignore', 'pipe', 'pipe'] });
      await once(child, 'spawn');
      const clock = processClock(() => treeOf(child.pid ?? 0).map(({ pid }) => pid));
      // 'close' comes after the last line has been read.
      const gone = new Promise<void>((resolve) => {
        child.once('close', (code, signal) => {
          processes.delete(name);
          clock.stop();
          control().exit(name, signal ?? `code ${code}`);
          resolve();
        });
      });
      processes.set(name, { child, clock, gone });
      for (const stream of [child.stdout, child.stderr]) {
        const onLine = lineReader((text) => control().line(name, text));
        stream.setEncoding('utf8').on('data', onLine);
      }
    },
    /**
     * Sends a signal to a process and its descendants. For SIGKILL, resolves when the process is gone. An unknown name
     * is ignored.
     */
    async signal(name: string, signal: ProcessSignal): Promise<void> {
      const target = processes.get(name);
      if (target?.child.pid === undefined) return;
      if (signal === 'SIGTERM') terminate(target.child);
      else signalTree(target.child.pid, signal);
      if (signal === 'SIGKILL') await target.gone;
    },
    stateOf: (name: string) => stateOfTree(processes.get(name)?.child.pid),
    /** Skews the wall clock of a process and its descendants. */
    skew: (name: string, skew: Skew, since: number) => processes.get(name)?.clock.set(skew, since),
    /** By how many ms the wall clock of the process is off. */
    skewMs: (name: string) => processes.get(name)?.clock.skewMs() ?? 0,
  };
}

/** Serves until the input ends, then ends everything and removes `directory`. */
export function runAgent(directory: string): void {
  const processes = new Map<string, Running>();
  const end = async (): Promise<void> => {
    for (const { child } of processes.values()) if (child.pid !== undefined) signalTree(child.pid, 'SIGKILL');
    await Promise.all([...processes.values()].map(({ gone }) => gone));
    removeWorkspace(directory);
    process.exit(0);
  };
  // Programs inherit this as their working directory.
  process.chdir(directory);
  const orders = ordersOn(processes, () => control);
  const { theirs: control } = callsByLine<AgentListener, AgentOrders>(orders, process.stdin, process.stdout, {
    eventNames: ['ready', 'line', 'exit'],
  });
  process.stdin.on('close', () => void end());
  // The control node has gone. The end of the input follows, and shuts everything down.
  process.stdout.on('error', () => undefined);
  void control.ready();
}
