import { describe, expect, test } from 'vitest';
import { explain } from '../../../checkers/explanation/explain.ts';
import { checkSequential, type SequentialVerdict } from '../../../checkers/sequential/sequential.ts';
import { columnsOfSessions, figure2, r, w, type Step } from '../causal/cc-build.ts';
import { analysed, judgeSequential, unlimited } from '../causal/cm-trial.ts';
import { rounds } from '../rounds.ts';

const sequential = (lists: readonly (readonly Step[])[], budget = unlimited): SequentialVerdict => {
  const { accesses, causal, found } = analysed(columnsOfSessions(...lists));
  return checkSequential(accesses, causal, found, budget);
};

describe('sequential consistency', () => {
  test.each(['a', 'b', 'c', 'd', 'e'] as const)('figure 2 %s of the paper is not sequentially consistent', (name) => {
    expect(sequential(figure2[name]).valid).toBe(false);
  });

  test('figure 2 d, which all weaker models accept, is refuted by the search, with a cycle as evidence', () => {
    const { causal } = analysed(columnsOfSessions(...figure2.d));
    const verdict = sequential(figure2.d);
    expect(verdict).toMatchObject({ method: 'search', violations: [{ pattern: 'NoTotalOrder' }] });
    const steps = explain(verdict, causal.relations).flatMap((one) => one.steps);
    expect(steps.length).toBeGreaterThan(1);
    steps.forEach(({ arrow }, i) => expect(arrow.to).toBe(steps[(i + 1) % steps.length]?.arrow.from));
  });

  test('the violation of a weaker model is the evidence', () => {
    expect(sequential([[w('x', 1), r('x', null)]])).toMatchObject({
      method: 'weaker-models',
      violations: [{ pattern: 'WriteCOInitRead' }],
    });
  });

  test('allows a read of a value that was overwritten long ago in real time', () => {
    expect(
      sequential([
        [w('x', 1), w('x', 2)],
        [w('y', 1), w('y', 2), w('y', 3), r('x', 1)],
      ]).valid,
    ).toBe(true);
  });

  // Dekker's mutual exclusion: each wrote before it read, so one must see the other.
  const dekker = [
    [w('x', 1), r('y', null)],
    [w('y', 1), r('x', null)],
  ];

  test('is violated by two writers whose readers need opposite orders of one key', () => {
    expect(sequential(dekker).valid).toBe(false);
  });

  test('comes with a witness that has each operation once', () => {
    const { witness } = sequential([[w('x', 1), r('x', 2)], [w('x', 2)]]);
    expect([...(witness ?? [])].sort()).toEqual([0, 1, 2]);
    expect([...(witness ?? [])].indexOf(0)).toBeLessThan([...(witness ?? [])].indexOf(2));
  });

  test('is unknown if time runs out, and names the option to raise', () => {
    expect(sequential(dekker, { ...unlimited, deadline: 0 })).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining('Raise --time-budget') as unknown,
    });
  });

  test('is unknown if memory runs out', () => {
    expect(sequential(dekker, { ...unlimited, bytesMax: 100 })).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining('Raise --memory-budget') as unknown,
    });
  });

  test('is unknown if a value is written twice', () => {
    expect(sequential([[w('x', 1), w('x', 1), r('x', 1)]])).toMatchObject({
      valid: 'unknown',
      ambiguity: { key: 'x' },
    });
  });
});

test('verdicts on random histories match the definition, also with the search alone', { tags: ['long'] }, () => {
  const statistics = judgeSequential(rounds(3000));
  expect(statistics['true']).toBeGreaterThan(rounds(1500));
  expect(statistics['weaker-models']).toBeGreaterThan(rounds(300));
  expect(statistics['search']).toBeGreaterThan(rounds(20));
  expect(statistics['search false']).toBeGreaterThan(rounds(200));
});
