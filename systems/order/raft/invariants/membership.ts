/** The invariants of membership changes (Raft thesis, chapter 4). They check nothing before the first change. */

import type { ClusterState, NodeId, ViolationReport } from '../../../../src/definitions/protocol.ts';
import { configurationText, doQuorumsMeet, isQuorumOf, isVoterOf, type Configuration } from '../configuration.ts';
import type { RaftState } from '../inspection.ts';
import { holds, isDurable } from './durability.ts';
import { invariant, wasQuorum } from './invariant.ts';

/** The state of a server, if it is a leader and its membership has ever changed. */
function leading(servers: ClusterState<RaftState>, id: NodeId): RaftState | null {
  const server = servers.node(id);
  return server?.role === 'leader' && server.membership.hasChanged ? server : null;
}

/** Calls `look` when a leader has appended a configuration, passing the previous one. */
const onChange = (
  servers: ClusterState<RaftState>,
  look: (id: NodeId, leader: RaftState, before: Configuration) => ViolationReport | null,
) => {
  const seen = new Map<NodeId, { readonly term: number; readonly configuration: Configuration }>();
  return {
    onEvent(id: NodeId): ViolationReport | null {
      const server = servers.node(id);
      if (server?.role !== 'leader') {
        seen.delete(id);
        return null;
      }
      const { term, membership } = server;
      const before = seen.get(id);
      if (before?.term === term && before.configuration === membership.current) return null;
      seen.set(id, { term, configuration: membership.current });
      return before?.term === term ? look(id, server, before.configuration) : null;
    },
  };
};

export const quorumsMeet = invariant(
  'quorums-meet',
  'any quorum of a configuration has a server in common with any of the one before it (Raft thesis, sections 4.1 and 4.3)',
  'two majorities decide without each other, and an acknowledged write is lost',
  (servers) =>
    onChange(servers, (id, { log, membership: { current } }, before) =>
      doQuorumsMeet(before, current)
        ? null
        : {
            reason: `${id} goes from ${configurationText(before)} to ${configurationText(current)}, which can decide without each other`,
            slots: [log.lastIndex],
          },
    ),
);

export const changesInTurn = invariant(
  'changes-in-turn',
  'a leader changes the members only when the last change, and an entry of its own term, is committed (Raft thesis, section 4.1; Ongaro, raft-dev, 2015)',
  'two disjoint majorities can form, and an acknowledged write can be lost',
  (servers) =>
    onChange(servers, (id, { term, log, commitIndex, membership: { committed } }, before) => {
      if (committed !== before)
        return {
          reason: `${id} changes the members again before ${configurationText(before)} is committed`,
          slots: [log.lastIndex],
          terms: [term],
        };
      return commitIndex >= log.first && log.entry(commitIndex).term === term
        ? null
        : {
            reason: `${id} changes the members, and has committed nothing in its term ${term}`,
            slots: [log.lastIndex],
            terms: [term],
          };
    }),
);

export const votersCaughtUp = invariant(
  'voters-caught-up',
  'a new voter has on its disk all entries up to the one that made it a learner (Raft thesis, section 4.2.1)',
  'after the next failure too few servers have the log, and clients wait until it is copied',
  (servers) =>
    onChange(servers, (id, { term, log, membership: { current, committedAt: index } }, before) => {
      for (const node of current.voters) {
        if (isVoterOf(before, node)) continue;
        if (!before.learners.includes(node))
          return {
            reason: `${id} makes ${node} a voter, though it was not a learner`,
            nodes: [node],
            slots: [log.lastIndex],
          };
        const disk = servers.disk(node);
        // A later leader may have truncated the entry since the server acknowledged it.
        if (isDurable(disk, term + 1) || index <= log.first || holds(disk, index, log.entry(index).term)) continue;
        return {
          reason: `${id} makes ${node} a voter, though it does not have entry ${index} on disk`,
          nodes: [node],
          slots: [index],
        };
      }
      return null;
    }),
);

export const electedByMembers = invariant(
  'elected-by-members',
  'a leader has the votes of a quorum of its configuration, in which only voters count (Raft thesis, sections 4.1 and 4.2.1)',
  'a leader that its members have not elected acknowledges writes, which are lost later',
  (servers) => {
    const looked = new Map<NodeId, number>();
    return {
      onEvent(id) {
        const server = servers.node(id);
        if (server?.role !== 'leader' || looked.get(id) === server.term) return null;
        const { term, voters, membership } = server;
        looked.set(id, term);
        if (isQuorumOf(membership.current, voters)) return null;
        return {
          reason: `${id} leads term ${term} by the votes of ${[...voters].join(', ')}, no quorum of ${configurationText(membership.current)}`,
          nodes: [...voters],
          terms: [term],
        };
      },
    };
  },
);

export const committedByMembers = invariant(
  'committed-by-members',
  'what a leader considers committed is on the disks of a quorum, in which only voters count (Raft thesis, sections 4.1 and 4.2.1)',
  'a write is acknowledged that too few members have, and the next leader may lack it',
  (servers) => {
    const looked = new Map<NodeId, number>();
    return {
      onEvent(id) {
        const leader = leading(servers, id);
        if (leader === null || looked.get(id) === leader.commitIndex) return null;
        const { log, commitIndex: index, membership } = leader;
        looked.set(id, index);
        if (index <= log.first) return null;
        const { term } = log.entry(index);
        // An entry of an earlier term was counted by that term's leader.
        if (term !== leader.term) return null;
        const having = servers.nodes.filter((node) => holds(servers.disk(node), index, term));
        if (wasQuorum(leader, new Set(having))) return null;
        return {
          reason: `${id} considers entry ${index} committed, which is on disk only at ${having.join(', ')}, no quorum of ${configurationText(membership.current)}`,
          nodes: having,
          slots: [index],
        };
      },
    };
  },
);

export const removedStepsDown = invariant(
  'removed-steps-down',
  'a removed leader steps down once its removal is committed (Raft thesis, section 4.2.2)',
  'clients keep using a leader that is no longer a member, and their requests never commit',
  (servers) => ({
    onEvent(id) {
      const { current, committed, committedAt = 0 } = leading(servers, id)?.membership ?? {};
      if (current === undefined || current !== committed || isVoterOf(current, id)) return null;
      return {
        reason: `${id} is still leader, though ${configurationText(current)} is committed`,
        slots: [committedAt],
      };
    },
  }),
);
