import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { cases, type Case } from '../../bench/published/cases.ts';
import { products } from '../../bench/published/products.ts';
import { productTable, tableOf } from '../../bench/published/table.ts';
import { commandOf, judgeProducts, type Trial } from '../../bench/published/trials.ts';
import { packageRoot } from '../../src/core/package.ts';

const one: Case = {
  name: 'store',
  title: 'Store 1.0: lost writes',
  source: 'https://example.com',
  common: ['store'],
  unsafe: ['--set', 'sync=no'],
  expected: ['lost'],
  safe: [],
};
const trial = (more: readonly string[], valid: Trial['valid'], found: readonly string[] = []): Trial => ({
  command: commandOf(one, more),
  seed: 1,
  date: '2026-01-01',
  server: 'Store 2.0',
  valid,
  found,
  reason: null,
});

it('only the expected anomaly counts as reproduced, and only a valid run as safe', () => {
  const others = [
    trial(one.unsafe, false, ['duplicate']),
    trial([], true),
    trial([], 'unknown'),
    trial([], false, ['lost']),
  ];
  expect(tableOf([one], others)).toMatch(
    /reproduced 0 of these 1 .*\| 0 of 1 \| nothing \| 1 of 3; 1 without a verdict \|$/s,
  );
  expect(tableOf([one], [...others, trial(one.unsafe, false, ['lost'])])).toMatch(
    /reproduced 1 of .*\| 1 of 2: lost \|/s,
  );
});

it('a product needs the anomaly in two of three unsafe runs, and a valid verdict in every safe run', () => {
  const [shown, missed, valid] = [trial(one.unsafe, false, ['lost']), trial(one.unsafe, true), trial([], true)];
  expect(productTable([one], [shown, shown, missed, valid])).toContain('on 1 of these 1');
  for (const trials of [[shown, missed, missed, valid], [shown, valid, trial([], 'unknown')], [shown], [valid]])
    expect(productTable([one], trials)).toContain('on 0 of these 1');
});

it('products are judged by their unsafe runs together', () => {
  const other = { ...one, unsafe: ['--other'] };
  const runs = ({ unsafe }: Case, shown: number) =>
    [0, 1, 2].map((index) => trial(unsafe, index >= shown, index < shown ? ['lost'] : []));
  const isTooLow = (shown: number) => judgeProducts([one, other], [...runs(one, shown), ...runs(other, 1)]).isTooLow;
  expect([3, 2].map(isTooLow)).toEqual([false, true]);
});

it('the commands of products leave the faults and the load to Clew', () => {
  const words = products.flatMap(({ common, unsafe, safe = [] }) => [...common, ...unsafe, ...safe]);
  expect(new Set(words.filter((word) => word.startsWith('--')))).toEqual(new Set(['--set']));
});

it('README.md has the command of each case', () => {
  const page = readFileSync(`${packageRoot}bench/published/README.md`, 'utf8');
  expect(cases.map((each) => commandOf(each, [])).filter((command) => !page.includes(`\`${command}\``))).toEqual([]);
});
