/** Decides what a failed check of replication means for a system: a violation, a warning, or nothing. */

import type { Verdict } from '../../../checkers/verdict.ts';
import type { Claim, SystemFace } from '../../definitions/protocol.ts';
import type { ServerSystem } from '../../definitions/server.ts';
import { minorityOf } from '../../../nemesis/topology.ts';
import { definitionsOf } from '../../definitions/roles.ts';

type Claimant = Pick<SystemFace, 'claims'>;
type Declaring = Pick<ServerSystem, 'replicaDigest' | 'logStatus'>;

const logs = ({ logStatus = [] }: Declaring, group: string): boolean =>
  logStatus.some(({ source }) => source.includes(`(?<${group}>`));

/** These fields serve only one claim, so without a list of claims they make it. */
const impliedClaims: Partial<Record<Claim, (definition: Declaring) => boolean>> = {
  'replicas-agree': ({ replicaDigest }) => replicaDigest !== undefined,
  'monotonic-terms': (definition) => logs(definition, 'term'),
  'monotonic-commits': (definition) => logs(definition, 'commit'),
};

export const isClaimed = (system: Claimant, claim: Claim): boolean =>
  system.claims?.includes(claim) ?? definitionsOf(system).some((one) => impliedClaims[claim]?.(one as Declaring));

/** A definition that lists its claims has left the others out on purpose. */
export const isChecked = (system: Claimant, claim: Claim): boolean =>
  system.claims === undefined || isClaimed(system, claim);

/** The verdict of a check that has found `problem`, a clause: a violation if the system makes the claim, else a warning. */
export function failedClaim(
  system: Claimant,
  claim: Claim,
  problem: string,
  details: Pick<Verdict, 'subclass' | 'atMs' | 'stuckNodes' | 'subject'> = {},
): Verdict {
  if (isClaimed(system, claim)) return { valid: false, reason: problem, ...details };
  return {
    valid: true,
    summary: 'It did not hold, but the definition does not claim it.',
    checks: [{ kind: 'claim', name: claim, isRequired: false, status: 'failed', reason: problem }],
    warning: `${problem}. "claims: ['${claim}']" in the definition makes this a violation, and "claims: []" hides it.`,
  };
}

/** Whether the system is expected to serve without any minority of its nodes. */
export function toleratesMinority(system: SystemFace, nodes: number): boolean {
  const { budget } = system;
  if (nodes < 3 || !isChecked(system, 'majority-progress')) return false;
  if (isClaimed(system, 'majority-progress')) return true;
  if (budget === undefined) return definitionsOf(system).some((one) => 'status' in one);
  return budget.amnesia === undefined && budget.power === undefined && budget.progress(nodes) >= minorityOf(nodes);
}
