/** The requests of a session whose token is a vector clock. */

import { fieldsOf } from './fields.ts';
import type { Dialect } from '../../src/definitions/protocol.ts';

/** A read sends `{ clock }`, and an update `{ value, clock }`. Responses have the same fields, and the clock only grows. */
export const clockDialect: Dialect = {
  request({ f, key, value }, context) {
    const clock = context ?? {};
    return { f, ...(key === undefined ? {} : { key }), value: f === 'read' ? { clock } : { value, clock } };
  },
  understood({ f, value: written }, response, context) {
    const { value = null, clock } = fieldsOf(response);
    const merged = { ...fieldsOf(context) };
    for (const [node, count] of Object.entries(fieldsOf(clock)))
      if (Number(count) > Number(merged[node] ?? 0)) merged[node] = Number(count);
    return { value: f === 'read' ? value : written, context: merged };
  },
};
