import { describe, expect, it, test } from 'vitest';
import { finality } from '../../../src/workloads/chain/finality.ts';
import {
  areEnough,
  areTooMany,
  probabilityAgainst,
  probabilityOfBetrayal,
  probabilityOfLoss,
  lossMost,
} from '../../../src/workloads/chain/bound.ts';
import { random } from '../../../src/core/random.ts';
import type { History, Json, Operation } from '../../../src/history/operation.ts';

/** Rows of the tables in section 11 of Nakamoto's paper. */
test.each([
  [0.1, 0, 1],
  [0.1, 1, 0.2045873],
  [0.1, 5, 0.0009137],
  [0.1, 10, 0.0000012],
  [0.3, 5, 0.1773523],
  [0.3, 10, 0.0416605],
])('with a share of %d against it and %i confirmations, a transfer is lost with probability %d', (share, z, chance) => {
  expect(probabilityOfLoss(z, share)).toBeCloseTo(chance, 7);
});

test('the paper asks for 5 confirmations where a tenth of the power is hostile', () => {
  expect([4, 5, 6].map(areEnough)).toEqual([false, true, true]);
  expect(probabilityOfLoss(100, 0.5)).toBe(1);
});

test.each([
  [6, 0.1],
  [6, 0.28],
  [20, 0.28],
])(
  'after %i confirmations, against a secret branch with a share of %d, the bound matches simulated races',
  { tags: ['long'] },
  (z, share) => {
    const draw = random(1, 'races');
    const races = 40_000;
    let lost = 0;
    for (let race = 0; race < races; race++) {
      // The secret branch, measured from the block before the transfer's: long enough for its lead to have become usual.
      let lead = 0;
      for (let block = 0; block < 200; block++) lead = draw.next() < share ? lead + 1 : Math.max(0, lead - 1);
      for (let seen = 0; seen < z;) {
        if (draw.next() < share) lead++;
        else {
          lead--;
          seen++;
        }
      }
      while (lead < 0 && lead > -60) lead += draw.next() < share ? 1 : -1;
      if (lead >= 0) lost++;
    }
    const chance = probabilityOfBetrayal(z, share, (z * share) / (1 - share));
    expect(lost / races / chance).toBeGreaterThan(0.8);
    expect(lost / races / chance).toBeLessThan(1.25);
  },
);

test('more Byzantine power needs more confirmations', () => {
  const least = [0, 0.1, 0.2, 0.25].map((hostile) => {
    let confirmations = 0;
    while (probabilityAgainst(confirmations, hostile) >= lossMost) confirmations++;
    return confirmations;
  });
  expect(least).toEqual([5, 13, 29, 47]);
});

test('seven blocks can’t be mined in too short a time', () => {
  expect(areTooMany(7, 20, 400)).toBe(true);
  expect(areTooMany(7, 1000, 400)).toBe(false);
  expect(areTooMany(1, 1, 400)).toBe(false);
});

describe('finality', () => {
  const power = { n1: 1, n2: 1, n3: 1, n4: 1 };
  const at = (seconds: number, more: Omit<Operation, 'index' | 'time'>): Omit<Operation, 'index'> => {
    return { time: seconds * 1e9, ...more };
  };
  const transfer = (id: number) => {
    const value = { id, from: 'a', to: 'b', amount: 1 };
    const own = { process: 10 + id, f: 'transfer', key: 'x', value, node: 'n1' } as const;
    return [at(0.1, { ...own, type: 'invoke' }), at(0.2, { ...own, type: 'ok' })];
  };
  const read = (seconds: number, node: string, transfers: readonly number[], confirmations = 6) => {
    const own = { process: Number(node.slice(1)), f: 'read', key: 'x', node } as const;
    const value: Json = { transfers, balances: {}, waiting: [], blockMs: 400, power };
    return [
      at(seconds, { ...own, type: 'invoke', value: confirmations }),
      at(seconds + 0.001, { ...own, type: 'ok', value }),
    ];
  };
  const cut = (from: number, to: number) => {
    const nemesis = { process: 'nemesis', type: 'invoke' } as const;
    const edges = [2, 3, 4].flatMap((n) => [
      ['n1', `n${n}`],
      [`n${n}`, 'n1'],
    ]);
    const done = { id: 0, kind: 'partition', done: { nodes: ['n1'], edges } };
    return [
      at(from, { ...nemesis, f: 'start-partition', value: { id: 0 } }),
      at(from, { ...nemesis, type: 'info', f: 'start-partition', value: done }),
      at(to, { ...nemesis, f: 'stop-partition', value: { id: 0 } }),
      at(to, { ...nemesis, type: 'info', f: 'stop-partition', value: { id: 0 } }),
    ];
  };
  const judged = (...parts: readonly (readonly Omit<Operation, 'index'>[])[]) => {
    const all = [...[1, 2, 3].map(transfer), ...parts].flat();
    const history: History = all.sort((a, b) => a.time - b.time).map((operation, index) => ({ ...operation, index }));
    return finality().check(history);
  };

  it('allows chains to grow, and to revert transfers with too few confirmations', () => {
    expect(judged(read(8, 'n1', [1, 2]), read(8, 'n2', [1]), read(9, 'n2', [1, 2, 3]))).toMatchObject({
      valid: true,
      reads: 3,
    });
    const verdict = judged(read(8, 'n1', [2], 1), read(9, 'n2', [1], 1), read(9.5, 'n1', [1], 1));
    expect(verdict).toMatchObject({ isChecked: false, early: { 1: { reads: 3, takenBack: 1 } } });
  });

  it('finds a reverted transfer, and the two reads that show it', () => {
    const verdict = judged(read(8, 'n1', [1, 2]), read(9, 'n2', [1, 3]));
    expect(verdict).toMatchObject({ valid: false, findings: [{ kind: 'taken-back' }] });
    expect(verdict.reason).toBe(
      'x: n2 showed transfer 3 with 6 confirmations at position 2, where n1 showed transfer 2 with 6 confirmations',
    );
  });

  it('is not checked if most of the power was cut off for long, and names the bound', () => {
    const verdict = judged(cut(1, 20), read(18, 'n1', [2]), read(18, 'n2', [1]));
    expect(verdict).toMatchObject({ isChecked: false, findings: [], bound: { share: 0.75, chance: 1 } });
    expect(verdict.reason).toMatch(
      /beyond the bound: 75 % of the mining power was cut off from n1, for about 31\.9 blocks/,
    );
  });

  it('accounts for Byzantine power: a share of one in four needs 47 confirmations', () => {
    const done = { id: 1, kind: 'byzantine', done: { nodes: ['n4'] } };
    const traitor = [
      at(0, { process: 'nemesis', type: 'invoke', f: 'start-byzantine', value: { id: 1 } }),
      at(0, { process: 'nemesis', type: 'info', f: 'start-byzantine', value: done }),
    ];
    const contradiction = (confirmations: number) =>
      judged(traitor, read(50, 'n1', [2], confirmations), read(51, 'n2', [1], confirmations));
    expect(contradiction(46)).toMatchObject({ valid: 'unknown', bound: { hostile: 0.25, share: 0 } });
    expect(contradiction(46).reason).toMatch(
      /beyond the bound: 25 % of the mining power was hostile, and then 46 conf/,
    );
    expect(contradiction(47)).toMatchObject({ valid: false, findings: [{ kind: 'taken-back' }] });
  });

  it('does not excuse what nodes show long after the cut', () => {
    expect(judged(cut(1, 5), read(18, 'n1', [2]), read(18, 'n2', [1])).valid).toBe(false);
  });

  it('gives a busy machine time to catch up, but not for another branch, nor for one that is never left', () => {
    const others = read(20, 'n2', [1, 3]);
    const late = read(9, 'n1', [2]);
    const before = read(4, 'n1', [2]);
    expect(judged(cut(1, 5), before, late, read(12, 'n1', [1]), others).valid).toBe('unknown');
    expect(judged(cut(1, 5), read(8, 'n1', [3]), late, read(12, 'n1', [1]), others).valid).toBe(false);
    expect(judged(cut(1, 5), before, read(21, 'n1', [2]), read(22, 'n1', [1]), others).valid).toBe(false);
    expect(judged(cut(1, 5), late, others).valid).toBe(false);
  });

  it('finds confirmations that came impossibly soon', () => {
    expect(judged(read(0.12, 'n1', [1]))).toMatchObject({ valid: false, findings: [{ kind: 'too-soon' }] });
  });
});
