import { expect, it } from 'vitest';
import { blocksIn } from '../../../reports/protocols/blocks.ts';
import { pictureBody } from '../../../reports/run/picture.ts';
import type { ActivitiesIdiom, TraceRecord } from '../../../src/store/run.ts';

const words: ActivitiesIdiom = {
  title: 'Blocks',
  legend: 'A bar is a block.',
  states: { kept: 'green', left: 'amber' },
};
const block = (time: number, node: string, name: string, parent: string, state = 'kept'): TraceRecord => {
  return { time: time * 1e9, node, kind: 'probe', name: 'block', detail: { name, parent, state } };
};

/** n2 is alone from 2 s to 5 s: it has b2 and b3 on a1, while n1 has a2, a3 and a4. */
const forked = [
  block(1, 'n1', 'a1', 'root'),
  block(1.1, 'n2', 'a1', 'root'),
  block(2, 'n1', 'a2', 'a1'),
  block(2.5, 'n2', 'b2', 'a1'),
  block(3, 'n1', 'a3', 'a2'),
  block(4, 'n2', 'b3', 'b2'),
  block(4.5, 'n1', 'a4', 'a3'),
  block(5, 'n2', 'b2', 'a1', 'left'),
  block(5, 'n2', 'b3', 'b2', 'left'),
  ...['a2', 'a3', 'a4'].map((name, i) => block(5, 'n2', name, `a${i + 1}`)),
];

it('each branch has a row, and forks from its parent block', () => {
  const [lane] = blocksIn(forked, words, 10e9).lanes;
  const told = lane?.marks.map(({ name, state, row, after, from, to }) => [name, state, row, after, from / 1e9, to]);
  expect(new Set(told)).toEqual(
    new Set([
      ['a1', 'kept', 'a1', undefined, 1, 2e9],
      ['a2', 'kept', 'a1', 'a1', 2, 3e9],
      ['a3', 'kept', 'a1', 'a2', 3, 4.5e9],
      ['a4', 'kept', 'a1', 'a3', 4.5, 10e9],
      ['b2', 'left', 'b2', 'a1', 2.5, 4e9],
      ['b3', 'left', 'b2', 'b2', 4, 5e9],
    ]),
  );
});

it('the main chain is the one whose blocks are kept, even if another is longer', () => {
  const trace = [
    block(1, 'n1', 'a1', 'root'),
    ...['b2', 'b3', 'b4'].map((name, i) => block(2 + i, 'n1', name, i === 0 ? 'a1' : `b${i + 1}`, 'left')),
    block(6, 'n1', 'a2', 'a1'),
  ];
  const rows = new Map(blocksIn(trace, words, 10e9).lanes[0]?.marks.map(({ name, row }) => [name, row]));
  expect(rows.get('a2')).toBe('a1');
  expect(rows.get('b4')).toBe('b2');
});

it('malformed reports and cycles of blocks draw nothing', () => {
  const wrong = [
    { ...block(1, 'n1', 'x', 'y'), detail: [7] },
    block(1, 'n1', 'x', 'y', 'gone'),
    block(1, 'n1', 'x', 'x'),
  ];
  expect(blocksIn(wrong, words, 10e9).lanes[0]?.marks).toEqual([]);
});

it('the timeline connects branches, and shows how many blocks each has', () => {
  const around = {
    faults: [],
    marks: [],
    rows: new Set<number>(),
    endNs: 10e9,
    byIndex: new Map(),
    lineOf: (index: number) => index,
  };
  const page = pictureBody(blocksIn(forked, words, 10e9), around)?.markup ?? '';
  expect(page).toMatch(/class="branches"[^>]*>\s*<path d="M[\d.]+ [\d.]+V[\d.]+H[\d.]+"\s*\/>\s*<text[^>]*>2<\/text/);
});

it('a branch that a node leaves only after a violation is drawn as kept', () => {
  const trace = [...forked, { time: 4.8e9, node: 'n2', kind: 'violation', name: 'most-work' }];
  const [lane] = blocksIn(trace, words, 10e9).lanes;
  expect(lane?.marks.find(({ name }) => name === 'b3')).toMatchObject({ state: 'kept', to: 4.8e9 });
});
