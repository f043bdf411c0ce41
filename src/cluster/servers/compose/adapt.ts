/** Turns the user's compose project into the copy that Clew runs. `changes.ts` tells the user what differs. */

import { statSync } from 'node:fs';

import { bindOf } from '../../docker/container.ts';
import { UsageError } from '../../../core/errors.ts';
import { fieldsOf, listOf, type Json } from '../../../core/json.ts';
import { outputFolderVariable, outputVariable } from '../assertions.ts';
import {
  identityOf,
  labelsOf,
  mapValues,
  parseMount,
  type Mount,
  type MountedFile,
  type Project,
  type Service,
} from './project.ts';

export interface Surroundings {
  readonly network: string;
  readonly labels: Readonly<Record<string, string>>;
  /** For each service that is a node, the container whose network it shares. */
  readonly hosts: Readonly<Record<string, string>>;
  /** Where a folder or file of the user's is copied to. */
  readonly copyOf: (path: string) => string;
  /** The mount that replaces a node's data volume; null if there is none. */
  readonly dataOf: (node: string) => { readonly source: string; readonly target: string } | null;
  /** The folder on a node's disk that holds this volume; null if the engine keeps it. */
  readonly folderOfVolume?: (volume: string) => string | null;
  /** By service, a second network through which it reaches the outside, where the first is internal. */
  readonly uplinks?: Readonly<Record<string, string>>;
  /** The folder for a service's assertions; null if there is none. */
  readonly assertionsOf?: (service: string) => { readonly source: string; readonly target: string } | null;
}

/** The project as Clew runs it. Throws a UsageError if it would write to something outside the project. */
export function adapted(project: Project, surroundings: Surroundings): Project {
  // The run supplies the project's name, and old versions of compose reject that field.
  const { services, volumes = {}, version: _version, name: _projectName, ...rest } = project;
  const { network, labels, copyOf, folderOfVolume, uplinks = {} } = surroundings;
  const outside = Object.values(uplinks).map((name) => [name, { external: true, name }] as const);
  // Compose itself reads the secrets of builds, and a copy may exist only on the engine's machine.
  const copied = (
    files: Readonly<Record<string, MountedFile>>,
    kind: 'configs' | 'secrets',
  ): Record<string, MountedFile> =>
    mapValues(files, (one, name) =>
      one.file === undefined || (kind === 'secrets' && isOnlyForBuilds(project, name))
        ? one
        : { ...one, file: copyOf(one.file) },
    );
  return {
    ...rest,
    ...(rest.configs === undefined ? {} : { configs: copied(rest.configs, 'configs') }),
    ...(rest.secrets === undefined ? {} : { secrets: copied(rest.secrets, 'secrets') }),
    services: mapValues(services, (_service, name) => adaptedService(project, name, surroundings)),
    networks: { clew: { external: true, name: network }, ...Object.fromEntries(outside) },
    volumes: mapValues(volumes, (volume, name) => {
      const { external: _external, driver_opts: options = {}, name: _name, ...own } = volume ?? {};
      const allLabels = { ...labelsOf(own['labels']), ...labels };
      const device = folderOfVolume?.(name) ?? null;
      // Unlike a plain bind mount, it begins with the image's files and their owners.
      if (device !== null) return { ...own, driver_opts: { type: 'none', o: 'bind', device }, labels: allLabels };
      return { ...own, driver_opts: ownOptions(name, own.driver, options, copyOf), labels: allLabels };
    }),
  };
}

function isOnlyForBuilds({ services }: Project, secret: string): boolean {
  const usesIt = (part: unknown): boolean =>
    listOf(fieldsOf(part as Json)['secrets']).some((one) => one === secret || fieldsOf(one)['source'] === secret);
  const all = Object.values(services);
  return all.some(({ build }) => usesIt(build)) && !all.some(usesIt);
}

const notOwn = (what: string): UsageError =>
  new UsageError(`${what} does not belong to the compose project, and a test would write to it`);

/** A volume may be a folder of the user's, which is copied, or a tmpfs. Any other device would outlast the run. */
function ownOptions(
  name: string,
  driver = 'local',
  options: Readonly<Record<string, string>>,
  copyOf: Surroundings['copyOf'],
): Readonly<Record<string, string>> {
  const { type, o = '', device } = options;
  if (driver !== 'local' && Object.keys(options).length > 0) throw notOwn(`what the volume "${name}" names`);
  if (device === undefined || type === 'tmpfs') return options;
  if (!o.split(',').some((option) => /^r?bind$/.test(option))) throw notOwn(`${device} of the volume "${name}"`);
  return { ...options, device: copyOf(device) };
}

/**
 * Fields that Docker rejects for a container that shares another's network, and `tty`, which garbles the output stream.
 */
const ofTheNetwork = [
  'hostname',
  'domainname',
  'extra_hosts',
  'expose',
  'mac_address',
  'dns',
  'dns_search',
  'dns_opt',
  'tty',
];

function adaptedService(
  project: Project,
  name: string,
  { labels, hosts, copyOf, dataOf, assertionsOf, uplinks }: Surroundings,
): Service {
  const data = dataOf(name);
  const { ports: _, container_name: _name, links: _links, networks: _networks, ...kept } = project.services[name] ?? {};
  checkOwn(kept);
  checkConfined(name, hosts[name] === undefined ? kept : { ...kept, network_mode: 'none' });
  const service: Service = {
    ...kept,
    // An image that the user has built already is not built again.
    ...(kept.build === undefined || kept.image !== undefined ? {} : { image: `${project.name ?? 'clew'}-${name}` }),
    ...(kept.build === undefined ? {} : { build: withoutCache(kept.build) }),
    labels: { ...labelsOf(kept['labels']), ...labels },
    volumes: [
      ...(kept.volumes ?? [])
        .filter((volume) => parseMount(volume).target !== data?.target)
        .map((one) => ownMount(one, copyOf)),
      ...(data === null ? [] : [bindOf(data.source, data.target)]),
    ],
  };
  const mount = assertionsOf?.(name) ?? null;
  const asserting = mount && {
    environment: withVariable(
      withVariable(service['environment'], outputVariable, `${mount.target}/0.jsonl`),
      outputFolderVariable,
      mount.target,
    ),
    volumes: [...(service.volumes ?? []), bindOf(mount.source, mount.target)],
  };
  const host = hosts[name];
  if (host !== undefined) {
    const others = Object.entries(service).filter(([field]) => !ofTheNetwork.includes(field));
    // Clew applies the restart policy itself, since the engine would also undo the kills of the nemesis.
    const { restart_policy: _policy, ...deploy } = service.deploy ?? {};
    const unsupervised = { restart: 'no', ...(service.deploy && { deploy }) };
    return { ...Object.fromEntries(others), ...asserting, ...unsupervised, network_mode: `container:${host}` };
  }
  // Its output is read from the engine at the end.
  const logged = { ...service, ...asserting, logging: { driver: 'json-file' } };
  if (service.network_mode !== undefined) return logged;
  const uplink = uplinks?.[name];
  const networks = { clew: { aliases: identityOf(project, name).aliases }, ...(uplink && { [uplink]: null }) };
  return { ...logged, networks };
}

/** Sets a variable in a service's list or map of them. */
function withVariable(environment: unknown, name: string, value: string): unknown {
  if (!Array.isArray(environment)) return { ...(environment as object | undefined), [name]: value };
  return [...(environment as readonly string[]).filter((line) => line.split('=')[0] !== name), `${name}=${value}`];
}

/** A build may write its cache to a folder of the user's. */
function withoutCache(build: unknown): unknown {
  if (typeof build !== 'object') return build;
  const { cache_to: _, ...kept } = build as { readonly cache_to?: unknown };
  return kept;
}

/** Rejects other ways than mounts to reach data outside the project. */
function checkOwn({ volumes_from: from = [], external_links: links = [], devices = [] }: Service): void {
  const container = [...from.filter((one) => one.startsWith('container:')), ...links][0];
  if (container !== undefined) throw notOwn(`the container "${container.replace('container:', '').split(':')[0]}"`);
  for (const device of devices) {
    const path = typeof device === 'string' ? (device.split(':')[0] ?? '') : device.source;
    const found = statSync(path, { throwIfNoEntry: false });
    if (found?.isBlockDevice() === true || found?.isDirectory() === true) throw notOwn(`the disk ${path}`);
  }
}

/** Rejects the fields that give a service the engine's machine, or another container, in place of its own. */
function checkConfined(name: string, service: Service): void {
  const refuse = (field: string, danger: string, remedy: string): never => {
    throw new UsageError(`with "${field}", the service ${name} ${danger}: ${remedy} in a compose file for tests`);
  };
  if (service['privileged'] === true)
    refuse('privileged', 'could write to the disks of this machine', 'give it only the "cap_add" that it needs');
  for (const field of ['use_api_socket', 'provider'])
    if (Boolean(service[field])) refuse(field, 'could change things outside the project', 'leave that out');
  for (const field of ['network_mode', 'pid', 'ipc']) {
    const mode = service[field];
    // The copy publishes no ports, so a test would find at `localhost` the user's own servers, and their data.
    if (typeof mode === 'string' && /^(?:host$|container:)/.test(mode))
      refuse(`${field}: ${mode}`, 'would reach servers outside the project', 'leave that out');
  }
}

/** Folders of the user's become copies. Volumes are the project's, and sockets and devices can't be copied. */
function ownMount(volume: string | Mount, copyOf: (path: string) => string): string | Mount {
  if (typeof volume !== 'string') {
    return volume.type === 'bind' && volume.source !== undefined
      ? { ...volume, source: copyOf(volume.source) }
      : volume;
  }
  const [, source, rest] = /^(\/[^:]*)(:.*)$/.exec(volume) ?? [];
  return source === undefined || rest === undefined ? volume : `${copyOf(source)}${rest}`;
}
