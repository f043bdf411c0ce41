/**
 * Decides which volumes and mounted folders of a compose project go on which node's disk, where a power cut reaches
 * them. One that another running service mounts too can't: the cut would pull it away under that service.
 */

import type { NodeId } from '../../../definitions/protocol.ts';
import { realPathOf } from '../mounts.ts';
import { isWithin } from '../../../core/paths.ts';
import { isJob, mapValues, parseMount, volumeLenders, type Mount, type Project } from './project.ts';

/** A volume's name or an absolute path, as one service mounts it. */
interface Use {
  readonly service: string;
  readonly source: string;
  readonly mount: Mount;
}

const overlap = (a: string, b: string): boolean => isWithin(a, b) || isWithin(b, a);

/** Null for what is kept in memory. */
function sourceOf({ volumes = {} }: Project, service: string, { type, source, target }: Mount): string | null {
  if (type === 'bind') return realPathOf(source ?? '');
  if (type !== 'volume') return null;
  if (source === undefined) return `${service}:${target}`;
  const { device, type: fileSystem } = volumes[source]?.driver_opts ?? {};
  if (fileSystem === 'tmpfs') return null;
  return device === undefined ? source : realPathOf(device);
}

/** `nodes` have disks, which replace their mounts at `replaced`. */
export function storagePlan(project: Project, nodes: readonly NodeId[], replaced: string | undefined) {
  const { services, volumes = {} } = project;
  const uses = Object.entries(services).flatMap(([service, own]) =>
    [service, ...volumeLenders(own)].flatMap((lender) =>
      (services[lender]?.volumes ?? []).map(parseMount).flatMap((mount): readonly Use[] => {
        const source = sourceOf(project, lender, mount);
        return source === null || (nodes.includes(lender) && mount.target === replaced)
          ? []
          : [{ service, source, mount }];
      }),
    ),
  );
  /** The node whose disk holds the source; null if none does. */
  const ownerOf = (source: string): NodeId | null => {
    // Folders inside of each other share their files, so the outermost decides.
    const root = uses.map((use) => use.source).reduce((a, b) => (overlap(a, b) && b.length < a.length ? b : a), source);
    const live = uses.filter((use) => overlap(use.source, root) && !isJob(project, use.service));
    const [owner = '', ...others] = new Set(live.map(({ service }) => service));
    const isWritten = live.some(({ mount }) => mount.read_only !== true);
    const isLocal = (volumes[source]?.driver ?? 'local') === 'local';
    return nodes.includes(owner) && others.length === 0 && isWritten && isLocal ? owner : null;
  };
  const unreached = uses.filter(
    ({ service, source, mount }) => nodes.includes(service) && mount.read_only !== true && ownerOf(source) === null,
  );
  return { ownerOf, unreached: unreached.map(({ service, mount: { target } }) => ({ service, target })) };
}

/** The project with a named volume at each of these paths of each service, in place of an anonymous one. */
export function withNamedVolumes(project: Project, paths: ReadonlyMap<string, readonly string[]>): Project {
  const mountsOf = (service: string) =>
    (paths.get(service) ?? []).map((target, i) => ({ type: 'volume', source: `clew-${service}-${i}`, target }));
  const names = [...paths.keys()].flatMap(mountsOf).map(({ source }) => [source, null] as const);
  return {
    ...project,
    volumes: { ...project.volumes, ...Object.fromEntries(names) },
    services: mapValues(project.services, (service, name) => {
      const kept = (service.volumes ?? []).filter((one) => paths.get(name)?.includes(parseMount(one).target) !== true);
      return { ...service, volumes: [...kept, ...mountsOf(name)] };
    }),
  };
}
