/** Tells from a history which nodes are standbys at its end. No client can read what only they have, so they excuse no loss. */

import type { AnyHistory } from '../../src/history/compact-history.ts';
import { nemesisRecord } from '../../src/history/nemesis-record.ts';
import { MISMATCH } from '../../src/history/operation.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { hasFailed, homeOf, isOk } from './data-checker.ts';

const isRefused = (call: Pair): boolean => hasFailed(call) && call.completion?.error !== MISMATCH;

type IsUpdate = (call: Pair) => boolean;

/** The nodes that have refused updates, and served no call. */
export function neverServed(calls: readonly Pair[], isUpdate: IsUpdate): readonly string[] {
  const serving = new Set(calls.filter(isOk).map(homeOf));
  return [...new Set(calls.filter(hasFailed).filter(isUpdate).map(homeOf))].filter((node) => !serving.has(node));
}

/**
 * The nodes that took updates until another took over. A node that is down fails its updates too, and may come back with
 * the only copy of some. So only a refusal outside all faults shows a standby, and only where one node takes updates at a time.
 * `calls` are in the order of their invocations.
 */
export function formerPrimaries(calls: Iterable<Pair>, isUpdate: IsUpdate, history: AnyHistory): readonly string[] {
  const { faults, healings } = nemesisRecord(history);
  // A node that refuses a final read gets no others.
  const healedAt = healings[0]?.invocation.index ?? Infinity;
  const meetsFault = (first: Pair, last: Pair): boolean =>
    faults.some(
      ({ fromNs, overNs }) => fromNs <= (last.completion?.time ?? Infinity) && first.invocation.time <= overNs,
    );
  /** By node, the last update that it has acknowledged, and the last call that it has refused. */
  const [acknowledged, refused] = [new Map<string, Pair>(), new Map<string, Pair>()];
  const hasRefusedSince = (node: string, since: Pair): boolean =>
    (refused.get(node)?.invocation.index ?? -1) > since.invocation.index;
  let primary: string | undefined;
  for (const call of calls) {
    const node = homeOf(call);
    const mayShowRole = isUpdate(call) || call.invocation.index > healedAt;
    if (isRefused(call) && mayShowRole && !meetsFault(call, call)) refused.set(node, call);
    if (!isOk(call) || !isUpdate(call)) continue;
    const before = acknowledged.get(node);
    // It has taken updates before and after another node did, and nothing has happened to it in between.
    if (before !== undefined && node !== primary && !hasRefusedSince(node, before) && !meetsFault(before, call))
      return [];
    acknowledged.set(node, call);
    primary = node;
  }
  // A successor that has been a standby itself shows that the roles were swapped, even if the node was not asked again.
  const wasStandby = refused.has(primary ?? '');
  return [...acknowledged].flatMap(([node, last]) =>
    node !== primary && (wasStandby || hasRefusedSince(node, last)) ? node : [],
  );
}
