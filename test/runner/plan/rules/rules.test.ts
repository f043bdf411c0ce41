import { expect, it } from 'vitest';
import { reactions, rulesOf, withRules } from '../../../../src/runner/plan/rules.ts';
import type { RunPlan } from '../../../../src/store/plan.ts';
import { planFrom } from '../../../../src/store/read-plan.ts';
import { classesOf, planOf } from '../../several/plans.ts';

const stored = planOf('500', 'ping@10');
const progress = { fromMs: 0, settleMs: 1, quorum: ['n1'] };
const test = { kind: 'drawn', rate: 1, mix: {}, schedule: [], lasting: [], timeLimitS: 5 } as const;

it.each<readonly [Partial<RunPlan>, keyof typeof reactions, boolean]>([
  [{ version: 1 }, 'stop', false],
  [{ version: 3 }, 'search', false],
  [{ version: 4, failFast: false }, 'continue', true],
  [{ version: 4, progress }, 'search', false],
  [{ version: 1, course: test }, 'continue', true],
  [{ version: 6, course: test, failFast: true }, 'stop', true],
])('a plan without rules has those of its release: %j', (fields, reaction, checksMajority) => {
  const rules = rulesOf({ ...stored, ...fields });
  expect(rules).toMatchObject(reactions[reaction]);
  expect(rules.checks.includes('majority-progress')).toBe(checksMajority);
});

it('an edit of a plan leaves its stated rules as they are', () => {
  const plan = { ...stored, version: 4, progress } as const;
  expect(rulesOf({ ...withRules(plan), progress: null })).toEqual(rulesOf(plan));
});

it('a run has only the optional checks that its rules name', async () => {
  expect(await classesOf(withRules(stored, { checks: ['server-errors'] }))).toEqual(['errors: server error (ping)']);
  expect(await classesOf(withRules(stored, { checks: [] }))).toEqual([]);
});

it.each([{ checks: ['speed'] }, { onCrash: 'ignore' }, { measuresFaults: 1 }])('the rules %j are refused', (wrong) => {
  const plan = { ...stored, version: 7, rules: { ...rulesOf(stored), ...wrong } };
  expect(() => planFrom(plan, 'the plan')).toThrow(`"${Object.keys(wrong).join()}" should be`);
});
