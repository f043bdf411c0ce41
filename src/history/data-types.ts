/** The replicated data types and their rules. A key names both, as `or-set:3` does, so a history can be checked without its definition. */

import { fieldsOf, type Json } from '../core/json.ts';

/** By type and rule: what keys begin with. */
export const keyPrefixes = {
  counter: { 'grow-only': 'g-counter', sum: 'pn-counter', converges: 'any-counter' },
  set: {
    'grow-only': 'g-set',
    'two-phase': '2p-set',
    'add-wins': 'or-set',
    'remove-wins': 'rw-set',
    'last-write-wins': 'lww-set',
    converges: 'any-set',
  },
  register: { 'last-write-wins': 'lww-register', 'multi-value': 'mv-register', converges: 'any-register' },
  map: { 'put-wins': 'map', 'remove-wins': 'rw-map', 'last-write-wins': 'lww-map', converges: 'any-map' },
  list: { 'keeps-order': 'text', converges: 'any-list' },
} as const;

export type DataTypeName = keyof typeof keyPrefixes;
export type ConflictRule = { [Type in DataTypeName]: keyof (typeof keyPrefixes)[Type] }[DataTypeName];

export interface ReplicatedType {
  readonly type: DataTypeName;
  readonly rule: ConflictRule;
  readonly prefix: string;
}

export const replicatedTypes = Object.entries(keyPrefixes).flatMap(([type, rules]) =>
  Object.entries(rules).map(([rule, prefix]) => ({ type, rule, prefix }) as ReplicatedType),
);

const byPrefix = new Map(replicatedTypes.map((one) => [one.prefix, one]));

/** Undefined for a key of another workload. */
export const replicatedTypeOf = (key: string): ReplicatedType | undefined =>
  byPrefix.get(key.slice(0, Math.max(0, key.indexOf(':'))));

/** The data type of a key of the workload `crdt`. Undefined for the keys of other workloads. */
export const dataTypeOf = (key: string): DataTypeName | undefined => replicatedTypeOf(key)?.type;

/** The operations that stop and resume a replica's synchronization. They have no key, and change no data. */
export const isConnectionChange = (f: string): boolean => f === 'goOffline' || f === 'goOnline';

/** For each update of a type: the fields that a client's method takes after the key. The first update is required. */
export const updateFields: Readonly<Record<DataTypeName, Readonly<Record<string, readonly string[]>>>> = {
  counter: { increment: ['by'] },
  set: { add: ['element'], remove: ['element'] },
  register: { write: ['value'] },
  map: { put: ['field', 'value'], remove: ['field'] },
  list: { insert: ['at', 'text'], delete: ['at'] },
};

/** The arguments of a client's method after the key, with the update's id last. Undefined for any other operation. */
export function updateArguments(f: string, key: string, value: Json): readonly Json[] | undefined {
  const type = dataTypeOf(key);
  const names = type && updateFields[type][f];
  return names && [...names, 'id'].map((name) => fieldsOf(value)[name] ?? null);
}
