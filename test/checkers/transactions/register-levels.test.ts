import { expect, test } from 'vitest';
import { registerLevels } from '../../../checkers/transactions/levels.ts';
import { failAlone } from '../../../checkers/transactions/register-explanations.ts';
import { decideLevels, type RegisterHistory } from '../../../checkers/transactions/register-levels.ts';
import { transactionAnalysis } from '../../../checkers/transactions/transactions.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { Json } from '../../../src/history/operation.ts';
import { isIsolated } from './isolation-definitions.ts';
import { random } from '../../../src/core/random.ts';
import { rounds } from '../rounds.ts';
import { judgeIsolation, levelsOf, ofPasts, ofPlaces, ofSnapshots, ofStore } from './isolation-trial.ts';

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

const unlimited = { now: () => 0, deadline: Infinity };

test('transactions that fail alone are part of no valid history', () => {
  let failing = 0;
  for (let seed = 0; seed < 300; seed++) {
    const of = random(seed, 'alone');
    const history = seed % 2 === 0 ? ofSnapshots(of) : ofPasts(of);
    const analysis = transactionAnalysis(columnsOf(history));
    const among = Array.from(analysis.relations?.row ?? [])
      .filter(() => of.next() < 0.8)
      .sort((a, b) => a - b);
    for (const level of registerLevels.filter((one) => failAlone(analysis, among, one, null, unlimited))) {
      failing++;
      expect([seed, level, isIsolated(level, history)]).toEqual([seed, level, false]);
    }
  }
  expect(failing).toBeGreaterThan(50);
});

test('the search of a strong level decides a weaker one only if its violation is one there too', () => {
  const answersTo = (...transactions: Json[]) => {
    const events = transactions.flatMap((value, process) =>
      (['invoke', 'ok'] as const).map((type) => ({ process, type, f: 'txn', value })),
    );
    const analysis = transactionAnalysis(columnsOf(events.map((event, index) => ({ ...event, index, time: index }))));
    const history: RegisterHistory = {
      ...(analysis as RegisterHistory),
      failAlone: (among, level) => failAlone(analysis, among, level, null, unlimited),
    };
    return [...decideLevels(history, ['strong-snapshot-isolation', 'snapshot-isolation'], unlimited).values()];
  };
  const read = ['r', 'x', null];

  const [strong, weak] = answersTo([read, ['w', 'x', 1]], [read, ['w', 'x', 2]]);
  expect(strong?.valid).toBe(false);
  expect(weak).toBe(strong);

  expect(answersTo([['w', 'x', 1]], [read]).map(({ valid }) => valid)).toEqual([false, true]);
});
