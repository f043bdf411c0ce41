import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { measure, parseOptions, systemsOf } from '../../bench/default-test/measure.ts';
import { readRows, resultsPage, resultsPageWith } from '../../bench/default-test/stored-rows.ts';

it('RESULTS.md shows the stored rows, whose arguments are those of the benchmark', () => {
  expect(readFileSync(resultsPage, 'utf8')).toBe(resultsPageWith(readRows()));
  for (const { args } of readRows()) expect(systemsOf(parseOptions(args.split(' ')))).not.toEqual([]);
});

it('takes all protocols but the canary and the one that is left out', () => {
  const all = systemsOf(parseOptions([]));
  expect(all).toHaveLength(30);
  expect(systemsOf(parseOptions(['--except', 'raft']))).toEqual(all.filter((name) => name !== 'raft'));
});

it('a mutant that only an invariant sees is not found without invariants', { tags: ['long'] }, async () => {
  const words = 'raft --cluster sim --mutants forget-vote,followers-apply-nothing -- --time-limit 5 --faults kill';
  expect(await measure(parseOptions(words.split(' ')))).toEqual([
    { system: 'raft', runs: 2, invalid: 2, withoutInvariants: 1, unknown: 0, valid: 0 },
  ]);
});
