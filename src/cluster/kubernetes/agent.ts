/**
 * The agent inside a pod: the agent of a host, with orders for a container that Clew has not started. Each pod has two.
 * One has the pod's network, and outlives restarts of the server. The other is among the server's processes.
 */

import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { attempt } from '../../core/errors.ts';
import type { Skew } from '../faults.ts';
import type { TcpAddress } from '../local-ports.ts';
import { processClock } from '../process-clock.ts';
import { signalProcess } from '../signal-process.ts';
import { runHostAgent } from '../ssh/agent.ts';
import { runCommand } from '../tools.ts';
import { pingPort } from '../traffic.ts';

const pingEveryMs = 100;
const lookEveryMs = 200;
const connectsWithinMs = 1500;
const hasClockFaults = process.arch === 'x64';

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

type Variables = Readonly<Record<string, string | undefined>>;

const variablesOf = (pid: number): Variables =>
  Object.fromEntries(
    [...fileOf(String(pid), 'environ').matchAll(/(?:^|\0)(\w+)=([^\0]*)/g)].map(([, name = '', value]) => [
      name,
      value,
    ]),
  );

const apiServerIn = (variables: Variables): TcpAddress => ({
  host: variables['KUBERNETES_SERVICE_HOST'] ?? '',
  port: Number(variables['KUBERNETES_SERVICE_PORT']),
});

/** The host may be a name. */
async function resolved({ host, port }: TcpAddress): Promise<readonly TcpAddress[]> {
  if (host === '' || !Number.isInteger(port)) return [];
  return (await lookup(host, { all: true }).catch(() => [])).map(({ address }) => ({ host: address, port }));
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
      if (hasClockFaults) clock.set(skew, Date.now());
      // Healing sets every clock right. Only a new pod on another kind of machine gets this far with a skew.
      else if (skew.offsetMs !== 0 || skew.rate !== 1)
        throw new Error('clocks can be set on x86-64 only: leave out the fault "clock"');
    },
    serverSkewMs: (): number => (hasClockFaults ? clock.skewMs() : 0),
    /**
     * The kubelet tells each container where the API server is, but a container's variables may differ from the agent's.
     * `declared` are those of its spec, since a server may overwrite its environment with its title.
     */
    async findApiServer(declared: Variables): Promise<readonly TcpAddress[]> {
      const all = [declared, ...processes().map(variablesOf)].map((own) => ({ ...process.env, ...declared, ...own }));
      const distinct = new Map([process.env, ...all].map(apiServerIn).map((one) => [`${one.host} ${one.port}`, one]));
      return (await Promise.all([...distinct.values()].map(resolved))).flat();
    },
    /** As Kubernetes names it. */
    architecture: (): string => (process.arch === 'x64' ? 'amd64' : process.arch),
  };
}

/**
 * Takes free ports for the agent's life, so that the kernel gives them to no other process. Each is bound by an idle
 * connection, beside which the agent can bind it again.
 */
async function holdPorts(count: number): Promise<readonly number[]> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const ports: number[] = [];
  for (let i = 0; i < count; i++) {
    const socket = connect({ host: '127.0.0.1', port, localAddress: '0.0.0.0' });
    await Promise.all([once(socket, 'connect'), once(server, 'connection')]);
    ports.push((socket.address() as AddressInfo).port);
  }
  server.close();
  return ports;
}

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
    /** Runs the script now, and then as long as the agent lives. */
    async repeatNft(input: string, everyMs: number): Promise<void> {
      const run = () => runCommand({ argv: ['nft', '-f', '-'], input });
      await run();
      setInterval(() => void run().catch(() => undefined), everyMs);
    },
    holdPorts,
    reaches: (address: TcpAddress): Promise<boolean> =>
      new Promise((resolve) => {
        const socket = connect({ ...address, timeout: connectsWithinMs });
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
  if (hasClockFaults) processClock(() => processesOf(container)).set({ offsetMs: 0, rate: 1 }, Date.now());
}
