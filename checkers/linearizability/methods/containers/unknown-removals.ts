/**
 * Assigns values to the removals of unknown outcome. A value without a known removal may have to be gone by some
 * deadline, or because the container was found empty. Each removal of unknown outcome can account for one such value.
 *
 * Let C(T) be the number of such removals invoked by gap T. A choice of empty gaps and deadlines is feasible exactly
 * if, for every T, at most C(T) values have to be gone by T (Hall's theorem; intervals that are open to the right are
 * matched in deadline order). If the container is empty at gap t, all values inserted by then must be gone. So
 * emptiness at t requires, for every T >= t:
 *
 *   (values inserted by t) + (values inserted after t that have a deadline by T) <= C(T).
 *
 * Where the requirements of two empty gaps overlap, that of the later gap is the stronger. So a gap is feasible or not
 * independently of the others, and each removal that found the container empty can choose its gap alone.
 */

import { byMoment, numbersBelow, type Contents } from './contents.ts';
import { leastTree } from './least.ts';

/** The deadline of a value that need not be removed. */
export const NO_DEADLINE = 0x3fffffff;

/**
 * For each value, the removal of unknown outcome (index in `unknown`) that removes it, or -1. Null if there are too few
 * removals to meet the deadlines, or if no gap is left in which the container can have been found empty.
 *
 * `deadline[v]` is the last gap in which a value without a removal may be inside, or `NO_DEADLINE`. A removal meets a
 * deadline if it was invoked by then. `inside` is the `knownPresence` of the values. `guessedDeadlines`
 * are met as far as the real deadlines allow.
 */
export function assignUnknown(
  contents: Contents,
  deadline: Int32Array,
  inside: Int32Array,
  guessedDeadlines: Int32Array = deadline,
): Int32Array | null {
  const { size, end, insertBy, removal, empty, unknown, unknownFrom } = contents;
  const until = deadline.slice();
  const left = numbersBelow(size).filter((v) => removal[v] === -1);
  const staying = byMoment(left, insertBy, end);
  if (empty.length > 0) {
    const gaps = gapsOfEmptiness(contents, deadline, inside, staying);
    if (gaps === null) return null;
    let next = gaps.length - 1;
    for (let i = staying.length - 1; i >= 0; i--) {
      const v = staying[i] as number;
      while (next >= 0 && (gaps[next] as number) >= (insertBy[v] as number)) next--;
      until[v] = Math.min(until[v] as number, gaps[next + 1] ?? NO_DEADLINE);
    }
  }
  applyGuesses(contents, staying, until, guessedDeadlines);
  const result = new Int32Array(size).fill(-1);
  const due = staying.filter((v) => (until[v] as number) < end);
  due.sort((a, b) => (until[a] as number) - (until[b] as number));
  if (due.length > unknown.length) return null;
  for (const [i, v] of due.entries()) {
    if ((unknownFrom[i] as number) > (until[v] as number)) return null;
    result[v] = i;
  }
  return result;
}

/** Brings `until` forward to the guessed deadlines, the earliest first, wherever there are enough removals. */
function applyGuesses(
  { end, unknownFrom }: Contents,
  staying: Int32Array,
  until: Int32Array,
  guessedDeadlines: Int32Array,
): void {
  const guessed = staying.filter((v) => (guessedDeadlines[v] as number) < (until[v] as number));
  if (guessed.length === 0) return;
  guessed.sort((a, b) => (guessedDeadlines[a] as number) - (guessedDeadlines[b] as number));
  const spare = new Int32Array(end);
  for (const from of unknownFrom) spare[from] = (spare[from] as number) + 1;
  for (const v of staying) {
    const at = until[v] as number;
    if (at < end) spare[at] = (spare[at] as number) - 1;
  }
  for (let gap = 1; gap < end; gap++) spare[gap] = (spare[gap] as number) + (spare[gap - 1] as number);
  const tree = leastTree(spare);
  for (const v of guessed) {
    const from = guessedDeadlines[v] as number;
    const to = Math.min(until[v] as number, end);
    if (tree.leastIn(from, to) < 1) continue;
    tree.add(from, to, -1);
    until[v] = from;
  }
}

/** A gap for each removal that found the container empty, in increasing order; null if one has none. */
function gapsOfEmptiness(
  { end, insertBy, empty, emptyFrom, emptyBy, unknownFrom }: Contents,
  deadline: Int32Array,
  inside: Int32Array,
  staying: Int32Array,
): Int32Array | null {
  /** By gap T: C(T) minus the values that are inserted after the current gap and due by T. */
  const spare = new Int32Array(end + 1);
  for (const from of unknownFrom) spare[from] = (spare[from] as number) + 1;
  for (let gap = 1; gap <= end; gap++) spare[gap] = (spare[gap] as number) + (spare[gap - 1] as number);
  const tree = leastTree(spare);
  /** By gap: the first gap at or after it in which the container can be empty. */
  const next = new Int32Array(end + 1);
  let possible = NO_DEADLINE;
  let inserted = staying.length;
  next[end] = possible;
  for (let gap = end - 1; gap >= 0; gap--) {
    for (; inserted > 0; inserted--) {
      const v = staying[inserted - 1] as number;
      if ((insertBy[v] as number) <= gap) break;
      if ((deadline[v] as number) < end) tree.add(deadline[v] as number, end + 1, -1);
    }
    if (inside[gap] === 0 && tree.leastIn(gap, end) >= inserted) possible = gap;
    next[gap] = possible;
  }
  const gaps = empty.map((_, i) => next[emptyFrom[i] as number] as number);
  return gaps.some((gap, i) => gap >= (emptyBy[i] as number)) ? null : gaps.sort();
}

/**
 * `contents` with the assigned removals of unknown outcome. These may take effect after the end of the history, where
 * no remaining value blocks them.
 */
export function withRemovals(contents: Contents, assigned: Int32Array): Contents {
  const { end, keptUntil, unknown, unknownFrom } = contents;
  const removal = contents.removal.slice();
  const removeFrom = contents.removeFrom.slice();
  const removeBy = contents.removeBy.slice();
  assigned.forEach((number, v) => {
    if (number < 0) return;
    removal[v] = unknown[number] as number;
    removeFrom[v] = Math.max(unknownFrom[number] as number, keptUntil[v] as number);
    removeBy[v] = end + 2;
  });
  return { ...contents, removal, removeFrom, removeBy };
}

/**
 * A relaxation of `contents`: every value without a known removal is removed as early as the first removal of unknown
 * outcome allows. If that is not linearizable, no assignment of those removals is.
 */
export function hastened(contents: Contents): Contents {
  const { size, end, keptUntil, removal, unknownFrom } = contents;
  const removeFrom = contents.removeFrom.slice();
  for (let v = 0; v < size; v++) {
    if (removal[v] === -1) removeFrom[v] = Math.max(unknownFrom[0] ?? end + 1, keptUntil[v] as number);
  }
  return { ...contents, removeFrom };
}
