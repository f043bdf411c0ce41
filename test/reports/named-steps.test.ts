import { expect, it } from 'vitest';
import { namedSteps } from '../../reports/sequence/named-steps.ts';
import { stepsOf } from '../../reports/sequence/steps.ts';
import type { Json } from '../../src/core/json.ts';

type Row = readonly [ms: number, node: string, kind: string, name: string, detail: Json];

/** The rows end with a violation at n2, at 9 ms. */
function storyOf(reason: string, ...rows: readonly Row[]) {
  const records = [...rows, [9, 'n2', 'violation', 'rule', reason] as const].map(([ms, node, kind, name, detail]) => ({
    time: ms * 1e6,
    node,
    kind,
    name,
    detail,
  }));
  const { events, state } = namedSteps(reason, {
    steps: stepsOf(records),
    nodes: ['n1', 'n2'],
    termName: 'term',
    placeName: 'entry',
    labels: { decided: 'decided', undecided: '' },
    keys: new Set(['k1', 'k2']),
    withClient: (what) => what,
    clients: new Map(),
  });
  return { text: events.map(({ text }) => text).join(' '), state };
}

it('decisions about the key of the violation are listed, and those about other keys are not', () => {
  const decision = (ms: number, about: string): Row => [
    ms,
    'n2',
    'gauge',
    'explanation',
    { about, text: `drops ${about}` },
  ];
  const { text } = storyOf('n2 has lost k1.', decision(1, 'k1'), decision(2, 'k2'), decision(9, 'k2'));
  expect(text).toContain('n2 drops k1.');
  expect(text).not.toContain('k2');
});

it('a count in a violation is not taken for an entry', () => {
  const held: Row = [1, 'n2', 'held', '48', [{ what: 'x', round: '1', isDecided: true }]];
  expect(storyOf('n2 keeps 48 entries', held).state).toEqual([]);
  expect(storyOf('n2 keeps entry 48', held).state).toHaveLength(1);
});

it('a step says that its message was overtaken, and keeps the order of its sends and probes', () => {
  const { text } = storyOf(
    'n2 is wrong',
    [1, 'n1', 'send', 'n2', { type: 'old' }],
    [2, 'n1', 'send', 'n2', { type: 'new' }],
    [3, 'n2', 'deliver', 'n1', { type: 'new' }],
    [9, 'n2', 'deliver', 'n1', { type: 'old' }],
    [9, 'n2', 'send', 'n1', { type: 'ack' }],
    [9, 'n2', 'gauge', 'commit', 5],
  );
  expect(text).toContain('“old” from n1 (overtaken by a later message); sends “ack” to n1; reports commit 5.');
});
