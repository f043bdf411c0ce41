/** Lists the situations and faults that no run of a campaign reached, each with what the user can change. */

import { baseName } from '../../../history/nemesis-record.ts';
import type { CampaignAsked, Unreached } from '../../../store/campaign.ts';
import { checkedInNoRun } from '../../../store/check-totals.ts';
import type { Situation } from '../../../store/coverage.ts';
import type { CampaignObservations } from '../../../store/observations.ts';

interface Conditions {
  /** It needs one of these. */
  readonly faults?: readonly string[];
  readonly nodes?: number;
  /** What else may help. */
  readonly advice?: string;
}

const crashes = ['kill', 'power'];
const removals = ['partition', 'pause', ...crashes];
const slowFailover = 'raise "recoversWithinS" if a failover takes longer';

const conditions: Readonly<Partial<Record<Situation, Conditions>>> = {
  leaderChanges: { faults: removals, advice: slowFailover },
  recoveries: { faults: crashes },
  deposedLeaders: { faults: ['partition', 'pause'], advice: slowFailover },
  divergingLogs: { faults: ['partition'], nodes: 3, advice: slowFailover },
  laggingLeaders: { faults: removals, nodes: 3 },
  snapshotLeaders: { faults: removals, nodes: 3, advice: 'give the snapshot threshold a low value in "variations"' },
  electionCrashes: { faults: crashes, nodes: 3 },
  recoveryCrashes: { faults: crashes },
  fullRestarts: { faults: crashes },
  bareMajorities: { faults: removals, nodes: 3 },
  splitWrites: { faults: ['partition'] },
  movedSessions: { faults: ['partition'] },
  coordinatorCrashes: { faults: crashes },
  byzantineLeaders: { faults: ['byzantine'] },
  reorganisations: { faults: ['partition'] },
};

export function unreachedIn(
  asked: CampaignAsked,
  { situations = {}, checks = [] }: CampaignObservations,
  optional: readonly Unreached[] = [],
): { readonly unreached?: readonly Unreached[] } {
  const allowed = checks.filter(({ kind }) => kind === 'fault').map(({ name }) => baseName(name));
  const place = asked.faults === null || asked.hasAllFaults === true ? '"survives"' : '--faults';
  const adviceOn = ({ faults, nodes = 1, advice }: Conditions = {}): string => {
    if (faults?.some((name) => allowed.includes(name)) === false) return `add ${faults.join(' or ')} to ${place}`;
    if ((asked.nodes ?? nodes) < nodes) return `raise --nodes to ${nodes}`;
    return advice === undefined ? 'run more seeds' : `run more seeds, or ${advice}`;
  };
  const unreached = [
    ...(Object.keys(situations) as Situation[])
      .filter((name) => situations[name] === 0)
      .map((name): Unreached => ({ kind: 'situation', name, advice: adviceOn(conditions[name]) })),
    ...checkedInNoRun(checks).flatMap(({ kind, name, reason }) =>
      kind === 'fault' ? [{ kind, name, advice: reason }] : [],
    ),
    ...optional,
  ];
  return unreached.length === 0 ? {} : { unreached };
}
