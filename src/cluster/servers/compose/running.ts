/**
 * Runs a Docker Compose project as a cluster, on a copy that touches none of the user's data. Services keep their host
 * names, but all join Clew's network, and each node shares the network namespace of one of Clew's containers. So a node
 * keeps its address when it is killed, and partitions always affect the right one.
 */

import { mkdirSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import type { NodeId } from '../../../definitions/protocol.ts';
import { RunError } from '../../../core/errors.ts';
import type { Doubt, ServerOptions } from '../../cluster.ts';
import { engineDoes } from '../../docker/engine.ts';
import { containerNameOf, type NetworkIdentity } from '../../docker/machine.ts';
import type { Machines } from '../../docker/machines.ts';
import { createNetwork } from '../../docker/network.ts';
import { ServiceFailed, type ProjectContainers, type ServiceFailure } from '../../machines/platform.ts';
import type { ContainerFactory, ImageContainers } from '../images.ts';
import { assertionsMount, copies, realPathOf, type MountCopies } from '../mounts.ts';
import { adapted } from './adapt.ts';
import { describeChanges } from './changes.ts';
import { withScopedHosts } from './host-names.ts';
import {
  identityOf,
  isIsolated,
  isOptionalJob,
  mapValues,
  restartsAfter,
  stopGraceMsOf,
  type Project,
} from './project.ts';
import { loadProject } from './read.ts';
import { checkServices, splitReplicas } from './replicas.ts';
import { containersOf, exitFailures, keepLogs, startFailures, type ServiceContainer } from './services.ts';
import { imageNameOf } from './source.ts';
import { staleImages } from './stale-images.ts';
import { storagePlan, withNamedVolumes } from './storage.ts';
import { dockerContainers } from './exec.ts';

type Source = NonNullable<Awaited<ReturnType<typeof projectOf>>>;

/** The system's compose project, with a service for each node; null if it has none. */
export async function projectOf({ nodes, deployment: { module, system } }: ServerOptions) {
  if (system.compose === undefined) return null;
  const loaded = await loadProject(module, system.compose.file);
  const project = splitReplicas(loaded.project, nodes);
  checkServices(project, nodes, system.compose.file);
  const attached = Object.keys(project.services).filter(
    (name) => nodes.includes(name) || project.services[name]?.network_mode === undefined,
  );
  const open = attached.filter((name) => !isIsolated(project, name));
  const isInternal = open.length < attached.length;
  return { ...loaded, project, isInternal, needUplinks: isInternal ? open : [] };
}

export class RunningProject {
  readonly #source: Source;
  readonly #options: ServerOptions;
  readonly #machines: Machines;
  /** One network for each service: on a common one, nodes could get around a partition. */
  readonly #uplinks: Readonly<Record<string, string>>;
  /** By the folder that holds them. */
  readonly #copies = new Map<string, MountCopies>();
  /** Replaces the copies on this machine, if the engine can't see those. */
  readonly #uploads: MountCopies | null;
  #copy: Project;
  readonly #scopedNames: readonly string[];
  #unreached: ReturnType<typeof storagePlan>['unreached'] = [];

  /** Throws a UsageError for a project that can't be run, before anything is started. */
  constructor(source: Source, options: ServerOptions, machines: Machines, uploads: MountCopies | null) {
    const { project, names } = withScopedHosts(source.project, machines.addresses);
    this.#source = { ...source, project };
    this.#scopedNames = names;
    this.#options = options;
    this.#machines = machines;
    this.#uploads = uploads;
    this.#uplinks = Object.fromEntries(source.needUplinks.map((name, i) => [name, `${machines.name}-uplink-${i}`]));
    this.#copy = this.#adapt(project);
  }

  identityOf(node: NodeId): NetworkIdentity {
    return identityOf(this.#source.project, node);
  }

  restartsAfter(node: NodeId, status: string, restarts: number): boolean {
    return restartsAfter(this.#source.project.services[node] ?? {}, status, restarts);
  }

  stopGraceMsOf(node: NodeId): number | undefined {
    return stopGraceMsOf(this.#source.project.services[node] ?? {});
  }

  /** The paths of the node's writable mounts that are not on its disk. */
  sharedMountsOf(node: NodeId): readonly string[] {
    return this.#unreached.filter(({ service }) => service === node).map(({ target }) => target);
  }

  /** How the run differs from what the project says, as sentences. */
  notices(): readonly string[] {
    const { project, isInternal } = this.#source;
    const notices = [...describeChanges(project, this.#copy, (service) => this.#dataOf(service)?.target)];
    if (this.#scopedNames.length > 0)
      notices.push(
        `host names that differ between networks are right in /etc/hosts, but not in DNS: ${this.#scopedNames.join(', ')}`,
      );
    const unreached = this.#unreached.map(({ service, target }) => `${target} of ${service}`);
    if (unreached.length > 0)
      notices.push(`faults of disks and power cuts don't reach mounts that are shared: ${unreached.join(', ')}`);
    if (isInternal && this.#machines.engine.isPodman)
      notices.push('"internal" is not applied, since clients could not reach such a network of Podman');
    return notices.map((notice) => `compose: ${notice}`);
  }

  /** Call it after `create`, which builds a missing image. */
  doubts(): Promise<readonly Doubt[]> {
    return staleImages(this.#source, this.#options.deployment.module);
  }

  /** Creates all containers. Call it once the companions are running. */
  async create(): Promise<Omit<ImageContainers, 'remove'>> {
    await this.#machines.making(this.#connectUplinks());
    for (const folder of this.#copies.values()) await folder.make();
    const containers = await this.#moveAnonymousVolumes(await this.#createContainers());
    let awaited = this.#options.nodes.length;
    const attached = Promise.withResolvers<undefined>();
    const started = attached.promise.then(() => this.#start());
    const make: ContainerFactory = (node) => {
      const container = containers.find(({ service }) => service === node);
      if (container === undefined)
        throw new RunError(`compose created no container for ${node}: is its profile in COMPOSE_PROFILES?`);
      // Compose knows the start order. It starts all services once every node's output is attached.
      const begin = (): Promise<unknown> => {
        if (--awaited === 0) attached.resolve(undefined);
        return started;
      };
      return Promise.resolve([{ id: container.handle.id, name: node, begin }]);
    };
    const digests = containers.map(
      ({ service, info }) => [`image ${imageNameOf(this.#source.project, service)}`, info.Image] as const,
    );
    return { make, digests: Object.fromEntries(digests) };
  }

  /** Undefined for a project without tests. Call it after `create`. */
  async containers(): Promise<ProjectContainers | undefined> {
    const { nodes, deployment } = this.#options;
    const bystanders = Object.keys(this.#copy.services).filter((name) => !nodes.includes(name));
    return deployment.system.compose?.tests && dockerContainers(this.#machines, bystanders);
  }

  /** The failures of services that are no nodes. */
  async failures(): Promise<readonly ServiceFailure[]> {
    return exitFailures(
      (await this.#unwatched()).filter(({ service }) => !isOptionalJob(this.#source.project, service)),
    );
  }

  /** Keeps the output of services that are no nodes. Call it before the containers are removed. */
  async keepLogs(): Promise<void> {
    const { directory } = this.#options;
    if (directory !== null) await keepLogs(await this.#unwatched(), directory);
  }

  /** Removes the copied mounts. Call it after the containers are gone. */
  async clear(): Promise<void> {
    for (const { remove } of this.#copies.values()) await remove();
  }

  async #unwatched(): Promise<readonly ServiceContainer[]> {
    return (await containersOf(this.#machines)).filter(({ service }) => !this.#options.nodes.includes(service));
  }

  /** Where this machine has the node's disk; null if it has none. */
  #diskOf(node: NodeId | null): string | null {
    const folder = node === null ? undefined : this.#machines.diskOf(node).folder;
    return folder === undefined ? null : dirname(folder);
  }

  #dataOf(node: NodeId) {
    const source = this.#machines.diskOf(node).folder;
    const target = this.#options.deployment.system.volume;
    return source === undefined || target === undefined ? null : { source, target };
  }

  #adapt(project: Project): Project {
    const machines = this.#machines;
    const { nodes, deployment } = this.#options;
    const withDisks = nodes.filter((node) => this.#diskOf(node) !== null);
    const { ownerOf, unreached } = storagePlan(project, withDisks, deployment.system.volume);
    this.#unreached = unreached;
    return adapted(project, {
      network: machines.name,
      labels: machines.labels,
      hosts: Object.fromEntries(nodes.map((node) => [node, containerNameOf(machines, node)])),
      uplinks: this.#uplinks,
      dataOf: (node) => this.#dataOf(node),
      copyOf: (path) => {
        const folder = join(this.#diskOf(ownerOf(realPathOf(path))) ?? machines.home, 'mounts');
        const there = this.#copies.get(folder) ?? this.#uploads ?? copies(folder, machines);
        this.#copies.set(folder, there);
        return there.copyOf(path);
      },
      folderOfVolume: (volume) => {
        const disk = this.#diskOf(ownerOf(volume));
        if (disk === null) return null;
        const folder = join(disk, 'volumes', volume);
        mkdirSync(folder, { recursive: true });
        return folder;
      },
      assertionsOf(service) {
        if (!nodes.includes(service) && deployment.system.compose?.tests === undefined) return null;
        const mount = assertionsMount(machines, service);
        // Otherwise the engine would create the folder, for root.
        if (mount !== null) mkdirSync(mount.source, { recursive: true });
        return mount;
      },
    });
  }

  async #connectUplinks(): Promise<void> {
    const machines = this.#machines;
    for (const [service, name] of Object.entries(this.#uplinks)) {
      await createNetwork({ ...machines, name }, false);
      if (!this.#options.nodes.includes(service)) continue;
      const connecting = machines.engine.docker
        .getNetwork(name)
        .connect({ Container: containerNameOf(machines, service) });
      await engineDoes(`connecting ${service} to ${name}`, connecting as Promise<unknown>);
    }
  }

  async #up(project: Project, how: '--no-start' | '--detach'): Promise<void> {
    const { home, name, making } = this.#machines;
    const { compose, folder } = this.#source;
    // JSON is YAML.
    const file = join(home, 'compose.json');
    const written = writeFile(file, JSON.stringify(project));
    // The project's folder has the `.env` that may name profiles.
    await making(
      written.then(() => compose('-p', name, '-f', file, '--project-directory', folder, 'up', '--no-recreate', how)),
    );
  }

  async #createContainers(): Promise<readonly ServiceContainer[]> {
    // The older `docker-compose` waits for services to become ready even when it starts none.
    const services = mapValues(this.#copy.services, ({ depends_on: _, ...service }) => service);
    await this.#up({ ...this.#copy, services }, '--no-start');
    return containersOf(this.#machines);
  }

  /** The volumes that an image declares are known only once compose has pulled or built it. */
  async #moveAnonymousVolumes(containers: readonly ServiceContainer[]): Promise<readonly ServiceContainer[]> {
    const paths = containers.flatMap(({ service, info }) => {
      const anonymous = info.Mounts.filter(({ Name = '', RW }) => RW && /^[0-9a-f]{64}$/.test(Name));
      const isBorrower = this.#copy.services[service]?.volumes_from !== undefined;
      if (anonymous.length === 0 || isBorrower || this.#diskOf(service) === null) return [];
      return [[service, anonymous.map(({ Destination }) => Destination)] as const];
    });
    if (paths.length === 0) return containers;
    for (const { service, handle } of containers) await engineDoes(`removing ${service}`, handle.remove({ v: true }));
    this.#copy = this.#adapt(withNamedVolumes(this.#source.project, new Map(paths)));
    return this.#createContainers();
  }

  async #start(): Promise<void> {
    try {
      await this.#up(this.#copy, '--detach');
    } catch (thrown) {
      const failures = await containersOf(this.#machines)
        .then(startFailures)
        .catch(() => []);
      if (failures.length === 0) throw thrown;
      const causes = failures.map(({ problem, output }) => `${problem}: ${output}`);
      throw new ServiceFailed(`the compose project did not start: ${causes.join('; ')}`);
    }
  }
}
