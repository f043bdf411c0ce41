/** What a violation is about, in fields. Reports select their evidence by these, so its wording does not matter. */

import type { ViolationSubject as SubjectWith } from '../definitions/protocol.ts';
import { isObject, jsonText, parseExact, type Json } from '../core/json.ts';

/** What a violation is about: its nodes, keys, values, slots and more. The values are those of histories, which may be bigints. */
export type ViolationSubject = SubjectWith<Json>;

const isString = (item: Json): boolean => typeof item === 'string';
const isNumber = (item: Json): boolean => typeof item === 'number';

const itemTests: Readonly<Record<keyof ViolationSubject, (item: Json) => boolean>> = {
  nodes: isString,
  keys: isString,
  values: () => true,
  missing: () => true,
  slots: (item) => isString(item) || isNumber(item),
  terms: isNumber,
  topics: isString,
  sessions: isNumber,
  operations: Number.isSafeInteger,
};

/** A copy, since a value may be part of a node's live state. Empty for what JSON can't hold. */
function copyOf(item: unknown): readonly Json[] {
  try {
    return [parseExact(jsonText(item), String)];
  } catch {
    return [];
  }
}

/**
 * The well-formed fields of a subject from a user's code or a stored file, without repeated items. Undefined if it has
 * none. Never throws, so a malformed subject can't hide its violation.
 */
export function validSubject(stated: unknown): ViolationSubject | undefined {
  if (!isObject(stated)) return undefined;
  const fields = Object.entries(itemTests).flatMap(([name, isValid]) => {
    const list = stated[name];
    const items = Array.isArray(list) ? [...new Set(list.flatMap(copyOf).filter(isValid))] : [];
    return items.length === 0 ? [] : [[name, items] as const];
  });
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

/** The subject of a protocol's failed assertion. */
export const subjectOfError = (thrown: unknown): ViolationSubject | undefined =>
  validSubject(isObject(thrown) ? thrown['subject'] : undefined);

/** A topic such as `transaction 80` as the field and value by which messages carry it. Null for one such as `lease`. */
export function fieldOfTopic(topic: string): { readonly name: string; readonly value: number | string } | null {
  const [, name, id] = /^(\S+) (\S+)$/.exec(topic) ?? [];
  return name === undefined || id === undefined ? null : { name, value: /^\d+$/.test(id) ? Number(id) : id };
}
