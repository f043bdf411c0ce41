/** What a check has learned about a user's model, as sentences for the verdict's reason. */

import type { Model } from '../models/model.ts';

export interface ModelNotes {
  /** Why the model can't be used. */
  readonly refusal?: string;
  /** What a violation rests on. */
  readonly assumption?: string;
  /** How the model can shorten a search that gave up. */
  readonly advice?: string;
}

export function modelNotes({ guard, key, equal, unordered, init }: Model<unknown>): ModelNotes {
  if (typeof init === 'function')
    return { assumption: "The model's init is a function, which was taken as the state itself and not called" };
  if (guard === undefined || key !== undefined || equal !== undefined) return {};
  const { comparer } = guard;
  return {
    ...(comparer.strictness === 'structure' &&
      unordered === undefined && {
        advice:
          'If the model does not depend on the order of properties, give it `unordered: true`, which shortens the search',
      }),
    ...(comparer.hasAssumed && {
      assumption:
        'This assumes that the model depends neither on the order of properties nor on private fields; if it does, give it `unordered: false` or `key`',
    }),
    ...(comparer.hasSeenOpaque && {
      advice: "Clew can't see which of the model's states are equal: give it `key` or `equal`",
    }),
    ...(comparer.hasSeenOrder && {
      advice:
        'If the model does not depend on the order of a Map or Set, give it `unordered: true`, which shortens the search',
    }),
  };
}
