import { expect, test } from 'vitest';
import {
  any,
  clients,
  delay,
  flipFlop,
  limit,
  mix,
  onThreads,
  repeat,
  stagger,
  untilOk,
} from '../../../src/workloads/generator/index.ts';
import { imperfect, perfect, perfectInfo, quick } from './simulate.ts';
import type { Operation } from '../../../src/history/operation.ts';
import { show } from './show.ts';

const fs = (operations: readonly Operation[]): string => operations.map(({ f }) => f).join('');

test('mix takes each operation from a random generator until all are exhausted', () => {
  const generator = mix([repeat(25, { f: 'a' }), repeat(50, { f: 'b' })]);
  const letters = fs(perfect(generator));
  expect(letters.split('').sort().join('')).toBe('a'.repeat(25) + 'b'.repeat(50));
  expect(letters).toMatch(/ab+a+b/);
  expect(fs(quick(generator))).toBe(letters);
  expect(fs(perfect(generator, { seed: 1 }))).not.toBe(letters);
});

test('mix is fair', () => {
  const letters = fs(perfect(limit(9000, mix(['a', 'b', 'c'].map((f) => repeat({ f }))))));
  for (const f of 'abc') {
    const share = letters.split(f).length - 1;
    // Five standard deviations of a binomial with n = 9000, p = 1/3 are 224.
    expect(Math.abs(share - 3000)).toBeLessThan(224);
  }
});

test('mixes in one tree choose differently, and those at the same position do with a salt', () => {
  const coin = (salt: number) => mix([repeat({ f: 'a' }), repeat({ f: 'b' })], { salt });
  expect(fs(perfect(limit(20, coin(0))))).not.toBe(fs(perfect(limit(20, coin(1)))));
  const twice = fs(perfect([limit(20, coin(0)), limit(20, coin(0))]));
  expect(twice.slice(0, 20)).not.toBe(twice.slice(20));
  const nested = fs(perfect(limit(20, mix([coin(0), coin(0)]))));
  expect(nested).toContain('a');
  expect(nested).toContain('b');
});

test('mix waits for the one that it has chosen', () => {
  const generator = limit(4, mix([onThreads((thread) => thread === 0, repeat({ f: 'a' }))]));
  expect(show(perfect(generator))).toEqual(['0 0 a', '10 0 a', '20 0 a', '30 0 a']);
});

test('mix of nothing ends', () => {
  expect(perfect(mix([]))).toEqual([]);
  expect(perfect(mix([null, null]))).toEqual([]);
});

test('mix chooses in proportion to its weights, and never a weight of 0', () => {
  const generators = ['a', 'b', 'c'].map((f) => repeat({ f }));
  const letters = fs(perfect(limit(4000, mix(generators, { weights: [3, 0, 1] }))));
  expect(letters).not.toContain('b');
  // Five standard deviations of a binomial with n = 4000, p = 3/4 are 137.
  expect(Math.abs(letters.replaceAll('c', '').length - 3000)).toBeLessThan(137);
});

test('a weight stays with its generator when an earlier one is exhausted', () => {
  const generators = [{ f: 'a' }, repeat(5, { f: 'b' }), { f: 'c' }, { f: 'd' }];
  expect(fs(perfect(mix(generators, { weights: [1e18, 1, 1e9, 0] })))).toBe('acbbbbb');
});

test.each([[[1]], [[1, -1]], [[0, 0]], [[1, Infinity]]])('mix refuses the weights %j for two generators', (weights) => {
  expect(() => mix([null, null], { weights })).toThrow('mix needs');
});

test('flipFlop alternates, and ends when the one whose turn it is has no more', () => {
  expect(fs(perfect(flipFlop(repeat({ f: 'a' }), repeat(2, { f: 'b' }))))).toBe('ababa');
  expect(fs(perfect(flipFlop({ f: 'a' }, repeat({ f: 'b' }))))).toBe('ab');
});

test('flipFlop keeps the turn of a generator that is pending', () => {
  const onFirst = onThreads((thread) => thread === 0, repeat({ f: 'a' }));
  expect(fs(perfect(limit(6, flipFlop(onFirst, repeat({ f: 'b' })))))).toBe('ababab');
});

test('flipFlop passes events on', () => {
  const generator = clients(flipFlop(untilOk(repeat({ f: 'a' })), repeat({ f: 'b' })));
  expect(fs(perfect(generator, { concurrency: 1 }))).toBe('ab');
});

test('any takes whatever comes soonest', () => {
  const slow = (thread: number, f: string) => onThreads((other) => other === thread, delay(20e-9, repeat({ f })));
  expect(show(perfect(limit(4, any(slow(0, 'a'), slow(1, 'b'))))).sort()).toEqual([
    '0 0 a',
    '0 1 b',
    '20 0 a',
    '20 1 b',
  ]);
  const timed = any(
    [
      { f: 'a', time: 30 },
      { f: 'c', time: 35 },
    ],
    { f: 'b', time: 20 },
  );
  expect(show(quick(timed))).toEqual(['20 0 b', '30 1 a', '35 n c']);
});

test('any breaks ties randomly, starves no generator, and ends with its last one', () => {
  const generator = any(repeat(30, { f: 'a' }), repeat(30, { f: 'b' }));
  const letters = fs(perfect(generator));
  expect(letters.split('').sort().join('')).toBe('a'.repeat(30) + 'b'.repeat(30));
  expect(letters).toMatch(/ab+a+b/);
  expect(fs(perfect(generator, { seed: 1 }))).not.toBe(letters);
  expect(perfect(any())).toEqual([]);
});

test('any passes events to all of its generators', () => {
  const generator = clients(any(untilOk(repeat({ f: 'a' })), untilOk(repeat({ f: 'b' }))));
  const types = imperfect(generator, { concurrency: 4 }).filter(({ type }) => type === 'ok');
  // Each ends at its own first success: those that were under way together with it still succeed.
  expect(new Set(types.map(({ f }) => f))).toEqual(new Set(['a', 'b']));
  for (const name of ['a', 'b'])
    expect(new Set(types.filter(({ f }) => f === name).map(({ time }) => time)).size).toBe(1);
  expect(fs(perfectInfo(limit(4, generator)))).toHaveLength(4);
});

test('several staggers in any each keep their own rate', () => {
  const history = perfect(limit(5000, any(stagger(3, repeat({ f: 'a' })), stagger(5, repeat({ f: 'b' })))));
  const meanS = (f: string) => {
    const times = history.filter((operation) => operation.f === f).map(({ time }) => time / 1e9);
    return ((times.at(-1) ?? 0) - (times[0] ?? 0)) / (times.length - 1);
  };
  expect(meanS('a')).toBeGreaterThan(2.8);
  expect(meanS('a')).toBeLessThan(3.2);
  expect(meanS('b')).toBeGreaterThan(4.7);
  expect(meanS('b')).toBeLessThan(5.3);
});
