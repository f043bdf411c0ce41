/** One machine as a container of Clew's own image, which runs one script. Its disk is a volume that outlives the process. */

import { readFile } from 'node:fs/promises';

import type Docker from 'dockerode';

import { noDisk, type Disk } from '../disks.ts';
import { realProcesses } from '../faults.ts';
import type { HostMachine, Listener, ProgramListener } from '../machines/platform.ts';
import type { CompanionPlace } from '../servers/companions.ts';
import { archiveOf, bindOf, confined, control, nodeLimits, variables, type Container } from './container.ts';
import { engineDoes } from './engine.ts';
import type { Machines } from './machines.ts';
import type { EngineRun } from './owner.ts';

/** A port that the servers sharing this container's network don't use. */
const apiPort = 47_101;
/** Where a node's disk is in its container. */
const dataDirectory = '/data';
const programPath = '/clew/host.cjs';

/** A container's names on the network, and its extra `/etc/hosts` entries. */
export interface NetworkIdentity {
  readonly hostname: string;
  readonly aliases: readonly string[];
  /** `name:address` */
  readonly extraHosts: readonly string[];
}

export interface DockerMachineOptions {
  readonly name: string;
  readonly machines: Machines;
  readonly listener: Listener;
  /** Default: the machine's name is its only host name. */
  readonly identity?: NetworkIdentity;
  readonly disk?: Disk;
}

/** The name of a machine's container. */
export const containerNameOf = (run: Pick<EngineRun, 'name'>, machine: string): string =>
  `${run.name}-${machine.replaceAll(/[^a-zA-Z0-9_.-]/g, '_')}`;

/** The container is created when the first script runs. A listener given with that script replaces the machine's. */
export function dockerMachine(options: DockerMachineOptions): HostMachine & CompanionPlace {
  const { name, machines, listener, disk = noDisk(realProcesses.power) } = options;
  const host = machines.addresses[name] ?? '';
  const containerName = containerNameOf(machines, name);
  let outside = { host, port: apiPort };
  let container: Container | null = null;

  const ofMachine = (script: string): ProgramListener => ({
    line: (text) => listener.line(name, text),
    exit: (how) => listener.exit(name, script, how),
  });
  const make = async (
    script: string,
    env: Readonly<Record<string, string>>,
    output: ProgramListener,
  ): Promise<Container> => {
    outside = (await machines.relay?.forwardPort(outside)) ?? outside;
    const made = await createContainer(options, containerName, env);
    const program = await archiveOf({ [programPath.slice(1)]: await readFile(script, 'utf8') });
    await engineDoes(`copying the program into ${containerName}`, made.putArchive(program, { path: '/' }));
    return control(made, containerName, {
      line: output.line,
      exit(how) {
        machines.left(name);
        output.exit(how);
      },
    });
  };
  const start = async (
    script: string,
    env: Readonly<Record<string, string>>,
    output = ofMachine(script),
  ): Promise<void> => {
    container ??= await make(script, env, output);
    const { launch, ended, runs } = container;
    await launch();
    machines.waitOnStop(ended());
    // A started container has a new network interface, unless its process has exited already.
    await machines.joined(name, container).catch((thrown: unknown) => {
      if (runs()) throw thrown;
    });
  };

  return {
    name,
    host,
    directory: dataDirectory,
    get door() {
      return { inside: { host: '0.0.0.0', port: apiPort }, outside };
    },
    runScript: (...script: Parameters<typeof start>) => machines.making(start(...script)),
    runs: () => container?.runs() ?? false,
    cpuMs: async () => container?.cpuMs(),
    kill: async () => container?.kill(),
    pause: async () => container?.pause(),
    resume: async () => container?.resume(),
    ...disk,
  };
}

/** Creates the container and its volume, without starting it. */
function createContainer(
  { name, machines, identity = { hostname: name, aliases: [], extraHosts: [] }, disk }: DockerMachineOptions,
  containerName: string,
  env: Readonly<Record<string, string>>,
): Promise<Docker.Container> {
  const { engine, image, name: network, labels, addresses } = machines;
  const address = addresses[name] ?? '';
  const mac = macOf(address);
  return engineDoes(
    `creating the container ${containerName}`,
    engine.docker.createContainer({
      name: containerName,
      Image: image.image,
      Hostname: identity.hostname,
      Entrypoint: [image.node],
      Cmd: [programPath],
      Env: variables(env),
      Labels: { ...labels },
      // Engines up to API 1.43 read the MAC address here, later ones in the endpoint. It is fixed across restarts, so
      // that the ARP caches of other nodes stay valid.
      MacAddress: mac,
      HostConfig: {
        ...confined,
        NetworkMode: network,
        ...(disk?.folder === undefined
          ? {
              Mounts: [
                {
                  Type: 'volume',
                  // Podman does not label the volume, so it could not be found later. An anonymous volume is removed with
                  // its container.
                  Source: engine.isPodman ? '' : containerName,
                  Target: dataDirectory,
                  VolumeOptions: { NoCopy: true, Labels: { ...labels }, DriverConfig: { Name: 'local', Options: {} } },
                },
              ],
            }
          : { Binds: [bindOf(disk.folder, dataDirectory)] }),
        Init: false,
        ...nodeLimits,
        ExtraHosts: [...identity.extraHosts],
      },
      NetworkingConfig: {
        EndpointsConfig: {
          [network]: {
            IPAMConfig: { IPv4Address: address },
            MacAddress: mac,
            Aliases: [...identity.aliases],
          },
        },
      },
    }),
  );
}

/** A locally administered address made of the IPv4 address, as Docker's own were before version 28. */
function macOf(address: string): string {
  return ['02', '42', ...address.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))].join(':');
}
