import { expect, it } from 'vitest';
import type { CostLine } from '../../bench/shares/costs.ts';
import { shareTable } from '../../bench/shares/table.ts';

const campaign: readonly CostLine[] = [
  { kind: 'canary', name: 'a', profile: 'storms', scenario: 'storm' },
  { kind: 'run', profile: 'storms', cpuSeconds: 3, scenarios: [{ name: 'storm', cpuSeconds: 2 }] },
  { kind: 'canary', name: 'a', profile: 'mixed', scenario: null },
  { kind: 'canary', name: 'b', profile: 'mixed', scenario: null },
  { kind: 'run', profile: 'mixed', cpuSeconds: 1, scenarios: [] },
];
const rowsOf = (table: string) => table.split('\n').slice(2);

it('a find counts once in each campaign, for the profile that had it first', () => {
  expect(rowsOf(shareTable('profile', [campaign, campaign]))).toEqual([
    '| storms | 2 | 75.0 % | 2 |',
    '| mixed | 2 | 25.0 % | 2 |',
  ]);
});

it('the time and the finds outside of scenarios have a row of their own', () => {
  expect(rowsOf(shareTable('scenario', [campaign]))).toEqual([
    '| storm | 1 | 50.0 % | 1 |',
    '| (no scenario) |  | 50.0 % | 1 |',
  ]);
});
