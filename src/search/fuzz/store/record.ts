/** Writes the summary of a campaign, `campaign.json`, and its `timing.json`. */

import { omitUndefined } from '../../../core/omit-undefined.ts';
import { campaignFile, type CampaignRecord, type CampaignTiming, type FailureClass } from '../../../store/campaign.ts';
import { writeJson } from '../../../store/write.ts';
import type { CampaignState } from '../campaign-state.ts';
import type { Proposals } from '../plan/proposals.ts';

/** The summary of all that is known so far. */
export function recordOf({
  options,
  statistics,
  shrunk,
  code,
  functions,
  suspects,
  proposals,
}: CampaignState): CampaignRecord {
  const record = { ...statistics.record(options.requested, shrunk, code), ...(functions.length > 0 && { functions }) };
  const failures = options.probesCauses ? record.failures : record.failures.map((one) => notingProbes(one, statistics));
  return withProposedSeeds(suspects.addTo({ ...record, failures }), proposals);
}

/** Adds `isUnprobed` to a class. */
function notingProbes(found: FailureClass, statistics: CampaignState['statistics']): FailureClass {
  const isUnprobed =
    found.isWrongData === true &&
    statistics.failed(found.failure).some(({ traits, probes }) => traits !== undefined && probes === undefined);
  return isUnprobed ? { ...found, isUnprobed } : found;
}

/** Adds `proposed` to a record. */
function withProposedSeeds(record: CampaignRecord, { planOf }: Proposals): CampaignRecord {
  const { failures, undecided = [], suspects = [], pendingSuspects = [] } = record;
  const named = [
    ...failures.flatMap(({ seeds }) => seeds),
    ...[...undecided, ...suspects, ...pendingSuspects].map(({ seed }) => seed),
  ];
  const proposed = [...new Set(named)].filter((seed) => planOf(seed) !== undefined).sort((a, b) => a - b);
  return proposed.length === 0 ? record : { ...record, proposed };
}

/** Never rejects: an error goes to `writeErrors`. */
export function writeRecord(state: CampaignState): Promise<void> {
  const file = campaignFile(state.options.directory, 'campaign');
  return state.writeErrors.attempt(() => writeJson(file, recordOf(state)));
}

/** Adds this session to the timing of the earlier ones, and returns the sum. A failed write goes to `writeErrors`. */
export async function writeTiming(state: CampaignState): Promise<CampaignTiming> {
  const { options, startedAt, elapsedMs, busyMs, writeErrors } = state;
  const { earlier } = options;
  const remoteWorkers = options.remoteWorkers?.record();
  const jobs = remoteWorkers?.machines.reduce((all, machine) => all + machine.jobs, 0) ?? options.jobs;
  const timing: CampaignTiming = {
    startedAt: earlier?.startedAt ?? startedAt,
    seconds: (earlier?.seconds ?? 0) + elapsedMs() / 1000,
    jobs: Math.max(jobs, earlier?.jobs ?? 0),
    busySeconds: (earlier?.busySeconds ?? 0) + busyMs / 1000,
    ...omitUndefined({ farm: remoteWorkers }),
  };
  await writeErrors.attempt(() => writeJson(campaignFile(options.directory, 'timing'), timing));
  return timing;
}
