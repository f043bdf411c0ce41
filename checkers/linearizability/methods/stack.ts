/**
 * Decides stacks with distinct values.
 *
 * A value that can be popped as soon as it is pushed constrains no other value. All others are certainly inside for a
 * while, and `takeApart` decomposes them from the bottom of the stack. A pop that found the stack empty needs a gap in
 * which no value is certainly inside.
 *
 * Pops of unknown outcome: a value without a known pop that certainly lies on another must have been taken by one of
 * them before that other value was popped, and before the stack is found empty. If these deadlines can't be met, there
 * is no linearization. Nor is there one if it does not help to remove all such values as early as the first such pop.
 * Where a choice remains, the method guesses deadlines, and tightens them whenever a value conflicts with one that can
 * only have been at the bottom. If the guess still fails, the method gives no answer.
 *
 * The time is O(n log n), repeated a few times if a guess has to be corrected.
 */

import { elementsOf, type Sequence } from '../../models/sequence.ts';
import { stackCalls } from '../../models/vocabulary.ts';
import type { Method, MethodAnswer } from '../method.ts';
import { numbersBelow, byMoment, contentsCore, peeksByValue, type Contents } from './containers/contents.ts';
import { leastLater } from './containers/least.ts';
import { chain, emptyGaps, knownPresence } from './containers/presence.ts';
import { decideContainer } from './containers/sizes.ts';
import { withPeeks } from './containers/observers.ts';
import { assignUnknown, hastened, withRemovals, NO_DEADLINE } from './containers/unknown-removals.ts';
import { takeApart, type Conflict, type Bottoms } from './stack-bottoms.ts';

export const stackFromBottom: Method = {
  name: 'stack-from-bottom',
  decide(model, part) {
    // Models of this family have this type of state.
    const initial = elementsOf(model.init as Sequence);
    return decideContainer(part, {
      isInsertion: (f) => stackCalls.of(f) === 'push',
      initial,
      decide: (contents, operations) => withPeeks(decide(contents), operations, contents, 'newest'),
    });
  },
};

/** How often the guessed deadlines are tightened. */
const roundsMax = 12;

const unclear: MethodAnswer = {
  kind: 'inapplicable',
  why: 'some pops have an unknown outcome, and it is unclear which elements they took',
};

function decide(contents: Contents): MethodAnswer {
  const { removal, unknown } = contents;
  if (unknown.length === 0 || removal.every((place) => place !== -1)) return decideKnown(contents);
  const relaxed = decideKnown(hastened(contents));
  if (relaxed.kind !== 'valid') return relaxed;
  const inside = knownPresence(contents);
  const deadlines = lyingDeadlines(contents);
  const guessedDeadlines = deadlines.slice();
  for (let round = 0; round < roundsMax; round++) {
    const assigned = assignUnknown(contents, deadlines, inside, guessedDeadlines);
    // In the first round nothing is guessed yet: the deadlines are necessary.
    if (assigned === null) return round === 0 ? { kind: 'invalid' } : unclear;
    const known = withRemovals(contents, assigned);
    const guess = decideKnown(known);
    if (guess.kind === 'valid') return guess;
    if (!tightenDeadlines(contents, known, guessedDeadlines)) break;
  }
  return unclear;
}

/**
 * Brings guessed deadlines forward for values that conflict with one that can only have been at the bottom, if they are
 * removed as `known` says. Returns whether there were any.
 */
function tightenDeadlines({ removal }: Contents, known: Contents, guessedDeadlines: Int32Array): boolean {
  const { insertBy, removeFrom, removeBy } = known;
  let more = false;
  takeApart(known, staying(known), ({ values, lowest, covered }) => {
    if (lowest < 0) return [];
    const until = covered.reduce((least, { by }) => Math.min(least, by), removeBy[lowest] as number);
    const conflicting = values.filter(
      (v) => v !== lowest && removal[v] === -1 && (insertBy[v] as number) < until && (removeFrom[v] as number) > until,
    );
    for (const v of conflicting) {
      if (until - 1 >= (guessedDeadlines[v] as number)) continue;
      guessedDeadlines[v] = until - 1;
      more = true;
    }
    return Array.from(conflicting);
  });
  return more;
}

/** The values that are certainly inside for a while. */
function staying({ size, insertBy, removeFrom }: Contents): Int32Array {
  return numbersBelow(size).filter((v) => (insertBy[v] as number) <= (removeFrom[v] as number));
}

/** Decides `contents` on the assumption that values without a removal were never removed. */
function decideKnown(contents: Contents): MethodAnswer {
  const gaps = emptyGaps(contents);
  if ('kind' in gaps) return gaps;
  const taken = takeApart(contents, staying(contents));
  if (taken.kind === 'conflict')
    return { kind: 'invalid', core: contentsCore(contents, operationsOf(contents, taken)) };
  return { kind: 'valid', witness: () => stackOrder(contents, taken.order, gaps) };
}

/** Longer runs are not tried. */
const runMax = 8;

/**
 * Takes a chain of values that covers the component, and returns its shortest run in which no value can lie below all
 * others.
 */
function operationsOf(contents: Contents, { from, until, values }: Conflict): readonly number[] {
  const { insertFrom, insertBy, removeFrom, removeBy } = contents;
  const left = new Set(values);
  const run = chain(contents, from, until, (v) => left.has(v)) ?? [...left];
  for (let length = 2; length < Math.min(run.length, runMax + 1); length++) {
    for (let start = 0; start + length <= run.length; start++) {
      const some = run.slice(start, start + length);
      const begin = insertBy[some[0] as number] as number;
      const end = removeFrom[some[length - 1] as number] as number;
      if (some.every((v) => (insertFrom[v] as number) > begin || (removeBy[v] as number) < end)) return some;
    }
  }
  // A value of the chain may fail as the bottom only because other values cover one of its peeks.
  return contents.peeks.length === 0 ? run : [...left];
}

// Deadlines for the values without a known pop.

/**
 * By value without a known pop: the last gap in which it may be inside, given the values that it certainly lies on.
 * Those are the values whose push completed before its push was invoked, and whose pop or peek was invoked after its
 * push completed.
 */
export function lyingDeadlines({
  size,
  end,
  insertFrom,
  insertBy,
  removal,
  removeFrom,
  removeBy,
  peeks,
}: Contents): Int32Array {
  const deadline = new Int32Array(size).fill(NO_DEADLINE);
  const all = numbersBelow(size);
  const peeksOf = peeksByValue(peeks);
  const known = all.filter((v) => removal[v] !== -1 || peeksOf.has(v));
  const below = byMoment(known, insertBy, end);
  /** The returns of the pops, by the moments of their invocations. */
  const returns = leastLater(end, NO_DEADLINE);
  let next = 0;
  // Values are in the order of the invocations of their pushes.
  for (const v of all) {
    if (removal[v] !== -1) continue;
    for (; next < below.length; next++) {
      const other = below[next] as number;
      if ((insertBy[other] as number) >= (insertFrom[v] as number)) break;
      if (removal[other] !== -1) returns.add(removeFrom[other] as number, removeBy[other] as number);
      peeksOf.get(other)?.forEach(({ from, by }) => returns.add(from, by));
    }
    const until = returns.after(insertBy[v] as number);
    if (until !== NO_DEADLINE) deadline[v] = until - 1;
  }
  return deadline;
}

// Builds the witness for a stack: the pushes and pops of the values that stay, interleaved with the operations that fit
// into a single gap.

/** `gaps[i]` is where the removal `empty[i]` finds the stack empty. */
function stackOrder(contents: Contents, { steps, gaps: at }: Bottoms, gaps: Int32Array): Int32Array {
  const { end, insertion, removal } = contents;
  const brief = briefOf(contents, gaps);
  const places: number[] = [];
  let next = 0;
  /** Emits the single-gap operations before `gap`. */
  const before = (gap: number): void => {
    for (let one = brief[next]; one !== undefined && one.gap < gap; one = brief[++next]) places.push(...one.places);
  };
  steps.forEach((step, i) => {
    const v = step >> 1;
    const gap = at[i] as number;
    if ((step & 1) === 0) {
      // In the same gap, the stack can be found empty before it holds something and after it held something.
      before(gap + 1);
      if (insertion[v] !== -1) places.push(insertion[v] as number);
    } else {
      before(gap);
      if (removal[v] !== -1) places.push(removal[v] as number);
    }
  });
  before(end);
  return Int32Array.from(places);
}

interface Brief {
  readonly gap: number;
  readonly places: readonly number[];
}

/** Values that are pushed and popped at once, and pops that find nothing, by gap. */
function briefOf(contents: Contents, gaps: Int32Array): readonly Brief[] {
  const { size, empty, insertion, removal, insertBy, removeFrom } = contents;
  const brief: Brief[] = Array.from(gaps, (gap, i) => ({ gap, places: [empty[i] as number] }));
  for (let v = 0; v < size; v++) {
    if ((insertBy[v] as number) <= (removeFrom[v] as number)) continue;
    brief.push({ gap: removeFrom[v] as number, places: [insertion[v] as number, removal[v] as number] });
  }
  return brief.sort((a, b) => a.gap - b.gap);
}
