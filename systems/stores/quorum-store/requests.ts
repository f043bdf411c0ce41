/** Parses and validates the quorum store's client requests. */

import type { Json, Request } from '../../../src/definitions/protocol.ts';
import { fieldsOf } from '../../parts/fields.ts';

/**
 * How many of a key's replicas must respond. `adaptive`: a quorum if one responds in time, else one replica; the
 * response says which level was used.
 */
export const levels = ['one', 'quorum', 'all', 'adaptive'] as const;
export type Level = (typeof levels)[number];

/**
 * `read` takes `{ level }` or no value; `write` takes `{ value, level }`, where null deletes. Both return `{ value,
 * level, version }`.
 */
export interface ParsedRequest {
  readonly f: 'read' | 'write';
  readonly key: string;
  readonly level: Level;
  readonly value: Json;
}

/** The parsed request, or an error message. */
export function parseRequest({ f, key, value }: Request, defaultLevel: string): ParsedRequest | string {
  if (f !== 'read' && f !== 'write') return `unknown operation ${f}`;
  if (key === undefined) return `${f} needs a key`;
  const fields = fieldsOf(value);
  const name = fields['level'] ?? defaultLevel;
  const level = levels.find((one) => one === name);
  if (level === undefined) return `the level is one of ${levels.join(', ')}, not ${JSON.stringify(name)}`;
  if (f === 'write' && fields['value'] === undefined) return 'write needs { value, level }';
  return { f, key, level, value: fields['value'] ?? null };
}
