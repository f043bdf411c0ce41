/**
 * Determines when a container can be empty. A value is certainly inside from the completion of its insertion to the
 * invocation of its removal, and in no other gap. The container can be empty in every gap in which no value is
 * certainly inside, because each other value can be removed earlier or inserted later. This holds for queues, stacks
 * and priority queues alike (the bad pattern VWit of Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability
 * proofs", CONCUR 2013).
 */

import { contentsCore, type Contents } from './contents.ts';

/** By gap: how many of the values selected by `counts` are certainly inside. The last element is 0. */
export function presence(
  { size, end, insertBy, removeFrom }: Contents,
  counts: (v: number) => boolean = () => true,
): Int32Array {
  const inside = new Int32Array(end + 1);
  for (let v = 0; v < size; v++) {
    const from = insertBy[v] as number;
    const until = Math.min(removeFrom[v] as number, end);
    if (from >= until || !counts(v)) continue;
    inside[from] = (inside[from] as number) + 1;
    inside[until] = (inside[until] as number) - 1;
  }
  for (let gap = 1; gap <= end; gap++) inside[gap] = (inside[gap] as number) + (inside[gap - 1] as number);
  return inside;
}

/** `presence`, whichever values the removals of unknown outcome took. */
export function knownPresence(contents: Contents): Int32Array {
  const { removal, removeFrom, keptUntil } = contents;
  const earliest = removeFrom.map((from, v) => (removal[v] === -1 ? (keptUntil[v] as number) : from));
  return presence({ ...contents, removeFrom: earliest });
}

/** By gap: the first gap at or after it in which `inside` is 0. */
export function nextEmpty(inside: Int32Array): Int32Array {
  const next = new Int32Array(inside.length);
  let at = inside.length - 1;
  for (let gap = inside.length - 1; gap >= 0; gap--) {
    if (inside[gap] === 0) at = gap;
    next[gap] = at;
  }
  return next;
}

/**
 * For each removal that found the container empty, the first gap in which that is possible. If one has no such gap,
 * returns a core built from `named`, which has only the known removals.
 */
export function emptyGaps(
  contents: Contents,
  named = contents,
): Int32Array | { readonly kind: 'invalid'; readonly core: readonly number[] } {
  const { empty, emptyFrom, emptyBy } = contents;
  const next = empty.length === 0 ? new Int32Array(0) : nextEmpty(presence(contents));
  const gaps = empty.map((_, i) => next[emptyFrom[i] as number] as number);
  const wrong = gaps.findIndex((gap, i) => gap >= (emptyBy[i] as number));
  if (wrong < 0) return gaps;
  const values = chain(contents, emptyFrom[wrong] as number, emptyBy[wrong] as number) ?? [];
  return { kind: 'invalid', core: contentsCore(named, values, [empty[wrong] as number]) };
}

/**
 * A shortest sequence of values that covers [from, until): in every gap, at least one of them is certainly inside, and
 * each stays longer than the previous one. Null if some gap is uncovered. Only values selected by `counts` are used.
 */
export function chain(
  { size, end, insertBy, removeFrom }: Contents,
  from: number,
  until: number,
  counts: (v: number) => boolean = () => true,
): readonly number[] | null {
  /**
   * By gap: among the values that become certainly inside there, the one that stays longest, or -1. The second loop
   * extends this to all gaps up to there.
   */
  const longest = new Int32Array(end + 1).fill(-1);
  const reach = (v: number): number => (v < 0 ? -1 : (removeFrom[v] as number));
  for (let v = 0; v < size; v++) {
    const at = insertBy[v] as number;
    if (at <= end && counts(v) && reach(v) > reach(longest[at] as number)) longest[at] = v;
  }
  for (let gap = 1; gap <= end; gap++) {
    if (reach(longest[gap - 1] as number) > reach(longest[gap] as number)) longest[gap] = longest[gap - 1] as number;
  }
  const result: number[] = [];
  for (let gap = from; gap < until;) {
    const v = longest[Math.min(gap, end)] as number;
    if (reach(v) <= gap) return null;
    result.push(v);
    gap = reach(v);
  }
  return result;
}
