/** Validates the scenarios of a plan. The run skips names that it does not know. */

import { list, number, object, oneOf, optional, texts, type Check } from '../core/checks.ts';
import type { Ending, ScenarioPlan } from '../../nemesis/scenarios/plan.ts';

const flag = oneOf([true, false]);

export const scenarioPlanCheck = (moment: Check): Check =>
  object({
    load: oneOf(['steady', 'directed']),
    faults: oneOf(['bundled', 'primitive']),
    triedSites: optional(list('a list of whole numbers', Number.isInteger)),
    emptyPairs: optional(texts),
    essentials: texts,
    first: texts,
    firstConditions: texts,
    firstAreHardest: flag,
    fillsTable: optional(flag),
    random: texts,
    last: optional(texts),
    hasVersionPhases: optional(flag),
    firstFaultMs: optional(moment),
    hasOptionalSteps: flag,
    extraSteps: texts,
    extraStepOdds: number(1),
    conditions: texts,
    checksReplicas: flag,
    outageMs: moment,
    ending: object({
      mayOverrun: optional(flag),
      triesEachKind: optional(flag),
      completesSkew: optional(flag),
      limitsRestarts: optional(flag),
      callsMax: optional(number()),
      lastStartMs: optional(moment),
    } satisfies Record<keyof Ending, Check>),
  } satisfies Record<keyof ScenarioPlan, Check>);
