import { expect, it } from 'vitest';
import { exercisedLines, exercisedSection } from '../../reports/campaign/exercised.ts';
import type { Operation } from '../../src/history/operation.ts';
import { callCountsOf, sumOfCalls } from '../../src/store/exercised.ts';

type Line = readonly [Operation['process'], Operation['type'], f: string, key?: string, value?: Operation['value']];

const lines: readonly Line[] = [
  [0, 'invoke', 'book', 'a'],
  [1, 'invoke', 'book', 'b'],
  [2, 'invoke', 'cancel', 'a'],
  [2, 'ok', 'cancel', 'a', { refused: 404 }],
  [1, 'ok', 'book', 'b'],
  ['nemesis', 'invoke', 'start-kill'],
  ['nemesis', 'info', 'start-kill'],
  [0, 'info', 'book', 'a'],
  ['nemesis', 'invoke', 'stop-kill'],
  ['nemesis', 'info', 'stop-kill'],
  [1, 'invoke', 'book', 'a'],
  [2, 'invoke', 'cancel', 'a', { isOpen: true }],
  [2, 'fail', 'cancel', 'a'],
  [1, 'ok', 'book', 'a'],
];
const counts = callCountsOf(
  lines.map(([process, type, f, key = '', value = null], index) => ({
    index,
    time: index,
    process,
    type,
    f,
    key,
    value,
  })),
);

it('a call counts as overlapping on its own key only, and a refusal is no success', () => {
  expect(counts).toEqual({ book: [3, 2, 1, 1], cancel: [1, 0, 1, 0] });
});

it('operations that never succeeded, or were never called, stand out in the sum of runs', () => {
  const sum = sumOfCalls(['book', 'cancel', 'list'].map((operation) => ({ operation })));
  sum.add(undefined);
  expect(sum.all()).toEqual([]);
  sum.add(counts);
  sum.add(counts);
  const record = { exercised: sum.all() };
  expect(exercisedLines(record, (line) => line)).toEqual([
    'operation  calls  succeeded  overlapped  met a fault',
    'cancel         2          0           2            0  ← never succeeded',
    'list           0          0           0            0  ← never called',
    'book           6          4           2            2',
  ]);
  expect(exercisedSection(record)?.body.markup).toMatch(
    /class="failed">\s*<td><code>cancel<\/code> <strong>never succ/,
  );
});

it('an expected refusal stands out only if it was never called', () => {
  const sum = sumOfCalls(['cancel', 'list'].map((operation) => ({ operation, isExpectedRefusal: true })));
  sum.add(counts);
  expect(exercisedLines({ exercised: sum.all() }, (line) => line).slice(1)).toEqual([
    'list           0          0           0            0  ← never called',
    'book           3          2           1            1',
    'cancel         1          0           1            0',
  ]);
});
