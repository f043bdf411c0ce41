import { expect, it } from 'vitest';
import { cases } from '../../bench/lib/data-cases.ts';
import { linesOf } from '../../bench/lib/data-histories.ts';
import { wholeHistoryOf } from '../../src/history/history-of.ts';
import { readColumnsSync } from '../../src/history/read-columns.ts';
import { dataChecker, type DataKindName } from '../../src/workloads/index.ts';

function read(lines: readonly string[]) {
  const bytes = Buffer.from(lines.join(''));
  return wholeHistoryOf(readColumnsSync(bytes, { run: true, internsValues: false }).columns).history;
}

const linesFor = (name: DataKindName, operations: number) => [...linesOf(cases[name](operations))];

it.each(Object.keys(cases) as DataKindName[])('the history for %s is valid', (name) => {
  expect(dataChecker(name).check(read(linesFor(name, 240)))).toMatchObject({ valid: true });
});

it('a history with more values than the reader caches is read as it was written', () => {
  const lines = linesFor('transfers', 3000);
  expect(read(lines).map((operation) => `${JSON.stringify(operation)}\n`)).toEqual(lines);
});

it('training is judged with more reads than a function can have arguments', { tags: ['long', 'exhaustive'] }, () => {
  expect(dataChecker('training').check(read(linesFor('training', 150_000))).valid).toBe(true);
});
