/** One history gets one verdict in every format, with each bundled model, data checker and consistency model. */

// @module-tag long

import { expect, test } from 'vitest';
import { models, type ModelName } from '../../checkers/models/index.ts';
import { lattice, transactionLattice } from '../../checkers/spectrum/lattice.ts';
import type { Json } from '../../src/core/json.ts';
import { toBeConsistent, toBeLinearizable, toPass } from '../../src/public/vitest.ts';
import { dataKinds, type DataKindName } from '../../src/workloads/index.ts';
import { sequentialTraining } from '../../src/workloads/training/sequential.ts';
import { answerOn, type Asked } from './answer-on.ts';
import { events, writers, type Call } from './write-calls.ts';

/** `or` returns its first argument for the valid history, and its second for the invalid one. */
type Case = (or: <Value extends Json>(right: Value, wrong: Value) => Value) => readonly Call[];

const onKey = (key: string, ...calls: readonly Call[]): readonly Call[] =>
  calls.map(([client, f, input, output]) => [client, f, input, output, key]);
const no = undefined;

// prettier-ignore
const common = {
  set: (or) => [[0, 'add', { id: 3 }], [0, 'add', { id: 4 }], [1, 'read', null, or([{ id: 3 }, { id: 4 }], [{ id: 3 }])]],
  queue: (or) => [[0, 'enqueue', { job: 3 }], [1, 'dequeue', null, { job: or(3, 4) }], [1, 'dequeue', null, null]],
  counter: (or) => [[0, 'add', 5], [0, 'subtract', 2], [1, 'read', null, or(3, 5)]],
  lock: (or) => [[0, 'acquire', null], [1, 'acquire', null, or(false, true)], [0, 'release', null]],
  tokens: (or) => [[0, 'acquire', { leaseMs: 500 }, { token: 7 }], [0, 'release', 7], [1, 'acquire', { leaseMs: 500 }, { token: or(8, 6) }]],
  ownWrite: (or) => onKey('x', [0, 'write', 3], [0, 'cas', [4, 5], false], [0, 'read', null, or(3, null)]),
  twoReads: (or) => onKey('x', [0, 'write', 3], [1, 'read', null, 3], [1, 'read', null, or(3, null)]),
  twoWrites: (or) => [[0, 'write', 3, no, 'x'], [0, 'write', 4, no, 'y'], [1, 'read', null, 4, 'y'], [1, 'read', null, or(3, null), 'x']],
  reply: (or) => [[2, 'write', 3, no, 'x'], [0, 'read', null, 3, 'x'], [0, 'write', 4, no, 'y'], [1, 'read', null, 4, 'y'], [1, 'read', null, or(3, null), 'x']],
  transactions: (or) => [[0, 'txn', [['w', 'x', 3]]], [1, 'txn', [['r', 'x', null]], [['r', 'x', or(3, 4)]]]],
  appends: (or) => [
    [0, 'txn', [['append', 'x', 3], ['append', 'y', 3]]], [1, 'txn', [['append', 'x', 4], ['append', 'y', 4]]],
    [2, 'txn', [['r', 'x', null], ['r', 'y', null]], [['r', 'x', [3, 4]], ['r', 'y', or([3, 4], [4, 3])]]],
  ],
} satisfies Readonly<Record<string, Case>>;

// prettier-ignore
const cases: Readonly<Partial<Record<Asked, Case>>> = {
  '--model register': (or) => [[0, 'write', { a: 3 }], [1, 'read', null, { a: or(3, 4) }]],
  '--model cas-register': (or) => [[0, 'write', 3], [0, 'cas', { from: 3, to: 4 }], [0, 'cas', [4, 5], [4, 5]], [1, 'cas', { from: or(3, 5), to: 6 }, false], [1, 'read', null, 5]],
  '--model multi-register': (or) => [[0, 'write', { x: 3 }], [0, 'txn', [['w', 'y', 4]], null], [1, 'read', { x: null, y: null }, { x: 3, y: or(4, null) }]],
  '--model kv': (or) => onKey('k', [0, 'put', 'a'], [0, 'append', 'b'], [1, 'get', null, 'ab'], [0, 'delete', null], [1, 'get', null, or(null, 'ab')]),
  '--model append-list': (or) => [[0, 'append', 3], [0, 'append', 4], [1, 'read', null, { values: or([3, 4], [4, 3]) }]],
  '--model counter': (or) => [[0, 'add', { by: 5 }], [0, 'subtract', '2'], [1, 'read', null, { count: or('3', '5') }]],
  '--model set': (or) => [[0, 'add', 3], [0, 'add', 4], [0, 'remove', 3], [1, 'read', null, { elements: or([4], [3, 4]) }]],
  '--model fifo-queue': common.queue,
  '--model unordered-queue': common.queue,
  '--model stack': (or) => [[0, 'add', 0], [0, 'add', 4], [1, 'remove', null, or(4, 0)], [1, 'remove', null, or(0, 4)], [1, 'remove', null, null]],
  '--model deque': (or) => [[0, 'push-back', 3], [0, 'lpush', 4], [1, 'peek-back', null, 3], [1, 'pop-front', null, or(4, 3)]],
  '--model priority-queue': (or) => [[0, 'insert', [4, 'a']], [0, 'insert', [3, 'b']], [1, 'delete-min', null, or([3, 'b'], [4, 'a'])]],
  '--model mutex': (or) => [[0, 'acquire', { lock: 'a' }], [1, 'acquire', { lock: or('b', 'a') }]],
  '--model reentrant-mutex': common.lock,
  '--model semaphore': (or) => [[0, 'acquire', { permits: or(1, 2) }], [1, 'acquire', null, false]],
  '--model fenced-lock': common.tokens,
  '--model leased-lock': common.tokens,
  '--model guarded-register': (or) => [[0, 'write', { token: 7, value: 'a' }], [1, 'write', { token: '8', value: 'b' }], [1, 'read', null, { token: 8, value: or('b', 'a') }]],

  '--checker set': common.set,
  '--checker set-full': common.set,
  '--checker queue': common.queue,
  '--checker total-queue': common.queue,
  '--checker counter': common.counter,
  '--checker pn-counter': common.counter,
  '--checker echo': (or) => [[0, 'echo', 'a', or('a', 'b')]],
  '--checker unique-ids': (or) => [[0, 'generate', null, 3], [1, 'generate', null, or(4, 3)]],
  '--checker bank': (or) => [[0, 'read', null, { x: 5, y: 5 }], [1, 'read', null, { x: 5, y: 5 }], [0, 'transfer', { from: 'x', to: 'y', amount: 2 }], [1, 'read', null, { x: 3, y: or(7, 5) }]],
  '--checker transfers': (or) => [
    [0, 'transfer', { id: 3, from: 'x', to: 'y', amount: 2 }],
    [0, 'read', 1, { transfers: [3], balances: { x: or(8, 10), y: 12 }, waiting: [], blockMs: 50, power: { n0: 1 } }],
  ],
  '--checker long-fork': (or) => [
    [0, 'txn', [['w', 'x', 1]]], [1, 'txn', [['w', 'y', 1]]],
    [2, 'read', [['r', 'x', null], ['r', 'y', null]], [['r', 'x', 1], ['r', 'y', null]]],
    [3, 'read', [['r', 'x', null], ['r', 'y', null]], [['r', 'x', or(1, null)], ['r', 'y', 1]]],
  ],
  '--checker causal-reverse': (or) => [[0, 'write', 3], [1, 'write', 4], [2, 'read', null, or([3, 4], [4])]],
  '--checker monotonic': (or) => [[0, 'inc', null, { x: 3 }], [0, 'inc', null, { x: 4 }], [1, 'read', null, { x: or(4, 3) }]],
  '--checker g2': (or) => [[0, 'insert', [3, [1, null]]], [1, 'insert', [or(4, 3), [null, 2]]]],
  '--checker kafka': (or) => [
    [0, 'send', [['send', 'k', 'a']], [['send', 'k', [0, 'a']]]], [0, 'send', [['send', 'k', 'b']], [['send', 'k', [1, 'b']]]],
    [1, 'poll', [['poll']], [['poll', { k: or([[0, 'a'], [1, 'b']], [[1, 'b'], [0, 'a']]) }]]],
  ],
  '--checker holders': (or) => onKey('k', [0, 'acquire', { leaseMs: or(5000, 500_000) }, 3], [1, 'acquire', { leaseMs: 5000 }, 4]),
  '--checker tasks': (or) => onKey('k',
    [0, 'enqueue', 'a'], [1, 'take', { leaseMs: or(5000, 500_000) }, { id: 3, lease: 1, value: 'a' }],
    [2, 'take', { leaseMs: 500_000 }, { id: 3, lease: 2, value: 'a' }], [2, 'done', { id: 3, lease: 2 }], [0, 'count', null, 0]),
  '--checker barrier': (or) => [[0, 'enter', 1, 1], [1, 'enter', 1, or(2, 1)]],
  '--checker crdt': (or) => onKey('or-set:k', [0, 'add', { id: 1, element: 'x' }], [0, 'remove', { id: 2, element: 'x' }], [0, 'read', null, or([], ['x'])]),
  '--checker deliveries': (or) => [
    [0, 'send', 'x'], [1, 'send', 'y'], [0, 'read', null, { order: 'total', delivered: ['x', 'y'] }],
    [1, 'read', null, { order: 'total', delivered: or(['x', 'y'], ['y', 'x']) }],
  ],
  '--checker snapshots': (or) => [[0, 'snapshot', null, { n0: { held: or(97, 100) }, n1: { held: 100, moving: { n0: 3 } } }]],
  '--checker training': (or) => [[0, 'read', null, { workers: 1, step: 2, parameters: sequentialTraining(1)(or(2, 1)) }]],
  '--checker watch': (or) => [
    [0, 'put', 3, { isDone: true, revision: 1 }, 'k'], [0, 'put', 4, { isDone: true, revision: 2 }, 'k'],
    [1, 'watch', '', { from: 1, changes: or([[1, 'k', 3], [2, 'k', 4]], [[2, 'k', 4]]), next: 3 }],
  ],
  '--checker feed': (or) => [
    [0, 'change', { changes: [['k', 3]] }, [[1, 'k', 3]]], [0, 'change', { changes: [['k', 4]] }, [[2, 'k', 4]]],
    [1, 'watch', null, [{ stream: 1, after: null, prefix: '', messages: or([1, 2], [2, 1]).map((at) => ({ changes: [[at, 'k', at + 2]] })) }]],
  ],
  '--checker all-or-compensated': (or) => [
    [0, 'saga', { saga: 's', steps: [['x', 1], ['y', 1]] }],
    [1, 'read', null, { x: { left: 4, taken: { 's/0': 1 } }, y: or<Json>({ left: 4, taken: { 's/1': 1 } }, { left: 5, taken: {} }) }],
  ],

  '--consistency linearizable': common.ownWrite,
  '--consistency sequential': (or) => [[0, 'write', 3], [0, 'cas', [or(4, 3), 5], false], [1, 'read', null, null]],
  '--consistency CCv': common.reply,
  '--consistency CM': common.reply,
  '--consistency CC': common.ownWrite,
  '--consistency PRAM': common.twoWrites,
  '--consistency RYW': common.ownWrite,
  '--consistency RYW-any-order': common.ownWrite,
  '--consistency RYW-graded': common.ownWrite,
  '--consistency MR': common.twoReads,
  '--consistency MR-any-order': common.twoReads,
  '--consistency MR-graded': common.twoReads,
  '--consistency MW': common.twoWrites,
  '--consistency MW-any-order': common.twoWrites,
  '--consistency MW-graded': common.twoWrites,
  '--consistency WFR': common.reply,
  '--consistency WFR-any-order': common.reply,
  '--consistency WFR-graded': common.reply,
  '--consistency read-after-write': common.twoReads,
  '--consistency convergence': (or) => onKey('x', [0, 'write', 3], [1, 'write', 4], ...[0, 1, 0, 1].map((node): Call => [node, 'read', null, or(4, 3 + node)])),
  '--consistency strong-eventual': (or) => [[0, 'increment', { id: 1, by: 3 }], [0, 'read', null, { seen: [1], state: 3 }], [1, 'read', null, { seen: [1], state: or(3, 4) }]],
  ...Object.fromEntries(transactionLattice.map(({ model }) => [`--consistency ${model}`, model.endsWith('committed') ? common.appends : common.transactions])),
};

const questions = [
  ...Object.keys(models).map((name) => `--model ${name}`),
  ...Object.keys(dataKinds).map((name) => `--checker ${name}`),
  ...[...lattice, ...transactionLattice].map(({ model }) => `--consistency ${model}`),
] as readonly Asked[];

test.each(questions)('%s gives one verdict in every format', async (asked) => {
  const [flag, name = ''] = asked.split(' ');
  const wrong: string[] = [];
  for (const isValid of [true, false]) {
    const calls = cases[asked]?.((right, other) => (isValid ? right : other)) ?? expect.fail(`add a case for ${asked}`);
    for (const [format, write] of Object.entries(writers)) {
      const { valid, reason = '' } = await answerOn(write(calls), asked);
      if (valid !== isValid) wrong.push(`${format}: ${valid}, not ${isValid}: ${reason}`);
    }
    for (const received of [events(calls, (ms) => 1.8e12 + ms), writers.records(calls)]) {
      const context = { isNot: !isValid };
      const { pass, message } =
        flag === '--model'
          ? toBeLinearizable.call(context, received, name as ModelName)
          : flag === '--consistency'
            ? toBeConsistent.call(context, received, name)
            : toPass.call(context, received, name as DataKindName);
      if (pass !== isValid) wrong.push(`the matcher: ${message()}`);
    }
  }
  expect(wrong).toEqual([]);
});
