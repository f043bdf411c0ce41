/** A pod of the stand-in: a network namespace, with a process namespace for each container. It does the kubelet's work itself. */

import { execFileSync, spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { addressOf, machine, type Setup } from './setup.ts';

export const sh = (script: string): string => execFileSync('sh', ['-ec', script], { encoding: 'utf8' });

export interface AgentSpec {
  readonly name: string;
  readonly command: readonly string[];
  readonly targetContainerName?: string;
}

interface Container {
  readonly child: ChildProcessWithoutNullStreams;
  readonly id: string;
  restartCount: number;
  exitCode: number | null;
}

const ownProcesses = ['unshare', '--pid', '--fork', '--kill-child', '--mount-proc'];
const childOf = (pid: number | undefined): number =>
  parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
let links = 0;

export class StandInPod extends EventEmitter<{ change: []; line: [string] }> {
  readonly name: string;
  readonly index: number;
  readonly uid = randomUUID();
  readonly #setup: Setup;
  readonly #owner: string;
  readonly #link = `pod${links++}`;
  readonly #agents: AgentSpec[] = [];
  readonly #containers = new Map<string, Container>();
  readonly #sandbox = spawn('unshare', ['--net', 'sh', '-c', 'echo; read line']);
  #isDeleted = false;

  constructor(name: string, index: number, owner: string, setup: Setup) {
    super();
    this.name = name;
    this.index = index;
    this.#owner = owner;
    this.#setup = setup;
  }

  get #names(): readonly string[] {
    return this.#setup.sidecar === undefined ? ['db'] : [this.#setup.sidecar, 'db'];
  }

  async start(): Promise<void> {
    const { localPorts, restarts = 0 } = this.#setup;
    await once(this.#sandbox.stdout, 'data');
    // A pod that gets the address of an earlier one must not wait for its peers' caches.
    sh(`ip link add ${this.#link} type veth peer name eth0 address 02:00:00:00:00:1${this.index} netns ${this.#sandbox.pid}
      ip link set ${this.#link} master pods up`);
    this.#inNetwork(`ip link set lo up; ip addr add ${addressOf(this.index)}/24 dev eth0; ip link set eth0 up`);
    if (this.#setup.ipv6 !== undefined) this.#inNetwork(`ip addr add fd88::1${this.index}/64 dev eth0 nodad`);
    if (localPorts !== undefined) this.#inNetwork(`echo ${localPorts} > /proc/sys/net/ipv4/ip_local_port_range`);
    await Promise.all(this.#names.map((name) => this.#startContainer(name, restarts)));
  }

  /** As the API server shows it. */
  toJSON(): object {
    const { ipv6, spec } = this.#setup;
    const statusOf = (name: string) => {
      const { id: containerID, restartCount, exitCode } = this.#containers.get(name) as Container;
      const state = exitCode === null ? { running: {} } : { terminated: { containerID, exitCode } };
      return { name, containerID, restartCount, state, ready: exitCode === null };
    };
    const addresses = [
      ...(ipv6 === 'only' ? [] : [addressOf(this.index)]),
      ...(ipv6 === undefined ? [] : [`fd88::1${this.index}`]),
    ];
    return {
      metadata: {
        name: this.name,
        uid: this.uid,
        ownerReferences: [{ kind: this.#owner, name: 'db', controller: true }],
      },
      spec: {
        containers: this.#names.map((name) => ({ name })),
        ephemeralContainers: this.#agents,
        nodeName: 'machine',
        ...spec,
      },
      status: {
        phase: 'Running',
        podIP: addresses[0],
        podIPs: addresses.map((ip) => ({ ip })),
        containerStatuses: this.#names.map(statusOf),
        ephemeralContainerStatuses: this.#agents.map(({ name }) => statusOf(name)),
      },
    };
  }

  addAgents(all: readonly AgentSpec[]): void {
    const { architecture = process.arch } = this.#setup;
    const NODE_OPTIONS = `--import=data:text/javascript,Object.defineProperty(process,'arch',{value:'${architecture}'})`;
    for (const agent of all.slice(this.#agents.length)) {
      const { name, command, targetContainerName: target } = agent;
      const enter =
        target === undefined
          ? [`--target=${this.#sandbox.pid}`, '--net', ...ownProcesses]
          : [`--target=${this.#firstProcess(target)}`, '--net', '--pid', 'unshare', '--mount-proc'];
      this.#run(name, [...enter, ...command], { NODE_OPTIONS }, 0);
      this.#agents.push(agent);
    }
    this.emit('change');
  }

  processOf(container: string): ChildProcessWithoutNullStreams | undefined {
    return this.#containers.get(container)?.child;
  }

  killAgents(): void {
    for (const { name } of this.#agents) this.#kill(name);
  }

  get rules(): string {
    return this.#inNetwork('nft list ruleset');
  }

  get isPaused(): boolean {
    if (this.#containers.get('db')?.exitCode !== null) return false;
    return /^State:\s+T/m.test(readFileSync(`/proc/${this.#firstProcess('db')}/status`, 'utf8'));
  }

  delete(): void {
    this.#isDeleted = true;
    for (const name of this.#containers.keys()) this.#kill(name);
    sh(`ip link del ${this.#link}`);
  }

  #kill(name: string): void {
    const { child, exitCode } = this.#containers.get(name) as Container;
    if (exitCode === null) process.kill(-(child.pid as number), 'SIGKILL');
  }

  #inNetwork(script: string): string {
    return sh(`nsenter --target=${this.#sandbox.pid} --net sh -ec '${script}'`);
  }

  #firstProcess(container: string): number {
    return childOf(this.processOf(container)?.pid);
  }

  #run(name: string, words: readonly string[], variables: object, restartCount: number): Container {
    const { PATH, TMPDIR } = process.env;
    const env = { PATH, TMPDIR, KUBERNETES_SERVICE_HOST: machine, KUBERNETES_SERVICE_PORT: '443', ...variables };
    const child = spawn('nsenter', words, { env, detached: true });
    const container: Container = { child, id: `stand-in://${randomUUID()}`, restartCount, exitCode: null };
    child.stdin.on('error', () => undefined);
    child.on('exit', (code) => {
      // `unshare` reports a killed child as code 1.
      container.exitCode = code === 0 ? 0 : 137;
      this.emit('change');
    });
    this.#containers.set(name, container);
    return container;
  }

  async #startContainer(name: string, restartCount: number): Promise<void> {
    const program =
      name === 'db' ? [process.execPath, join(import.meta.dirname, 'server.ts')] : ['sh', '-c', 'echo; read line'];
    const env = { IS_FIRST: this.index === 0 ? 'yes' : 'no', PRIMARY: `${addressOf(0)}:7000`, ...this.#setup.env };
    const { child } = this.#run(
      name,
      [`--target=${this.#sandbox.pid}`, '--net', ...ownProcesses, ...program],
      env,
      restartCount,
    );
    const lines = createInterface(child.stdout).on('line', (line) => this.emit('line', line));
    child.on('exit', () => {
      setTimeout(() => void (this.#isDeleted || this.#startContainer(name, restartCount + 1)), 3000);
    });
    await once(lines, 'line');
    this.emit('change');
  }
}
