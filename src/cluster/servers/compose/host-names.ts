/** Aliases hold only on their network, and links only for their service. Clew merges the networks, and has to keep that. */

import { UsageError } from '../../../core/errors.ts';
import { extraHostsOf, identityOf, mapValues, type Project } from './project.ts';

/** In the order in which Docker's name server searches them. */
function networksOf({ services, networks = {} }: Project, service: string): readonly string[] {
  const rankOf = (network: string): number => Number(networks[network]?.internal === true);
  return Object.keys(services[service]?.networks ?? { default: null })
    .toSorted()
    .toSorted((a, b) => rankOf(a) - rankOf(b));
}

function hasNameOn({ services }: Project, service: string, name: string, network: string): boolean {
  const { hostname, container_name: containerName, networks = { default: null } } = services[service] ?? {};
  const names = [service, hostname, containerName, ...(networks[network]?.aliases ?? [])];
  return network in networks && names.some((one) => one?.toLowerCase() === name);
}

/** Those of the `owners` of a name that `client` finds under it. */
function resolveName(project: Project, client: string, name: string, owners: readonly string[]): readonly string[] {
  const links = (project.services[client]?.links ?? []).map((link) => link.toLowerCase());
  const linked = owners.filter((owner) => links.includes(`${owner.toLowerCase()}:${name}`));
  const byNetwork = networksOf(project, client).map((network) =>
    owners.filter((owner) => hasNameOn(project, owner, name, network)),
  );
  return [linked, ...byNetwork].find((found) => found.length > 0) ?? [];
}

/** The host names, in lower case, that lead `client` to only some of the services that have them, with those services. */
export function scopedNames(project: Project, client: string): ReadonlyMap<string, readonly string[]> {
  const uses = Object.keys(project.services).flatMap((owner) => {
    const { hostname, aliases } = identityOf(project, owner);
    return [hostname, ...aliases].map((name) => ({ owner, name: name.toLowerCase() }));
  });
  const scoped = new Map<string, readonly string[]>();
  for (const [name, all] of Map.groupBy(uses, (use) => use.name)) {
    const owners = [...new Set(all.map(({ owner }) => owner))];
    const found = resolveName(project, client, name, owners);
    if (found.length > 0 && found.length < owners.length) scoped.set(name, found);
  }
  return scoped;
}

/**
 * Puts the scoped names of each service into its `extra_hosts`, since Docker's name server would answer with all their
 * owners. Throws a UsageError if one leads to a service that is no node: only nodes have `addresses` before their start.
 */
export function withScopedHosts(project: Project, addresses: Readonly<Record<string, string>>) {
  const names = new Set<string>();
  const services = mapValues(project.services, (service, client) => {
    if (service.network_mode !== undefined) return service;
    const own = extraHostsOf(service.extra_hosts ?? []);
    const isListed = (name: string): boolean =>
      name === service.hostname || own.some((line) => line.startsWith(`${name}:`));
    const lines = [...scopedNames(project, client)]
      .filter(([name]) => !isListed(name))
      .flatMap(([name, owners]) =>
        owners.map((owner) => {
          const address = addresses[owner];
          if (address === undefined)
            throw new UsageError(
              `several services have the host name "${name}", which means ${owner} for ${client}. On Docker, that works only if faults may hit ${owner}: give it another alias, or use "--cluster sim"`,
            );
          names.add(name);
          return `${name}:${address}`;
        }),
      );
    return lines.length === 0 ? service : { ...service, extra_hosts: [...own, ...lines] };
  });
  return { project: { ...project, services }, names: [...names] };
}
