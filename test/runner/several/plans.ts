/** Hand-written schedules for the service with several bugs. */

import type { FaultRecord } from '../../../nemesis/target/primitive-faults.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { classOf } from '../../../src/store/failures.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import type { RunPlan } from '../../../src/store/plan.ts';
import { planFrom } from '../../../src/store/read-plan.ts';

export const several = `${import.meta.dirname}/several.clew.ts`;

/** Each call is `name@ms`, and has a client of its own. */
export function planOf(bugs: string, calls: string, faults: readonly FaultRecord[] = []): RunPlan {
  const operations = calls.split(' ').map((call, thread) => {
    const [f = '', atMs] = call.split('@');
    return { atMs: Number(atMs), thread, f, key: 'all', value: { n: thread + 1, args: [], user: `user${thread + 1}` } };
  });
  return planFrom(
    {
      format: 'clew-schedule',
      version: 3,
      clew: '',
      system: several,
      mutant: null,
      workload: 'promise',
      nodes: ['n1'],
      concurrency: operations.length,
      seed: 1,
      settings: { bugs },
      simulator: {},
      progress: null,
      course: { kind: 'listed', operations, faults, healMs: [] },
    },
    'the plan',
  );
}

/** Checkers have no time limit, or a busy machine would turn a failure that takes seconds to find into `unknown`. */
export const runOf = async (plan: RunPlan) =>
  simulate(plan, await systemUnderTestOf(plan), { checkBudgetMs: Infinity });
export const classesOf = async (plan: RunPlan) => (await runOf(plan)).failures.map(classOf);
