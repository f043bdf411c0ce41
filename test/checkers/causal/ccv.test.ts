import { expect, test } from 'vitest';
import type { Pattern } from '../../../checkers/dependencies/patterns.ts';
import { judgeCausal } from './cc-trial.ts';
import { rounds } from '../rounds.ts';

const patterns = ['ThinAirRead', 'AbortedRead', 'CyclicCO', 'WriteCOInitRead', 'WriteCORead', 'CyclicCF'] as const;

test('on random histories the verdicts for CC and CCv match the definitions', async ({ annotate }) => {
  const tally = judgeCausal(rounds(6000), 'causal');
  await annotate(JSON.stringify(tally));
  for (const { valid, invalid } of [tally.CC, tally.CCv]) expect(Math.min(valid, invalid)).toBeGreaterThan(rounds(600));
  expect(tally.CC.valid - tally.CCv.valid).toBeGreaterThan(rounds(40));
  expect(tally.CC.undecided).toBeGreaterThan(rounds(50));
  expect(tally.unknownOutcomes).toBeGreaterThan(rounds(500));
  for (const pattern of patterns satisfies readonly Pattern[])
    expect(tally.patterns[pattern] ?? 0).toBeGreaterThan(rounds(50));
});
