/**
 * Single-decree Paxos: the nodes choose one value for each key, permanently.
 *
 * Guarantees, under any network, clock and crash faults: at most one value is chosen for a key, a client proposed it,
 * and every `ok` response carries that value. Progress needs a connected phase-1 quorum, and luck or time: duelling
 * proposers back off exponentially (no protocol can guarantee more: Fischer, Lynch, Paterson 1985).
 *
 * Assumptions: nodes crash and restart with what they synced. Messages may be lost, delayed, duplicated and reordered,
 * but not forged.
 *
 * Follows the phases of Lamport, "Paxos Made Simple" (2001), section 2. Ballot 0, in which acceptors accept the first
 * value they receive, is from "Fast Paxos" (2006) (setting `fast`). Small phase-2 and large phase-1 quorums are from
 * Howard, Malkhi, Spiegelman, "Flexible Paxos" (2016) (setting `fewerAcceptors`).
 *
 * Every node is proposer, acceptor and learner.
 */

import type {
  CreateProtocol,
  DiskImage,
  Env,
  Json,
  NodeId,
  Protocol,
  Request,
  RequestId,
  SyncTicket,
} from '../../../src/definitions/protocol.ts';
import { Durable } from '../../parts/durable.ts';
import { settingsFrom } from '../../parts/settings.ts';
import { byNode } from '../../parts/explain.ts';

/**
 * Ballots are numbered `round × nodes + node`, so that no two proposers share one. Ballot 0 is the fast ballot, open to
 * all.
 */
export type Ballot = number;

/** What an acceptor has promised and accepted for a key. Ballot -1 means nothing yet. */
export interface Acceptor {
  readonly promised: Ballot;
  readonly accepted: Ballot;
  readonly value: Json;
}

export type PaxosMessage =
  | { readonly type: 'prepare'; readonly key: string; readonly ballot: Ballot }
  | {
      readonly type: 'promise';
      readonly key: string;
      readonly ballot: Ballot;
      readonly accepted: Ballot;
      readonly value: Json;
    }
  | { readonly type: 'accept'; readonly key: string; readonly ballot: Ballot; readonly value: Json }
  | { readonly type: 'accepted'; readonly key: string; readonly ballot: Ballot; readonly value: Json }
  | { readonly type: 'preempted'; readonly key: string; readonly promised: Ballot }
  | { readonly type: 'chosen'; readonly key: string; readonly value: Json };

export interface PaxosSettings {
  /** Begin with a ballot in which clients' values go to the acceptors at once (Fast Paxos). */
  readonly fast: boolean;
  /**
   * Shrinks the phase-2 quorum below a majority by this many nodes, and grows the phase-1 quorum to match (Flexible
   * Paxos).
   */
  readonly fewerAcceptors: number;
  /** The timeout before a proposer retries with a higher ballot. It grows with each failed attempt and has jitter. */
  readonly retryMs: number;
}

export const paxosDefaults: PaxosSettings = { fast: false, fewerAcceptors: 0, retryMs: 50 };

type Promised = Pick<Acceptor, 'accepted' | 'value'>;

/** A proposal in progress at this node. */
interface Proposal {
  readonly own: Json;
  ballot: Ballot;
  /** The highest ballot that this proposer has used or seen in a response. */
  highest: Ballot;
  attempts: number;
  /** Null before phase 2. */
  value: Json;
  readonly promises: Map<NodeId, Promised>;
  /** What acceptors have accepted in this ballot: one value, unless the ballot is fast. */
  readonly votes: Map<NodeId, Json>;
  /** Requests that wait for the decision. */
  readonly waiting: RequestId[];
}

const nothing: Acceptor = { promised: -1, accepted: -1, value: null };
/** The retry timeout doubles at most this many times. */
const maxDoublings = 4;

const describePromise = ({ accepted, value }: Promised): string =>
  accepted < 0 ? 'no vote' : `voted ${JSON.stringify(value)} in ballot ${accepted}`;

export class Paxos implements Protocol<PaxosMessage> {
  protected readonly env: Env<PaxosMessage>;
  protected readonly settings: PaxosSettings;
  protected readonly disk: Durable;
  protected readonly nodes: readonly NodeId[];
  readonly #acceptors = new Map<string, Acceptor>();
  readonly #proposals = new Map<string, Proposal>();
  /** Values that are known to be chosen. */
  readonly #chosen = new Map<string, Json>();

  constructor(env: Env<PaxosMessage>, settings: PaxosSettings) {
    this.env = env;
    this.settings = settings;
    this.disk = new Durable(env.disk);
    this.nodes = [env.self, ...env.peers].sort();
  }

  start({ values }: DiskImage): void {
    for (const [key, acceptor] of values) this.#acceptors.set(key, acceptor as unknown as Acceptor);
  }

  onRequest(id: RequestId, { f, key = '', value = null }: Request): void {
    if (f !== 'propose' || value === null) {
      const error = f === 'propose' ? 'propose needs a value' : `unknown operation "${f}" (known: propose)`;
      this.env.reply(id, { type: 'fail', error });
      return;
    }
    const chosen = this.#chosen.get(key);
    if (chosen !== undefined) {
      this.env.reply(id, { type: 'ok', value: chosen });
      return;
    }
    const proposal = this.#proposals.get(key);
    if (proposal !== undefined) proposal.waiting.push(id);
    else this.#propose(key, value, id);
  }

  #propose(key: string, own: Json, id: RequestId): void {
    const proposal: Proposal = {
      own,
      ballot: 0,
      highest: 0,
      attempts: 0,
      value: null,
      promises: new Map(),
      votes: new Map(),
      waiting: [id],
    };
    this.#proposals.set(key, proposal);
    if (this.settings.fast) this.#requestAccepts(key, proposal, own);
    else this.#prepare(key, proposal);
    this.#retryLater(key, proposal);
  }

  onTimer(key: string): void {
    const proposal = this.#proposals.get(key);
    if (proposal === undefined) return;
    this.#prepare(key, proposal);
    this.#retryLater(key, proposal);
  }

  #retryLater(key: string, proposal: Proposal): void {
    const timeoutMs = this.settings.retryMs * 2 ** Math.min(proposal.attempts++, maxDoublings);
    this.env.setTimer(key, timeoutMs * (1 + this.env.random()));
  }

  // Phase 1.

  /**
   * (a) The proposer sends prepare for a ballot of its own, higher than any it has seen. It promises that ballot first
   * itself, and contacts the others once the promise is on disk: after a restart it must know that it has used the
   * ballot (section 2.5).
   */
  #prepare(key: string, proposal: Proposal): void {
    const ballot = this.nextBallot(this.highestHeard(proposal, this.#acceptorOf(key)));
    proposal.ballot = proposal.highest = ballot;
    this.#begun = { key, ballot };
    proposal.value = null;
    proposal.promises.clear();
    this.forgetVotes(proposal.votes);
    this.env.probe('ballot', ballot);
    this.#onPrepare(this.env.self, key, ballot);
    this.whenPromised(() => {
      this.#toPeers({ type: 'prepare', key, ballot });
    });
  }

  /** Includes this node's own promise, since only that survives a crash. */
  protected highestHeard({ highest }: Pick<Proposal, 'highest'>, { promised }: Acceptor): Ballot {
    return Math.max(highest, promised);
  }

  protected whenPromised(ask: () => void): void {
    this.disk.whenDurable(ask);
  }

  protected nextBallot(above: Ballot): Ballot {
    const { length } = this.nodes;
    return (Math.floor(above / length) + 1) * length + this.nodes.indexOf(this.env.self);
  }

  /** Votes of an earlier ballot say nothing about this one. */
  protected forgetVotes(votes: Map<NodeId, Json>): void {
    votes.clear();
  }

  /** (b) The acceptor promises to accept nothing in lower ballots, and reports the last proposal that it accepted. */
  #onPrepare(from: NodeId, key: string, ballot: Ballot): void {
    const acceptor = this.#acceptorOf(key);
    if (ballot < acceptor.promised) {
      this.#send(from, { type: 'preempted', key, promised: acceptor.promised });
      return;
    }
    const { accepted, value } = acceptor;
    this.#store(key, this.promised(acceptor, ballot));
    this.disk.whenDurable(() => {
      this.#send(from, { type: 'promise', key, ballot, accepted, value });
    });
  }

  protected promised(acceptor: Acceptor, ballot: Ballot): Acceptor {
    return { ...acceptor, promised: ballot };
  }

  // Phase 2.

  /**
   * (a) With promises from a quorum, the proposer proposes the value that may already have been chosen, or else its
   * own.
   */
  #onPromise(from: NodeId, key: string, ballot: Ballot, promise: Promised): void {
    const proposal = this.#proposals.get(key);
    if (proposal?.value !== null || !this.answers(proposal.ballot, ballot)) return;
    proposal.promises.set(from, promise);
    if (proposal.promises.size < this.promisesNeeded) return;
    const value = this.choosable([...proposal.promises.values()]);
    this.env.explain?.(
      key,
      `has the ${this.promisesNeeded} promises that it needs for ballot ${proposal.ballot} of ${key} (${byNode(proposal.promises, describePromise)}), and ${value === null ? 'proposes its own value' : `adopts ${JSON.stringify(value)}`}`,
    );
    if (value !== null) this.env.probe('adopted', key);
    this.#requestAccepts(key, proposal, value ?? proposal.own);
  }

  /** A response counts only for its own ballot. */
  protected answers(requestBallot: Ballot, responseBallot: Ballot): boolean {
    return requestBallot === responseBallot;
  }

  /** The value that may have been chosen in an earlier ballot: that of the highest. Null if none can have been. */
  protected choosable(promises: readonly Promised[]): Json {
    const highest = Math.max(...promises.map(({ accepted }) => accepted));
    if (highest < 0) return null;
    const values = promises.filter(({ accepted }) => accepted === highest).map(({ value }) => value);
    return highest > 0 ? (values[0] ?? null) : this.choosableFast(values, this.nodes.length - promises.length);
  }

  /**
   * In the fast ballot acceptors may accept different values. A value can have been chosen only if its acceptors plus
   * all `unseen` ones form a fast quorum; there is at most one such value (Fast Paxos, section 2.2, observation 4).
   */
  protected choosableFast(values: readonly Json[], unseen: number): Json {
    return values.find((value) => countOf(values, value) + unseen >= this.votesNeeded(0)) ?? null;
  }

  #requestAccepts(key: string, proposal: Proposal, value: Json): void {
    proposal.value = value;
    this.env.explain?.(
      key,
      `proposes ${JSON.stringify(value)} for ${key} in ${proposal.ballot === 0 ? 'the fast ' : ''}ballot ${proposal.ballot}, where it needs ${this.votesNeeded(proposal.ballot)} of ${this.nodes.length} votes`,
    );
    this.#toAll({ type: 'accept', key, ballot: proposal.ballot, value });
  }

  /**
   * (b) The acceptor accepts unless it has promised a higher ballot. In the fast ballot it accepts only the first
   * value.
   */
  #onAccept(from: NodeId, key: string, ballot: Ballot, value: Json): void {
    const acceptor = this.#acceptorOf(key);
    if (ballot < acceptor.promised) {
      this.#send(from, { type: 'preempted', key, promised: acceptor.promised });
      return;
    }
    const isTaken = ballot === 0 && acceptor.accepted === 0;
    if (!isTaken) this.#store(key, { promised: ballot, accepted: ballot, value });
    const accepted = isTaken ? acceptor.value : value;
    this.disk.whenDurable(() => {
      this.#send(from, { type: 'accepted', key, ballot, value: accepted });
    });
  }

  // Learning.

  #onAccepted(from: NodeId, key: string, ballot: Ballot, value: Json): void {
    const proposal = this.#proposals.get(key);
    if (proposal === undefined || !this.isVote(proposal.ballot, ballot)) return;
    proposal.votes.set(from, value);
    const votes = [...proposal.votes.values()];
    if (countOf(votes, value) >= this.votesNeeded(ballot)) {
      this.env.explain?.(
        key,
        `takes ${JSON.stringify(value)} as chosen for ${key} in ballot ${proposal.ballot}, by the votes ${byNode(proposal.votes)}`,
      );
      if (ballot === 0) this.env.probe('chosen-fast', key);
      this.#toAll({ type: 'chosen', key, value });
    } else if (ballot === 0 && votes.length === this.nodes.length) {
      this.env.probe('collision', key);
      this.#prepare(key, proposal);
    }
  }

  /** A value is chosen by votes of one ballot. */
  protected isVote(requestBallot: Ballot, responseBallot: Ballot): boolean {
    return requestBallot === responseBallot;
  }

  #onChosen(key: string, value: Json): void {
    this.#chosen.set(key, value);
    this.#latest = key;
    const proposal = this.#proposals.get(key);
    if (proposal === undefined) return;
    this.#proposals.delete(key);
    this.env.cancelTimer(key);
    for (const id of proposal.waiting) this.env.reply(id, { type: 'ok', value });
  }

  /** The proposer waits for its timeout before it tries a higher ballot; otherwise two proposers would duel forever. */
  #onPreempted(key: string, promised: Ballot): void {
    const proposal = this.#proposals.get(key);
    if (proposal === undefined) return;
    this.env.probe('preempted', key);
    proposal.highest = Math.max(proposal.highest, promised);
  }

  // Quorums: every phase-1 quorum intersects every phase-2 quorum, and also the intersection of any two fast quorums.

  protected get promisesNeeded(): number {
    const { length } = this.nodes;
    return Math.min(length, Math.floor(length / 2) + 1 + this.settings.fewerAcceptors);
  }

  protected votesNeeded(ballot: Ballot): number {
    const { length } = this.nodes;
    return ballot === 0 ? Math.floor((2 * length - this.promisesNeeded) / 2) + 1 : length - this.promisesNeeded + 1;
  }

  // Acceptor state and messaging. A node delivers messages to itself directly.

  #acceptorOf(key: string): Acceptor {
    return this.#acceptors.get(key) ?? nothing;
  }

  #store(key: string, acceptor: Acceptor): void {
    this.#acceptors.set(key, acceptor);
    this.#touched = key;
    this.disk.put(key, this.record(acceptor) as unknown as Json);
  }

  /** What must survive a crash. */
  protected record(acceptor: Acceptor): Acceptor {
    return acceptor;
  }

  #toPeers(message: PaxosMessage): void {
    for (const peer of this.env.peers) this.env.send(peer, message);
  }

  #toAll(message: PaxosMessage): void {
    this.#toPeers(message);
    this.onMessage(this.env.self, message);
  }

  #send(to: NodeId, message: PaxosMessage): void {
    if (to === this.env.self) this.onMessage(to, message);
    else this.env.send(to, message);
  }

  onMessage(from: NodeId, message: PaxosMessage): void {
    const { key } = message;
    switch (message.type) {
      case 'prepare':
        this.#onPrepare(from, key, message.ballot);
        break;
      case 'promise':
        this.#onPromise(from, key, message.ballot, message);
        break;
      case 'accept':
        this.#onAccept(from, key, message.ballot, message.value);
        break;
      case 'accepted':
        this.#onAccepted(from, key, message.ballot, message.value);
        break;
      case 'preempted':
        this.#onPreempted(key, message.promised);
        break;
      case 'chosen':
        this.#onChosen(key, message.value);
        break;
    }
  }

  onSynced(ticket: SyncTicket): void {
    this.disk.synced(ticket);
  }

  // What invariants see.

  /** The key whose value was learned last. */
  #latest = '';
  /** The key for which it promised or accepted something last. */
  #touched = '';
  #begun: PaxosState['begun'] = null;

  inspect(): PaxosState {
    return {
      acceptors: this.#acceptors,
      touched: this.#touched,
      begun: this.#begun,
      chosen: this.#chosen,
      latest: this.#latest,
      quorum: this.votesNeeded(1),
    };
  }
}

export interface PaxosState {
  readonly acceptors: ReadonlyMap<string, Acceptor>;
  /** The key for which it promised or accepted something last. */
  readonly touched: string;
  /** The last ballot for which this node sent prepare. */
  readonly begun: { readonly key: string; readonly ballot: Ballot } | null;
  /** What this node knows to be chosen, by key. */
  readonly chosen: ReadonlyMap<string, Json>;
  /** The key whose value it learned last. */
  readonly latest: string;
  /** The size of a phase-2 quorum, outside the fast ballot. */
  readonly quorum: number;
}

const countOf = (values: readonly Json[], value: Json): number => values.filter((other) => isSame(other, value)).length;

const isSame = (a: Json, b: Json): boolean => a === b || JSON.stringify(a) === JSON.stringify(b);

/** Returns a factory for nodes of Paxos or of a variant. Invalid settings throw a RangeError. */
export function creating(
  Kind: new (env: Env<PaxosMessage>, settings: PaxosSettings) => Paxos,
): CreateProtocol<PaxosMessage> {
  return (env, overrides = {}) => new Kind(env, settingsFrom(paxosDefaults, overrides, ['fewerAcceptors']));
}
