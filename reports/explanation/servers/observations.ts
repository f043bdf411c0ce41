/** What the nodes returned for a key, before and after one of its updates went wrong. */

import { equal } from '../../../src/core/json.ts';
import {
  isAcknowledged,
  isUpdate,
  occurrences,
  overlap,
  placeIn,
  precedes,
  type Access,
  type KeyAnomaly,
} from '../../../src/store/damaged-values.ts';
import { nodeOf } from './story.ts';
import { endOf } from '../operation-steps.ts';

export interface Observations {
  /** At the node of `firstBad` if it has one. */
  readonly lastGood?: Access | undefined;
  /** The start of the wrong results that end with the finding's, at the same node. */
  readonly firstBad?: Access | undefined;
  /** A right result of that node after the wrong one. */
  readonly recovery?: Access | undefined;
  /** One result of each other node from about then. */
  readonly elsewhere: readonly Access[];
  /** Another change of the key that was under way during the update, and that survived. */
  readonly concurrent?: Access | undefined;
}

/** Undefined where a result says nothing about the update, such as that of a concurrent write. */
function updateCheck(
  { kind, update, other = update, result }: KeyAnomaly,
  accesses: readonly Access[],
): (one: Access) => boolean | undefined {
  if (kind === 'duplicate')
    return (one) => (occurrences(one, update) === 0 ? undefined : occurrences(one, update) === 1);
  if (kind === 'reordered')
    return (one) =>
      Math.min(placeIn(one, update), placeIn(one, other)) < 0 ? undefined : placeIn(one, update) < placeIn(one, other);
  if (kind === 'rejected') return (one) => (occurrences(one, update) > 0 ? false : undefined);
  const certain = isAcknowledged(update) ? update : accesses.find((one) => occurrences(one, update) > 0);
  return (one) => {
    if (occurrences(one, update) > 0) return true;
    const isLacking = update.kind === 'add' || equal(one.value, result?.value ?? null);
    return isLacking && certain !== undefined && precedes(certain, one) ? false : undefined;
  };
}

/** The change that completed last is the one that may have overwritten the update. */
function concurrentWith({ kind, update, result }: KeyAnomaly, accesses: readonly Access[]): Access | undefined {
  if (update.kind !== 'add' || !isAcknowledged(update) || !['missing', 'diverged'].includes(kind)) return undefined;
  const hasSurvived = (one: Access): boolean =>
    result?.kind === 'read' ? isUpdate(one) && occurrences(result, one) > 0 : one.kind !== 'poll' && one.value !== null;
  return accesses
    .filter((one) => one.call !== update.call && isAcknowledged(one) && overlap(one, update) && hasSurvived(one))
    .sort((a, b) => endOf(b.call) - endOf(a.call))[0];
}

/** `accesses` are those of the key, in the order of their invocations. */
export function observationsOf(anomaly: KeyAnomaly, accesses: readonly Access[], wrongFromNs: number): Observations {
  const { kind, update, result } = anomaly;
  const concurrent = concurrentWith(anomaly, accesses);
  if (result?.kind !== 'read') {
    const lastGood = accesses.find(
      (one) => occurrences(one, update) > 0 && (one.call !== result?.call || one.offset !== result.offset),
    );
    return {
      firstBad: result,
      elsewhere: [],
      concurrent,
      ...(kind !== 'conflict' && kind !== 'diverged' && { lastGood }),
    };
  }
  const isGood = updateCheck(anomaly, accesses);
  const reads = accesses.filter((one) => one.kind === 'read' && one.call !== update.call);
  const byNode = Map.groupBy(reads, ({ call }) => nodeOf(call));
  const own = byNode.get(nodeOf(result.call)) ?? [];
  const earlier = own.filter((one) => endOf(one.call) >= wrongFromNs && precedes(one, result));
  const firstBad = earlier[earlier.findLastIndex((one) => isGood(one) !== false) + 1] ?? result;
  const wasGood = (one: Access): boolean => precedes(one, firstBad) && isGood(one) === true;
  const elsewhere = [...byNode.values()].flatMap((same) => {
    if (same === own) return [];
    if (kind === 'diverged') return same.slice(-1);
    const decisive = same.filter((one) => isGood(one) !== undefined);
    // A node that has had the update, or acknowledged it, may have lost it before the finding's node was asked.
    const lastGoodAt = decisive.findLastIndex((one) => isGood(one) === true);
    const hadIt = lastGoodAt >= 0 || decisive.some(({ call }) => nodeOf(call) === nodeOf(update.call));
    const loss = hadIt ? decisive[lastGoodAt + 1] : undefined;
    return loss !== undefined && precedes(loss, firstBad)
      ? loss
      : (decisive.find((one) => !precedes(one, firstBad)) ?? []);
  });
  const recovery = own.find((one) => precedes(result, one) && isGood(one) === true);
  const lastGood = own.findLast(wasGood) ?? (kind === 'diverged' ? undefined : reads.findLast(wasGood));
  return { lastGood, firstBad, recovery, elsewhere, ...(recovery === undefined && { concurrent }) };
}
