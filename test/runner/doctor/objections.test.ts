import { expect, it } from 'vitest';
import type { History } from '../../../src/history/operation.ts';
import { objectionTo } from '../../../src/runner/doctor/controls.ts';
import { newRun } from '../scripts.ts';

const historyOf = (verdicts: readonly (boolean | string)[]): History =>
  (['invoke', 'ok'] as const).map((type, index) => ({ index, type, process: 0, f: 'read', value: verdicts, time: 0 }));

/** Each returns the verdict that the history has for it. */
const checkers = () =>
  [0, 1].map((i) => ({
    name: `checker ${i}`,
    check: ([first]: History) => ({ valid: (first?.value as unknown[])[i], reason: `of ${i}` }),
  }));

it.each([
  [[true, true], [true, true], undefined],
  [[true, true], [true, 'unknown'], 'of 1'],
  [[true, true], ['unknown', false], 'of 1'],
  [['unknown', true], ['unknown', true], undefined],
  [['unknown', true], ['unknown', 'unknown'], 'of 1'],
])(
  'a change that turns the verdicts %j into %j keeps a test from passing by the reason %s',
  (before, after, reason) => {
    const run = newRun({ workload: { checkers } });
    expect(objectionTo(run, historyOf(after), historyOf(before))?.reason).toBe(reason);
  },
);
