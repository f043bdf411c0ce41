/** Converts one node's response to the completion of an operation. */

import type { Request, Response } from '../definitions/protocol.ts';
import type { Completion } from './workload.ts';

/** If a command's response has no value, the completion repeats the request's value. */
export function completionOf({ f, value = null }: Request, response: Response): Completion {
  switch (response.type) {
    case 'ok':
      return { type: 'ok', value: response.value ?? (f === 'read' ? null : value) };
    case 'fail':
    case 'info':
      return { type: response.type, value, error: response.error };
    case 'redirect':
      return { type: 'fail', value, error: 'sent elsewhere' };
  }
}
