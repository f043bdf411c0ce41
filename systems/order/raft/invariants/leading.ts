/** Invariants on a leader's reads and leases, and bounds on its pipeline and on each server's log. */

import type { NodeId } from '../../../../src/definitions/protocol.ts';
import { invariant, wasQuorum } from './invariant.ts';
import { raftDefaults } from '../settings.ts';

/** The messages in flight to a follower are bounded, so that a slow one is not flooded (thesis 10.2.1). */
export const boundedPipeline = invariant(
  'bounded-pipeline',
  'a leader has few messages with entries in flight to each follower (Raft thesis, section 10.2.1)',
  'a slow follower makes its leader buffer more and more, until no client is served',
  (servers) => ({
    onEvent(id) {
      for (const [peer, { inflight }] of servers.node(id)?.followers ?? []) {
        if (inflight > raftDefaults.maxInflight)
          return { reason: `${id} has ${inflight} messages with entries in flight to ${peer}`, nodes: [peer] };
      }
      return null;
    },
  }),
);

export const boundedLog = invariant(
  'bounded-log',
  'entries that a snapshot covers leave the log, but for a few (Raft paper, section 7)',
  'the log grows until the disk is full, and no client is served',
  (servers) => ({
    onEvent(id) {
      const { commitIndex, log, logMax } = servers.node(id) ?? {};
      if (commitIndex === undefined || log === undefined || logMax === undefined) return null;
      const length = commitIndex - log.first;
      return length > logMax
        ? { reason: `${id} keeps ${length} committed entries, and its settings allow ${logMax}`, topics: ['snapshot'] }
        : null;
    },
  }),
);

/**
 * A leader that serves reads was still leader when they arrived (thesis 6.4, step 3): a majority must have received a
 * message that it sent afterwards, in the same term.
 */
export const readsConfirmed = invariant(
  'reads-confirmed',
  'reads wait until a majority has confirmed the leadership (Raft thesis, section 6.4)',
  'a client reads an old value, though a newer one was acknowledged',
  (servers) => {
    /**
     * For each server, the latest leader timestamp that it received in each term, since it may have moved to another
     * term by the time its response arrives. The current term's is kept apart, because it changes with nearly every
     * message.
     */
    const received = new Map<NodeId, { term: number; leaderTime: number; readonly before: Map<number, number> }>();
    const looked = new Map<NodeId, number>();
    const timeOf = (id: NodeId, term: number): number => {
      const times = received.get(id);
      if (times === undefined) return 0;
      return times.term === term ? times.leaderTime : (times.before.get(term) ?? 0);
    };
    return {
      onEvent(id) {
        const server = servers.node(id);
        if (server === null) return null;
        const { term } = server;
        if (server.role !== 'leader') {
          const { leaderTime } = server;
          let times = received.get(id);
          if (times === undefined) received.set(id, (times = { term, leaderTime, before: new Map() }));
          if (times.term !== term) {
            times.before.set(times.term, times.leaderTime);
            times.leaderTime = times.before.get(term) ?? 0;
            times.term = term;
          }
          if (times.leaderTime < leaderTime) times.leaderTime = leaderTime;
          return null;
        }
        const { readTime } = server;
        if (readTime === (looked.get(id) ?? 0)) return null;
        looked.set(id, readTime);
        const having = servers.nodes.filter((other) => other === id || timeOf(other, term) >= readTime);
        if (wasQuorum(server, new Set(having))) return null;
        return {
          reason: `${id}, leader of term ${term}, serves reads though only ${having.join(', ')} confirmed its leadership after they arrived, which is no majority`,
          nodes: having,
          terms: [term],
        };
      },
    };
  },
);

/** A leaseholder serves reads locally, and would miss what a later leader has committed (thesis 6.4.1). */
export const leaseAlone = invariant(
  'lease-alone',
  'while a leader has a lease, no server leads a later term (Raft thesis, section 6.4.1)',
  'a deposed leader keeps serving stale reads',
  (servers) => {
    /** In which term each server was last seen to lead. */
    const led = new Map<NodeId, number>();
    return {
      onEvent(id) {
        const server = servers.node(id);
        if (server?.role !== 'leader') return null;
        const { term, hasLease } = server;
        // Only a new leader, or one with a lease, can break it.
        if (!hasLease && led.get(id) === term) return null;
        led.set(id, term);
        for (const other of servers.nodes) {
          const rival = other === id ? null : servers.node(other);
          if (rival?.role !== 'leader') continue;
          const [old, next] = rival.term < term ? [other, id] : [id, other];
          if (rival.term < term ? rival.hasLease : hasLease)
            return {
              reason: `${old} has a lease, and ${next} leads a later term`,
              nodes: [old, next],
              terms: [term, rival.term],
              topics: ['lease'],
            };
        }
        return null;
      },
    };
  },
);
