/** A compose project as `docker compose config` prints it, and what its fields mean. */

import type { NetworkIdentity } from '../../docker/machine.ts';

/**
 * The fields of a service that Clew reads or changes; all others are kept. After `docker compose config`, all paths are
 * absolute.
 */
export interface Service {
  readonly [field: string]: unknown;
  readonly image?: string;
  readonly build?: unknown;
  readonly container_name?: string;
  readonly hostname?: string;
  readonly networks?: Readonly<Record<string, { readonly aliases?: readonly string[] } | null>>;
  readonly extra_hosts?: readonly string[] | Readonly<Record<string, string | readonly string[]>>;
  readonly network_mode?: string;
  readonly depends_on?: Readonly<Record<string, { readonly condition?: string; readonly required?: boolean }>>;
  readonly restart?: string;
  readonly entrypoint?: string | readonly string[] | null;
  readonly command?: string | readonly string[] | null;
  readonly user?: string;
  readonly group_add?: readonly (string | number)[];
  readonly working_dir?: string;
  readonly stop_signal?: string;
  readonly stop_grace_period?: string;
  readonly mem_limit?: string | number;
  readonly ulimits?: Readonly<Record<string, number | { readonly soft?: number; readonly hard?: number }>>;
  readonly healthcheck?: {
    readonly test?: string | readonly string[];
    readonly interval?: string;
    readonly timeout?: string;
    readonly start_period?: string;
    readonly start_interval?: string;
    readonly retries?: number;
    readonly disable?: boolean;
  };
  readonly tmpfs?: string | readonly string[];
  readonly secrets?: readonly (string | FileReference)[];
  readonly configs?: readonly (string | FileReference)[];
  readonly scale?: number;
  readonly deploy?: {
    readonly replicas?: number;
    readonly resources?: { readonly limits?: { readonly memory?: string | number } };
    readonly restart_policy?: { readonly condition?: string; readonly max_attempts?: number };
  };
  readonly links?: readonly string[];
  readonly volumes?: readonly (string | Mount)[];
  readonly volumes_from?: readonly string[];
  readonly external_links?: readonly string[];
  readonly devices?: readonly (string | { readonly source: string })[];
}

export interface Mount {
  readonly type: string;
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly volume?: { readonly nocopy?: boolean };
  readonly tmpfs?: { readonly mode?: number };
}

interface FileReference {
  readonly source: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  readonly mode?: string | number;
}

export interface Volume {
  readonly name?: string;
  readonly external?: unknown;
  readonly driver?: string;
  readonly driver_opts?: Readonly<Record<string, string>>;
  readonly [field: string]: unknown;
}

export interface Project {
  readonly name?: string;
  readonly version?: string;
  readonly services: Readonly<Record<string, Service>>;
  readonly volumes?: Readonly<Record<string, Volume | null>>;
  readonly networks?: Readonly<
    Record<string, { readonly internal?: boolean; readonly name?: string; readonly [field: string]: unknown } | null>
  >;
  readonly configs?: Readonly<Record<string, MountedFile>>;
  readonly secrets?: Readonly<Record<string, MountedFile>>;
  readonly [field: string]: unknown;
}

export interface MountedFile {
  readonly file?: string;
  readonly content?: string;
  readonly environment?: string;
  readonly [field: string]: unknown;
}

/** The host names under which other services know `name`, and its own extra hosts. */
export function identityOf({ services }: Project, name: string): NetworkIdentity {
  const { hostname = name, container_name: containerName, networks, extra_hosts: hosts = [] } = services[name] ?? {};
  const linked = Object.values(services).flatMap(({ links = [] }) =>
    links.flatMap((link) => (link.startsWith(`${name}:`) ? [link.slice(name.length + 1)] : [])),
  );
  const own = Object.values(networks ?? {}).flatMap((network) => network?.aliases ?? []);
  const aliases = new Set([name, ...(containerName === undefined ? [] : [containerName]), ...linked, ...own]);
  return { hostname, aliases: [...aliases], extraHosts: extraHostsOf(hosts) };
}

/**
 * Compose takes `name=address`, `name:address` and a map to one address or several, with IPv6 addresses in brackets or
 * not. The engine takes only `name:address`, without brackets.
 */
export function extraHostsOf(hosts: NonNullable<Service['extra_hosts']>): readonly string[] {
  const lines = Array.isArray(hosts)
    ? (hosts as readonly string[])
    : Object.entries(hosts).flatMap(([host, addresses]) => [addresses].flat().map((address) => `${host}=${address}`));
  return lines.map((line) => line.replace(/^([^=:]+)[=:]\[?(.*?)\]?$/, '$1:$2'));
}

/** Whether the service can't reach anything outside the project. */
export function isIsolated({ services, networks = {} }: Project, name: string): boolean {
  const { network_mode: mode, networks: own = { default: null } } = services[name] ?? {};
  if (mode?.startsWith('service:') === true) return isIsolated({ services, networks }, mode.slice('service:'.length));
  return mode === undefined ? Object.keys(own).every((one) => networks[one]?.internal === true) : mode === 'none';
}

/** The older `docker-compose` prints `source:target:mode`, `source:target` or `target`. */
export function parseMount(volume: string | Mount): Mount {
  if (typeof volume !== 'string') return volume;
  const [source = '', target, mode = ''] = volume.split(':');
  if (target === undefined) return { type: 'volume', target: source };
  return {
    type: source.startsWith('/') ? 'bind' : 'volume',
    source,
    target,
    read_only: mode.split(',').includes('ro'),
    ...(mode.split(',').includes('nocopy') && { volume: { nocopy: true } }),
  };
}

/** Volumes with one `name` are one volume, so all their mounts get the first one's key. */
export function mergeVolumesByName(project: Project): Project {
  const { services, volumes = {} } = project;
  const keysByName = Map.groupBy(Object.keys(volumes), (key) => volumes[key]?.name);
  const merged = (volume: string | Mount): string | Mount => {
    const mount = parseMount(volume);
    const name = mount.type === 'volume' ? volumes[mount.source ?? '']?.name : undefined;
    const source = name === undefined ? undefined : keysByName.get(name)?.[0];
    if (source === undefined) return volume;
    return typeof volume === 'string' ? volume.replace(/^[^:]*/, source) : { ...volume, source };
  };
  return {
    ...project,
    services: mapValues(services, (service) => ({
      ...service,
      ...(service.volumes && { volumes: service.volumes.map(merged) }),
    })),
  };
}

/** The services whose volumes this one mounts too. */
export const volumeLenders = ({ volumes_from: entries = [] }: Service): readonly string[] =>
  entries.map((entry) => entry.replace(/^service:/, '').split(':')[0] ?? '');

/** Whether the service's policy restarts a container that has ended like this, after so many earlier restarts. */
export function restartsAfter({ restart = 'no', deploy }: Service, status: string, restarts: number): boolean {
  const policy = deploy?.restart_policy;
  const [condition, limit] =
    policy === undefined ? restart.split(':') : [policy.condition ?? 'any', policy.max_attempts];
  if (condition !== 'on-failure') return condition !== 'no' && condition !== 'none';
  return status !== 'code 0' && restarts < (Number(limit ?? 0) || Infinity);
}

/** Such as a migration: another service waits for its end. */
export const isJob = ({ services }: Project, name: string): boolean =>
  Object.values(services).some((one) => one.depends_on?.[name]?.condition === 'service_completed_successfully');

/** A job that may fail: each service that waits for it has `required: false`. */
export const isOptionalJob = (project: Project, name: string): boolean =>
  isJob(project, name) &&
  Object.values(project.services)
    .flatMap((one) => one.depends_on?.[name] ?? [])
    .every(({ required }) => required === false);

export function labelsOf(labels: unknown): Readonly<Record<string, string>> {
  if (!Array.isArray(labels)) return (labels ?? {}) as Readonly<Record<string, string>>;
  return Object.fromEntries((labels as readonly string[]).map((label) => label.split(/=(.*)/s) as [string, string]));
}

export function mapValues<From, To>(
  record: Readonly<Record<string, From>>,
  map: (value: From, name: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value, name)]));
}

const unitsUs: Readonly<Record<string, number>> = { ms: 1e3, s: 1e6, m: 60e6, h: 3600e6 };

/** Reads a duration of a compose file, such as `1m30s`. */
export const durationUs = (text = ''): number =>
  [...text.matchAll(/([\d.]+)(ms|s|m|h)/g)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (unitsUs[unit] ?? 0),
    0,
  );

export const stopGraceMsOf = ({ stop_grace_period: period }: Service): number | undefined =>
  period === undefined ? undefined : durationUs(period) / 1000;
