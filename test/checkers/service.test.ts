import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { serviceUnderFaults, untested } from '../../checkers/service.ts';
import type { History } from '../../src/history/operation.ts';
import { readHistory } from '../../src/history/reader.ts';
import { corpusTest } from '../corpus.ts';
import { history, type Line } from './build.ts';

const at = (seconds: number): { time: number } => ({ time: seconds * 1e9 });

/** From `from` on, each half second a client asks and gets this answer. */
const asked = (from: number, to: number, type: 'ok' | 'fail'): Line[] =>
  Array.from({ length: (to - from) * 2 }, (_, i): Line[] => [
    [0, 'invoke', 'read', null, at(from + i / 2)],
    [0, type, 'read', null, at(from + i / 2 + 0.01)],
  ]).flat();
const begun = (kind: string, id: number, seconds: number): Line[] => [
  ['nemesis', 'invoke', `start-${kind}`, { id }, at(seconds)],
  ['nemesis', 'info', `start-${kind}`, { id }, at(seconds)],
];
const ended = (kind: string, id: number, seconds: number): Line[] => [
  ['nemesis', 'invoke', `stop-${kind}`, { id }, at(seconds)],
  ['nemesis', 'info', `stop-${kind}`, { id }, at(seconds)],
];
const healed = (seconds: number): Line[] => [
  ['nemesis', 'invoke', 'heal', null, at(seconds)],
  ['nemesis', 'info', 'heal', null, at(seconds)],
];

test('faults test nothing if an earlier fault has left the system down', () => {
  const dead = history(
    ...asked(0, 1, 'ok'),
    ...begun('kill', 0, 1),
    ...asked(1, 4, 'fail'),
    ...ended('kill', 0, 4),
    ...asked(4, 6, 'fail'),
    ...begun('partition', 1, 6),
    ...asked(6, 15, 'fail'),
    ...ended('partition', 1, 15),
    ...asked(15, 20, 'fail'),
    ...healed(20),
    ...asked(20, 30, 'ok'),
  );
  expect(serviceUnderFaults(dead)).toEqual({
    tested: { fromNs: 1e9, toNs: 20e9 },
    idle: [{ fromNs: 4e9, toNs: 20e9 }],
  });
  expect(untested(dead)?.reason).toMatch(/for 16 s of the 19 s under faults no operation succeeded/);
  expect(untested(dead)?.advice).toContain('--fault-interval 40 --time-limit 400');
});

test('no fault is blamed for an outage that began before the first one', () => {
  const late = history(
    ...asked(0, 1, 'fail'),
    ...begun('kill', 0, 1),
    ...ended('kill', 0, 2),
    ...asked(2, 20, 'fail'),
    ...healed(20),
  );
  expect(untested(late)?.reason).toContain('no operation had succeeded before the first fault');
});

test('an outage that lasts as long as its fault, or slightly longer, still counts as a test', () => {
  const recovered = history(
    ...asked(0, 1, 'ok'),
    ...begun('kill', 0, 1),
    ...asked(1, 10, 'fail'),
    ...ended('kill', 0, 10),
    ...asked(10, 11, 'fail'),
    ...healed(11),
    ...asked(11, 12, 'ok'),
  );
  expect(serviceUnderFaults(recovered)?.idle).toEqual([]);
  expect(untested(recovered)).toBeNull();
});

test('an outage is due to faults if all nodes are stopped again before they could recover', () => {
  const cut = (id: number, from: number, to: number, nodes: string[]): Line[] => [
    ['nemesis', 'invoke', 'start-power', { id }, at(from)],
    ['nemesis', 'info', 'start-power', { id, done: { nodes } }, at(from + 0.1)],
    ...asked(from + 0.1, to, 'fail'),
    ...ended('power', id, to),
  ];
  const idleAfter = (...second: [number, number, number, string[]]) => {
    const lines = history(...asked(0, 1, 'ok'), ...cut(0, 1, 4, ['n1']), ...cut(...second), ...healed(12));
    return serviceUnderFaults(lines.map((line) => ({ ...line, node: 'n1' })))?.idle;
  };
  expect(idleAfter(1, 4, 10.5, ['n1'])).toEqual([]);
  expect(idleAfter(1, 4, 10.5, ['n2'])).toEqual([{ fromNs: 4e9, toNs: 12e9 }]);
  // It had time to come back and did not: the second cut hit a system that was dead already.
  expect(idleAfter(1, 7, 10.5, ['n1'])).toEqual([{ fromNs: 4e9, toNs: 12e9 }]);
});

test.each([
  ['overlaps the first, and so stops a majority', 3.9, 'n2', []],
  ['follows the first', 4.5, 'n2', [{ fromNs: 4e9, toNs: 21e9 }]],
  ['hits the same node', 3.9, 'n1', [{ fromNs: 4e9, toNs: 21e9 }]],
])('the untested time of three nodes, if a second crash %s', (_how, seconds, second, idle) => {
  const crash = (id: number, from: number, to: number, node: string): Line[] => [
    ['nemesis', 'invoke', 'start-kill', { id }, at(from)],
    ['nemesis', 'info', 'start-kill', { id, done: { nodes: [node] } }, at(from)],
    ...ended('kill', id, to),
  ];
  const calls = [...asked(0, 1, 'ok'), ...asked(1, 21, 'fail')];
  const lines = history(...calls, ...crash(0, 1, 4, 'n1'), ...crash(1, seconds, 20, second), ...healed(21))
    .map((line) => ({ ...line, node: `n${(Math.floor(line.index / 2) % 3) + 1}` }))
    .toSorted((a, b) => a.time - b.time)
    .map((line, index) => ({ ...line, index }));
  expect(serviceUnderFaults(lines)?.idle).toEqual(idle);
});

test('a failed operation just before a fault does not mean that the system was already down', () => {
  const soldOut = history(
    ...begun('clock', 0, 1),
    ...ended('clock', 0, 2),
    ...asked(2, 5, 'ok'),
    ...asked(5, 5.5, 'fail'),
    ...begun('kill', 1, 5.5),
    ...asked(5.5, 20, 'fail'),
    ...ended('kill', 1, 20),
    ...healed(21),
  );
  expect(serviceUnderFaults(soldOut)?.idle).toEqual([]);
});

test('rare requests do not count as an outage', () => {
  const slow = history(
    ...begun('clock', 0, 1),
    ...ended('clock', 0, 2),
    ...[5, 15, 25].flatMap((seconds) => asked(seconds, seconds + 1, 'ok')),
    ...healed(40),
  );
  expect(untested(slow)).toBeNull();
  expect(untested(history(...asked(0, 30, 'fail')))).toBeNull();
});

test('faults are also read from the operations of Jepsen’s nemesis', () => {
  const info = (f: string, seconds: number): Line => ['nemesis', 'info', f, null, at(seconds)];
  const jepsen = history(
    ...asked(0, 1, 'ok'),
    info('start', 1),
    info('start', 1),
    ...asked(1, 3, 'fail'),
    info('stop', 3),
    info('stop', 3),
    ...asked(3, 20, 'fail'),
  );
  expect(serviceUnderFaults(jepsen)?.idle).toEqual([{ fromNs: 3e9, toNs: 19.51e9 }]);
});

corpusTest('servers', 'a queue that was down from the first fault until healing was not tested', (folder) => {
  const read = (name: string): History => {
    const packed = readFileSync(join(folder, `${name}.jsonl.gz`));
    return readHistory(gunzipSync(packed).toString(), name);
  };
  expect(untested(read('rabbit-all-valid-but-dead'))).not.toBeNull();
  expect(untested(read('rabbit-drain-given-up'))).toBeNull();
});
