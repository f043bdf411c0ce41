/**
 * Durability invariants: what must be on disk before a server sends it, and must stay there (figure 2, persistent
 * state).
 */

import type { DiskImage, NodeId, Request } from '../../../../src/definitions/protocol.ts';
import type { Command } from '../../../machines/machine.ts';
import type { Entry, HardState, Snapshot } from '../messages.ts';
import { invariant, wasQuorum } from './invariant.ts';

const isUpdate = ({ f }: Request): boolean => f === 'write' || f === 'cas' || f === 'append';

/** Whether this logged command is the request. A request without a session was given an id by the server. */
const isOf = (command: Command | null, { f, key, value, session, sequence }: Request): boolean =>
  command?.f === f &&
  command.key === key &&
  command.value === value &&
  (session === undefined || (command.session === session && command.sequence === sequence));

/** Whether the disk holds the entry: in its log, or covered by its snapshot. */
export function holds(disk: DiskImage, index: number, term: number): boolean {
  const snapshot = (disk.values.get('snapshot') ?? null) as Snapshot | null;
  if (snapshot !== null && snapshot.lastIndex >= index) return true;
  const log = disk.logs.get('log');
  const record = log?.records[index - log.first] as Entry | undefined;
  return record?.term === term;
}

/** An acknowledged write is durable on a majority, so it survives the loss of the other servers (sections 5.1, 5.3). */
export const acknowledgedDurable = invariant(
  'acknowledged-durable',
  'no acknowledged write is missing from the disks of a majority (Raft, sections 5.1 and 5.3)',
  'a power failure loses an acknowledged write',
  (servers) => ({
    onReply(id, request, response) {
      const server = servers.node(id);
      if (server === null || response.type !== 'ok' || !isUpdate(request)) return null;
      const { log, commitIndex } = server;
      let index = commitIndex;
      while (index > log.first && !isOf(log.entry(index).command, request)) index--;
      // A duplicate's entry may be compacted; it was checked when it was first acknowledged.
      if (index <= log.first) return null;
      const { term } = log.entry(index);
      const having = servers.nodes.filter((node) => holds(servers.disk(node), index, term));
      if (wasQuorum(server, new Set(having))) return null;
      const where = having.length === 0 ? 'nowhere' : `only at ${having.join(', ')}`;
      return {
        reason: `${id} acknowledged entry ${index} of term ${term}, which is on disk ${where}`,
        slots: [index],
        terms: [term],
      };
    },
  }),
);

/** A durable term never decreases, even across crashes (figure 2). */
export const termsAdvance = invariant(
  'terms-advance',
  'no server goes back to a term before one that it had made durable (Raft, figure 2)',
  'a server returns to a finished term, and an acknowledged write can be replaced',
  (servers) => {
    const known = new Map<NodeId, number>();
    return {
      onEvent(id) {
        const server = servers.node(id);
        if (server === null) return null;
        const { term } = server;
        const before = known.get(id) ?? 0;
        if (before === term) return null;
        known.set(id, term);
        // A term that was not yet durable at the crash may be forgotten.
        return term < before && isDurable(servers.disk(id), before)
          ? { reason: `${id} went back from term ${before} to term ${term}`, terms: [before, term] }
          : null;
      },
    };
  },
);

/** Term and vote as the disk holds them; undefined before the first were written. */
const hardStateOn = (disk: DiskImage): HardState | undefined => disk.values.get('hard-state') as HardState | undefined;

export const isDurable = (disk: DiskImage, term: number): boolean => (hardStateOn(disk)?.term ?? 0) >= term;

/** A server votes for at most one candidate in a term, first come, first served, and remembers it (section 5.2, figure 2). */
export const votesKept = invariant(
  'votes-kept',
  'a vote that is on disk stays there for its term (Raft, figure 2 and section 5.2)',
  'a server votes twice in a term: there are two leaders, and what one of them acknowledges is lost',
  (servers) => {
    const known = new Map<NodeId, HardState>();
    return {
      onEvent(id) {
        const stored = hardStateOn(servers.disk(id));
        const before = known.get(id);
        if (stored === undefined || stored === before) return null;
        known.set(id, stored);
        if (before?.term !== stored.term || before.votedFor === null || before.votedFor === stored.votedFor)
          return null;
        return {
          reason: `${id} has voted for ${before.votedFor} in term ${stored.term}, and now its disk says ${stored.votedFor ?? 'no vote'}`,
          nodes: [before.votedFor],
          terms: [stored.term],
        };
      },
    };
  },
);

/** A vote counts only once it is durable, so that the voter finds it after any crash (figure 2). */
export const votesDurable = invariant(
  'votes-durable',
  'no vote is counted that was not on the disk of the server that gave it (Raft, figure 2)',
  'after a power failure a server votes again in the same term: there are two leaders, and what one of them acknowledges is lost',
  (servers) => {
    const onDisk = new Map<NodeId, { stored: HardState | undefined; readonly votes: Map<number, NodeId | null> }>();
    const looked = new Map<NodeId, { readonly term: number; readonly count: number }>();
    const takeDown = (id: NodeId): void => {
      const stored = hardStateOn(servers.disk(id));
      let known = onDisk.get(id);
      if (known === undefined) onDisk.set(id, (known = { stored: undefined, votes: new Map() }));
      if (stored === undefined || stored === known.stored) return;
      known.stored = stored;
      known.votes.set(stored.term, stored.votedFor);
    };
    return {
      onEvent(id) {
        takeDown(id);
        const server = servers.node(id);
        if (server === null || (server.role !== 'candidate' && server.role !== 'leader')) return null;
        const { term, voters } = server;
        const before = looked.get(id);
        if (before?.term === term && before.count === voters.size) return null;
        looked.set(id, { term, count: voters.size });
        for (const voter of voters) {
          if (onDisk.get(voter)?.votes.get(term) === id) continue;
          if (voter === id)
            return { reason: `${id} counts its own vote in term ${term}, which was never on its disk`, terms: [term] };
          return {
            reason: `${id} counts the vote of ${voter} in term ${term}, which was never on ${voter}'s disk`,
            nodes: [voter],
            terms: [term],
          };
        }
        return null;
      },
    };
  },
);

/** An entry that a leader counts as stored on a follower is on that follower's disk (figure 2, matchIndex). */
export const countedDurable = invariant(
  'counted-durable',
  'a leader counts an entry as stored only if it is on the follower’s disk (Raft, section 5.3)',
  'a write is acknowledged while it is on too few disks, and a power failure can lose it',
  (servers) => {
    const looked = new Map<NodeId, Map<NodeId, number>>();
    return {
      onEvent(id) {
        const server = servers.node(id);
        if (server?.role !== 'leader') return null;
        const { term, log, followers } = server;
        let known = looked.get(id);
        if (known === undefined) looked.set(id, (known = new Map<NodeId, number>()));
        for (const [peer, { matchIndex }] of followers) {
          if (matchIndex === known.get(peer)) continue;
          known.set(peer, matchIndex);
          if (matchIndex <= log.first) continue;
          const disk = servers.disk(peer);
          // A later leader may have truncated the entry since the follower acknowledged it.
          if (isDurable(disk, term + 1) || holds(disk, matchIndex, log.entry(matchIndex).term)) continue;
          return {
            reason: `${id} counts entry ${matchIndex} as stored by ${peer}, which does not have it on disk`,
            nodes: [peer],
            slots: [matchIndex],
          };
        }
        return null;
      },
    };
  },
);

/** A server may report an entry as durable only if it is: the leader counts on that (figure 2, matchIndex; section 5.3). */
export const knownDurable = invariant(
  'known-durable',
  'a server considers an entry durable only if it is on its disk (Raft, figure 2 and section 5.3)',
  'a write is acknowledged while it is on too few disks, and a power failure can lose it',
  (servers) => {
    const looked = new Map<NodeId, Entry>();
    return {
      onEvent(id) {
        const log = servers.node(id)?.log;
        if (log === undefined || log.durableIndex <= log.first) return null;
        const index = log.durableIndex;
        if (index > log.lastIndex)
          return {
            reason: `${id} considers entry ${index} durable, but its log ends at ${log.lastIndex}`,
            slots: [index],
          };
        const entry = log.entry(index);
        if (looked.get(id) === entry) return null;
        looked.set(id, entry);
        return holds(servers.disk(id), index, entry.term)
          ? null
          : {
              reason: `${id} considers entry ${index} of term ${entry.term} durable, but it is not on its disk`,
              slots: [index],
              terms: [entry.term],
            };
      },
    };
  },
);
