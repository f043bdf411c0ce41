import { expect, test } from 'vitest';
import { compose, runChecker, mergeValid } from '../../checkers/verdict.ts';

test('false beats unknown, unknown beats true, and an empty list is true', () => {
  expect(mergeValid([])).toBe(true);
  expect(mergeValid([true, true])).toBe(true);
  expect(mergeValid([true, 'unknown', true])).toBe('unknown');
  expect(mergeValid(['unknown', false, true])).toBe(false);
});

test('a composed verdict is the worst one, with the reason of the first checker that has it', () => {
  const checkers = {
    stats: { valid: 'unknown', reason: 'no read ever succeeded' },
    linearizable: { valid: false, reason: 'stale read' },
    crashes: { valid: false, reason: 'n1 crashed' },
    exceptions: { valid: true },
  } as const;
  expect(compose(checkers)).toEqual({ valid: false, reason: 'stale read', checkers });
  expect(compose({ exceptions: { valid: true } })).toEqual({ valid: true, checkers: { exceptions: { valid: true } } });
});

test('a checker needs no summary of its own', () => {
  expect(runChecker({ name: 'bare', check: () => ({ valid: true }) }, [])).toEqual({
    valid: true,
    summary: 'It found nothing wrong.',
  });
});
