import { describe, expect, it } from 'vitest';
import { heldRows, heldTable } from '../../../reports/protocols/node-state.ts';
import type { TraceRecord } from '../../../src/store/run.ts';
import type { Holding } from '../../../src/definitions/protocol.ts';

const held = (at: number, node: string, place: string, ...detail: readonly Holding[]): TraceRecord => {
  return { time: at * 1e6, node, kind: 'held', name: place, detail };
};
const accepted = (what: string, round: string, more: Partial<Holding> = {}): Holding => {
  return { what, round, isDecided: false, ...more };
};
const honest: ReadonlySet<string> = new Set();

/** What stands in a cell: `x@1` is held, `x@1!` decided, `-x@1` was there before. */
const cellsOf = (records: readonly TraceRecord[], traitors = honest) =>
  heldRows(records, traitors).map(({ place, cells }) => [
    place,
    Object.fromEntries(
      [...cells].map(([node, things]) => [
        node,
        things
          .map(({ what, round, isDecided, reporters }) => {
            return `${reporters.size === 0 ? '-' : ''}${what}@${round}${isDecided ? '!' : ''}`;
          })
          .join(' '),
      ]),
    ),
  ]);

describe('the node state', () => {
  it('has a row for each location, sorted by number, and a column for each node', () => {
    const records = [
      held(1, 'a', '10', accepted('x', '1')),
      held(2, 'a', '9', accepted('w', '1')),
      held(3, 'b', '10', accepted('x', '1', { isDecided: true })),
    ];
    expect(cellsOf(records)).toEqual([
      ['9', { a: 'w@1' }],
      ['10', { a: 'x@1', b: 'x@1!' }],
    ]);
  });

  it('keeps overwritten or lost values, but not the same value from an earlier round', () => {
    const records = [
      held(1, 'a', '1', accepted('x', '1')),
      held(2, 'a', '1', accepted('y', '2')),
      held(3, 'b', '1', accepted('x', '1')),
      held(4, 'b', '1', accepted('x', '2')),
      held(5, 'c', '1', accepted('x', '1')),
      held(6, 'c', '1'),
    ];
    expect(cellsOf(records)).toEqual([['1', { a: '-x@1 y@2', b: 'x@2', c: '-x@1' }]]);
  });

  it('is marked if nodes disagree or a decided value was overwritten, but not if a node has caught up', () => {
    const x = accepted('x', '1');
    const y = accepted('y', '2');
    const decided = { ...x, isDecided: true };
    const records = [
      ...[held(1, 'a', '1', x), held(1, 'b', '1', y)],
      ...[held(1, 'a', '2', x), held(1, 'b', '2', y), held(2, 'a', '2', y)],
      ...[held(1, 'a', '3', decided), held(2, 'a', '3', y)],
    ];
    expect(heldRows(records, honest).map(({ differs }) => differs)).toEqual([true, false, true]);
  });

  it('has a Byzantine node’s votes as honest nodes saw them, and none of its own reports', () => {
    const records = [
      held(1, 'a', '1', accepted('x', '0', { by: 'traitor' })),
      held(2, 'b', '1', accepted('y', '0', { by: 'traitor' }), accepted('y', '0', { by: 'b' })),
      held(3, 'traitor', '1', accepted('z', '0', { by: 'b' })),
    ];
    expect(cellsOf(records, new Set(['traitor']))).toEqual([['1', { traitor: 'x@0 y@0', b: 'y@0' }]]);
  });
});

describe('the node state table', () => {
  const words = { place: 'slot', legend: 'Filled: chosen.' };
  const same = Array.from({ length: 50 }, (_, i) => held(i, 'a', String(i + 1), accepted(`w${i + 1}`, '1')));
  const input = { nodes: ['a', 'b'], words, violated: null, traitors: honest };

  it('ends at the violation', () => {
    const violated = { at: { ns: 2.5e6, seq: 2 }, text: '' };
    const table = heldTable({ ...input, records: same, violated })?.markup;
    expect(table).toContain('w3');
    expect(table).not.toContain('w4');
  });

  it('shows the last rows, and earlier ones only if the nodes disagree in them', () => {
    const other = accepted('other', '2');
    const decided = { isDecided: true };
    const trace = [
      ...same,
      held(60, 'b', '30', other),
      // It may have changed since without being told, which what is decided does not.
      held(60, 'b', '7', other),
      held(60, 'a', '3', accepted('w3', '1', decided)),
      held(60, 'b', '3', accepted('other', '2', decided)),
    ];
    const table = heldTable({ ...input, records: trace })?.markup ?? '';
    expect([...table.matchAll(/<th scope="row">(\d+)/g)].map(([, place]) => Number(place))).toEqual([
      3, 30, 39, 40, 41, 42, 43, 44, 45, 46, 47, 48, 49, 50,
    ]);
    expect(table).toContain('36 rows before these are not shown');
    expect(table).toMatch(/<b>A<\/b> w30.*<b>B<\/b> other/s);
  });

  it('explains only the symbols that it uses', () => {
    const noteOf = (trace: readonly TraceRecord[]) =>
      heldTable({ ...input, records: trace })?.markup.split('<table')[0];
    expect(noteOf(same)).not.toMatch(/Struck out|In brackets/);
    const write = accepted('write x 3 (7.2)', '1');
    expect(noteOf([held(1, 'a', '1', write), held(2, 'a', '1')])).toMatch(/Struck out[^]*In brackets/);
  });

  it('shows the changes of a key that the invariant names, and its return after it was forgotten', () => {
    const old = accepted('5', 't1');
    const trace = [held(1, 'a', 'k0', old), held(2, 'a', 'k1', old), held(3, 'a', 'k0'), held(4, 'a', 'k0', old)];
    const violated = {
      at: { seq: 9, ns: 5e6 },
      text: 'a confirmed that k0 is deleted, but has 5',
      subject: { keys: ['k0'] },
    };
    const table = heldTable({ ...input, records: trace, violated })?.markup ?? '';
    expect([...table.matchAll(/<li>([^<]*)</g)].map(([, change]) => change)).toEqual([
      '0.0010 s: a has 5',
      '0.0030 s: a no longer has k0',
      '0.0040 s: a has 5 again',
    ]);
    expect(table).not.toContain('k1');
  });

  it('is absent if no node reported any state', () => {
    expect(heldTable({ ...input, records: [held(1, 'a', '1')] })).toBeNull();
  });
});
