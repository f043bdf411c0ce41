import { describe, expect, it } from 'vitest';
import { dataChecker } from '../../../src/workloads/index.ts';
import { historyOf } from '../../../src/history/history-of.ts';
import { readColumnsSync } from '../../../src/history/read-columns.ts';
import type { Json } from '../../../src/history/operation.ts';
import { history, type Line } from '../build.ts';

const at = (ms: number, process: number, f: string, asked: Json, answered: Json = asked): Line[] => [
  [process, 'invoke', f, asked, { time: ms * 1e6 }],
  [process, 'ok', f, answered, { time: (ms + 1) * 1e6 }],
];
const send = (ms: number, value: number, offset: number): Line[] =>
  at(ms, 0, 'send', [['send', 'x', value]], [['send', 'x', [offset, value]]]);
const poll = (ms: number, process: number, ...messages: readonly (readonly [number, number])[]): Line[] =>
  at(ms, process, 'poll', [['poll']], [['poll', { x: messages }]]);

it('the Kafka checker reports waiting messages and consumer lag over time', () => {
  const slow = history(
    ...at(0, 1, 'assign', ['x']),
    ...send(10, 1, 0),
    ...send(20, 2, 1),
    ...poll(50, 1, [0, 1]),
    ...poll(60, 1, [1, 2]),
  );
  // Message 2 was there at 21 ms, and the poll at 50 ms did not return it.
  const verdict = dataChecker('kafka', { lagMs: 29, drained: true }).check(slow);
  expect(verdict).toMatchObject({
    valid: true,
    counts: { waiting: 2, lagMs: 29, unseen: 0 },
    overTime: {
      'Messages waiting': [1, 2, 1, 0].map((value, i) => ({ time: [11, 21, 51, 61].map((ms) => ms * 1e6)[i], value })),
      'Lag in ms': [
        { time: 50e6, value: 29 },
        { time: 60e6, value: 0 },
      ],
    },
  });
  expect(dataChecker('kafka', { lagMs: 28 }).check(slow)).toMatchObject({ valid: false, violations: { lag: 1 } });
});

it('a consumer does not lag on a partition that was revoked from it', () => {
  const moved = history(...at(0, 1, 'assign', ['x']), ...at(5, 1, 'assign', []), ...send(10, 1, 0), ...at(900, 1, 'poll', [['poll']], [['poll', {}]])); // prettier-ignore
  expect(dataChecker('kafka', { lagMs: 1 }).check(moved).violations).toEqual({});
});

it('partitions that were rebalanced during a transaction are read from Jepsen’s histories', () => {
  const lines = (log: string): string =>
    [
      '{:process 1, :type :invoke, :f :subscribe, :value [x], :time 0}',
      '{:process 1, :type :ok, :f :subscribe, :value [x], :time 1}',
      '{:process 0, :type :invoke, :f :send, :value [[:send x 1]], :time 2}',
      '{:process 0, :type :ok, :f :send, :value [[:send x [0 1]]], :time 3}',
      '{:process 1, :type :invoke, :f :txn, :value [[:poll] [:poll]], :time 4}',
      `{:process 1, :type :ok, :f :txn, :value [[:poll {x [[0 1]]}] [:poll {x [[0 1]]}]], :time 5${log}}`,
    ].join('\n');
  const judged = (log: string) =>
    dataChecker('kafka').check(historyOf(readColumnsSync(Buffer.from(lines(log)), {}).columns));
  expect(judged('').violations).toEqual({ 'int-nonmonotonic-poll': 1 });
  expect(judged(', :rebalance-log [{:type :revoked, :keys [x]}]').valid).toBe(true);
});

describe('Jepsen’s final polls', () => {
  const call = (f: string, input: string, output = input, type = 'ok'): string =>
    `{:process 0, :type :invoke, :f :${f}, :value ${input}}\n{:process 0, :type :${type}, :f :${f}, :value ${output}}\n`;
  const sent = (value: number): string => call('send', `[[:send 1 ${value}]]`, `[[:send 1 [${value} ${value}]]]`);
  const polled = (messages: string, type = 'ok'): string =>
    call('poll', '[[:poll]], :poll-ms 1000', `[[:poll {${messages}}]], :poll-ms 1000`, type);
  const seek = (key = 1, flag = true): string => call('assign', `(${key}), :seek-to-beginning? ${flag}`);
  const [first, both, none] = [polled('1 [[1 1]]'), polled('1 [[1 1] [2 2]]'), polled('')];

  it.each([
    ['may read a partition again', [both, seek(), both, none], true],
    ['may not do so without a seek', [both, seek(1, false), both], false],
    ['show that a message never arrives', [seek(), first, none], false],
    ['decide nothing if they fail', [first, seek(), polled('', 'fail')], 'unknown'],
    ['decide nothing while messages still arrive', [seek(), none, first], 'unknown'],
    ['decide nothing about other partitions', [first, seek(2), none], 'unknown'],
    ['are not final if a send follows', [seek(), first, none, sent(3)], true],
  ])('%s', (_, calls, valid) => {
    const { columns } = readColumnsSync(Buffer.from([sent(1), sent(2), ...calls].join('')), {});
    expect(columns.unread ?? []).toEqual([]);
    expect(dataChecker('kafka').check(historyOf(columns)).valid).toBe(valid);
  });
});

describe('in a consumer group', () => {
  const consume = (offset: number): Json => ['consume', { x: [[offset, offset]] }];
  const output: Json = ['send', 'x', [2, 2]];

  it.each<readonly [string, 'ok' | 'fail' | 'info', readonly Json[], number, readonly string[]]>([
    ['a member continues after a commit', 'ok', [consume(0)], 1, []],
    ['a commit forbids a repetition', 'ok', [consume(0)], 0, ['group-duplicate']],
    ['an abort allows a repetition', 'fail', [consume(0), ['abort']], 0, []],
    ['an abort forbids moving on', 'fail', [consume(0), ['abort']], 1, ['group-skip']],
    ['an unknown outcome allows a repetition', 'info', [consume(0)], 0, []],
    ['an unknown outcome allows moving on', 'info', [consume(0)], 1, []],
    [
      'a polled message shows that the offsets were committed too',
      'info',
      [consume(0), output],
      0,
      ['group-duplicate'],
    ],
    ['a killed client may have consumed anything', 'info', [['consume']], 1, []],
    ['a fenced producer must not commit', 'ok', [output, ['fence']], 0, ['fenced-commit']],
  ])('%s', (_, type, steps, next, kinds) => {
    const log = [0, 1, ...(steps.includes(output) ? [2] : [])].map((offset) => [offset, offset] as const);
    const calls = history(
      ...send(0, 0, 0),
      ...send(2, 1, 1),
      [1, 'invoke', 'txn', steps],
      [1, type, 'txn', steps],
      ...at(10, 2, 'txn', [['consume']], [consume(next)]),
      ...poll(12, 3, ...log),
    );
    const { valid, violations } = dataChecker('kafka').check(calls);
    expect([valid, Object.keys(violations)]).toEqual([kinds.length === 0, kinds]);
  });
});
