import { expect, it } from 'vitest';
import { valueOffset } from '../../src/core/value-offset.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { valueRangeVerdict } from '../../src/runner/check/value-range.ts';
import { registerAccesses } from '../../src/workloads/accesses.ts';

const call = (f: string, value: unknown, completion: object) =>
  ({ invocation: { f, key: 'k', value }, completion }) as Pair;

function warningFor(stored: (value: number) => number | null, { offset = valueOffset, error = '' } = {}) {
  const calls = Array.from({ length: 20 }, (_, i) => offset + i + 1).flatMap((value) => [
    call('write', value, { type: error === '' ? 'ok' : 'info', value, error }),
    call('read', null, { type: 'ok', value: stored(value) }),
  ]);
  return valueRangeVerdict(calls, registerAccesses)?.warning;
}

it('a store that rounds, wraps or rejects large values gets the advice to use small ones', () => {
  expect(warningFor(Math.fround)).toContain('smallValues');
  expect(warningFor((value) => value % 2 ** 16)).toContain('smallValues');
  expect(warningFor(() => null, { error: 'smallint out of range' })).toMatch(/rejected.*smallValues/);
});

it('a store that loses or corrupts values for other reasons gets no such advice', () => {
  expect(warningFor(() => null)).toBeUndefined();
  expect(warningFor(() => null, { error: 'timeout' })).toBeUndefined();
  expect(warningFor((value) => (value % 5 === 0 ? 7 : value))).toBeUndefined();
  expect(warningFor(() => 99, { offset: 0 })).toBeUndefined();
});
