/** Random histories of one register with up to four clients. Times often coincide, and some reads are stale. */

import * as fc from 'fast-check';
import { read, write, type TimedCall } from './layouts.ts';

const plans = fc.array(
  fc.record({
    client: fc.nat(3),
    isWrite: fc.boolean(),
    pause: fc.nat(3),
    /** The time until it takes effect, and from then until its end. */
    before: fc.integer({ min: 1, max: 3 }),
    after: fc.nat(3),
    type: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'ok', 'fail', 'info'),
    /** By how many writes a read lags. */
    lag: fc.constantFrom(0, 0, 0, 1, 2),
  }),
  { minLength: 4, maxLength: 16, size: 'max' },
);

interface RandomHistory {
  readonly calls: readonly TimedCall[];
  /** The values in the order in which they took effect. */
  readonly written: readonly number[];
}

/** Without stale reads, a history is linearizable. Each write has a value of its own. */
function callsOf(hasStaleReads: boolean): fc.Arbitrary<RandomHistory> {
  return plans.map((all) => {
    const ends = new Map<number, number>();
    const timed = all.map((plan, i) => {
      const start = (ends.get(plan.client) ?? 1) + plan.pause;
      const end = start + plan.before + plan.after;
      ends.set(plan.client, end);
      return { ...plan, value: i + 1, start, end };
    });
    const written: number[] = [];
    const calls = timed
      .toSorted((a, b) => a.start + a.before - (b.start + b.before))
      .map(({ client, isWrite, value, start, end, type, lag }): TimedCall => {
        if (isWrite && type !== 'fail') written.push(value);
        const seen = type === 'ok' ? (written.at(-1 - (hasStaleReads ? lag : 0)) ?? null) : null;
        return { ...(isWrite ? write(client, value) : read(client, seen)), start, end, type };
      });
    return { calls: calls.toSorted((a, b) => a.start - b.start), written };
  });
}

export const randomCalls = callsOf(true);
export const linearizableCalls = callsOf(false);
