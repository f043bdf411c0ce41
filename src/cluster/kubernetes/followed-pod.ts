/** One pod, from its creation to its deletion: its latest status, its log, and Clew's two agents in it. */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, RunError } from '../../core/errors.ts';
import { warnOnce } from '../../core/inputs/warnings.ts';
import { AgentFailed } from '../cluster.ts';
import type { TcpAddress } from '../local-ports.ts';
import { ownNamespace } from './agent.ts';
import { ClientPorts } from './client-ports.ts';
import {
  addContainers,
  agentContainer,
  attachAgent,
  untilRunning,
  withAgent,
  type PodAccess,
  type PodAgent,
} from './agent-containers.ts';
import { PodFirewall, removalScript } from './firewall.ts';
import { ContainerLog } from './logs.ts';
import { addressesOf, apiServerOf, isUsable, runningId, statusOf, whyUnsafe, type Pod } from './pod-status.ts';

const pollMs = 50;
/** An agent dies with its pod or its container, which Kubernetes reports within this time. */
const reportsWithinMs = 20_000;

export interface ServerAccess extends PodAccess {
  /** The container of the server. */
  readonly container: string;
}

export interface PodListener {
  readonly onLine: (text: string) => void;
  /** The pod has another status, or has gained or lost an agent. */
  readonly onChange: () => void;
  /** Clew can no longer control the pod, so the run has no verdict. */
  readonly onLost: (error: RunError) => void;
}

export class FollowedPod {
  readonly name: string;
  readonly container: string;
  readonly log: ContainerLog;
  readonly clientPorts = new ClientPorts(async (count) => (await this.#network?.orders.holdPorts(count)) ?? []);
  readonly #access: PodAccess;
  readonly #earlierRestarts: number;
  readonly #listener: PodListener;
  readonly #agents: PodAgent[] = [];
  #status: Pod;
  #network: PodAgent | null = null;
  #process: { readonly id: string; readonly agent: PodAgent } | null = null;
  /** The last container that was to get an agent. */
  #attemptedId: string | null = null;
  #attaching = Promise.resolve();
  #firewall: PodFirewall | null = null;
  #apiServer: readonly TcpAddress[] = [];
  /** What agents have left that vanished, perhaps with their guards: a table, and the faults of this container. */
  readonly #lost: { hasTable: boolean; containerId: string | null } = { hasTable: false, containerId: null };
  #isOver = false;

  constructor(pod: Pod, access: ServerAccess, listener: PodListener, isNew: boolean) {
    this.name = pod.metadata.name;
    this.container = access.container;
    this.#earlierRestarts = statusOf(pod, this.container)?.restartCount ?? 0;
    this.#status = pod;
    this.#access = access;
    this.#listener = listener;
    this.log = new ContainerLog({
      kubectl: access.kubectl,
      pod: this.name,
      container: this.container,
      skipsOldLines: !isNew,
      isRunning: () => this.containerId !== null,
      onLine: listener.onLine,
    });
  }

  get status(): Pod {
    return this.#status;
  }

  /** Of the server's container. Null while that does not run. */
  get containerId(): string | null {
    return this.#isOver ? null : runningId(this.#status, this.container);
  }

  /** Of the server's container, since Clew has been following the pod. */
  get restarts(): number {
    return (statusOf(this.#status, this.container)?.restartCount ?? 0) - this.#earlierRestarts;
  }

  /** A dual stack has two. */
  get addresses(): readonly string[] {
    return this.address === null ? [] : [this.address, ...addressesOf(this.#status)];
  }

  /** With `hostNetwork` a pod has the address of its machine, which no rule may name. */
  get address(): string | null {
    return this.#isOver || this.#status.spec.hostNetwork === true ? null : (this.#status.status.podIP ?? null);
  }

  /** It has been deleted, or will be. */
  get isLeaving(): boolean {
    return this.#isOver || !isUsable(this.#status);
  }

  /** The agent that has the pod's network. */
  get network(): PodAgent | null {
    return this.#network;
  }

  /** That of the present agent. Null also if the agent may not change it. */
  get firewall(): PodFirewall | null {
    return this.#network === null ? null : this.#firewall;
  }

  /** The agent among the processes of the running server. */
  get process(): PodAgent | null {
    return this.#process?.id === this.containerId ? this.#process.agent : null;
  }

  /** All addresses at which the pod has been told to find the API server. */
  get apiServer(): readonly TcpAddress[] {
    return this.#apiServer;
  }

  get hasAgents(): boolean {
    return this.network !== null && this.process !== null;
  }

  update(pod: Pod): void {
    const before = statusOf(this.#status, this.container)?.containerID;
    this.#status = pod;
    const unsafe = whyUnsafe(pod);
    if (unsafe !== null) {
      this.#listener.onLost(new RunError(`the pod ${this.name} can't be tested: ${unsafe}`));
      return;
    }
    if (this.containerId !== null || statusOf(pod, this.container)?.containerID !== before) this.log.follow();
    this.#reconcile();
  }

  /** Looks the addresses up again, since those of a name may change. */
  async findApiServer(agent = this.process): Promise<void> {
    const found = (await agent?.orders.findApiServer(apiServerOf(this.#status, this.container)).catch(() => [])) ?? [];
    this.#apiServer = [
      ...new Map([...this.#apiServer, ...found].map((one) => [`${one.host} ${one.port}`, one])).values(),
    ];
  }

  /** Ends the agents, whose guards undo all faults. */
  async stop(): Promise<void> {
    this.#isOver = true;
    this.#network = null;
    await this.#attaching;
    await Promise.all(this.#agents.map((agent) => agent.end()));
    await this.#healWithoutGuards().catch((thrown: unknown) => {
      const harm = this.#lost.containerId === null ? 'keep an idle nftables table' : 'be paused or have a wrong clock';
      warnOnce(
        `the pod ${this.name} may still ${harm}; run another test, or delete the pod. Clew could not heal it: ${messageOf(thrown)}`,
        `heal ${this.name}`,
      );
    });
    await this.log.drained();
    this.log.stop();
  }

  /** A guard dies with its agent if their container is killed, as for lack of memory. The guard of a new agent does its work. */
  async #healWithoutGuards(): Promise<void> {
    const { hasTable, containerId } = this.#lost;
    const hasServerIn = (pod: Pod): boolean => containerId !== null && containerId === runningId(pod, this.container);
    const needsHealing = (pod: Pod): boolean => isUsable(pod) && (hasTable || hasServerIn(pod));
    if (!needsHealing(this.#status)) return;
    const pod = await this.#access.kubectl.get<Pod>(`pods/${this.name}`).catch((thrown: unknown) => {
      if (messageOf(thrown).includes('NotFound')) return null;
      throw thrown;
    });
    if (pod?.metadata.uid !== this.#status.metadata.uid || !needsHealing(pod)) return;
    if (containerId !== null && hasServerIn(pod))
      await withAgent(this.#access, pod, this.container, (agent) => this.#guardProcesses(agent, containerId));
    if (hasTable) await withAgent(this.#access, pod, undefined, (agent) => this.#guardNetwork(agent));
  }

  #reconcile(): void {
    // The agent outlasts SIGTERM, so that clients reach a server while it shuts down. But the kubelet reports no exit
    // until all containers of the pod have ended.
    if (this.isLeaving && this.process === null) {
      void this.#network?.end();
      this.#network = null;
    }
    this.#attaching = this.#attaching.then(() => this.#attachMissing());
    this.#listener.onChange();
  }

  async #attachMissing(): Promise<void> {
    const id = this.containerId;
    if (id === null || id === this.#attemptedId || this.isLeaving) return;
    this.#attemptedId = id;
    const { kubectl, agent } = this.#access;
    const forNetwork = this.#agents.length === 0 || this.#network === null ? [agentContainer(agent)] : [];
    const forProcess = agentContainer(agent, this.container);
    try {
      await addContainers(kubectl, this.#status, [...forNetwork, forProcess]);
      const attempts = [
        ...forNetwork.map(({ name }) => this.#attachNetwork(name)),
        this.#attachProcess(forProcess.name, id),
      ];
      await Promise.allSettled(attempts);
      await Promise.all(attempts);
    } catch (thrown) {
      const error = new AgentFailed(`can't start Clew's agent in the pod ${this.name}: ${messageOf(thrown)}`);
      void this.#loseUnless(() => this.containerId !== id, error);
    }
    this.#reconcile();
  }

  async #attachNetwork(container: string): Promise<void> {
    const agent = await this.#attach(
      container,
      () => false,
      (error) => {
        this.#network = null;
        this.#lost.hasTable ||= this.#firewall?.isInstalled === true;
        void this.#loseUnless(() => false, error);
      },
    );
    if (agent === null) return;
    await this.#guardNetwork(agent);
    if (this.#access.agent.privileges.includes('NET_ADMIN')) {
      // An earlier run may have lost its agent, and left a table.
      await agent.nft(removalScript);
      this.#firewall = new PodFirewall(agent, this.clientPorts);
    }
    await agent.orders.startPings();
    if (!this.#isOver) this.#network = agent;
  }

  async #guardNetwork(agent: PodAgent): Promise<void> {
    if (!(await agent.orders.reserve())) throw new RunError('another run of Clew is using it');
    if (this.#access.agent.privileges.includes('NET_ADMIN')) await agent.atEnd(['nft', removalScript]);
  }

  async #attachProcess(container: string, id: string): Promise<void> {
    const hasExited = (): boolean => this.containerId !== id;
    const agent = await this.#attach(container, hasExited, (error) => {
      if (this.#process?.id === id) this.#process = null;
      this.#lost.containerId = id;
      void this.#loseUnless(hasExited, error);
    });
    if (agent === null) return;
    await this.#guardProcesses(agent, id);
    if (this.#access.agent.privileges.includes('SYS_PTRACE'))
      await agent.orders.run({ argv: ['perl', '-e', '1'], input: '' });
    await agent.orders.adopt(this.#processesOf(id));
    await this.findApiServer(agent);
    this.#process = { id, agent };
  }

  /** How an agent finds the processes of this container. */
  #processesOf(id: string): string {
    return this.#status.spec.shareProcessNamespace === true ? id.replace(/^.*:\/\//, '') : ownNamespace;
  }

  async #guardProcesses(agent: PodAgent, id: string): Promise<void> {
    await agent.atEnd([agent.node, 'agent.cjs', 'heal', this.#processesOf(id)], agent.directory);
  }

  /** Null if the agent is no longer needed before its container has started. */
  async #attach(container: string, isNeedless: () => boolean, onLost: (error: RunError) => void) {
    const latest = () => Promise.resolve(this.isLeaving || isNeedless() ? null : this.#status);
    if (!(await untilRunning(container, latest, pollMs))) return null;
    const agent = await attachAgent(this.#access.kubectl, this.name, container, (error) => {
      onLost(error);
      this.#reconcile();
    });
    this.#agents.push(agent);
    return agent;
  }

  /** Reports the error, unless the end of the pod or `isExplained` turns out to be its cause. */
  async #loseUnless(isExplained: () => boolean, error: RunError): Promise<void> {
    const deadline = performance.now() + reportsWithinMs;
    while (!this.isLeaving && !isExplained()) {
      if (performance.now() > deadline) {
        this.#listener.onLost(error);
        return;
      }
      await sleep(pollMs);
    }
  }
}
