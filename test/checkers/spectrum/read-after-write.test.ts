import { expect, it } from 'vitest';
import { checkReadAfterWrite } from '../../../checkers/spectrum/read-after-write.ts';
import { checkSpectrum, consistency } from '../../../checkers/spectrum/spectrum.ts';
import { random } from '../../../src/core/random.ts';
import { columnsOf } from '../../../src/history/columns-builder.ts';
import type { History } from '../../../src/history/operation.ts';
import { pairs } from '../../../src/history/pairs.ts';
import { isLinearizable, registerStep } from '../brute-force.ts';
import { did, history } from '../build.ts';
import { randomHistory, randomRegisterHistory, registerEffect } from '../random-history.ts';
import { rounds } from '../rounds.ts';

const shape = { operations: 7, processes: 3, values: 3, unknown: 0.15, lies: 0.3 };
const stale = history(...did(0, 'write', 1), ...did(0, 'write', 2), ...did(1, 'read', null, 1));

/** Another definition of the model: each read is linearizable together with all writes. */
function isEachReadLinearizable(whole: History): boolean {
  const reads = pairs(whole).filter(({ invocation }) => invocation.f === 'read');
  return reads.every(({ invocation, completion }) => {
    const part = whole.filter((one) => one.f !== 'read' || one === invocation || one === completion);
    return isLinearizable(
      registerStep,
      part.map((one, index) => ({ ...one, index })),
    );
  });
}

it('the checker agrees with brute force on random reads and writes', () => {
  const verdicts = Array.from({ length: rounds(1200) }, (_, seed) => {
    const prng = random(seed);
    const call = () =>
      prng.pick([
        { f: 'read', input: null },
        { f: 'write', input: prng.int(shape.values) },
      ]);
    const drawn = randomHistory(prng, shape, call, registerEffect, () => prng.pick([null, prng.int(shape.values)]));
    const { valid } = checkReadAfterWrite(columnsOf(drawn));
    expect([seed, valid]).toEqual([seed, isEachReadLinearizable(drawn)]);
    return valid;
  });
  expect(new Set(verdicts)).toEqual(new Set([true, false]));
});

it('a linearizable history with compare-and-set passes', () => {
  for (let seed = 0; seed < rounds(400); seed++) {
    const drawn = randomRegisterHistory(random(seed), { ...shape, lies: 0 });
    expect([seed, checkReadAfterWrite(columnsOf(drawn)).valid]).toEqual([seed, true]);
  }
});

it('a stale read of another client fails, though it satisfies read your writes', () => {
  expect(consistency('RYW').check(stale).valid).toBe(true);
  expect(consistency('read-after-write').check(stale)).toMatchObject({
    valid: false,
    findings: [{ kind: 'stale-read', operation: 4, others: [0, 2] }],
  });
});

it('reads may go back while a write is unfinished', () => {
  const flickering = history([0, 'invoke', 'write', 1], ...did(1, 'read', null, 1), ...did(1, 'read', null, null));
  expect(consistency('read-after-write').check(flickering).valid).toBe(true);
});

it('lists, and histories without times, get no verdict', () => {
  const lists = columnsOf(history(...did(0, 'append', 1), ...did(1, 'read', null, [])));
  for (const columns of [lists, { ...columnsOf(stale), isUntimed: true }])
    expect(checkSpectrum(columns, { only: ['read-after-write'] }).models).toMatchObject([{ valid: 'unknown' }]);
});
