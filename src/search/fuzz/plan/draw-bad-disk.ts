/** Draws the runs in which one node has a bad disk, and says why a campaign has none. */

import type { SkippedCheck } from '../../../../checkers/checks.ts';
import { diskClassesFor, faultsOfClasses, type DiskFaultClass } from '../../../definitions/bad-disk.ts';
import { possibleClasses } from '../../../runner/check/bad-disk.ts';
import type { RunPlan } from '../../../store/plan.ts';
import { drawSiteSearch } from './draw-scenarios.ts';
import { drawSetup, kindsNamed, withFewestNodes, type Setup } from './draw-setup.ts';
import type { Unreached } from '../../../store/campaign.ts';
import { mixOf } from '../../../runner/plan/policy.ts';

/** Later scenarios would repair what earlier ones have left, before the final checks see it. */
const scenarioCounts = [1, 2, 3];

const hasDefaultFaults = ({ options }: Setup): boolean => !options.faults || options.hasAllFaults === true;

const declaredClasses = (setup: Setup): readonly DiskFaultClass[] =>
  diskClassesFor(setup.system, setup.allowedKinds, hasDefaultFaults(setup));

/** Empty if the campaign has no such runs. */
export function badDiskClasses(setup: Setup): readonly DiskFaultClass[] {
  const declared = setup.supports.checkLongRuns ? declaredClasses(setup) : [];
  return declared.length === 0 ? [] : possibleClasses(declared, setup.system, withFewestNodes(setup, 3).nodes.length);
}

export const namesBadDisk = (setup: Setup): boolean => !hasDefaultFaults(setup) && badDiskClasses(setup).length > 0;

export function drawBadDisk(setup: Setup): RunPlan {
  const { options, system, policy, seed, draw } = setup;
  const settings = { ...system.badDisk?.settings, ...options.settings };
  // A first run has the definition's main workload. Its others mostly read the same data in other ways.
  const { workload } = drawSetup({ ...options, openingSeeds: [seed] }, seed);
  const harmed = withFewestNodes(drawSetup({ ...options, settings, workload }, seed), 3);
  const count = draw('disk scenarios').pick(scenarioCounts);
  return { ...drawSiteSearch(harmed, mixOf(policy, 'badDisk'), { count }), badDisk: badDiskClasses(setup) };
}

/** The declared faults of a default campaign, each with the reason that holds if no run has it. */
export function expectedDiskFaults(setup: Setup): readonly SkippedCheck[] {
  const skipped = (name: string, reason: string): SkippedCheck => ({ kind: 'fault', name, isRequired: false, reason });
  const possible = badDiskClasses(setup);
  const impossible = declaredClasses(setup).filter((name) => !possible.includes(name));
  const whyNot = setup.supports.checkLongRuns ? 'it needs three nodes, of which any two serve' : 'it needs a model';
  return [
    ...faultsOfClasses(possible).map((name) => skipped(name, 'not drawn by these seeds')),
    ...impossible.map((name) => skipped(`disk ${name}`, whyNot)),
  ];
}

/** How to give a default campaign the bad disk that it lacks. */
export function untriedDiskFaults(setup: Setup): readonly Unreached[] {
  const { system, supports } = setup;
  // The nodes of a service with `needs` keep their data elsewhere.
  const mayHaveData =
    supports.runPrograms && supports.checkLongRuns && supports.observeService && system.needs === undefined;
  if (!mayHaveData || !hasDefaultFaults(setup) || declaredClasses(setup).length > 0) return [];
  const untried = (advice: string): readonly Unreached[] => [{ kind: 'optional', name: 'one bad disk', advice }];
  if (system.badDisk === undefined)
    return untried(`add "badDisk: { survives: ['errors', 'hangs', 'corruption', 'loss'] }" to the definition`);
  const declared = faultsOfClasses(system.badDisk.survives);
  const forLag = kindsNamed(setup, 'kill', 'partition').map(({ name }) => name);
  return declared.length === 0 ? [] : untried(`run with --faults ${[...declared, ...forLag].join()}`);
}
