/**
 * The nodes of a server definition with `roles`: their names, and what applies to each. Any system may be passed;
 * protocols have no roles.
 */

import type { Json } from './protocol.ts';
import { withDefaultSettings } from './settings.ts';

type Settings = Readonly<Record<string, Json>>;

/** What decides the nodes of a role. `Role` in server.ts adds what runs on them. */
export interface RoleNodes {
  /** The number of its nodes. Default: `--nodes`, or 1 for a role without clients. */
  readonly count?: number | ((settings: Settings) => number);
  /** Whether `client` is called for its nodes; true by default. */
  readonly hasClients?: boolean;
}

export const rolesOf = (system: object): Readonly<Record<string, RoleNodes>> =>
  (system as { readonly roles?: Readonly<Record<string, RoleNodes>> }).roles ?? {};

export const hasRoles = (system: object): boolean => Object.keys(rolesOf(system)).length > 0;

/** A node's name is that of its role, and a number from 1. Undefined for a machine without a role. */
export function roleOf(system: object, node: string): string | undefined {
  const name = /^(.*\D)[1-9]\d*$/.exec(node)?.[1];
  return name !== undefined && Object.hasOwn(rolesOf(system), name) ? name : undefined;
}

/** Those of `nodes` whose roles start before that of `node`. */
export function inEarlierRoles(system: object, node: string, nodes: readonly string[]): readonly string[] {
  const roles = Object.keys(rolesOf(system));
  const earlier = roles.slice(0, Math.max(0, roles.indexOf(roleOf(system, node) ?? '')));
  return nodes.filter((one) => earlier.includes(roleOf(system, one) ?? ''));
}

/** The definition as it applies to this node: the fields of its role replace those of the system. */
export function definitionAt<System extends object>(system: System, node: string): System {
  const role = rolesOf(system)[roleOf(system, node) ?? ''];
  if (role === undefined) return system;
  // `ready` comes before `port`, so the system's would hide the role's port.
  return { ...system, ...('port' in role ? { ready: undefined } : {}), ...role };
}

/** The definition at each role; without roles, the definition itself. */
export const definitionsOf = <System extends object>(system: System): readonly System[] =>
  hasRoles(system) ? Object.keys(rolesOf(system)).map((role) => definitionAt(system, `${role}1`)) : [system];

/** The number of nodes that the role asks for; undefined if `--nodes` decides. */
export const countOf = (system: object, { count, hasClients = true }: RoleNodes, given: Settings): number | undefined =>
  (typeof count === 'function' ? count(withDefaultSettings(system, given)) : count) ?? (hasClients ? undefined : 1);

/** The names of the nodes with clients, or of those without. Roles without a count of their own have `count` nodes. */
export const roleNodes = (system: object, withClients: boolean, count: number, settings: Settings): readonly string[] =>
  Object.entries(rolesOf(system))
    .filter(([, { hasClients = true }]) => hasClients === withClients)
    .flatMap(([name, role]) =>
      Array.from({ length: countOf(system, role, settings) ?? count }, (_, i) => `${name}${i + 1}`),
    );

/** The value of `--nodes` that gives these nodes; undefined if each role has a count of its own. */
export function requestedCount(system: object, nodes: readonly string[], settings: Settings): number | undefined {
  if (!hasRoles(system)) return nodes.length;
  const [free] =
    Object.entries(rolesOf(system)).find(([, role]) => countOf(system, role, settings) === undefined) ?? [];
  return free === undefined ? undefined : nodes.filter((node) => roleOf(system, node) === free).length;
}
