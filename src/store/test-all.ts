/** `tests.json`: the result of `clew test-all`, which runs each combination of workloads, faults and settings. */

import type { SkippedCheck } from '../../checkers/checks.ts';
import type { Json } from '../history/operation.ts';

export const testAllFiles = { record: 'tests.json', report: 'report.html', junit: 'junit.xml' } as const;

export interface Combination {
  readonly workload: string;
  /** As `--faults` of `clew test` takes them. */
  readonly faults: string;
  /** Only the settings that differ between combinations. */
  readonly settings: Readonly<Record<string, Json>>;
}

/** `error`: the run broke, or could not be saved. `interrupted`: it was ended early, and had no violation until then. */
export type RunVerdict = 'invalid' | 'error' | 'unknown' | 'interrupted' | 'valid';

export interface CombinationRun {
  readonly seed: number;
  readonly verdict: RunVerdict;
  /** Why it is not valid, beginning with lost writes and anomalies; otherwise null. */
  readonly reason: string | null;
  readonly seconds: number;
  /** The run's report, relative to this file; null if it has none. */
  readonly report: string | null;
  /** The command line that repeats the run. */
  readonly command: string;
}

export interface TestAllRecord {
  readonly version: 1;
  readonly clew: string;
  readonly system: string;
  readonly startedAt: string;
  /** The checks that none of the tests has made. */
  readonly notChecked?: readonly SkippedCheck[];
  /** A combination has no runs if the command ended before its turn. */
  readonly tests: readonly (Combination & { readonly runs: readonly CombinationRun[] })[];
}
