import { expect, it } from 'vitest';
import { needingEvidence } from '../../checkers/own-checker.ts';
import type { Verdict } from '../../checkers/verdict.ts';

const checked = (verdict: object) => needingEvidence({ name: 'late', check: () => verdict as Verdict }).check([]);

it.each([
  { count: Infinity, unit: 'call' },
  { count: NaN, unit: 'call' },
  { count: -1, unit: 'call' },
  { count: 0.5, unit: 'call' },
  { count: '3', unit: 'call' },
  { count: 3, unit: '' },
  { count: 3 },
  { unit: 'call' },
  5,
])('a pass on the evidence %o is not checked, and shows the right form', (passEvidence) => {
  expect(checked({ valid: true, passEvidence })).toEqual({
    valid: 'unknown',
    isChecked: false,
    reason: expect.stringContaining("{ count: 12, unit: 'call' }") as unknown,
  });
});

it('evidence of null counts as left out, so that the checker is tried on altered results', () => {
  expect(checked({ valid: true, passEvidence: null })).toStrictEqual({ valid: true });
});

it('a pass on one observation stays, and so does a violation without any', () => {
  const pass = { valid: true, passEvidence: { count: 1, unit: 'call' } };
  expect(checked(pass)).toEqual(pass);
  const violation = { valid: false, reason: 'it was late' };
  expect(checked({ ...violation, passEvidence: { count: 0, unit: 'call' } })).toEqual(violation);
});
