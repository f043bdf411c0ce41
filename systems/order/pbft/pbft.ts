/**
 * Practical Byzantine Fault Tolerance: a replicated state machine of 3f + 1 replicas, f of which may be Byzantine.
 *
 * Guarantees: correct replicas execute the same requests in the same order, under any network faults. Once 2f + 1 of
 * them communicate in time, they execute every request that any correct replica has received.
 *
 * Assumptions: at most f replicas are faulty, including those that have permanently lost their disk. Signatures cannot
 * be forged. Clients sign their requests, send them to all replicas, and accept f + 1 matching responses.
 *
 * Follows Castro and Liskov, Practical Byzantine Fault Tolerance (OSDI 1999), sections 4.2 to 4.5, in its notation
 * (messages.ts). Unlike in the paper, replicas crash and restart, so each persists its commitments before it sends
 * them. Messages are lost too, so replicas broadcast their status and are sent what they lack.
 */

import type { Command } from '../../machines/machine.ts';
import { Flow } from '../../parts/flow.ts';
import { isSigned, signed, signersOf } from '../../parts/signed.ts';
import { TrustlessOrder } from '../../parts/trustless.ts';
import type { DiskImage, Json, NodeId } from '../../../src/definitions/protocol.ts';
import { Log, type Kept, type PbftState, type Slot } from './log.ts';
import type {
  Certificate,
  Checkpoint,
  NewView,
  PbftMessage,
  PrePrepare,
  Requests,
  Status,
  ViewChange,
  Vote,
} from './messages.ts';
import { beginning, endOf, startOf } from './new-view.ts';
import { defaultSettings, type PbftSettings } from './settings.ts';

/** A replica's persisted view and its new-view message, which is null in view 0 and during a view change. */
type Entered = { readonly view: number; readonly newView: NewView | null };

export class Pbft extends TrustlessOrder<PbftMessage, PbftSettings> {
  static readonly defaults = defaultSettings;

  /** The current view, v. */
  #view = 0;
  /** Whether this replica still waits for the view to begin. */
  #isChanging = false;
  /** The message that started this view. View 0 has none. */
  #newView: NewView | null = null;
  readonly #log = new Log(this.disk, 2 * this.settings.checkpointEvery);
  /** The last sequence number executed here. */
  #executed = 0;
  /** The last sequence number that this replica assigned as primary. */
  #assigned = 0;
  #certificates = 0;
  #accepted: PrePrepare | null = null;
  /** Checkpoints that are not stable yet, with their digests. */
  readonly #states = new Map<number, { readonly state: Json; readonly d: string }>();
  /** The request that the timer runs for. */
  #awaited: Command | null = null;
  #timeoutMs = this.settings.timeoutMs;
  /** The latest view change of each replica. */
  readonly #changes = new Map<NodeId, ViewChange>();
  readonly #catchUpFlow = new Flow(this.env, 2 * this.settings.statusMs);

  #primary(view = this.#view): NodeId {
    return this.nodes[view % this.nodes.length] ?? '';
  }

  start(recovered: DiskImage): void {
    const { view, newView } = (recovered.values.get('view') ?? { view: 0, newView: null }) as Entered;
    this.#view = view;
    this.#newView = newView;
    this.#isChanging = view > 0 && newView === null;
    const proposals = this.#log.recall(recovered, view);
    const { n, state } = this.#log.stable;
    if (n > 0) this.restore(state);
    this.#executed = n;
    this.#assigned = Math.max(endOf(newView), ...proposals.map(({ vote }) => vote.n));
    for (const proposal of proposals) this.#accept(proposal);
    this.#acceptNewView();
    if (this.#isChanging) this.#broadcast(this.#viewChange());
    this.#probeRole();
    this.env.setTimer('status', this.settings.statusMs);
  }

  onMessage(from: NodeId, message: PbftMessage): void {
    switch (message.type) {
      case 'request':
        if (this.problem(message.m) === null) this.propose(message.m);
        return;
      case 'ending':
        this.onEnding(message);
        return;
      case 'pre-prepare':
        this.#onPrePrepare(message);
        return;
      case 'prepare':
      case 'commit':
      case 'checkpoint':
        if (isSigned(message, this.env)) this.#onVote(message);
        return;
      case 'view-change':
        this.#onViewChange(message);
        return;
      case 'new-view':
        this.#onNewView(message);
        return;
      case 'status':
        this.#onStatus(from, message);
        return;
      case 'committed':
        this.#onCommitted(message.certificates);
        return;
      case 'state':
        this.#onState(message.checkpoint);
    }
  }

  onTimer(name: string): void {
    if (name === 'endings') {
      this.onEndingsTimer();
      return;
    }
    if (name === 'status') {
      this.#sendStatus();
      return;
    }
    this.#timeoutMs = this.longer(this.#timeoutMs);
    this.#changeView(this.#view + 1);
  }

  // Normal case (section 4.2)

  /** A session is the client of the paper, its sequence the timestamp. */
  protected propose(request: Command): void {
    if (!this.keep(request)) return;
    this.#assign();
    this.#watch();
  }

  /** The primary assigns the next sequence number to all pending requests, unless too many numbers are in flight. */
  #assign(): void {
    const n = Math.max(this.#assigned, this.#executed) + 1;
    const isFull = n > this.#executed + this.settings.maxUnderWay || !this.#log.isOpen(n);
    if (this.#isChanging || isFull || this.#primary() !== this.env.self) return;
    const m = this.#unassigned();
    if (m.length === 0) return;
    this.#assigned = n;
    const proposal: PrePrepare = { type: 'pre-prepare', vote: this.#signed('prepare', n, this.env.digest(m)), m };
    this.#accept(proposal);
    this.disk.whenDurable(() => {
      this.#send(proposal);
    });
  }

  /** During a view change a replica does not vote until it has the new-view message. */
  protected isSilent(isChanging: boolean): boolean {
    return isChanging;
  }

  #unassigned(): Requests {
    const assigned = new Map<number, number>();
    for (const { n, proposal } of this.#log.slots.values()) {
      if (n > this.#executed) for (const { session, sequence } of proposal?.m ?? []) assigned.set(session, sequence);
    }
    return [...this.requests.values()].filter(({ session, sequence }) => assigned.get(session) !== sequence);
  }

  #onPrePrepare(proposal: PrePrepare): void {
    const { vote, m } = proposal;
    const { v, n, i } = vote;
    if (v !== this.#view || this.isSilent(this.#isChanging) || i !== this.#primary() || !this.#log.isOpen(n)) return;
    const isSound = m.every((request) => this.problem(request) === null);
    if (isSound && this.#isVote(vote, 'prepare', v, n, this.env.digest(m))) this.#accept(proposal);
  }

  /** Accepts the first proposal for a number in this view. Numbers up to the view's min-s are already settled. */
  #accept(proposal: PrePrepare): void {
    const { vote, m } = proposal;
    const { n, d, i } = vote;
    const slot = this.#log.slot(n);
    if (slot.proposal !== null || n <= startOf(this.#newView)) return;
    slot.proposal = this.#accepted = proposal;
    this.#log.keep(this.kept(slot));
    if (i !== this.env.self) this.#vote('prepare', n, d);
    // It was prepared before a restart, so the commit vote may never have been sent.
    if (slot.prepared?.v === this.#view) this.#vote('commit', n, d);
    if (i !== this.env.self) this.#onVote(vote);
    else {
      // The primary's proposal is its vote, which counts once it is durable.
      this.disk.whenDurable(() => {
        this.#onVote(vote);
      });
    }
    if (n > this.#executed) for (const request of m) this.propose(request);
  }

  /** The part of a slot that is persisted. */
  protected kept(slot: Slot): Kept {
    return slot;
  }

  /** Votes in this view once all of this replica's earlier writes are durable. */
  #vote(type: 'prepare' | 'commit', n: number, d: string): void {
    const view = this.#view;
    this.disk.whenDurable(() => {
      if (view === this.#view && !this.isSilent(this.#isChanging)) this.#broadcast(this.#signed(type, n, d));
    });
  }

  #onVote(vote: Vote): void {
    const { type, v, n } = vote;
    if (!this.#log.isOpen(n) || v !== (type === 'checkpoint' ? 0 : this.#view)) return;
    const slot = this.#log.slot(n);
    this.count(slot[type], vote);
    if (type === 'checkpoint') this.#compareStates(slot);
    else this.#advance(slot);
  }

  /** Each replica has one vote. */
  protected count(votes: Vote[], vote: Vote): void {
    if (!votes.some(({ i }) => i === vote.i)) votes.push(vote);
  }

  protected isFor(vote: Vote, d: string): boolean {
    return vote.d === d;
  }

  protected areEnough(votes: readonly Vote[]): boolean {
    return this.isQuorum(signersOf(votes));
  }

  /** The votes for `d`, if a quorum has agreed on it. */
  #agreed(votes: readonly Vote[], d: string): readonly Vote[] | null {
    const same = votes.filter((vote) => this.isFor(vote, d));
    return this.areEnough(same) ? same : null;
  }

  /** The predicates `prepared` and `committed-local` of the paper. */
  #advance(slot: Slot): void {
    if (slot.proposal === null || this.isSilent(this.#isChanging)) return;
    const { vote, m } = slot.proposal;
    const { v, n, d } = vote;
    if (slot.prepared?.v !== v) {
      const votes = this.#agreed(slot.prepare, d);
      if (votes === null) return;
      this.env.explain?.(
        `number ${n}`,
        `takes number ${n} as prepared in view ${v}, by the votes of ${describeVotes(votes)}`,
      );
      slot.prepared = { v, n, m, votes };
      this.#certificates++;
      this.#log.keep(this.kept(slot));
      this.#vote('commit', n, d);
    }
    const votes = this.#agreed(slot.commit, d);
    if (votes !== null && slot.committed === null)
      this.env.explain?.(
        `number ${n}`,
        `takes number ${n} as committed in view ${v}, by the votes of ${describeVotes(votes)}`,
      );
    if (votes !== null) slot.committed ??= { v, n, m, votes };
    this.#execute();
  }

  /** Executes the committed requests in sequence order. */
  #execute(): void {
    for (;;) {
      const slot = this.#log.slots.get(this.#executed + 1);
      const next = slot === undefined ? null : this.decided(slot);
      if (next === null) break;
      this.#executed = next.n;
      this.env.probe('commit', next.n);
      for (const request of next.m) this.deliver(request);
      this.dismissApplied();
      if (next.n % this.settings.checkpointEvery === 0) this.#takeCheckpoint(next.n);
    }
    this.#assign();
    this.#watch();
  }

  protected decided(slot: Slot): Certificate | null {
    return slot.committed;
  }

  // Garbage collection (section 4.3)

  #takeCheckpoint(n: number): void {
    const state = this.save();
    const d = this.env.digest(state);
    this.#states.set(n, { state, d });
    this.#broadcast(this.#signed('checkpoint', n, d));
  }

  #compareStates({ n, checkpoint }: Slot): void {
    const own = this.#states.get(n);
    const votes = own === undefined ? null : this.#agreed(checkpoint, own.d);
    if (own !== undefined && votes !== null) this.#stabilize({ n, state: own.state, votes });
  }

  /** Moves the watermarks. Only a replica that has the state does so, since others may need it. */
  #stabilize(checkpoint: Checkpoint): void {
    this.cover('checkpoint-stable');
    this.#log.stabilize(checkpoint);
    for (const n of this.#states.keys()) if (n <= checkpoint.n) this.#states.delete(n);
    this.#acceptNewView();
    this.#assign();
  }

  /** State transfer: a lagging replica installs another's checkpoint after verifying its proof. */
  #onState(checkpoint: Checkpoint): void {
    const { n, state, votes } = checkpoint;
    if (n <= this.#log.stable.n || !this.isProof(votes, 'checkpoint', 0, n, this.env.digest(state))) return;
    if (n > this.#executed) {
      this.cover('state-transferred');
      this.#executed = n;
      this.restore(state);
      this.dismissApplied();
    }
    this.#stabilize(checkpoint);
    this.#execute();
  }

  // View changes (section 4.4), and when to ask for one (section 4.5.2)

  /** The timer runs as long as this replica waits for the same request. */
  #watch(): void {
    const [oldest = null] = this.requests.values();
    if (this.#isChanging || oldest === this.#awaited) return;
    this.#awaited = oldest;
    if (oldest === null) this.env.cancelTimer('view');
    else this.env.setTimer('view', this.#timeoutMs);
  }

  protected longer(timeoutMs: number): number {
    return 2 * timeoutMs;
  }

  /** From now on this replica takes no part in earlier views. */
  #changeView(view: number): void {
    this.#enter(view, null);
    this.disk.whenDurable(() => {
      if (view === this.#view && this.#isChanging) this.#broadcast(this.#viewChange());
    });
  }

  #enter(view: number, newView: NewView | null): void {
    if (view > this.#view) this.#log.enterView();
    this.#view = view;
    this.#newView = newView;
    this.#isChanging = newView === null;
    this.disk.put('view', { view, newView });
    this.#awaited = null;
    this.stopTimer();
    this.#probeRole();
  }

  /**
   * A replica never advances through views alone: the timer restarts once a quorum requests this view (section 4.5.2).
   */
  protected stopTimer(): void {
    this.env.cancelTimer('view');
  }

  #viewChange(): ViewChange {
    const { n, votes } = this.#log.stable;
    const prepared = [...this.#log.slots.values()].flatMap((slot) => slot.prepared ?? []);
    return signed({ type: 'view-change', v: this.#view, n, stable: votes, prepared }, this.env);
  }

  #onViewChange(change: ViewChange): void {
    if (change.v <= (this.#changes.get(change.i)?.v ?? 0) || !this.isValid(change)) return;
    this.#changes.set(change.i, change);
    const changes = [...this.#changes.values()];
    const later = changes.filter(({ v }) => v > this.#view);
    // At least one of f + 1 replicas is correct, so join them.
    if (later.length > this.f) this.#changeView(Math.min(...later.map(({ v }) => v)));
    if (!this.#isChanging || !this.isQuorum(signersOf(changes.filter(({ v }) => v >= this.#view)))) return;
    // Only now start the timer for the new primary, so that a replica never advances through views alone.
    this.env.setTimer('view', this.#timeoutMs);
    const here = changes.filter(({ v }) => v === this.#view);
    if (this.#primary() !== this.env.self || !this.isQuorum(signersOf(here))) return;
    const votes = this.#beginning(here).map(({ n, m }) => this.#signed('prepare', n, this.env.digest(m)));
    this.#begin(signed({ type: 'new-view', v: this.#view, changes: here, votes }, this.env));
  }

  /** Whether a view-change message is signed and proves all its claims. */
  protected isValid(change: ViewChange): boolean {
    const { v, n, stable, prepared } = change;
    return (
      isSigned(change, this.env) &&
      (n === 0 || this.isProof(stable, 'checkpoint', 0, n, stable[0]?.d ?? '')) &&
      prepared.every((certificate) => certificate.v < v && this.#isCertified(certificate, 'prepare'))
    );
  }

  #onNewView(newView: NewView): void {
    const { v, i, changes, votes } = newView;
    const isNews = v > this.#view || (v === this.#view && this.#isChanging);
    if (!isNews || i !== this.#primary(v) || !isSigned(newView, this.env)) return;
    const isRequested = changes.every((change) => change.v === v && this.isValid(change));
    if (!isRequested || !this.isQuorum(signersOf(changes))) return;
    const chosen = this.#beginning(changes);
    const isRight = chosen.every(({ n, m }, at) => {
      const vote = votes[at];
      return vote?.i === i && this.#isVote(vote, 'prepare', v, n, this.env.digest(m));
    });
    if (isRight && votes.length === chosen.length) this.#begin(newView);
  }

  #begin(newView: NewView): void {
    this.cover('view-changed');
    this.#enter(newView.v, newView);
    this.disk.whenDurable(() => {
      if (newView.i === this.env.self) this.#send(newView);
    });
    this.#assigned = endOf(newView);
    this.#acceptNewView();
    this.#assign();
    this.#watch();
  }

  /**
   * Accepts the new view's proposals that are between the watermarks. The rest may have to wait for the next
   * checkpoint.
   */
  #acceptNewView(): void {
    const { changes, votes } = this.#newView ?? { changes: [], votes: [] };
    for (const [at, { n, m }] of this.#beginning(changes).entries()) {
      const vote = votes[at];
      if (vote !== undefined && this.#log.isOpen(n)) this.#accept({ type: 'pre-prepare', vote, m });
    }
  }

  #beginning(changes: readonly ViewChange[]): ReturnType<typeof beginning> {
    return beginning(changes, (prepared) => this.choose(prepared));
  }

  /** Chooses the requests prepared in the latest view, or the null request if none were. */
  protected choose(prepared: readonly Certificate[]): Requests {
    return prepared.toSorted((a, b) => b.v - a.v)[0]?.m ?? [];
  }

  // Catch-up for lagging replicas

  #sendStatus(): void {
    this.env.setTimer('status', this.settings.statusMs);
    const [isChanging, executed, stable] = [this.#isChanging, this.#executed, this.#log.stable.n];
    this.#send({ type: 'status', v: this.#view, isChanging, executed, stable });
    // The client may have reached no other replica (section 4.1).
    const [forgotten] = this.#unassigned();
    if (forgotten !== undefined) this.#send({ type: 'request', m: forgotten });
    if (isChanging) return;
    // The timeout decays to its setting within about 30 s. Any faster, and views would keep timing out on a slow
    // network.
    this.#timeoutMs = Math.max(this.settings.timeoutMs, 0.99 * this.#timeoutMs);
    if (this.env.buggify('change-view')) this.#changeView(this.#view + 1);
  }

  #onStatus(from: NodeId, status: Status): void {
    const isBehind = status.v < this.#view || (status.v === this.#view && status.isChanging);
    const view = this.#isChanging ? this.#changes.get(this.env.self) : this.#newView;
    const lacked = [...(isBehind && view ? [view] : []), ...this.#log.lackedBy(status, this.env.self)];
    if (lacked.length === 0 || !this.#catchUpFlow.mayAsk(from)) return;
    this.whenKept(() => {
      for (const message of lacked) this.env.send(from, message);
    });
  }

  /**
   * Waits for the disk: after a crash, the primary could contradict a proposal or new-view message that was not
   * durable.
   */
  protected whenKept(help: () => void): void {
    this.disk.whenDurable(help);
  }

  #onCommitted(certificates: readonly Certificate[]): void {
    for (const certificate of certificates) {
      const { n } = certificate;
      if (n <= this.#executed || !this.#log.isOpen(n) || !this.#isCertified(certificate, 'commit')) continue;
      this.#log.slot(n).committed ??= certificate;
    }
    this.#execute();
  }

  // Votes and proofs

  #signed(type: Vote['type'], n: number, d: string): Vote {
    return signed({ type, v: type === 'checkpoint' ? 0 : this.#view, n, d }, this.env);
  }

  #isVote(vote: Vote, type: Vote['type'], v: number, n: number, d: string): boolean {
    return vote.type === type && vote.v === v && vote.n === n && this.isFor(vote, d) && isSigned(vote, this.env);
  }

  /** Whether a quorum has signed exactly this vote. */
  protected isProof(votes: readonly Vote[], type: Vote['type'], v: number, n: number, d: string): boolean {
    return this.areEnough(votes) && votes.every((vote) => this.#isVote(vote, type, v, n, d));
  }

  #isCertified({ v, n, m, votes }: Certificate, type: 'prepare' | 'commit'): boolean {
    return this.isProof(votes, type, v, n, this.env.digest(m));
  }

  #send(message: PbftMessage): void {
    for (const peer of this.env.peers) this.env.send(peer, message);
  }

  #broadcast(message: PbftMessage): void {
    this.#send(message);
    this.onMessage(this.env.self, message);
  }

  #probeRole(): void {
    const { env } = this;
    const primary = this.#isChanging ? null : this.#primary();
    env.probe('term', this.#view);
    env.probe('leader', primary);
    env.probe('role', primary === null ? 'changing view' : primary === env.self ? 'primary' : 'backup');
  }

  override inspect(): PbftState {
    return {
      ...super.inspect(),
      view: this.#view,
      isChanging: this.#isChanging,
      executed: this.#executed,
      stable: this.#log.stable,
      slots: this.#log.slots,
      certificates: this.#certificates,
      accepted: this.#accepted,
      newView: this.#newView,
      keptAs: this.#log.keptAs,
    };
  }
}

const describeVotes = (votes: readonly Vote[]): string =>
  votes.map(({ i, d }) => `${i} for …${d.slice(-4)}`).join(', ');
