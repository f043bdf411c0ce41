/** The isolation levels that the store provides, and the anomaly that each of its mutants shows, in simulated runs. */

import { describe, expect, it } from 'vitest';
import { isolation, type IsolationVerdict } from '../../../../checkers/spectrum/isolation.ts';
import type { AnomalyName, IsolationLevel } from '../../../../checkers/transactions/levels.ts';
import type { TestOptions } from '../../../../src/runner/resolve/test-options.ts';
import { system } from '../../../../systems/stores/deferred-update/system.ts';
import { simulated } from '../../../runner/simulated.ts';
import { searchSeeds } from '../../../seeds.ts';

interface Judged {
  /** By what the store promises. */
  readonly valid: boolean;
  readonly judged: (level: IsolationLevel) => IsolationVerdict;
}

async function run(options: Partial<TestOptions>): Promise<Judged> {
  const requested: TestOptions = { system: system.name, faults: [], timeLimitS: 10, seed: 1, ...options };
  const [{ verdicts, history } = { verdicts: {}, history: [] }] = await simulated(requested);
  const valid = Object.values(verdicts).every((verdict) => verdict.valid === true);
  return { valid, judged: (level) => isolation(level).check(history) };
}

describe('the setting isolation', () => {
  it('has final reads that can show the loss of each key’s last update, where reads may be stale', async () => {
    const settings = { isolation: 'snapshot-isolation' };
    const [first] = await simulated({ system: system.name, faults: [], timeLimitS: 1, seed: 1, settings });
    expect(first?.verdicts['updates']?.checks).toMatchObject([{ name: 'updates (final state)', status: 'passed' }]);
  });

  it.each<readonly [IsolationLevel, IsolationLevel]>([
    ['serializable', 'strict-serializable'],
    ['snapshot-isolation', 'serializable'],
    ['read-committed', 'snapshot-isolation'],
  ])('%s provides that level, and not %s', { tags: ['long'] }, async (level, above) => {
    const checkedRun = async (seed: number) => {
      const { valid, judged } = await run({ settings: { isolation: level }, timeLimitS: 20, seed });
      expect([valid, judged(level).valid]).toEqual([true, true]);
      return judged(above).valid;
    };
    await searchSeeds({ count: 10 }, checkedRun, (isAbove) => isAbove === false);
  });

  it('is strict serializability by default, with all faults', { tags: ['long', 'exhaustive'] }, async () => {
    const { judged } = await run({ faults: system.survives, timeLimitS: 20 });
    const { valid, transactions } = judged('strict-serializable');
    expect(valid).toBe(true);
    expect(transactions).toBeGreaterThan(1000);
  });
});

/** What the verdict names first: the anomaly of the weakest level that is broken. */
const anomalies: Readonly<Record<string, AnomalyName>> = {
  'read-skew': 'G-single',
  'lost-update': 'lost-update',
  'write-skew': 'G2-item',
  'long-fork': 'G-nonadjacent',
  'fractured-read': 'G-single',
  'stale-snapshot': 'G-single-realtime',
  'dirty-read': 'G1a',
  'drops-what-is-read': 'G-single',
};
/** Transactions that span many commits. */
const long = { settings: { commitsKept: 1, stepMs: 50 }, mix: { transactionLength: 12 }, rate: 100, timeLimitS: 20 };

/** A run may show a weaker anomaly of the same bug first. */
const runsMax = 10;

describe('a mutant shows its anomaly by name:', { tags: ['long', 'exhaustive'] }, () => {
  it.each(system.mutants.map(({ name }) => name))('%s', async (mutant) => {
    const named = `(${anomalies[mutant] ?? 'no anomaly'})`;
    for (let seed = 1; seed <= runsMax; seed++) {
      const { judged } = await run({ mutant, seed, ...(mutant === 'drops-what-is-read' ? long : {}) });
      if (judged('strict-serializable').reason?.includes(named) === true) return;
    }
    throw new Error(`none of ${runsMax} runs shows ${named}`);
  });
});
