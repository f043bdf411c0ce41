/** Decides which kinds of fault a run of `clew test` has. */

import type { FaultKind } from '../../../nemesis/fault.ts';
import { faultsUnder, survivedFaults } from '../../../nemesis/index.ts';
import { whyImpossible } from '../../../nemesis/schedule.ts';
import type { ClusterKind } from '../../cluster/cluster.ts';
import type { Capabilities } from '../../cluster/faults.ts';
import { UsageError } from '../../core/errors.ts';
import type { SystemUnderTest } from './extensions.ts';
import type { Check } from '../../../checkers/checks.ts';
import { declaredFaults } from '../../definitions/server.ts';
import { baseName } from '../../history/nemesis-record.ts';

/** The faults that the options ask for. */
export interface FaultRequest {
  readonly faults: readonly FaultKind[];
  /** `all`: whatever the system survives. `mutant`: what the mutant needs. `user`: named in `--faults`. */
  readonly faultSource: 'all' | 'mutant' | 'user';
}

export interface FaultTarget {
  readonly kind: ClusterKind;
  readonly machines: readonly string[];
  readonly capabilities: Capabilities;
}

/**
 * The faults of one run. `system` has the settings of that run, with which it may survive fewer faults than with its defaults.
 * A fault that the user named is never dropped: if the cluster can't inject it, this throws a UsageError.
 */
export function faultsFor(
  { faults, faultSource }: FaultRequest,
  system: SystemUnderTest['system'],
  cluster: FaultTarget,
): readonly FaultKind[] {
  if (faultSource === 'user') return requireInjectable(faultsUnder(system, faults), cluster);
  const survived = new Set(survivedFaults(system).map(({ name }) => name));
  const isWanted = ({ name, isForCampaigns = false }: FaultKind): boolean => {
    // A test has to measure the effect of each fault, which the faults for campaigns don't always have.
    if (faultSource === 'all') return survived.has(name) && !isForCampaigns;
    // A mutant keeps the faults that it names, unless the settings have chosen a protocol that doesn't survive them.
    return survived.has(name) || !('under' in system);
  };
  return faultsUnder(system, faults.filter(isWanted)).filter((fault) => isInjectable(fault, cluster));
}

export const isInjectable = (fault: FaultKind, { machines, capabilities }: FaultTarget): boolean =>
  fault.shapes(machines, capabilities).length > 0;

/** Returns `faults`. Throws a UsageError with the reason for the first one that the cluster can't inject. */
export function requireInjectable(faults: readonly FaultKind[], cluster: FaultTarget): readonly FaultKind[] {
  const missing = faults.find((fault) => !isInjectable(fault, cluster));
  if (missing === undefined) return faults;
  const why = whyImpossible(missing, cluster.machines, cluster.capabilities);
  throw new UsageError(`the ${cluster.kind} cluster can't do the fault ${missing.name} here: ${why}`);
}

/** The faults that `--faults all` leaves out although the definition has them, each with its reason. */
export function omittedFaults(system: SystemUnderTest['system'], cluster: FaultTarget): readonly Check[] {
  const { machines, capabilities } = cluster;
  const omitted = (name: string, reason: string): Check => ({
    kind: 'fault',
    name,
    isRequired: false,
    status: 'not-checked',
    reason,
  });
  const declared = system.systemKind === 'servers' ? declaredFaults(system) : [];
  const unlisted = declared.filter(
    (name) => !system.survives.map(baseName).includes(name) && system.excludedFaults?.includes(name) !== true,
  );
  // A fault that only lacks nodes, as a partition of one does, is no omission.
  const larger = { ...cluster, machines: [...machines, 'a', 'b'] };
  const unsupported = survivedFaults(system).filter(
    (fault) =>
      system.survives.includes(fault.name) &&
      (fault.name === baseName(fault.name)
        ? !isInjectable(fault, larger) && fault.needs.some((need) => capabilities[need] !== true)
        : !isInjectable(fault, cluster)),
  );
  return [
    ...unlisted.map((name) => omitted(name, 'missing in "survives"; list it there or in "excludedFaults"')),
    ...unsupported.map((fault) => omitted(fault.name, whyImpossible(fault, machines, capabilities))),
  ];
}
