import { expect, it } from 'vitest';
import type { FaultRecord } from '../../nemesis/target/troubles.ts';
import { isFirstPlan, planFields } from '../../src/store/first-plan.ts';
import { planOfTest, type TestRecord } from '../../src/store/run.ts';
import type { RunPlan } from '../../src/store/plan.ts';

const planWith = (course: Partial<RunPlan['course']>): RunPlan =>
  ({ version: 1, course: { kind: 'listed', operations: [], faults: [], healMs: [], ...course } }) as never;
const during = { atMs: 1, untilMs: 2, node: 'n1' };
const fault = (trouble: object): RunPlan => planWith({ faults: [{ ...during, ...trouble } as FaultRecord] });

it('isFirstPlan recognises the plans that programs for Clew 0.1.0 understand', () => {
  expect(isFirstPlan(fault({ kind: 'kill' }))).toBe(true);
  expect(isFirstPlan(fault({ kind: 'disk', trouble: { kind: 'stall' } }))).toBe(true);
  expect(isFirstPlan(fault({ kind: 'power' }))).toBe(false);
  expect(isFirstPlan(fault({ kind: 'disk', trouble: { kind: 'full' } }))).toBe(false);
  expect(isFirstPlan(planWith({ kind: 'drawn', lasting: [{ kind: 'power', node: 'n1' }] }))).toBe(false);
  expect(isFirstPlan(planWith({ kind: 'steps', steps: [] }))).toBe(false);
});

it.each(['kill', 'power'])(
  'test.json has a version 3 plan with %s as released programs know it, and keeps its version',
  (kind) => {
    const plan = { ...fault({ kind }), version: 3 } as const;
    const fields = planFields(plan);
    expect((fields.plan ?? fields.laterPlan)?.version).toBe(1);
    expect(planOfTest(fields as TestRecord)).toEqual(plan);
  },
);
