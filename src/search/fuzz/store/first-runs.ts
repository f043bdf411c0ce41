/** Stores the first run of each class of failures, with its logs and its report. The runs of a campaign write no files. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../../core/errors.ts';
import { isServerCluster } from '../../../runner/resolve/abilities.ts';
import { loadSimulated } from '../../../runner/resolve/extensions.ts';
import type { FailureClass } from '../../../store/campaign.ts';
import { runFile } from '../../../store/layout.ts';
import type { Shrunk } from '../campaign-api.ts';
import { storeRun, type StoreOptions } from '../shrink/minimal-runs.ts';
import type { Draw } from '../plan/strategy.ts';

/**
 * Repeats each such run once. A shrunk run takes its place, except for a cluster of servers, whose shrinking may arrive at
 * another bug of the class. Never rejects.
 */
export async function storeFirstRuns(
  classes: readonly FailureClass[],
  draw: Draw,
  options: StoreOptions & Required<Shrunk>,
): Promise<void> {
  const { asked, directory, firstRuns, lost, onProgress, signal } = options;
  const isCluster = isServerCluster((await loadSimulated(asked.system, asked.settings)).system, asked.nodes);
  // With `--fail-fast`, the user waits for one report.
  const open = classes.filter(({ accepted }) => accepted === undefined);
  const hasEnough = options.failFast && open.some(({ smallest }) => smallest !== null);
  const wanted = open.filter(({ smallest }) => isCluster || (smallest === null && !hasEnough));
  const aborted = new Promise<null>((resolve) => signal.addEventListener('abort', () => resolve(null), { once: true }));
  for (const { failure, reason, seeds } of wanted) {
    const [seed = asked.firstSeed] = seeds;
    const folder = `failures/seed-${seed}`;
    const isStored = (): boolean => existsSync(runFile(join(directory, folder), 'report'));
    // A run from an earlier session stays, since the program may have changed.
    if (!isStored() && !signal.aborted && lost.first() === null) {
      onProgress({ kind: 'storing', seed, what: 'failure' });
      const storing = storeRun({ seed, plan: { ...draw(seed), found: { failure, reason } } }, folder, options);
      const why = await Promise.race([storing.then(({ problem }) => problem, messageOf), aborted]);
      if (why !== null) {
        onProgress({ kind: 'problem', failure, why });
        if (!options.problems.has(failure)) options.problems.set(failure, why);
      }
    }
    if (isStored()) firstRuns.set(failure, folder);
  }
}
