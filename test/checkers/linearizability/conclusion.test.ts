import { describe, expect, test } from 'vitest';
import type { PartsReport, ReportedFailure } from '../../../checkers/linearizability/check-parts.ts';
import { conclusion, objected } from '../../../checkers/linearizability/conclusion.ts';
import { linearizableSummary } from '../../../checkers/linearizability/conclusion.ts';
import type { Failure, Undecided } from '../../../checkers/linearizability/verdict.ts';

const nothing: PartsReport = {
  parts: 0,
  methods: {},
  valid: 0,
  skipped: 0,
  failures: [],
  undecided: [],
  confirmed: 0,
  refuted: [],
  left: [],
};
const concluded = (...reports: readonly Partial<PartsReport>[]) =>
  conclusion(
    'register',
    7,
    reports.map((report) => ({ ...nothing, ...report })),
  );

/** A failure at `completion`, told in brief and in detail. */
const failed = (completion: number): ReportedFailure => {
  const told = (explanation: string) =>
    ({
      completion,
      explanation,
      prefix: { smallest: true },
      states: [],
      paths: [],
      shrunk: null,
    }) as unknown as Failure;
  return { brief: told(`brief ${completion}`), detailed: told(`detailed ${completion}`) };
};
const open = (key: string | null, more: Partial<Undecided> = {}): Undecided => ({
  key,
  reason: 'it took too long',
  reached: 3,
  explained: 2,
  completions: 4,
  raise: '--time-budget',
  ...more,
});

test('a history is linearizable if all parts are decided and none fails', () => {
  expect(concluded()).toEqual({
    valid: true,
    confirmed: true,
    model: 'register',
    method: 'wing-gong-lowe',
    methods: {},
    operations: 7,
    parts: { valid: 0, invalid: 0, unknown: 0 },
    failures: [],
    findings: [],
    undecided: [],
  });
});

test('the reports of different parts are summed, with the most used method first', () => {
  const verdict = concluded(
    { valid: 2, methods: { b: 1, c: 1, a: 1 }, confirmed: 2 },
    { valid: 3, methods: { c: 2, b: 1 }, confirmed: 3 },
  );
  expect(verdict).toMatchObject({ valid: true, parts: { valid: 5, invalid: 0, unknown: 0 }, method: 'c, b, a' });
  expect(Object.entries(verdict.methods)).toEqual([
    ['c', 3],
    ['b', 2],
    ['a', 1],
  ]);
  expect(verdict.witnesses).toEqual({ confirmed: 5, refuted: [] });
  expect(verdict.parts).not.toHaveProperty('skipped');
  expect(Object.keys(concluded({ methods: { z: 1 } }, { methods: { y: 1 } }).methods)).toEqual(['y', 'z']);
});

describe('failures', () => {
  test('are in history order, and the reason gives the first and counts the rest', () => {
    const verdict = concluded({ failures: [failed(9)] }, { failures: [failed(2), failed(5)], undecided: [open('k')] });
    expect(verdict.valid).toBe(false);
    expect(verdict.reason).toBe('not linearizable: detailed 2 (and 2 more keys fail)');
    expect(verdict.failures.map(({ completion }) => completion)).toEqual([2, 5, 9]);
    expect(verdict.parts).toEqual({ valid: 0, invalid: 3, unknown: 1 });
    expect(concluded({ failures: [failed(1), failed(2)] }).reason).toBe(
      'not linearizable: detailed 1 (and 1 more key fails)',
    );
    expect(concluded({ failures: [failed(1)] }).reason).toBe('not linearizable: detailed 1');
  });

  test('are detailed up to the tenth, if details exist', () => {
    const twelve = Array.from({ length: 12 }, (_, i) => failed(i));
    const told = concluded({ failures: twelve.with(3, { ...failed(3), detailed: null }) }).failures;
    expect(told.map(({ explanation }) => explanation)).toEqual(
      twelve.map((_, i) => `${i < 10 && i !== 3 ? 'detailed' : 'brief'} ${i}`),
    );
  });
});

test('a refuted witness makes the verdict unknown, unless a failure is confirmed', () => {
  const verdict = concluded({ refuted: ['some method, key k: wrong'] }, { refuted: ['a method: wrong'], confirmed: 1 });
  expect(verdict.valid).toBe('unknown');
  expect(verdict.reason).toBe('an answer failed its confirmation, which is a bug in Clew: a method: wrong');
  expect(verdict.witnesses).toEqual({ confirmed: 1, refuted: ['a method: wrong', 'some method, key k: wrong'] });
  expect(concluded({ refuted: ['wrong'], failures: [failed(1)] })).toMatchObject({ valid: 'unknown', findings: [] });
  const confirmed = { brief: { ...failed(1).brief, confirmedOn: 'history' }, detailed: null } as const;
  expect(concluded({ refuted: ['wrong'], failures: [confirmed] })).toMatchObject({ valid: false, confirmed: true });
  expect(concluded({ refuted: ['wrong'], undecided: [open('k')] }).reason).toMatch(
    /^an answer failed its confirmation/,
  );
});

test('an undecided part is named by its key, with the option to raise', () => {
  const reason = (...undecided: readonly Undecided[]) => concluded({ undecided }).reason;
  expect(reason(open(null))).toBe('linearizability is not decided: it took too long; try a larger --time-budget');
  expect(reason(open('k', { raise: '--memory-budget', reason: 'it was too much' }))).toBe(
    'linearizability is not decided for key k: it was too much; try a larger --memory-budget',
  );
  expect(reason(open('k'), open('b'), open('m'))).toBe(
    'linearizability is not decided for key b (and for 2 more): it took too long; try a larger --time-budget',
  );
  const verdict = concluded({ undecided: [open('k')], valid: 4 }, { undecided: [open('b')], skipped: 3 });
  expect(verdict.valid).toBe('unknown');
  expect(verdict.undecided.map(({ key }) => key)).toEqual(['b', 'k']);
  expect(verdict.parts).toEqual({ valid: 4, invalid: 0, unknown: 2, skipped: 3 });
});

test('a cancelled check is unknown', () => {
  expect(concluded({ skipped: 2, valid: 1 }, { skipped: 1 })).toMatchObject({
    valid: 'unknown',
    reason: 'the check was cancelled with 3 parts unchecked',
    parts: { valid: 1, invalid: 0, unknown: 0, skipped: 3 },
  });
});

test('a history that the model does not know is undecided, with the reason', () => {
  expect(objected('register', { kind: 'objection', objection: 'a register knows no "pop"' })).toEqual({
    valid: 'unknown',
    reason: 'a register knows no "pop"',
    model: 'register',
    method: 'wing-gong-lowe',
    methods: {},
    operations: 0,
    parts: { valid: 0, invalid: 0, unknown: 0 },
    failures: [],
    findings: [],
    undecided: [],
  });
});

test('the summary of a linearizable history counts its keys, if it has any', () => {
  expect(linearizableSummary(concluded({ parts: 2, valid: 2 }))).toBe(
    '7 operations over 2 keys have a valid linearization.',
  );
  expect(linearizableSummary(concluded({}))).toBe('7 operations have a valid linearization.');
});
