/** Histories as a coarse clock records them, and the orders that such a recording allows. */

import { expect } from 'vitest';
import { possiblyLast } from '../../checkers/data/known-orders.ts';
import type { Checker } from '../../checkers/verdict.ts';
import { inOrderOfTime } from '../../src/history/by-time.ts';
import { columnsOf } from '../../src/history/columns-builder.ts';
import { historyOf } from '../../src/history/history-of.ts';
import type { History, Operation } from '../../src/history/operation.ts';
import { pairs } from '../../src/history/pairs.ts';

const rounded = (history: History, events: number, stepNs: number): History =>
  history.map((one) => ({ ...one, time: (one.index - (one.index % events)) * stepNs }));

/** Each client logs its own calls, with a clock that ticks once in `events` events, and Clew sorts the logs. */
export function coarsened(history: History, events: number, stepNs = 1): History {
  const logs = rounded(history, events, stepNs)
    .filter(({ process }) => process !== 'nemesis')
    .sort((a, b) => Number(a.process) - Number(b.process));
  const { columns, before } = inOrderOfTime(columnsOf(logs));
  return historyOf(columns).map((one) => ({ ...logs[before[one.index] as number], ...one }));
}

/** These ignore all but the last read, of a node or of all. With another of several, they may find a further violation. */
const judgeLastReads = ['set', 'deliveries', 'pn-counter'];

function hasSeveralLastReads(history: History): boolean {
  const reads = pairs(history).filter(({ completion }) => completion?.type === 'ok' && completion.f === 'read');
  const byNode = Map.groupBy(reads, ({ invocation }) => invocation.node);
  return [reads, ...byNode.values()].some((some) => possiblyLast(some).length > 1);
}

/** A coarse clock must not make a valid history invalid, nor hide the violation of a client that is alone. */
export function expectCoarseClockIsSafe(checker: Checker, exact: History, seed: number, stepNs = 1): void {
  const events = 2 + (seed % 7);
  // Rounding also changes durations, such as the time to settle. So the reference has the true order and rounded times.
  const { valid, reason = '' } = checker.check(rounded(exact, events, stepNs));
  if (valid === true) {
    const history = coarsened(exact, events, stepNs);
    if (judgeLastReads.includes(checker.name) && hasSeveralLastReads(history)) return;
    const coarse = checker.check(history);
    expect(coarse.valid, `seed ${seed}: ${coarse.reason ?? ''}`).not.toBe(false);
  } else if (valid === false && exact.every(({ process }) => process === exact[0]?.process)) {
    // A second client, whose reads all fail, shares each tick.
    const shared = exact
      .flatMap((one): History => [
        { ...one, process: 99, f: 'read', value: null, type: one.type === 'invoke' ? 'invoke' : 'fail' },
        one,
      ])
      .map((one, index) => ({ ...one, index }));
    expect(checker.check(coarsened(shared, 2 * events, stepNs / 2)).valid, `one client, seed ${seed}: ${reason}`).toBe(
      false,
    );
  }
}

/** The history as if its indices were the true order. */
export const asGuessed = (history: History): History => history.map(({ concurrentTies: _ties, ...one }) => one);

/** Every history with exact times that a coarse clock may have recorded as this one, once for each order of the calls. */
export function* refinements(history: History): Generator<History> {
  const seen = new Set<string>();
  function* extend(done: readonly Operation[], left: readonly Operation[]): Generator<History> {
    const calls = pairs(done).toSorted((a, b) => a.invocation.index - b.invocation.index);
    const endsBefore = (one: Operation): readonly number[] =>
      done
        .slice(0, done.indexOf(one))
        .flatMap(({ type, index }) => (type === 'invoke' ? [] : [index]))
        .sort((a, b) => a - b);
    const state = JSON.stringify([
      left.map(({ index }) => index),
      calls.map(({ invocation }) => endsBefore(invocation)),
    ]);
    if (seen.has(state)) return;
    seen.add(state);
    if (left.length === 0) yield done.map((one, index) => ({ ...one, index, time: index }));
    for (const [i, next] of left.entries()) {
      if (next.time === left[0]?.time && left.findIndex(({ process }) => process === next.process) === i)
        yield* extend([...done, next], left.toSpliced(i, 1));
    }
  }
  yield* extend([], asGuessed(history));
}
