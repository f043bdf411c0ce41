import { expect, test } from 'vitest';
import { lateCopiesUs } from '../../../src/cluster/network-model/network.ts';
import { suspicions } from '../../../src/workloads/suspicions/checker.ts';
import { suspicionsPicture } from '../../../src/workloads/suspicions/picture.ts';
import { history, type Line } from '../../checkers/build.ts';

const at = (seconds: number): { time: number } => ({ time: Math.round(seconds * 1e9) });
const kill = (from: number, to: number): Line[] => [
  ['nemesis', 'info', 'start-kill', { id: 0, shape: 'one', done: { nodes: ['n2'] } }, at(from)],
  ['nemesis', 'info', 'stop-kill', { id: 0 }, at(to)],
];
const asked = (seconds: number, suspected: string[]): Line[] => [
  [0, 'invoke', 'read', null, at(seconds)],
  [0, 'ok', 'read', suspected, at(seconds + 0.001)],
];
const told = (...lines: readonly Line[][]) =>
  history(...lines.flat().sort(([, , , , a], [, , , , b]) => (a?.time ?? 0) - (b?.time ?? 0))).map((operation) => ({
    ...operation,
    node: 'n1',
  }));
const judged = (...lines: readonly Line[][]) => suspicions().check(told(...lines));

test('a node that stays down must be suspected', () => {
  expect(judged(kill(1, 5), asked(1.5, []), asked(4, ['n2']), asked(8, [])).valid).toBe(true);
  expect(judged(kill(1, 5), asked(4, [])).reason).toBe('n1 does not suspect n2, which has been down for 3 s');
});

test('a dead node may be trusted for as long as the copy of its heartbeat can be late', () => {
  const before = (kind: string): Line[] => [
    ['nemesis', 'info', `start-${kind}`, { id: 1, shape: 'duplicate-all', done: { nodes: ['n1', 'n2'] } }, at(0)],
    ['nemesis', 'info', `stop-${kind}`, { id: 1 }, at(0.99)],
  ];
  // The latest copy, and then the detector's longest timeout and one more heartbeat interval.
  const trustedUntilS = 1 + Math.max(...lateCopiesUs) / 1e6 + 0.85;
  expect(judged(before('packet'), kill(1, 5), asked(trustedUntilS, [])).valid).toBe(true);
  expect(judged(before('packet'), kill(1, 5), asked(3.95, [])).valid).toBe(false);
  expect(judged(before('partition'), kill(1, 5), asked(trustedUntilS, [])).valid).toBe(false);
});

test('no live node may be suspected in the end', () => {
  expect(judged(kill(1, 2), asked(5, ['n2']), asked(6, [])).valid).toBe(true);
  expect(judged(kill(1, 2), asked(5, ['n2']), asked(6, ['n2'])).reason).toBe(
    'n1 still suspects n2 3 s after all faults were over',
  );
});

test('the picture shows which node suspected which', () => {
  const picture = suspicionsPicture(told(asked(1, []), asked(2, ['n2']), asked(3, ['n2', 'n3']), asked(4, [])));
  expect(picture?.lanes).toMatchObject([
    {
      name: 'n1',
      marks: [
        { name: 'n2', from: 2.001e9, to: 4_001_000_000 },
        { name: 'n3', from: 3.001e9, to: 4_001_000_000 },
      ],
    },
  ]);
});
