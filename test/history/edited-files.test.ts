/** Files from which a user has filtered lines, or in which each process counts its own. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readColumns, readColumnsSync } from '../../src/history/read-columns.ts';
import { readCompactHistory } from '../../src/history/read-compact.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { jsonLines } from './write-calls.ts';

/** Two writes by two processes. */
const textOf = (indices: readonly number[], times: readonly number[] = []): string =>
  jsonLines(
    indices.map((index, i) => ({
      index,
      process: i >> 1,
      type: i % 2 === 0 ? 'invoke' : 'ok',
      f: 'write',
      value: 1,
      time: times[i],
    })),
  );
const read = (text: string) => readColumnsSync(Buffer.from(text), { name: 'h' });

it('a filtered file is read, with a doubt that names the first gap', () => {
  expect(read(textOf([0, 1, 2, 3])).doubts).toEqual([]);
  expect(read(textOf([1, 2, 3, 4])).doubts).toEqual([]);
  expect(read(textOf([0, 1, 4, 7]))).toMatchObject({
    columns: { count: 2 },
    doubts: [expect.stringContaining('index 2 should come before h:3')],
  });
});

const folder = temporaryFolder('gap');

it('a stored run with a gap is refused', async () => {
  const path = join(folder, 'history.jsonl');
  writeFileSync(join(folder, 'test.json'), '{}');
  writeFileSync(path, textOf([0, 1, 4, 5], [0, 1, 2, 3]));
  await expect(readColumns(path)).rejects.toThrow('expected index 2, found 4');
  expect(() => readCompactHistory(path)).toThrow('expected index 2, found 4');
});

it('indices that count for each process leave the order to the times, or else to the lines', () => {
  expect([...read(textOf([1, 2, 1, 2], [5, 6, 1, 2])).columns.process]).toEqual([1, 0]);
  expect(read(textOf([1, 2, 1, 2])).doubts).toEqual([expect.stringContaining('count for each process')]);
});

it.each([
  [[0, 3, 1, 2], 'expected an index of at least 4, found 1'],
  [[0, 1, 0, 2], 'expected index 1, as each process counts its own lines, found 2'],
])('the indices %j are refused', (indices, message) => {
  expect(() => read(textOf(indices))).toThrow(message);
});
