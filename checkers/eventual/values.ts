/** Compares the values of replicas by their data type: a set has no order, and an absent collection is an empty one. */

import { replicatedTypeOf, type ReplicatedType } from '../../src/history/data-types.ts';
import { canonical, isList, type Json } from '../../src/core/json.ts';

export type ValueType = ReplicatedType['type'];

/** A multi-value register is read as the set of its values. */
export const valueTypeOf = ({ type, rule }: ReplicatedType): ValueType => (rule === 'multi-value' ? 'set' : type);

/** The type that a key names, as those of the workload `crdt` do. */
export function valueTypeIn(key: string | null | undefined): ValueType | undefined {
  const named = replicatedTypeOf(key ?? '');
  return named && valueTypeOf(named);
}

export const emptyValues: Readonly<Record<ValueType, Json>> = {
  counter: 0,
  set: [],
  register: null,
  map: {},
  list: [],
};

/** A text that is the same for equal values of this type. An element that a set lists twice remains a difference. */
export function comparable(value: Json, type: ValueType = 'register'): string {
  const present = value ?? emptyValues[type];
  return type === 'set' && isList(present)
    ? `[${present
        .map((one) => canonical(one))
        .sort()
        .join()}]`
    : canonical(present);
}

export const typesByUpdate: ReadonlyMap<string, ValueType> = new Map([
  ['add', 'set'],
  ['broadcast', 'set'],
  ['append', 'list'],
  ['increment', 'counter'],
]);

/** Returns the type of a key: the one that it names, or else the one that its updates imply. */
export function valueTypes(
  updates: readonly { readonly f: string; readonly key: string | null }[],
): (key: string | null) => ValueType | undefined {
  const implied = new Map<string | null, ValueType>();
  for (const { f, key } of updates) {
    const type = typesByUpdate.get(f);
    if (type !== undefined && implied.get(key) !== 'list') implied.set(key, type);
  }
  return (key) => valueTypeIn(key) ?? implied.get(key);
}
