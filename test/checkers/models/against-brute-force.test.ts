// @module-tag long

import { expect, test } from 'vitest';
import { linearizable } from '../../../checkers/linearizability/linearizable.ts';
import { models } from '../../../checkers/models/index.ts';
import { expectAgreement } from '../exhaustive.ts';
import { store } from './plain.ts';
import { isPossible, randomCalls, shapes } from './random-calls.ts';
import { kinds } from './kinds.ts';
import { compareWithBruteForce } from './compare.ts';
import { rounds } from '../rounds.ts';

test.each(kinds)('random histories of a $name: the verdict matches brute force', (kind) => {
  const { valid, invalid } = compareWithBruteForce(kind, rounds(200));
  expect(Math.min(valid, invalid)).toBeGreaterThan(rounds(25));
});

test('random histories with the further operations of kv: the verdict matches brute force', () => {
  expectAgreement(400, (prng) => {
    const history = randomCalls(store, prng, prng.pick(shapes));
    const { valid } = linearizable(models.kv, { budgetMs: 100_000 }).check(history);
    return { input: history, holds: isPossible(store, history), valid };
  });
});
