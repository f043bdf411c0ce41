/** Parses and validates the causal store's client requests. */

import type { Json, NodeId, Request } from '../../../src/definitions/protocol.ts';
import { isVectorTime, type VectorTime } from '../../parts/vector-time.ts';
import { fieldsOf } from '../../parts/fields.ts';

/**
 * `read` takes `{ clock }` or no value; `write` takes `{ value, clock }`. The clock is what the session has seen. Every
 * response returns the updated clock: `{ value, clock }` for a read, `{ clock }` for a write.
 */
export type Operation =
  | { readonly f: 'read'; readonly key: string; readonly clock: VectorTime }
  | { readonly f: 'write'; readonly key: string; readonly clock: VectorTime; readonly value: Json };

/** The parsed request, or an error message. */
export function operationOf({ f, key, value }: Request, nodes: readonly NodeId[]): Operation | string {
  if (f !== 'read' && f !== 'write') return `unknown operation ${f}`;
  if (key === undefined) return `${f} needs a key`;
  const fields = fieldsOf(value);
  const clock = fields['clock'] ?? {};
  if (!isVectorTime(clock, nodes))
    return `the clock of a session counts the writes of nodes, not ${JSON.stringify(clock)}`;
  if (f === 'read') return { f, key, clock };
  const written = fields['value'];
  if (written === undefined || written === null) return 'write needs { value, clock } with a value that is not null';
  return { f, key, clock, value: written };
}
