/** The search of a campaign. It hands out seeds, and a worker draws and runs the plan of each (`runSeed` in work.ts). */

import { seedCount, seedsOf } from '../../../store/campaign.ts';
import { logWriter } from '../../../store/run-logs.ts';
import { addSeedResults, sortSeedResults, type SeedResult } from '../../../store/seed-results.ts';
import type { CampaignState } from '../campaign-state.ts';
import { programCoverage } from '../check/function-packages.ts';
import type { Results } from './campaign-worker.ts';
import { handOut, type HandOutOptions } from './hand-out.ts';
import type { Monitor } from './monitor.ts';

/** A thread batches results for about this long. A report after each quick run would slow the campaign. */
const sliceMs = 100;

/** Goes on until each seed has a result, or `monitor` ends the search. A result is saved before `onResult` gets it. */
export async function drawAndRunPlans(
  state: CampaignState,
  monitor: Monitor,
  onResult: (result: SeedResult) => void,
): Promise<void> {
  const { options, workers, proposals, statistics, suspects, writeErrors } = state;
  monitor.reportProgress();
  const search: HandOutOptions = {
    workers,
    seeds: seedsOf(options.requested, state.restoredSeeds),
    proposals,
    mayGoOn: monitor.mayStartRuns,
    hurry: monitor.stopWaiting,
    ...batchSize(state),
  };
  const save = await resultWriter(options.directory);
  await handOut(search, async (batch) => {
    await writeErrors.attempt(() => save(batch));
    state.busyMs += batch.tookMs;
    for (const result of batch.results) onResult(result);
    monitor.reportProgress();
  });
  suspects.setPending(workers.pendingSuspects());
  if (monitor.stopWaiting.aborted) workers.abandon?.();
  await writeErrors.attempt(() => sortSeedResults(options.directory, options.requested));
  state.functions = await Promise.all(statistics.functions().map(programCoverage));
}

/** Threads get as many seeds as fit into a slice of time. Remote workers go by the number of seeds that are left. */
function batchSize({ options, statistics }: CampaignState): Pick<HandOutOptions, 'batch' | 'sliceMs'> {
  const { remoteWorkers } = options;
  if (remoteWorkers === undefined) return { sliceMs };
  const seedsToRun = seedCount(options.requested) - statistics.runs();
  return { batch: (handedOut) => remoteWorkers.batch(seedsToRun - handedOut) };
}

/** Logs are written with their results, so that an interrupt loses none. */
async function resultWriter(directory: string) {
  const writeLog = await logWriter(directory);
  return async ({ results, logs = {} }: Results): Promise<void> => {
    for (const [seed, text] of Object.entries(logs)) await writeLog(Number(seed), text);
    await addSeedResults(directory, results);
  };
}
