/** No checker passes a history that gives it nothing to judge, or whose results it does not understand. */

import { describe, expect, it } from 'vitest';
import { append } from '../../checkers/append.ts';
import { consistency } from '../../checkers/spectrum/spectrum.ts';
import type { Checker } from '../../checkers/verdict.ts';
import type { History, Json, Operation } from '../../src/history/operation.ts';
import { dataChecker, dataKinds, workloads, type DataKindName } from '../../src/workloads/index.ts';
import { sequentialTraining } from '../../src/workloads/training/sequential.ts';

type Call = readonly [f: string, input: Json, output?: Json];

/** One call after the other, two seconds apart, and at two nodes in turn. */
const historyOf = (calls: readonly Call[], outcome: Operation['type'] = 'ok'): History =>
  calls.flatMap(([f, input, output = input], i) => {
    const common = { process: i, f, node: `n${1 + (i % 2)}`, ...(f !== 'txn' && { key: 'g-set:1' }) };
    return [
      { ...common, type: 'invoke', value: input, index: 2 * i, time: 2e9 * i },
      { ...common, type: outcome, value: outcome === 'ok' ? output : input, index: 2 * i + 1, time: 2e9 * i + 1e6 },
    ];
  });

interface Case {
  readonly updates: readonly Call[];
  /** With them the history is valid. */
  readonly reads: readonly Call[];
  /** The results that make no sense in the last read. Default: `strangeResults`. */
  readonly strange?: readonly Json[];
}

const strangeResults: readonly Json[] = ['?', { '?': '?' }, [['?']]];
const twice = (call: Call): readonly Call[] => [call, call];
const readAfter = (f: string, input: Json, result: Json): Case => ({
  updates: [[f, input]],
  reads: twice(['read', null, result]),
});
const readsOf = (f: string, result: Json): Case => ({ updates: [], reads: twice([f, null, result]) });

const register = readAfter('write', 1, 1);
const queue: Case = { updates: [['enqueue', 1], ['enqueue', 2]], reads: [['dequeue', null, 1], ['drain', null, [2]]] }; // prettier-ignore
const lists: Case = {
  updates: [['txn', [['append', 'x', 1]]]],
  reads: twice(['txn', [['r', 'x', null]], [['r', 'x', [1]]]]),
};
const crdt = readAfter('add', { id: 1, element: 'a' }, { seen: [1], state: ['a'] });
const chain: Case = {
  updates: [['transfer', { id: 1, from: 'a', to: 'b', amount: 1 }]],
  reads: twice(['read', 6, { transfers: [1], balances: { a: 9 }, blockMs: 100 }]),
};

const cases: Readonly<Record<string, Case>> = {
  linearizable: register,
  causal: register,
  convergence: register,
  levels: register,
  'read-levels': register,
  'synced-reads': register,
  siblings: readAfter('write', 1, [1]),
  append: readAfter('append', 1, [1]),
  updates: readAfter('append', 1, [1]),
  isolation: lists,
  consistency: lists,
  decision: { updates: [], reads: twice(['propose', 1]) },
  suspicions: readsOf('read', []),
  set: readAfter('add', 1, [1]),
  'set-full': readAfter('add', 1, [1]),
  queue,
  'total-queue': queue,
  counter: readAfter('add', 2, 2),
  'pn-counter': readAfter('add', 2, 2),
  echo: { updates: [], reads: twice(['echo', 1]) },
  kafka: {
    updates: [['send', [['send', 'p', 1]], [['send', 'p', [0, 1]]]]],
    reads: twice(['poll', [['poll']], [['poll', { p: [[0, 1]] }]]]),
  },
  // It only counts outcomes. The checker `kafka` of the same workload reads the results.
  'kafka-txn': { updates: [], reads: [['txn', [['send', 'p', 1]]]], strange: [] },
  'unique-ids': { updates: [], reads: [['generate', null, 1]], strange: [null] },
  bank: { ...readAfter('transfer', { from: 0, to: 1, amount: 1 }, [4, 6]), strange: [...strangeResults, [4, 5], null] },
  transfers: chain,
  finality: chain,
  'long-fork': { updates: [['txn', [['w', 'x', 1]]]], reads: twice(['txn', [['r', 'x', null]], [['r', 'x', 1]]]) },
  'causal-reverse': readAfter('write', 1, [1]),
  monotonic: readsOf('read', { x: 1 }),
  // These two judge only whether an operation succeeded.
  g2: { updates: [], reads: [['insert', [1, null]]], strange: [] },
  holders: { updates: [], reads: [['acquire', null, 1]], strange: [] },
  crdt,
  'strong-eventual': crdt,
  deliveries: readAfter('send', 1, { order: 'total', delivered: [1] }),
  barrier: { updates: [], reads: [['enter', 1, 0]] },
  tasks: {
    updates: [['enqueue', 7]],
    reads: [
      ['take', null, { id: 1, lease: 1, value: 7 }],
      ['done', { id: 1, lease: 1 }],
      ['count', null, 0],
    ],
  },
  snapshots: { ...readsOf('snapshot', { n1: { held: 100 } }), strange: [...strangeResults, {}] },
  training: {
    updates: [],
    reads: [['read', null, { workers: 1, step: 1, parameters: [...sequentialTraining(1)(1)] }]],
  },
  watch: {
    updates: [['put', 5, { revision: 1, isDone: true }]],
    reads: [['watch', null, { from: 1, next: 2, changes: [[1, 'g-set:1', 5]] }]],
  },
  feed: {
    updates: [['change', { changes: [['a', 5]] }, [[1, 'a', 5]]]],
    reads: [['watch', null, [{ stream: 1, messages: [{ changes: [[1, 'a', 5]] }] }]]],
  },
  'all-or-compensated': readAfter('saga', { saga: 's', steps: [['a', 1]] }, { a: { left: 1, taken: { 's/0': 1 } } }),
};

/** Test commands return exit codes, and have tests of their own. */
const ofWorkloads = workloads
  .flatMap((workload) => workload.checkers(1000))
  .filter(({ name }) => name !== 'test-commands');
const all: readonly Checker[] = [
  ...Object.keys(dataKinds).map((name) => dataChecker(name as DataKindName)),
  ...ofWorkloads,
  ...ofWorkloads.flatMap((checker) => checker.ofLess?.({ mayLose: false }) ?? []),
  consistency('serializable'),
];

describe.each([...Map.groupBy(all, ({ name }) => name)])('%s', (name, variants) => {
  // A new checker fails here until it has a case.
  const { updates, reads, strange = strangeResults } = cases[name] as Case;
  const calls = [...updates, ...reads];
  const checker = variants[0] as Checker;

  it('passes a correct history, but not if it does not understand a result', () => {
    expect(checker.check(historyOf(calls)).reason).toBeUndefined();
    const [f, input] = reads.at(-1) as Call;
    expect(
      strange.filter((result) => checker.check(historyOf(calls.with(-1, [f, input, result]))).valid === true),
    ).toEqual([]);
  });

  it('has no verdict without operations, without a success, or without a read', () => {
    const histories = [[], historyOf(calls, 'info'), historyOf(calls, 'fail'), historyOf(updates)];
    for (const variant of variants)
      expect(histories.map((history) => variant.check(history).valid)).toEqual(histories.map(() => 'unknown'));
  });
});

it.each<[DataKindName, object]>([
  ['set', { isChecked: false }],
  ['pn-counter', { isChecked: false }],
  ...(['set-full', 'counter', 'deliveries'] as const).map((name): [DataKindName, object] => [
    name,
    { valid: true, checks: [{ status: 'not-checked' }] },
  ]),
])('%s says that it had no final read', (name, expected) => {
  const { updates, reads } = cases[name] as Case;
  const [f] = updates[0] as Call;
  expect(dataChecker(name).check(historyOf([...updates, ...reads, [f, 3]]))).toMatchObject(expected);
});

it.each<[DataKindName, Call]>([
  ['counter', ['inc', 'five']],
  ['pn-counter', ['add', [5]]],
  ['holders', ['acquire', { leaseMs: '5s' }, 2]],
])('%s refuses an argument that it does not understand', (name, call) => {
  expect(dataChecker(name).check(historyOf([call])).reason).toMatch(/ takes .*, not /);
});

it('a counter within its bounds must be the sum of some additions', () => {
  const verdictOn = (value: number) => {
    const history = historyOf([['add', 3], ['add', 4], ['read', null, value]]); // prettier-ignore
    return dataChecker('counter').check(
      history.map((one) => (one.f === 'add' && one.type === 'ok' ? { ...one, type: 'info' } : one)),
    );
  };
  expect([0, 1, 2, 3, 4, 5, 6, 7].filter((value) => verdictOn(value).valid === true)).toEqual([0, 3, 4, 7]);
});

it.each<[string, Json]>([
  ['a read', [['r', 'x', []]]],
  ['another key', [['append', 'y', 2]]],
  ['another element', [['append', 'x', 3]]],
  ['no step', []],
])('an append that completes with %s has no verdict', (_, result) => {
  const history = historyOf([...lists.updates, ...lists.reads, ['txn', [['append', 'x', 2]], result]]);
  expect(consistency('serializable').check(history).reason).toContain('other steps');
});

it.each([
  ['append', append()],
  ['add', dataChecker('set')],
])('a run that ends at a stale read after an %s claims no loss', (f, checker) => {
  const stale: readonly Call[] = [[f, 1], ['read', null, []]]; // prettier-ignore
  const { valid, loss } = checker.check(historyOf(stale));
  expect({ valid, loss }).toEqual({ valid: false, loss: undefined });
  expect(checker.check(historyOf([...stale, ['read', null, []]])).loss).toMatchObject({ lost: 1 });
});

it('an element is lost although a leader had read it before the healing', () => {
  const history = historyOf([['append', 1], ['read', null, [1]], ['heal', null], ['read', null, []]]) // prettier-ignore
    .map((line): Operation => {
      const { index, f, type, time } = line;
      if (f === 'heal') return { index, process: 'nemesis', f, type: type === 'ok' ? 'info' : type, value: null, time };
      return { ...line, node: line.process === 3 ? 'n2' : 'n1' };
    });
  expect(append().check(history).loss).toMatchObject({ lost: 1, acknowledged: 1 });
});
