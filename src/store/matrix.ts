/**
 * The stored result of a kill matrix: how fast campaigns find each planted bug of a system, and that they find none
 * without a mutant.
 */

import type { Mutant, NotPlanted } from '../definitions/protocol.ts';
import { omitUndefined } from '../core/omit-undefined.ts';
import type { Smallest } from './campaign.ts';
import { placeInOpening } from './opening.ts';

export interface MatrixRecord {
  readonly version: 1;
  readonly clew: string;
  readonly startedAt: string;
  readonly seconds: number;
  /** The command line that repeats the measurement. */
  readonly command: string;
  readonly host: MatrixHost;
  /** As given by the user: a name or a path. */
  readonly system: string;
  readonly name: string;
  readonly description: string;
  readonly jobs: number;
  readonly campaigns: number;
  /** A campaign gives up after this much CPU time. */
  readonly killBudgetS: number;
  /** The mutants that were measured, in the system's order. */
  readonly mutants: readonly MutantRecord[];
  /** Null if the control was not run. */
  readonly control: ControlRecord | null;
  readonly notPlanted: readonly NotPlanted[];
}

export interface MatrixHost {
  /** As the kernel reports it; empty if unknown. */
  readonly cpu: string;
  readonly cores: number;
  readonly node: string;
  readonly platform: string;
  /** The one-minute load average at the end. */
  readonly load: number;
}

export interface MutantRecord extends Pick<Mutant, 'name' | 'broken' | 'source' | 'faults' | 'killedBy' | 'rare'> {
  readonly hunts: readonly HuntRecord[];
  /** Null where nothing failed, or nothing was shrunk. */
  readonly smallest: SmallestKill | null;
}

/** One campaign against one mutant: seed after seed, until a run fails. */
export interface HuntRecord {
  readonly firstSeed: number;
  /**
   * Seeds up to the first failing one, which is independent of the number of workers; or all that ran before the budget
   * ended.
   */
  readonly seeds: number;
  /** Wall-clock time, with all workers running. */
  readonly seconds: number;
  /** CPU time. */
  readonly busySeconds: number;
  /** Null: none failed. */
  readonly kill: Kill | null;
}

export interface Kill {
  readonly seed: number;
  /** The checker that found the most informative failure. */
  readonly check: string;
  /** Failure classes, most informative first. */
  readonly failures: readonly string[];
  readonly reason: string;
  /** Present if the run varied an earlier one, so that only the seeds from the campaign's first on repeat it. */
  readonly isProposed?: true;
}

/**
 * The seeds that show a mutant's bug: `seed` alone, or those from `firstSeed` to it if its run varied an earlier one. Null
 * if no campaign found it.
 */
export function seedsOfKill({ hunts, smallest }: Pick<MutantRecord, 'hunts' | 'smallest'>) {
  const seed = smallest?.seed ?? hunts.find(({ kill }) => kill !== null)?.kill?.seed;
  if (seed === undefined) return null;
  const hunt = hunts.find(({ kill }) => kill?.seed === seed);
  const needsRange = hunt?.kill?.isProposed === true || placeInOpening(hunt ?? {}, seed) !== placeInOpening({}, seed);
  return { seed, ...omitUndefined({ firstSeed: needsRange ? hunt?.firstSeed : undefined }) };
}

/** The smallest schedule that was found for the failure which killed most campaigns. */
export interface SmallestKill extends Smallest {
  readonly failure: string;
  /** Wall-clock time for shrinking with one worker, including other runs that were tried first. */
  readonly seconds: number;
}

/** The system without a mutant, on seeds of the same campaigns. */
export interface ControlRecord {
  readonly runs: number;
  readonly unknown: number;
  /** At most the first twenty. */
  readonly failed: readonly { readonly seed: number; readonly failure: string; readonly reason: string }[];
  readonly failedRuns: number;
  readonly seconds: number;
}
