import { expect, test } from 'vitest';
import { random } from '../../../src/core/random.ts';
import { rounds } from '../rounds.ts';
import { judgeIsolation, levelsOf, ofPlaces, ofStore } from './isolation-trial.ts';

test('on random histories the isolation levels match the definitions', { tags: ['long'] }, () => {
  const statistics = judgeIsolation(rounds(2000), 'isolation');
  for (const { valid, invalid } of Object.values(statistics.levels)) {
    expect(Math.min(valid, invalid)).toBeGreaterThan(rounds(150));
  }
  for (const [level, count] of Object.entries(statistics.only)) {
    expect([level, count]).toEqual([level, expect.toSatisfy((n: number) => n > rounds(30))]);
  }
});

test('the history of a serial store is serializable, at any concurrency', () => {
  for (let seed = 0; seed < rounds(60); seed++) {
    const of = random(seed, 'a store');
    const history = ofStore(of, 300, 2 + of.int(30), 4 + of.int(8), false);
    expect([seed, ...new Set(levelsOf(history).values())]).toEqual([seed, true]);
  }
});

test('the history of a snapshot store has snapshot isolation, and is usually not serializable', () => {
  let ordered = 0;
  for (let seed = 0; seed < rounds(60); seed++) {
    const of = random(seed, 'snapshots');
    const answers = levelsOf(ofStore(of, 300, 4 + of.int(10), 4 + of.int(8), true));
    expect([seed, answers.get('strong-snapshot-isolation')]).toEqual([seed, true]);
    if (answers.get('serializable') === true) ordered++;
  }
  expect(ordered).toBeLessThan(rounds(20));
});

test('the history of a multi-site store has parallel snapshot isolation, and usually not snapshot isolation', () => {
  let hasSnapshots = 0;
  for (let seed = 0; seed < rounds(160); seed++) {
    const of = random(seed, 'places');
    const answers = levelsOf(ofPlaces(of, 300, 2 + of.int(3), 4 + of.int(8), 1 + of.int(20)));
    expect([seed, answers.get('parallel-snapshot-isolation'), answers.get('cursor-stability')]).toEqual([
      seed,
      true,
      true,
    ]);
    if (answers.get('snapshot-isolation') === true) hasSnapshots++;
  }
  expect(hasSnapshots).toBeLessThan(rounds(80));
});
