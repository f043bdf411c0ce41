import { expect, test } from 'vitest';
import type { Pattern } from '../../../checkers/dependencies/patterns.ts';
import { judgeCausal } from './cc-trial.ts';
import { rounds } from '../rounds.ts';

const patterns = ['ThinAirRead', 'AbortedRead', 'CyclicCO', 'WriteCOInitRead', 'WriteCORead', 'CyclicCF'] as const;

test('on random histories the verdicts for CC and CCv match the definitions', async ({ annotate }) => {
  const statistics = judgeCausal(rounds(6000), 'causal');
  await annotate(JSON.stringify(statistics));
  for (const { valid, invalid } of [statistics.CC, statistics.CCv])
    expect(Math.min(valid, invalid)).toBeGreaterThan(rounds(600));
  expect(statistics.CC.valid - statistics.CCv.valid).toBeGreaterThan(rounds(40));
  expect(statistics.CC.undecided).toBeGreaterThan(rounds(50));
  expect(statistics.unknownOutcomes).toBeGreaterThan(rounds(500));
  for (const pattern of patterns satisfies readonly Pattern[])
    expect(statistics.patterns[pattern] ?? 0).toBeGreaterThan(rounds(50));
});
