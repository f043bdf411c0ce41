/** The global safety invariants of Paxos. */

import type { Invariant, Json, NodeId } from '../../../src/definitions/protocol.ts';
import type { Acceptor, Ballot, PaxosState } from './paxos.ts';

/** No two nodes learn different values for a key, and no node learns a second one (Paxos Made Simple, section 1). */
const oneValue: Invariant<PaxosState> = {
  name: 'one-value',
  promise: 'only a single value is chosen for a key (Lamport, Paxos Made Simple, section 1)',
  otherwise: 'two clients receive different values for the same key',
  watch(nodes) {
    const chosen = new Map<string, Json>();
    return {
      onEvent(id) {
        const state = nodes.node(id);
        const value = state?.chosen.get(state.latest);
        if (state === null || value === undefined) return null;
        const known = chosen.get(state.latest);
        if (known === undefined) chosen.set(state.latest, value);
        if (known === undefined || JSON.stringify(known) === JSON.stringify(value)) return null;
        return {
          reason: `${id} learned ${JSON.stringify(value)} for ${state.latest}, and ${JSON.stringify(known)} was chosen before`,
          keys: [state.latest],
          values: [value, known],
        };
      },
    };
  },
};

/** Once a value is chosen, no other is accepted, so a quorum has it on disk by the time any node learns it. */
const chosenDurable: Invariant<PaxosState> = {
  name: 'chosen-durable',
  promise:
    'what a node learns is on the disks of a quorum of acceptors (Lamport, Paxos Made Simple, sections 2.2 and 2.4)',
  otherwise: 'after a power failure the nodes can choose a value other than the one returned to a client',
  watch(nodes) {
    const looked = new Map<string, string>();
    return {
      onEvent(id) {
        const state = nodes.node(id);
        if (state === null || looked.get(id) === state.latest) return null;
        looked.set(id, state.latest);
        const value = JSON.stringify(state.chosen.get(state.latest));
        const having = nodes.nodes.filter((node) => {
          const acceptor = nodes.disk(node).values.get(state.latest) as unknown as Acceptor | undefined;
          return acceptor !== undefined && JSON.stringify(acceptor.value) === value;
        });
        if (having.length >= state.quorum || state.latest === '') return null;
        const where = having.length === 0 ? 'no node' : `only ${having.join(', ')}`;
        return {
          reason: `${id} learned ${value} for ${state.latest}, which ${where} has accepted on disk`,
          nodes: having,
          keys: [state.latest],
          values: [state.chosen.get(state.latest) ?? null],
        };
      },
    };
  },
};

/** The value proposed in a ballot, and the acceptors that have had it on disk. */
interface Proposed {
  readonly ballot: Ballot;
  readonly value: string;
  readonly by: Set<NodeId>;
}

/** Catches a wrong proposal long before any node learns two values. In the fast ballot, proposals may differ. */
const proposalsAgree: Invariant<PaxosState> = {
  name: 'proposals-agree',
  promise:
    'each ballot but the fast ballot 0 has one value, and once a value is chosen all higher ballots have that value (Lamport, Paxos Made Simple, section 2.2, P2b)',
  otherwise: 'a value that was returned to a client as chosen is replaced by another',
  watch(nodes) {
    const { length } = nodes.nodes;
    const proposed = new Map<string, Proposed[]>();
    /** For each node, the proposals that it has accepted but may not have on disk yet. */
    const accepted = new Map<NodeId, Map<string, Proposed>>(nodes.nodes.map((id) => [id, new Map()]));

    /** Records what a node accepted last. Returns the keys whose state changed. */
    const newsOf = (id: NodeId, { acceptors, touched }: PaxosState): ReadonlySet<string> => {
      const news = new Set<string>();
      const waiting = accepted.get(id) ?? new Map<string, Proposed>();
      const { accepted: ballot, value: what } = acceptors.get(touched) ?? { accepted: -1, value: null };
      const all = proposed.get(touched) ?? [];
      const value = JSON.stringify(what);
      let one = all.find((other) => other.ballot === ballot && other.value === value);
      if (ballot >= 0 && one === undefined) {
        all.push((one = { ballot, value, by: new Set() }));
        proposed.set(touched, all);
        news.add(touched);
      }
      if (one?.by.has(id) === false) waiting.set(touched, one);
      for (const [key, { by, ...proposal }] of waiting) {
        const stored = nodes.disk(id).values.get(key) as unknown as Acceptor | undefined;
        if (stored?.accepted !== proposal.ballot || JSON.stringify(stored.value) !== proposal.value) continue;
        by.add(id);
        waiting.delete(key);
        news.add(key);
      }
      return news;
    };

    return {
      onEvent(id) {
        const state = nodes.node(id);
        if (state === null) return null;
        const fastQuorum = Math.floor((length + state.quorum - 1) / 2) + 1;
        for (const key of newsOf(id, state)) {
          const all = proposed.get(key) ?? [];
          for (const { ballot, value, by } of all) {
            const isChosen = by.size >= (ballot === 0 ? fastQuorum : state.quorum);
            const other = all.find(
              (one) => one.value !== value && (one.ballot === ballot ? ballot > 0 : isChosen && one.ballot > ballot),
            );
            if (other === undefined) continue;
            const why = other.ballot === ballot ? `as ${value} is` : `though ${value} was chosen in ballot ${ballot}`;
            return {
              reason: `${other.value} is proposed for ${key} in ballot ${other.ballot}, ${why}`,
              keys: [key],
              values: [other.value, value].map((text) => JSON.parse(text) as Json),
              terms: [other.ballot, ballot],
            };
          }
        }
        return null;
      },
    };
  },
};

/** A proposer promises its own ballots to itself, and that promise on its disk is its record of them. */
const ballotsOnce: Invariant<PaxosState> = {
  name: 'ballots-once',
  promise:
    'a proposer never reuses a ballot, even after a restart: it persists the ballot before any other node sees it (Lamport, Paxos Made Simple, section 2.5)',
  otherwise: 'after a power failure two values are proposed in one ballot, and two clients receive different ones',
  watch(nodes) {
    const inOrder = nodes.nodes.toSorted();
    const looked = new Map<NodeId, PaxosState['begun']>();
    /** By proposer and key: the last ballot that it began and has on its disk, across restarts. */
    const kept = new Map<string, Ballot>();
    /**
     * For each proposer, the ballots not yet on its disk. If it crashes before they are, no other node has seen them.
     */
    const waiting = new Map<NodeId, Map<string, Ballot>>(nodes.nodes.map((id) => [id, new Map()]));
    const onDisk = (id: NodeId, key: string): Ballot =>
      (nodes.disk(id).values.get(key) as unknown as Acceptor | undefined)?.promised ?? -1;
    return {
      onEvent(id) {
        const state = nodes.node(id);
        if (state === null) return null;
        const { acceptors, touched, begun } = state;
        const own = waiting.get(id) ?? new Map<string, Ballot>();
        if (begun !== null && begun !== looked.get(id)) {
          looked.set(id, begun);
          const { key, ballot } = begun;
          if (ballot <= (kept.get(`${id} ${key}`) ?? -1))
            return { reason: `${id} begins ballot ${ballot} for ${key} a second time`, keys: [key], terms: [ballot] };
          own.set(key, ballot);
        }
        for (const [key, ballot] of own) {
          if (onDisk(id, key) < ballot) continue;
          kept.set(`${id} ${key}`, ballot);
          own.delete(key);
        }
        const promised = acceptors.get(touched)?.promised ?? -1;
        const proposer = inOrder[promised % inOrder.length] ?? id;
        if (promised <= 0 || proposer === id || onDisk(proposer, touched) >= promised) return null;
        return {
          reason: `${id} has promised ballot ${promised} for ${touched}, which is not on the disk of ${proposer}, its proposer`,
          nodes: [proposer],
          keys: [touched],
          terms: [promised],
        };
      },
    };
  },
};

export const invariants: readonly Invariant<PaxosState>[] = [proposalsAgree, oneValue, chosenDurable, ballotsOnce];
