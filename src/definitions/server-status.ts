/** What a server's definition reports about a node (docs/reference/definitions.md#the-status-of-a-node). */

import type { Json } from './protocol.ts';

/**
 * The fields of a status that Clew understands. `status` may return any JSON record; declare it as
 * `Promise<ServerStatus>` to have misspelt names and wrong types rejected. Null means the same as an absent field.
 */
// It is no interface, since those are not assignable to a JSON record.
export type ServerStatus = {
  /**
   * `leader` or `primary` at the node that leads. Reports show any other text as it is. Clew aims faults at the leader,
   * and waits for its successor.
   */
  readonly role?: string | null;
  /**
   * The number that grows with each election, also known as epoch, view or ballot. Clew finds the newest of several
   * leaders by it, and checks the claims `monotonic-terms` and `one-leader-per-term`.
   */
  readonly term?: number | null;
  /** The name of the node that this one follows, such as `n2`. Clew shows it when the cluster makes no progress. */
  readonly leader?: string | null;
  /**
   * In a sharded system, the shards that this node leads. `applied` and `commit` are then not compared between nodes.
   * Faults aim at the leader of one shard.
   * @see docs/reference/definitions.md#a-leader-for-each-shard
   */
  readonly leads?: readonly (string | number)[];
  /** The highest log index that this node knows to be committed. Clew checks the claim `monotonic-commits` with it. */
  readonly commit?: number | null;
  /**
   * The highest log index that this node has applied to its data. Clew checks that every node catches up after the
   * faults.
   * @defaultValue `commit`
   * @see docs/reference/claims.md#comparing-the-replicas
   */
  readonly applied?: number | null;
  /** A checksum of the node's data at the index `applied`. Nodes with the same `applied` must have the same digest. */
  readonly digest?: Json;
  /**
   * True if `digest` and `applied` are read under one lock and never rolled back, so that any difference between nodes
   * is a violation. False if they may disagree for a while.
   * @see docs/reference/claims.md#during-the-run
   */
  readonly atomic?: boolean | null;
  /**
   * The cluster's members as this node knows them, itself included. A joint configuration is a list of lists. The nodes
   * must agree on the members after the faults.
   */
  readonly members?: readonly Json[] | null;
  /**
   * For the family `coordinator`: the phases of the transactions that this node coordinates now. A test kills the
   * coordinator once in each phase.
   * @see docs/reference/claims.md#families
   */
  readonly phases?: readonly string[] | null;
  /** The version of the running program, which shows that the fault `upgrade` took effect. */
  readonly version?: string | number | null;
};
