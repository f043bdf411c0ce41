/** The checkers of a run: those of its workload, and those of every run. */

import { availability } from './availability.ts';
import { latencies, messageCount, type Traffic } from './costs.ts';
import { crashes, type Crash, invariants, type BrokenInvariant } from './crashes.ts';
import { exceptions, refusals } from './exceptions.ts';
import { faults } from './fault-evidence.ts';
import { consistency, type SpectrumOptions } from './spectrum/spectrum.ts';
import type { SpectrumModel } from './spectrum/lattice.ts';
import { stats } from './stats.ts';
import { successes } from './successes.ts';
import type { Checker } from './verdict.ts';

/** What is known of a run besides its history. */
export interface Observed {
  readonly crashes: readonly Crash[];
  /** Null where nobody watched for them: of protocols, only the simulator sees all nodes at one moment. */
  readonly broken: readonly BrokenInvariant[] | null;
  /** Null for protocols. */
  readonly servers: {
    /** Those that did not say in the end whether their invariant holds. */
    readonly silent: readonly string[];
    /** The share of operations that have to succeed. Absent: any. */
    readonly availability?: number;
  } | null;
  /** Null where the effects of faults were not measured. */
  readonly measured: {
    /** The kinds that were asked for. */
    readonly faults: readonly string[];
    /** Whether the run was ended before its time: by its first violation, or by somebody. */
    readonly endsEarly: boolean;
    /** Absent where nobody counted messages. */
    readonly traffic?: Traffic;
  } | null;
  /** Null: the history is not placed among the models of consistency. */
  readonly consistency:
    (Pick<SpectrumOptions, 'timeBudgetMs' | 'settlesWithinS'> & { readonly atLeast: SpectrumModel | null }) | null;
}

/** The reason of a run is that of the first that fails: a broken invariant explains more than a history that has no order. */
export function everyRun(
  ofWorkload: readonly Checker[],
  { crashes: crashed, broken, servers, measured, consistency: placed }: Observed,
): readonly Checker[] {
  return [
    ...(broken === null ? [] : [invariants(broken, servers?.silent)]),
    crashes(crashed),
    ...ofWorkload,
    ...(measured === null ? [] : [stats()]),
    ...(placed === null ? [] : [consistency(placed.atLeast, placed)]),
    ...(servers?.availability === undefined ? [] : [successes(servers.availability)]),
    ...(measured === null
      ? []
      : [
          faults(measured.faults, measured),
          availability({ hasShare: servers?.availability !== undefined }),
          exceptions(),
        ]),
    ...(servers === null ? [] : [refusals()]),
    ...(measured?.traffic === undefined ? [] : [messageCount(measured.traffic), latencies()]),
  ];
}
