/** Reads from a plan what kind of run it is. The later stages ask `Run.kind`, and never look at the plan's shape for that. */

import type { RunPlan } from '../../store/plan.ts';
import { recoveryMs } from '../resolve/recovery-time.ts';

/** A run of `clew test`: the clients call for a fixed time, whose last part is without faults. */
export interface TestKind {
  readonly name: 'test';
  /** How long the clients call, unless the system needs longer to recover. */
  readonly timeLimitS: number;
  /** When all faults are healed, in ms after the test started. */
  readonly healAtMs: number;
}

export type RunKind =
  | TestKind
  /** A run of a campaign under a steady load. It ends as soon as the system has made enough progress after its faults. */
  | { readonly name: 'campaign' }
  /** A run of a campaign in which Clew starts each call itself, to make many short experiments. */
  | { readonly name: 'trials' }
  /** The plan lists each operation and fault, or each step of the model checker. */
  | { readonly name: 'listed' };

export function runKindOf({ course }: Pick<RunPlan, 'course'>): RunKind {
  if (course.kind !== 'drawn') return { name: 'listed' };
  const { timeLimitS, nemesis } = course;
  if (nemesis === 'trials') return { name: 'trials' };
  if (timeLimitS === undefined) return { name: 'campaign' };
  return { name: 'test', timeLimitS, healAtMs: healingTimeMs(timeLimitS) };
}

/** When a test with this time limit heals its faults. */
export const healingTimeMs = (timeLimitS: number): number => timeLimitS * 1000 - recoveryMs(timeLimitS);
