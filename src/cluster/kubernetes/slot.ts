/**
 * A place that one pod after another fills, such as that of a node. It keeps the faults that should be in force, and
 * applies them to whichever pod and container it has.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, RunError } from '../../core/errors.ts';
import type { Skew } from '../faults.ts';
import type { PodAgent } from './agent-containers.ts';
import { FollowedPod, type ServerAccess } from './followed-pod.ts';
import { exitOf, hasController, isBackingOff, temporaryVolumes, type Pod } from './pod-status.ts';

const pollMs = 20;
/** A new pod may wait for another one that a fault keeps down, so a start waits no longer than this for it. */
const newPodWithinMs = 45_000;
/** The kubelet's longest back-off, and a little. It also bounds the wait for the exit of a server. */
const longestWaitMs = 330_000;
/** After this many restarts of a pod's server within a test, the next one takes 40 s or more. */
const restartsMax = 3;

export interface SlotOptions extends ServerAccess {
  readonly mayDelete: boolean;
  readonly onLine: (text: string) => void;
  /** `how` is `code 0` or the name of a signal. */
  readonly onExit: (container: string, how: string) => void;
  /** Applies the faults between pods anew, since an address, an agent or a pause has changed. */
  readonly refreshNetwork: () => Promise<void>;
  readonly onLost: (error: RunError) => void;
}

export type Isolation = 'apiServer' | 'all';

export class Slot {
  readonly #options: SlotOptions;
  readonly #isolations: Record<Isolation, number> = { apiServer: 0, all: 0 };
  #pod: FollowedPod | null = null;
  /** The container that counts as the running server. The kubelet may start others while a fault keeps the slot down. */
  #server: { readonly pod: FollowedPod; readonly id: string } | null = null;
  /** `stopping`: the server got SIGTERM. `killed`: nobody may talk to its successor until the next start. */
  #state: 'exited' | 'started' | 'stopping' | 'killed' = 'exited';
  #isRunning = false;
  #isPaused = false;
  #skew: (Skew & { readonly sinceMs: number }) | null = null;
  #applying = Promise.resolve();
  #isOver = false;

  constructor(options: SlotOptions) {
    this.#options = options;
  }

  get pod(): FollowedPod | null {
    return this.#pod;
  }

  /** From a start until the exit has been reported. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Whether a fault keeps its server from talking. */
  get isBlocked(): boolean {
    return this.#state === 'killed' || this.#isolations.all > 0;
  }

  get isAwake(): boolean {
    return this.process !== null && !this.#isPaused;
  }

  /** The agent among the processes of the server. */
  get process(): PodAgent | null {
    return this.#server?.id === this.#server?.pod.containerId ? (this.#server?.pod.process ?? null) : null;
  }

  /** The pod before it has to be gone. */
  fill(status: Pod): FollowedPod {
    const { onLine, onLost } = this.#options;
    const isNew = this.#pod !== null;
    const onChange = (): void => void this.#apply().catch((thrown: unknown) => onLost(new RunError(messageOf(thrown))));
    this.#pod = new FollowedPod(status, this.#options, { onLine, onChange, onLost }, isNew);
    this.say(
      `${isNew ? 'the new pod is' : 'the pod is'} ${status.metadata.name}, and its server is the container ${this.#pod.container}`,
    );
    return this.#pod;
  }

  say(text: string): void {
    this.#options.onLine(`kubernetes: ${text}`);
  }

  /** Resolves when the server runs with its agents, or when waiting for that might keep another fault from ending. */
  async start(): Promise<void> {
    this.#state = 'started';
    this.#isRunning = true;
    this.#isPaused = false;
    await this.#apply();
    const beganMs = performance.now();
    const first = this.#pod;
    const restarts = first?.restarts;
    let deadline = beganMs + newPodWithinMs;
    await this.#avoidLongBackOff();
    await this.#until(() => {
      // A server that exits again before its agent has started may do so as long as another fault lasts.
      const isDue = first === this.#pod && first?.restarts === restarts;
      if (isDue && first !== null && !first.isLeaving && isBackingOff(first.status, first.container))
        deadline = Math.min(performance.now() + newPodWithinMs, beganMs + longestWaitMs);
      return this.#server !== null || !this.#isRunning || performance.now() > deadline;
    });
    await this.#applying;
  }

  async kill(): Promise<void> {
    const server = this.#server;
    // No response comes, since the agent dies with the server.
    const signalled = this.process?.orders.signalServer('SIGKILL').catch((thrown: unknown) => thrown);
    this.#state = 'killed';
    await this.#apply();
    const problem = await Promise.race([signalled, this.#until(() => !this.#isRunning)]);
    if (problem instanceof Error && this.process !== null && this.#server === server) throw problem;
    await this.#until(() => !this.#isRunning);
  }

  async terminate(): Promise<void> {
    this.#state = 'stopping';
    await this.#onServer((agent) => agent.orders.terminateServer());
  }

  /** Resolves when its server has exited. Kubernetes then starts another pod. */
  async deletePod(): Promise<void> {
    const pod = this.#pod;
    if (pod === null || pod.isLeaving) return;
    this.say(`Clew deletes the pod ${pod.name}`);
    const { kubectl } = this.#options;
    // Another pod may have the name by now.
    const precondition = JSON.stringify({ preconditions: { uid: pod.status.metadata.uid } });
    await kubectl
      .run(['delete', '--raw', kubectl.path(`pods/${pod.name}`), '-f', '-'], precondition)
      .catch((thrown: unknown) => {
        if (!/NotFound|Conflict/.test(messageOf(thrown))) throw thrown;
      });
    await this.#until(() => pod.isLeaving && pod.containerId === null && this.#server?.pod !== pod);
  }

  async setPaused(isPaused: boolean): Promise<void> {
    this.#isPaused = isPaused;
    await this.#onServer((agent) => agent.orders.signalServer(isPaused ? 'SIGSTOP' : 'SIGCONT'));
    await this.#options.refreshNetwork();
  }

  async setSkew(skew: Skew): Promise<void> {
    this.#skew = { ...skew, sinceMs: performance.now() };
    await this.#onServer((agent) => agent.orders.skewServer(skew));
  }

  /** Resolves to the function that ends it. */
  async isolate(from: Isolation): Promise<() => Promise<void>> {
    this.#isolations[from]++;
    await this.#apply();
    return () => {
      this.#isolations[from]--;
      return this.#apply();
    };
  }

  /** Ends all waits. The owner stops the pods. */
  close(): void {
    this.#isOver = true;
  }

  /** A server that exits meanwhile needs no fault. */
  async #onServer(act: (agent: PodAgent) => Promise<void>): Promise<void> {
    const agent = this.process;
    if (agent !== null) await act(agent).catch(agent.unlessOver);
  }

  async #until(isDone: () => boolean): Promise<void> {
    const deadline = performance.now() + longestWaitMs + newPodWithinMs;
    while (!isDone() && !this.#isOver) {
      if (performance.now() > deadline) throw new RunError(`the pod ${this.#pod?.name ?? ''} did not stop in time`);
      await sleep(pollMs);
    }
  }

  /** A new pod has no back-off, but lacks the temporary volumes of the old one. */
  async #avoidLongBackOff(): Promise<void> {
    const pod = this.#pod;
    if (pod === null || !this.#options.mayDelete || !isBackingOff(pod.status, pod.container)) return;
    if (pod.restarts < restartsMax || !hasController(pod.status) || temporaryVolumes(pod.status).length > 0) return;
    this.say(`the kubelet would wait long before restart ${pod.restarts + 1}`);
    await this.deletePod();
  }

  /** Brings the pod in line with the state of the slot. Changes are applied one at a time. */
  #apply(): Promise<void> {
    const applied = this.#applying.then(async () => {
      if (this.#isOver) return;
      await this.#block();
      await this.#noticeExit();
      await this.#block();
      await this.#options.refreshNetwork();
      await this.#adoptServer();
    });
    this.#applying = applied.catch(() => undefined);
    return applied;
  }

  async #block(): Promise<void> {
    const pod = this.#pod;
    const agent = pod?.network ?? null;
    if (pod === null || agent === null) return;
    const all = this.#state === 'killed' ? 'refuse' : this.#isolations.all > 0 ? 'drop' : null;
    await pod.firewall
      ?.block({ all, apiServer: this.#isolations.apiServer > 0 ? pod.apiServer : [] })
      .catch(agent.unlessOver);
  }

  async #noticeExit(): Promise<void> {
    const server = this.#server;
    // Without a server there is nothing to kill, but the start has to end all the same.
    const hasExited = server === null ? this.#state !== 'started' : server.pod.containerId !== server.id;
    if (!this.#isRunning || !hasExited) return;
    await server?.pod.log.drained();
    this.#server = null;
    this.#isRunning = false;
    this.#state = this.#state === 'started' ? 'exited' : 'killed';
    const how = server === null ? 'SIGKILL' : exitOf(server.pod.status, server.pod.container, server.id);
    this.#options.onExit(this.#pod?.container ?? '', how);
  }

  async #adoptServer(): Promise<void> {
    const pod = this.#pod;
    const id = pod?.containerId ?? null;
    if (this.#state !== 'started' || this.#server !== null || pod === null || id === null) return;
    if (pod.isLeaving || !pod.hasAgents) return;
    this.#server = { pod, id };
    if (this.#skew !== null) {
      const { offsetMs, rate, sinceMs } = this.#skew;
      await this.setSkew({ offsetMs: offsetMs + (rate - 1) * (performance.now() - sinceMs), rate });
    }
    if (this.#isPaused) await this.setPaused(true);
    await this.#options.refreshNetwork();
  }
}
