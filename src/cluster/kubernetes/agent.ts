/**
 * The agent inside a pod: the agent of a host, with orders for a container that Clew has not started. Each pod has two.
 * One has the pod's network, and outlives restarts of the server. The other is among the server's processes.
 */

import { createSocket } from 'node:dgram';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { attempt } from '../../core/errors.ts';
import type { Skew } from '../faults.ts';
import { processClock } from '../process-clock.ts';
import { signalProcess } from '../signal-process.ts';
import { runHostAgent } from '../ssh/agent.ts';

const pingPort = 47_100;
const pingEveryMs = 100;
const lookEveryMs = 200;
const connectsWithinMs = 1500;

/** Stands for a container that has a process namespace of its own, in which it has process 1. */
export const ownNamespace = 'own';

const ofProcess = (pid: string, read: (folder: string) => string): string | null =>
  attempt<string | null>(() => read(`/proc/${pid}`), null);
const mountsOf = (pid: string): string | null => ofProcess(pid, (folder) => readlinkSync(`${folder}/ns/mnt`));
const fileOf = (pid: string, name: string): string =>
  ofProcess(pid, (folder) => readFileSync(`${folder}/${name}`, 'utf8')) ?? '';

/** The processes of a container, the oldest first. Where containers share their processes, its cgroup has its id. */
function processesOf(container: string): readonly number[] {
  const ofFirst = mountsOf('1');
  const isInside = (pid: string): boolean =>
    container === ownNamespace ? mountsOf(pid) === ofFirst : fileOf(pid, 'cgroup').includes(container);
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && isInside(name) && !/^State:\s+Z/m.test(fileOf(name, 'status')))
    .map(Number)
    .sort((a, b) => a - b);
}

function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      signalProcess(pid, signal);
    } catch (thrown) {
      if ((thrown as NodeJS.ErrnoException).code !== 'ESRCH') throw thrown;
    }
  }
}

function processOrders() {
  let container = ownNamespace;
  const processes = (): readonly number[] => processesOf(container);
  const clock = processClock(processes);
  /** The processes that a pause has stopped. A probe that the kubelet starts later is not part of the server. */
  let paused: readonly number[] | null = null;
  return {
    /** The agent ends with this container, also where the kernel does not see to that. */
    adopt(id: string): void {
      container = id;
      setInterval(() => processes().length === 0 && process.exit(), lookEveryMs);
    },
    signalServer(signal: NodeJS.Signals): void {
      const pids = processes();
      signalAll(pids, signal);
      paused = signal === 'SIGSTOP' ? pids : null;
    },
    /** As the kubelet does, it tells only the main process. */
    terminateServer: (): void => signalAll(processes().slice(0, 1), 'SIGTERM'),
    isServerAwake: (): boolean =>
      (paused ?? processes()).some((pid) => /^State:\s+[^TtZ]/m.test(fileOf(String(pid), 'status'))),
    skewServer(skew: Skew): void {
      if (process.arch !== 'x64') throw new Error('clocks can be set on x86-64 only: leave out the fault "clock"');
      clock.set(skew, Date.now());
    },
    serverSkewMs: (): number => clock.skewMs(),
  };
}

/** Every container learns the API server's address from the kubelet. */
const apiServer = () => ({
  host: process.env['KUBERNETES_SERVICE_HOST'] ?? '',
  port: Number(process.env['KUBERNETES_SERVICE_PORT']),
});

function networkOrders() {
  const heardAtMs = new Map<string, number>();
  let pings = { from: '', to: [] as readonly string[] };
  return {
    /** The pings show whether a partition has taken effect, independently of the servers. */
    startPings(): void {
      const socket = createSocket('udp4').bind(pingPort);
      socket.on('message', (node) => heardAtMs.set(String(node), performance.now()));
      setInterval(() => {
        for (const address of pings.to) socket.send(pings.from, pingPort, address, () => undefined);
      }, pingEveryMs);
    },
    ping: (from: string, to: readonly string[]): void => void (pings = { from, to }),
    heardMs: (): Record<string, number> =>
      Object.fromEntries([...heardAtMs].map(([node, atMs]) => [node, performance.now() - atMs])),
    apiServer,
    reachesApiServer: (): Promise<boolean> =>
      new Promise((resolve) => {
        const socket = connect({ ...apiServer(), timeout: connectsWithinMs });
        const end = (isConnected: boolean): void => {
          socket.destroy();
          resolve(isConnected);
        };
        socket.on('connect', () => end(true));
        for (const failure of ['timeout', 'error']) socket.on(failure, () => end(false));
      }),
  };
}

export type PodOrders = ReturnType<typeof processOrders> & ReturnType<typeof networkOrders>;

/** The guard runs it with `heal CONTAINER` when the agent has ended, since the server outlives the test. */
export function runPodAgent([command, container = ownNamespace]: readonly string[]): void {
  if (command === 'heal') heal(container);
  else runHostAgent({ ...processOrders(), ...networkOrders() });
}

function heal(container: string): void {
  signalAll(processesOf(container), 'SIGCONT');
  processClock(() => processesOf(container)).set({ offsetMs: 0, rate: 1 }, Date.now());
}
