/** Histories whose indices or times leave something open: `clew check` and the matchers give the same verdict. */
// @module-tag long

import { expect, test } from 'vitest';
import { toBeConsistent, toBeLinearizable, toPass, type MatcherResult } from '../../../src/public/vitest.ts';
import { jsonLines } from '../../history/write-calls.ts';
import { checkedFiles } from './checked-files.ts';

const { save, run, check } = checkedFiles('ambiguities');

type Call = readonly [index: number, process: number, f: string, value: unknown, time?: number];

const textOf = (...calls: readonly Call[]): string =>
  jsonLines(
    calls.flatMap(([index, process, f, value, time]) => [
      { index, process, type: 'invoke', f, value: f === 'read' ? null : value, time },
      { index: index + 1, process, type: 'ok', f, value, time: time && time + 10 },
    ]) as never,
  );

const histories = {
  'stale by its times': textOf([0, 1, 'read', null, 300], [2, 0, 'write', 1, 100]),
  'stale by its lines': textOf([0, 0, 'write', 1, 300], [2, 1, 'read', null, 100]),
  'valid in both orders': textOf([0, 0, 'write', 1, 100], [2, 1, 'read', 1, 300], [4, 2, 'read', 1, 200]),
  'invalid in both orders': textOf([0, 1, 'read', 2, 300], [2, 0, 'write', 1, 100]),
  'invalid with a gap': textOf([0, 0, 'write', 1], [4, 1, 'read', 2]),
  'valid with a gap': textOf([0, 0, 'write', 1], [4, 1, 'read', 1]),
  'invalid and counted from 1': textOf([1, 0, 'write', 1], [3, 1, 'read', 2]),
  'counted by each client, with an early read': textOf([0, 0, 'read', 1], [0, 1, 'write', 1]),
  'counted by each client, with a read that may be stale': textOf([0, 0, 'read', null], [0, 1, 'write', 1]),
  'counted by each client, with a lost own write': textOf([0, 0, 'write', 1], [2, 0, 'read', null], [0, 1, 'write', 2]),
};

function verdictOf(match: (context: { isNot: boolean }) => MatcherResult): boolean | 'unknown' {
  const { pass } = match({ isNot: false });
  return pass === match({ isNot: true }).pass ? pass : 'unknown';
}

test.each<[keyof typeof histories, string[], boolean | 'unknown']>([
  ['stale by its times', [], 'unknown'],
  ['stale by its times', ['index'], false],
  ['stale by its times', ['time'], true],
  ['stale by its lines', [], 'unknown'],
  ['valid in both orders', [], true],
  ['invalid in both orders', [], false],
  ['invalid with a gap', [], 'unknown'],
  ['invalid with a gap', ['index'], false],
  ['valid with a gap', [], true],
  ['invalid and counted from 1', [], false],
  ['counted by each client, with an early read', [], 'unknown'],
  ['counted by each client, with an early read', ['index'], false],
  ['counted by each client, with a read that may be stale', [], 'unknown'],
  ['counted by each client, with a lost own write', [], false],
])('a history that is %s, ignoring %j, has the verdict %s', async (name, ignore, valid) => {
  const text = histories[name];
  const words = [save(text), '--model', 'register', ...ignore.flatMap((field) => ['--ignore', field])];
  const [checked] = await check(words);
  expect(checked?.valid).toBe(valid);
  expect(checked?.text).not.toContain('may be wrong');
  expect(checked?.text.includes('pass --ignore index')).toBe(valid === 'unknown');
  expect((await run(words)).code).toBe(valid === 'unknown' ? 2 : Number(!valid));
  expect(verdictOf((context) => toBeLinearizable.call(context, text, 'register', { ignore }))).toBe(valid);
  expect(verdictOf((context) => toBeConsistent.call(context, text, 'linearizable', { ignore }))).toBe(valid);
});

test.each<[keyof typeof histories, boolean]>([
  ['stale by its times', true],
  ['counted by each client, with an early read', true],
  ['counted by each client, with a lost own write', false],
])('a model without real time decides a history that is %s', async (name, valid) => {
  expect(await check([save(histories[name]), '--consistency', 'sequential'])).toMatchObject([{ valid }]);
});

test.each([
  ['set', textOf([0, 0, 'add', 1], [4, 1, 'read', [1, 2]]), 'unknown'],
  ['unique-ids', textOf([0, 0, 'generate', 1], [4, 1, 'generate', 1]), false],
] as const)(
  'a gap leaves a violation of %s standing only if no other line could explain it',
  async (name, text, valid) => {
    expect(await check([save(text), '--checker', name])).toMatchObject([{ valid }]);
    expect(verdictOf((context) => toPass.call(context, text, name))).toBe(valid);
  },
);

test('a cycle of transactions on lists counts despite a gap', async () => {
  const txn = (own: string, other: string) => [
    ['append', own, 1],
    ['r', other, [1]],
  ];
  const path = save(textOf([0, 0, 'txn', txn('x', 'y')], [4, 1, 'txn', txn('y', 'x')]));
  expect(await check([path, '--consistency', 'serializable'])).toMatchObject([{ valid: false }]);
});
