/** The stored name of a violation of a server's `invariant`, which has no name of its own. */
export const serverInvariantName = (node: string): string => `the invariant at ${node}`;
