/** Reads untrusted JSON values from clients. */

import type { Json } from '../../src/definitions/protocol.ts';

/** The fields of an object; none if the value is something else. */
export function fieldsOf(value: Json | undefined): Readonly<Record<string, Json>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as Readonly<Record<string, Json>>)
    : {};
}
