/**
 * Lets a checker that compares indices judge a history with `concurrentTies`. No numbering expresses the known order
 * (`src/history/ties.ts`), but for each client there is one that claims nothing unknown and keeps that client's order.
 * A violation under any of these is real. One that needs the orders of two clients within ticks may be missed.
 */

import { NEVER } from '../../src/history/columns.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { clientGroups, guessedTicks, knownPositions, type TimedCalls } from '../../src/history/ties.ts';
import { distinctFindings, renumbered, type Finding } from '../finding.ts';
import type { Writes } from './loss.ts';

interface Result {
  readonly findings: readonly Finding[];
  readonly writes?: Writes;
  readonly doubt?: string | null;
}

/** The result of `examine`, without the violations that rest on a guessed order. */
export function examineKnownOrders<Found extends Result>(
  operations: readonly Pair[],
  examine: (operations: readonly Pair[]) => Found,
): Found {
  const guessed = examine(operations);
  // The guess is a possible order, so a history that is right in it can't be refuted.
  const isRight = guessed.findings.length === 0 && typeof guessed.doubt !== 'string';
  if (isRight || operations[0]?.invocation.concurrentTies !== true) return guessed;
  const calls = timedCalls(operations);
  const ticks = [...guessedTicks(calls)];
  if (ticks.length === 0) return guessed;
  const results = clientGroups(calls, ticks).map((clients) => {
    const { invoked, completed } = knownPositions(calls, ticks, clients);
    const moved = operations.map(({ invocation, completion }, call): Pair => ({
      invocation: { ...invocation, index: invoked[call] as number },
      completion: completion && { ...completion, index: completed[call] as number },
    }));
    const found = examine(moved.sort((a, b) => a.invocation.index - b.invocation.index));
    return restored(found, new Map(operations.map((pair, call) => [invoked[call] as number, pair])));
  });
  results.sort((a, b) => b.findings.length - a.findings.length);
  return { ...(results[0] as Found), findings: distinctFindings(results.map(({ findings }) => findings)) };
}

const timedCalls = (operations: readonly Pair[]): TimedCalls => ({
  process: Int32Array.from(operations, ({ invocation }) => Number(invocation.process)),
  invoked: Int32Array.from(operations, ({ invocation }) => invocation.index),
  completed: Int32Array.from(operations, ({ completion }) => completion?.index ?? NEVER),
  invokedAt: Float64Array.from(operations, ({ invocation }) => invocation.time),
  completedAt: Float64Array.from(operations, ({ completion }) => completion?.time ?? NaN),
});

/** `originals` has the history's operations by the indices that `found` uses. */
function restored<Found extends Result>(found: Found, originals: ReadonlyMap<number, Pair>): Found {
  const findings = found.findings.map((one) => renumbered(one, (at) => originals.get(at)?.invocation.index ?? at));
  if (found.writes === undefined) return { ...found, findings };
  const restore = (pairs: readonly Pair[]): readonly Pair[] =>
    pairs.map((pair) => originals.get(pair.invocation.index) ?? pair);
  const { acknowledged, missing, unread, reads } = found.writes;
  const writes = {
    ...found.writes,
    acknowledged: restore(acknowledged),
    missing: restore(missing),
    ...(unread && { unread: restore(unread) }),
    ...(reads && { reads: restore(reads) }),
  };
  return { ...found, findings, writes };
}

/** The calls that may have been invoked last: with ties, one for each client that began one in the last tick. */
export function possiblyLast(calls: readonly Pair[]): readonly Pair[] {
  const last = calls.at(-1)?.invocation;
  if (last?.concurrentTies !== true) return calls.slice(-1);
  const tied = calls.filter(({ invocation }) => invocation.time === last.time);
  return [...new Map(tied.map((call) => [call.invocation.process, call])).values()];
}
