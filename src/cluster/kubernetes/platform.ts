/** The `kubernetes` cluster: pods that the user has deployed. Kubernetes starts and replaces them, and Clew follows with its faults. */

import { rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import { RunError } from '../../core/errors.ts';
import { realClock } from '../clock.ts';
import type { Doubt, ServerOptions } from '../cluster.ts';
import type { Listener, Platform, ServerMachines } from '../machines/platform.ts';
import type { Driver } from '../servers/calls.ts';
import { localClients } from '../ssh/clients.ts';
import { ControlNodeCommands } from '../ssh/control-node.ts';
import { forRunningServers } from '../ssh/existing.ts';
import { makeWorkspace } from '../workspace.ts';
import { podCapabilities } from './capabilities.ts';
import { podMachine } from './machine.ts';
import { PodNetwork } from './network.ts';
import { PodActions } from './pod-actions.ts';
import { statusOf } from './pod-status.ts';
import { followGroup, type FollowedGroup } from './pod-group.ts';
import { eventsRule } from './rights.ts';
import type { PodSelection } from './selection.ts';
import type { Slot } from './slot.ts';
import { nodeAddress, podTunnels } from './tunnels.ts';

const pollMs = 50;
/** Enough to pull the agent's image. */
const attachesWithinMs = 240_000;
/** The name of the operator's log. */
const operatorLog = 'operator';

/** Without `ready` or `port`, a node is ready when its container is. */
function withReadinessOfPods(driver: Driver, { ready, port }: ServerSystem, slotOf: (node: NodeId) => Slot): Driver {
  if (ready !== undefined || port !== undefined) return driver;
  return {
    close: () => driver.close(),
    call(call, timeoutMs) {
      if (call.what !== 'ready') return driver.call(call, timeoutMs);
      const { pod, process } = slotOf(call.node);
      const isReady = pod !== null && process !== null && statusOf(pod.status, pod.container)?.ready === true;
      return isReady ? Promise.resolve(null) : Promise.reject(new Error('Kubernetes does not report it as ready'));
    },
  };
}

/** The servers print while Clew attaches to them, but nobody takes their lines until the cluster has started. */
function holdingLines(listener: Listener): Listener & { release(): void } {
  let held: [NodeId, string][] | null = [];
  return {
    ...listener,
    line: (node, text) => (held === null ? listener.line(node, text) : void held.push([node, text])),
    release() {
      for (const [node, text] of held ?? []) listener.line(node, text);
      held = null;
    },
  };
}

/** Open connections outlast a login, so the test goes on. But it may have missed exits and log lines, and left faults behind. */
function loginDoubts({ servers, operator }: PodSelection): readonly Doubt[] {
  const error = servers.kubectl.loginError ?? operator?.kubectl.loginError ?? null;
  if (error === null) return [];
  const reason = `the login of kubectl stopped working during the test, so Clew could not follow the pods; log in again (${error.replaceAll('\n', ' ')})`;
  return [{ name: 'pods', reason }];
}

class PodPlatform implements Platform<ServerMachines> {
  readonly kind = 'kubernetes';
  readonly clock = realClock;
  readonly capabilities;
  readonly faults;
  readonly #options: ServerOptions;
  readonly #selection: PodSelection;
  readonly #slots = new Map<NodeId, Slot>();
  readonly #operators: Slot[] = [];
  readonly #groups: FollowedGroup[] = [];
  readonly #network = new PodNetwork(this.#slots);
  readonly #actions = new PodActions((node) => this.#slotOf(node), this.#operators, this.#network);
  readonly #commands = new ControlNodeCommands('/', (error) => this.#lose(error));
  #lost: RunError | null = null;

  constructor(options: ServerOptions, selection: PodSelection) {
    this.#options = options;
    this.#selection = selection;
    this.capabilities = podCapabilities(selection);
    this.faults = {
      pods: this.#actions,
      atEnd: (node: NodeId, command: readonly string[]) => this.#commands.atEnd(this.#inContainer(node, command)),
    };
  }

  readonly lost = (): RunError | null => this.#lost;

  hasFailed(node: NodeId): boolean {
    return this.#lost !== null || this.#actions.isDeleting(node);
  }

  async open(given: Listener, signal?: AbortSignal): Promise<ServerMachines> {
    const listener = holdingLines(given);
    const { runId, deployment } = this.#options;
    const home = makeWorkspace(runId);
    const network = this.#network;
    this.#follow(listener);
    const tunnels = podTunnels([...this.#slots.values()], () => network.refresh());
    const clients = localClients(home, tunnels);
    const stop = async (): Promise<void> => {
      clients.stop();
      tunnels.close();
      // The commands that end faults need the pods as they are.
      await this.#commands.stop();
      await Promise.all(this.#groups.map((group) => group.stop()));
      await rm(home, { recursive: true, force: true });
    };
    await this.#untilAttached(signal).catch(async (thrown: unknown) => {
      await stop();
      throw thrown;
    });
    for (const slot of this.#operators) await slot.start();
    const all = [...this.#slots].map(([node, slot], i) =>
      podMachine(node, nodeAddress(i), slot, ({ command, isQuiet = false }) =>
        this.#commands.execute(this.#inContainer(node, command), (text) => isQuiet || listener.line(node, text)),
      ),
    );
    const lacksEvents = this.#selection.servers.missing.includes(eventsRule);
    const selection = this.#selection;
    return {
      all,
      network,
      stop,
      get doubts() {
        return loginDoubts(selection);
      },
      nodeAt: (host) => [...this.#slots].find(([, slot]) => slot === tunnels.slotAt(host))?.[0],
      notices: lacksEvents ? ['the logs will lack the events of the pods, since you may not watch events'] : [],
      startClients: async (...parts) => {
        listener.release();
        const driver = forRunningServers(await clients.startClients(...parts));
        return withReadinessOfPods(driver, deployment.system, (node) => this.#slotOf(node));
      },
    };
  }

  #follow(listener: Listener): void {
    const { servers, operator, deletion } = this.#selection;
    const { nodes } = this.#options;
    const onLost = (error: RunError): void => this.#lose(error);
    const ofServers = followGroup(servers, deletion, {
      onLine: (i, text) => listener.line(nodes[i] ?? '', text),
      onExit: (i, container, how) => listener.exit(nodes[i] ?? '', container, how),
      refreshNetwork: () => this.#network.refresh(),
      onLost,
    });
    for (const [i, slot] of ofServers.slots.entries()) this.#slots.set(nodes[i] ?? '', slot);
    this.#groups.push(ofServers);
    if (operator === null) return;
    const ofOperator = followGroup(operator, deletion, {
      onLine: (_i, text) => listener.line(operatorLog, text),
      onExit: (i, container, how) => {
        listener.line(operatorLog, `kubernetes: ${container} ended with ${how}`);
        this.#actions.operatorExited(i).catch(() => undefined);
      },
      refreshNetwork: () => Promise.resolve(),
      onLost,
    });
    this.#operators.push(...ofOperator.slots);
    this.#groups.push(ofOperator);
  }

  async #untilAttached(signal: AbortSignal | undefined): Promise<void> {
    const deadline = performance.now() + attachesWithinMs;
    const slots = this.#groups.flatMap((group) => group.slots);
    for (;;) {
      if (this.#lost !== null) throw this.#lost;
      if (signal?.aborted === true) throw new RunError('the cluster was stopped while it started');
      const late = slots.find(({ pod }) => pod?.hasAgents !== true);
      if (late === undefined) return;
      if (performance.now() > deadline) throw new RunError(`the pod ${late.pod?.name ?? ''} does not run`);
      await sleep(pollMs);
    }
  }

  #lose(error: RunError): void {
    this.#lost ??= error;
    for (const slot of this.#groups.flatMap((group) => group.slots)) slot.close();
  }

  #slotOf(node: NodeId): Slot {
    const slot = this.#slots.get(node);
    if (slot === undefined) throw new RunError('the cluster is not running');
    return slot;
  }

  #inContainer(node: NodeId, command: readonly string[]): readonly string[] {
    const { name = '', container = '' } = this.#slotOf(node).pod ?? {};
    return this.#selection.servers.kubectl.argv('exec', name, `--container=${container}`, '--', ...command);
  }
}

export const podPlatform = (options: ServerOptions, selection: PodSelection): Platform<ServerMachines> =>
  new PodPlatform(options, selection);
