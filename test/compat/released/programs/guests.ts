/** `clew/check`: a model whose state is a `Set`. An invitation returns whether the guest is new. */

import { byKey, impossible, type Model } from 'clew/check';

export const model: Model<ReadonlySet<string>, string, boolean> = {
  init: new Set(),
  unordered: true,
  reading: 'written',
  partition: byKey,
  step: (guests, { input, output, outcome }) =>
    outcome === 'ok' && output === guests.has(input) ? impossible : new Set([...guests, input]),
  describe: (guests) => [...guests].join(', '),
  describeOperation: ({ input }) => `invite ${input}`,
};
