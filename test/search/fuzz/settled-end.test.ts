/**
 * A minimal schedule is a counterexample only if a correct system passes it. Removing the final reads would break that.
 */

// @module-tag long

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { shrinkListed } from '../../../src/search/fuzz/shrink/shrink-listed.ts';
import { DoesNotFail } from '../../../src/search/shrink/shrinker.ts';
import { simulate } from '../../../src/search/fuzz/execute/simulate.ts';
import { systemUnderTestOf } from '../../../src/runner/resolve/extensions.ts';
import { checkOf, classOf, kindOfClass } from '../../../src/store/failures.ts';
import type { ListedSchedule, RunPlan } from '../../../src/store/plan.ts';
import { planFrom } from '../../../src/store/read-plan.ts';
import { serviceWorkload } from '../../../src/workloads/service/workload.ts';

const failure = 'statements: each order was packed';
const call = (atMs: number, f: string, args: readonly number[], more: object = {}) => ({
  atMs,
  thread: 0,
  f,
  key: 'shop0',
  value: { n: atMs, user: 'user1', args, ...more },
});
const planOf = (operations: ListedSchedule['operations'], faults: ListedSchedule['faults'] = []): RunPlan =>
  planFrom(
    {
      format: 'clew-schedule',
      version: 1,
      clew: '0.3.0',
      mutant: null,
      workload: 'promise',
      progress: null,
      system: fileURLToPath(new URL('../../../examples/services/orders.clew.ts', import.meta.url)),
      nodes: ['n1'],
      needs: ['redis'],
      concurrency: 1,
      seed: 1,
      settings: {},
      simulator: { network: { latencyUs: [10_000] } },
      course: { kind: 'listed', operations, faults, healMs: [] },
    },
    'the plan',
  );
const classesOf = async (plan: RunPlan) => (await simulate(plan, await systemUnderTestOf(plan))).failures.map(classOf);
async function shrunk(plan: RunPlan) {
  const underTest = await systemUnderTestOf(plan);
  return shrinkListed(await simulate(plan, underTest), underTest, failure, {
    budgetMs: 500,
    onProgress: () => undefined,
  });
}

it('two orders and one read are not a counterexample', async () => {
  const plan = planOf([call(100, 'order', [1]), call(500, 'order', [2]), call(900, 'pack', [], { round: 1 })]);
  expect(await classesOf(plan)).toEqual([failure]);
  await expect(shrunk(plan)).rejects.toThrow(DoesNotFail);
});

it('the minimal schedule keeps its fault, and the fixed service passes it', async () => {
  // The node dies between its two commands to Redis, and the order comes again.
  const calls = [call(100, 'order', [1]), call(500, 'order', [2]), call(7000, 'order', [2])];
  const fault = { kind: 'kill', node: 'n1', atMs: 515, untilMs: 1000 } as const;
  const { plan } = await shrunk(planOf([...calls, call(9000, 'pack', [], { round: 1 })], [fault]));
  expect(plan).toMatchObject({ course: { settles: true, faults: [{ kind: 'kill' }] } });
  const saved = planFrom(JSON.parse(JSON.stringify(plan)), 'schedule.json');
  expect(await classesOf(saved)).toEqual([failure]);
  expect(await classesOf({ ...saved, settings: { fixed: true } })).toEqual([]);
});

it('only failures that depend on the final reads need a settled end', () => {
  const promises = { operations: {}, promise: Object as never, always: { sane: {} }, inTheEnd: { done: () => true } };
  const needs = (more: object): readonly boolean[] =>
    ['statements: done', 'statements: sane', 'promise', 'crashes'].map(
      (one) =>
        (serviceWorkload({ ...promises, ...more }).settledFor?.(checkOf(one), kindOfClass(one)) ?? null) !== null,
    );
  expect(needs({})).toEqual([true, false, false, false]);
  expect(needs({ holds: 'in the end' })).toEqual([true, false, true, false]);
});
