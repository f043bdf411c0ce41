/**
 * The operation `request` of a key-value store, modelled on etcd's transactions. It covers what a single-key operation
 * can't express: several keys at once, conditions, and the revisions and versions by which a store counts its changes.
 *
 *   input   { "if": [["x", "version", 3]], "then": [["put", "x", 5]], "else": [["get", "x"]] }
 *   output  { "ok": true, "revision": 17, "results": [null] }
 *
 * | step | its result |
 * |---|---|
 * | `["get", key]` | `{ value, version, revision }`, each optional; the value is null for a missing key |
 * | `["range", from, to, limit]` | `{ entries: [[key, result], …], count }` for the keys in [`from`, `to`) |
 * | `["put", key, value]` | null |
 * | `["delete", key]` | null, or `{ deleted }`: 1 if the key existed, and otherwise 0 |
 * | `["put", key, value, lease]` | null; the key expires with the lease, whose name is a string |
 * | `["expire", lease]` | null; deletes the keys whose last put used this lease |
 *
 * A version counts the changes of a key since its creation, and is 0 for a missing key. A revision counts the changes
 * of the whole store. The revision of a key is that of its last change.
 */

import { formatValue, isFields, isList, listOf, type Fields } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';

export const REQUEST = 'request';

export type Step =
  | readonly ['get', string]
  | readonly ['range', Json, Json, number | null]
  | readonly ['put', string, Json, string?]
  | readonly ['expire', string]
  | readonly ['delete', string];

export type Condition = readonly [key: string, what: 'version' | 'revision' | 'value', expected: Json];

export interface Request {
  readonly if: readonly Condition[];
  readonly then: readonly Step[];
  readonly else: readonly Step[];
}

/** The response to a request. Unknown fields are undefined. */
export interface Reply {
  /** Whether the conditions held. */
  readonly ok: boolean | undefined;
  readonly revision: number | undefined;
  readonly results: readonly Json[];
}

const parsed = new WeakMap<object, Request | null>();

/** Parses `input` as a request; null if it is not one. */
export function requestOf(input: Json): Request | null {
  if (!isFields(input)) return null;
  let request = parsed.get(input);
  if (request === undefined) {
    const steps = [...listOf(input['then']), ...listOf(input['else'])];
    const isRight = isList(input['then'] ?? null) && steps.every(isStep) && listOf(input['if']).every(isCondition);
    request = isRight
      ? ({ if: listOf(input['if']), then: listOf(input['then']), else: listOf(input['else']) } as unknown as Request)
      : null;
    parsed.set(input, request);
  }
  return request;
}

const lengths: Readonly<Record<string, readonly number[]>> = {
  get: [2],
  range: [4],
  put: [3, 4],
  delete: [2],
  expire: [2],
};

const isStep = (step: Json): boolean =>
  isList(step) &&
  typeof step[0] === 'string' &&
  Object.hasOwn(lengths, step[0]) &&
  lengths[step[0]]?.includes(step.length) === true;

const isCondition = (condition: Json): boolean =>
  isList(condition) && condition.length === 3 && ['version', 'revision', 'value'].includes(condition[1] as string);

export function replyOf(output: Json): Reply {
  const fields: Fields = isFields(output) ? output : {};
  const { ok, revision } = fields;
  return {
    ok: typeof ok === 'boolean' ? ok : undefined,
    revision: typeof revision === 'number' ? revision : undefined,
    results: listOf(fields['results']),
  };
}

export const changes = ([what]: Step): boolean => what === 'put' || what === 'delete' || what === 'expire';

/** An objection to a response of which `replyOf` or the store would drop a part, or null. */
export function replyDoubt(input: Json, output: Json): string | null {
  if (output === null || isReply(requestOf(input), output)) return null;
  return `a request returns { ok, revision, results } with a result for each step, not ${formatValue(output)}`;
}

function isReply(request: Request | null, output: Json): boolean {
  if (request === null || !hasOnlyFields(output, ['ok', 'revision', 'results'])) return false;
  const [ok, revision, results] = [output['ok'] ?? null, output['revision'] ?? 0, output['results'] ?? []];
  if ((ok !== null && typeof ok !== 'boolean') || !Number.isSafeInteger(revision) || !isList(results)) return false;
  const branches = ok === null ? [request.then, request.else] : [ok ? request.then : request.else];
  return branches.some((steps) => results.every((result, i) => result === null || isResultOf(steps[i], result)));
}

const resultFields = {
  get: ['value', 'version', 'revision'],
  range: ['entries', 'count'],
  delete: ['deleted'],
  put: [],
  expire: [],
} as const;

const isResultOf = (step: Step | undefined, result: Json): boolean =>
  step !== undefined && hasOnlyFields(result, resultFields[step[0]]) && typeof (result['count'] ?? 0) === 'number';

const hasOnlyFields = (value: Json, names: readonly string[]): value is Fields =>
  isFields(value) && Object.keys(value).every((name) => names.includes(name));
