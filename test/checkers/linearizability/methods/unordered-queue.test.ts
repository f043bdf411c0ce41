import { expect, test } from 'vitest';
import { checkLinearizable } from '../../../../checkers/linearizability/linearizable.ts';
import { unorderedQueue } from '../../../../checkers/models/unordered-queue.ts';
import { history, type Line } from '../../build.ts';
import { rounds } from '../../rounds.ts';
import { agrees, explained } from './container-answer.ts';
import { unordered, unorderedFromInit, unorderedKnown, unorderedLarger, unorderedLong } from './container-trial.ts';
import { judge } from './judge-method.ts';

test.each([
  ['removals known', unorderedKnown, rounds(1200)],
  ['removals of unknown outcome', unordered, rounds(1200)],
  ['not empty at first', unorderedFromInit, rounds(600)],
] as const)('random histories: %s', (name, trial, count) => {
  const { valid, invalid, inapplicable } = judge(trial, count, name);
  expect(Math.min(valid, invalid)).toBeGreaterThan(count / 8);
  expect(inapplicable).toBe(0);
});

test('long histories with many removals of unknown outcome', () => {
  expect(explained(unorderedLong, rounds(60), 'long')).toBe(rounds(60));
});

test('verdicts on larger random histories match the general search', { tags: ['long'] }, () => {
  const { valid, invalid, inapplicable } = agrees(unorderedLarger, rounds(100), 'larger');
  expect(Math.min(valid, invalid)).toBeGreaterThan(rounds(100) / 8);
  expect(inapplicable).toBe(0);
});

test('a second dequeue of one element is explained, although ten timeouts may each have taken any of a hundred', () => {
  const call = (process: number, f: string, value: number): Line[] => [
    [process, 'invoke', f, f === 'enqueue' ? value : null],
    [process, 'ok', f, value],
  ];
  const lines = history(
    ...Array.from({ length: 100 }, (_, i) => call(0, 'enqueue', i)).flat(),
    ...Array.from({ length: 10 }, (_, i): Line => [1 + i, 'invoke', 'dequeue', null]),
    ...call(0, 'dequeue', 7),
    ...call(0, 'dequeue', 7),
  );
  const { method, failures } = checkLinearizable(lines, unorderedQueue, { now: () => 0 });
  expect(method).toBe('unordered-queue-presence');
  expect(failures).toMatchObject([{ invocation: 212, confirmedOn: 'shrunk' }]);
  expect(failures[0]?.shrunk?.operations).toHaveLength(6);
});
