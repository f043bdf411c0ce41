/** Restricts a fault to the nodes of one role, as in `kill:controller`. */

import { UsageError } from '../../src/core/errors.ts';
import { baseName } from '../../src/history/nemesis-record.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { FaultKind, NemesisTarget } from '../fault.ts';
import { atHost, hitting, nowhere, ofLinks } from './host.ts';

/** `kind` may be restricted to a shape already. Throws a UsageError for faults that can't be restricted. */
export function atRole(kind: FaultKind, role: string, hasRole: (node: NodeId) => boolean): FaultKind {
  const name = baseName(kind.name);
  if (nowhere.includes(name)) throw new UsageError(`the fault ${name} can't be limited to ${role}`);
  const own = { ...kind, name: `${kind.name}:${role}`, isLate: false, campaigns: {}, amnesiaCampaigns: {} };
  const withLeaders = (target: NemesisTarget): NemesisTarget => ({
    ...target,
    leaders: (choice) => target.leaders({ ...choice, among: target.nodes.filter(hasRole) }),
  });
  const atLeaders = { ...own, apply: ((plan, target) => kind.apply(plan, withLeaders(target))) as FaultKind['apply'] };
  const ofOneHost = ofLinks[name];
  if (ofOneHost === undefined) return hitting(atLeaders, (nodes) => nodes.filter(hasRole));
  // A fault on links separates a node of the role from all other machines, not only from those of its role.
  return {
    ...atLeaders,
    shapes: (nodes, capabilities) =>
      nodes.some(hasRole)
        ? kind.shapes(nodes, capabilities).filter((one) => one === 'primaries' || ofOneHost.test(one))
        : [],
    draw(random, nodes, drawn) {
      const node = random.pick(nodes.filter(hasRole));
      if (drawn === 'primaries') return { ...kind.draw(random, nodes, drawn), otherwise: node };
      return atHost({ ...kind, name }, node).draw(random, nodes, drawn);
    },
  };
}
