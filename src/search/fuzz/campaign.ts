/**
 * Runs a campaign: one simulated run per seed, on all cores. It groups failures into classes, and shrinks each class to
 * a minimal schedule. Results are saved as they arrive, so that a campaign can be stopped and resumed.
 */

import type { CampaignRecord, CampaignTiming } from '../../store/campaign.ts';
import type { CampaignOptions, OnProgress } from './campaign-api.ts';
import { isComplete, mayContinue, openCampaign } from './campaign-state.ts';
import { probeRuns } from './check/probe-runs.ts';
import { drawAndRunPlans } from './execute/draw-and-run.ts';
import { monitorCampaign } from './execute/monitor.ts';
import { minimalRuns } from './shrink/minimal-runs.ts';
import { storeFirstRuns, storeSuspects } from './store/first-runs.ts';
import { writeProposed } from './store/proposed-files.ts';
import { recordOf, writeRecord, writeTiming } from './store/record.ts';

/** The result of a campaign, including its earlier sessions if it was resumed. */
export interface Campaign {
  /** What it has found, as in `campaign.json`. */
  readonly record: CampaignRecord;
  /** How long it took, as in `timing.json`. */
  readonly timing: CampaignTiming;
  /** Whether the run of every seed came to an end. */
  readonly isComplete: boolean;
}

/** After `signal` has aborted or a write has failed, it starts no more runs, and returns what it has found. */
export async function runCampaign(
  options: CampaignOptions,
  onProgress: OnProgress,
  signal: AbortSignal,
): Promise<Campaign> {
  const state = await openCampaign(options, onProgress, signal);
  const { statistics, suspects, workers, writeErrors } = state;
  await writeRecord(state);
  const shrinkAndStore = minimalRuns(state);
  const monitor = monitorCampaign(state, shrinkAndStore);
  try {
    // Draw a plan for each seed, and run it. Each failure is counted in its class.
    await drawAndRunPlans(state, monitor, (result) => {
      statistics.add(result);
      suspects.add(result);
      monitor.onResult(result);
    });
    await writeRecord(state);

    // Many bugs give wrong data, so split those classes by their causes.
    if (mayContinue(state)) await writeErrors.attempt(() => probeRuns(state));
    await writeErrors.attempt(() => writeProposed(state));
    await writeRecord(state);

    // Shrink a run of each class, and store the smallest with a report.
    for (const failureClass of statistics.toShrink(options.failFast)) {
      if (mayContinue(state)) await shrinkAndStore(failureClass);
    }

    // Store the runs for which no shrunk run can stand.
    await storeFirstRuns(state);
    if (mayContinue(state)) await writeErrors.attempt(() => storeSuspects(state));
  } finally {
    monitor.stop();
    await writeErrors.attempt(() => workers.end());
  }
  await writeRecord(state);
  const timing = await writeTiming(state);
  return { record: recordOf(state), timing, isComplete: isComplete(state) };
}
