import { expect, it } from 'vitest';
import { atTime, initialContext } from '../../src/workloads/generator/context.ts';
import type { Json } from '../../src/history/operation.ts';
import { byGroups, txnRwRegister } from '../../src/workloads/txn-rw-register.ts';
import { history as historyOf, type Line } from '../checkers/build.ts';

it('transactions touch two registers, sometimes overlap, and write unique values', () => {
  let generator = txnRwRegister.generator({ seed: 1, concurrency: 1, nodes: ['n1'] });
  const written: Json[] = [];
  const pairs = new Map<string, number>();
  for (let i = 0; i < 600; i++) {
    const step = generator.next(atTime(initialContext(1, 1), i));
    if (step.kind !== 'operation' || step.rest === null) throw new Error('the generator has ended');
    const parts = step.operation.value as readonly (readonly [f: string, key: string, value: Json])[];
    const keys = parts.map(([, key]) => key).toSorted();
    expect(new Set(keys).size).toBe(2);
    pairs.set(keys.join(' '), (pairs.get(keys.join(' ')) ?? 0) + 1);
    written.push(...parts.flatMap(([f, , value]) => (f === 'w' ? [value] : [])));
    generator = step.rest;
  }
  expect(new Set(written).size).toBe(written.length);
  expect(written.length).toBeGreaterThan(500);
  // Three pairs in each group of 60 transactions.
  expect(pairs.size).toBe(30);
  expect(Math.min(...pairs.values())).toBeGreaterThan(5);
});

it('a lost write is found after many groups whose final states are open', () => {
  const lines = Array.from({ length: 40 }, (_, group) =>
    (['invoke', 'ok'] as const).flatMap((type) =>
      [0, 1].map((process): Line => [process, type, 'txn', [['w', `k${group}`, process]]]),
    ),
  ).flat();
  const read = (['invoke', 'ok'] as const).map((type): Line => [0, type, 'txn', [['r', 'k0', null]]]);
  const verdict = txnRwRegister
    .checkers(10_000)[0]
    ?.check(historyOf(...lines, ...read).map(({ key: _key, ...operation }) => operation));
  expect(verdict).toMatchObject({ valid: false, findings: [{ key: null, operation: lines.length }] });
});

it('a later transaction joins the groups of earlier ones, and a completion has the group of its invocation', () => {
  const transactions = [
    ['a', 'b'],
    ['c', 'd'],
    ['x', 'y'],
    ['b', 'd'],
  ];
  const operations = [
    ...transactions.map((keys, process) => ({
      process,
      type: 'invoke' as const,
      value: keys.map((key) => ['r', key, null]),
    })),
    ...transactions.map((_, process) => ({ process, type: 'info' as const, value: null })),
  ];
  const history = operations.map((operation, index) => ({ ...operation, f: 'txn', index, time: index }));
  const groups = byGroups(history).map(({ key }) => key);
  expect(groups.map((group) => groups.indexOf(group))).toEqual([0, 0, 2, 0, 0, 0, 2, 0]);
});
