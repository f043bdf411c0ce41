/** Assembles the checkers of a run: those of its workload, and those that every run gets. */

import { availability, type AvailabilityOptions } from './availability.ts';
import { latencies, messageCount, type Traffic } from './costs.ts';
import { crashes, type Crash, invariants, type BrokenInvariant, type ServerInvariants } from './crashes.ts';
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
  /** Null if invariants were not checked while the run went on. */
  readonly broken: readonly BrokenInvariant[] | null;
  /** Null for protocols. */
  readonly servers: {
    readonly invariants: ServerInvariants;
    /** The operations are test commands. Their exit codes say nothing about single requests. */
    readonly runsTests: boolean;
    /** By node, how often it exited on purpose. */
    readonly restarts?: Readonly<Record<string, number>>;
    /** The share of operations that have to succeed. Absent: any. */
    readonly availability?: number;
  } | null;
  /** Null where the effects of faults were not measured. */
  readonly measured: {
    /** The requested kinds of faults. */
    readonly faults: readonly string[];
    /** Whether the run was stopped early, by its first violation or by an interrupt. */
    readonly endsEarly: boolean;
    /** Absent if messages were not counted. */
    readonly traffic?: Traffic;
    readonly background?: AvailabilityOptions['background'];
  } | null;
  /** Null if the history is not to be checked against the consistency models. */
  readonly consistency:
    | (Pick<SpectrumOptions, 'alsoPromised' | 'timeBudgetMs' | 'settlesWithinS' | 'stoppedNodes' | 'only'> & {
        readonly atLeast: SpectrumModel | null;
      })
    | null;
}

/**
 * The order matters: the first checker that fails gives the run its reason, and a broken invariant explains more than
 * an invalid history.
 */
export function everyRun(
  ofWorkload: readonly Checker[],
  { crashes: crashed, broken, servers, measured, consistency: placed }: Observed,
): readonly Checker[] {
  const ofRequests = (...checkers: readonly Checker[]) => (servers?.runsTests === true ? [] : checkers);
  return [
    ...(broken === null ? [] : [invariants(broken, servers?.invariants)]),
    crashes(crashed, servers?.restarts, servers?.runsTests),
    ...ofWorkload,
    ...(measured === null ? [] : ofRequests(stats())),
    ...(placed === null ? [] : [consistency(placed.atLeast, placed)]),
    ...(servers?.availability === undefined ? [] : [successes(servers.availability)]),
    ...(measured === null
      ? []
      : [
          faults(measured.faults, measured),
          ...ofRequests(
            availability({
              hasShare: servers?.availability !== undefined,
              background: measured.background,
            }),
            exceptions(),
          ),
        ]),
    ...(servers === null ? [] : ofRequests(refusals())),
    ...(measured?.traffic === undefined ? [] : [messageCount(measured.traffic), latencies()]),
  ];
}
