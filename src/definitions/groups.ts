/** Divides the nodes of a system into groups of peers, each of which may have a leader and a majority of its own. */

import type { NodeId } from './protocol.ts';
import { roleOf } from './roles.ts';
import type { ServerSystem } from './server.ts';

export interface NodeGroup {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  readonly hasClients: boolean;
}

/** As in a plan: `nodes` have clients, and `needs` are all other machines. */
interface Machines {
  readonly nodes: readonly NodeId[];
  readonly needs?: readonly NodeId[];
}

type Grouped = Pick<ServerSystem, 'roles' | 'compose'>;

/** Compose has no roles, but the services of one kind are usually numbered: `db1`, `db-2`, `db_c`. */
const stemOf = (service: string): string => service.replace(/(?<=.)(?:[-_]?\d+|[-_][a-z])$/, '');

/** The nodes by role, those with clients first. Each node is in one group, and the dependencies in `needs` are in none. */
export function roleGroups(system: Grouped, { nodes, needs = [] }: Machines): readonly NodeGroup[] {
  const nameOf = (node: NodeId): string | undefined => {
    if (system.compose?.others?.includes(node) === true) return stemOf(node);
    return roleOf(system, node) ?? (nodes.includes(node) ? 'nodes' : undefined);
  };
  return [...Map.groupBy([...nodes, ...needs], nameOf)].flatMap(([name, members]) =>
    name === undefined ? [] : { name, nodes: members, hasClients: members.some((node) => nodes.includes(node)) },
  );
}

/**
 * The groups on which scenarios are played. The first has all nodes with clients, also of several roles: a role
 * `replica` may well take over from a role `primary`.
 */
export function scenarioGroups(system: Grouped, machines: Machines): readonly [NodeGroup, ...NodeGroup[]] {
  const roles = roleGroups(system, machines);
  const [first, ...others] = roles;
  if (first?.nodes.length === machines.nodes.length) return [first, ...others];
  return [{ name: 'nodes', nodes: machines.nodes, hasClients: true }, ...roles];
}
