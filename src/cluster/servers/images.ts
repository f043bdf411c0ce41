/** Creates and removes the containers of a system that names an image. */

import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

import type { NodeId } from '../../definitions/protocol.ts';
import { definitionAt, definitionsOf } from '../../definitions/roles.ts';
import type { Program, ServerSystem } from '../../definitions/server.ts';
import { UsageError } from '../../core/errors.ts';
import type { ContainerDigests } from '../cluster.ts';
import { archiveOf, variables } from '../docker/container.ts';
import { engineDoes } from '../docker/engine.ts';
import { pull } from '../docker/image.ts';
import { containerNameOf } from '../docker/machine.ts';
import type { Machines } from '../docker/machines.ts';
import { bindOf } from '../docker/container.ts';
import { assertionsMount } from './mounts.ts';

/** The node's directory in a container. */
export const directory = '/clew';

/** Where the containers of a node keep their data, if that is known. */
export const volumeOf = ({ volume, run }: ServerSystem): string | undefined =>
  volume ?? (run === undefined ? undefined : directory);

/** A container created for a node. `begin` starts it the first time, if that is not done through the engine. */
export interface CreatedContainer {
  readonly id: string;
  /** The program's name, for messages. */
  readonly name: string;
  readonly begin?: () => Promise<unknown>;
}

/**
 * Creates a node's containers in its companion's network namespace, without starting them. A compose project ignores
 * `own`.
 */
export type ContainerFactory = (node: NodeId, own: Contents) => Promise<readonly CreatedContainer[]>;

interface Contents {
  readonly files: Readonly<Record<string, string>>;
  readonly programs: readonly Program[];
}

export interface ImageContainers {
  readonly digests: ContainerDigests;
  /** Creates a container for each program, on the data that the node's earlier containers have left. */
  readonly make: ContainerFactory;
  /** Removes the node's containers, which must not be running, and with `withData` their data too. */
  remove(node: NodeId, withData: boolean): Promise<void>;
}

/** Pulls the images, and returns the paths that a new container of a node has to keep: the node's data, and what images declare as volumes. */
async function prepareImages(definition: ServerSystem, { engine }: Machines): Promise<readonly string[]> {
  const { name, image, upgrade, prepare } = definition;
  if (image === undefined) throw new UsageError(`${name} names neither an image nor a compose project`);
  if (prepare !== undefined) throw new UsageError('"prepare" is for programs of this machine, not for an image');
  await pull(engine, image);
  // Only `run` can give a restart another command.
  if (upgrade === undefined && definition.run === undefined) return [];
  if (upgrade?.image !== undefined) await pull(engine, upgrade.image);
  const { Config } = await engineDoes(`inspecting ${image}`, engine.docker.getImage(image).inspect());
  const declared = Object.keys((Config as Partial<typeof Config>).Volumes ?? {});
  const paths = new Set([volumeOf(definition) ?? [], declared].flat());
  if (paths.size === 0) throw new UsageError(`an upgrade would lose the data of ${name}: name its folder in "volume"`);
  return [...paths];
}

async function imageDigests(system: ServerSystem, { engine }: Machines): Promise<ContainerDigests> {
  const digests: Record<string, string> = {};
  for (const name of new Set(definitionsOf(system).flatMap(({ image, upgrade }) => [image, upgrade?.image]))) {
    if (name === undefined) continue;
    const { Id } = await engineDoes(`inspecting ${name}`, engine.docker.getImage(name).inspect());
    digests[`image ${name}`] = Id;
  }
  return digests;
}

export async function imageContainers(system: ServerSystem, machines: Machines): Promise<ImageContainers> {
  const { engine, name, labels, making, diskOf } = machines;
  const { docker } = engine;
  const keptPaths = new Map<string | undefined, Set<string>>();
  for (const definition of definitionsOf(system)) {
    const before = keptPaths.get(definition.image) ?? [];
    keptPaths.set(definition.image, new Set([...before, ...(await prepareImages(definition, machines))]));
  }
  const containers = new Map<NodeId, string[]>();
  /** By node, the volumes that outlast its containers. A node that has an entry has data. */
  const volumes = new Map<NodeId, readonly (readonly [name: string, path: string])[]>();

  const makeVolumes = (node: NodeId, paths: readonly string[]) =>
    Promise.all(
      paths.map(async (path, i) => {
        const Name = `${name}-${node}-data-${i}`;
        await engineDoes(`creating the volume ${Name}`, docker.createVolume({ Name, Labels: { ...labels } }));
        return [Name, path] as const;
      }),
    );
  const make: ContainerFactory = async (node, { files, programs }) => {
    const definition = definitionAt(system, node);
    const volume = volumeOf(definition);
    const data = volume === undefined ? undefined : diskOf(node).folder;
    const mount = assertionsMount(machines, node);
    // A server may have rewritten its files.
    const hasFiles = volumes.has(node) && volume === directory;
    const paths = [...(keptPaths.get(definition.image) ?? [])].filter((path) => data === undefined || path !== volume);
    const kept = volumes.get(node) ?? (await makeVolumes(node, paths));
    volumes.set(node, kept);
    const ids: string[] = [];
    containers.set(node, ids);
    const archive = await archiveOf(
      Object.fromEntries(
        Object.entries(hasFiles ? {} : files).map(([file, text]) => [join(directory.slice(1), file), text]),
      ),
    );
    return Promise.all(
      programs.map(async ({ command, env, cwd, image = definition.image ?? '' }, i) => {
        const container = await engineDoes(
          `creating a container of ${image}`,
          docker.createContainer({
            name: `${name}-${node}-server-${i}`,
            Image: image,
            ...(command.length === 0 ? {} : { Cmd: [...command] }),
            ...(definition.run === undefined ? {} : { WorkingDir: cwd ?? directory }),
            Env: variables(env),
            Labels: { ...labels },
            HostConfig: {
              NetworkMode: `container:${containerNameOf({ name }, node)}`,
              LogConfig: { Type: 'none', Config: {} },
              Binds: [
                ...(data === undefined || volume === undefined ? [] : [bindOf(data, volume)]),
                ...kept.map((one) => one.join(':')),
                ...(mount === null ? [] : [bindOf(mount.source, mount.target)]),
              ],
            },
          }),
        );
        ids.push(container.id);
        await engineDoes(`copying files into a container of ${image}`, container.putArchive(archive, { path: '/' }));
        return { id: container.id, name: command[0] ?? image };
      }),
    );
  };
  const remove = async (node: NodeId, withData: boolean): Promise<void> => {
    for (const id of containers.get(node)?.splice(0) ?? [])
      await engineDoes(`removing a container of ${node}`, docker.getContainer(id).remove({ force: true, v: true }));
    if (!withData) return;
    for (const [volume] of volumes.get(node) ?? [])
      await engineDoes(`removing the volume ${volume}`, docker.getVolume(volume).remove() as Promise<unknown>);
    volumes.delete(node);
    const { folder } = diskOf(node);
    if (folder !== undefined)
      for (const entry of await readdir(folder)) await rm(join(folder, entry), { recursive: true });
  };
  return {
    digests: await imageDigests(system, machines),
    make: (...args) => making(make(...args)),
    remove: (...args) => making(remove(...args)),
  };
}
