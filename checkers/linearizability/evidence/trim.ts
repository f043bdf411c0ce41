/**
 * Trims a long part to the neighbourhood of a position, so that the search for a violation and its explanation pass over
 * thousands of operations, and not over all.
 *
 * It drops all operations on the values that were settled long before: overwritten in a register, or removed from a
 * container. A linearization stays valid without them. So a trimmed part that is not linearizable proves that the whole is
 * not, while one that is linearizable proves nothing.
 */

import { countBelow } from '../../../src/core/arrays.ts';
import { ABSENT, NEVER, outcomes } from '../../../src/history/columns.ts';
import { isBundled, type CompleteModel } from '../../models/model.ts';
import { inspectionCalls, registerCalls } from '../../models/vocabulary.ts';
import { subPart, type Part } from '../part.ts';

/** Tests lower these. */
export const trimming = {
  /** Smaller parts are explained whole. */
  wholeMax: 20_000,
  /** A trimmed part has everything since this many writes or insertions before the position, tried in this order. */
  margins: [512, 16_384],
};

export const isLong = ({ count }: Pick<Part, 'count'>): boolean => count > trimming.wholeMax;

const containers: readonly unknown[] = ['fifo-queue', 'unordered-queue', 'stack', 'priority-queue'];

/** Whether each operation of the part has a single value: none is a compare-and-set, or asks for a size. */
function canTrim(model: CompleteModel<unknown>, { columns, bounds }: Part): boolean {
  if (!isBundled(model) || bounds !== undefined) return false;
  if (model.family === 'register') return columns.names.every((name) => registerCalls.of(name) !== 'cas');
  return (
    containers.includes(model.family) && columns.names.every((name) => (inspectionCalls.of(name) ?? 'peek') === 'peek')
  );
}

/**
 * The trimmed parts before the position `end`, the smallest first. None if trimming would not help, or does not apply. The
 * margin begins at the place `from`, by default the last.
 */
export function* trimmedParts(model: CompleteModel<unknown>, part: Part, end: number, from?: number): Generator<Part> {
  const count = countBelow(part.invoked, end);
  if (!isLong({ count }) || !canTrim(model, part)) return;
  for (const margin of trimming.margins) {
    const kept = unsettled(model, part, count, from ?? count, margin);
    if (kept === null || 2 * kept.length > count) return;
    yield subPart(part, kept);
  }
}

/** The flags of a value. */
const [isPut, isTaken, isNeeded] = [1, 2, 4];

/** The places, among the first `count`, that stay. Null if a value is written twice. */
function unsettled(
  model: CompleteModel<unknown>,
  part: Part,
  count: number,
  from: number,
  margin: number,
): readonly number[] | null {
  const { f, input, output, outcome, invoked, returned, columns } = part;
  const isRegister = model.family === 'register';
  const writes = columns.names.map((name) => isRegister && registerCalls.of(name) !== 'read');
  const observes = columns.names.map((name) => isRegister || inspectionCalls.of(name) !== undefined);
  const puts = (place: number): boolean => (isRegister ? writes[f[place] as number] === true : input[place] !== ABSENT);
  const valueAt = (place: number): number => (puts(place) ? input : output)[place] as number;
  let first = from;
  for (let left = margin; left > 0 && first > 0;) if (puts(--first) && returned[first] !== NEVER) left--;
  const cut = invoked[first] as number;

  const flags = new Uint8Array(columns.values.length);
  for (let place = 0; place < count; place++) {
    const value = valueAt(place);
    const before = flags[value] as number;
    const own = puts(place) ? isPut : observes[f[place] as number] === true ? 0 : isTaken;
    // Null is also the initial value of a register, and the result of an empty container.
    if (own === isPut && (value === ABSENT || (before & isPut) !== 0)) return null;
    const isOpen = outcome[place] !== outcomes.ok || (returned[place] as number) >= cut;
    flags[value] = before | own | (isOpen || (before & own) !== 0 ? isNeeded : 0);
  }
  const settled = isRegister ? isPut : isPut | isTaken;
  const kept: number[] = [];
  for (let place = 0; place < count; place++) {
    const value = valueAt(place);
    if (value === ABSENT ? (returned[place] as number) >= cut : flags[value] !== settled) kept.push(place);
  }
  return kept;
}

/** So many writes are tried as the start of `sinceWrite`. */
const startsMax = 32;

/**
 * The end of a long register's history, from a write that no successful compare-and-set overlaps. Values may repeat. Nothing
 * after that write depends on the dropped operations, so here too a violation proves one of the whole. Null if there is none.
 */
export function sinceWrite(model: CompleteModel<unknown>, part: Part): Part | null {
  const { count, f, outcome, invoked, returned, columns } = part;
  const isPlain = part.bounds === undefined && columns.concurrentTies !== true;
  if (!isLong(part) || !isBundled(model) || model.family !== 'register' || !isPlain) return null;
  const calls = columns.names.map((name) => registerCalls.of(name));
  const succeeded = (place: number, call: 'write' | 'cas'): boolean =>
    outcome[place] === outcomes.ok && calls[f[place] as number] === call;
  const [margin = 0] = trimming.margins;
  for (let write = count - 1, writes = 0; write >= 0 && writes < margin + startsMax; write--) {
    if (!succeeded(write, 'write') || ++writes <= margin) continue;
    const later = countBelow(invoked, returned[write] as number);
    const overlapping: number[] = [];
    for (let place = 0; place < later; place++)
      if ((returned[place] as number) > (invoked[write] as number)) overlapping.push(place);
    if (overlapping.some((place) => succeeded(place, 'cas'))) continue;
    // A read or a failed comparison may have seen a dropped write.
    const kept = overlapping.filter((place) => succeeded(place, 'write') || outcome[place] === outcomes.info);
    return subPart(part, [...kept, ...Array.from({ length: count - later }, (_, i) => later + i)]);
  }
  return null;
}
