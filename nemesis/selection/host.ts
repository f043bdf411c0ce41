/** Restricts a fault to some hosts: to those that survive it, or to one that the user named, as in `kill:redis`. */

import { UsageError } from '../../src/core/errors.ts';
import { baseName } from '../../src/history/nemesis-record.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { FaultKind } from '../fault.ts';

/** The same fault, restricted to the nodes that `hit` returns. */
export const hitting = (kind: FaultKind, hit: (nodes: readonly NodeId[]) => readonly NodeId[]): FaultKind => ({
  ...kind,
  shapes: (nodes, capabilities) => (hit(nodes).length === 0 ? [] : kind.shapes(hit(nodes), capabilities)),
  draw: (random, nodes, shape) => kind.draw(random, hit(nodes), shape),
  apply: (plan, target) => kind.apply(plan, { ...target, nodes: hit(target.nodes) }),
});

/** Faults on links have two ends. These shapes hit all links of one host. */
export const ofLinks: Readonly<Record<string, RegExp>> = { partition: /^one/, packet: /-one$/ };
/** Faults that target no particular host. */
export const nowhere = ['client', 'adversary', 'byzantine', 'move', 'membership', 'takeover', 'quiet'];

/** Restricts a fault to one host, as in `kill:redis`. Throws a UsageError for faults that can't be restricted. */
export function atHost(kind: FaultKind, host: NodeId): FaultKind {
  if (nowhere.includes(kind.name)) throw new UsageError(`the fault ${kind.name} can't be limited to ${host}`);
  const own = {
    ...kind,
    name: `${kind.name}:${host}`,
    isLate: false,
    repeating: [],
    campaigns: {},
    amnesiaCampaigns: {},
  };
  const shapes = ofLinks[baseName(kind.name)];
  if (shapes === undefined) return hitting(own, (nodes) => nodes.filter((node) => node === host));
  return {
    ...own,
    aimed: [],
    shapes: (nodes, capabilities) =>
      nodes.includes(host) ? kind.shapes(nodes, capabilities).filter((shape) => shapes.test(shape)) : [],
    draw(random, nodes, shape) {
      const { groups, ...plan } = kind.draw(random, nodes, shape);
      if (groups === undefined) return { ...plan, node: host };
      return { ...plan, groups: [[host], nodes.filter((node) => node !== host)] };
    },
  };
}
