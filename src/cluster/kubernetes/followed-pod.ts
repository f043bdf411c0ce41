/** One pod, from its creation to its deletion: its latest status, its log, and Clew's two agents in it. */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, RunError } from '../../core/errors.ts';
import { AgentFailed } from '../cluster.ts';
import { ownNamespace } from './agent.ts';
import { addContainers, agentContainer, attachAgent, type AgentSettings, type PodAgent } from './agent-containers.ts';
import { blockScript, removalScript, type Blocks } from './firewall.ts';
import type { Kubectl } from './kubectl.ts';
import { ContainerLog } from './logs.ts';
import { hasEnded, isTerminating, runningId, serverContainer, statusOf, whyUnsafe, type Pod } from './pod-status.ts';

const pollMs = 50;
/** Enough to pull the agent's image. */
const startsWithinMs = 180_000;
/** An agent dies with its pod or its container, which Kubernetes reports within this time. */
const reportsWithinMs = 20_000;
const imageProblems = [
  'ErrImagePull',
  'ImagePullBackOff',
  'ErrImageNeverPull',
  'InvalidImageName',
  'RunContainerError',
];
const noBlocks = blockScript({ all: null, apiServer: null });

export interface PodAccess {
  readonly kubectl: Kubectl;
  readonly agent: AgentSettings;
  /** The container of the server, if the user has named it. */
  readonly container: string | undefined;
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
  readonly #access: PodAccess;
  readonly #listener: PodListener;
  readonly #agents: PodAgent[] = [];
  #status: Pod;
  #network: PodAgent | null = null;
  #process: { readonly id: string; readonly agent: PodAgent } | null = null;
  /** The last container that was to get an agent. */
  #attemptedId: string | null = null;
  #attaching = Promise.resolve();
  #blocks = noBlocks;
  #isOver = false;

  constructor(pod: Pod, access: PodAccess, listener: PodListener, isNew: boolean) {
    this.name = pod.metadata.name;
    this.container = serverContainer(pod, access.container);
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

  get address(): string | null {
    return this.#isOver ? null : (this.#status.status.podIP ?? null);
  }

  /** It has been deleted, or will be. */
  get isLeaving(): boolean {
    return this.#isOver || isTerminating(this.#status) || hasEnded(this.#status);
  }

  /** The agent that has the pod's network. */
  get network(): PodAgent | null {
    return this.#network;
  }

  /** The agent among the processes of the running server. */
  get process(): PodAgent | null {
    return this.#process?.id === this.containerId ? this.#process.agent : null;
  }

  get hasAgents(): boolean {
    return this.network !== null && this.process !== null;
  }

  update(pod: Pod): void {
    const before = statusOf(this.#status, this.container)?.containerID;
    this.#status = pod;
    if (this.containerId !== null || statusOf(pod, this.container)?.containerID !== before) this.log.follow();
    this.#reconcile();
  }

  /** Only this pod's agent can apply them. The caller repeats them for a new one. */
  async block(blocks: Blocks): Promise<void> {
    const script = blockScript(blocks);
    if (this.#network === null || script === this.#blocks) return;
    this.#blocks = script;
    await this.#network.nft(script);
  }

  /** Ends the agents, whose guards undo all faults. */
  async stop(): Promise<void> {
    this.#isOver = true;
    this.#network = null;
    await this.#attaching;
    await Promise.all(this.#agents.map((agent) => agent.end()));
    await this.log.drained();
    this.log.stop();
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
      const unsafe = whyUnsafe(this.#status);
      if (unsafe !== null) throw new RunError(unsafe);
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
        void this.#loseUnless(() => false, error);
      },
    );
    if (agent === null) return;
    if (!(await agent.orders.reserve())) throw new RunError('another run of Clew is using it');
    if (this.#access.agent.privileges.includes('NET_ADMIN')) {
      await agent.atEnd(['nft', removalScript]);
      // An agent that was killed with its guard may have left its tables.
      await agent.nft(removalScript);
    }
    await agent.orders.startPings();
    if (!this.#isOver) this.#network = agent;
  }

  async #attachProcess(container: string, id: string): Promise<void> {
    const hasExited = (): boolean => this.containerId !== id;
    const agent = await this.#attach(container, hasExited, (error) => {
      if (this.#process?.id === id) this.#process = null;
      void this.#loseUnless(hasExited, error);
    });
    if (agent === null) return;
    const processes = this.#status.spec.shareProcessNamespace === true ? id.replace(/^.*:\/\//, '') : ownNamespace;
    await agent.atEnd([agent.node, 'agent.cjs', 'heal', processes], agent.directory);
    if (this.#access.agent.privileges.includes('SYS_PTRACE'))
      await agent.orders.run({ argv: ['perl', '-e', '1'], input: '' });
    await agent.orders.adopt(processes);
    this.#process = { id, agent };
  }

  /** Null if the agent is no longer needed before its container has started. */
  async #attach(container: string, isNeedless: () => boolean, onLost: (error: RunError) => void) {
    const deadline = performance.now() + startsWithinMs;
    while (runningId(this.#status, container) === null) {
      if (this.isLeaving || isNeedless()) return null;
      const { waiting, terminated } = statusOf(this.#status, container)?.state ?? {};
      const isHopeless = imageProblems.includes(waiting?.reason ?? '') || terminated !== undefined;
      if (isHopeless || performance.now() > deadline)
        throw new RunError(waiting?.message ?? `its container has ${terminated ? 'exited at once' : 'not started'}`);
      await sleep(pollMs);
    }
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
