/**
 * Decides containers whose size was read: by `size`, or by an `is-empty` that returned false.
 *
 * The method of the container decides the other operations, and the reads are placed in its witness. If one does not fit,
 * the cases are tried in turn: each gap for the read, and then each overlapping update before and after it. A case is the
 * same part with shorter intervals, so the method decides it too. That is exact, but may take exponential time. So the
 * number of cases is limited, and the general search gets what is left.
 */

import { ABSENT, NEVER, outcomes } from '../../../../src/history/columns.ts';
import type { Json } from '../../../../src/history/operation.ts';
import { inspectionCalls } from '../../../models/vocabulary.ts';
import type { MethodAnswer } from '../../method.ts';
import { subPart, type Part } from '../../part.ts';
import { momentsOf, numbersBelow, readContents, type Contents } from './contents.ts';
import { placeObservers } from './observers.ts';

export interface ContainerMethod {
  readonly isInsertion: (f: string) => boolean;
  /** As `readContents` takes it. */
  readonly initial: readonly Json[];
  /** Decides all operations but `contents.sizeReads`. */
  decide(contents: Contents, part: Part): MethodAnswer;
}

/** These limit the cases, and the operations in all cases together, to leave time for the general search. */
const casesMax = 300;
const operationsMax = 2_000_000;
/** The operations in the cases that are tried at once, without a look at the time budget. */
const uninterruptedMax = 10_000;
/** About how many cases it takes to place one read. */
const casesPerRead = 6;

const unclear: Extract<MethodAnswer, { kind: 'inapplicable' }> = {
  kind: 'inapplicable',
  why: 'it is unclear which updates the reads of its size counted',
};

export function decideContainer(part: Part, method: ContainerMethod): MethodAnswer {
  const attempts = decideCase(part, method, { cases: Math.min(casesMax, operationsMax / part.count) });
  for (let operations = part.count; ; operations += part.count) {
    const step = attempts.next();
    if (step.done === true) return step.value;
    if (operations >= uninterruptedMax) return { ...unclear, attempts };
  }
}

function* decideCase(part: Part, method: ContainerMethod, budget: { cases: number }): Generator<void, MethodAnswer> {
  const reading = readContents(part, method.isInsertion, method.initial);
  if (reading.kind !== 'contents') return reading;
  const { sizeReads } = reading.contents;
  const answer = method.decide(reading.contents, part);
  if (sizeReads.length === 0 || answer.kind === 'invalid') return answer;

  const sizes = sizesOf(part, method);
  const wrong = sizeReads.find((read) => possibleGaps(part, sizes, read).length === 0);
  if (wrong !== undefined) return { kind: 'invalid', core: method.initial.length === 0 ? [wrong] : undefined };
  if (answer.kind !== 'valid') return answer;
  let size = method.initial.length;
  const { order, unplaced } = placeObservers(part, answer.witness(), sizeReads, {
    apply(place) {
      size += sizes.change[place] as number;
    },
    allows: (read) => isWithin(part, read, size, size),
  });
  const [read] = unplaced;
  if (read === undefined) return { kind: 'valid', witness: () => order };

  const cases = casesOf(part, sizes, read, sizeReads);
  if (cases === null || unplaced.length * casesPerRead > budget.cases) return unclear;
  let isRefuted = true;
  for (const interval of cases) {
    if (--budget.cases < 0) return unclear;
    yield;
    const { narrower, places } = withInterval(part, sizes, interval);
    const found = yield* decideCase(narrower, method, budget);
    if (found.kind === 'valid')
      return { kind: 'valid', witness: () => found.witness().map((place) => places[place] as number) };
    isRefuted &&= found.kind === 'invalid';
  }
  return isRefuted ? { kind: 'invalid' } : unclear;
}

interface Sizes extends ReturnType<typeof momentsOf> {
  /** By operation: 1 for an insertion, -1 for a removal that may have taken a value, else 0. */
  readonly change: Int32Array;
  /** By gap: the bounds of the size. */
  readonly least: Int32Array;
  readonly most: Int32Array;
}

function sizesOf(part: Part, { isInsertion, initial }: ContainerMethod): Sizes {
  const { count, columns, f, output, outcome } = part;
  const { invoked, returned, end } = momentsOf(part, 0);
  const byName = columns.names.map((name) => (isInsertion(name) ? 1 : inspectionCalls.of(name) === undefined ? -1 : 0));
  const change = numbersBelow(count).map((place) => {
    const amount = byName[f[place] as number] as number;
    return amount < 0 && outcome[place] === outcomes.ok && output[place] === ABSENT ? 0 : amount;
  });
  const least = new Int32Array(end + 1);
  const most = new Int32Array(end + 1);
  change.forEach((amount, place) => {
    (amount > 0 ? most : least)[invoked[place] as number] = amount;
    (amount > 0 ? least : most)[returned[place] as number] = amount;
  });
  for (const bound of [least, most])
    for (let gap = 0, sum = initial.length; gap < end; gap++) bound[gap] = sum += bound[gap] as number;
  return { invoked, returned, end, change, least, most };
}

/** Whether some size from `least` to `most` gives the result of `read`. */
function isWithin({ columns, output }: Part, read: number, least: number, most: number): boolean {
  const result = columns.values[output[read] as number];
  return typeof result === 'number' ? least <= result && result <= most : most > 0;
}

function possibleGaps(part: Part, { invoked, returned, least, most }: Sizes, read: number): readonly number[] {
  const gaps: number[] = [];
  for (let gap = invoked[read] as number; gap < (returned[read] as number); gap++)
    if (isWithin(part, read, least[gap] as number, most[gap] as number)) gaps.push(gap);
  return gaps;
}

/** Moments are multiplied by this, so that an invocation and a completion fit into each gap. */
const scale = 3;

/** A later invocation or an earlier completion for one operation, in scaled moments. */
interface Interval {
  readonly place: number;
  readonly from?: number;
  readonly by?: number;
}

/** Cases that cover all linearizations. Null if the size depends only on removals of unknown outcome. */
function casesOf(part: Part, sizes: Sizes, read: number, reads: readonly number[]): readonly Interval[] | null {
  const { invoked, returned, end, change } = sizes;
  const isEvent = new Uint8Array(end + 1);
  for (const moments of [invoked, returned]) for (const moment of moments) isEvent[moment] = 1;
  const hasOneGap = (place: number): boolean => isEvent.indexOf(1, (invoked[place] as number) + 1) === returned[place];
  if (!hasOneGap(read)) {
    // The gaps on both sides of such a read cover the gap within it.
    const taken = new Set(reads.filter(hasOneGap).map((other) => invoked[other]));
    return possibleGaps(part, sizes, read)
      .filter((gap) => isEvent[gap] === 1 && !taken.has(gap))
      .map((gap) => ({ place: read, from: scale * gap + 1, by: scale * gap + 2 }));
  }
  const [from, by] = [invoked[read] as number, returned[read] as number];
  // The methods can't be told that a removal of unknown outcome has happened.
  const update = change.findLastIndex(
    (amount, place) =>
      (amount > 0 || (amount < 0 && part.outcome[place] === outcomes.ok)) &&
      (invoked[place] as number) < from &&
      (returned[place] as number) > by,
  );
  if (update < 0) return null;
  return [
    { place: update, from: scale * by + 1 },
    { place: update, by: scale * from - 1 },
  ];
}

/** `places` has the index in `part` of each operation of `narrower`. */
function withInterval(part: Part, sizes: Sizes, { place, from, by }: Interval) {
  const invoked = sizes.invoked.map((moment) => scale * moment);
  const returned = sizes.returned.map((moment) => (moment === sizes.end ? NEVER : scale * moment));
  const outcome = part.outcome.slice();
  if (from !== undefined) invoked[place] = from;
  if (by !== undefined) {
    returned[place] = by;
    outcome[place] = outcomes.ok;
  }
  const places = numbersBelow(part.count).sort((a, b) => (invoked[a] as number) - (invoked[b] as number));
  return { narrower: subPart({ ...part, invoked, returned, outcome }, places), places };
}
