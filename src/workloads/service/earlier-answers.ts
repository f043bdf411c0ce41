/** Resolves arguments that refer to the result of an earlier call. */

import type { ResultOf } from '../../definitions/operations/helpers.ts';
import { isObject } from '../../core/json.ts';

export interface EarlierAnswer {
  /** The number of the call, where calls have one. */
  readonly n?: number;
  readonly answer: unknown;
}

/** Marks a reference to a result that does not exist. */
export const absent = Symbol('absent');

/**
 * A resolved argument. `resolved` is what the service gets; `drawn` is the generated form, with the numbers of the
 * calls that it refers to.
 */
export interface Given {
  readonly resolved: unknown;
  readonly drawn: unknown;
}

/** Replaces all references to answers in `value`, at any depth. `find` chooses the answer. */
export function withAnswers(value: unknown, find: (wanted: ResultOf) => EarlierAnswer | undefined): Given {
  const same = { resolved: value, drawn: value };
  if (Array.isArray(value)) {
    const parts = value.map((part) => withAnswers(part, find));
    if (parts.every(({ resolved, drawn }) => resolved === drawn)) return same;
    const resolved = parts.map((part) => part.resolved);
    return { resolved: resolved.includes(absent) ? absent : resolved, drawn: parts.map((part) => part.drawn) };
  }
  if (!isObject(value)) return same;
  if (typeof value['$resultOf'] === 'string') return answerTo(value as unknown as ResultOf, find);
  const { resolved, drawn } = withAnswers(Object.values(value), find);
  if (resolved === drawn) return same;
  const names = Object.keys(value);
  const named = (parts: unknown): unknown =>
    Object.fromEntries((parts as readonly unknown[]).map((part, i) => [names[i], part]));
  return { resolved: resolved === absent ? absent : named(resolved), drawn: named(drawn) };
}

function answerTo(wanted: ResultOf, find: (wanted: ResultOf) => EarlierAnswer | undefined): Given {
  const found = find(wanted);
  if (found === undefined) return { resolved: absent, drawn: { ...wanted } };
  const { n, answer } = found;
  const { part } = wanted;
  const resolved = part === '' ? answer : partOf(answer, part);
  return { resolved, drawn: n === undefined ? { ...wanted } : { ...wanted, n } };
}

/** A field of a result, or a path such as `user.roles.0`. Null if there is none. */
function partOf(answer: unknown, part: string): unknown {
  const fieldOf = (value: unknown, name: string): unknown =>
    typeof value === 'object' && value !== null && Object.hasOwn(value, name) ? Reflect.get(value, name) : undefined;
  return (isObject(answer) ? answer[part] : undefined) ?? part.split('.').reduce(fieldOf, answer) ?? null;
}
