/** The cells of a campaign's table of pairs: which ones its definition and faults rule out, and what the others need. */

import { familyActivities } from '../../../../nemesis/activities/watch.ts';
import { membershipRequests } from '../../../../nemesis/faults/membership.ts';
import { canUpgrade } from '../../../../nemesis/faults/upgrade.ts';
import { familyOf } from '../../../definitions/families.ts';
import { omitUndefined } from '../../../core/omit-undefined.ts';
import { interruptions, type ActivityName, type Interruption } from '../../../core/pairs.ts';
import { baseName } from '../../../history/nemesis-record.ts';
import type { RequestedCampaign } from '../../../store/campaign.ts';
import type { ExpectedPair } from '../../../store/pairs.ts';
import { drawSetup, groupsOf, withMostNodes, type Setup } from '../plan/draw-setup.ts';
import { swarmOptionsOf } from '../plan/strategy.ts';

type ByActivity = Readonly<Partial<Record<ActivityName, string>>>;

const ofProtocols: ByActivity = {
  election: 'needs the probe "role" with the value "leader"',
  newLeader: 'needs the probes "role" and "commit" of a leader',
  catchUp: 'needs the probe "applied" or "commit"',
  snapshot: 'needs the probe "snapshot-sent" with the receiver and without a prefix, which no run had',
  membership: 'needs the probe "members", which no run had',
  transaction: 'needs the probe "phases"',
  byzantineLeader: 'needs the probe "leader"',
  fork: 'needs the probe "block" with the state "in the chain"',
};

const ofServers: ByActivity = {
  election: 'needs "role" and "term" in "status", and one leader for all data',
  newLeader: 'needs "role" and "commit" in "status", and one leader for all data',
  catchUp: 'needs "applied" or "commit" in "status", and one log for all data',
  snapshot: 'needs a Linux program that writes a snapshot in a run with sites; lower its threshold in "variations"',
  transaction: 'needs a protocol, since polls of "phases" can’t tell transactions apart',
};

const losses = ['kill', 'power', 'pause'];

/** Each needs one of these faults. */
const neededFaults: Readonly<Partial<Record<ActivityName | Interruption, readonly string[]>>> = {
  election: [...losses, 'partition'],
  catchUp: [...losses, 'partition'],
  recovery: ['kill', 'power'],
  membership: ['membership'],
  upgrade: ['upgrade'],
  byzantineLeader: ['byzantine'],
  splitWrites: ['partition'],
  nodeLoss: losses,
  leaderLoss: losses,
  partition: ['partition'],
  // Scenarios hold threads and syncs of a system that survives pauses.
  stall: ['disk', 'pause'],
};

function missingFault({ kinds, allowedKinds, options }: Setup, name: ActivityName | Interruption): string | undefined {
  const needed = neededFaults[name];
  const isAmong = (some: Setup['kinds']): boolean =>
    some.some((kind) => needed?.includes(baseName(kind.name)) === true);
  if (needed === undefined || isAmong(kinds)) return undefined;
  const faults = needed.join(' or ');
  if (isAmong(allowedKinds)) return `the fault ${faults} is not possible on these nodes`;
  return `needs ${faults} in ${!options.faults || options.hasAllFaults === true ? '"survives"' : '--faults'}`;
}

function whyNoActivity(setup: Setup, activity: ActivityName): string | undefined {
  const { system, supports } = setup;
  if (activity === 'upgrade' && !canUpgrade(system)) return 'needs "upgrade" in the definition';
  if (activity === 'membership' && membershipRequests(system) === undefined)
    return `needs ${supports.runPrograms ? '"join" and "leave"' : '"membership"'} in the definition`;
  return missingFault(setup, activity);
}

function whyNoPair(setup: Setup, activity: ActivityName, interruption: Interruption): string | undefined {
  if (interruption === 'leaderLoss' && activity === 'election') return 'there is no leader';
  if (interruption === 'leaderLoss' && activity === 'newLeader') return 'that node is the leader';
  if (interruption === 'leaderLoss' && activity === 'transaction') return 'the coordinator leads it';
  const hasTwoNodes = groupsOf(setup).every(({ nodes }) => nodes.length < 3);
  if (hasTwoNodes && interruption === 'partition' && (activity === 'election' || activity === 'splitWrites'))
    return 'needs three nodes';
  return missingFault(setup, interruption);
}

export async function expectedPairs(requested: RequestedCampaign): Promise<readonly ExpectedPair[]> {
  const setup = withMostNodes(drawSetup(await swarmOptionsOf(requested), requested.firstSeed));
  const { runPrograms } = setup.supports;
  // A protocol has only one version.
  const rows = familyActivities[familyOf(setup.system)].filter((name) => runPrograms || name !== 'upgrade');
  const columns = interruptions.filter((name) => name !== 'leaderLoss' || rows.includes('election'));
  return rows.flatMap((activity) =>
    columns.map((interruption) => ({
      activity,
      interruption,
      requirement: (runPrograms ? ofServers : ofProtocols)[activity] ?? 'needs a protocol',
      ...omitUndefined({ ruledOut: whyNoActivity(setup, activity) ?? whyNoPair(setup, activity, interruption) }),
    })),
  );
}
