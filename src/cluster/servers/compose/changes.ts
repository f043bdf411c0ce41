/** Names every field of a compose project that has no effect, or another one, in the copy that Clew runs. */

import { isDeepStrictEqual } from 'node:util';

import { fieldsOf, type Json } from '../../../core/json.ts';
import { parseMount, type Project, type Service } from './project.ts';

/** The copy rewrites these, and keeps their meaning except for the parts that `droppedParts` names. */
const rewritten: readonly string[] = [
  'build',
  'container_name',
  'deploy',
  'environment',
  'extra_hosts',
  'hostname',
  'labels',
  'networks',
  'restart',
  'volumes',
];

export const isEmpty = (value: unknown): boolean =>
  value === null || value === false || (typeof value === 'object' && Object.keys(value).length === 0);

const setFields = (part: unknown, except: readonly string[]): readonly string[] =>
  Object.entries(fieldsOf(part as Json)).flatMap(([field, value]) =>
    isEmpty(value) || except.includes(field) ? [] : field,
  );

function droppedParts(service: Service, replacedMount: string | undefined): readonly string[] {
  const mounts = (service.volumes ?? []).map(parseMount);
  return [
    ...Object.values(service.networks ?? {}).flatMap((endpoint) => setFields(endpoint, ['aliases'])),
    ...setFields(service.build, []).filter((field) => field === 'cache_to'),
    ...(service.container_name === undefined ? [] : ['container_name (except as a host name)']),
    ...mounts
      .filter(({ target }) => target === replacedMount)
      .map(({ target }) => `the mount at ${target} (an empty disk replaces it)`),
  ];
}

/** Sentences; none if the copy does all that the project says. `replacedMountOf` gives the path of a node's own disk. */
export function describeChanges(
  project: Project,
  copy: Project,
  replacedMountOf: (service: string) => string | undefined,
): readonly string[] {
  const ofServices = Object.entries(project.services).flatMap(([owner, service]) => {
    const changed = setFields(service, rewritten).filter(
      (field) => !isDeepStrictEqual(service[field], copy.services[owner]?.[field]),
    );
    const fields = changed.map((field) => (field === 'links' ? 'links (except as host names)' : field));
    return [...fields, ...droppedParts(service, replacedMountOf(owner))].map((field) => ({ field, owner }));
  });
  /** Compose fills in the names that the file leaves out. */
  const ownName = (key: string, name: unknown) =>
    name === undefined || name === `${project.name}_${key}` ? [] : ['name'];
  const ofNetworks = Object.entries(project.networks ?? {}).flatMap(([key, network]) => {
    const kept = ['internal', 'name', ...(network?.['driver'] === 'bridge' ? ['driver'] : [])];
    return [...setFields(network, kept), ...ownName(key, network?.name)].map((field) => ({
      field,
      owner: `the network ${key}`,
    }));
  });
  const ofVolumes = Object.entries(project.volumes ?? {}).flatMap(([key, volume]) =>
    ownName(key, volume?.name).map((field) => ({ field, owner: `the volume ${key}` })),
  );
  const ignored = [...Map.groupBy([...ofServices, ...ofNetworks, ...ofVolumes], ({ field }) => field)].map(
    ([field, all]) => `${field} of ${[...new Set(all.map(({ owner }) => owner))].join(', ')}`,
  );
  return [...(ignored.length === 0 ? [] : [`not applied: ${ignored.join('; ')}`]), ...describeCommonChanges(project)];
}

/** What differs both on Docker and in the simulator. */
export function describeCommonChanges(project: Project): readonly string[] {
  const external = Object.entries(project.volumes ?? {}).filter(([, volume]) => Boolean(volume?.external));
  return [
    ...describeMerge(project),
    ...external.map(([key]) => `the external volume ${key} starts empty; yours is neither read nor written`),
  ];
}

function describeMerge(project: Project): readonly string[] {
  const attached = Object.values(project.services).filter(({ network_mode: mode }) => mode === undefined);
  const networks = new Set(attached.flatMap((service) => Object.keys(service.networks ?? { default: null })));
  return networks.size < 2
    ? []
    : [`the networks ${[...networks].join(', ')} are merged, so all services reach each other`];
}
