/**
 * Three-phase commit with quorums: a transaction commits only after a majority of its sites has entered `pre-commit`, so
 * any connected majority can terminate it without the coordinator.
 *
 * Guarantees: strict serializability. A site in doubt keeps its locks only while it reaches no majority of the
 * transaction's sites. Keys are not replicated, so a new transaction needs all of its sites.
 *
 * Assumptions: nodes crash and restart with their disks, and the network loses, duplicates, delays and reorders
 * messages. Safety does not depend on clocks.
 *
 * Follows Skeen, "A Quorum-Based Commit Protocol" (1982), with the two counters of Keidar and Dolev, "Increasing the
 * Resilience of Atomic Commit, at No Additional Cost" (1995), without which a majority can block after repeated failures.
 * Each node has its own election numbers, so one exchange both elects a coordinator and collects the states.
 */

import type { NodeId } from '../../../src/definitions/protocol.ts';
import { AtomicCommit, type CommitMessage, type Coordinated } from '../atomic-commit.ts';
import { isMajority, type SomeNodes } from '../../parts/quorum.ts';

export type Site = {
  readonly phase: 'wait' | 'pre-commit' | 'pre-abort';
  /** The last election that the site has taken part in. */
  readonly elected: number;
  /** The election in which it entered its phase; 0 for `wait`. */
  readonly attempt: number;
};

type Own = { readonly transaction: string; readonly election: number } & (
  | { readonly type: 'elect' | 'pre-commit' | 'pre-abort' | 'acknowledge' }
  | { readonly type: 'state'; readonly site: Site }
);
export type ThreePhaseMessage = Own | CommitMessage;

/** This node's attempt to decide a transaction. */
export interface Round {
  readonly election: number;
  readonly sites: readonly NodeId[];
  readonly states: Map<NodeId, Site>;
  /** Null while the states are collected. */
  commits: boolean | null;
  readonly acknowledged: Set<NodeId>;
  /** When it began to wait for the states, or for the acknowledgements. */
  since: number;
}

/** The election of the transaction's own coordinator. */
const first = 1;
const waiting: Site = { phase: 'wait', elected: first, attempt: 0 };
/** With fewer sites, a majority would need all of them. */
const sitesMin = 3;

export class ThreePhaseCommit extends AtomicCommit<Own, Site> {
  protected readonly rounds = new Map<string, Round>();

  protected sitesOf(homes: readonly NodeId[]): readonly NodeId[] {
    const needed = new Set([this.env.self, ...homes]);
    return [...new Set([...needed, ...this.nodes])].slice(0, Math.max(needed.size, sitesMin));
  }

  // The first coordinator.

  protected override onAllYes(transaction: string, sites: readonly NodeId[]): void {
    if (this.#siteOf(transaction).elected === first)
      this.#propose(transaction, this.#begin(transaction, first, sites), true);
  }

  /** Without all votes, no site can be in `pre-commit`. With them, the sites terminate the transaction. */
  protected onLate(transaction: string, { sites, votes }: Coordinated): void {
    if (votes.size < sites.length) this.decide(transaction, false, sites, 'since a vote is late');
  }

  // Termination.

  protected terminate(transaction: string, sites: readonly NodeId[]): void {
    const site = this.#siteOf(transaction);
    const election = this.ballotAfter(site.elected);
    this.keep(transaction, { ...site, elected: election });
    this.#begin(transaction, election, sites);
    this.send(sites, { type: 'elect', transaction, election });
  }

  #begin(transaction: string, election: number, sites: readonly NodeId[]): Round {
    const since = this.env.monotonicNow();
    const round = { election, sites, states: new Map(), commits: null, acknowledged: new Set<NodeId>(), since };
    this.rounds.set(transaction, round);
    return round;
  }

  protected advance(transaction: string, round: Round): void {
    const { commits, states, acknowledged, sites } = round;
    if (commits === null) {
      if (this.isQuorum(round, states)) this.#propose(transaction, round, this.isCommittable([...states.values()]));
    } else if (this.isQuorum(round, acknowledged)) {
      const why = `since ${acknowledged.size} of its ${sites.length} sites (${[...acknowledged].join(', ')}) ${acknowledged.size === 1 ? 'is' : 'are'} in pre-${commits ? 'commit' : 'abort'}`;
      this.decide(transaction, commits, sites, why);
    }
  }

  protected isQuorum({ sites }: Round, nodes: SomeNodes): boolean {
    return isMajority(sites, nodes);
  }

  /** Whether the latest attempt that these sites know was one to commit. Only that attempt may have succeeded. */
  protected isCommittable(states: readonly Site[]): boolean {
    const latest = Math.max(...states.map(({ attempt }) => attempt));
    return states.every(({ attempt, phase }) => attempt < latest || phase === 'pre-commit');
  }

  #propose(transaction: string, round: Round, commits: boolean): void {
    const { election, states, sites } = round;
    const type = commits ? 'pre-commit' : 'pre-abort';
    const reasons = () => Array.from(states, ([node, { phase }]) => `${node} is in ${phase}`).join(', ');
    this.explain(transaction, () => `sends ${type}, since ${election === first ? 'all have voted yes' : reasons()}`);
    Object.assign(round, { commits, since: this.env.monotonicNow() });
    this.send(sites, { type, transaction, election });
  }

  // Sites.

  #siteOf(transaction: string): Site {
    return this.states.get(transaction) ?? waiting;
  }

  /** A site follows only the coordinator of its last election, or a later one. */
  protected follows({ elected }: Site, election: number): boolean {
    return election >= elected;
  }

  protected receive(from: NodeId, message: Own): void {
    const { transaction, election } = message;
    if (message.type === 'state' || message.type === 'acknowledge') {
      const round = this.rounds.get(transaction);
      if (round?.election !== election) return;
      if (message.type === 'state') round.states.set(from, message.site);
      else round.acknowledged.add(from);
      this.advance(transaction, round);
      return;
    }
    if (!this.inDoubt.has(transaction)) {
      this.decide(transaction, false, [from], 'since it has not voted');
      return;
    }
    const before = this.#siteOf(transaction);
    if (!this.follows(before, election)) return;
    this.postpone(transaction);
    if (message.type === 'elect') {
      const site = { ...before, elected: election };
      this.keep(transaction, site);
      this.send([from], { type: 'state', transaction, election, site });
    } else {
      this.keep(transaction, { phase: message.type, elected: election, attempt: election });
      this.send([from], { type: 'acknowledge', transaction, election });
    }
  }

  protected forget(transaction: string): void {
    this.rounds.delete(transaction);
  }
}
