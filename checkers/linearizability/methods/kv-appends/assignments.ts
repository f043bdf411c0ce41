/**
 * Determines which appends may have produced the observed values. Usually each value has one candidate, but a string
 * may be appended more than once.
 */

import { addTo } from '../../../../src/core/arrays.ts';
import { NO_VALUE } from '../register/operations.ts';
import { inputOf, type KeyOperations, type Values } from './values.ts';

/** By append (its index in the part): the value that it produced, or `NO_VALUE` if that was never observed. */
export type Assignment = ReadonlyMap<number, number>;

/**
 * All assignments of appends to values that real time allows; null if there are more than `max`. `assignments` is empty if
 * some values can't be produced. `unexplained` lists them if the reason is that they outnumber the appends.
 */
export function assignmentsOf(
  calls: KeyOperations,
  values: Values,
  max: number,
): { readonly assignments: readonly Assignment[]; readonly unexplained: readonly number[] } | null {
  const { part, appends } = calls;
  const appendsByString = new Map<string, number[]>();
  for (const i of appends) {
    const string = inputOf(part, i) as string;
    addTo(appendsByString, string, i);
  }
  const windows = windowsOf(calls, values, appendsByString);
  const isOnce = beginsOnce(calls, values);
  let assignments: (readonly (readonly [append: number, value: number])[])[] = [[]];
  for (const [string, sameString] of appendsByString) {
    const required = values.endingWith.get(string) ?? [];
    const alsoPut = values.put.get(string) ?? NO_VALUE;
    const optional = values.appendedOrPut.has(alsoPut) ? [alsoPut] : [];
    const choices = choicesFor(calls, windows, isOnce, sameString, required, optional, max);
    if (choices === null || assignments.length * choices.length > max) return null;
    if (choices.length === 0)
      return { assignments: [], unexplained: required.length > sameString.length ? required : [] };
    const [only] = choices;
    // Usually there is only one choice.
    if (choices.length === 1 && assignments.length === 1 && only !== undefined)
      (assignments[0] as unknown[]).push(...only);
    else assignments = assignments.flatMap((assignment) => choices.map((choice) => [...assignment, ...choice]));
  }
  return { assignments: assignments.map((assignment) => new Map(assignment)), unexplained: [] };
}

interface Windows {
  /** By value: its producer completed after position `after`, and was invoked before `until`. */
  readonly after: readonly number[];
  readonly until: readonly number[];
}

/** Bounds the time of each append: reads of a value, and of all its earlier values, precede the next append to it. */
function windowsOf(
  { part, gets }: KeyOperations,
  values: Values,
  appendsByString: ReadonlyMap<string, readonly number[]>,
): Windows {
  const { before, last, got, endingWith } = values;
  const { invoked, returned } = part;
  const size = before.length;
  const lastSeen = new Array<number>(size).fill(-1);
  const until = new Array<number>(size).fill(Infinity);
  gets.forEach((get, index) => {
    const value = got[index] as number;
    lastSeen[value] = Math.max(lastSeen[value] as number, invoked[get] as number);
    until[value] = Math.min(until[value] as number, returned[get] as number);
  });
  /** By value: the only append that can have produced it, or -1. */
  const only = before.map((from, value) => {
    const string = last[value];
    if (from === NO_VALUE || typeof string !== 'string' || (endingWith.get(string)?.length ?? 0) > 1) return -1;
    const sameString = appendsByString.get(string) ?? [];
    return sameString.length === 1 ? (sameString[0] as number) : -1;
  });
  const after = new Array<number>(size).fill(-1);
  // A value has a larger number than the one before it.
  for (let value = 0; value < size; value++) {
    const from = before[value] as number;
    if (from === NO_VALUE) continue;
    const by = only[from] as number;
    after[value] = Math.max(after[from] as number, lastSeen[from] as number, by < 0 ? -1 : (invoked[by] as number));
  }
  for (let value = size - 1; value >= 0; value--) {
    const from = before[value] as number;
    if (from === NO_VALUE) continue;
    const by = only[value] as number;
    const end = by < 0 ? Infinity : (returned[by] as number);
    until[from] = Math.min(until[from] as number, until[value] as number, end);
  }
  return { after, until };
}

/**
 * Whether the root of a value was written only once, so that the value was produced only once too. Otherwise the time
 * windows don't apply.
 */
function beginsOnce(
  { part, puts, initial }: KeyOperations,
  { before, put, appendedOrPut }: Values,
): (value: number) => boolean {
  const times = new Map<number, number>([[put.get(initial) as number, 1]]);
  for (const i of puts) {
    const value = put.get(inputOf(part, i) as string | null) as number;
    times.set(value, (times.get(value) ?? 0) + 1);
  }
  for (const value of appendedOrPut) times.set(value, Infinity);
  const root = before.map((_, value) => value);
  before.forEach((from, value) => {
    if (from !== NO_VALUE) root[value] = root[from] as number;
  });
  return (value) => times.get(root[value] as number) === 1;
}

type Choice = readonly (readonly [append: number, value: number])[];

/**
 * The assignments of `appends`, which all append the same string, to values. Every value in `required` needs at least one
 * append; those in `optional` may have one.
 */
function choicesFor(
  { part }: KeyOperations,
  { after, until }: Windows,
  isOnce: (value: number) => boolean,
  appends: readonly number[],
  required: readonly number[],
  optional: readonly number[],
  max: number,
): readonly Choice[] | null {
  const [single] = appends;
  if (appends.length === 1 && required.length <= 1 && optional.length === 0 && single !== undefined) {
    return [[[single, required[0] ?? NO_VALUE]]];
  }
  const choices: Choice[] = [];
  const chosen: [number, number][] = [];
  const uses = new Map<number, number>();
  let steps = 0;
  const allows = (append: number, value: number): boolean => {
    if (!isOnce(value)) return true;
    if ((uses.get(value) ?? 0) > 0) return false;
    const begin = part.invoked[append] as number;
    return begin < (until[value] as number) && (part.returned[append] as number) > (after[value] as number);
  };
  const choose = (at: number): boolean => {
    if (++steps > 100 * max || choices.length > max) return false;
    const append = appends[at];
    if (append === undefined) {
      if (required.every((value) => (uses.get(value) ?? 0) > 0)) choices.push([...chosen]);
      return true;
    }
    for (const value of [...required, ...optional, NO_VALUE]) {
      if (value !== NO_VALUE && !allows(append, value)) continue;
      chosen.push([append, value]);
      uses.set(value, (uses.get(value) ?? 0) + 1);
      const goesOn = choose(at + 1);
      uses.set(value, (uses.get(value) ?? 0) - 1);
      chosen.pop();
      if (!goesOn) return false;
    }
    return true;
  };
  return choose(0) ? choices : null;
}
