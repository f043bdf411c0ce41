import { expect, it } from 'vitest';
import { findingsIn } from '../../../reports/run/evidence.ts';
import { feedPicture } from '../../../src/workloads/feed/picture.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { did, history, type Line } from '../../checkers/build.ts';
import { begun, judges, read } from '../judges.ts';
import { changed, each, request, watched, type Change } from './lines.ts';

const first: Change = [1, 'x', 5];
const second: Change = [2, 'x', 6];
const deletion: Change = [3, 'x', null];
const other: Change = [4, 'y', 7];
const log = [first, second, deletion, other].flatMap((change) => changed(change));

judges('feed', {
  good: {
    'a stream may lag, and start anywhere': [...log, ...watched(each(second), { after: 1 })],
    'a delete of unknown outcome explains a missing key': [
      ...changed(first),
      begun(2, 'change', request(deletion)),
      ...read(0, null),
      ...watched(each(first)),
    ],
    'a marker for a start in the future says nothing about the log': [
      ...watched([{ upTo: 9 }], { stream: 2, after: 9 }),
      ...log,
      ...watched(each(first)),
    ],
  },
  bad: {
    'a stream misses a delete': {
      lines: [...log, ...watched(each(second, other), { after: 1, node: 'n2' })],
      kind: 'missed',
      says: 'stream 1 at n2 watched after position 1 and received position 4; it was not notified that position 3 deleted x, or that this position is compacted',
      proof: [8, 4],
    },
    'a feed that coalesces misses the last change of a key': {
      lines: [...log, ...watched(each(other))],
      options: { coalesces: true },
      kind: 'missed',
      says: 'stream 1 watched from the beginning and received position 4; it was not notified that position 3 deleted x, or that this position is compacted',
      proof: [8, 4],
    },
    'a stream misses a change that is trimmed only later': {
      lines: [...log, ...watched(each(second)), ...did(0, 'compact', { before: 2 })],
      options: { trimsSilently: true },
      kind: 'missed',
      says: 'stream 1 watched from the beginning and received position 2; it was not notified that position 1 set x to 5, or that this position is compacted',
      proof: [8, 0],
    },
    'a write without a position is in no stream': {
      lines: [...did(0, 'change', request(first), null), ...changed(other), ...watched(each(other))],
      kind: 'lost',
      says: 'stream 1 watched from the beginning and was not notified that process 0 had set x to 5 before position 4',
      proof: [4, 0],
    },
  },
});

it.each<readonly [string, readonly Line[]]>([
  ['coalesces', watched(each(deletion, other))],
  ['atLeastOnce', watched(each(first, second, first, second, deletion), { after: 1 })],
  ['staleReads', [...read(0, 5), ...watched(each(first))]],
  ['trimsSilently', [...did(0, 'compact', { before: 2 }), ...watched(each(second))]],
])('the option %s allows what is a violation without it', (option, lines) => {
  const validity = (is: boolean) => dataChecker('feed', { [option]: is }).check(history(...log, ...lines)).valid;
  expect([validity(false), validity(true)]).toEqual([false, true]);
});

it.each<readonly [string, readonly Line[]]>([
  ['needs unique values', [...changed([5, 'x', 5]), ...watched(each(first))]],
  ['watch returns', watched(each(['1', 'x', 5]))],
  ['no stream delivered a change', watched([])],
])('a history gets no verdict if the checker says "%s"', (reason, lines) => {
  const verdict = dataChecker('feed').check(history(...log, ...lines));
  expect([verdict.valid, verdict.reason]).toEqual(['unknown', expect.stringContaining(reason)]);
});

it('many streams of a feed that coalesces may each skip a long log', () => {
  const changes = Array.from({ length: 500 }, (_, i): Change => [i + 1, 'x', i]);
  const batches = changes.map((_, stream) => ({ stream, messages: each(...changes.slice(-1)) }));
  const all = history(...changes.flatMap((change) => changed(change)), ...did(1, 'watch', null, batches));
  expect(dataChecker('feed', { coalesces: true }).check(all).valid).toBe(true);
});

it.each([
  ['a gap', each(first, other), ['x=5', '!missing', '!missing', 'y=7']],
  ['a repeat', each(first, second, second), ['x=5', 'x=6', '!again']],
  ['a marker that falls', [...each(first, second), { upTo: 0 }], ['x=5', 'x=6', '!marker']],
])('the picture shows the stream below the log, with %s marked', (_what, messages, expected) => {
  const all = history(...log, ...watched(each(first), { stream: 0 }), ...watched(messages));
  const { lanes } = feedPicture(all, { findings: findingsIn(dataChecker('feed').check(all)) });
  expect(
    lanes.map(({ name, marks }) => [
      name,
      ...marks.map(({ state, label }) => (state === 'violation' ? `!${label}` : label)),
    ]),
  ).toEqual([
    ['position', '1', '2', '3', '4'],
    ['log', 'x=5', 'x=6', 'delete x', 'y=7'],
    ['stream 1', ...expected],
    ['stream 0', 'x=5'],
  ]);
});
