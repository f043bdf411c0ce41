/** Which differences between two executions count, and what is learnt from those that repeat sequentially. */

import { expect, it } from 'vitest';
import type { Json } from '../../../../src/core/json.ts';
import { Comparison, learn, type Noise } from '../../../../src/runner/check/races/compare.ts';
import { whereTheyDiffer } from '../../../../src/runner/check/races/findings.ts';

const [a, b, c] = ['a', 'b', 'c'].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000`) as [
  string,
  string,
  string,
];
const noNoise = (): Noise => ({ rules: new Map(), used: new Map() });
const comparison = (noise = noNoise(), literals: readonly string[] = []) =>
  new Comparison({ noise, keys: ['show1', 'show1000'], literals: new Set(literals) });
const paths = (compared: Comparison, one: Json, other: Json) =>
  compared.differences('f', one, other).map(({ path }) => path);

it.each<[string, Json, Json]>([
  ['times', { at: '2026-01-01T00:00:01.5Z', s: 1_767_225_601 }, { at: '2026-01-01T00:00:09.0Z', s: 1_767_225_700 }],
  [
    'lists in another order',
    [
      { id: 1, text: 'x' },
      { id: 2, text: 'y' },
    ],
    [
      { id: 1, text: 'y' },
      { id: 3, text: 'x' },
    ],
  ],
  ['an id inside a text', { id: 7, url: '/orders/7', code: 'NO-007' }, { id: 8, url: '/orders/8', code: 'NO-008' }],
  ['ids in audit fields', { createdBy: 3, last_modified_by: 3 }, { createdBy: 52, last_modified_by: 52 }],
  ['ids as keys', { [a]: 1, [b]: 2 }, { [c]: 2, [b.replace('b', 'd')]: 1 }],
  ['the names of the object', 'show1 is full', 'show1000 is full'],
  ['times in a page', '<p>at 9:59 AM, just now</p>', '<p>at 10:00 AM, 2 seconds ago</p>'],
  ['ids in a page', `<a href="/links/${a}" id="row-${a}">`, `<a href="/links/${b}" id="row-${b}">`],
  ['signed tokens', 'eyJhb.eyJzd.one', 'eyJhb.eyJxy.two'],
])('%s are no difference', (_, one, other) => {
  expect(paths(comparison(), one, other)).toEqual([]);
});

it.each<[string, Json, Json, string]>([
  ['an amount that equals a renamed id', { id: 7, left: 7 }, { id: 8, left: 8 }, 'f.left'],
  ['an element twice', ['x', 'x'], ['x', 'y'], 'f[]'],
  ['a longer list', { rows: [1, 2] }, { rows: [1] }, 'f.rows'],
  ['a time in place of null', { paidAt: '2026-01-01T00:00:01Z' }, { paidAt: null }, 'f.paidAt'],
  ['one id for two elements', [{ id: a }, { id: a }], [{ id: b }, { id: c }], 'f[].id'],
  ['a number in a text', 'only 2 left', 'only 1 left', 'f after "only"'],
])('%s is a difference', (_, one, other, path) => {
  expect(paths(comparison(), one, other)).toEqual([path]);
});

it('an id that is given out twice differs from two ids', () => {
  const compared = comparison();
  expect(paths(compared, { id: 4 }, { id: 4 })).toEqual([]);
  expect(paths(compared, { id: 4 }, { id: 5 })).toEqual(['f.id']);
});

it('what a client has sent must be equal, whatever its form', () => {
  expect(paths(comparison(noNoise(), [a, b]), { owner: a }, { owner: b })).toEqual(['f.owner']);
});

it('a learnt rule covers only its own path, and is listed when it is used', () => {
  const noise = noNoise();
  const page = (code: string, ttl: number, left: number) => ({
    code,
    ttl,
    html: `<input value="${code}x"> <b>${left}</b> left`,
  });
  for (const difference of comparison(noise).differences('f', page('qwe', 59, 2), page('rty', 58, 2)))
    learn(noise, difference);
  expect(paths(comparison(noise), page('asd', 57, 2), page('fgh', 60, 2))).toEqual([]);
  expect(Object.fromEntries(noise.used)).toEqual({ 'f.code': 'id', 'f.ttl': 'value', 'f.html after "value"': 'value' });
  expect(paths(comparison(noise), page('asd', 57, 2), page('fgh', 60, 1))).toEqual(['f.html after "b"']);
});

it('two pages are quoted from where they differ, not from their tokens', () => {
  const page = (token: string, text: string) =>
    `<!DOCTYPE html><meta name="csrf" content="${token}"><main><p>${text}</p></main>`;
  expect(whereTheyDiffer(page('k1', 'Welcome'), page('k2', 'Email is taken'))).toEqual([
    '…Welcome</p> </main>',
    '…Email is taken</p> </main>',
  ]);
});

it('a long text that varies is ignored as a whole, unless it is one field of the rows of a list', () => {
  const noise = { rules: new Map(), used: new Map() };
  for (const path of ['page.body', 'list.body[].text']) learn(noise, { path, one: 'a '.repeat(200), other: 'b c' });
  expect([...noise.rules.values()]).toEqual(['everything', 'value']);
});

const orders = (...numbers: readonly Json[]): Json => ({
  orders: numbers.map((number, i) => ({ number, left: 10 * i })),
});

it.each<[string, Json, Json, boolean]>([
  ['texts made from a counter', orders('ORD-03', 'ORD-01'), orders('ORD-01', 'ORD-02'), true],
  ['such a text that is given out twice', orders('ORD-01', 'ORD-01'), orders('ORD-01', 'ORD-02'), false],
  ['consecutive numbers in another order', orders(8, 7), orders(7, 8), true],
  ['such a number that is given out twice', orders(7, 7), orders(7, 8), false],
  ['a count that is one short', orders(1), orders(2), false],
  ['amounts in other rows', orders(5, 9), orders(9, 5), false],
  ['amounts as texts', orders('1.50'), orders('2.50'), false],
  ['documents as texts', orders('{"n":1}'), orders('{"n":2}'), false],
  ['rows of ids in another order', { tags: [a, b, a] }, { tags: [c, c, b] }, true],
  ['rows of ids that repeat differently', { tags: [a, a, a] }, { tags: [c, c, b] }, false],
])('tables with %s', (_, one, other, areEqual) => {
  expect(comparison().differences('(data)', one, other).length === 0).toBe(areEqual);
});

const page = (phrase: string, total = 1): string => `<p class="tip">${phrase}</p> <p>total ${total}</p>`;

it("Django's ages are times", () => {
  expect(paths(comparison(), page('now'), page('2\u00A0seconds ago'))).toEqual([]);
  expect(paths(comparison(), page('now'), page('never'))).toHaveLength(1);
});

it('a phrase of varying length hides nothing else of its page', () => {
  const noise = noNoise();
  for (const difference of comparison(noise).differences('f', page('be brief'), page('take your time')))
    learn(noise, difference);
  expect([...noise.rules]).toEqual([['f after "tip"', 'value']]);
  expect(paths(comparison(noise), page('rest', 1), page('go on', 2))).toEqual(['f after "total"']);
});
