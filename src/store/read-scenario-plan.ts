/** Validates the scenarios of a plan. The run skips names that it does not know. */

import { isAmount, list, number, object, oneOf, optional, texts, type Check, type Fields } from '../core/checks.ts';
import type { Ending, ScenarioPlan } from '../../nemesis/scenarios/plan.ts';

const flag = oneOf([true, false]);
const weights = object(
  {},
  (found) => Object.values(found as Fields).every((one) => isAmount(one, 0, 1e6)) || 'weights from 0 to 1000000',
);

export const scenarioPlanCheck = (moment: Check): Check =>
  object({
    load: oneOf(['steady', 'directed']),
    faults: oneOf(['bundled', 'primitive']),
    triedSites: optional(list('a list of whole numbers', Number.isInteger)),
    essentials: texts,
    first: texts,
    firstConditions: texts,
    firstAreHardest: flag,
    weights,
    weightsWithFunctions: optional(weights),
    weighsCosts: flag,
    hasOptionalSteps: flag,
    extraSteps: weights,
    extraStepOdds: number(1),
    conditions: texts,
    checksReplicas: flag,
    outageMs: moment,
    ending: object({
      mayOverrun: optional(flag),
      triesEachKind: optional(flag),
      limitsRestarts: optional(flag),
      callsMax: optional(number()),
      lastStartMs: optional(moment),
    } satisfies Record<keyof Ending, Check>),
  } satisfies Record<keyof ScenarioPlan, Check>);
