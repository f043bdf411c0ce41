import { describe, expect, it } from 'vitest';
import { system as canary } from '../../../systems/stores/canary/system.ts';
import type { Holding, System } from '../../../src/definitions/protocol.ts';
import { traceRecords } from '../../../src/runner/store/trace-record.ts';

interface Log {
  readonly first: number;
  readonly entries: readonly string[];
}

const holding = (what: string): Holding => ({ what, round: '1', isDecided: false });

/** Its nodes are logs; of those, entries before `first` are forgotten. */
const system: System = {
  ...canary,
  idiom: {
    holdings: {
      place: 'entry',
      legend: '',
      look(state) {
        const { first, entries } = state as Log;
        return { from: first, places: new Map(entries.map((entry, i) => [first + i, [holding(entry)]])) };
      },
    },
  },
};

describe('node state in the trace', () => {
  /** The log that the node has after each handler; and what is told of it, by place. */
  const changes = (...logs: readonly Log[]) => {
    let log: Log = { first: 1, entries: [] };
    const recordsOf = traceRecords(system, () => ({
      nodes: ['n1'],
      node: () => log,
      disk: () => ({ values: new Map(), logs: new Map() }),
    }));
    const handled = (at: number) => recordsOf({ at, node: 'n1', kind: 'timer', name: '' }, at);
    handled(0);
    return logs.map((next, i) => {
      log = next;
      const held = handled(i + 1).filter(({ kind }) => kind === 'held');
      return held.map(({ time, name, detail }) => [time / 1e6, name, (detail as readonly Holding[])[0]?.what]);
    });
  };

  it('records each change at its time', () => {
    expect(changes({ first: 1, entries: ['a'] }, { first: 1, entries: ['a', 'b'] })).toEqual([
      [[0, '1', 'a']],
      [[1, '2', 'b']],
    ]);
  });

  it('records truncated entries, but not those that only leave the inspected window', () => {
    const [, second] = changes({ first: 1, entries: ['a', 'b', 'c'] }, { first: 2, entries: ['b'] });
    expect(second).toEqual([[1, '3', undefined]]);
  });
});
