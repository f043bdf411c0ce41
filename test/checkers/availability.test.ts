import { expect, test } from 'vitest';
import { availability } from '../../checkers/availability.ts';
import { history, type Line } from './build.ts';

const at = (ms: number): { time: number } => ({ time: ms * 1e6 });
const heal = (ms: number): Line[] => [
  ['nemesis', 'invoke', 'heal', null, at(ms - 10)],
  ['nemesis', 'info', 'heal', null, at(ms)],
];

const outage: readonly Line[] = [
  [0, 'invoke', 'read', null, at(0)],
  [0, 'ok', 'read', 1, at(100)],
  [0, 'invoke', 'read', null, at(150)],
  [0, 'fail', 'read', null, at(600)],
  [0, 'invoke', 'read', null, at(650)],
  [0, 'ok', 'read', 1, at(1100)],
  [0, 'invoke', 'read', null, at(1150)],
  [0, 'ok', 'read', 1, at(1200)],
];

test('without healing, the longest outage is measured over the whole history', () => {
  expect(availability().check(history(...outage))).toEqual({
    valid: true,
    before: { ms: 1000, startTime: 100e6, endTime: 1100e6, startIndex: 1, endIndex: 5 },
    after: null,
    recoveredAfterMs: null,
  });
});

test('the time before the first ok, and from the last ok over failures to the healing, counts as an outage', () => {
  const late = history(
    [0, 'invoke', 'read', null, at(0)],
    [0, 'ok', 'read', 1, at(700)],
    ...heal(1000),
    [0, 'invoke', 'read', null, at(1010)],
    [0, 'ok', 'read', 1, at(1020)],
  );
  expect(availability().check(late).before).toMatchObject({ ms: 700, startIndex: 0, endIndex: 1 });
  const early = history(
    [0, 'invoke', 'read', null, at(0)],
    [0, 'ok', 'read', 1, at(100)],
    [0, 'invoke', 'read', null, at(110)],
    [0, 'fail', 'read', null, at(200)],
    ...heal(1000),
    [0, 'invoke', 'read', null, at(1010)],
    [0, 'ok', 'read', 1, at(1020)],
  );
  expect(availability().check(early).before).toMatchObject({ ms: 900, startIndex: 1, endIndex: 5 });
});

test('the time in which a fault outlasts the clients is no outage', () => {
  const lines = history(
    ...outage,
    ...heal(30_000),
    [0, 'invoke', 'read', null, at(30_010)],
    [0, 'ok', 'read', 1, at(30_020)],
  );
  expect(availability().check(lines).before).toMatchObject({ ms: 1000 });
});

test('the outage after healing is measured from the completion of the healing', () => {
  const lines = history(
    ...outage,
    ...heal(2000),
    [1, 'invoke', 'read', null, at(2100)],
    [1, 'ok', 'read', 1, at(2300)],
    [1, 'invoke', 'read', null, at(2300)],
    [1, 'ok', 'read', 1, at(2350)],
  );
  expect(availability().check(lines)).toEqual({
    valid: true,
    passEvidence: { count: 1, unit: 'healing' },
    before: { ms: 1000, startTime: 100e6, endTime: 1100e6, startIndex: 1, endIndex: 5 },
    after: { ms: 300, startTime: 2000e6, endTime: 2300e6, startIndex: 9, endIndex: 11 },
    recoveredAfterMs: 300,
  });
});

test('availability is unknown if no operation was ok after healing', () => {
  const lines = history(
    ...outage,
    ...heal(2000),
    [1, 'invoke', 'read', null, at(2100)],
    [1, 'fail', 'read', null, at(5000)],
  );
  expect(availability().check(lines)).toMatchObject({
    valid: 'unknown',
    reason: 'the system never became available again: no operation succeeded after all faults had ended',
    after: { ms: 3000 },
    recoveredAfterMs: null,
  });
});

test('availability is unknown if no operation was invoked after healing', () => {
  expect(availability().check(history(...outage, ...heal(2000)))).toMatchObject({
    valid: 'unknown',
    reason: 'no operation was tried after all faults had ended, so it is unknown whether the system recovered',
  });
});

test('an empty history has no outage', () => {
  expect(availability().check([])).toEqual({ valid: true, before: null, after: null, recoveredAfterMs: null });
});

test('availability is unknown if the system stayed down by itself for most of the time under faults', () => {
  const kill = (f: 'start-kill' | 'stop-kill', ms: number): Line[] => [
    ['nemesis', 'invoke', f, { id: 0 }, at(ms)],
    ['nemesis', 'info', f, { id: 0 }, at(ms)],
  ];
  const lines = history(
    ...outage,
    ...kill('start-kill', 2000),
    ...kill('stop-kill', 4000),
    [1, 'invoke', 'read', null, at(4000)],
    [1, 'fail', 'read', null, at(5000)],
    ...heal(20_000),
    [1, 'invoke', 'read', null, at(20_100)],
    [1, 'ok', 'read', 1, at(20_200)],
  );
  expect(availability().check(lines)).toMatchObject({
    valid: 'unknown',
    reason: expect.stringContaining('most of the run tested nothing') as string,
    advice: expect.stringContaining('--fault-interval') as string,
  });
});
