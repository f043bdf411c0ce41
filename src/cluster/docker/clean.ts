/** Finds and removes the Docker resources that runs left behind. Nothing without our labels is ever touched. */

import type Docker from 'dockerode';

import { messageOf } from '../../core/errors.ts';
import { features } from '../namespaces.ts';
import { type Engine, engineDoes, openEngine, unlessStatus, withinSeconds } from './engine.ts';
import { runCommand } from '../tools.ts';
import { deadTables, imageLabel, nameOfRun, ownerLabel, runLabel } from './owner.ts';
import { isDead, type Machine, parseOwner, thisMachine } from '../owner.ts';

/** HTTP statuses: already gone, or being removed by another process. */
const notThere = [404, 409];

/** A Docker object, and how to remove it. */
interface Found {
  readonly isContainer?: boolean;
  readonly description: string;
  readonly labels: Readonly<Record<string, string>>;
  remove(): Promise<unknown>;
}

/** Removes the resources of one run, if there are any. Throws a RunError if the engine fails. */
export async function removeRun(engine: Engine, runId: string): Promise<void> {
  await remove(await inventory(engine.docker, `${runLabel}=${runId}`));
}

/**
 * Removes containers, networks, volumes and nftables tables whose owner is dead, and with `images` also our unused
 * images. Returns one line for each removal. Without a running engine, only tables are removed.
 */
export async function cleanDocker({ images = false } = {}): Promise<string[]> {
  const machine = thisMachine();
  // Only tables on this machine. Those of a sidecar are removed by it or by the next sidecar.
  const tables = seesTables() ? await removeTables(runHere, machine) : [];
  const engine = await openEngine().catch(() => null);
  if (engine === null) return tables;
  const leftovers = await removeLeftovers(engine, machine);
  return [...leftovers, ...tables, ...(images ? await remove(await unusedImages(engine)) : [])];
}

/** What earlier runs have left, one line each. */
export interface Leftovers {
  /** Of runs that were killed. */
  readonly left: readonly string[];
  /** Images that later runs use again. */
  readonly cached: readonly string[];
}

/** Lists the Docker objects that `cleanDocker({ images: true })` would remove. */
export async function leftInEngine(engine: Engine, machine: Machine): Promise<Leftovers> {
  const [left, cached] = await Promise.all([orphaned(engine, machine), unusedImages(engine)]);
  return { left: left.map(({ description }) => description), cached: cached.map(({ description }) => description) };
}

/** The nftables tables on this machine that `cleanDocker` would remove. */
export async function leftTables(machine: Machine): Promise<string[]> {
  if (!seesTables()) return [];
  return deadTables(await runHere(listTables), machine).map((table) => `nftables table ${table}`);
}

/** The engine's part of `cleanDocker`. */
export async function removeLeftovers(engine: Engine, machine: Machine): Promise<string[]> {
  return remove(await orphaned(engine, machine));
}

/** The objects whose owner is dead. */
async function orphaned({ docker }: Engine, machine: Machine): Promise<readonly Found[]> {
  const all = await inventory(docker, ownerLabel);
  return all.filter(({ labels }) => {
    const owner = parseOwner(labels[ownerLabel] ?? '');
    return owner !== null && labels[runLabel] !== undefined && isDead(owner, machine);
  });
}

/** The labels alone don't tell: a user's container inherits them from an image that `docker commit` made of a node. */
const isNamedByItsRun = ({ Names, Labels }: Docker.ContainerInfo): boolean =>
  Names.some((name) => name.toLowerCase().startsWith(`/${nameOfRun(Labels[runLabel] ?? '').toLowerCase()}`));

async function inventory(docker: Docker, label: string): Promise<readonly Found[]> {
  const filters = { label: [label] };
  const [containers, networks, volumes] = await engineDoes(
    'listing containers, networks and volumes',
    Promise.all([
      docker.listContainers({ all: true, filters }),
      docker.listNetworks({ filters }),
      docker.listVolumes({ filters }),
    ]),
  );
  return [
    ...containers.filter(isNamedByItsRun).map(({ Id, Names, Labels }) => ({
      isContainer: true,
      description: `container ${Names[0]?.slice(1) ?? Id}`,
      labels: Labels,
      remove: () => removeContainer(docker.getContainer(Id)),
    })),
    ...networks.map(({ Id, Name, Labels }) => ({
      description: `network ${Name}`,
      labels: Labels ?? {},
      remove: () => docker.getNetwork(Id).remove() as Promise<unknown>,
    })),
    // The engine returns null instead of an empty list.
    ...((volumes.Volumes as typeof volumes.Volumes | null) ?? []).map(({ Name, Labels }) => ({
      description: `volume ${Name}`,
      labels: Labels,
      remove: () => docker.getVolume(Name).remove() as Promise<unknown>,
    })),
  ];
}

/**
 * Resolves when the container is gone, also if another process is removing it. Only then can its network be removed.
 */
async function removeContainer(container: Docker.Container): Promise<void> {
  const isDone = await unlessStatus([409], container.remove({ force: true, v: true }));
  if (!isDone) await withinSeconds(container.wait({ condition: 'removed' }));
}

/** Removes all containers in parallel, and then the networks and volumes that they used. */
async function remove(found: readonly Found[]): Promise<string[]> {
  const one = ({ description, remove }: Found): Promise<unknown> =>
    engineDoes(`removing the ${description}`, unlessStatus(notThere, remove()));
  // Podman won't remove a container while another shares its network, so failures are retried once.
  const containers = found.filter(({ isContainer }) => isContainer);
  const tries = await Promise.allSettled(containers.map(one));
  await Promise.all(containers.filter((_, i) => tries[i]?.status === 'rejected').map(one));
  await Promise.all(found.filter(({ isContainer }) => !isContainer).map(one));
  return found.map(({ description }) => description);
}

/** Our images that no container uses. An image of the user's that is built on one has its label, but not its name. */
async function unusedImages({ docker }: Engine): Promise<readonly Found[]> {
  const filters = { label: [imageLabel] };
  const [images, containers] = await engineDoes(
    'listing images',
    Promise.all([docker.listImages({ filters }), docker.listContainers({ all: true })]),
  );
  const unused = images.filter(({ Id }) => !containers.some(({ ImageID }) => ImageID === Id));
  return unused.flatMap(({ Id, RepoTags }) => {
    const names = ((RepoTags as readonly string[] | null) ?? []).filter((tag) => !tag.startsWith('<none>'));
    if (!names.every((name) => /(?:^|\/)clew-(?:node|sidecar):/.test(name))) return [];
    return { description: `image ${names[0] ?? Id}`, labels: {}, remove: () => docker.getImage(Id).remove() };
  });
}

const listTables = 'list tables bridge\n';

const seesTables = (): boolean => process.getuid?.() === 0 && features().nft === true;

const runHere = (script: string): Promise<string> => runCommand({ argv: ['nft', '-f', '-'], input: script });

/** Removes the nftables tables of dead owners, as far as `run` can see them. */
export async function removeTables(run: (script: string) => Promise<string>, machine: Machine): Promise<string[]> {
  const removed: string[] = [];
  for (const table of deadTables(await run(listTables), machine)) {
    try {
      await run(`delete table bridge ${table}\n`);
      removed.push(`nftables table ${table}`);
    } catch (error) {
      if (!messageOf(error).includes('No such file')) throw error;
    }
  }
  return removed;
}
