/**
 * Multi-Paxos: one instance of Paxos for each log slot, under a leader that runs phase 1 once for all future slots.
 *
 * Guarantees: at most one value is chosen for a slot, and every replica applies the chosen values in slot order. Reads
 * are ordered like commands, so both are linearizable. Progress needs a connected majority.
 *
 * Assumptions: replicas crash and restart with all that they had synced. Messages may be lost, delayed, duplicated and
 * reordered, but not corrupted. Clocks decide when a replica tries to lead, never what is chosen.
 *
 * Follows Lamport, "Paxos Made Simple" (2001): section 2.2 for the two phases, 2.5 for what is persisted before it is
 * sent, 3 for the sequence of instances and its gaps. Snapshots are from Chandra, Griesemer and Redstone, "Paxos Made
 * Live" (2007), section 5.5. The paper's instance is a slot here, and its proposal number a ballot.
 */

import { invariant, type DiskImage, type Json, type NodeId } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';
import { Candidacy, isPreVote, type PreVoteMessage } from '../../parts/candidacy.ts';
import { Flow } from '../../parts/flow.ts';
import { Order, orderDefaults, type OrderSettings } from '../../parts/order.ts';
import type { ReplicaState } from '../../parts/same-order.ts';
import { Accepted, compare, type Ballot, type Proposal, type Value } from './accepted.ts';
import { byNode } from '../../parts/explain.ts';
import { describeCommand } from '../../parts/held.ts';

/** The state after all slots up to `slot`. */
export type Snapshot = { readonly slot: number; readonly state: Json };

export type PaxosMessage =
  | PreVoteMessage
  /** 1a, for all slots above `above`. */
  | { readonly type: 'prepare'; readonly ballot: Ballot; readonly above: number }
  /** 1b. The snapshot covers the chosen slots whose proposals the acceptor has dropped. */
  | {
      readonly type: 'promise';
      readonly ballot: Ballot;
      readonly accepted: readonly Proposal[];
      readonly snapshot: Snapshot | null;
    }
  /** 2a, for several slots at once. */
  | {
      readonly type: 'accept';
      readonly ballot: Ballot;
      readonly values: readonly (readonly [slot: number, value: Value])[];
    }
  /** 2b. */
  | { readonly type: 'accepted'; readonly ballot: Ballot; readonly slots: readonly number[] }
  /** Sent by an acceptor that has promised a higher ballot. */
  | { readonly type: 'refused'; readonly promised: Ballot }
  /** The leader's heartbeat: all slots up to `upTo` are chosen. The response echoes `sentAt`. */
  | { readonly type: 'chosen'; readonly ballot: Ballot; readonly upTo: number; readonly sentAt: number }
  | { readonly type: 'learned'; readonly ballot: Ballot; readonly upTo: number; readonly sentAt: number }
  | { readonly type: 'snapshot'; readonly snapshot: Snapshot };

type Of<Type extends PaxosMessage['type']> = Extract<PaxosMessage, { readonly type: Type }>;

export interface PaxosSettings extends OrderSettings {
  readonly heartbeatMs: number;
  /** The maximum number of values in one accept request. */
  readonly maxValuesPerMessage: number;
  /** The number of applied slots between snapshots. */
  readonly snapshotEvery: number;
}

/** What invariants may see of a replica. */
export interface PaxosState extends ReplicaState {
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly promised: Ballot;
  readonly accepted: Pick<Accepted, 'get' | 'last' | 'forgotten'>;
  /** The last ballot that this replica started, and the promises for it. */
  readonly ballot: Ballot;
  readonly promises: ReadonlyMap<NodeId, unknown>;
}

const lowest = [0, ''] as const;
const nothing: readonly Proposal[] = [];

export class MultiPaxos extends Order<PaxosMessage, PaxosSettings> {
  static readonly defaults: PaxosSettings = {
    ...orderDefaults,
    heartbeatMs: 50,
    maxValuesPerMessage: 64,
    snapshotEvery: 500,
  };

  // Acceptor.
  protected promised: Ballot = lowest;
  readonly #accepted = new Accepted(this.disk);

  // Proposer.
  #role: PaxosState['role'] = 'follower';
  #ballot: Ballot = lowest;
  /** The proposals reported by each acceptor's promise. */
  readonly #promises = new Map<NodeId, readonly Proposal[]>();
  /** The same by slot, once a majority has promised. */
  #reported: ReadonlyMap<number, readonly Proposal[]> = new Map();
  #nextSlot = 1;
  /** By slot and acceptor: the latest ballot of this proposer in which the acceptor accepted. */
  readonly #acceptances = new Map<number, Map<NodeId, Ballot>>();
  /** The slot up to which each replica is known to have learned. */
  readonly #learned = new Map<NodeId, number>();
  readonly #flow = new Flow(this.env, 200);
  readonly #candidacy = new Candidacy(
    this.env,
    (nodes) => this.isQuorum(nodes),
    () => {
      this.#prepare();
    },
  );

  // Learner.
  #snapshot: Snapshot = { slot: 0, state: null };

  start({ values, logs }: DiskImage): void {
    this.promised = (values.get('promised') ?? lowest) as Ballot;
    const snapshot = values.get('snapshot');
    if (snapshot !== undefined) {
      this.#snapshot = snapshot as Snapshot;
      this.restore(this.#snapshot.state);
    }
    this.#accepted.recover(logs.get('accepted') ?? { first: 0, records: [] }, this.#snapshot.slot);
    this.env.probe('role', this.#role);
    this.env.probe('term', this.promised[0]);
    this.#candidacy.wait();
  }

  onTimer(name: string): void {
    if (name === 'election') this.#candidacy.onTimer();
    else if (this.#role === 'leader') this.#beat();
  }

  onMessage(from: NodeId, message: PaxosMessage): void {
    if (isPreVote(message)) this.#candidacy.onMessage(from, message);
    else if (message.type === 'prepare') this.#onPrepare(from, message);
    else if (message.type === 'promise') this.#onPromise(from, message);
    else if (message.type === 'accept') this.#onAccept(from, message);
    else if (message.type === 'accepted') this.#onAccepted(from, message);
    else if (message.type === 'chosen') this.#onChosen(from, message);
    else if (message.type === 'learned') this.#onLearned(from, message);
    else if (message.type === 'snapshot') this.#install(message.snapshot);
    else this.#promise(message.promised);
  }

  /** Every replica is proposer, acceptor and learner, and delivers messages to itself directly. */
  #send(to: NodeId, message: PaxosMessage): void {
    if (to === this.env.self) this.onMessage(to, message);
    else this.env.send(to, message);
  }

  #become(role: PaxosState['role']): void {
    if (role !== this.#role) this.env.probe('role', role);
    this.#role = role;
  }

  override get leader(): NodeId | null {
    return this.#candidacy.leader;
  }

  // Phase 1: a proposer asks for promises, for all slots that it has not learned.

  /** A proposer never reuses a ballot (2.5): its own durable promise records which ones it has started. */
  #prepare(): void {
    const ballot = this.nextBallot();
    this.#ballot = ballot;
    this.#promises.clear();
    this.#become('candidate');
    this.#promise(ballot);
    this.disk.whenDurable(() => {
      if (this.#role !== 'candidate' || this.#ballot !== ballot) return;
      for (const node of this.nodes) this.#send(node, { type: 'prepare', ballot, above: this.delivered });
    });
  }

  protected nextBallot(): Ballot {
    return [this.promised[0] + 1, this.env.self];
  }

  #onPrepare(from: NodeId, { ballot, above }: Of<'prepare'>): void {
    if (compare(ballot, this.promised) < 0) {
      this.#refuse(from);
      return;
    }
    this.#promise(ballot);
    if (from !== this.env.self) this.#candidacy.heard(null);
    const accepted = this.#accepted.above(above);
    const snapshot = above < this.#accepted.forgotten ? this.#snapshot : null;
    this.disk.whenDurable(() => {
      this.#send(from, { type: 'promise', ballot, accepted, snapshot });
    });
  }

  /** Promises to accept nothing in lower ballots. A proposer that sees a higher ballot abandons its own (2.2). */
  #promise(ballot: Ballot): void {
    if (compare(ballot, this.promised) <= 0) return;
    this.promised = ballot;
    this.recordPromise();
    this.env.probe('term', ballot[0]);
    if (compare(ballot, this.#ballot) > 0) this.#abandon();
  }

  protected recordPromise(): void {
    this.disk.put('promised', this.promised);
  }

  #refuse(proposer: NodeId): void {
    this.cover('refused');
    this.#send(proposer, { type: 'refused', promised: this.promised });
  }

  #abandon(): void {
    if (this.#role === 'follower') return;
    const hasLed = this.#role === 'leader';
    this.#become('follower');
    this.#candidacy.heard(null);
    this.#candidacy.wait();
    if (hasLed) this.doubt('the leader stepped down before the command was chosen');
  }

  #onPromise(from: NodeId, { ballot, accepted, snapshot }: Of<'promise'>): void {
    if (this.#role !== 'candidate' || !this.promiseCounts(ballot, this.#ballot)) return;
    if (snapshot !== null) this.#install(snapshot);
    this.#promises.set(from, accepted);
    if (this.isQuorum(this.#promises)) this.#lead();
  }

  protected promiseCounts(promised: Ballot, own: Ballot): boolean {
    return compare(promised, own) === 0;
  }

  /** A new leader proposes again what may have been chosen, and fills gaps with no-ops (section 3). */
  #lead(): void {
    this.env.explain?.(
      `ballot ${this.#ballot[0]}`,
      `leads ballot ${this.#ballot[0]} with the promises of ${[...this.#promises.keys()].sort().join(', ')}`,
    );
    this.#become('leader');
    this.#candidacy.elected();
    this.#learned.clear();
    this.#reported = Map.groupBy([...this.#promises.values()].flat(), ({ slot }) => slot);
    this.#nextSlot = this.delivered + 1;
    const last = Math.max(this.delivered, ...this.#reported.keys());
    while (this.#nextSlot <= last) this.#fill(this.#nextSlot++, null);
    this.#beat();
  }

  // Phase 2: the leader asks acceptors to accept a value for each slot.

  protected propose(command: Command): void {
    this.#fill(this.#nextSlot++, command);
    for (const peer of this.env.peers) this.#askToAccept(peer);
  }

  /** Proposes a value for a slot, first to the leader's own acceptor. */
  #fill(slot: number, wanted: Value): void {
    const reported = this.#reported.get(slot) ?? nothing;
    if (wanted === null || reported.length > 0)
      this.env.explain?.(
        `slot ${slot}`,
        `finds in the promises for slot ${slot}: ${[...new Set(reported.map(({ ballot, value }) => `“${describeCommand(value).replace(/ \([\d.]+\)$/, '')}” of ballot ${ballot[0]}`))].join(', ') || 'nothing'}`,
      );
    if (wanted === null) this.cover(reported.length === 0 ? 'gap-filled' : 'proposed-again');
    this.#send(this.env.self, {
      type: 'accept',
      ballot: this.#ballot,
      values: [[slot, this.valueFor(reported, wanted)]],
    });
  }

  /** The value of the highest-numbered proposal that the promises report, or any value if they report none (P2c). */
  protected valueFor(reported: readonly Proposal[], wanted: Value): Value {
    const [highest] = reported.toSorted((a, b) => compare(b.ballot, a.ballot));
    return highest === undefined ? wanted : highest.value;
  }

  /**
   * Sends `peer` the values that it may lack, oldest first. That includes chosen ones, which is how a replica catches
   * up.
   */
  #askToAccept(peer: NodeId): void {
    // Include slots that the peer has learned and this leader has not: a majority still has to accept them.
    const learned = Math.min(this.#learned.get(peer) ?? Infinity, this.delivered);
    if (learned < this.#accepted.forgotten) {
      if (!this.#flow.mayAsk(peer)) return;
      this.env.probe('snapshot-sent', peer);
      this.env.send(peer, { type: 'snapshot', snapshot: this.#snapshot });
      return;
    }
    let values: (readonly [slot: number, value: Value])[] = [];
    for (let slot = learned + 1; slot < this.#nextSlot && values.length < this.settings.maxValuesPerMessage; slot++) {
      const proposal = this.#accepted.get(slot);
      if (proposal !== undefined && !this.#hasAccepted(peer, slot)) values.push([slot, proposal.value]);
    }
    if (values.length === 0 || !this.#flow.mayAsk(peer)) return;
    // Instances are independent, so a leader that crashes now may leave gaps.
    if (this.env.buggify('later-slots-first')) values = values.slice(-1);
    this.env.send(peer, { type: 'accept', ballot: this.#ballot, values });
  }

  #onAccept(from: NodeId, { ballot, values }: Of<'accept'>): void {
    if (!this.mayAccept(ballot)) {
      this.#refuse(from);
      return;
    }
    this.#promise(ballot);
    if (from !== this.env.self) this.#candidacy.heard(from);
    for (const [slot, value] of values) this.#accepted.add({ slot, ballot, value });
    const slots = values.map(([slot]) => slot);
    this.disk.whenDurable(() => {
      this.#send(from, { type: 'accepted', ballot, slots });
    });
  }

  /** An acceptor accepts a proposal unless it has promised a higher ballot (P1a). */
  protected mayAccept(ballot: Ballot): boolean {
    return compare(ballot, this.promised) >= 0;
  }

  /** A value is chosen once a majority has accepted it in one ballot. */
  #onAccepted(from: NodeId, { ballot, slots }: Of<'accepted'>): void {
    if (this.#role !== 'leader' || !this.acceptanceCounts(ballot, this.#ballot)) return;
    let isNews = false;
    for (const slot of slots) {
      isNews ||= !this.#hasAccepted(from, slot);
      let acceptances = this.#acceptances.get(slot);
      if (acceptances === undefined) this.#acceptances.set(slot, (acceptances = new Map<NodeId, Ballot>()));
      acceptances.set(from, ballot);
    }
    while (this.isQuorum({ has: (node) => this.#hasAccepted(node, this.delivered + 1) })) {
      const slot = this.delivered + 1;
      this.env.explain?.(
        `slot ${slot}`,
        `takes slot ${slot} as chosen in ballot ${this.#ballot[0]} (accepted by ${byNode(this.#acceptances.get(slot) ?? [], ([round]) => `ballot ${round}`)})`,
      );
      this.#learn();
    }
    if (!isNews || from === this.env.self) return;
    this.#flow.answered(from);
    this.#askToAccept(from);
  }

  #hasAccepted(acceptor: NodeId, slot: number): boolean {
    const ballot = this.#acceptances.get(slot)?.get(acceptor);
    return ballot !== undefined && this.acceptanceCounts(ballot, this.#ballot);
  }

  protected acceptanceCounts(accepted: Ballot, own: Ballot): boolean {
    return compare(accepted, own) === 0;
  }

  // Learning what is chosen.

  /** Heartbeats do not wait for the disk. A leader that a majority no longer acknowledges steps down. */
  #beat(): void {
    if (!this.#candidacy.isHeard()) {
      this.cover('leader-unheard');
      this.#abandon();
      return;
    }
    const sentAt = this.#candidacy.hearing.stamp();
    for (const peer of this.env.peers) {
      this.env.send(peer, { type: 'chosen', ballot: this.#ballot, upTo: this.delivered, sentAt });
      this.#askToAccept(peer);
    }
    this.env.setTimer('heartbeat', this.settings.heartbeatMs);
  }

  #onChosen(from: NodeId, { ballot, upTo, sentAt }: Of<'chosen'>): void {
    if (compare(ballot, this.promised) < 0) {
      this.#refuse(from);
      return;
    }
    this.#promise(ballot);
    this.#candidacy.heard(from);
    while (this.delivered < upTo && this.isChosen(this.#accepted.get(this.delivered + 1), ballot)) this.#learn();
    this.env.send(from, { type: 'learned', ballot, upTo: this.delivered, sentAt });
  }

  /** For a slot that the leader of `ballot` reports as chosen: whether the locally accepted value is the chosen one. */
  protected isChosen(accepted: Proposal | undefined, ballot: Ballot): boolean {
    return accepted !== undefined && compare(accepted.ballot, ballot) === 0;
  }

  #onLearned(from: NodeId, { ballot, upTo, sentAt }: Of<'learned'>): void {
    if (this.#role !== 'leader' || compare(ballot, this.#ballot) !== 0) return;
    this.#candidacy.hearing.answered(from, sentAt);
    if (upTo > (this.#learned.get(from) ?? this.delivered)) this.#flow.answered(from);
    this.#learned.set(from, upTo);
  }

  /** Applies the next slot, whose value is chosen and accepted here. */
  #learn(): void {
    const slot = this.delivered + 1;
    const chosen = this.#accepted.get(slot);
    invariant(chosen !== undefined, () => ({
      reason: `slot ${slot} is chosen, and nothing is accepted here`,
      slots: [slot],
    }));
    this.deliver(chosen.value);
    this.env.probe('commit', this.delivered);
    if (this.delivered - this.#snapshot.slot < this.settings.snapshotEvery) return;
    // Keep the slots since the previous snapshot, for replicas that lag a little.
    this.#keep({ slot: this.delivered, state: this.save() }, this.#snapshot.slot);
  }

  #install(snapshot: Snapshot): void {
    if (snapshot.slot <= this.delivered) return;
    this.cover('snapshot-installed');
    this.restore(snapshot.state);
    this.env.probe('commit', this.delivered);
    this.#keep(snapshot, snapshot.slot);
  }

  #keep(snapshot: Snapshot, forgetUpTo: number): void {
    this.#snapshot = snapshot;
    this.disk.put('snapshot', snapshot);
    this.#accepted.forget(forgetUpTo);
    for (const slot of this.#acceptances.keys()) if (slot <= forgetUpTo) this.#acceptances.delete(slot);
  }

  override inspect(): PaxosState {
    return {
      ...super.inspect(),
      role: this.#role,
      promised: this.promised,
      accepted: this.#accepted,
      ballot: this.#ballot,
      promises: this.#promises,
    };
  }
}
