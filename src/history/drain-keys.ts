/** The keys that mark the final polls in the history of a partitioned log. */

export const drainKeys = {
  /** An operation of Clew's drain. */
  any: 'drain',
  /** A poll or transaction of Clew's drain, after the time for deliveries has run out. */
  last: 'end of drain',
  /** An `assign` that moves the consumer to the first messages. Jepsen's final polls begin with one. */
  seek: 'from beginning',
} as const;

export const isOfDrain = ({ key }: { readonly key?: string }): boolean =>
  key === drainKeys.any || key === drainKeys.last;
