/** Derives the version of a schedule: the lowest that gives it its meaning, so that earlier releases replay what they can. */

import { needsVersion5 } from '../../nemesis/target/troubles.ts';
import { dataName } from '../core/data-operation.ts';
import { mixedKind } from '../core/roles.ts';
import type { RunPlan } from './plan.ts';

type Version = RunPlan['version'];
type Unversioned = Omit<RunPlan, 'version'> & Partial<Pick<RunPlan, 'version'>>;

const features: readonly (readonly [Version, (plan: Unversioned) => boolean])[] = [
  [2, ({ course }) => course.kind === 'steps'],
  [4, ({ startSeed, simulator }) => startSeed !== undefined || simulator.os?.nativeGo === true],
  [4, ({ course }) => course.kind === 'listed' && course.operations.some(({ f }) => f === dataName)],
  [5, ({ startFault, badDisk, simulator }) => (startFault ?? badDisk ?? simulator.network?.copyDelayUs) !== undefined],
  [5, ({ course }) => course.kind === 'listed' && course.faults.some(needsVersion5)],
  [5, ({ course, opening, avoid }) => course.kind === 'drawn' && (opening ?? avoid) !== undefined],
  [5, ({ course }) => course.kind === 'drawn' && course.schedule.some(({ plan }) => plan.shape === mixedKind)],
  [6, ({ course }) => course.kind === 'drawn' && course.scenarios !== undefined],
  [6, ({ course }) => course.kind === 'drawn' && course.knownStalls !== undefined],
  [6, ({ simulator: { os } }) => (os?.rarePreemption ?? os?.coarseTimers ?? os?.oneGoProcessor) !== undefined],
  [6, ({ simulator }) => simulator.os?.slowBusyLinks !== undefined],
];

/**
 * Call it on a new plan, and after adding a feature to one. Versions 3 and 4 also select how a run goes, so a plan
 * never falls below those. `runPrograms` is needed only for a new plan.
 */
export function withVersion<Plan extends Unversioned>(
  plan: Plan,
  { runPrograms = false } = {},
): Plan & Pick<RunPlan, 'version'> {
  const { format, version: before = 1, ...rest } = plan;
  const kept = plan.course.kind === 'listed' ? Math.min(before, 4) : before;
  const needed = features.filter(([, isUsed]) => isUsed(plan)).map(([version]) => version);
  return { format, version: Math.max(kept, runPrograms ? 3 : 1, ...needed), ...rest } as Plan & RunPlan;
}
