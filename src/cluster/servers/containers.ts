/**
 * Runs servers as containers, from an image or from the services of a compose project. A node's containers share the
 * network namespace of its companion container. So the node keeps its address when they are killed, and they need
 * nothing of Clew inside.
 */

import { isDeepStrictEqual } from 'node:util';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';

import { definitionAt, definitionsOf } from '../../definitions/roles.ts';
import type { Program, ServerSystem } from '../../definitions/server.ts';
import { control, type Container } from '../docker/container.ts';
import { assertionFiles } from '../assertion-files.ts';
import { realClock } from '../clock.ts';
import { nodeFiles } from '../docker/files.ts';
import { startMachines, type Machines } from '../docker/machines.ts';
import { both, dockerCapabilities, type ProbedEngine } from '../docker/features.ts';
import { dockerMachine } from '../docker/machine.ts';
import type {
  HostMachine,
  Listener,
  Platform,
  ProgramListener,
  ServerMachine,
  ServerMachines,
} from '../machines/platform.ts';
import { CommandFailed } from '../faults.ts';
import { observeHost } from '../host-client.ts';
import { lineReader } from '../node-log.ts';
import { clockSupport, processClock, type ProcessClock } from '../process-clock.ts';
import { isInNamespace, statOf, treeOf } from '../process-tree.ts';
import { diskFaultsOf, isUnused, powerOf, type Disk } from '../disks.ts';
import { projectOf, RunningProject } from './compose/running.ts';
import { companionProgram, startCompanions } from './companions.ts';
import { offerDetours } from './detour.ts';
import {
  directory,
  imageContainers,
  volumeOf,
  type ContainerFactory,
  type CreatedContainer,
  type ImageContainers,
} from './images.ts';
import { assertionsMount } from './mounts.ts';
import { uploadedCopies } from './uploaded-mounts.ts';
import { startDriver } from './driver-client.ts';
import type { ServerOptions } from '../cluster.ts';
import { isComposeFile } from '../../definitions/test-suite.ts';
import { noClients } from './test-runner.ts';

export function containerPlatform(options: ServerOptions, engine: ProbedEngine): Platform<ServerMachines> {
  return {
    kind: 'docker',
    clock: realClock,
    capabilities: {
      ...dockerCapabilities(engine),
      clock: both(engine.features.processes, clockSupport),
      shutdown: true,
      ...diskCapabilities(options, engine),
      ...(options.deployment.system.compose === undefined ? { anew: true } : {}),
    },
    open: (listener) => openMachines(options, engine, listener),
  };
}

function diskCapabilities(
  options: ServerOptions,
  engine: ProbedEngine,
): Readonly<Record<'power' | 'damage' | 'disk', true | string>> {
  const { system, module } = options.deployment;
  const hasVolume = definitionsOf(system).every((definition) => volumeOf(definition) !== undefined);
  const noVolume = 'the system does not say which "volume" has its data';
  // A compose file has no definition that could name it. Only `damage` needs it, as the base of its paths.
  const power = hasVolume || isComposeFile(module) ? both(engine.features.mounts, () => dataPower(options)) : noVolume;
  return {
    power,
    damage: hasVolume ? power : noVolume,
    disk: power === true ? diskFaultsOf(options.faultNeeds) : power,
  };
}

/** True if the nodes get disks of Clew's own, which all faults of disks need; else the reason why not. */
function dataPower({ losesPower, faultNeeds = [] }: ServerOptions): true | string {
  const isNeeded = faultNeeds.includes('damage') || faultNeeds.includes('disk');
  return powerOf(isNeeded || losesPower);
}

interface Server {
  readonly container: Container;
  readonly begin: CreatedContainer['begin'] | undefined;
  /** Undefined while the clock is not skewed. */
  clock?: ProcessClock;
}

async function openMachines(options: ServerOptions, engine: ProbedEngine, listener: Listener): Promise<ServerMachines> {
  const { nodes, runId } = options;
  const program = companionProgram();
  program.catch(() => undefined);
  const { power, disk } = diskCapabilities(options, engine);
  const source = await projectOf(options);
  const isInternal = source?.isInternal ?? false;
  const machines = await startMachines({ engine, runId, nodes, power, hasDiskFaults: disk === true, isInternal });
  const { home, addresses, relay } = machines;
  let project: RunningProject | null = null;
  let clients: ChildProcess | null = null;
  const stop = async (): Promise<void> => {
    clients?.kill('SIGKILL');
    // Logs that can't be read must not keep the containers from being removed.
    await project?.keepLogs().catch(() => undefined);
    await machines.stop(async () => project?.clear());
  };
  try {
    const uploads = source === null || engine.features.files === true ? null : await uploadedCopies(machines);
    project = source && new RunningProject(source, options, machines, uploads);
    const companions = nodes.map((name) => {
      const identity = project?.identityOf(name) ?? { hostname: name, aliases: [name], extraHosts: [] };
      return dockerMachine({ name, machines, listener: { line: () => undefined, exit: () => undefined }, identity });
    });
    await startCompanions(companions, await program);
    const { digests, ...containers } = await (project?.create() ??
      imageContainers(options.deployment.system, machines));
    const all = companions.map((companion) => {
      const definition = definitionAt(options.deployment.system, companion.name);
      return serverMachine({ machines, companion, listener, definition, project, ...containers });
    });
    return {
      all,
      network: machines.network,
      bridge: machines.bridge,
      access: machines.access,
      digests,
      doubts: (await project?.doubts()) ?? [],
      ...(engine.features.files !== true && { whyNoAssertions: engine.features.files }),
      notices: project?.notices() ?? [],
      failedServices: async () => project?.failures() ?? [],
      containers: await project?.containers(),
      startClients: isComposeFile(options.deployment.module)
        ? () => Promise.resolve(noClients)
        : startDriver({
            home,
            detours: relay === null ? null : (Object.values(addresses)[0] ?? '').replace(/\d+$/, ''),
            async runClients(command, clientListener) {
              clients = await startClients(command, clientListener);
              if (relay !== null) offerDetours(clients, relay);
            },
          }),
      stop,
    };
  } catch (thrown) {
    await stop();
    throw thrown;
  }
}

interface MachineOptions {
  readonly machines: Machines;
  /** The node's companion, whose network namespace the containers share. */
  readonly companion: HostMachine;
  readonly make: ContainerFactory;
  /** Absent for a compose project. */
  readonly remove?: ImageContainers['remove'];
  readonly listener: Listener;
  readonly definition: ServerSystem;
  readonly project: RunningProject | null;
}

async function whyDiskUnused(disk: Disk, sharedMounts: readonly string[] = []): Promise<string | null> {
  if (!(await isUnused(disk))) return null;
  return sharedMounts.length === 0
    ? 'had no file in a volume'
    : `shared ${sharedMounts.join(', ')} with another running service`;
}

/** Those of `docker exec` and of health checks don't descend from the container's `first` process. */
function containerProcesses(first: number): readonly number[] {
  const parent = statOf(first)?.parent;
  // With `pid: host`, the pid namespace alone would include the whole machine.
  return treeOf([first], (stat) => stat.parent === parent && isInNamespace(stat.pid, 'pid', `/proc/${first}/ns/pid`));
}

/** A machine that consists of a node's containers. */
function serverMachine({
  machines,
  companion,
  make,
  remove,
  listener,
  definition,
  project,
}: MachineOptions): ServerMachine {
  const volume = volumeOf(definition);
  const { name: node, host } = companion;
  let files: Readonly<Record<string, string>> = {};
  let servers: readonly Server[] | null = null;
  let lastPrograms: readonly Program[] = [];
  const mount = assertionsMount(machines, node);
  const { folder, ...disk } = machines.diskOf(node);
  const alive = (): readonly Server[] => (servers ?? []).filter(({ container }) => container.runs());
  const each = async (what: (server: Server) => Promise<unknown>): Promise<void> => {
    await Promise.all(alive().map(what));
  };
  const serverOf = ({ id, name, begin }: CreatedContainer): Server => {
    const container = control(machines.engine.docker.getContainer(id), name, {
      line: (text) => listener.line(node, text),
      exit(how) {
        server.clock?.stop();
        delete server.clock;
        listener.exit(node, name, how);
      },
    });
    const server: Server = { container, begin };
    return server;
  };
  const forget = async (withData: boolean): Promise<void> => {
    await remove?.(node, withData);
    servers = null;
  };
  return {
    name: node,
    host,
    directory,
    ...(remove === undefined ? {} : { empty: () => forget(true), replacePrograms: () => forget(false) }),
    ...disk,
    ...(folder === undefined ? {} : { folders: () => [folder] }),
    // Without `volume`, programs run in the folder of their disk, and one that writes nothing there has no data.
    ...(definition.volume === undefined && project === null
      ? {}
      : { whyDiskUnused: () => whyDiskUnused(machines.diskOf(node), project?.sharedMountsOf(node)) }),
    stopGraceMs: project?.stopGraceMsOf(node),
    restartsAfter: (status, restarts) => project?.restartsAfter(node, status, restarts) ?? false,
    ...(mount === null ? {} : { assertions: assertionFiles(mount.source, mount.target) }),
    files: (root) => nodeFiles(servers?.[0]?.container.handle, volume, folder, root),
    write(given) {
      files = given;
      return Promise.resolve();
    },
    async run(programs) {
      // The engine can't change the command or the variables of a container.
      if (servers !== null && remove !== undefined && !isDeepStrictEqual(programs, lastPrograms)) await forget(false);
      lastPrograms = programs;
      const isFirst = servers === null;
      servers ??= (await make(node, { files, programs })).map(serverOf);
      await Promise.all(servers.map(({ container, begin }) => container.launch(isFirst ? begin : undefined)));
    },
    async execute(program) {
      const [first] = alive();
      const line = program.command.join(' ');
      if (first === undefined) throw new CommandFailed(`${line} can't run while the containers of ${node} are down`);
      const { code, printed } = await first.container.execute(program);
      if (code !== 0) throw new CommandFailed(`${line} ended with code ${code}`, printed);
      return printed;
    },
    runs: () => alive().length > 0,
    async kill() {
      await each(({ container }) => container.kill());
      await companion.resume();
    },
    terminate: () => each(({ container }) => container.terminate()),
    // Pause the companion too, so that peers receive nothing from the node.
    async pause() {
      await Promise.all([each(({ container }) => container.pause()), companion.pause()]);
    },
    async resume() {
      await Promise.all([each(({ container }) => container.resume()), companion.resume()]);
    },
    hears: async () => (alive().length > 0 ? observeHost(companion.door.outside) : null),
    async skew(skew) {
      const since = Date.now();
      await each(async (server) => {
        const pid = await server.container.pid().catch(async (thrown: unknown) => {
          if ((await server.container.handle.inspect()).State.Running) throw thrown;
          return null;
        });
        // It has just exited. Its next start gets the skew.
        if (pid === null) return;
        server.clock ??= processClock(() => containerProcesses(pid));
        server.clock.set(skew, since);
      });
    },
    skewMs: () => Promise.resolve(alive()[0]?.clock?.skewMs() ?? 0),
  };
}

/** Starts the client process on this machine. It ends with this process, however that ends. */
async function startClients(
  [program = '', ...args]: readonly string[],
  { line, exit }: ProgramListener,
): Promise<ChildProcess> {
  // Not in the terminal's process group, or a Ctrl-C would end it before the last operations.
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe', 'ipc'], detached: true });
  const onLine = lineReader(line);
  for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', onLine);
  child.on('exit', (code, signal) => exit(signal ?? `code ${code}`));
  await once(child, 'spawn');
  return child;
}
