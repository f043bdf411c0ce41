// @module-tag long

import { expect, test } from 'vitest';
import type { Json } from '../../../src/core/json.ts';
import { checkedFiles } from './checked-files.ts';

const { save, check } = checkedFiles('levels');

const transaction = (process: number, micro: readonly [string, string, Json]) => [
  { process, type: 'invoke', f: 'txn', value: [micro[0] === 'r' ? ['r', micro[1], null] : micro] },
  { process, type: 'ok', f: 'txn', value: [micro] },
];

/** Two clients append, and each reads its own element. Then the first reads both, and the second reads `last`. */
function concurrentAppends(last: readonly number[]): string {
  const events = [
    ...[0, 1].flatMap((process) => transaction(process, ['append', 'x', process + 1])),
    ...[0, 1].flatMap((process) => transaction(process, ['r', 'x', [process + 1]])),
    ...transaction(0, ['r', 'x', [1, 2]]),
    ...transaction(1, ['r', 'x', last]),
  ];
  return save(events.map((event) => JSON.stringify(event)).join('\n'), 'jsonl');
}

test.each([
  ['causal', [1, 2], true, ''],
  ['read-atomic', [1, 2], true, ''],
  ['causal', [2, 1], false, 'process 0 read x = [1, 2], and process 1 read x = [2, 1] (incompatible-order)'],
  ['causal', [1], false, 'process 1 read x = [1] without 2, although the transaction of process 1'],
  ['read-committed', [1, 2], false, 'incompatible-order'],
  ['prefix', [1, 2], false, 'incompatible-order'],
])('concurrent appends under %s, with a last read of %j, are valid: %s', async (level, last, valid, text) => {
  const [result] = await check([concurrentAppends(last), '--consistency', level]);
  expect(result).toMatchObject({ valid, text: expect.stringContaining(text) as string });
});

const serial = 'w(1,1,0,0)\nr(1,1,0,1)\n';
const lostUpdate = 'r(1,0,0,0)\nw(1,1,0,0)\nr(1,0,1,1)\nw(1,2,1,1)\n';

test.each([
  ['strict-serializable', serial, 'unknown'],
  ['strong-snapshot-isolation', serial, 'unknown'],
  ['strong-read-committed', serial, 'unknown'],
  ['strong-session-serializable', serial, true],
])('without times, %s of %j is %s', async (level, text, valid) => {
  expect(await check([save(text), '--consistency', level])).toMatchObject([{ valid }]);
});

test('without times, a strict level is invalid if a weaker one is', async () => {
  const args = ['--consistency', 'spectrum', '--at-least', 'strict-serializable'];
  expect(await check([save(lostUpdate), ...args])).toMatchObject([{ valid: false }]);
});
