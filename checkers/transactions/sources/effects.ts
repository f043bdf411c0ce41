/** Reduces the statements of a transaction to what they observed and changed, key by key. */

import { firstWhere } from '../../../src/core/arrays.ts';
import type { Json } from '../../../src/core/json.ts';
import { isInRange, isNumeric, numberOfKey, type Condition } from '../../../src/history/conditions.ts';
import type { Change } from '../../../src/history/statements.ts';
import type { RowHistory, Transaction } from './row-history.ts';

/** What a read says about a row: its value, that it exists, or that it does not satisfy a condition. */
export type Observation =
  | { readonly is: 'value'; readonly value: Json }
  | { readonly is: 'present' }
  | { readonly is: 'unmatched'; readonly condition: Condition };

/** `place` is the index of the statement in its transaction. */
export type Effect = { readonly key: string; readonly place: number } & (
  | { readonly does: 'read'; readonly observed: Observation }
  /** With `unless`, it may have changed nothing because the row was like that. */
  | { readonly does: 'write'; readonly value: Json; readonly unless?: Observation }
);

export const absent: Observation = { is: 'value', value: null };
export const present: Observation = { is: 'present' };

/**
 * Returns the effects of a transaction, in order. A predicate read also reads each row that it did not return, if some
 * version of that row satisfies its condition. `readsUnmatched` turns that off. Only a transaction that
 * succeeded has reads.
 */
export function effectsReader(
  history: RowHistory,
  readsUnmatched = true,
): (transaction: Transaction) => readonly Effect[] {
  const keysFor = readsUnmatched ? matchingKeys(history) : () => [];
  return ({ statements, outcome }) => {
    const effects: Effect[] = [];
    statements.forEach((statement, place) => {
      const read = (key: string, observed: Observation): void => {
        if (outcome === 'ok') effects.push({ does: 'read', key, place, observed });
      };
      if (statement.kind === 'read') read(statement.key, { is: 'value', value: statement.value });
      else if (statement.kind === 'select') {
        if (outcome !== 'ok') return;
        const { condition, rows } = statement;
        const returned = new Set(rows?.map(([key]) => key));
        for (const [key, value] of rows ?? []) read(key, { is: 'value', value });
        const unmatched = { is: 'unmatched', condition } as const;
        for (const key of keysFor(condition)) if (!returned.has(key)) read(key, unmatched);
      } else {
        const { kind, key, value } = statement;
        const isApplied = outcome === 'ok' ? statement.isApplied : null;
        const found = outcome === 'ok' ? foundBy(statement) : null;
        if (found !== null) read(key, found);
        if (isApplied === false) return;
        const write = { does: 'write', key, place, value } as const;
        // A database that finds no row to delete writes nothing and locks nothing; another writes a tombstone.
        if (kind === 'delete' && found === null) effects.push({ ...write, unless: absent });
        else if (kind === 'insert' && outcome !== 'ok' && history.failing.has(kind))
          effects.push({ ...write, unless: present });
        else effects.push(write);
      }
    });
    return effects;
  };
}

function foundBy({ kind, isApplied, found }: Change): Observation | null {
  if (found !== undefined) return { is: 'value', value: found };
  if (isApplied === null || kind === 'write') return null;
  return isApplied === (kind === 'delete') ? present : absent;
}

interface RowValues {
  readonly key: string;
  readonly values: readonly Json[];
}

/** Returns the keys that have a version which satisfies a condition. */
function matchingKeys({ transactions, initial }: RowHistory): (condition: Condition) => readonly string[] {
  const valuesByKey = (): ReadonlyMap<string, ReadonlySet<Json>> => {
    const all = new Map(Array.from(initial, ([key, value]) => [key, new Set(value === null ? [] : [value])]));
    for (const { statements, outcome } of transactions) {
      for (const one of outcome === 'fail' ? [] : statements) {
        if (one.kind !== 'select' && one.kind !== 'read' && one.value !== null) all.get(one.key)?.add(one.value);
      }
    }
    return all;
  };
  // A condition on values has no range of keys, so each one visits all of these rows.
  const sorted = new Map<boolean, readonly RowValues[]>();
  const inRange = (condition: Condition): readonly RowValues[] => {
    const numeric = isNumeric(condition);
    const rank = ({ key }: RowValues) => (numeric ? (numberOfKey(key) ?? 0) : key);
    const rows =
      sorted.get(numeric) ??
      Array.from(valuesByKey(), ([key, values]) => ({ key, values: [...values] })).sort((a, b) =>
        rank(a) < rank(b) ? -1 : 1,
      );
    sorted.set(numeric, rows);
    const { from } = condition;
    const first = from === null ? 0 : firstWhere(0, rows.length, (i) => rank(rows[i] as RowValues) >= from);
    return rows.slice(
      first,
      firstWhere(first, rows.length, (i) => !isInRange(condition, (rows[i] as RowValues).key)),
    );
  };
  const known = new Map<string, readonly string[]>();
  return (condition) => {
    const keys =
      known.get(condition.text) ??
      inRange(condition)
        .filter(({ values }) => values.some(condition.matches))
        .map(({ key }) => key);
    known.set(condition.text, keys);
    return keys;
  };
}
