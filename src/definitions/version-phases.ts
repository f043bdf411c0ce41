/** The phases of a test with two versions, and the nodes that change their version before each. */

import type { NodeId } from './protocol.ts';
import { definitionAt, roleOf, rolesOf } from './roles.ts';
import type { ServerSystem } from './server.ts';

export type PhaseName = 'old' | 'mixed' | 'new' | 'rolled back';

export interface VersionPhase {
  readonly name: PhaseName;
  /** These nodes restart with the version `to`, one after the other. */
  readonly nodes: readonly NodeId[];
  readonly to: 'old' | 'new';
}

type Versioned = Pick<ServerSystem, 'upgrade' | 'roles' | 'needs'>;

/** Undefined if the machine has only one version. */
export const upgradeAt = (system: Versioned, node: NodeId): ServerSystem['upgrade'] =>
  node in (system.needs ?? {}) ? undefined : definitionAt(system, node).upgrade;

/**
 * Roles are upgraded in the order of the definition, and the nodes of a role in the order of `machines`. Each role gets a
 * mixed phase, in which `mixedCount` of its nodes are new. Empty if no machine has a second version.
 */
export function versionPhases(
  system: Versioned,
  machines: readonly NodeId[],
  mixedCount: (nodes: number) => number = () => 1,
): readonly VersionPhase[] {
  const roles = Object.keys(rolesOf(system));
  const rankOf = (node: NodeId): number => roles.indexOf(roleOf(system, node) ?? '');
  const order = machines.filter((node) => upgradeAt(system, node) !== undefined).sort((a, b) => rankOf(a) - rankOf(b));
  if (order.length === 0) return [];
  const mixedEnds = [...Map.groupBy(order, rankOf)]
    .map(
      ([rank, { length }]) => order.findIndex((node) => rankOf(node) === rank) + (length > 1 ? mixedCount(length) : 1),
    )
    .filter((end) => end < order.length);
  const returning = order.filter((node) => upgradeAt(system, node)?.canRollBack === true).reverse();
  return [
    { name: 'old', nodes: [], to: 'old' },
    ...mixedEnds.map((end, i): VersionPhase => ({
      name: 'mixed',
      nodes: order.slice(mixedEnds[i - 1], end),
      to: 'new',
    })),
    { name: 'new', nodes: order.slice(mixedEnds.at(-1)), to: 'new' },
    ...(returning.length > 0 ? [{ name: 'rolled back', nodes: returning, to: 'old' } as const] : []),
  ];
}
