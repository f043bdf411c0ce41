/**
 * Runs an expensive first start, such as one with `initdb`, once for all seeds: alone, until the container is healthy, and
 * then to a clean stop. Each run begins with the files that it has left, as after `docker compose restart`.
 */

import type { ServerSystem } from '../../../definitions/server.ts';
import { digestOfValue, isStored, recordsOf, storeBytes } from '../../../cluster/images/store.ts';
import { numberInodes, type ImageDirectory, type ImageNode } from '../../../cluster/images/tree.ts';
import { flagOf } from '../../../cluster/servers/compose/labels.ts';
import { announce } from '../../../cluster/servers/compose/source.ts';
import { clewCode } from '../../../core/code.ts';
import { RunError } from '../../../core/errors.ts';
import { listenToAssertions } from '../../os/fs/assertions-device.ts';
import type { Entry } from '../../os/fs/entries.ts';
import { makeSimulation } from '../simulation.ts';
import { checkIntervalUs, Engine } from './engine.ts';
import { loadedProjects, type ContainerSpec, type ProjectSpec, type VolumeSpec } from './spec.ts';

interface FirstStart {
  readonly root: ImageDirectory;
  readonly volumes: ReadonlyMap<string, VolumeSpec>;
  readonly endsUs: number;
}

/** Null: each run has to do the first start. */
const firstStarts = recordsOf<FirstStart | null>('start');

const startsWithinUs = 60e6;
const stopsWithinUs = 10e6;
/** A cached start hides the bugs of the first one, so it has to save this many events. */
const savedEventsMin = 2000;
/** In a second. */
const idleEventsMax = 300;

function treeOf(top: Entry): ImageNode {
  const files = new Map<Entry, ImageNode>();
  const nodeOf = (entry: Entry): ImageNode => {
    const { mode, uid, gid, changedMs: mtimeMs } = entry;
    const attributes = { mode, uid, gid, mtimeMs };
    const lower = entry.lower?.node;
    if (entry.kind === 'link') return { kind: 'link', ...attributes, target: entry.target };
    if (entry.kind === 'file') {
      const isUnchanged = lower?.kind === 'file' && entry.realChangedMs !== undefined;
      const digest = isUnchanged ? lower.digest : storeBytes(entry.data.subarray(0, entry.size));
      return files.getOrInsertComputed(entry, () => ({ kind: 'file', ...attributes, size: entry.size, digest }));
    }
    const children = new Map(lower?.kind === 'directory' ? lower.children : []);
    for (const [name, child] of entry.entries) {
      if (child === null) children.delete(name);
      else children.set(name, nodeOf(child));
    }
    return { kind: 'directory', ...attributes, children };
  };
  return numberInodes(structuredClone(nodeOf(top)));
}

const writtenVolumes = ({ volumes }: ProjectSpec, { mounts }: ContainerSpec): readonly string[] =>
  mounts.flatMap(({ volume, isReadOnly }) => (volumes.get(volume)?.kind === 'own' && !isReadOnly ? volume : []));

async function runAlone(
  project: ProjectSpec,
  spec: ContainerSpec,
  nodes: readonly string[],
  module: string,
): Promise<FirstStart | null> {
  const { name } = spec;
  const compose = { file: module, nodes };
  loadedProjects.set(compose, project);
  const system: ServerSystem = { name, description: '', workloads: [], survives: [], compose, client: () => ({}) };
  const simulation = makeSimulation({ nodes, seed: 0, deployment: { system, module, mutant: null, settings: {} } });
  const { time } = simulation.world;
  const host = simulation.hostOf(name);
  const giveUp = (): void => simulation.abort(new RunError(`the start of ${name} needs a run around it`));
  const { startLinux } = await import('../../linux/start.ts');
  const engine = new Engine({
    simulation,
    project: { ...project, containers: project.containers.map((one) => ({ ...one, checksEarly: true })) },
    startLinux,
    startsWithinUs: 2 * startsWithinUs,
    onLookup: (other) => (other === name ? undefined : giveUp()),
  });
  listenToAssertions(host, giveUp);
  const countStart = async (): Promise<number> => {
    const before = time.happened();
    await engine.start(name, { line: () => undefined, exit: () => undefined });
    await engine.untilHealthy(name);
    return time.happened() - before;
  };
  const run = async (): Promise<FirstStart | null> => {
    const first = await countStart();
    if (first < savedEventsMin) return null;
    // A health check may pass at a temporary server, while the entry point still runs its scripts.
    const firstCheckUs = spec.health === null ? 0 : Math.min(checkIntervalUs(spec.health, 0), startsWithinUs / 2);
    await time.sleep(Math.max(0, firstCheckUs - time.nowUs()));
    for (let before = 0; time.happened() - before > idleEventsMax;) {
      if (time.nowUs() > startsWithinUs) return null;
      before = time.happened();
      await time.sleep(1e6);
    }
    if (!(await engine.stopGracefully(name, stopsWithinUs))) return null;
    const volumes = writtenVolumes(project, spec).map(
      (key) => [key, { kind: 'own', files: treeOf(engine.fileSystems.rootOf(host, key)) }] as const,
    );
    const result = { root: treeOf(host.disk.root) as ImageDirectory, volumes: new Map(volumes), endsUs: time.nowUs() };
    return first - (await countStart()) >= savedEventsMin ? result : null;
  };
  // If the start fails here, the runs report why.
  return simulation
    .drive(run)
    .catch(() => null)
    .finally(() => engine.stop());
}

function isCandidate(project: ProjectSpec, spec: ContainerSpec): boolean {
  const { name, service, health, mounts } = spec;
  const isAlone =
    service.depends_on === undefined && mounts.every(({ volume }) => project.volumes.get(volume)?.kind !== 'shared');
  const isAllowed = flagOf({ services: { [name]: service } }, name, 'clew.cache-start') !== false;
  return isAllowed && isAlone && health !== null && writtenVolumes(project, spec).length > 0;
}

const isComplete = ({ root, volumes }: FirstStart): boolean =>
  isStored(root) && [...volumes.values()].every(({ files }) => isStored(files));

export async function withFirstStarts(
  project: ProjectSpec,
  nodes: readonly string[],
  module: string,
): Promise<ProjectSpec> {
  const candidates = project.containers.filter((spec) => isCandidate(project, spec));
  // The names decide the addresses, which a server may store.
  const surroundings =
    candidates.length === 0 ? [] : [await clewCode(), nodes, project.containers.map(({ name }) => name)];
  let result = project;
  for (const spec of candidates) {
    const key = digestOfValue([surroundings, spec, spec.mounts.map(({ volume }) => project.volumes.get(volume))]);
    let start = firstStarts.get(key);
    if (start === undefined || (start !== null && !isComplete(start))) {
      announce(`trying the first start of ${spec.name}`);
      start = await runAlone(project, spec, nodes, module);
      firstStarts.set(key, start);
    }
    if (start === null) continue;
    announce(`runs begin after the first start of ${spec.name}, unless it has the label clew.cache-start: "false"`);
    result = {
      ...result,
      containers: result.containers.with(project.containers.indexOf(spec), {
        ...spec,
        root: start.root,
        checksEarly: true,
      }),
      volumes: new Map([...result.volumes, ...start.volumes]),
      startsAtUs: Math.max(result.startsAtUs, start.endsUs),
    };
  }
  return result;
}
