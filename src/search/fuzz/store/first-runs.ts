/**
 * Stores the first run of each class of failures, and of suspects, with its logs and its report. The runs of a search
 * write no files, so these are repeated.
 */

import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf } from '../../../core/errors.ts';
import { isServerCluster } from '../../../runner/resolve/features.ts';
import { loadSimulated } from '../../../runner/resolve/extensions.ts';
import { firstRunFolder, type FailureClass } from '../../../store/campaign.ts';
import { runFile } from '../../../store/layout.ts';
import { formatPlan, type RunPlan } from '../../../store/plan.ts';
import { mayContinue, executedPlan, type CampaignState } from '../campaign-state.ts';
import { storeRun } from '../shrink/minimal-runs.ts';
import { recordOf } from './record.ts';

/** If a run can't be stored, that becomes the problem of its class. */
export async function storeFirstRuns(state: CampaignState): Promise<void> {
  const { options, shrunk, onProgress, signal } = state;
  const classes = await classesToStore(state);
  const aborted = new Promise<null>((resolve) => signal.addEventListener('abort', () => resolve(null), { once: true }));
  for (const { failure, reason, seeds } of classes) {
    const [seed = options.requested.firstSeed] = seeds;
    const folder = firstRunFolder(seed);
    const isStored = (): boolean => existsSync(runFile(join(options.directory, folder), 'report'));
    // A run from an earlier session stays, since the program may have changed.
    const planOf = (): RunPlan => ({ ...executedPlan(state, seed), found: { failure, reason } });
    if (!isStored() && mayContinue(state)) {
      onProgress({ kind: 'storing', seed, what: 'failure' });
      const storing = storeRun({ seed, plan: planOf() }, folder, state).then(({ problem }) => problem, messageOf);
      const why = await Promise.race([storing, aborted]);
      if (why !== null) {
        onProgress({ kind: 'problem', failure, why });
        if (!shrunk.problems.has(failure)) shrunk.problems.set(failure, why);
      }
    }
    if (isStored()) shrunk.firstRuns.set(failure, folder);
    else if (signal.aborted)
      await storeSchedule(planOf(), join(options.directory, folder)).catch(state.writeErrors.note);
  }
}

/** CI kills a job soon after its signal, so there is no time to execute the run again. Its schedule replays it. */
async function storeSchedule(plan: RunPlan, directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  await writeFile(runFile(directory, 'schedule'), formatPlan(plan));
}

/** A shrunk run stands for its class, except for a cluster of servers, whose shrinking may arrive at another bug. */
async function classesToStore(state: CampaignState): Promise<readonly FailureClass[]> {
  const unaccepted = recordOf(state).failures.filter(({ accepted }) => accepted === undefined);
  const { system, settings, nodes } = state.options.requested;
  if (isServerCluster((await loadSimulated(system, settings)).system, nodes)) return unaccepted;
  // With `--fail-fast`, the user waits for one report.
  if (state.options.failFast && unaccepted.some(({ smallest }) => smallest !== null)) return [];
  return unaccepted.filter(({ smallest }) => smallest === null);
}

/** Rejects if their files can't be written. */
export async function storeSuspects(state: CampaignState): Promise<void> {
  const { options, suspects, onProgress, signal } = state;
  for (const suspect of recordOf(state).suspects ?? []) {
    // With `--no-shrink`, only the runs of confirmed failures are repeated.
    if (options.shrinkMs === null || signal.aborted) return;
    onProgress({ kind: 'storing', seed: suspect.seed, what: 'suspect' });
    await suspects.store(suspect, executedPlan(state, suspect.seed), options.directory, signal);
  }
}
