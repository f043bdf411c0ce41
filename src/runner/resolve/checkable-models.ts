/** Refuses a consistency model that no history of the workload could decide, before a run spends its time. */

import { collectionModels } from '../../../checkers/sessions/collections/check.ts';
import { boundedLevels } from '../../../checkers/spectrum/bounded-levels.ts';
import { lattice, modelFor, transactionLattice, type SpectrumModel } from '../../../checkers/spectrum/lattice.ts';
import type { SystemFace } from '../../definitions/protocol.ts';
import { UsageError } from '../../core/errors.ts';
import type { RunPlan } from '../../store/plan.ts';
import type { Workload } from '../../workloads/workload.ts';
import { requiredModels, promisedBy } from './requirements.ts';

/** These need no knowledge of the data type, or are left to the workload's own checkers. */
const general: readonly SpectrumModel[] = ['linearizable', 'convergence', 'strong-eventual'];

const models: Readonly<Record<NonNullable<Workload['operatesOn']>, readonly SpectrumModel[]>> = {
  registers: lattice.map(({ model }) => model),
  collections: [...general, ...collectionModels],
  queues: [...general, 'sequential'],
  transactions: [...transactionLattice, ...boundedLevels].map(({ model }) => model),
  other: general,
};

/** Throws a UsageError. A workload that does not say what its data is gets any model. */
export function checkModels(
  plan: Pick<RunPlan, 'consistency' | 'settings'>,
  system: SystemFace,
  workload: Workload,
): void {
  const { name, operatesOn: data } = workload;
  if (data === undefined) return;
  // A linearizable history decides every weaker model, so `--consistency` may ask such a system for any.
  if (['collections', 'queues'].includes(data) && promisedBy(system, workload, plan.settings).length === 0) return;
  const of = data === 'transactions' ? data : 'operations';
  // A workload with a default model has no checker of its own for linearizability.
  const known = models[data].filter(
    (one) => one !== 'linearizable' || data !== 'other' || workload.defaultConsistency === undefined,
  );
  const model = requiredModels(plan, system, workload).find((one) => !known.includes(modelFor(one, of)));
  if (model === undefined) return;
  throw new UsageError(
    `Clew can't check ${model} for the workload ${name}: choose another workload, or one of ${known.join(', ')}. ` +
      `In a definition, "consistency" may be a function of the workload`,
  );
}
