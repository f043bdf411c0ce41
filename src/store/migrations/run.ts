/** Converts `test.json`, `results.json` and the history of a run together, since what one lacks may follow from the others. */

import type { Fields } from '../../core/checks.ts';
import { isObject } from '../../core/json.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { arrayOf, type AnyHistory } from '../../history/compact-history.ts';
import { healingOf } from '../../history/nemesis-record.ts';
import type { History } from '../../history/operation.ts';
import { knobsOf, measurable } from '../../sim/engine/draw-knobs.ts';
import { classOf, failureOf } from '../failures.ts';
import { currentPlanVersion } from '../plan-version.ts';
import type { RunPlan } from '../plan.ts';
import type { ResultsRecord, TestRecord } from '../run.ts';
import { migratePlan } from './plan.ts';
import { migrateVerdicts } from './results.ts';

/** Up to 0.11.0, the plan claimed version 1 or 2, and one with newer kinds of fault had a field of its own. */
export type StoredTest = Omit<TestRecord, 'plan'> & Partial<Record<'plan' | 'laterPlan' | 'planVersion', unknown>>;

interface Records<Test> {
  readonly test: Test;
  readonly results: ResultsRecord | null;
}

/** `path` names `test.json` in errors. */
export function migrateRun(stored: Records<StoredTest>, history: AnyHistory, path: string): Records<TestRecord> {
  const { plan: first, laterPlan = first, planVersion, ...rest } = stored.test;
  const results = stored.results && migrateVerdicts(stored.results, rest.clew);
  const found = isObject(laterPlan) ? laterPlan : derivedPlan(rest, results, history);
  const version = planVersion ?? found['version'];
  // The run of a later release can still be shown. Only a replay has to understand its plan.
  const isLater = Number(version) > currentPlanVersion;
  const plan = isLater ? found : migratePlan({ ...found, version }, { path, name: '"plan"', before: 'plan' });
  const test = { ...rest, plan: plan as unknown as RunPlan };
  return { test, results: results && withEnd(results, test.plan, history) };
}

/** 0.1.0 stored no plan with a test. */
function derivedPlan(test: Omit<TestRecord, 'plan'>, results: ResultsRecord | null, history: AnyHistory): Fields {
  const { clew, system, modules, mutant, workload, cluster, nodes, concurrency, seed, settings } = test;
  const { rate, mix = {}, timeLimitS, faults, schedule, faultModules, failFast, consistency } = test;
  const [failure] = Object.entries(results?.checkers ?? {})
    .filter(([, { valid }]) => valid === false)
    .map((each) => failureOf(...each));
  const last = results?.checkers['interrupted'] && arrayOf(history).findLast(({ type }) => type === 'invoke');
  const drawn = { kind: 'drawn', rate, mix, timeLimitS, asked: faults, schedule, lasting: [] } as const;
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
    course: {
      ...drawn,
      ...omitUndefined({
        lastCallMs: last && last.time / 1e6,
        faultModules: faultModules && Object.values(faultModules),
      }),
    },
    ...omitUndefined({ modules, failFast, consistency, cluster: cluster === 'sim' ? undefined : cluster }),
    ...omitUndefined({ found: failure && { failure: classOf(failure), reason: failure.reason } }),
  };
}

/** Up to 0.8.0, results did not say how a run had ended. An invalid one may have ended at its violation. */
function withEnd(results: ResultsRecord, { rules }: RunPlan, history: AnyHistory): ResultsRecord {
  const { end, checkers, valid } = results;
  if (end !== undefined || 'run' in checkers || results.rechecked !== undefined) return results;
  const wentOn = valid !== false || (rules.onViolation === 'continue' && healingOf(history) !== undefined);
  const isComplete = wentOn && !('interrupted' in checkers);
  return { ...results, end: { historyLength: history.length, isComplete, stoppedNodes: [] } };
}

/** The earliest runs, which have no fault descriptions, have the called node in completions, not the responding one. Null for other runs. */
export const migrateHistory = ({ descriptions }: TestRecord, history: AnyHistory): History | null =>
  descriptions === undefined
    ? arrayOf(history).map(({ node, ...operation }) =>
        operation.type === 'invoke' && node !== undefined ? { ...operation, node } : operation,
      )
    : null;
