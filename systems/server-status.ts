/** What a server's definition reports about a node (docs/reference/definitions.md#the-status-of-a-node). */

import type { Json } from './protocol.ts';

/**
 * The fields of a status that Clew understands. `status` may return any JSON record; declare it as
 * `Promise<ServerStatus>` to have misspelt names and wrong types rejected. Null means the same as an absent field.
 */
// It is no interface, since those are not assignable to a JSON record.
export type ServerStatus = {
  /** `leader` or `primary` at the node that leads. Reports show any other text as it is. */
  readonly role?: string | null;
  /** The number that grows with each election, also known as epoch, view or ballot. */
  readonly term?: number | null;
  /** The name of the node that this one follows, such as `n2`. */
  readonly leader?: string | null;
  /** In a sharded system, the shards that this node leads. `applied` and `commit` are then not compared between nodes. */
  readonly leads?: readonly (string | number)[];
  /** The highest log index that this node knows to be committed. */
  readonly commit?: number | null;
  /** The highest log index that this node has applied to its data. Default: `commit`. */
  readonly applied?: number | null;
  /** A checksum of the node's data at the index `applied`. */
  readonly digest?: Json;
  /**
   * True if `digest` and `applied` are read under one lock and never rolled back, so that any difference between nodes is
   * a violation. False if they may disagree for a while.
   */
  readonly atomic?: boolean | null;
  /** The cluster's members as this node knows them, itself included. A joint configuration is a list of lists. */
  readonly members?: readonly Json[] | null;
  /** For the family `coordinator`: the phases of the transactions that this node coordinates now. */
  readonly phases?: readonly string[] | null;
  /** The version of the running program, which shows that the fault `upgrade` took effect. */
  readonly version?: string | number | null;
};
