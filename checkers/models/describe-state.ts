/** Formats a state of any type, for a model without `describe`. */

import { formatValue, inOneLine, type Json } from '../../src/core/json.ts';

const depthMax = 6;

/** One line: JSON where that fits the value, and else `Set{1,2}`, `Map{"a" => 1}` or `Account{"balance":5}`. */
export function describeState(state: unknown): string {
  return isJson(state, depthMax) ? formatValue(state) : inOneLine(textOf(state, []));
}

/** Like `describeState`, but it leaves out no elements of a large state. */
export const describeWholeState = (state: unknown): string => (state === null ? formatValue(state) : textOf(state, []));

const isPlain = (value: object): boolean => [Object.prototype, null].includes(Object.getPrototypeOf(value) as object);

function isJson(value: unknown, depth: number): value is Json {
  if (typeof value !== 'object')
    return ['string', 'boolean', 'bigint'].includes(typeof value) || Number.isFinite(value);
  if (value === null) return true;
  if (depth === 0 || !(Array.isArray(value) || isPlain(value))) return false;
  return Object.values(value).every((item) => isJson(item, depth - 1));
}

function textOf(value: unknown, parents: readonly object[]): string {
  if (typeof value === 'string' || value instanceof Date) return JSON.stringify(value);
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  if (parents.length === depthMax || parents.includes(value)) return '...';
  const path = [...parents, value];
  const inner = (item: unknown): string => textOf(item, path);
  if (Array.isArray(value) || ArrayBuffer.isView(value)) return `[${Object.values(value).map(inner).join()}]`;
  if (value instanceof Set) return `Set{${Array.from(value, inner).join()}}`;
  if (value instanceof Map) return `Map{${Array.from(value, (entry) => entry.map(inner).join(' => ')).join()}}`;
  const properties = Object.entries(value).map((entry) => entry.map(inner).join(':'));
  return `${(isPlain(value) ? undefined : (value.constructor as { name: string } | undefined)?.name) ?? ''}{${properties.join()}}`;
}
