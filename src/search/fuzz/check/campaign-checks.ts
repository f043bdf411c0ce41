/** The faults and workloads that a campaign has to account for, and its warnings about checks that did not run. */

import { checkId, neverChecked, type SkippedCheck } from '../../../../checkers/checks.ts';
import type { FaultKind } from '../../../../nemesis/fault.ts';
import { whyImpossible } from '../../../../nemesis/schedule.ts';
import { faultsOfClasses } from '../../../definitions/bad-disk.ts';
import { baseName } from '../../../history/nemesis-record.ts';
import { omittedFaults } from '../../../runner/resolve/fault-selection.ts';
import { simulatedCapabilities } from '../../../sim/capabilities.ts';
import type { RequestedCampaign, Unreached } from '../../../store/campaign.ts';
import type { SeedResult } from '../../../store/seed-results.ts';
import type { OnProgress } from '../campaign-api.ts';
import { drawSetup, withMostNodes, type Setup } from '../plan/draw-setup.ts';
import { swarmOptionsOf } from '../plan/strategy.ts';
import { expectedWorkloads } from '../../../runner/resolve/workload-checks.ts';
import { badDiskClasses, expectedDiskFaults, untriedDiskFaults } from '../plan/draw-bad-disk.ts';
import { unusedDeclarations } from '../../../runner/resolve/declarations.ts';

const namesFaults = ({ faults, hasAllFaults }: RequestedCampaign): boolean => faults !== null && hasAllFaults !== true;

/** Null if further seeds may draw the fault. */
function whyNeverDrawn(fault: FaultKind, setup: Setup): string | null {
  if (baseName(fault.name) === 'damage') {
    return faultsOfClasses(badDiskClasses(setup)).includes('damage')
      ? null
      : 'a campaign has only the damage that "badDisk" declares and that its nodes allow; see docs/guides/disks.md';
  }
  const { system, machines, shapesOf } = withMostNodes(setup);
  return shapesOf(fault).length > 0 ? null : whyImpossible(fault, machines, simulatedCapabilities(system));
}

/** Each with the reason that holds if no run mentions it. */
export async function expectedChecks(campaign: RequestedCampaign): Promise<readonly SkippedCheck[]> {
  const setup = drawSetup(await swarmOptionsOf(campaign), campaign.firstSeed);
  const { system, machines, kinds, allowedKinds } = setup;
  const isRequired = namesFaults(campaign);
  const requested = isRequired ? allowedKinds : kinds.filter(({ name }) => system.survives.includes(name));
  const target = { kind: 'sim', machines, capabilities: simulatedCapabilities(system) } as const;
  return [
    ...requested.map((fault): SkippedCheck => ({
      kind: 'fault',
      name: fault.name,
      isRequired,
      reason:
        (isRequired ? whyNeverDrawn(fault, setup) : null) ??
        'not drawn by these seeds; run more of them, or name fewer kinds in --faults',
    })),
    ...(isRequired ? [] : [...neverChecked(omittedFaults(system, target)), ...expectedDiskFaults(setup)]),
    ...neverChecked(unusedDeclarations({ system, command: 'fuzz', cluster: 'sim', hasDefaultFaults: !isRequired })),
    ...(campaign.workload === null ? expectedWorkloads(system) : []),
  ];
}

export const optionalFaults = async (requested: RequestedCampaign): Promise<readonly Unreached[]> =>
  untriedDiskFaults(drawSetup(await swarmOptionsOf(requested), requested.firstSeed));

/** Reports each warning, and each check that did not run, with the first run that has it. */
export function firstWarnings(requested: RequestedCampaign, onProgress: OnProgress): (result: SeedResult) => void {
  const seen = new Set<string>();
  return ({ seed, failures, warnings = {}, checks }) => {
    const warn = (id: string, text: string): void => {
      if (!seen.has(id)) onProgress({ kind: 'warning', seed, text });
      seen.add(id);
    };
    for (const [checker, text] of Object.entries(warnings)) warn(checker, text);
    // A failure ends its run before the later checks.
    if (failures.length > 0) return;
    for (const check of checks?.notChecked ?? []) {
      // Most runs lack some of the default faults, test commands and optional assertions, and a short one uses few operations.
      const isRoutine =
        check.kind === 'fault'
          ? !namesFaults(requested)
          : ['assertion', 'command', 'operation', 'method', 'callback', 'disk'].includes(check.kind) &&
            !check.isRequired;
      if (!isRoutine)
        warn(checkId(check), `the ${check.kind} "${check.name}" was not checked in this run: ${check.reason}`);
    }
  };
}
