/** Selects the checkers and the consistency model for a run, in addition to the checkers of every run. */

import { withDistinctNames } from '../../../checkers/names.ts';
import { modelFor, type SpectrumModel, spectrumModelNamed, spectrumNames } from '../../../checkers/spectrum/lattice.ts';
import type { Checker, LesserPromise } from '../../../checkers/verdict.ts';
import type { SystemFace } from '../../definitions/protocol.ts';
import { isServerSystem } from '../../definitions/server.ts';
import { withDefaultSettings } from '../../definitions/settings.ts';
import type { TestRunner } from '../../cluster/cluster.ts';
import { unknownName, UsageError } from '../../core/errors.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import type { RunPlan } from '../../store/plan.ts';
import { settingsWatcher } from '../../core/inputs/setting-reads.ts';
import { isUndeclared } from '../../workloads/declared.ts';
import { withExpectedCompletions } from '../../workloads/earlier-results.ts';
import { ownPartsOf } from './own-parts.ts';
import type { Workload } from '../../workloads/workload.ts';

export interface Requirements {
  /** The workload's checkers that the system must pass. */
  readonly checkers: readonly Checker[];
  /** The consistency model that must hold in addition; null if there is none. */
  readonly atLeast: SpectrumModel | null;
  /** The other models that must hold, if the system names several. */
  readonly alsoPromised: readonly SpectrumModel[];
  readonly isPlaced: boolean;
  /** The guaranteed or requested model is weaker than linearizability. */
  readonly isWeakerModel: boolean;
  /** All server nodes must eventually agree. */
  readonly isConvergence: boolean;
  /** The time within which servers converge, if they declare it, and whether there is only one node. */
  readonly settling: { readonly settlesWithinS?: number; readonly isSingleNode?: boolean };
  /** How long each checker may take. */
  readonly budgetMs: number;
}

/**
 * Servers, and protocols that declare a consistency model, must satisfy that model or the one requested instead. Other
 * protocols must also pass all checkers of the workload. Throws a UsageError for an unknown model.
 */
export function requirementsOf(
  { consistency, settings, nodes }: Pick<RunPlan, 'consistency' | 'settings'> & Partial<Pick<RunPlan, 'nodes'>>,
  { system, workload }: { readonly system: SystemFace; readonly workload: Workload },
  budgetMs: number,
  tests?: TestRunner,
): Requirements {
  const models = requiredModels({ settings, ...omitUndefined({ consistency }) }, system, workload);
  const [atLeast = null, ...alsoPromised] = models;
  const isServer = isServerSystem(system);
  const isOwn = isServer || (system.consistency ?? workload.defaultConsistency) !== undefined;
  const isWeakerModel = isOwn && atLeast !== null && !models.some(isLinearizable);
  const ofWorkload = workload.checkers(budgetMs, tests, settingsFor(system, settings));
  const all = [
    ...(isServer && isUndeclared(workload)
      ? ofWorkload.map((checker) => withExpectedCompletions(checker, workload.completions))
      : ofWorkload),
    ...(ownPartsOf(system).ownCheckers ?? []),
  ];
  const checkers = withDistinctNames(isWeakerModel ? checkersOfLess(all, { mayLose: system.mayLose ?? false }) : all);
  const isConvergence = isServer && models.includes('convergence');
  const settling = isServer
    ? omitUndefined({ settlesWithinS: system.settlesWithinS, isSingleNode: nodes?.length === 1 })
    : {};
  const isPlaced = consistency !== undefined || atLeast !== null;
  return { checkers, atLeast, alsoPromised, isPlaced, isWeakerModel, isConvergence, settling, budgetMs };
}

/** The settings as a workload gets them. */
export const settingsFor = (system: SystemFace, settings: RunPlan['settings']): RunPlan['settings'] =>
  settingsWatcher(system.name)(withDefaultSettings(system, settings));

/** The checkers that apply to a system that guarantees less than linearizability. */
export const checkersOfLess = (all: readonly Checker[], promise: LesserPromise): readonly Checker[] =>
  all.flatMap((checker) => checker.ofLess?.(promise) ?? (checker.holdsIf === undefined ? checker : []));

export function modelNamed(name: string): SpectrumModel {
  const model = spectrumModelNamed(name);
  if (model === null) throw unknownName('model of consistency', name, spectrumNames);
  return model;
}

const isLinearizable = (model: SpectrumModel): boolean => modelFor(model, 'operations') === 'linearizable';

/** The model that the plan requests, or else those that the system guarantees. */
export function requiredModels(
  { consistency, settings }: Pick<RunPlan, 'consistency' | 'settings'>,
  system: SystemFace,
  workload: Workload,
): readonly SpectrumModel[] {
  const requested = consistency?.atLeast ?? null;
  return requested === null ? promisedBy(system, workload, settings) : [modelNamed(requested)];
}

/** The models that the system guarantees. Empty if that is linearizability, and the workload's own checkers cover it. */
export function promisedBy(
  system: SystemFace,
  workload: Workload,
  settings: RunPlan['settings'] = {},
): readonly SpectrumModel[] {
  if (workload.ignoresConsistency === true) return [];
  const { consistency = workload.defaultConsistency ?? 'linearizable' } = system;
  const names =
    typeof consistency === 'function' ? consistency(workload.name, withDefaultSettings(system, settings)) : consistency;
  const models = [...new Set([names].flat().map(modelNamed))];
  if (models.length === 0) throw new UsageError(`"consistency" of ${system.name} is an empty list: name a model`);
  return workload.defaultConsistency === undefined && models.every(isLinearizable) ? [] : models;
}
