/** The final phase of a run: the workload's final reads, and their retries. */

import type { Generator } from '../../workloads/generator/generator.ts';
import { retryReads } from '../../workloads/read-retries.ts';
import type { WorkloadOptions } from '../../workloads/workload.ts';
import { untilJudged } from './recovery.ts';
import type { Run } from './run.ts';
import { missingReads } from '../check/final-reads.ts';

/** Marks the start of the phase, and returns its operations. `finalRetries` follows when they have completed. */
export function beginFinalPhase({ subject, notes }: Run, options: WorkloadOptions, keys: readonly string[]): Generator {
  notes.end.finalPhaseIndex = notes.log.history.length;
  return subject.workload.finalGenerator(
    {
      ...options,
      // Few workloads need the objects.
      get history() {
        return options.history ?? notes.log.history.toArray();
      },
    },
    keys,
  );
}

/** Null if no read has to be repeated. */
export function finalRetries(run: Run, options: WorkloadOptions): Generator | null {
  const { reads } = missingReads(run);
  return reads.length === 0 ? null : retryReads(untilJudged(run, options), reads);
}
