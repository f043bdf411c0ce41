/** Verdicts list only their first findings. A rare class after many of another must still be among them. */

import { expect, it } from 'vitest';
import { append } from '../../checkers/append.ts';
import { causal } from '../../checkers/causal/causal.ts';
import { serverErrors } from '../../checkers/server-errors.ts';
import type { Checker } from '../../checkers/verdict.ts';
import { failuresOf } from '../../src/store/failures.ts';
import { dataChecker } from '../../src/workloads/index.ts';
import { did, history, type Line } from './build.ts';

const numbers = Array.from({ length: 120 }, (_, i) => i + 1);
const queue = dataChecker('total-queue', { once: true });
const duplicates = numbers.flatMap((n) => [
  ...did(0, 'enqueue', n),
  ...did(0, 'dequeue', null, n),
  ...did(0, 'dequeue', null, n),
]);
const error = (f: string, text: string): readonly Line[] => [
  [0, 'invoke', f],
  [0, 'fail', f, null, { error: `500 ${text}` }],
];

it.each<[string, Checker, readonly Line[], readonly string[]]>([
  ['total-queue', queue, [...duplicates, ...did(0, 'enqueue', 0), ...did(0, 'dequeue', null)], ['duplicate', 'lost']],
  [
    'append',
    append(),
    [...did(0, 'read', null, numbers), ...did(0, 'append', 0), ...did(0, 'read', null, numbers)],
    ['unexpected', 'lost'],
  ],
  [
    'causal',
    causal(),
    [...numbers.flatMap((n) => did(0, 'read', null, n)), ...did(1, 'write', 0), ...did(1, 'read', null)],
    ['ThinAirRead', 'WriteCOInitRead'],
  ],
  [
    'errors',
    serverErrors({
      mayFail: [],
      disturbedAtMs: Infinity,
      isTimeVirtual: true,
      isSingleNode: true,
      describe: ({ f }) => f,
    }),
    [...numbers.flatMap((n) => error('book', 'x'.repeat(n))), ...error('pay', 'y')],
    ['server error (book)', 'server error (pay)'],
  ],
])('%s reports both classes', (name, checker, lines, kinds) => {
  expect(failuresOf(name, checker.check(history(...lines))).map(({ kind }) => kind)).toEqual(kinds);
});

it('violations, which may be accepted, do not hide that a queue was never drained', () => {
  const { checks } = queue.check(history(...duplicates, ...did(0, 'enqueue', 0)));
  expect(checks).toMatchObject([{ name: 'total-queue (final state)', status: 'not-checked' }]);
});
