/**
 * Decides one key of a key-value store with gets, puts, deletes and appends, by reduction to a register.
 *
 * A get shows all appends since the last put, in their order. So an append whose string was observed acts as a
 * compare-and-set from the previous value to the longer one. An unobserved append acts as a write of an unobserved
 * value: no get can lie between it and the next put, and all appends in that interval are unobserved too. The methods
 * in `register/` decide the result.
 *
 * A string that was appended several times and observed may come from any of those appends. If real time does not
 * settle that, all assignments are tried, provided that there are few.
 */

import { addTo } from '../../../src/core/arrays.ts';
import { outcomes } from '../../../src/history/columns.ts';
import type { Json } from '../../../src/history/operation.ts';
import type { Method, MethodAnswer } from '../method.ts';
import type { Part } from '../part.ts';
import { assignmentsOf, type Assignment } from './kv-appends/assignments.ts';
import { keyOperationsOf, inputOf, valuesOf, type KeyOperations, type Values } from './kv-appends/values.ts';
import { NO_VALUE, type RegisterOperations, sources } from './register/operations.ts';
import { settle } from './register/settle.ts';

export const kvAppends: Method = {
  name: 'kv-appends',
  decide: (model, part) => decide(part, model.init as Json),
};

/** The maximum number of assignments of appends to values. */
const assignmentsMax = 64;

function decide(part: Part, initial: Json): MethodAnswer {
  const operations = keyOperationsOf(part, initial);
  if (typeof operations === 'string') return inapplicable(operations);
  const values = valuesOf(operations);
  if (typeof values === 'string') return inapplicable(values);
  if (values.kind === 'impossible') {
    const writers = values.strings.flatMap(writersByString(operations));
    return { kind: 'invalid', core: increasing([values.get, ...writers]) };
  }
  const candidates = assignmentsOf(operations, values, assignmentsMax);
  if (candidates === null) return inapplicable('too many strings were appended more than once');
  const { assignments, unexplained } = candidates;
  if (unexplained.length > 0) {
    const gets = unexplained.map((value) => values.shownBy[value] as number);
    return { kind: 'invalid', core: withGets(operations, values, gets) };
  }
  let isUndecided = false;
  // One valid assignment makes the part valid. A core proves a violation only if there is no other assignment.
  for (const assignment of assignments) {
    const settled = decideAsRegister(operations, values, assignment);
    if (settled.kind === 'valid') return settled;
    if (settled.kind === 'open') isUndecided = true;
    else if (assignments.length === 1) {
      const core = settled.core === undefined ? undefined : withGets(operations, values, settled.core);
      return core === undefined || isAmbiguousAlone(operations, values, core)
        ? { kind: 'invalid' }
        : { kind: 'invalid', core };
    }
  }
  return isUndecided
    ? inapplicable('it would take too long to determine which puts were observed')
    : { kind: 'invalid' };
}

const inapplicable = (why: string): MethodAnswer => ({ kind: 'inapplicable', why });

/**
 * Translates the part into register operations and decides them. Unobserved values get numbers beyond those of
 * `values`.
 */
function decideAsRegister({ part, gets, appends, puts }: KeyOperations, values: Values, assignment: Assignment) {
  const { count, outcome, invoked, returned } = part;
  const found = new Int32Array(count).fill(NO_VALUE);
  const writes = new Int32Array(count).fill(NO_VALUE);
  let size = values.before.length;
  gets.forEach((get, index) => {
    found[get] = values.got[index] as number;
  });
  for (const i of puts) writes[i] = values.put.get(inputOf(part, i) as string | null) as number;
  for (const i of appends) {
    const value = assignment.get(i) ?? NO_VALUE;
    if (value !== NO_VALUE)
      found[i] = values.appendedOrPut.has(value) ? values.empty : (values.before[value] as number);
    writes[i] = value === NO_VALUE ? size++ : value;
  }
  const register: RegisterOperations = {
    count,
    values: size,
    initial: 0,
    found,
    writes,
    denied: new Int32Array(count).fill(NO_VALUE),
    certain: outcome.map((what) => (what === outcomes.info ? 0 : 1)),
    invoked,
    returned,
  };
  return settle(register, sources(register));
}

const increasing = (indices: Iterable<number>): readonly number[] => [...new Set(indices)].sort((a, b) => a - b);

/** Returns a function from a string to its puts and appends, and from null to the deletes. */
function writersByString({ part, appends, puts }: KeyOperations): (string: string | null) => readonly number[] {
  const writers = new Map<Json, number[]>();
  for (const i of [...puts, ...appends]) addTo(writers, inputOf(part, i), i);
  return (string) => writers.get(string) ?? [];
}

/**
 * Extends a core with gets that show what each of its appends was appended to, and with all operations that may have
 * produced what its gets show.
 */
function withGets(operations: KeyOperations, values: Values, core: readonly number[]): readonly number[] {
  const { part, gets, appends } = operations;
  const { before, last, shownBy, endingWith, got } = values;
  const writersOf = writersByString(operations);
  const valueOf = new Map<number, number>(gets.map((get, index) => [get, got[index] as number]));
  const isAppend = new Set(appends);
  const chosen = new Set<number>();
  const pending = [...core];
  for (let i = pending.pop(); i !== undefined; i = pending.pop()) {
    if (chosen.has(i)) continue;
    chosen.add(i);
    for (let value = valueOf.get(i) ?? NO_VALUE; value !== NO_VALUE; value = before[value] as number) {
      pending.push(...writersOf(last[value] ?? null));
    }
    if (!isAppend.has(i)) continue;
    for (const value of endingWith.get(inputOf(part, i) as string) ?? []) pending.push(shownBy[value] as number);
  }
  return increasing(chosen);
}

/** Whether, within the core alone, an append could have produced another value than it did in the full part. */
function isAmbiguousAlone(
  { part, appends }: KeyOperations,
  { put, appendedOrPut }: Values,
  core: readonly number[],
): boolean {
  const times = new Map<Json, number>();
  for (const i of appends) times.set(inputOf(part, i), (times.get(inputOf(part, i)) ?? 0) + 1);
  const isAppend = new Set(appends);
  return core.some((i) => {
    const string = inputOf(part, i) as string;
    return isAppend.has(i) && ((times.get(string) ?? 0) > 1 || appendedOrPut.has(put.get(string) ?? NO_VALUE));
  });
}
