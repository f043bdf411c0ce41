/** Converts `test.json` and the history of a run. */

import type { Fields } from '../../core/checks.ts';
import { isObject } from '../../core/json.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { arrayOf, type AnyHistory } from '../../history/compact-history.ts';
import type { History } from '../../history/operation.ts';
import { knobsOf, measurable } from '../../sim/engine/draw-knobs.ts';
import { currentPlanVersion } from '../plan-version.ts';
import type { RunPlan } from '../plan.ts';
import type { TestRecord } from '../run.ts';
import { migratePlan } from './plan.ts';

/** Up to 0.11.0, the plan claimed version 1 or 2, and one with newer kinds of fault had a field of its own. */
export type StoredTest = Omit<TestRecord, 'plan'> & Partial<Record<'plan' | 'laterPlan' | 'planVersion', unknown>>;

/** `path` names the file in errors. */
export function migrateTest(stored: StoredTest, path: string): TestRecord {
  const { plan: first, laterPlan = first, planVersion, ...test } = stored;
  const found = isObject(laterPlan) ? laterPlan : derivedPlan(test);
  const version = planVersion ?? found['version'];
  // The run of a later release can still be shown. Only a replay has to understand its plan.
  const isLater = Number(version) > currentPlanVersion;
  const plan = isLater ? found : migratePlan({ ...found, version }, { path, name: '"plan"', before: 'plan' });
  return { ...test, plan: plan as unknown as RunPlan };
}

/** 0.1.0 stored no plan with a test. */
function derivedPlan(test: Omit<TestRecord, 'plan'>): Fields {
  const { clew, system, modules, mutant, workload, cluster, nodes, concurrency, seed, settings } = test;
  const { rate, mix = {}, timeLimitS, faults, schedule, faultModules, failFast, consistency } = test;
  const drawn = {
    kind: 'drawn',
    nemesis: 'timed',
    rate,
    mix,
    timeLimitS,
    asked: faults,
    schedule,
    lasting: [],
  } as const;
  return {
    format: 'clew-schedule',
    version: 1,
    clew,
    system,
    mutant,
    workload,
    nodes,
    concurrency,
    seed,
    settings,
    // Records without a world predate the plain world, so theirs was drawn.
    simulator: cluster === 'sim' ? measurable(knobsOf(test.world?.kind ?? 'drawn', seed)) : {},
    progress: null,
    course: { ...drawn, ...(faultModules && { faultModules: Object.values(faultModules) }) },
    ...omitUndefined({ modules, failFast, consistency, cluster: cluster === 'sim' ? undefined : cluster }),
  };
}

/** The earliest runs, which have no fault descriptions, have the called node in completions, not the responding one. Null for other runs. */
export const migrateHistory = ({ descriptions }: TestRecord, history: AnyHistory): History | null =>
  descriptions === undefined
    ? arrayOf(history).map(({ node, ...operation }) =>
        operation.type === 'invoke' && node !== undefined ? { ...operation, node } : operation,
      )
    : null;
