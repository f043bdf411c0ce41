/** Gives each replica of a service a node of its own: `web` with two replicas becomes `web-1` and `web-2`. */

import { UsageError } from '../../../core/errors.ts';
import { checkLimit } from '../../images/limits.ts';
import { mapValues, type Project, type Service } from './project.ts';

const replicaCount = ({ deploy, scale }: Service = {}): number => Math.max(0, deploy?.replicas ?? scale ?? 1);

export function checkReplicas({ services }: Project): void {
  let total = 0;
  for (const [name, service] of Object.entries(services)) {
    const count = replicaCount(service);
    checkLimit(`the service ${name}, with ${count} replicas,`, count, 'containers');
    total += count;
  }
  checkLimit(`the project, with ${total} services and replicas,`, total, 'containers');
}

export function replicaNames({ services }: Project, name: string): readonly string[] {
  const count = replicaCount(services[name]);
  return count === 1 ? [name] : Array.from({ length: count }, (_, i) => `${name}-${i + 1}`);
}

export function nodesOfService(project: Project, name: string): readonly string[] {
  const names = replicaNames(project, name);
  if (names.length === 0) throw new UsageError(`the service ${name} has no replicas, so it can't be a node`);
  const taken = names.find((one) => one !== name && one in project.services);
  if (taken !== undefined)
    throw new UsageError(`a replica of ${name} would have the name of the service ${taken}: rename one`);
  return names;
}

/** `project` is the result of `splitReplicas`. */
export function checkServices(project: Project, nodes: readonly string[], file: string): void {
  const missing = nodes.find((node) => project.services[node] === undefined);
  if (missing !== undefined)
    throw new UsageError(`${file} has no service "${missing}", or its profile is not in COMPOSE_PROFILES`);
}

/** The project with a service for each of the `machines` that is a replica. All replicas keep their service's host name. */
export function splitReplicas(project: Project, machines: readonly string[]): Project {
  const namesOf = (name: string): readonly string[] => {
    const names = replicaNames(project, name);
    if (names.length > 1 && machines.includes(name))
      throw new UsageError(`the service ${name} has ${names.length} replicas, and is only one node of this run`);
    return names.some((one) => machines.includes(one)) ? names : [name];
  };
  const services = Object.entries(project.services).flatMap(([name, original]) => {
    const service = withReferences(original, namesOf);
    const names = namesOf(name);
    return names.map((one) => [one, names.length === 1 ? service : replicaOf(project, name, service)] as const);
  });
  return { ...project, services: Object.fromEntries(services) };
}

function replicaOf(project: Project, name: string, { scale: _scale, ...service }: Service): Service {
  const { networks = { default: null }, image = `${project.name ?? 'clew'}-${name}` } = service;
  return {
    ...service,
    image,
    deploy: { ...service.deploy, replicas: 1 },
    networks: mapValues(networks, (network) => ({ ...network, aliases: [name, ...(network?.aliases ?? [])] })),
  };
}

/** A service waits for and links to all replicas of another, and shares the namespaces and volumes of the first. */
function withReferences(service: Service, namesOf: (name: string) => readonly string[]): Service {
  const { depends_on: awaited, links, volumes_from: lenders } = service;
  const toEach = (reference: string): readonly string[] => {
    const [, prefix = '', name = '', rest = ''] = /^(service:)?([^:]*)(.*)$/.exec(reference) ?? [];
    return namesOf(name).map((one) => `${prefix}${one}${rest}`);
  };
  const namespaces = ['network_mode', 'pid', 'ipc'].flatMap((field) => {
    const value = service[field];
    return typeof value === 'string' && value.startsWith('service:') ? [[field, toEach(value)[0]] as const] : [];
  });
  const conditions = Object.entries(awaited ?? {}).flatMap(([name, condition]) =>
    namesOf(name).map((one) => [one, condition] as const),
  );
  return {
    ...service,
    ...Object.fromEntries(namespaces),
    ...(awaited && { depends_on: Object.fromEntries(conditions) }),
    ...(links && { links: links.flatMap(toEach) }),
    ...(lenders && { volumes_from: lenders.flatMap((one) => toEach(one).slice(0, 1)) }),
  };
}
