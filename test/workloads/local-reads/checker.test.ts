import { expect, test } from 'vitest';
import { syncedReads } from '../../../src/workloads/local-reads/checker.ts';
import { history, type Line } from '../../checkers/build.ts';

const write = (process: number, value: number): Line[] => [
  [process, 'invoke', 'write', value, { key: 'x' }],
  [process, 'ok', 'write', value, { key: 'x' }],
];
const read = (process: number, level: string, value: number | null): Line[] => [
  [process, 'invoke', 'read', level, { key: 'x' }],
  [process, 'ok', 'read', value, { key: 'x' }],
];
const judged = (...lines: readonly Line[][]) => syncedReads(1000).check(history(...lines.flat()));

test('a stale read is allowed, unless a sync came before it', () => {
  const writes = [write(0, 1), write(0, 2)];
  expect(judged(...writes, read(1, 'local', 1), read(1, 'sync', 2)).valid).toBe(true);
  expect(judged(...writes, read(1, 'sync', 1)).reason).toMatch(
    /read x = 1, but process \d had written the newer value 2/,
  );
});
