/** Formats values for `env.explain`. */

import type { NodeId } from '../../src/definitions/protocol.ts';

/** `n1: yes, n3: no`, in the order of the nodes' names. */
export function byNode<Value>(
  values: Iterable<readonly [NodeId, Value]>,
  format: (value: Value) => string = (value) => JSON.stringify(value),
): string {
  const texts = Array.from(values, ([node, value]) => `${node}: ${format(value)}`);
  return texts.sort().join(', ') || 'none';
}

export const formatVector = (vector: Readonly<Record<NodeId, number>>): string => `{${byNode(Object.entries(vector))}}`;
