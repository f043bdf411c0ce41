import { expect, it } from 'vitest';
import { planFrom } from '../../../../src/store/read-plan.ts';
import { planOf } from '../../several/plans.ts';

const stored = planOf('500', 'ping@10');

it.each([{ checks: ['speed'] }, { onCrash: 'ignore' }, { measuresFaults: 1 }])('the rules %j are refused', (wrong) => {
  const plan = { ...stored, rules: { ...stored.rules, ...wrong } };
  expect(() => planFrom(plan, 'the plan')).toThrow(`"${Object.keys(wrong).join()}" should be`);
});
