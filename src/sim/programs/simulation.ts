/**
 * Assembles the simulation for services: a host for each node and one for the clients, the networks between them, and
 * the timeline. It also dispatches each event of the timeline to its host and process. `platform.ts` builds the
 * cluster's interface on top of it.
 */

import { dirname, resolve } from 'node:path';
import { isModelFree } from '../../definitions/operations/promises.ts';
import { secretsOf } from '../../definitions/operations/secrets.ts';
import { definitionAt } from '../../definitions/roles.ts';
import { UsageError } from '../../core/errors.ts';
import { packageRoot } from '../../core/package.ts';
import type { ServerOptions } from '../../cluster/cluster.ts';
import type { Listener } from '../../cluster/machines/platform.ts';
import { prngOf } from '../../core/prng.ts';
import { describeEvent, type WorldEvent } from '../engine/events.ts';
import { rollingHash } from '../engine/hash.ts';
import { simulatorDefaults, withDefaults, type ClientOptions, type SimulatorKnobs } from '../engine/knobs.ts';
import { lastReceived } from '../../cluster/network-model/last-received.ts';
import { simulatedNetwork } from '../../cluster/network-model/network.ts';
import { timeline, type OnStep } from '../engine/timeline.ts';
import { saltSequence } from '../nodejs/loader/password-hashes.ts';
import { ConnectionFaults } from '../os/net/broken-connections.ts';
import { lostAnswers } from '../os/net/lost-responses.ts';
import { makeCauses } from '../os/causes.ts';
import { makeDrive } from './drive.ts';
import { HeapWatch } from './heap-watch.ts';
import { MemoryLimits } from '../os/memory-limits.ts';
import { makeHolds } from '../os/holds.ts';
import { makeHost, type SimulatedHost } from '../os/host.ts';
import { SharedStart } from '../os/shared-start.ts';
import { makeTracer } from '../trace/tracer.ts';
import { RealFiles } from '../../cluster/real-files/view.ts';
import { countTurn, watchTurns } from '../os/isolation/watchdog.ts';
import { makeWires, type WiresOptions } from '../os/net/retransmit.ts';
import type { Task, World } from '../os/world.ts';
import { loadedProjects } from './containers/spec.ts';

export interface ServicePlatformOptions extends ServerOptions {
  readonly simulator?: SimulatorKnobs;
  readonly onStep?: OnStep;
  readonly startSeed?: number | undefined;
  /** By default, programs see the real files as they are. */
  readonly realFiles?: RealFiles | undefined;
}

export type Simulation = ReturnType<typeof makeSimulation>;

export const clientsName = 'clients';

export type SimulationOptions = Pick<
  ServicePlatformOptions,
  'nodes' | 'seed' | 'startSeed' | 'deployment' | 'simulator' | 'onStep' | 'realFiles'
>;

/** The PRNG and the knobs that the run begins with. */
function beginningOf({ nodes, seed, startSeed, deployment, simulator = {} }: SimulationOptions) {
  const knobs = withDefaults(simulator);
  if (startSeed === undefined) return { knobs, rng: prngOf(seed), sharedStart: undefined };
  const configuration = [deployment.module, deployment.mutant, deployment.settings, nodes];
  const sharedStart = new SharedStart({ seed, startSeed, knobs, configuration });
  return { knobs: sharedStart.knobs, rng: sharedStart.rng, sharedStart };
}

function networksOf({ knobs, rng, sharedStart }: ReturnType<typeof beginningOf>, names: readonly string[]) {
  // TCP hides duplication and reordering from programs, so the network does not simulate them.
  const streams = { duplicatePerMille: 0, reorderPerMille: 0, inOrder: false };
  const network = (overrides: Partial<ClientOptions>) => {
    const options = { ...knobs.network, ...overrides, ...streams };
    sharedStart?.onEnd(() => Object.assign(options, knobs.network, overrides, streams));
    return simulatedNetwork(rng, names, options);
  };
  return { net: network({}), clientNet: network(knobs.client) };
}

export function makeSimulation(options: SimulationOptions) {
  const { nodes, seed, deployment, onStep, realFiles = new RealFiles(deployment) } = options;
  const { system, module } = deployment;
  const { needs = {} } = system;
  const beginning = beginningOf(options);
  const { knobs, rng, sharedStart } = beginning;
  const hash = rollingHash();
  const project = system.compose && loadedProjects.get(system.compose);
  const images = new Map(project?.containers.map(({ name, root }) => [name, root]));
  // The clients' host is last. It uses `clientNet`, which partitions never affect.
  const names = [...new Set([...nodes, ...images.keys()]), clientsName];
  const { net, clientNet } = networksOf(beginning, names);
  const causes = makeCauses(rng);
  const driver = makeDrive(() => heapWatch.beforeEvent(driver.fail));
  watchTurns();
  const isNode = ({ name }: { readonly name: string }): boolean => name !== clientsName && !Object.hasOwn(needs, name);
  /** Records the traffic of services and needed servers, if the run has a full trace. */
  const tracer =
    knobs.trace === 'full'
      ? makeTracer({
          isClients: (host) => host === clients,
          isNode,
          nowUs: () => time.nowUs(),
          directory: dirname(module),
        })
      : null;
  let traceListener: NonNullable<Listener['tell']> = () => undefined;

  const perform = (event: WorldEvent): boolean => {
    const hadEffect = dispatch(event, world, at, receipts);
    tracer?.flush(traceListener);
    return hadEffect;
  };
  const time = timeline({ hash, perform, describe: (event) => describeEvent(event, names), onStep });

  // The real folders that programs can read: the user's project, and Clew's package for its own programs.
  const shown = [...realFiles.shownFolders, resolve(packageRoot)];
  const hosts = names.map((name, position) => {
    const address = name === clientsName ? '10.0.1.1' : `10.0.0.${position + 1}`;
    // Only nodes get slow processes, slow disks and drifting clocks.
    const own = position < nodes.length ? knobs : simulatorDefaults;
    const files = { shown, realFiles: realFiles.lowerLayer(name === clientsName), image: images.get(name) };
    return makeHost({ name, position, address, time, rng, causes, knobs: own, sharedStart, ...files });
  });
  const at = (position: number): SimulatedHost => hosts[position] as SimulatedHost;
  const clients = at(names.length - 1);
  const byName = new Map(hosts.flatMap((host) => [[host.name, host] as const, [host.address, host] as const]));
  const netOf: WiresOptions['netOf'] = (from, to) => (from === clients || to === clients ? clientNet : net);
  const holds = makeHolds<Task>({
    time,
    hide: secretsOf(system.promises).hide,
    processesOf: (name) => byName.get(name)?.processes ?? [],
    requeue: (task) => time.pushTask(task, 0),
    roleOf: (name) => (name === clientsName ? 'clients' : Object.hasOwn(needs, name) ? 'need' : 'node'),
  });
  const connections = nodes.map(() => new ConnectionFaults(causes));
  const world: World = {
    time,
    rng,
    causes,
    hash,
    tracer,
    hosts,
    holds,
    memory: new MemoryLimits({ limitMb: system.memoryLimitMb, hosts: hosts.slice(0, -1), abort: driver.fail }),
    wires: makeWires({ time, causes, netOf, os: knobs.os }),
    os: knobs.os,
    realFiles,
    sharedStart,
    nextSalt: isModelFree(system.promises) ? saltSequence(seed) : undefined,
    answers: lostAnswers(causes, (requester) => requester !== clients),
    connectionsTo: (server, requester) =>
      requester === server || requester === clients ? null : (connections[server.position] ?? null),
    find: (name) => byName.get(name),
    localhost: byName.get('localhost'),
    whenDone: driver.whenDone,
    announced: new Set(),
    trustsTls: (host, port) => {
      const needed = needs[host];
      return needed !== undefined && (typeof needed !== 'function' || port === 443);
    },
    refuse: (what, why) => driver.fail(new UsageError(`${system.name} uses ${what}, ${why}`)),
  };
  const machines = hosts.slice(0, nodes.length);
  const receipts = lastReceived(time, net, machines, knobs.pingEveryUs);
  const heapWatch: HeapWatch = new HeapWatch(world, hosts, isNode);

  return {
    world,
    machines,
    clients,
    net,
    receipts,
    heapWatch,
    deployment,
    project,
    module,
    knobs,
    pathsAt: (name: string) => pathsAt(deployment, name),
    hostOf: (name: string): SimulatedHost => byName.get(name) as SimulatedHost,
    drive: <Value>(work: () => Promise<Value>): Promise<Value> => driver.drive(time, work),
    abort: driver.fail,
    /** Sets the listener for trace events. */
    setTraceListener(listener: typeof traceListener): void {
      traceListener = listener;
    },
  };
}

function pathsAt({ system }: SimulationOptions['deployment'], name: string): readonly string[] {
  const runs = system.needs?.[name] ?? definitionAt(system, name);
  return typeof runs === 'function' ? [] : (runs.paths ?? []);
}

/** Returns whether the event had an effect. */
function dispatch(
  event: WorldEvent,
  world: World,
  at: (position: number) => SimulatedHost,
  receipts: ReturnType<typeof lastReceived>,
): boolean {
  const { holds, causes } = world;
  switch (event.kind) {
    case 'task': {
      const task = event as Task;
      const host = at(task.owner.host.position);
      if (task.arrives !== undefined && !holds.hasWaited(task)) causes.during(task.cause, task.arrives);
      return isRunnable(task) && !holds.delays(task) && host.admit(task) && runTask(world, host, task);
    }
    case 'work': {
      const host = at(event.node);
      const task = host.waited(event.backlog);
      event.taken = task;
      return task !== null && isRunnable(task) && runTask(world, host, task);
    }
    case 'ping':
    case 'pings':
      return receipts.perform(event);
    default:
      return false;
  }
}

const isRunnable = ({ action, owner }: Task): boolean => action !== null && owner.isAlive;

/** Runs a task as one turn of its process, and adds it to the run's hash. */
function runTask({ hash, causes }: World, host: SimulatedHost, task: Task): true {
  const { owner, what, detail, cause } = task;
  hash.integer(host.position);
  hash.value(what);
  hash.integer(detail);
  host.begins();
  const before = causes.enter(cause);
  countTurn();
  try {
    owner.perform(task);
  } finally {
    countTurn();
    causes.leave(before);
  }
  host.ends();
  return true;
}
