/** Converts a history to the calls that a definition's statements (`always`, `inTheEnd`, `sometimes`) receive. */

import { isRefusal, type Seen } from '../../definitions/operations/promises.ts';
import type { History } from '../../history/operation.ts';
import { callsByKey, lastRoundsOf } from './client-calls.ts';
import { dataName } from '../../core/data-operation.ts';

/** A call, and its index in the history. */
export interface SeenAt extends Seen {
  readonly at: number;
}

/** By key, in the order of the calls. What certainly did not happen is left out. */
export function seenIn(history: History): ReadonlyMap<string, readonly SeenAt[]> {
  const lastRounds = lastRoundsOf(history);
  const keys = Array.from(callsByKey(history), ([named, calls]) => {
    const key = named ?? '';
    const seen = calls
      .filter(({ f }) => f !== dataName)
      .map(({ f, args, response, user, at, round }): SeenAt => {
        const refused = isRefusal(response);
        return {
          name: f,
          given: args as Seen['given'],
          refused,
          user,
          at,
          answer:
            response === undefined || refused ? undefined : (response as { readonly answer: Seen['answer'] }).answer,
          isUnknown: response === undefined,
          atTheEnd: round !== undefined && round === lastRounds.get(key),
        };
      });
    return [key, seen] as const;
  });
  return new Map(keys);
}
