/** The verdicts on a definition's claims. The types demand one for each claim, also where it could not be checked. */

import { passOn, notApplicable, notChecked, type Verdict } from '../../../checkers/verdict.ts';
import { isRemoval, removalKinds } from '../../../nemesis/scenarios/context.ts';
import { actingAs } from '../../../nemesis/scenarios/declared-outages.ts';
import type { Claim } from '../../definitions/protocol.ts';
import { duration } from '../../history/format.ts';
import { baseName } from '../../history/nemesis-record.ts';
import { failedClaim, isChecked, isClaimed } from '../resolve/claims.ts';
import { plannedFaults } from '../../store/plan.ts';
import type { FinishedRun } from './finished-run.ts';
import type { Results } from './results.ts';
import { progressVerdict } from './service.ts';
import type { DigestConflict } from '../watch/replication/digests.ts';

/** Subclasses of a failure of `replicas-agree`. */
export const differentData = 'different data';
export const differentMembers = 'different members';

export const addClaims = (results: Results, run: FinishedRun): void =>
  results.addAll(claimVerdicts(run, progressVerdict(run)));

/** `liveness` is the verdict of the run's liveness phase. A guarantee that is not claimed is listed only if it was checked. */
export function claimVerdicts(run: FinishedRun, liveness: Verdict | undefined): Readonly<Record<string, Verdict>> {
  const { system } = run.underTest;
  const all: Record<Claim, Verdict> = {
    ...run.watchers.replication.termVerdicts(),
    'majority-progress': majorityVerdict(run, liveness),
    'replicas-agree': replicasVerdict(run),
  };
  const isListed = ([claim, verdict]: [Claim, Verdict]): boolean =>
    isClaimed(system, claim) || verdict.isChecked !== false;
  return Object.fromEntries((Object.entries(all) as [Claim, Verdict][]).filter(isListed));
}

const describeConflict = ({ problem, atMs }: DigestConflict): string => `at ${duration(atMs * 1e6)}, ${problem}`;

/** Combines the comparison at the end of the run with the digests that were reported during it. */
function replicasVerdict({ watchers, end, underTest: { system } }: FinishedRun): Verdict {
  const { proven, unresolved, suspected } = watchers.replication.digests;
  const final = end.replicas;
  if (!isChecked(system, 'replicas-agree')) return final;
  if (proven !== null)
    return failedClaim(system, 'replicas-agree', describeConflict(proven), {
      subclass: differentData,
      atMs: proven.atMs,
      subject: proven.subject,
    });
  if (final.subclass === differentData && unresolved !== null) {
    const { atMs } = unresolved;
    return { ...final, atMs, reason: `${final.reason} (the digests have differed since ${duration(atMs * 1e6)})` };
  }
  if (final.valid !== true || final.warning !== undefined || suspected === null) return final;
  const advice = `If "applied" and "digest" are read together and never rolled back, "atomic: true" in the status makes this a violation. "atomic: false" hides it.`;
  return { ...final, warning: `The replicas agreed in the end, but ${describeConflict(suspected)}. ${advice}` };
}

function majorityVerdict({ plan, watchers, underTest }: FinishedRun, liveness: Verdict | undefined): Verdict {
  const verdict = watchers.service.majority?.verdict() ?? null;
  if (verdict !== null && verdict.isChecked !== false) return verdict;
  if (watchers.replication.groups.every(({ nodes }) => nodes.length < 3))
    return notApplicable('it needs at least three nodes');
  const quorum = plan.progress?.quorum ?? plan.nodes;
  if (quorum.length < plan.nodes.length && isClaimed(underTest.system, 'majority-progress')) {
    if (liveness?.valid !== true)
      return notChecked('the check of progress, which decides it in this run, failed or did not finish');
    return { ...passOn(1, 'outage'), summary: `${quorum.join(', ')} served while the other nodes stayed out.` };
  }
  const kinds = plannedFaults(plan).map((name) => actingAs(underTest.faults, name) ?? baseName(name));
  if (!kinds.some(isRemoval))
    return notApplicable(`it needs one of the faults ${removalKinds.join(', ')}, or one with "actsAs"`);
  return verdict ?? notChecked('no node stayed out while progress was checked');
}
