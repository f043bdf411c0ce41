import { expect, it } from 'vitest';
import type { Json } from '../../../src/history/operation.ts';
import { dataChecker } from '../../../src/workloads/index.ts';
import { did, history, type Line } from '../../checkers/build.ts';
import { judges } from '../judges.ts';
import { crdtWorkload } from '../../../src/workloads/crdt/workload.ts';
import { nodeHistory, read } from '../../checkers/eventual/node-history.ts';

type Done = readonly [f: string, value: Json, seen: readonly number[], state: Json];

/** Operations on one object, one after the other, each by another process. */
const on = (key: string, ...all: readonly Done[]): readonly Line[] =>
  all
    .flatMap(([f, value, seen, state], i) => did(i, f, value, { seen, state }))
    .map(([process, type, f, value]): Line => [process, type, f, value ?? null, { key }]);

const added: Done = ['add', { id: 1, element: 'a' }, [1], ['a']];
const removed: Done = ['remove', { id: 2, element: 'a' }, [1, 2], []];
const again: Done = ['add', { id: 3, element: 'a' }, [1, 3], ['a']];

judges('crdt', {
  good: {
    'an element is there that somebody added while another removed it': on('or-set:x', ...[added, removed, again], [
      'read',
      null,
      [1, 2, 3],
      ['a'],
    ]),
  },
  bad: {
    'an element is back': {
      lines: on('or-set:x', added, removed, ['read', null, [1, 2], ['a']]),
      kind: 'state',
      says: 'or-set:x: process 2 has the state ["a"], and the 2 updates that it has seen give [], in any order',
      proof: [4, 0, 2],
    },
  },
});

const judge = (key: string, ...all: readonly Done[]) => dataChecker('crdt').check(history(...on(key, ...all)));

it('the checker judges a text by the positions of its pieces, and by one order for all replicas', () => {
  const a: Done = ['insert', { id: 1, at: 0, text: 'a' }, [1], ['a']];
  const b: Done = ['insert', { id: 2, at: 9, text: 'b' }, [1, 2], ['a', 'b']];
  const without: Done = ['delete', { id: 3, at: 0 }, [1, 2, 3], ['b']];
  expect(judge('text:x', a, b, without, ['read', null, [1, 2, 3], ['b']])).toMatchObject({ valid: true });
  const kinds = (...all: readonly Done[]) => judge('text:x', ...all).findings.map(({ kind }) => kind);
  expect(kinds(a, b, ['read', null, [1, 2], ['b', 'a']])).toEqual(['order']);
  expect(kinds(a, ['insert', { id: 2, at: 0, text: 'b' }, [1, 2], ['a', 'b']])).toEqual(['place']);
  expect(kinds(a, b, without, ['read', null, [1, 2, 3], ['a', 'b']])).toEqual(['state']);
  for (const left of [[], ['a'], ['a', 'b']])
    expect(kinds(a, b, ['delete', { id: 3, at: 0 }, [1, 2, 3], left])).toEqual(['place']);
});

it('the checker skips states that depend on an update whose context is unknown', () => {
  const lines: Line[] = [
    [0, 'invoke', 'add', { id: 1, element: 'a' }],
    ...did(1, 'read', null, { seen: [1], state: [] }),
  ].map(([process, type, f, value]) => [process, type, f, value ?? null, { key: 'or-set:x' }] as Line);
  expect(dataChecker('crdt').check(history(...lines))).toMatchObject({ valid: 'unknown', counts: { undecided: 1 } });
});

it('a server that reports its updates has to pick one winner at all replicas', () => {
  const key = 'lww-register:0';
  const writes = [1, 2].map((id) => ({
    at: `n${id}`,
    f: 'write',
    key,
    input: { id, value: id },
    output: { seen: [id], state: id },
  }));
  const verdictsOn = (...winners: readonly number[]) => {
    const reads = winners.map((state, i) => read(`n${i + 1}`, key, { seen: [1, 2], state }));
    const checkers = crdtWorkload({ register: 'last-write-wins' }, { hasPlainClient: true }).checkers(0);
    return checkers.map((checker) => checker.check(nodeHistory(...writes, ...reads)).valid);
  };
  expect(verdictsOn(2, 2)).toEqual([true]);
  expect(verdictsOn(1, 2)).toEqual([false]);
});
