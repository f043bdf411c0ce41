/** What the data checkers make of values that are not written in their canonical form. */

import { expect, test } from 'vitest';
import { pictureOf } from '../../../checkers/data/data-checker.ts';
import { runChecker } from '../../../checkers/verdict.ts';
import { CompactHistory } from '../../../src/history/compact-history.ts';
import type { History, Json } from '../../../src/history/operation.ts';
import { dataChecker, dataKinds, recordingChecker, type DataKindName } from '../../../src/workloads/index.ts';
import { sequentialTraining } from '../../../src/workloads/training/sequential.ts';
import { answerOn } from '../../history/answer-on.ts';
import { historyOf, key, type Call } from '../results.ts';

const read = (value: Json): Call => ['read', null, value];
const check = (name: DataKindName, history: History, options = {}) =>
  recordingChecker(name, {}, options).check(history);

/** Each call that acquires or takes begins another client. Calls are 2 s apart. */
function byManyClients(calls: readonly Call[]): History {
  let process = 0;
  return historyOf(calls).map((operation) => {
    if (operation.type === 'invoke' && ['acquire', 'lock', 'take'].includes(operation.f)) process++;
    return { ...operation, process };
  });
}

const ofKey = (name: string, calls: readonly Call[]): History => historyOf(calls).map((one) => ({ ...one, key: name }));

test.each(Object.entries(dataKinds))('%s declares a shape for each of its operations', (_name, kind) => {
  const named = Object.keys(kind.shapes).flatMap((row) => row.split(/\W+/));
  expect(named).toEqual(expect.arrayContaining([...kind.operations]));
});

const log = (message: (offset: number) => Json, polled: readonly number[]): readonly Call[] => [
  ...[0, 1, 2].map((i): Call => ['send', [['send', 'p', `m${i}`]], [['send', 'p', message(i)]]]),
  ['assign', 'p'],
  ['poll', [['poll']], [['poll', { p: polled.map(message) }]]],
];

// prettier-ignore
const twoTakes = (lease: Json): readonly Call[] => [
  ['enqueue', 'x'], ['take', lease, { id: '1', lease: '1', value: 'x' }], ['take', lease, { id: '1', lease: '2', value: 'x' }],
  ['done', { id: '1', lease: '2' }], ['count', null, '0'],
];

// prettier-ignore
const twoHolders = (first: Json, second: Json, isReleased: boolean): readonly Call[] =>
  [['acquire', null, first], [isReleased ? 'release' : 'renew', first], ['acquire', null, second], ['release', second]];

// prettier-ignore
const watched = (prefix: Json, revisions: readonly number[]): readonly Call[] => [
  ...[1, 2].map((revision): Call => ['put', revision, { is_done: true, revision: String(revision) }]),
  ['watch', prefix, { from: 1, next: 3, changes: revisions.map((revision) => ({ revision, key, value: revision })) }],
];

// prettier-ignore
test.each<[DataKindName, string, (isRight: boolean) => readonly Call[]]>([
  ['set', 'a wrapped list', (is) => [['add', 1], read({ members: is ? [1] : [] })]],
  ['total-queue', 'a wrapped list', (is) => [['enqueue', 1], ['enqueue', 2], ['drain', null, { items: is ? [1, 2] : [1] }]]],
  ['counter', 'strings', (is) => [['add', '4'], ['add', { by: 2 }], read({ value: is ? '6' : '2' })]],
  ['counter', 'results of incr', (is) => [['incr', 4, 4], ['incr', null, 5], ['decr', 2, '3'], read(is ? 3 : 4)]],
  ['pn-counter', 'results of incr', (is) => [['incr', 4, 4], ['incr', null, 5], read(is ? 5 : 4)]],
  ['kafka', 'offsets as strings', (is) => log((i) => [String(i), `m${i}`], is ? [0, 1, 2] : [2, 1, 0])],
  ['kafka', 'messages as objects', (is) => log((i) => ({ offset: String(i), value: `m${i}`, size: 2 }), is ? [0, 1, 2] : [0, 2])],
  ['bank', 'decimal strings', (is) => [read({ a: '1.50', b: '2' }), read({ balances: { a: '0.50', b: is ? '3' : '2' } })]],
  ['transfers', 'synonyms', (is) => [['transfer', { id: '7', sender: 1, recipient: 2, amount: '3' }], read({ transfers: ['7'], accounts: { 1: is ? '7' : '10' } })]],
  ['long-fork', 'rows that start at 0', (is) => [['write', [['w', 'a', 5]]], ['write', [['w', 'b', 5]]], read([['r', 'a', 5], ['r', 'b', 0]]), read([['r', 'a', is ? 5 : 0], ['r', 'b', '5']])]],
  ['monotonic', 'strings', (is) => [['inc', null, { x: '9' }], read({ x: is ? '10' : '8' })]],
  ['holders', 'ttlMs', (is) => [['acquire', { ttlMs: is ? 500 : 9000 }, 1], ['acquire', { ttlMs: 500 }, 2]]],
  ['holders', 'lock and unlock', (is) => [['lock', null], [is ? 'unlock' : 'renew', null], ['lock', null]]],
  ['holders', 'opaque tokens', (is) => twoHolders('alpha', 'beta', is)],
  ['holders', 'tokens that nobody releases', (is) => [['acquire', null, 't-1'], ['acquire', null, is ? false : 't-2']]],
  ['holders', 'tokens as digits', (is) => twoHolders('9', is ? '10' : '8', true)],
  ['holders', 'wrapped tokens', (is) => twoHolders({ token: 9 }, { token: is ? 10 : 8 }, true)],
  ['tasks', 'a plain lease', (is) => twoTakes(is ? 500 : 9000)],
  ['tasks', 'visibilityMs', (is) => twoTakes({ visibilityMs: is ? 500 : 9000 })],
  ['deliveries', 'ordering', (is) => [['send', 1], ['send', 2], read({ ordering: 'fifo', delivered: is ? [1, 2] : [2, 1] })]],
  ['barrier', 'wrapped numbers', (is) => [['enter', { parties: is ? 1 : 2 }, { generation: '1' }]]],
  ['snapshots', 'inFlight', (is) => [['snapshot', null, { a: { held: is ? '95' : '100' }, b: { held: 100, in_flight: { a: 5 } } }]]],
  ['training', 'weights', (is) => [read({ workers: 1, step: is ? 1 : 2, weights: sequentialTraining(1)(1).map(String) })]],
  ['watch', 'a wrapped prefix', (is) => watched({ prefix: 'g' }, is ? [1, 2] : [2])],
  ['watch', 'no prefix', (is) => watched(null, is ? [1, 2] : [2])],
  ['all-or-compensated', 'steps as objects', (is) => [['saga', { saga: 1, steps: [{ service: 'a', amount: '2' }] }], read({ a: { left: '1', taken: is ? { '1/0': '2' } : {} } })]],
])('%s tells right from wrong with %s', (name, _form, calls) => {
  const [right, wrong] = [true, false].map((isRight) => check(name, byManyClients(calls(isRight))));
  expect([right?.valid, right?.reason, right?.warning, wrong?.valid]).toEqual([true, undefined, undefined, false]);
});

// prettier-ignore
test.each<[string, readonly Call[], Json, Json]>([
  ['pn-counter', [['increment', 3], ['increment', null], ['add', { delta: '-2' }]], '2', 0],
  ['or-set', [['add', 'a'], ['add', 'b'], ['delete', 'a']], ['b'], []],
  ['lww-register', [['write', 4]], 4, null],
  ['map', [['put', { key: 1, value: 2 }], ['put', { key: 'b', value: 3 }], ['remove', 'b']], { 1: 2 }, {}],
  ['text', [['insert', 'a']], ['a'], []],
])('crdt takes plain arguments of a %s', (type, updates, right, wrong) => {
  const validity = (state: Json) => check('crdt', ofKey(`${type}:k`, [...updates, read(state)])).valid;
  expect([validity(right), validity(wrong)]).toEqual([true, false]);
});

// prettier-ignore
test.each<[DataKindName, (isRight: boolean) => readonly Call[]]>([
  ['counter', (is) => [['incr', null, 1], ['incr', 5, 6], ['decr', 2, 4], read(is ? 4 : 3)]],
  ['pn-counter', (is) => [['incr', null, 1], ['incr', 5, 6], ['decr', 2, 4], read(is ? 4 : 3)]],
  ['holders', (is) => twoHolders({ token: 9 }, { token: is ? 10 : 8 }, true)],
  ['bank', (is) => [read({ a: 2, b: 0 }), ['transfer', { from: 'a', to: 'b', amount: 1 }], read({ a: 1, b: is ? 1 : 0 })]],
  ['crdt', (is) => [['add', { id: 1, element: 'a' }, { seen: [1], state: is ? ['a'] : [] }], read({ seen: [1], state: ['a'] })]],
])('%s decides records whose updates return a value or have objects', async (name, calls) => {
  for (const isRight of [true, false]) {
    const records = calls(isRight).map(([op, input, output], i) => JSON.stringify({ client: 0, op, key, input, output, start: 2 * i, end: 2 * i + 1 }));
    const { valid, reason } = await answerOn(records.join('\n'), `--checker ${name}`);
    expect(valid, reason).toBe(isRight);
  }
});

test('a plain number is a number of permits only if the semaphore has that many', () => {
  const history = byManyClients([['acquire', 2], ['acquire', 2]]); // prettier-ignore
  expect([1, 3, 4].map((most) => check('holders', history, { most }).valid)).toEqual(['unknown', false, true]);
});

// prettier-ignore
test.each<[DataKindName, string, number | undefined, readonly Call[]]>([
  ['kafka', 'the offset must be a number', 1, log((i) => [`${i}-0`, `m${i}`], [0, 2])],
  ['holders', 'record the name of a lock as the key', 0, [['acquire', 'door']]],
  ['holders', 'did you mean "leaseMs"?', 0, [['acquire', { ttl: 5 }, 1]]],
  ['holders', 'a token is', 1, [['acquire', null, 'busy']]],
  ['holders', 'a token is', 1, [['acquire', null, { acquired: false, token: 4 }]]],
  ['counter', "can't have had that value", 1, [['incr', 2, 200], read(2)]],
  ['counter', "can't have had that value", 3, [['add-and-get', 1, 1], ['add-and-get', 1, 1], read(2)]],
  ['watch', '"from" is missing', 1, [['watch', '', { changes: [], next: 1 }]]],
  ['crdt', '"element" is missing', 0, [['add', { member: 'a' }], read([])]],
  ['crdt', 'a set knows add, remove and read', 0, [['write', 'a'], read([])]],
  ['crdt', 'every update needs an id', undefined, [['add', 'a'], read({ seen: [], state: [] })]],
  ['long-fork', 'which no client wrote', undefined, [['write', [['w', 'a', 1]]], read([['r', 'a', -1]])]],
])('%s gives no verdict, and says: %s', (name, reason, objectedAt, calls) => {
  const verdict = check(name, historyOf(calls));
  expect([verdict.valid, verdict.objectedAt, verdict.reason]).toEqual(['unknown', objectedAt, expect.stringContaining(reason)]);
});

// prettier-ignore
test.each<[DataKindName, Json, Json]>([
  ['set', [], 'a b'],
  ['set-full', [], { size: 0 }],
  ['counter', 0, 'NaN'],
  ['pn-counter', 0, [0]],
  ['bank', { a: 1 }, { a: '$1' }],
  ['transfers', { transfers: [], balances: { a: 10 } }, { transfers: [], balances: { a: '$10' } }],
  ['training', { workers: 1, step: 1, parameters: sequentialTraining(1)(1) }, { workers: 1, step: 1, parameters: 'x' }],
])('%s calls a malformed read corrupt only beside a well-formed one', (name, wellFormed, malformed) => {
  expect(check(name, historyOf([read(malformed), read(wellFormed), read(malformed)])).valid).toBe(false);
  expect(check(name, historyOf([read(malformed), read(malformed)]))).toMatchObject({ valid: 'unknown', objectedAt: 1 });
});

test('an unknown field beside a missing one is a warning in a run, and is refused in a recording', () => {
  const history = historyOf([['send', 1], read({ delivered: [1], mode: 'total' })]);
  const clause = expect.stringContaining('the unknown field "mode" may stand for "order"') as unknown;
  expect(dataChecker('deliveries').check(history)).toMatchObject({ valid: true, warning: clause });
  expect(check('deliveries', history)).toMatchObject({ valid: 'unknown', reason: clause });
});

test('a workload that passes its own value to acquire keeps its verdict', () => {
  const { valid, warning } = dataChecker('holders').check(byManyClients([['acquire', 'ann'], ['acquire', 'bob']])); // prettier-ignore
  expect([valid, warning]).toEqual([false, expect.stringContaining('"ann"')]);
});

test.each<[Json, boolean | 'unknown']>([
  [{ items: [1] }, true],
  [{ items: [] }, false],
  ['1,', 'unknown'],
])('a long history, which is read key by key, with the read %j is %s', (result, valid) => {
  const long = new CompactHistory(0);
  for (const operation of historyOf([['add', 1], read(result)])) long.add(operation);
  expect(runChecker(dataChecker('set-full'), long).valid).toBe(valid);
});

test('a picture shows the converted values', () => {
  const draw = (call: Call) => pictureOf(dataKinds.holders, historyOf([call]), { findings: [] });
  const picture = draw(['lock', { ttlMs: '500' }, { token: '4' }]);
  expect(picture).toEqual(draw(['acquire', { leaseMs: 500 }, 4]));
  expect(picture?.lanes[0]?.marks).toMatchObject([{ label: '4', to: 250e6 }]);
});
