/**
 * The fast path for the most common record: a successful call whose fields are all known and hold no lists or objects.
 * Which field is which is resolved once for each layout. Any other record is left to `calls.ts`, which reads these
 * records in the same way.
 */

import type { Json } from '../operation.ts';
import { keyText } from '../statements.ts';
import { statusNames, successNames } from './call-end.ts';
import { hasOwnReading, nameOfCall, readNames, type Call } from './calls.ts';
import {
  beginName,
  callNames,
  endName,
  errorNames,
  inputNames,
  keyNames,
  outputNames,
  processNames,
  valueNames,
} from './canonical-names.ts';
import type { Left, Matched } from './field-reader.ts';
import type { Field, Fields } from './fields.ts';
import { OK } from './event-types.ts';
import type { Layout, Names, PatternMatch } from './record-layout.ts';
import { isAnnotation } from './unread.ts';

export interface FlatRecord {
  readonly who: Field;
  readonly begin: Matched;
  readonly end: Matched;
  readonly call: Call;
  /** The value of the field for the result, if there is one. */
  readonly result: Json;
  /** Its annotations, such as `node`. */
  readonly left: readonly Left[];
}

const namesByRole = {
  client: processNames,
  name: callNames,
  key: keyNames,
  value: valueNames,
  input: inputNames,
  result: outputNames,
  status: statusNames,
  success: successNames,
  error: errorNames,
  index: 'index',
} satisfies Readonly<Record<string, Names>>;

type Role = keyof typeof namesByRole;

/** The index of the field with each role, or -1. */
interface Roles extends Readonly<Record<Role, number>> {
  readonly begin: PatternMatch;
  readonly end: PatternMatch;
  readonly annotations: readonly number[];
}

const knownRoles = new WeakMap<Layout, Roles | null>();

/** Null if a field is missing, unknown, or has the role of another. */
function rolesOf(layout: Layout): Roles | null {
  const [begin] = layout.matchesOf(beginName);
  const [end] = layout.matchesOf(endName);
  const entries = Object.entries(namesByRole).map(([role, names]) => [role, layout.placesOf(names)[0] ?? -1] as const);
  const places = Object.fromEntries(entries) as Record<Role, number>;
  if (begin === undefined || end === undefined || places.client < 0 || places.name < 0) return null;
  const used = [begin.place, end.place, ...Object.values(places)];
  const annotations = layout.names.flatMap((_, place) => (used.includes(place) ? [] : place));
  const areKnown = annotations.every((place) => isAnnotation(layout.names[place] as string));
  return areKnown ? { ...places, begin, end, annotations } : null;
}

/** Null for any other record. */
export function flatRecord({ layout, list }: Fields): FlatRecord | null {
  let roles = knownRoles.get(layout);
  if (roles === undefined) knownRoles.set(layout, (roles = rolesOf(layout)));
  if (roles === null || list.some(holdsContainer) || !hasSucceeded(list, roles)) return null;
  const who = list[roles.client] as Field;
  const call = flatCall(list, roles);
  if (who.value === null || call === null) return null;
  const left: Left[] = [];
  for (const place of roles.annotations) {
    const value = valueAt(list, place);
    if (value !== null) left.push([layout.names[place] as string, value]);
  }
  const begin = matched(layout, list, roles.begin);
  const end = matched(layout, list, roles.end);
  return { who, begin, end, call, result: valueAt(list, roles.result), left };
}

const holdsContainer = ({ value }: Field): boolean => typeof value === 'object' && value !== null;

const valueAt = (list: readonly Field[], place: number): Json => (place < 0 ? null : (list[place] as Field).value);

function matched({ names }: Layout, list: readonly Field[], { place, groups }: PatternMatch): Matched {
  return { name: names[place] as string, field: list[place] as Field, groups };
}

function hasSucceeded(list: readonly Field[], { status, success, error }: Roles): boolean {
  return (
    (valueAt(list, status) ?? 'ok') === 'ok' &&
    (valueAt(list, success) ?? true) === true &&
    (valueAt(list, error) ?? '') === ''
  );
}

function flatCall(list: readonly Field[], roles: Roles): Call | null {
  const f = nameOfCall(valueAt(list, roles.name));
  if (f === null) return null;
  const keyed = valueAt(list, roles.key);
  const key = keyed === null ? undefined : keyText(keyed);
  const value = valueAt(list, roles.value);
  const input = valueAt(list, roles.input);
  const hasResult = roles.result >= 0;
  const result = valueAt(list, roles.result);
  if (readNames.includes(f)) {
    if (input !== null || (hasResult && value !== null)) return null;
    // Without a result field, the value is the result.
    return { f, key, input: null, output: hasResult ? result : value, type: OK, lacksValue: false };
  }
  if (hasOwnReading(f) || (value !== null && input !== null)) return null;
  const argument = value ?? input;
  const lacksValue = roles.value < 0 && roles.input < 0;
  return { f, key, input: argument, output: hasResult ? result : argument, type: OK, lacksValue };
}
