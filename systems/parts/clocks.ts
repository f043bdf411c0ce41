/**
 * Logical clocks (Lamport, "Time, clocks, and the ordering of events in a distributed system", 1978): if one event
 * happened before another, it has a smaller timestamp.
 */

import type { Env, NodeId } from '../../src/definitions/protocol.ts';

/**
 * A logical time and a node index, packed into one number. The index breaks ties, so timestamps are unique and totally
 * ordered.
 */
export type Timestamp = number;

/** More nodes than any test has. */
const maxNodes = 1000;

type Nodes = Pick<Env<never>, 'self' | 'peers'>;

const inOrder = ({ self, peers }: Nodes): readonly NodeId[] => [self, ...peers].sort();

export const timeOf = (timestamp: Timestamp): number => Math.floor(timestamp / maxNodes);

/** The index of the timestamp's node, from 1. */
export const placeOf = (timestamp: Timestamp): number => timestamp % maxNodes;

/** The node that created the timestamp; null if none can have. */
export const nodeOf = (timestamp: Timestamp, nodes: Nodes): NodeId | null =>
  inOrder(nodes)[placeOf(timestamp) - 1] ?? null;

export class LogicalClock {
  readonly #index: number;
  #time = 0;

  constructor(nodes: Nodes) {
    this.#index = inOrder(nodes).indexOf(nodes.self) + 1;
  }

  /** Rule IR1: the clock advances between any two events. */
  next(): Timestamp {
    this.#time++;
    return this.#time * maxNodes + this.#index;
  }

  /** Rule IR2: on receiving a message, the clock advances to its timestamp if that is later. */
  heard(timestamp: Timestamp): void {
    this.#time = Math.max(this.#time, timeOf(timestamp));
  }
}
