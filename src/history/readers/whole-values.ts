/**
 * An object in a record may be the data, as the balances of a bank are, or wrap it, as `{ value, version }` does. One
 * with unknown fields is kept whole. Its fields still count as unread, until the history shows that such objects are
 * stored and returned, or a model or checker declares that it reads them (`../for-check.ts`).
 */

import { canonical, isFields, isList, type Fields, type Json } from '../../core/json.ts';
import type { HistoryColumns } from '../columns.ts';
import { valueNames } from './canonical-names.ts';
import { plainName, type Left } from './field-reader.ts';
import type { Side, Unread } from './unread.ts';

/** The unknown fields of an argument or a result that was kept whole. */
export interface WholeValue {
  readonly side: Side;
  readonly fields: readonly Left[];
}

/** The keys of a map may be countless, and a message names only a few. */
const fieldsMax = 8;

export class WholeValues {
  /** By side and operation, and then by the name of the field. */
  readonly #unread = new Map<string, Map<string, Unread>>();

  add(f: string, { side, fields }: WholeValue, place: () => string): void {
    const known = this.#unread.get(`${side} ${f}`) ?? new Map<string, Unread>();
    this.#unread.set(`${side} ${f}`, known);
    for (const [name, value] of fields) {
      const first = known.get(name);
      if (first !== undefined) known.set(name, { ...first, times: first.times + 1 });
      else if (known.size < fieldsMax) known.set(name, { name, value, place: place(), times: 1, keptIn: { f, side } });
    }
  }

  forget(f: string, side: Side): void {
    this.#unread.delete(`${side} ${f}`);
  }

  isEmpty(): boolean {
    return this.#unread.size === 0;
  }

  /** The fields that the history does not show to be data. */
  unread(columns: HistoryColumns): readonly Unread[] {
    if (this.isEmpty()) return [];
    const stored = storedFields(columns);
    return [...this.#unread.values()]
      .flatMap((known) => [...known.values()])
      .filter(({ name }) => !name.includes('.') || !stored.has(name.slice(name.indexOf('.') + 1)));
  }
}

/** The fields of the objects that occur both in an argument and in a result. */
function storedFields({ count, input, output, values }: HistoryColumns): ReadonlySet<string> {
  const written = new Set<string>();
  const returned = new Map<string, Fields>();
  for (let row = 0; row < count; row++) {
    const own = objectsIn(values[input[row] as number] ?? null).map(signature);
    for (const one of own) written.add(one);
    if (own.length > 0) continue;
    for (const one of objectsIn(values[output[row] as number] ?? null)) returned.set(signature(one), one);
  }
  return new Set([...returned].flatMap(([text, one]) => (written.has(text) ? Object.keys(one) : [])));
}

const objectsIn = (value: Json): readonly Fields[] => (isList(value) ? value : [value]).filter((one) => isFields(one));

/** A request and a response may wrap their values in the same fields, so for those only equal contents count. */
function signature(object: Fields): string {
  const names = Object.keys(object).sort();
  return canonical(names.some((name) => valueNames.includes(plainName(name))) ? object : names);
}
