// @module-tag long

import { expect, test } from 'vitest';
import { random } from '../../../src/core/random.ts';
import { definedLevels, longestReads } from './list-definitions.ts';
import { judgeLists, mergingLists } from './list-trial.ts';
import { rounds } from '../rounds.ts';

test('on random histories every isolation level of lists matches its definition', () => {
  const statistics = judgeLists(rounds(1500), 'lists');
  for (const [level, { valid, invalid }] of statistics)
    expect([level, Math.min(valid, invalid) > rounds(30)]).toEqual([level, true]);
});

test('so it does on histories of a store that merges concurrent appends', () => {
  const count = Math.max(600, rounds(2400));
  judgeLists(count, 'merging', mergingLists);
  const merged = Array.from({ length: count }, (_, seed) => mergingLists(random(seed, 'merging')))
    .filter((transactions) => longestReads(transactions) === null)
    .map(definedLevels);
  const verdicts = new Set(merged.map((held) => `${held.get('read-atomic')} ${held.get('TCC')}`));
  expect(verdicts).toEqual(new Set(['true true', 'true false', 'false false']));
});
