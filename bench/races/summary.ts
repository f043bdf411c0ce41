/** Adds up the runs of a campaign without a model. */

import type { SeedResult } from '../../src/store/seed-results.ts';

export interface Summary {
  readonly runs: number;
  /** Trials that were compared with sequential runs, with the undecided ones. */
  readonly trials: number;
  /** The numbers of undecided trials, by cause. */
  readonly undecided: Readonly<Record<string, number>>;
  /** The numbers of runs without a verdict, by reason. */
  readonly unknown: Readonly<Record<string, number>>;
  /** The seeds that have failed, by class. */
  readonly failures: Readonly<Record<string, readonly number[]>>;
}

export function summaryOf(runs: readonly SeedResult[]): Summary {
  const undecided: Record<string, number> = {};
  const unknown: Record<string, number> = {};
  const failures: Record<string, number[]> = {};
  for (const run of runs) {
    for (const [cause, times] of Object.entries(run.compared?.undecided ?? {}))
      undecided[cause] = (undecided[cause] ?? 0) + times;
    if (run.unknown !== null && run.failures.length === 0) unknown[run.unknown] = (unknown[run.unknown] ?? 0) + 1;
    for (const { failure } of run.failures) (failures[failure] ??= []).push(run.seed);
  }
  const trials = runs.reduce((sum, { compared }) => sum + (compared?.trials ?? 0), 0);
  return { runs: runs.length, trials, undecided, unknown, failures };
}
