/** Builds initial disks for Raft nodes, so that a scenario can start from a given state. */

import type { DiskImage, Json, NodeId } from '../../definitions/protocol.ts';
import type { Entry, HardState } from '../../../systems/order/raft/messages.ts';
import { UsageError } from '../../core/errors.ts';

/** The options of `raftDisk`: what a node of Raft has stored besides its log. */
export interface RaftDisk {
  /** The server's current term; by default that of its last entry. */
  readonly term?: number;
  /** The node that it voted for in that term. */
  readonly votedFor?: NodeId;
}

/**
 * The disk of a server whose log has entries of these terms: `'1 1 1 4'`. Entries of the same index and term are the same
 * on all disks, as the Log Matching Property has it: each writes a key of its own.
 */
export function raftDisk(log: string, { term, votedFor }: RaftDisk = {}): DiskImage {
  const terms = log.split(/\s+/).filter(Boolean).map(Number);
  if (terms.some((itsTerm, i) => !Number.isSafeInteger(itsTerm) || itsTerm < Math.max(1, terms[i - 1] ?? 1))) {
    throw new UsageError(`a log is a list of terms that never decrease, such as '1 1 2', not ${JSON.stringify(log)}`);
  }
  const last = terms.at(-1) ?? 0;
  if (term !== undefined && term < last)
    throw new UsageError(`term ${term} is lower than the term of the last log entry, ${last}`);
  const hardState: HardState = { term: term ?? last, votedFor: votedFor ?? null };
  const entries = terms.map((itsTerm, i): Entry => {
    return {
      term: itsTerm,
      command: { session: i + 1, sequence: 0, f: 'write', key: `entry ${i + 1}`, value: `of term ${itsTerm}` },
    };
  });
  return {
    values: new Map<string, Json>([['hard-state', hardState]]),
    logs: new Map([['log', { first: 0, records: [{ term: 0, command: null }, ...entries] }]]),
  };
}
