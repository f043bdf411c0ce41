import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { measure, parseOptions } from '../../bench/default-test/measure.ts';
import { readRows, trackRecord, trackRecordWith } from '../../bench/default-test/stored-rows.ts';

it('the track record shows the stored rows, whose arguments each name one system', () => {
  expect(readFileSync(trackRecord, 'utf8')).toBe(trackRecordWith(readRows()));
  for (const { args } of readRows()) expect(parseOptions(args.split(' ')).names).toHaveLength(1);
});

it('a mutant that only an invariant sees is not found without invariants', { tags: ['long'] }, async () => {
  const words = 'raft --cluster sim --mutants forget-vote,followers-apply-nothing -- --time-limit 5 --faults kill';
  expect(await measure(parseOptions(words.split(' ')))).toEqual([
    { system: 'raft', runs: 2, invalid: 2, withoutInvariants: 1, unknown: 0, valid: 0 },
  ]);
});
