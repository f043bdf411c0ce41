/** Parses the JSON lines of Antithesis's SDKs and of `clew/assert`. */

import type { NodeId } from '../../definitions/protocol.ts';
import type { AssertionType } from '../../core/assertion-results.ts';
import { attempt } from '../../core/errors.ts';
import { fieldsOf, jsonText, parseExact, type Fields, type Json } from '../../core/json.ts';

export interface Assertion {
  readonly kind: 'assertion';
  readonly type: AssertionType;
  readonly message: string;
  /** Null for a declaration, which a program writes at its start. */
  readonly holds: boolean | null;
  /** Where and how it has failed; null if it has not. */
  readonly violation: string | null;
}

export type SdkRecord =
  | Assertion
  | { readonly kind: 'setup-complete' }
  | { readonly kind: 'malformed'; readonly text: string };

/** Go's SDK reports this about its own build as a failed assertion. It concerns only Antithesis's platform. */
const aboutTheBuild = 'Go application under test compiled with CGO enabled';

const textMax = 300;

const short = (text: string): string => (text.length > textMax ? `${text.slice(0, textMax)}…` : text);

/** Python's SDK writes a condition as it is, and in Python an empty list or dictionary is false. */
const isTruthy = (value: Json): boolean =>
  typeof value === 'object' ? Object.keys(value ?? {}).length > 0 : Boolean(value);

/** Python writes `NaN` and `Infinity` without quotes, which is not JSON. */
const withFiniteNumbers = (line: string): string =>
  line.replaceAll(/"(?:[^"\\]|\\.)*"?|NaN|-?Infinity/g, (token) => (token.startsWith('"') ? token : `"${token}"`));

const parseJson = (text: string): Json | undefined =>
  attempt<Json | undefined>(() => parseExact(withFiniteNumbers(text)), undefined);

/** Leaves out the records that Clew has no use for, such as the SDK's version and the program's own events. */
export function parseSdkLine(node: NodeId, line: string): readonly SdkRecord[] {
  const whole = parseJson(line);
  if (whole !== undefined) return recordsOf(node, line, whole);
  // Processes that share a file merge their lines, overwrite parts of them, and leave holes.
  return line
    .split(/\0+|(?=\{ ?"antithesis_)/)
    .filter((part) => part.trim() !== '')
    .flatMap((part) => recordsOf(node, part, parseJson(part)));
}

function recordsOf(node: NodeId, text: string, json: Json | undefined): readonly SdkRecord[] {
  const malformed = [{ kind: 'malformed', text: short(text) }] as const;
  if (json === undefined) return malformed;
  const { antithesis_assert: assertion, antithesis_setup: setup } = fieldsOf(json);
  if (fieldsOf(setup)['status'] === 'complete') return [{ kind: 'setup-complete' }];
  const fields = fieldsOf(assertion);
  const { message, hit, condition } = fields;
  if (assertion === undefined || message === aboutTheBuild) return [];
  const type = typeOf(fields);
  if (type === null || typeof message !== 'string' || typeof hit !== 'boolean' || condition === undefined)
    return malformed;
  const holds = fields['assert_type'] === 'reachability' ? type === 'sometimes' : isTruthy(condition);
  const what = type === 'unreachable' ? 'was reached' : 'is false';
  const violation =
    hit && !holds && type !== 'sometimes'
      ? `the assertion${placeOf(fields)} ${what} on ${node}${detailsOf(fields)}`
      : null;
  return [{ kind: 'assertion', type, message: short(message), holds: hit ? holds : null, violation }];
}

function typeOf({ assert_type: type, must_hit: mustHit }: Fields): AssertionType | null {
  if (type === 'always') return mustHit === false ? 'always-or-unreachable' : 'always';
  if (type === 'reachability' && typeof mustHit === 'boolean') return mustHit ? 'sometimes' : 'unreachable';
  return type === 'sometimes' ? type : null;
}

/** ` at server/raft.go:3412`. The rest of the path differs between machines. */
function placeOf({ location }: Fields): string {
  const { file, begin_line: line } = fieldsOf(location);
  if (typeof file !== 'string' || file === '') return '';
  return ` at ${short(file.split(/[\\/]/).slice(-2).join('/'))}${typeof line === 'number' && line > 0 ? `:${line}` : ''}`;
}

function detailsOf({ details }: Fields): string {
  return Object.keys(fieldsOf(details)).length === 0 ? '' : `, with ${short(attempt(() => jsonText(details), '…'))}`;
}
