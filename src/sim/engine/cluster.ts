/**
 * The deterministic simulator for protocols. Nodes are objects in this process, time is virtual, and every random
 * decision is a function of the seed. The same seed gives the same events in the same order, and the same hash, on
 * every machine.
 */

import type { ClusterState, DiskImage, NodeId, Response } from '../../definitions/protocol.ts';
import { unknownName } from '../../core/errors.ts';
import {
  traitorsMaxOf,
  type Cluster,
  type ClusterOptions,
  type Connection,
  type NodeEvent,
  type Traitors,
} from '../../cluster/cluster.ts';
import { creatorOf } from '../../cluster/protocol-host/creator.ts';
import { prngOf, type Prng, choose } from '../../core/prng.ts';
import {
  describeEvent,
  type SimulatedEvent,
  type WorldEvent,
  type ClientCall,
  unchanged,
  deepFreeze,
  noAnswer,
} from './events.ts';
import { faultControl } from './fault-control.ts';
import { rollingHash, type RollingHash } from './hash.ts';
import { lastReceived } from '../../cluster/network-model/last-received.ts';
import { invariantChecks, type InvariantChecks } from './invariants.ts';
import { simulatedNetwork } from '../../cluster/network-model/network.ts';
import { MessageCheck } from './output-checks.ts';
import type { NodeWorld } from './node-world.ts';
import { simulatedNode, type SimulatedNode } from './node.ts';
import { withDefaults, type SimulatorKnobs, type SimulatorOptions } from './knobs.ts';
import { sign } from './signatures.ts';
import { timeline, type OnStep, type Timeline } from './timeline.ts';
import { messageTraffic } from './traffic.ts';
import { settingsWatcher } from '../../core/inputs/setting-reads.ts';

export interface SimulatedCluster extends Cluster {
  hash(): string;
  /** The connection's random latencies depend on the client's name, and not on which other clients connect. */
  connect(node: NodeId, client?: string): Connection;
  /**
   * The number of events so far: deliveries, timers, syncs, requests and control-side actions. Pings are not counted.
   */
  events(): number;
  readonly rng: Prng;
  /** The live state of all nodes, as invariants see it. Do not modify it. */
  readonly state: ClusterState;
}

export interface SimulatedClusterOptions extends ClusterOptions {
  readonly simulator?: SimulatorKnobs;
  /** Called for every counted event, so that two runs can be compared step by step. */
  readonly onStep?: OnStep;
  /** Offers `probesOf`. The run then has fewer events, and so another hash. */
  readonly pollsTogether?: boolean;
  /** The initial contents of the nodes' disks, in the protocol's own format. Empty by default. */
  readonly disks?: Readonly<Record<NodeId, DiskImage>>;
}

/** Creates a simulated cluster. Nothing happens until `drive` runs. */
export function simulatedCluster(options: SimulatedClusterOptions): SimulatedCluster {
  const knobs = withDefaults(options.simulator ?? {});
  const { seed, nodes: ids } = options;
  const hash = rollingHash();
  const rng = prngOf(seed);
  const net = simulatedNetwork(rng, ids, knobs.network);
  const full = knobs.trace === 'full';
  const freeze = knobs.freeze ? deepFreeze : unchanged;
  const { system, mutant } = options.deployment;
  const honest = creatorOf(system, mutant, null);
  let traitors: Traitors = {};
  let stopped = false;

  const perform = (event: WorldEvent): boolean => dispatch(event, targets);
  const describe = (event: SimulatedEvent): string => describeEvent(event, ids);
  const time = timeline({ hash, perform, describe, onStep: options.onStep });

  const { emit, onEvent } = eventPublisher(time);
  const adversary = system.adversary?.(ids) ?? null;
  const traffic = messageTraffic({ time, net, ids, adversary, onTrace: full ? emit : null });

  const world: NodeWorld = {
    rng,
    knobs,
    timeline: time,
    hash,
    full,
    freeze,
    ids,
    emit,
    early: new Set(),
    messages: new MessageCheck(),
    create(env, settings) {
      const traitor = traitors[env.self];
      return (traitor === undefined ? honest : creatorOf(system, mutant, traitor))(env, settings);
    },
    settings: settingsWatcher(system.name)(options.deployment.settings),
    transmit: (from, to, message) => traffic.transmit(net.link(from, positionOf(to, ids)), message),
    ...forHonestNodes(
      () => checks,
      (node) => traitors[node] === undefined,
    ),
  };
  const nodes = ids.map((id, position) => simulatedNode(world, id, position, options.disks?.[id]));
  const at = (position: number): SimulatedNode => {
    const node = nodes[position];
    if (node === undefined) throw new RangeError(`no node at position ${String(position)}`);
    return node;
  };
  const nodeOf = (id: NodeId): SimulatedNode => at(positionOf(id, ids));
  const receipts = lastReceived(time, net, nodes, knobs.pingEveryUs);

  const state: ClusterState = { nodes: ids, node: (id) => nodeOf(id).inspect(), disk: (id) => nodeOf(id).durable() };
  const checks = invariantChecks(system.invariants ?? [], state, (node, invariant, why, subject) => {
    emit(node, 'violation', invariant, why, subject);
  });

  const { process } = knobs;
  const faults = faultControl({
    time,
    hash,
    rng,
    net,
    traffic,
    lastSeen: receipts,
    nodes,
    nodeOf,
    process,
    early: world.early,
    pollsTogether: options.pollsTogether === true,
  });
  const targets: EventTargets = { at, traffic, receipts, hash, isStopped: () => stopped };
  const connect = clientConnector(time, rng, knobs);

  return {
    kind: 'sim',
    nodes: ids,
    clock: time.clock,
    faults,
    sign,
    onEvent,
    rng,
    state,
    traitorsMax: traitorsMaxOf(options),
    async start(among = {}) {
      traitors = among;
      await Promise.all(ids.map((id) => faults.start(id)));
      receipts.start();
    },
    connect: (id, client) => connect(nodeOf(id), knobs.client.anonymous ? undefined : client),
    drive: time.drive,
    hash: hash.digest,
    events: time.happened,
    doubts: () => world.messages.doubts,
    stop() {
      stopped = true;
      return Promise.resolve();
    },
  };
}

interface EventTargets {
  readonly at: (position: number) => SimulatedNode;
  readonly traffic: ReturnType<typeof messageTraffic>;
  readonly receipts: ReturnType<typeof lastReceived>;
  readonly hash: RollingHash;
  readonly isStopped: () => boolean;
}

/** Returns whether the event had an effect. */
function dispatch(event: WorldEvent, { at, traffic, receipts, hash, isStopped }: EventTargets): boolean {
  switch (event.kind) {
    case 'deliver': {
      const { link, message } = event;
      const receiver = at(link.to);
      if (!traffic.arrives(link, message, receiver)) return false;
      // A copy may arrive seconds late, and would make a paused sender or a clogged link look active.
      if (event.isCopy !== true) receipts.arrived(link);
      return receiver.perform(event);
    }
    case 'ping':
    case 'pings':
      return receipts.perform(event);
    case 'start': {
      const node = at(event.node);
      const doesStart = !isStopped() && !node.running();
      if (doesStart) hash.integer(event.node);
      event.started(doesStart ? node.begin() : null);
      return doesStart;
    }
    case 'task':
      return false;
    default:
      return at(event.node).perform(event);
  }
}

/** Checks invariants for honest (non-Byzantine) nodes only. `checks` is lazy, because it is created after the nodes. */
const forHonestNodes = (
  checks: () => InvariantChecks,
  isHonest: (node: NodeId) => boolean,
): Pick<NodeWorld, keyof InvariantChecks> => ({
  happened(node, inspected, disk) {
    if (isHonest(node)) checks().happened(node, inspected, disk);
  },
  onRequest(node, request) {
    if (isHonest(node)) checks().onRequest(node, request);
  },
  answered(node, request, response) {
    if (isHonest(node)) checks().answered(node, request, response);
  },
});

/** Publishes node events to listeners. */
function eventPublisher(time: Timeline) {
  const listeners: ((event: NodeEvent) => void)[] = [];
  return {
    onEvent: (listener: (event: NodeEvent) => void): void => void listeners.push(listener),
    emit(
      node: NodeId,
      kind: NodeEvent['kind'],
      name: string,
      detail?: NodeEvent['detail'],
      subject?: NodeEvent['subject'],
    ): void {
      if (listeners.length === 0) return;
      const event = { node, at: time.nowUs() / 1000, kind, name, ...(detail === undefined ? {} : { detail }) };
      for (const listener of listeners) listener(subject === undefined ? event : { ...event, subject });
    },
  };
}

function positionOf(id: NodeId, ids: readonly NodeId[]): number {
  // Faster than a Map: there are few nodes, and their names are nearly always identical strings.
  const count = ids.length;
  for (let position = 0; position < count; position++) if (ids[position] === id) return position;
  throw unknownName('node', id, ids);
}

/**
 * Returns a function that connects a client to a node. A connection's PRNG stream depends on the client's name, and not
 * on other connections.
 */
function clientConnector(time: Timeline, rng: Prng, knobs: SimulatorOptions) {
  const { latencyUs: normalUs, slowPerMille, slowUs } = knobs.client;
  const freeze = knobs.freeze ? deepFreeze : unchanged;
  let connections = 0;

  return ({ id, position }: SimulatedNode, client = `connection ${connections++}`): Connection => {
    const family = rng.family('client', client, id);
    let messages = 0;
    const latencyUs = (): number => {
      // Each message uses two draws: whether it is slow, and its latency.
      const ordinal = 2 * messages++;
      const slow = slowPerMille > 0 && rng.draw(family, ordinal) * 1000 < slowPerMille;
      return choose(slow ? slowUs : normalUs, rng.draw(family, ordinal + 1));
    };
    return {
      node: id,
      request: (request, timeoutMs) =>
        new Promise<Response>((resolve, reject) => {
          const call: ClientCall = {
            client,
            sentUs: time.nowUs(),
            latencyUs,
            // The promise settles once, so only the first outcome counts.
            answer(response) {
              cancel();
              resolve(response);
            },
            fail(error) {
              cancel();
              reject(error);
            },
          };
          const cancel = time.clock.after(timeoutMs, () => {
            reject(noAnswer(`no answer within ${String(Math.round(timeoutMs))} ms`, true));
          });
          time.push({ kind: 'request', node: position, request: freeze({ ...request }), call }, latencyUs());
        }),
      close: () => undefined,
    };
  };
}
