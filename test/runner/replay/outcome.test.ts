import { expect, it } from 'vitest';
import { packageVersion } from '../../../src/core/package.ts';
import type { History } from '../../../src/history/operation.ts';
import { outcomeOf, type Recorded, type Replayed } from '../../../src/runner/replay/replay-outcome.ts';

const history = (value: number, time = 0): History => [{ index: 0, process: 0, type: 'ok', f: 'read', value, time }];
const recorded: Recorded = { hash: 'a', history: history(1), failure: 'set: lost', clew: packageVersion() };
const failing: Replayed = { hash: 'b', history: history(2), valid: false, failures: ['set: lost'] };

it.each<[string | undefined, boolean | null | undefined, Partial<Replayed>, Partial<Recorded>]>([
  ['exact', true, { hash: 'a' }, {}],
  ['same-history', false, { history: history(1, 5) }, {}],
  ['same-failure', false, {}, {}],
  ['same-failure', null, {}, { hash: null, history: null }],
  ['other-failure', false, { failures: ['crashes: code 1'] }, {}],
  ['other-failure', false, { failures: ['crashes: code 1'], history: history(1) }, {}],
  ['pass', false, { valid: true, failures: [] }, {}],
  ['pass', false, { valid: true, failures: [], history: history(1) }, {}],
  ['pass', false, { valid: true, failures: [] }, { failure: undefined }],
  [undefined, undefined, { valid: 'unknown', failures: [] }, {}],
  [undefined, undefined, { hash: null, valid: true, failures: [] }, { hash: null, history: null, failure: undefined }],
])('the outcome of a replay is %s, with same: %s, for %j', (kind, same, replayed, before) => {
  const outcome = outcomeOf({ ...recorded, ...before }, { ...failing, ...replayed });
  expect([outcome?.kind, outcome?.same]).toEqual([kind, same]);
});

it('the outcome names both hashes, and another version of Clew', () => {
  expect(outcomeOf({ ...recorded, clew: '0.1.0' }, failing)?.sentence).toBe(
    'the same failure ("set: lost") in another history, but not the same run: hash b, before it was a; it was recorded by Clew 0.1.0',
  );
});

it('with changed settings, another hash is blamed on neither the code nor the machine', () => {
  expect(outcomeOf(recorded, { ...failing, changes: 'weak=false' })).toEqual({
    kind: 'same-failure',
    same: false,
    sentence: 'not an exact replay: with weak=false, the same failure ("set: lost") in another history',
  });
});
