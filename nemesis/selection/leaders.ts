/** Chooses the leaders that a fault hits, from what the nodes report about themselves. */

import { isLeading } from '../../src/core/roles.ts';
import type { NodeId } from '../../src/definitions/protocol.ts';
import type { LeaderChoice } from '../fault.ts';

export interface Claim {
  readonly node: NodeId;
  readonly probes: Readonly<Record<string, unknown>> | undefined;
}

function termOf({ probes }: Claim): number {
  const term = probes?.['term'];
  return typeof term === 'number' ? term : -1;
}

/** The shards that the node leads. A leader that names none leads the whole cluster, which counts as one shard. */
function shardsOf({ probes }: Claim): readonly string[] {
  const leads = probes?.['leads'];
  if (Array.isArray(leads)) return leads.map((shard) => JSON.stringify(shard));
  return isLeading(probes?.['role']) ? [''] : [];
}

/**
 * The nodes that claim to lead, highest term first. With `preferred`, only those of one shard: the leaders of all shards
 * may be all nodes, and no majority would be left to replace them. `claims` is in the order of the nodes.
 */
export function leadersIn(claims: readonly Claim[], { among, preferred }: LeaderChoice = {}): readonly NodeId[] {
  const leaders = claims.filter((claim) => shardsOf(claim).length > 0 && (among?.includes(claim.node) ?? true));
  const byTerm = (some: readonly Claim[]) => some.toSorted((a, b) => termOf(b) - termOf(a)).map(({ node }) => node);
  if (preferred === undefined || leaders.length === 0) return byTerm(leaders);
  const place = Math.max(
    0,
    claims.findIndex(({ node }) => node === preferred),
  );
  const chosen = leaders.find(({ node }) => node === preferred) ?? leaders[place % leaders.length];
  const [shard = ''] = chosen === undefined ? [] : shardsOf(chosen);
  return byTerm(leaders.filter((claim) => shardsOf(claim).includes(shard)));
}

/**
 * The nodes whose role is `follower`. A system may have another word for that, so without any they are all that report a
 * role and don't lead. A node that reports nothing may be the leader, or a dependency.
 */
export function followersIn(claims: readonly Claim[]): readonly NodeId[] {
  const reportsRole = ({ probes }: Claim): boolean =>
    typeof probes?.['role'] === 'string' || Array.isArray(probes?.['leads']);
  const notLeading = claims.filter((claim) => reportsRole(claim) && shardsOf(claim).length === 0);
  const named = notLeading.filter(({ probes }) => probes?.['role'] === 'follower');
  return (named.length > 0 ? named : notLeading).map(({ node }) => node);
}
