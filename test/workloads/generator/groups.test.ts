import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../src/history/operation.ts';
import {
  cycle,
  eachNode,
  independentKeys,
  limit,
  mix,
  processLimit,
  repeat,
  reserve,
  stagger,
  stateful,
} from '../../../src/public/workload.ts';
import { perfect, perfectInfo, simulate } from './simulate.ts';

const invocations = (history: readonly Operation[]) => history.filter(({ type }) => type === 'invoke');
const processesOf = (history: readonly Operation[], is: (one: Operation) => boolean) =>
  [...new Set(history.filter(is).map(({ process }) => process))].sort();

describe('reserve', () => {
  const generator = reserve(1, repeat({ f: 'a' }), reserve(2, repeat({ f: 'b' }), repeat({ f: 'c' })));

  it('gives each generator its own threads', () => {
    const history = perfect(limit(60, generator), { concurrency: 6 });
    const threads = ['a', 'b', 'c'].map((name) => processesOf(history, ({ f }) => f === name));
    expect(threads).toEqual([[0], [1, 2], [3, 4, 5]]);
  });

  it('shares a limited rate by the number of threads', () => {
    const calls = invocations(perfect(limit(60, stagger(1, generator)), { concurrency: 6 }));
    expect(['a', 'b', 'c'].map((name) => calls.filter(({ f }) => f === name).length)).toEqual([10, 20, 30]);
  });

  it('refuses to leave a generator without a thread', () => {
    expect(() => perfect(generator, { concurrency: 3 })).toThrow('reserve takes 2 and has to leave one, but has 2');
  });
});

describe('independentKeys', () => {
  const history = perfect(
    limit(
      40,
      independentKeys(2, () => limit(5, (_, value) => ({ f: 'write', value }))),
    ),
    { concurrency: 5 },
  );

  it('runs a new generator for each key', () => {
    const byKey = Map.groupBy(invocations(history), ({ key }) => key);
    expect([...byKey.keys()].sort()).toEqual(['k0', 'k1', 'k2', 'k3', 'k4', 'k5', 'k6', 'k7']);
    for (const calls of byKey.values()) expect(calls.map(({ value }) => value)).toEqual([0, 1, 2, 3, 4]);
  });

  it('keeps a key within one group of threads', () => {
    expect(['k0', 'k1', 'k2'].map((name) => processesOf(history, ({ key }) => key === name))).toEqual([
      [0, 1],
      [2, 3],
      [0, 1],
    ]);
  });
});

it('eachNode makes the calls once at each node, on a client of that node', () => {
  const history = perfect(eachNode(['n1', 'n2'], [{ f: 'a' }, { f: 'b' }]), { concurrency: 4 });
  const calls = invocations(history).map(({ process, node, f }) => `${process} ${node} ${f}`);
  expect(calls.sort()).toEqual(['0 n1 a', '0 n1 b', '1 n2 a', '1 n2 b']);
});

it('cycle repeats a whole generator', () => {
  const calls = invocations(perfect(limit(5, cycle([{ f: 'a' }, { f: 'b' }]))));
  expect(calls.map(({ f }) => f).join('')).toBe('ababa');
});

it('processLimit ends before there are more processes', () => {
  const history = perfectInfo(processLimit(5, reserve(1, repeat({ f: 'a' }), null)), { concurrency: 2 });
  expect(processesOf(history, () => true)).toEqual([0, 2, 4]);
});

describe('stateful', () => {
  /** Reads what it has been told exists, and waits while it knows nothing. */
  const following = stateful<readonly unknown[]>({
    initial: [],
    next: (known, _, ordinal) =>
      ordinal === 0 ? { f: 'create', value: 'asked' } : known.length > 0 ? { f: 'read', value: known.join() } : null,
    after: (known, { f, input, output, outcome }) => (f === 'create' && outcome === 'ok' ? [input, output] : known),
  });
  const callsAfter = (type: 'ok' | 'fail', generator = following) =>
    invocations(simulate(limit(2, generator), () => ({ type, latencyNs: 10, value: 'told' })).history).map(
      ({ time, value }) => [time, value],
    );

  it('waits for a result, and gets it with its argument, also within a mix', () => {
    for (const generator of [following, mix([following])])
      expect(callsAfter('ok', generator)).toEqual([
        [0, 'asked'],
        [10, 'asked,told'],
      ]);
  });

  it('ends if it has no operation, and no call is in flight', () => {
    expect(callsAfter('fail')).toEqual([[0, 'asked']]);
  });
});
