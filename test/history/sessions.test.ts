/** Files of sessions are read line by line, and Plume's format mostly without decoding its text. */

import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import type { ColumnsRead } from '../../src/history/read-columns.ts';
import { historyOf } from '../../src/history/history-of.ts';
import { readColumns, readColumnsSync } from '../../src/history/read-columns.ts';

const read = (text: string): ColumnsRead => readColumnsSync(Buffer.from(text), { format: 'sessions' });

const completions = ({ columns }: ColumnsRead): readonly unknown[] =>
  historyOf(columns).flatMap(({ process, type, value }) => (type === 'invoke' ? [] : [[process, type, value]]));

const lines = ['w(1,5,7,1)', 'r(1,5,8,1)', 'w(2,6,7,1)', 'w(2,9,7,-1)', 'r(2,0,8,2)', 'w(3,12345678901,8,2)'];

const expected = [
  [
    0,
    'ok',
    [
      ['w', 1, 5],
      ['w', 2, 6],
    ],
  ],
  [1, 'ok', [['r', 1, 5]]],
  [0, 'fail', [['w', 2, 9]]],
  [
    1,
    'ok',
    [
      ['r', 2, null],
      ['w', 3, 12_345_678_901],
    ],
  ],
];

test.each([
  ['plain lines', `${lines.join('\n')}\n`],
  ['no newline at the end', lines.join('\n')],
  ['Windows line ends', `${lines.join('\r\n')}\r\n`],
  ['blank lines and indentation', `\n${lines.join('\n\n  ')}\n`],
])('transactions whose lines alternate are read with %s', (_, text) => {
  expect(completions(read(text))).toEqual(expected);
});

test('a line may be split between two chunks at any byte', async () => {
  // The reader takes in much of the input before it chooses a format.
  const padding = 'w(9,9,9,9)\n'.repeat(30_000);
  const text = `${lines.join('\n')}\n`;
  const whole = completions(read(padding + text));
  const chunks = [Buffer.from(padding), ...Array.from(text, (character) => Buffer.from(character))];
  expect(completions(await readColumns(Readable.from(chunks), { format: 'sessions' }))).toEqual(whole);
});

test.each(['w(1,5,7)', 'w(1,5,7,1) and more', 'x(1,5,7,1)'])('the line %s is refused with its number', (line) => {
  expect(() => read(`w(1,4,7,1)\n\n${line}\n`)).toThrow(/:3\b/);
});
