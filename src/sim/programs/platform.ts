/** The `Platform` for simulated services: their programs run in this process, on virtual time. */

import type { Listener, Platform, ServerMachines } from '../../cluster/machines/platform.ts';
import { checkRules, type FaultControl } from '../../cluster/faults.ts';
import type { NativeUsage } from '../../cluster/cluster.ts';
import { usageIn } from '../linux/usage.ts';
import type { Prng } from '../../core/prng.ts';
import { capabilities, simulatedCapabilities } from '../capabilities.ts';
import { compileClients, startClients } from './clients.ts';
import { replaceGlobals } from '../nodejs/globals.ts';
import { whyNoCommands } from './kinds.ts';
import { compiled } from './launch.ts';
import { observationOf, serverMachine, type Act } from './machine.ts';
import { checkPlatform } from './scripts.ts';
import { makeSimulation, type ServicePlatformOptions, type Simulation } from './simulation.ts';
import { ownGlobals } from '../nodejs/start.ts';
import { stallsOf } from '../os/stalls.ts';
import type { Task } from '../os/world.ts';
import { isComposeFile } from '../../definitions/test-suite.ts';
import { noClients } from '../../cluster/servers/test-runner.ts';
import { containerMachines } from './containers/machines.ts';

/** What a simulated run of services exposes beyond `Cluster`. */
export interface ServiceRun {
  hash(): string;
  /** The number of events so far. */
  events(): number;
  readonly rng: Prng;
  /** Whether one of the node's programs is running or paused. */
  isUp(node: string): boolean;
  /** Whether one of the node's programs has a listening socket. */
  listens(node: string): boolean;
  native(): NativeUsage | null;
}

export type ServicePlatform = Platform<ServerMachines> &
  ServiceRun &
  Required<Pick<Platform<ServerMachines>, 'drive'>> & { readonly simulation: Simulation };

/** The nemesis reads the hits of these faults by setting them again. Their detail begins with the node. */
const countingActs = ['answers', 'connections', 'stall'];

/**
 * The ordinal of an act seeds the events that follow from it. A replay of recorded faults reads no hits, so such a read
 * must not take an ordinal.
 */
function actsIn({ world: { time, causes, hash } }: Simulation): Act {
  let acts = 0;
  const current = new Map<string, string>();
  const isRead = (name: string, detail: unknown): boolean => {
    if (!countingActs.includes(name)) return false;
    const [key, text] = [`${name} ${(detail as readonly string[])[0]}`, JSON.stringify(detail)];
    const isSame = current.get(key) === text;
    current.set(key, text);
    return isSame;
  };
  return async (name, detail, action) => {
    causes.during(causes.of('act', name, isRead(name, detail) ? -1 : acts++), action);
    hash.value(name);
    hash.value(detail);
    await time.sleep(0);
  };
}

export function servicePlatform(options: ServicePlatformOptions): ServicePlatform {
  checkPlatform();
  const simulation = makeSimulation(options);
  const { world, machines, clients, net, receipts, module, hostOf, drive } = simulation;
  const { time, rng, hash, wires } = world;
  const act = actsIn(simulation);

  const open = async (given: Listener): Promise<ServerMachines> => {
    let isOver = false;
    const listener: Listener = {
      ...given,
      // Exits during the cluster's shutdown are not reported.
      exit: (...end) => {
        if (!isOver) simulation.heapWatch.reportExit(() => given.exit(...end));
      },
    };
    world.memory.onExceeded = given.outOfMemory;
    const workload = options.deployment.workloadClient?.module;
    const program = isComposeFile(module) ? null : await compiled(world, compileClients(module, workload));
    const all = machines.map((host) => serverMachine(simulation, act, host, listener));
    const containers = simulation.project && (await containerMachines(simulation, simulation.project, all, listener));
    const restore = replaceGlobals(ownGlobals);
    receipts.start();
    if (given.tell !== undefined) simulation.setTraceListener(given.tell);
    return {
      all,
      ...containers,
      network: {
        cut: (edges) => act('cut', edges, () => net.cut(edges)),
        async shape(rules) {
          checkRules(rules, capabilities);
          await act('shape', rules, () => net.shape(rules));
        },
        async dropped(cause, edges) {
          if (cause === undefined) await time.sleep(0);
          return net.affected(cause, edges);
        },
      },
      startClients: (config, control) =>
        program === null ? Promise.resolve(noClients) : startClients(world, clients, program, config, control),
      async stop() {
        isOver = true;
        simulation.setTraceListener(() => undefined);
        containers?.remove();
        for (const host of [...machines, clients]) host.kill();
        for (const { end } of all) end();
        restore();
      },
    };
  };

  const [noCommands] = world.realFiles.find('why no commands', () =>
    [whyNoCommands(options.deployment.system, module, options.nodes) ?? []].flat(),
  );
  return {
    kind: 'sim',
    simulation,
    capabilities: {
      ...simulatedCapabilities(options.deployment.system),
      commands: noCommands ?? true,
    },
    clock: time.clock,
    rng,
    open,
    faults: {
      clog: (edges) => act('clog', edges, () => wires.release(net.clog(edges))),
      // No `act`, whose ordinal seeds later faults: a hold that stops nothing must change nothing.
      async holdCalls(holds) {
        world.holds.set(holds);
        await time.sleep(0);
      },
      calls: world.holds,
      peek: (node) => observationOf(simulation, hostOf(node)),
      unsynced: async (node) => hostOf(node).disk.unsynced(),
      slow: (node, perEventMs) => act('slow', [node, perEventMs], () => hostOf(node).slow(perEventMs)),
      disk: (node, faults) => act('disk', [node, faults], () => hostOf(node).setFaults(faults)),
      async loseAnswers(node, share) {
        let lost = 0;
        await act('answers', [node, share], () => (lost = world.answers.lose(node, share)));
        return lost;
      },
      ...preciseFaults(simulation, act),
      async timeouts(node) {
        const host = hostOf(node);
        const left: number[] = [];
        time.moveTasks((task) => {
          const { owner, action, dueUs } = task as Task;
          if (owner.host === host && action !== null && dueUs !== null) left.push((dueUs - host.monotonicUs()) / 1000);
          return null;
        });
        return left;
      },
      timers: (node, rate) => act('timers', [node, rate], () => hostOf(node).timers(rate)),
    },
    hasFailed: (node) => hostOf(node).hasFailed(),
    drive,
    abort: simulation.abort,
    hash: () => hash.digest(),
    events: time.happened,
    native: () => usageIn(world),
    isUp: (node) => hostOf(node).running(),
    listens: (node) => hostOf(node).ports.size > 0,
  };
}

/** The faults that hit single messages and source lines. */
const preciseFaults = (
  { world, hostOf }: Simulation,
  act: Act,
): Pick<FaultControl, 'breakConnections' | 'stall' | 'stalledLines' | 'holdSites' | 'sites'> => ({
  sites: world.holds.sites,
  // No `act`, as for `holdCalls`. A released thread draws the same numbers whichever holds came before.
  async holdSites(holds) {
    world.causes.during(world.causes.of('sites', world.time.nowUs()), () => world.holds.sites.set(holds));
    await world.time.sleep(0);
  },
  async breakConnections(node, injected) {
    let hits = 0;
    // A recorded fault also has its times, which a drawn one lacks.
    const what = injected.map((one) => [one.hits, one.how]);
    const faults = world.connectionsTo(hostOf(node), null);
    await act('connections', [node, what], () => (hits = faults?.set(injected) ?? 0));
    return hits;
  },
  async stall(node, stalls) {
    let count = 0;
    // Without the lines, which a recorded fault has and a drawn one lacks.
    const seeds = stalls.map(({ seed }) => seed);
    await act('stall', [node, seeds], () => (count = stallsOf(hostOf(node)).set(stalls)));
    return count;
  },
  stalledLines: (node, seed) => stallsOf(hostOf(node)).linesOf(seed),
});
