import { expect, test } from 'vitest';
import { levels } from '../../../src/workloads/levels/checker.ts';
import { history, type Line } from '../../checkers/build.ts';

const write = (process: number, level: string, value: number | null, kept = level): Line[] => [
  [process, 'invoke', 'write', [value, level], { key: 'x' }],
  [process, 'ok', 'write', [value, kept], { key: 'x' }],
];
const read = (process: number, level: string, value: number | null, kept = level): Line[] => [
  [process, 'invoke', 'read', level, { key: 'x' }],
  [process, 'ok', 'read', [value, kept], { key: 'x' }],
];
const judged = (...lines: readonly Line[][]) => levels(1000).check(history(...lines.flat()));

test('a stale read is wrong at a quorum, and allowed at ONE', () => {
  const writes = [write(0, 'quorum', 1), write(0, 'all', 2)];
  expect(judged(...writes, read(1, 'one', 1)).valid).toBe(true);
  const stale = judged(...writes, read(1, 'quorum', 1));
  expect(stale.reason).toMatch(/process 1 read x = 1, but process \d had written the newer value 2/);
  expect(stale.findings).toMatchObject([{ operation: 4 }]);
  expect(judged(...writes, read(1, 'adaptive', 1, 'one')).valid).toBe(true);
  expect(judged(...writes, read(1, 'adaptive', 1, 'quorum')).valid).toBe(false);
});

test('a key that was written at ONE need not be linearizable', () => {
  expect(judged(write(0, 'quorum', 1), write(0, 'adaptive', 2, 'one'), read(1, 'all', 1)).valid).toBe(true);
});

test('a deleted value is gone', () => {
  const writes = [write(0, 'quorum', 1), write(0, 'quorum', null)];
  expect(judged(...writes, read(1, 'quorum', null)).valid).toBe(true);
  expect(judged(...writes, read(1, 'quorum', 1)).valid).toBe(false);
});

test('a value that was never written is invalid at any level', () => {
  expect(judged(write(0, 'one', 1), read(1, 'one', 7))).toMatchObject({
    valid: false,
    reason: 'process 1 read 7 under x, which no client had written',
    findings: [{ kind: 'from-nowhere', operation: 2 }],
  });
});

test('with enough time, the checker finds the consistency models of each level', () => {
  const lines = [write(0, 'quorum', 1), write(0, 'quorum', 2), read(1, 'one', 1), read(1, 'quorum', 2)].flat();
  expect(levels(60_000).check(history(...lines)).placed).toEqual([
    { level: 'one', models: ['sequential'] },
    { level: 'quorum', models: ['linearizable'] },
  ]);
});
