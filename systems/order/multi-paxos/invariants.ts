/** The global invariants of Multi-Paxos. Each catches mutants long before a client notices anything. */

import type { ClusterState, Invariant, NodeId } from '../../../src/definitions/protocol.ts';
import { isMajority } from '../../parts/quorum.ts';
import { compare, type Ballot, type Proposal, type Value } from './accepted.ts';
import type { PaxosState } from './multi-paxos.ts';

/** Returns the proposals that have reached a replica's disk since the last call. */
function newlyAccepted(replicas: ClusterState<PaxosState>): (id: NodeId) => readonly Proposal[] {
  const seen = new Map<NodeId, number>();
  return (id) => {
    const log = replicas.disk(id).logs.get('accepted');
    if (log === undefined) return [];
    const { first, records } = log;
    const from = Math.max(seen.get(id) ?? 0, first);
    seen.set(id, first + records.length);
    return records.slice(from - first) as unknown as readonly Proposal[];
  };
}

const isSame = (a: Value, b: Value): boolean => a?.session === b?.session && a?.sequence === b?.sequence;

export const oneValueABallot: Invariant<PaxosState> = {
  name: 'one-value-a-ballot',
  promise: 'different proposals have different numbers: a ballot has one value for a slot (Lamport 2001, section 2.2)',
  otherwise: 'two nodes learn different values, and an acknowledged write is lost',
  watch(replicas) {
    const known = new Map<string, Value>();
    const newOf = newlyAccepted(replicas);
    return {
      onEvent(id) {
        for (const { slot, ballot, value } of newOf(id)) {
          const name = `slot ${slot} in ballot ${ballot.join(' of ')}`;
          const other = known.get(name);
          if (other === undefined) known.set(name, value);
          else if (!isSame(other, value))
            return {
              reason: `${id} accepted a value that differs from another acceptor’s for ${name}`,
              nodes: [ballot[1]],
              slots: [slot],
              terms: [ballot[0]],
            };
        }
        return null;
      },
    };
  },
};

export const appliedIsChosen: Invariant<PaxosState> = {
  name: 'applied-is-chosen',
  promise:
    'what is applied was accepted by a majority in one ballot, on disk, and no other value ever is (Lamport 2001, P2)',
  otherwise: 'a later leader replaces an acknowledged write with another one',
  watch(replicas) {
    const newOf = newlyAccepted(replicas);
    const acceptors = new Map<string, Set<NodeId>>();
    const chosen = new Map<number, Value>();
    const applied = new Map<NodeId, number>();
    return {
      onEvent(id) {
        for (const { slot, ballot, value } of newOf(id)) {
          const name = [slot, ...ballot].join(' ');
          let having = acceptors.get(name);
          if (having === undefined) acceptors.set(name, (having = new Set()));
          having.add(id);
          if (!isMajority(replicas.nodes, having)) continue;
          const other = chosen.get(slot);
          if (other === undefined) chosen.set(slot, value);
          else if (!isSame(other, value))
            return {
              reason: `a second value is chosen for slot ${slot}, in ballot ${ballot[0]}`,
              slots: [slot],
              terms: [ballot[0]],
            };
        }
        const replica = replicas.node(id);
        if (replica === null) return null;
        const { deliveries, accepted } = replica;
        const upTo = deliveries.count;
        // After a restart, a replica applies again what is not in its snapshot.
        const before = Math.max(Math.min(applied.get(id) ?? 0, upTo), accepted.forgotten);
        applied.set(id, upTo);
        for (let slot = before + 1; slot <= upTo; slot++) {
          const value = chosen.get(slot);
          if (value === undefined || !isSame(value, accepted.get(slot)?.value ?? null)) {
            return { reason: `${id} applied a value in slot ${slot} that no majority had accepted`, slots: [slot] };
          }
        }
        return null;
      },
    };
  },
};

const promisedBy = (replicas: ClusterState<PaxosState>, id: NodeId): Ballot =>
  (replicas.disk(id).values.get('promised') ?? [0, '']) as Ballot;

export const promisesDurable: Invariant<PaxosState> = {
  name: 'promises-durable',
  promise:
    'a proposer counts only promises of its own ballot, that are on the acceptors’ disks (Lamport 2001, section 2.5)',
  otherwise: 'after a power failure a new leader does not see what was chosen, and an acknowledged write is lost',
  watch(replicas) {
    const looked = new Map<NodeId, { readonly ballot: Ballot; readonly count: number }>();
    return {
      onEvent(id) {
        const replica = replicas.node(id);
        if (replica === null || replica.role === 'follower') return null;
        const { ballot, promises } = replica;
        const before = looked.get(id);
        if (before?.ballot === ballot && before.count === promises.size) return null;
        looked.set(id, { ballot, count: promises.size });
        for (const acceptor of promises.keys()) {
          if (compare(promisedBy(replicas, acceptor), ballot) >= 0) continue;
          if (acceptor === id)
            return {
              reason: `${id} counts its own promise for round ${ballot[0]}, which is not on its disk`,
              terms: [ballot[0]],
            };
          return {
            reason: `${id} counts a promise of ${acceptor} for round ${ballot[0]} that is not on ${acceptor}'s disk`,
            nodes: [acceptor],
            terms: [ballot[0]],
          };
        }
        return null;
      },
    };
  },
};

export const promisesKept: Invariant<PaxosState> = {
  name: 'promises-kept',
  promise: 'an acceptor accepts nothing below a ballot that it has promised (Lamport 2001, section 2.2, P1a)',
  otherwise: 'a deposed leader still gets a value chosen, which replaces an acknowledged write',
  watch(replicas) {
    const newOf = newlyAccepted(replicas);
    const promised = new Map<NodeId, Ballot>();
    return {
      onEvent(id) {
        const before = promised.get(id) ?? [0, ''];
        promised.set(id, promisedBy(replicas, id));
        const broken = newOf(id).find(({ ballot }) => compare(ballot, before) < 0);
        if (broken === undefined) return null;
        return {
          reason: `${id} accepted a value of round ${broken.ballot[0]} after it had promised round ${before[0]}`,
          slots: [broken.slot],
          terms: [broken.ballot[0], before[0]],
        };
      },
    };
  },
};
