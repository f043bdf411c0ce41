/** Finds objects that have the same properties in different orders, which a model that compares text takes for different. */

import type { OperationRecord } from './records.ts';
import { kindOf } from './values.ts';

/** The names of an object's properties. `source` is twice the index of its record, plus one if it is in the output. */
export interface PropertyOrder {
  readonly names: readonly string[];
  readonly source: number;
}

export interface Reordered {
  /** Each object in them has the order of the first one with those properties. */
  readonly records: readonly OperationRecord[];
  /** By `source`, an object that had another order than that first one. */
  readonly differences: ReadonlyMap<number, readonly [first: PropertyOrder, other: PropertyOrder]>;
}

/** The values of `records` have to be supported ones. They stay as they are. */
export function inOneOrder(records: readonly OperationRecord[]): Reordered {
  const firstOrders = new Map<string, PropertyOrder>();
  const differences = new Map<number, readonly [PropertyOrder, PropertyOrder]>();

  function reordered(value: unknown, source: number): unknown {
    if (Array.isArray(value)) return value.map((item) => reordered(item, source));
    if (typeof value !== 'object' || value === null || kindOf(value, 0) !== 'Object') return value;
    const own = { names: Object.keys(value), source };
    const key = JSON.stringify(own.names.toSorted());
    const first = firstOrders.getOrInsertComputed(key, () => own);
    if (own.names.some((name, i) => name !== first.names[i])) differences.set(source, [first, own]);
    return Object.fromEntries(first.names.map((name) => [name, reordered(Reflect.get(value, name), source)]));
  }

  const copies = records.map((record, i) => ({
    ...record,
    ...('input' in record && { input: reordered(record.input, 2 * i) }),
    // Only the output of a success is read, and was checked.
    ...('output' in record && (record.outcome ?? 'ok') === 'ok' && { output: reordered(record.output, 2 * i + 1) }),
  }));
  return { records: copies, differences };
}

const namesMax = 6;

/** `nameOf` says where the user finds the start or the end of a record. */
export function describeDifference(orders: readonly PropertyOrder[], nameOf: (source: number) => string): string {
  const [first, other] = orders.map(({ names, source }) => {
    const listed = names.length > namesMax ? [...names.slice(0, namesMax), '…'] : names;
    return `{ ${listed.join(', ')} } in the ${source % 2 === 0 ? 'input' : 'output'} of ${nameOf(source)}`;
  });
  return `${first} and ${other} differ in the order of their properties`;
}
