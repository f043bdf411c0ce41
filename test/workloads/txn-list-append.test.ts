import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { IsolationVerdict } from '../../checkers/spectrum/isolation.ts';
import { atTime, initialContext } from '../../src/workloads/generator/context.ts';
import type { Generator } from '../../src/workloads/generator/generator.ts';
import { silentObserver } from '../../src/runner/execute/run-events.ts';
import { runTest } from '../../src/runner/run-test.ts';
import type { TestOptions } from '../../src/runner/resolve/test-options.ts';
import { readRun, type RunData } from '../../src/store/read.ts';
import { isReader } from '../../src/workloads/mix.ts';
import { txnListAppend } from '../../src/workloads/txn-list-append.ts';
import type { WorkloadMix } from '../../src/workloads/workload.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { searchSeeds } from '../seeds.ts';

const storeDirectory = temporaryFolder('txn');

type Micro = readonly [f: string, key: string, value: number | null];

function transactionsOf(count: number, mix: WorkloadMix = {}, seed = 3): readonly (readonly Micro[])[] {
  const context = initialContext(5, 1);
  let rest: Generator | null = txnListAppend.generator({ seed, concurrency: 5, nodes: ['n1'], mix });
  return Array.from({ length: count }, (_, i) => {
    const step = rest?.next(atTime(context, i));
    if (step?.kind !== 'operation') throw new Error('the generator has ended');
    rest = step.rest;
    return step.operation.value as unknown as readonly Micro[];
  });
}

describe('transactions on lists', () => {
  it('append each element once, in order, to keys that come and go', () => {
    const all = transactionsOf(4000).flat();
    const next = new Map<string, number>();
    for (const [f, key, value] of all) {
      if (f !== 'append') continue;
      expect(value).toBe((next.get(key) ?? 0) + 1);
      next.set(key, Number(value));
    }
    expect(next.size).toBeGreaterThan(30);
    expect(Math.max(...next.values())).toBeGreaterThan(60);
    expect(all.filter(([f]) => f === 'r').length / all.length).toBeCloseTo(0.5, 1);
  });

  it('only read if the mix says so, of all threads or of this one', async () => {
    // One thread always writes.
    const { seed } = await searchSeeds(
      { count: 20 },
      (one) => ({ seed: one, concurrency: 5, nodes: ['n1'], mix: { readers: 1 } }),
      (options) => isReader(options, 0),
    );
    for (const mix of [{ reads: 1 }, { reads: 0, readers: 1 }]) {
      const all = transactionsOf(100, mix, seed).flat();
      expect(all.every(([f]) => f === 'r')).toBe(true);
    }
  });

  it('are as long, and of as many keys, as the mix says', () => {
    /** Nothing is appended, so that no key gives way to another. */
    const shares = (mix: WorkloadMix): readonly number[] => {
      const all = transactionsOf(3000, { reads: 1, ...mix }).flat();
      const keys = Map.groupBy(all, ([, key]) => key);
      return [...keys.values()].map((of) => of.length / all.length).toSorted((a, b) => a - b);
    };
    const lengths = transactionsOf(100, { transactionLength: 2 }).map((one) => one.length);
    expect(new Set(lengths)).toEqual(new Set([1, 2]));
    const longer = transactionsOf(100, { transactionLength: 4, transactionLengthMin: 3 }).map((one) => one.length);
    expect(new Set(longer)).toEqual(new Set([3, 4]));
    const alike = shares({ activeKeys: 3, keySkew: 1 });
    expect(alike).toHaveLength(3);
    for (const share of alike) expect(share).toBeCloseTo(1 / 3, 1);
    expect(shares({ activeKeys: 2, keySkew: 9 })[0]).toBeCloseTo(0.1, 1);
  });

  const runOf = async (options: Partial<TestOptions>): Promise<RunData> => {
    const { runs } = await runTest(
      {
        system: fileURLToPath(new URL('one-place.ts', import.meta.url)),
        cluster: 'sim',
        faults: [],
        timeLimitS: 3,
        rate: 200,
        seed: 11,
        storeDirectory,
        ...options,
      },
      silentObserver,
      new AbortController().signal,
    );
    return readRun(runs[0]?.directory ?? '');
  };
  const isolationOf = async (mutant?: string): Promise<IsolationVerdict> => {
    const { results } = await runOf(mutant === undefined ? {} : { mutant });
    return results?.checkers['isolation'] as IsolationVerdict;
  };

  it('are strictly serializable where they happen at once', async () => {
    const { valid, strongest, transactions } = await isolationOf();
    expect([valid, strongest]).toEqual([true, ['strict-serializable']]);
    expect(transactions).toBeGreaterThan(300);
  });

  it('show write skew, and lost updates, each by its name', async () => {
    const skewed = await isolationOf('write-skew');
    expect([skewed.valid, skewed.strongest]).toEqual([false, ['strong-snapshot-isolation']]);
    expect(skewed.findings[0]?.kind).toBe('G2-item');
    const lost = await isolationOf('lost-update');
    expect(lost.valid).toBe(false);
    expect(lost.anomalies.map(({ name }) => name)).toContain('lost-update');
  });

  it('end a run that is to fail fast soon after the first cycle, and no other', { tags: ['long'] }, async () => {
    const lastS = async (options: Partial<TestOptions>): Promise<number> => {
      const { history, results } = await runOf({ timeLimitS: 30, failFast: true, ...options });
      expect(results?.valid).toBe(options.mutant === undefined);
      return (history.at(-1)?.time ?? 0) / 1e9;
    };
    expect(await lastS({ mutant: 'write-skew' })).toBeLessThan(5);
    expect(await lastS({})).toBeGreaterThan(25);
  });
});
