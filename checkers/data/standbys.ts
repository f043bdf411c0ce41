/** Tells from a history which nodes are standbys at its end. No client can read what only they have, so they excuse no loss. */

import type { AnyHistory } from '../../src/history/compact-history.ts';
import { nemesisRecord } from '../../src/history/nemesis-record.ts';
import { MISMATCH } from '../../src/history/operation.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { hasFailed, homeOf, isOk } from './data-checker.ts';

const isRefused = (call: Pair): boolean => hasFailed(call) && call.completion?.error !== MISMATCH;

/** `updates` are those of `calls` that would change data. Both are in the order of their invocations. */
export function standbysAtEnd(
  calls: readonly Pair[],
  updates: readonly Pair[],
  history: AnyHistory,
): ReadonlySet<string> {
  const serving = new Set(calls.filter(isOk).map(homeOf));
  const neverServed = updates.filter((update) => hasFailed(update) && !serving.has(homeOf(update))).map(homeOf);
  return new Set([...neverServed, ...formerPrimaries(updates, history)]);
}

/**
 * The nodes that took updates until another took over. A node that is down fails its updates too, and may come back with
 * the only copy of some. So only a refusal outside all faults shows a standby, and only where one node takes updates at a time.
 */
function formerPrimaries(updates: readonly Pair[], history: AnyHistory): readonly string[] {
  const { faults } = nemesisRecord(history);
  const meetsFault = (first: Pair, last: Pair): boolean =>
    faults.some(
      ({ fromNs, overNs }) => fromNs <= (last.completion?.time ?? Infinity) && first.invocation.time <= overNs,
    );
  /** By node, the last update that it has acknowledged, and the last that it has refused. */
  const [acknowledged, refused] = [new Map<string, Pair>(), new Map<string, Pair>()];
  const hasRefusedSince = (node: string, since: Pair): boolean =>
    (refused.get(node)?.invocation.index ?? -1) > since.invocation.index;
  let primary: string | undefined;
  for (const update of updates) {
    const node = homeOf(update);
    if (isRefused(update) && !meetsFault(update, update)) refused.set(node, update);
    if (!isOk(update)) continue;
    const before = acknowledged.get(node);
    // It has taken updates before and after another node did, and nothing has happened to it in between.
    if (before !== undefined && node !== primary && !hasRefusedSince(node, before) && !meetsFault(before, update))
      return [];
    acknowledged.set(node, update);
    primary = node;
  }
  // A successor that has been a standby itself shows that the roles were swapped, even if the node was not asked again.
  const wasStandby = refused.has(primary ?? '');
  return [...acknowledged].flatMap(([node, last]) =>
    node !== primary && (wasStandby || hasRefusedSince(node, last)) ? node : [],
  );
}
