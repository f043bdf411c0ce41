/** The steps that explain the violation of a protocol, from small made-up traces. */

import { describe, expect, it } from 'vitest';
import { chainTo, stepsOf } from '../../../reports/explanation/graph.ts';
import { explanationOf } from '../../../reports/explanation/select.ts';
import { labelOf, plainSentence, wordCount } from '../../../reports/explanation/wording.ts';
import { inputOfRun } from '../../../reports/summary/input.ts';
import { summarise } from '../../../reports/summary/summary.ts';
import type { Json } from '../../../src/core/json.ts';
import type { ViolationSubject } from '../../../src/history/violation-subject.ts';
import type { History } from '../../../src/history/operation.ts';
import type { TraceRecord } from '../../../src/store/run.ts';
import { isNodeRecord } from '../../../src/store/trace.ts';
import { sampleRun } from '../sample-run.ts';
import { migrateTraceRecord } from '../../../src/store/migrations/trace.ts';

const at = (ms: number, node: string, kind: string, name = kind, detail: Json = null): TraceRecord =>
  migrateTraceRecord({
    time: ms * 1e6,
    node,
    kind,
    name,
    detail,
  });
const decides = (ms: number, node: string, about: string, text: string) =>
  at(ms, node, 'gauge', 'explanation', { about, text });
const holds = (ms: number, node: string, slot: number, what: string) =>
  at(ms, node, 'held', String(slot), [{ what, round: '1', isDecided: true }]);
const message = (ms: number, from: string, to: string, body: Json) => [
  at(ms, from, 'send', to, body),
  at(ms + 1, to, 'deliver', from, body),
];

const sample = sampleRun({ ratePerS: 1 });

/** The records are followed by a violation at n2, at 900 ms. */
function explain(
  records: readonly TraceRecord[],
  subject: ViolationSubject | null,
  { reason = 'it is wrong', history = [] as History, nodes = ['n1', 'n2', 'n3'], isShrunk = false } = {},
) {
  const course = [...records, { ...at(900, 'n2', 'violation', 'rule', reason), ...(subject && { subject }) }];
  const broken = [{ node: 'n2', atMs: 900, name: 'rule', message: reason }];
  const invariants = { valid: false, reason, broken };
  const run = inputOfRun({
    ...sample,
    test: { ...sample.test, nodes, holdings: { place: 'slot', legend: '' } },
    history,
    course,
    trace: course.filter(isNodeRecord),
    results: {
      version: 1,
      valid: false,
      reason,
      checkers: { invariants },
      tookMs: {},
      hash: null,
    },
  });
  const explanation = explanationOf({ ...run, isShrunk }, summarise(run), null);
  return { explanation, rows: explanation?.steps.map(({ node, text }) => `${node} ${text}`) ?? [] };
}

describe('the subject of a violation', () => {
  const records = [holds(1, 'n1', 1, 'a'), holds(2, 'n1', 2, 'b'), holds(3, 'n3', 2, 'b')];

  it('selects the same rows however the violation is worded', () => {
    const [first, ...others] = ['slot 1 differs', 'slot #1 differs', 'n3 is right about slot 2', ''].map((reason) =>
      explain(records, { slots: [1] }, { reason }),
    );
    expect(first?.rows).toEqual(['n1 Has slot 1: “a” (term 1), decided.', 'n2 The invariant “rule” is violated.']);
    for (const other of others) expect(other).toEqual(first);
  });

  it('comes from its sentence if it has no fields', () => {
    expect(explain(records, null, { reason: 'slot #2 differs' }).rows[0]).toContain('Has slot 2');
  });

  it('finds each of its values in the messages of a protocol that describes no state', () => {
    const sends = (ms: number, node: string, slot: number, value: string) =>
      at(ms, node, 'send', 'n3', { type: 'chosen', slot, value });
    const all = [sends(1, 'n1', 1, 'red'), sends(2, 'n1', 0, 'red'), sends(900, 'n2', 0, 'blue')];
    expect(explain(all, { slots: [0], values: ['blue', 'red'] }).rows.slice(0, -1)).toEqual([
      expect.stringMatching(/^n1 Sends.*slot 0.*red/),
      expect.stringMatching(/^n2 Sends.*slot 0.*blue/),
    ]);
  });

  it('picks its own decision from the many of one step', () => {
    const decisions = Array.from({ length: 20 }, (_, slot) => decides(900, 'n2', `slot ${slot}`, `fills slot ${slot}`));
    expect(explain(decisions, { slots: [7] }).rows[0]).toBe('n2 Fills slot 7.');
  });
});

it('a node that voted for both leaders is shown with what its disk lost, and what it read at its restart', () => {
  const { rows, explanation } = explain(
    [
      ...message(1, 'n3', 'n1', { type: 'vote' }),
      at(2, 'n1', 'probe', 'role', 'leader'),
      at(5, 'n3', 'exit'),
      at(5, 'n3', 'file', 'loses 1 unsynced write of state'),
      at(6, 'n3', 'start'),
      at(6, 'n3', 'recovery', 'state', '{"term":1,"votedFor":null}'),
      ...message(899, 'n3', 'n2', { type: 'vote' }),
      at(900, 'n2', 'probe', 'role', 'leader'),
    ],
    { nodes: ['n1'] },
  );
  expect(rows).toEqual([
    'n3 Sends “vote” to n1.',
    'n1 Gets “vote” from n3; becomes leader.',
    'n3 Goes down; its disk loses 1 unsynced write of state.',
    'n3 Restarts, and reads state: (term 1, votedFor null).',
    'n3 Sends “vote” to n2.',
    'n2 Gets “vote” from n3; becomes leader.',
    'n2 Detects a violation of “rule” involving n1.',
  ]);
  expect(explanation?.links).toEqual([
    { from: 0, to: 1 },
    { from: 4, to: 5 },
  ]);
  expect(explanation?.damage).toBeUndefined();
});

it('a step says that its message was late and overtaken', () => {
  const old = { type: 'old' };
  const records = [
    at(1, 'n1', 'send', 'n2', old),
    ...message(2, 'n1', 'n2', { type: 'new' }),
    at(900, 'n2', 'deliver', 'n1', old),
  ];
  expect(explain(records, {}).rows).toContain('n2 Gets “old” from n1 (out of order, 899 ms old).');
});

it('a response after a sync follows from the request of its receiver', () => {
  const steps = stepsOf([
    ...message(1, 'n1', 'n2', 'ask'),
    ...message(3, 'n3', 'n2', 'ask'),
    at(5, 'n2', 'sync'),
    ...message(5, 'n2', 'n1', 'yes'),
  ]);
  expect(chainTo(steps.at(-1), 9).map(({ ns }) => ns / 1e6)).toEqual([6, 5, 2, 1]);
});

it('the flaw that a narrator reports is the damage', () => {
  const narrated = (ms: number, id: number, detail: Json) => at(ms, 'n1', 'narrated', `transaction ${id}`, detail);
  const { rows, explanation } = explain(
    [
      narrated(1, 8, { text: 'a votes no' }),
      narrated(2, 9, { text: 'b votes yes' }),
      narrated(3, 8, { text: 'it commits', flaw: 'a vote is missing' }),
    ],
    { topics: ['transaction 8'] },
  );
  expect(rows.slice(0, -1)).toEqual(['n1 A votes no.', 'n1 It commits; but a vote is missing.']);
  expect(explanation?.damage).toBe(1);
});

it('a wordy protocol gets at most 200 words without JSON or hashes, and keeps its payloads in the details', () => {
  const body = {
    type: 'store',
    key: 'k1',
    digest: '9f86d081884c7d659a2feaa0c55ad015',
    owner: { id: 3878026552016902 },
  };
  const records = Array.from({ length: 90 }, (_, i) => {
    const [from = '', to = ''] = i % 2 === 0 ? ['n2', 'n1'] : ['n1', 'n2'];
    return [
      ...message(810 + i, from, to, body),
      decides(811 + i, to, 'k1', `takes ${JSON.stringify(body)}${' again'.repeat(i)}`),
    ];
  }).flat();
  const { rows, explanation } = explain(records, { keys: ['k1'], nodes: ['n1'] });
  expect(rows.length).toBeGreaterThan(3);
  expect(wordCount(rows.join(' '))).toBeLessThanOrEqual(200);
  expect(rows.join(' ')).not.toMatch(/[{}"]|[\da-f]{12}/);
  expect(explanation?.steps[0]?.details).toContainEqual(expect.stringContaining(JSON.stringify(body)));
});

it('timestamps and names are not taken for hashes', () => {
  const text = 'Keeps 1767225600123 of read-index-confirmed in 0000000000000001-0000000000000002.wal.';
  expect(plainSentence(text)).toBe(text);
});

it('a minimal run on one node has all its operations and faults', () => {
  const writes = Array.from({ length: 15 }, (_, value) =>
    (['invoke', 'ok'] as const).map((type) => ({ process: 0, type, f: 'write', value, node: 'n2' })),
  ).flat();
  const pause = ['start-pause', 'stop-pause'].map(
    (f) =>
      ({ process: 'nemesis', type: 'info', f, value: { id: 0, shape: 'listed', done: { nodes: ['n2'] } } }) as const,
  );
  const history = [...pause, ...writes].map((one, index) => ({ ...one, index, time: index * 1e6 }));
  expect(explain([], {}, { history, nodes: ['n2'], isShrunk: true }).rows.slice(0, -1)).toEqual([
    'n2 Fault: pause.',
    ...Array.from({ length: 15 }, (_, value) => `n2 Process 0: write ${value}.`),
  ]);
});

it('an earlier transaction on the key is shown if its node returns to it', () => {
  const texts = [
    [1, 'b prepares k1'],
    [1, 'b commits'],
    [2, 'b prepares k2'],
    [3, 'b prepares k1'],
    [3, 'b commits'],
    [2, 'b commits'],
    [1, 'b gets the commit again'],
    [4, 'b prepares k1'],
  ] as const;
  const { rows, explanation } = explain(
    texts.map(([id, text], ms) => at(ms, 'n1', 'narrated', `transaction ${id}`, { text })),
    { keys: ['k1'], topics: ['transaction 3', 'transaction 4'] },
  );
  expect(rows.slice(0, -1)).toEqual(
    texts.filter(([id]) => id !== 2).map(([id, text]) => `n1 Transaction ${id}: ${text}.`),
  );
  expect(explanation?.damage).toBeUndefined();
});

it('a session leads to its key, whose state is shown before a node restores another', () => {
  const { rows } = explain(
    [
      at(1, 'n1', 'request', 'process 3', { body: { f: 'acquire', key: 'a', session: 77, sequence: 1 } }),
      at(2, 'n1', 'things', 'a', {
        f: 'acquire',
        session: 77,
        came: [{ name: 'token 1', session: 77 }],
        state: 'held',
      }),
      at(3, 'n1', 'things', 'b', { f: 'acquire', session: 78 }),
      decides(4, 'n3', 'snapshot', 'restores a as free'),
    ],
    { nodes: ['n3'], sessions: [77], topics: ['snapshot'] },
  );
  expect(rows.slice(0, -1)).toEqual([
    'n1 Applies “acquire a” of process 3; adds token 1; now held.',
    'n3 Restores a as free.',
  ]);
});

it('what a replica lost has its own row, and many lost files are counted', () => {
  const { rows } = explain(
    [
      at(1, 'n2', 'narrated', 'k1', { text: 'adds 1', values: ['[]', '[1]'] }),
      at(2, 'n2', 'exit'),
      ...['a', 'b', 'c', 'd'].map((file) => at(2, 'n2', 'file', `loses 1 unsynced write of ${file}`)),
      at(3, 'n2', 'start'),
      at(4, 'n2', 'narrated', 'k1', { text: 'adds 2', values: ['[]', '[2]'] }),
    ],
    { keys: ['k1'] },
  );
  expect(rows).toContain('n2 Goes down; its disk loses changes to at least 4 files.');
  expect(rows).toContain('n2 Has lost state: k1 was [1] before its restart, and is now [].');
});

it.each([
  ['drop', true],
  ['deliver', false],
])('a message about the subject is called overtaken after a %s: %s', (kind, isShown) => {
  const body = { type: 'request', key: 'k1' };
  const fate = kind === 'drop' ? at(1, 'n1', kind, 'n2', body) : at(2, 'n2', kind, 'n1', body);
  const { rows } = explain([at(1, 'n1', 'send', 'n2', body), fate, ...message(899, 'n1', 'n2', { type: 'ack' })], {
    keys: ['k1'],
  });
  expect(rows.join(' ').includes('to n2; it is lost, and the later “ack” arrives without it')).toBe(isShown);
});

it('a duplicate has one send and both arrivals', () => {
  const [other, body] = [
    { type: 'write', id: 1 },
    { type: 'write', id: 2 },
  ];
  const { rows } = explain(
    [...message(1, 'n1', 'n2', other), ...message(898, 'n1', 'n2', body), at(900, 'n2', 'deliver', 'n1', body)],
    {},
  );
  expect(rows.slice(0, -1)).toEqual([
    'n1 Sends “write id 2” to n2.',
    'n2 Gets “write id 2” from n1.',
    'n2 Gets “write id 2” from n1 (duplicated by the network).',
  ]);
});

it('a second slot of the subject is shown if nodes differ there', () => {
  const { rows } = explain([holds(1, 'n2', 1, 'a'), holds(2, 'n1', 1, 'b'), holds(3, 'n1', 2, 'c')], { slots: [2, 1] });
  expect(rows[0]).toBe('n2 Has slot 1: “a” (term 1), decided.');
});

it('a response before a slot is decided is shown, and a long batch is counted', () => {
  const { rows } = explain(
    [
      decides(1, 'n1', 'slot 1', 'prepares slot 1'),
      at(1, 'n1', 'reply', 'process 0', { body: { type: 'ok' } }),
      at(1, 'n1', 'held', '1', [{ what: 'a', round: '1', isDecided: false }]),
      holds(2, 'n2', 1, Array.from({ length: 9 }, (_, i) => `read k${i} (${i}.1)`).join(', ')),
    ],
    { slots: [1] },
  );
  expect(rows[0]).toContain('in the same step responds “ok” to process 0');
  expect(rows[1]).toContain('a batch of 9 that begins with “read k0”');
});

it.each([
  ['as leader of term 3 commits up to entry 28', 'commits'],
  ['has the 3 promises that it needs', 'has 3 promises'],
  ['participant a has waited 504 ms', 'has waited'],
  ['cars gets “take s45/0”', 'gets take'],
  ['wins term 3 with the votes of n1', 'wins term 3'],
  ['the decision to commit is in the log', 'decision'],
  ['has a commit proof for 10 in view 0', 'has commit proof'],
  ['votes yes; sends “prepare” to n1', 'votes yes'],
  ['sends pre-abort, since n1 is in wait', 'sends pre-abort'],
])('the label of “%s” is “%s”', (clause, label) => {
  expect(labelOf(clause)).toBe(label);
});

it.each([
  [1, true],
  [2, false],
])('a decision in term 2 on a response of term %i says so: %s', (term, isOld) => {
  const records = [
    ...message(1, 'n2', 'n1', { type: 'ask', term }),
    ...message(2, 'n1', 'n2', { type: 'yes', term }),
    decides(3, 'n2', 'slot 1', 'counts the vote of n1'),
    ...message(3, 'n2', 'n3', { type: 'won', term: 2 }),
  ];
  expect(
    explain(records, { slots: [1] })
      .rows.join()
      .includes('n1 last responded in term'),
  ).toBe(isOld);
});

it('a conflict of two values shows the first decision for each, however many follow', () => {
  const verbs = ['accepts 20', 'accepts 10', 'votes', 'waits', 'asks', 'counts', 'reports', 'retries', 'sleeps'];
  const records = verbs.map((verb, i) =>
    decides(i + 1, i < 2 ? 'n1' : `n${2 + (i % 2)}`, 'k1', `${verb} ${'again and '.repeat(16)}again`),
  );
  const { rows } = explain(records, { keys: ['k1'], values: [20, 10], nodes: ['n2', 'n3'] });
  expect(rows.join('\n')).toMatch(/^n1 Accepts 20 .*\nn1 Accepts 10 /);
});

it('a long decision keeps its last inputs', () => {
  const inputs = [1, 2, 3, 4, 5, 6].map((n) => `n${n}: history ${n} up to 2 of view 0`).join(', ');
  const { rows } = explain([decides(1, 'n2', 'slot 1', `begins with history 1, given ${inputs}`)], { slots: [1] });
  expect(rows[0]).toBe(`n2 Begins with history 1, given ${inputs}.`);
});

it('the banner of a violated invariant quotes the last decision of its node', () => {
  const records = [
    decides(1, 'n2', 'slot 1', 'votes yes'),
    decides(895, 'n2', 'slot 1', 'aborts alone'),
    decides(897, 'n1', 'slot 1', 'commits'),
  ];
  expect(explain(records, { slots: [1] }).explanation?.cause).toBe('Just before, on n2 at 0.895 s: Aborts alone.');
  expect(explain(records.slice(0, 1), { slots: [1] }).explanation?.cause).toBeUndefined();
});

it('a stall has the message that was lost for good, and not a heartbeat that later ones have replaced', () => {
  const lost = (ms: number, body: Json) => [at(ms, 'n1', 'send', 'n2', body), at(ms, 'n1', 'drop', 'n2', body)];
  const heartbeats = [300, 5000, 8000].flatMap((ms) => message(ms, 'n1', 'n2', { type: 'heartbeat', ms }));
  const course = [...lost(100, { type: 'heartbeat', ms: 100 }), ...lost(200, { type: 'commit' }), ...heartbeats];
  const call = { process: 0, f: 'write', key: 'k1', value: 1, node: 'n2' } as const;
  const finding = { kind: 'no-progress', reason: 'nothing succeeds', operation: 0, others: [] };
  const checkers = { progress: { valid: false, findings: [finding] } };
  const run = inputOfRun({
    ...sample,
    history: [
      { ...call, index: 0, type: 'invoke', time: 7e9 },
      { ...call, index: 1, type: 'info', time: 9e9 },
    ],
    course,
    trace: [],
    results: {
      version: 1,
      valid: false,
      checkers,
      tookMs: {},
      hash: null,
    },
  });
  const early = explanationOf(run, summarise(run), finding)?.steps.filter(({ ns }) => ns < 1e9);
  expect(early?.map(({ text }) => text)).toEqual([expect.stringMatching(/“commit” \(lost/)]);
});
