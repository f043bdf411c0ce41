import { expect, test } from 'vitest';
import { stats } from '../../checkers/stats.ts';
import { history } from './build.ts';

test('stats counts client operations by f and outcome, and one that never completed as unknown', () => {
  const lines = history(
    [0, 'invoke', 'read'],
    [0, 'ok', 'read', 1],
    [0, 'invoke', 'write', 1],
    [0, 'fail', 'write', 1],
    [0, 'invoke', 'write', 2],
    [0, 'ok', 'write', 2],
    [1, 'invoke', 'read'],
    [1, 'info', 'read'],
    ['nemesis', 'invoke', 'start-kill'],
    ['nemesis', 'info', 'start-kill'],
    [0, 'invoke', 'read'],
  );
  expect(stats().check(lines)).toEqual({
    valid: true,
    passEvidence: { count: 5, unit: 'operation' },
    count: 5,
    ok: 2,
    fail: 1,
    info: 2,
    byF: { read: { count: 3, ok: 1, fail: 0, info: 2 }, write: { count: 2, ok: 1, fail: 1, info: 0 } },
  });
});

test('stats is unknown if some kind of operation never succeeded', () => {
  const lines = history([0, 'invoke', 'write', 1], [0, 'ok', 'write', 1], [0, 'invoke', 'read'], [0, 'fail', 'read']);
  expect(stats().check(lines)).toMatchObject({ valid: 'unknown', reason: 'no read ever succeeded' });
});

test('stats names every kind of operation that never succeeded', () => {
  const lines = history([0, 'invoke', 'write', 1], [0, 'fail', 'write', 1], [0, 'invoke', 'read']);
  expect(stats().check(lines).reason).toBe('no write and no read ever succeeded');
});

test('stats is unknown if clients did nothing', () => {
  const lines = history(['nemesis', 'invoke', 'heal'], ['nemesis', 'info', 'heal']);
  expect(stats().check(lines)).toMatchObject({ valid: 'unknown', reason: 'there were no operations', count: 0 });
});
