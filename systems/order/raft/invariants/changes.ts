/** Detects events that change nothing most invariants look at (heartbeats, above all), so that those can be skipped. */

import type { ClusterState, Json, NodeId } from '../../../../src/definitions/protocol.ts';
import type { RaftState, Role } from '../inspection.ts';
import type { Entry, Snapshot } from '../messages.ts';

interface Seen {
  up: boolean;
  term: number;
  role: Role;
  commitIndex: number;
  first: number;
  lastIndex: number;
  last: Entry | null;
  snapshot: Snapshot | null;
  voters: number;
  hardState: Json | undefined;
}

/** The kinds of change, as bits. A server that starts or stops has changed in all of them. */
export const role = 1;
export const log = 2;
export const commitment = 4;
const everything = role | log | commitment;

/**
 * Returns what has changed at a server since the last call for it: its term, role or votes; its log; its commit index
 * or snapshot. Timestamps and queues are not compared. A log changes only at its end, so comparing its last entry is
 * enough.
 */
export function stateChanges(servers: ClusterState<RaftState>): (id: NodeId) => number {
  const known = new Map<NodeId, Seen>();
  return (id) => {
    const server = servers.node(id);
    const hardState = servers.disk(id).values.get('hard-state');
    let seen = known.get(id);
    if (seen === undefined) {
      seen = {
        up: false,
        term: -1,
        role: 'follower',
        commitIndex: 0,
        first: 0,
        lastIndex: 0,
        last: null,
        snapshot: null,
        voters: 0,
        hardState: undefined,
      };
      known.set(id, seen);
    }
    if (server === null) {
      const same = !seen.up && seen.hardState === hardState;
      seen.up = false;
      seen.hardState = hardState;
      return same ? 0 : everything;
    }
    const { term, role: itsRole, commitIndex, snapshot } = server;
    const { first, lastIndex } = server.log;
    const last = server.log.entry(lastIndex);
    const voters = server.voters.size;
    const isOther = !seen.up || seen.term !== term || seen.role !== itsRole || seen.first !== first;
    let changed = isOther ? everything : 0;
    if (seen.voters !== voters || seen.hardState !== hardState) changed |= role;
    if (seen.lastIndex !== lastIndex || seen.last !== last) changed |= log;
    if (seen.commitIndex !== commitIndex || seen.snapshot !== snapshot) changed |= commitment;
    if (changed === 0) return 0;
    seen.up = true;
    seen.term = term;
    seen.role = itsRole;
    seen.commitIndex = commitIndex;
    seen.first = first;
    seen.lastIndex = lastIndex;
    seen.last = last;
    seen.snapshot = snapshot;
    seen.voters = voters;
    seen.hardState = hardState;
    return changed;
  };
}
