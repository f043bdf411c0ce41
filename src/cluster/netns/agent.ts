/**
 * The agent: the process inside the namespaces. It reads the control node's commands from stdin and reports on stdout.
 * Its parent is a shell that is pid 1 of their pid namespace, and so adopts and reaps all orphans. That shell exits with
 * the agent, so nothing that the agent started outlives it, not even a stopped process. The agent exits at the end of
 * its input, so it never outlives the control node.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';

import { callsByLine } from '../calls-by-line.ts';
import type { Skew } from '../faults.ts';
import { hostNft, type Nft } from '../nft.ts';
import { lineReader } from '../node-log.ts';
import { nodeProcesses, type NodeProcesses, type ProcessRole } from '../node-processes.ts';
import { isInNamespace, seesProcesses, type ProcessSignal } from '../process-tree.ts';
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

export interface SpawnOptions {
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly cwd?: string;
  /** The name under which the process is signalled, with the others of that group. Default: its own name. */
  readonly group?: string;
  readonly role?: ProcessRole;
}

/** The agent's commands. */
export type AgentOrders = ReturnType<typeof ordersOn>;

/** `detached`: each long-lived process leads a process group of its own. */
export function ordersOn(groups: Map<string, NodeProcesses>, control: () => AgentListener, { detached = false } = {}) {
  let nft: Nft | null = null;
  const running = new Set<string>();
  // Read once: if this parent is killed, the next one has children that are not Clew's.
  const reaper = process.ppid;
  return {
    run: runCommand,
    seesProcesses,
    /** Runs an nftables script. Its tables disappear with the namespaces. */
    nft: (script: string): Promise<string> => (nft ??= hostNft('')).run(script),
    /** Starts a program of Clew's own, as `serveCommand` does. It ends with the namespaces, too. */
    async serve(argv: Command['argv']): Promise<void> {
      await serveCommand(argv);
    },
    /**
     * Makes a group that also has the orphans which the agent's parent adopts. With `network`, the path of a network
     * namespace, it has only those in that namespace.
     */
    addNode(group: string, network?: string): void {
      const processes = nodeProcesses(({ pid, parent }) => {
        if (parent !== reaper || pid === process.pid) return false;
        return network === undefined || isInNamespace(pid, 'net', network);
      });
      groups.set(group, processes);
    },
    /** Starts a process under a unique name, and resolves to its pid. Its output and exit are reported later. */
    async spawn(
      name: string,
      [command = '', ...args]: readonly string[],
      { env: variables, cwd, group = name, role = 'program' }: SpawnOptions = {},
    ): Promise<number> {
      if (running.has(name)) throw new Error(`${name} is already running`);
      const env = { ...process.env, ...variables };
      const child = spawn(command, args, { cwd, env, detached, stdio: ['ignore', 'pipe', 'pipe'] });
      await once(child, 'spawn');
      const processes = groups.get(group) ?? nodeProcesses();
      groups.set(group, processes);
      running.add(name);
      processes.add(child, role, (how) => {
        running.delete(name);
        control().exit(name, how);
      });
      for (const stream of [child.stdout, child.stderr]) {
        const onLine = lineReader((text) => control().line(name, text));
        stream.setEncoding('utf8').on('data', onLine);
      }
      return child.pid as number;
    },
    /** Resolves when the signal has had its effect on the whole group. An unknown group is ignored. */
    signal: async (group: string, signal: ProcessSignal): Promise<void> => groups.get(group)?.signal(signal),
    isAwake: (group: string): boolean => groups.get(group)?.isAwake() ?? false,
    /** Skews the wall clock of the group's processes. */
    skew: (group: string, skew: Skew, since: number) => groups.get(group)?.clock.set(skew, since),
    /** By how many ms their wall clock is off. */
    skewMs: (group: string) => groups.get(group)?.clock.skewMs() ?? 0,
  };
}

/** Serves until the input ends, then ends everything and removes `directory`. */
export function runAgent(directory: string): void {
  const groups = new Map<string, NodeProcesses>();
  const end = async (): Promise<void> => {
    await Promise.allSettled([...groups.values()].map((group) => group.signal('SIGKILL')));
    removeWorkspace(directory);
    process.exit(0);
  };
  // Programs inherit this as their working directory.
  process.chdir(directory);
  const orders = ordersOn(groups, () => control);
  const { theirs: control } = callsByLine<AgentListener, AgentOrders>(orders, process.stdin, process.stdout, {
    eventNames: ['ready', 'line', 'exit'],
  });
  process.stdin.on('close', () => void end());
  // The control node has gone. The end of the input follows, and shuts everything down.
  process.stdout.on('error', () => undefined);
  void control.ready();
}
