/**
 * Judges the state of a replicated data type when it is only partly known which update had seen which. A state is wrong
 * only if it is wrong whatever the unknown part is. Each element of a set and each field of a map is judged by itself.
 */

import type { ConflictRule, ReplicatedType } from '../../src/history/data-types.ts';
import { equal, fieldsOf, formatValue, listOf, type Fields, type Json } from '../../src/core/json.ts';
import { idOf } from '../data/data-checker.ts';

export interface Change {
  readonly f: string;
  readonly fields: Fields;
  /** The element that a `delete` has removed from a list, if that is known. */
  readonly removed?: Json;
}

/** What is known about the updates behind one state. */
export interface View<Update extends Change> {
  /** The updates that the replica may have seen, in invocation order, and those of them that it has seen for certain. */
  readonly possible: readonly Update[];
  readonly certain: readonly Update[];
  readonly hasSeen: (later: Update, earlier: Update) => boolean;
  readonly mayHaveSeen: (later: Update, earlier: Update) => boolean;
}

export interface Mismatch<Update> {
  /** What the updates give instead: `a state without "a"`. */
  readonly expected: string;
  readonly updates: readonly Update[];
}

const fieldOf = ({ fields }: Change, name: string): Json => fields[name] ?? null;
const isRemoval = ({ f }: Change): boolean => f === 'remove' || f === 'delete';
const isAddition = (update: Change): boolean => !isRemoval(update);

/** Null if the state is possible. */
export function mismatchOf<Update extends Change>(
  { type, rule }: ReplicatedType,
  view: View<Update>,
  state: Json,
): Mismatch<Update> | null {
  switch (type) {
    case 'counter':
      return ofCounter(view, Number(state));
    case 'register':
      return rule === 'multi-value' ? (duplicateIn(state) ?? ofValues(view, listOf(state))) : ofRegister(view, state);
    case 'set':
      return (
        duplicateIn(state) ??
        ofEntries(
          rule,
          view,
          'element',
          listOf(state).map((one) => [one, undefined]),
        )
      );
    case 'map':
      return ofEntries(rule, view, 'field', Object.entries(fieldsOf(state)));
    case 'list':
      return duplicateIn(state) ?? ofList(view, listOf(state));
  }
}

function duplicateIn(state: Json): Mismatch<never> | null {
  const twice = [...Map.groupBy(listOf(state), idOf).values()].find(({ length }) => length > 1)?.[0];
  return twice === undefined ? null : { expected: `a state with ${formatValue(twice)} at most once`, updates: [] };
}

/** With more possible sums, a counter only has to lie between the least and the greatest. */
const sumsMax = 256;

function ofCounter<Update extends Change>({ possible, certain }: View<Update>, state: number): Mismatch<Update> | null {
  const amountOf = (update: Update): number => Number(fieldOf(update, 'by'));
  const known = new Set(certain);
  const open = possible.filter((update) => !known.has(update)).map(amountOf);
  const base = certain.reduce((sum, update) => sum + amountOf(update), 0);
  const least = open.reduce((sum, amount) => sum + Math.min(0, amount), base);
  const most = open.reduce((sum, amount) => sum + Math.max(0, amount), base);
  const sums = new Set([base]);
  for (const amount of open) if (sums.size <= sumsMax) for (const sum of [...sums]) sums.add(sum + amount);
  if (sums.size > sumsMax ? least <= state && state <= most : sums.has(state)) return null;
  return { expected: open.length === 0 ? `${base}` : `${base} plus some of ${formatValue(open)}`, updates: possible };
}

/** The last updates have seen the most, so the search from the end is short. */
const isReplaced = <Update extends Change>({ certain, hasSeen }: View<Update>, update: Update): boolean =>
  certain.findLastIndex((later) => later !== update && hasSeen(later, update)) >= 0;

/** The updates that may have supplied a value. The elements of sets have none. */
const sourcesOf = <Update extends Change>(view: View<Update>, value: Json | undefined): readonly Update[] =>
  view.possible.filter(
    (one) => isAddition(one) && (value === undefined || equal(fieldOf(one, 'value'), value)) && !isReplaced(view, one),
  );

function ofRegister<Update extends Change>(view: View<Update>, state: Json): Mismatch<Update> | null {
  if ((state === null && view.certain.length === 0) || sourcesOf(view, state).length > 0) return null;
  const values = sourcesOf(view, undefined).map((write) => fieldOf(write, 'value'));
  return {
    expected: `one of ${formatValue(view.certain.length === 0 ? [null, ...values] : values)}`,
    updates: view.possible,
  };
}

function ofValues<Update extends Change>(view: View<Update>, values: readonly Json[]): Mismatch<Update> | null {
  const extra = values.find((value) => sourcesOf(view, value).length === 0);
  if (extra !== undefined) return { expected: `a state without ${formatValue(extra)}`, updates: view.possible };
  const shown = values.flatMap((value) => sourcesOf(view, value));
  const lost = view.certain.findLast((write) => !shown.some((one) => one === write || view.mayHaveSeen(one, write)));
  return lost === undefined
    ? null
    : { expected: `a state with ${formatValue(fieldOf(lost, 'value'))}`, updates: [lost, ...shown] };
}

/** For sets and maps. `subject` is the field by which an update names its entry. */
function ofEntries<Update extends Change>(
  rule: ConflictRule,
  view: View<Update>,
  subject: string,
  entries: readonly (readonly [name: Json, value: Json | undefined])[],
): Mismatch<Update> | null {
  const byName = (updates: readonly Update[]) => Map.groupBy(updates, (update) => idOf(fieldOf(update, subject)));
  const [possible, certain] = [byName(view.possible), byName(view.certain)];
  const viewOf = (name: Json): View<Update> => ({
    ...view,
    possible: possible.get(idOf(name)) ?? [],
    certain: certain.get(idOf(name)) ?? [],
  });
  for (const [name, value] of entries) {
    if (mayBePresent(rule, viewOf(name), value)) continue;
    const entry = value === undefined ? formatValue(name) : `${formatValue(value)} under ${formatValue(name)}`;
    return { expected: `a state without ${entry}`, updates: viewOf(name).possible };
  }
  const present = new Set(entries.map(([name]) => idOf(name)));
  for (const [id, [update]] of certain) {
    const name = fieldOf(update as Update, subject);
    if (!present.has(id) && !mayBeAbsent(rule, viewOf(name)))
      return { expected: `a state with ${formatValue(name)}`, updates: viewOf(name).possible };
  }
  return null;
}

function mayBePresent<Update extends Change>(rule: ConflictRule, view: View<Update>, value: Json | undefined): boolean {
  const removals = view.certain.filter(isRemoval);
  if (rule === 'two-phase' && removals.length > 0) return false;
  const sources = sourcesOf(view, value);
  if (rule !== 'remove-wins') return sources.length > 0;
  // Each removal needs an addition after it, and that must leave the value in place.
  return sources.some((source) => {
    const additions = view.possible.filter((one) => isAddition(one) && (one === source || !view.hasSeen(one, source)));
    return removals.every((removal) => additions.some((addition) => view.mayHaveSeen(addition, removal)));
  });
}

function mayBeAbsent<Update extends Change>(rule: ConflictRule, view: View<Update>): boolean {
  const additions = view.certain.filter(isAddition);
  const removals = view.possible.filter(isRemoval);
  if (rule === 'add-wins' || rule === 'put-wins')
    return additions.every((addition) => removals.some((removal) => view.mayHaveSeen(removal, addition)));
  return additions.length === 0 || removals.some((removal) => rule === 'two-phase' || !isReplaced(view, removal));
}

/** Judges which elements a list has. Their order is a matter of all reads together. */
function ofList<Update extends Change>(view: View<Update>, elements: readonly Json[]): Mismatch<Update> | null {
  const elementOf = (update: Update): Json => (isRemoval(update) ? (update.removed ?? null) : fieldOf(update, 'text'));
  const byElement = Map.groupBy(view.possible, (update) => idOf(elementOf(update)));
  const updatesOf = (element: Json): readonly Update[] => byElement.get(idOf(element)) ?? [];
  const deleted = new Set(view.certain.filter(isRemoval).map((update) => idOf(elementOf(update))));
  const extra = elements.find((element) => deleted.has(idOf(element)) || !updatesOf(element).some(isAddition));
  if (extra !== undefined) return { expected: `a state without ${formatValue(extra)}`, updates: updatesOf(extra) };
  const present = new Set(elements.map(idOf));
  const missing = view.certain.filter(
    (one) => isAddition(one) && !present.has(idOf(elementOf(one))) && !updatesOf(elementOf(one)).some(isRemoval),
  );
  // A delete that has not said what it removed accounts for any one element.
  const unnamed = updatesOf(null);
  if (missing.length <= unnamed.length) return null;
  const share = unnamed.length === 0 ? 'all' : `at least ${missing.length - unnamed.length}`;
  return {
    expected: `a state with ${share} of ${formatValue(missing.map(elementOf))}`,
    updates: [...unnamed, ...missing],
  };
}
