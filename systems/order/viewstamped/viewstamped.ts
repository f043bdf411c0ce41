/**
 * Viewstamped Replication: a primary orders the operations, backups acknowledge them, and the view number determines
 * the primary. None of this is on disk: a restarted replica recovers its state from the others.
 *
 * Guarantees: all replicas apply the same operations in the same order, and no acknowledged operation is lost, as long
 * as at most f of 2f + 1 replicas are down or recovering at a time. Reads are ordered like commands. Progress needs a
 * connected majority of replicas that are not recovering.
 *
 * Assumptions: replicas fail by crashing. Messages may be lost, delayed, duplicated and reordered, but not corrupted.
 * The disk holds one number: how often the replica has started. Clocks decide when a view ends, never what is
 * committed.
 *
 * Follows Liskov and Cowling, "Viewstamped Replication Revisited" (2012): section 4.1 for normal operation, 4.2 for
 * view changes, 4.3 for recovery, 5.1 for checkpoints, 5.2 for state transfer. The paper's recovery forgets which view
 * changes a replica has requested, and so can lose operations when replicas crash one after another. Crash vectors fix
 * that: Michael, Ports, Sharma and Szekeres, "Recovering Shared Objects Without Stable Storage" (2017).
 */

import { invariant, type DiskImage, type NodeId } from '../../../src/definitions/protocol.ts';
import type { Command } from '../../machines/machine.ts';
import { Candidacy, isPreVote, type PreVoteMessage } from '../../parts/candidacy.ts';
import { Flow } from '../../parts/flow.ts';
import { Order, orderDefaults, type OrderSettings } from '../../parts/order.ts';
import type { ReplicaState } from '../../parts/same-order.ts';
import { lastOp, OperationLog, type Operation, type SavedLog } from './log.ts';
import { byNode } from '../../parts/explain.ts';

/** How often each replica is known to have started. A missing entry means once. */
export type CrashVector = Readonly<Record<NodeId, number>>;

/** The initial state of a view: its log and its commit number. */
export type ViewState = { readonly view: number; readonly log: SavedLog; readonly commit: number };

type Body =
  /**
   * Without operations it is the paper's COMMIT. `after` is the op-number before the first. The response echoes
   * `sentAt`.
   */
  | {
      readonly type: 'prepare';
      readonly view: number;
      readonly after: number;
      readonly operations: readonly Operation[];
      readonly commit: number;
      readonly sentAt: number;
    }
  | { readonly type: 'prepare-ok'; readonly view: number; readonly op: number; readonly sentAt: number }
  | { readonly type: 'get-state'; readonly view: number; readonly sentAt: number }
  | { readonly type: 'start-view-change'; readonly view: number }
  | ({ readonly type: 'do-view-change'; readonly lastNormal: number } & ViewState)
  /** Also the response to `get-state`, the paper's NEWSTATE. */
  | ({ readonly type: 'start-view'; readonly sentAt: number } & ViewState)
  | { readonly type: 'recovery'; readonly nonce: number }
  | RecoveryResponse;

export type RecoveryResponse = {
  readonly type: 'recovery-response';
  readonly nonce: number;
  readonly view: number;
  /** Null from a backup. */
  readonly state: ViewState | null;
};

export type VrMessage = PreVoteMessage | (Body & { readonly crashes: CrashVector });

type Of<Type extends Body['type']> = Extract<Body, { readonly type: Type }>;

export interface VrSettings extends OrderSettings {
  readonly heartbeatMs: number;
  readonly maxOperationsPerMessage: number;
  /** The number of applied operations between checkpoints. */
  readonly checkpointEvery: number;
}

/** What invariants may see of a replica. */
export interface VrState extends ReplicaState {
  readonly status: 'normal' | 'view-change' | 'recovering';
  readonly isPrimary: boolean;
  readonly view: number;
  readonly log: Pick<OperationLog, 'at' | 'first' | 'op'>;
  /** The nonce of its latest recovery, and the responses that it counts. */
  readonly nonce: number;
  readonly responses: ReadonlyMap<NodeId, Pick<RecoveryResponse, 'nonce'>>;
}

export class Viewstamped extends Order<VrMessage, VrSettings> {
  static readonly defaults: VrSettings = {
    ...orderDefaults,
    heartbeatMs: 50,
    maxOperationsPerMessage: 64,
    checkpointEvery: 500,
  };

  protected status: VrState['status'] = 'recovering';
  protected view = 0;
  /** The latest view in which the status was normal. */
  #lastNormal = 0;
  protected readonly log = new OperationLog();
  #crashes: CrashVector = {};
  readonly #flow = new Flow(this.env, 200);
  readonly #candidacy = new Candidacy(
    this.env,
    (nodes) => this.isQuorum(nodes),
    () => {
      this.#startViewChange(this.view + 1);
    },
  );
  /** On the primary: the op-number up to which each backup has this view's log. */
  readonly #prepared = new Map<NodeId, number>();
  readonly #startViewChanges = new Set<NodeId>();
  readonly #doViewChanges = new Map<NodeId, Of<'do-view-change'>>();
  readonly #responses = new Map<NodeId, RecoveryResponse>();

  start({ values }: DiskImage): void {
    const starts = Number(values.get('starts') ?? 0) + 1;
    this.#crashes = { [this.env.self]: starts };
    this.env.probe('role', this.status);
    this.disk.put('starts', starts);
    this.disk.whenDurable(() => {
      if (this.isNew(starts)) this.enterView(0);
      this.#beat();
    });
  }

  protected isNew(starts: number): boolean {
    return starts === 1;
  }

  protected primary(view = this.view): NodeId {
    return this.nodes[view % this.nodes.length] ?? this.env.self;
  }

  get #isPrimary(): boolean {
    return this.status === 'normal' && this.primary() === this.env.self;
  }

  override get leader(): NodeId | null {
    return this.#candidacy.leader;
  }

  onTimer(name: string): void {
    if (name === 'beat') this.#beat();
    else if (this.status !== 'recovering') this.#candidacy.onTimer();
  }

  /** Periodically retransmits what others may have missed. */
  #beat(): void {
    this.env.setTimer('beat', this.settings.heartbeatMs);
    if (this.status === 'recovering') this.#recover();
    else if (this.status === 'view-change') {
      for (const peer of this.env.peers) this.#send(peer, { type: 'start-view-change', view: this.view });
    } else if (this.#isPrimary) {
      if (this.#candidacy.isHeard()) for (const peer of this.env.peers) this.#prepare(peer, true);
      else {
        // Backups that receive heartbeats from a primary that cannot receive their responses would wait forever.
        this.cover('primary-unheard');
        this.#startViewChange(this.view + 1);
      }
    }
  }

  /** A recovering replica neither votes nor acknowledges (4.3). */
  #send(to: NodeId, body: Body): void {
    invariant(this.status !== 'recovering' || body.type === 'recovery', () => `${body.type} of a recovering replica`);
    const message = { ...body, crashes: this.#crashes };
    if (to === this.env.self) this.onMessage(to, message);
    else this.env.send(to, message);
  }

  onMessage(from: NodeId, message: VrMessage): void {
    if (isPreVote(message)) {
      if (this.status !== 'recovering') this.#candidacy.onMessage(from, message);
      return;
    }
    this.learnCrashes(message.crashes);
    if ((message.crashes[from] ?? 1) < (this.#crashes[from] ?? 1)) {
      this.cover('message-of-earlier-life');
      return;
    }
    if (message.type === 'recovery-response') this.#onRecoveryResponse(from, message);
    else if (this.status === 'recovering') return;
    else if (message.type === 'prepare') this.#onPrepare(from, message);
    else if (message.type === 'prepare-ok') this.#onPrepareOk(from, message);
    else if (message.type === 'get-state') this.#onGetState(from, message);
    else if (message.type === 'start-view-change') this.#onStartViewChange(from, message);
    else if (message.type === 'do-view-change') this.#onDoViewChange(from, message);
    else if (message.type === 'start-view') this.#onStartView(from, message);
    else this.#onRecovery(from, message);
  }

  /**
   * Discards the messages that a replica sent before it crashed, since it has forgotten them (Michael et al., section
   * 3).
   */
  protected learnCrashes(crashes: CrashVector): void {
    for (const [node, starts] of Object.entries(crashes)) {
      if (starts <= (this.#crashes[node] ?? 1)) continue;
      this.#crashes = { ...this.#crashes, [node]: starts };
      this.#prepared.delete(node);
      this.#startViewChanges.delete(node);
      this.#doViewChanges.delete(node);
      this.#responses.delete(node);
    }
  }

  // Normal operation (4.1).

  protected propose(command: Command): void {
    this.log.add({ view: this.view, command });
    for (const peer of this.env.peers) this.#prepare(peer);
    // A single replica is its own majority.
    if (this.env.peers.length === 0) this.#commit(this.log.op);
  }

  /** Sends what `backup` lacks. A heartbeat is sent even if there is nothing new. */
  #prepare(backup: NodeId, isHeartbeat = false): void {
    const { view, log } = this;
    const after = this.#prepared.get(backup) ?? log.op;
    if (after < log.first) this.#sendState(backup);
    const lacks = after >= log.first && after < log.op && this.#flow.mayAsk(backup);
    if (!lacks && !isHeartbeat) return;
    const operations = lacks ? log.after(after, this.settings.maxOperationsPerMessage) : [];
    const sentAt = this.#candidacy.hearing.stamp();
    this.#send(backup, { type: 'prepare', view, after, operations, commit: this.delivered, sentAt });
  }

  #onPrepare(from: NodeId, { view, after, operations, commit, sentAt }: Of<'prepare'>): void {
    if (view < this.view) return;
    this.#candidacy.heard(from);
    if (view > this.view || this.status !== 'normal') {
      this.joinView(view, from, sentAt);
      return;
    }
    if (after <= this.log.op) for (const operation of operations.slice(this.log.op - after)) this.log.add(operation);
    this.#commit(commit);
    this.#send(from, { type: 'prepare-ok', view, op: this.log.op, sentAt });
  }

  /** An operation is committed once a majority has it, with all before it, in this view. */
  #onPrepareOk(from: NodeId, { view, op, sentAt }: Of<'prepare-ok'>): void {
    if (view !== this.view || !this.#isPrimary) return;
    this.#candidacy.hearing.answered(from, sentAt);
    if (op <= (this.#prepared.get(from) ?? -1)) return;
    this.#prepared.set(from, op);
    this.#flow.answered(from);
    this.#commit(
      this.reachedByQuorum((node) => (node === this.env.self ? this.log.op : (this.#prepared.get(node) ?? 0))),
    );
    this.#prepare(from);
  }

  #commit(upTo: number): void {
    while (this.delivered < upTo) {
      const next = this.log.at(this.delivered + 1);
      if (next === undefined) break;
      this.deliver(next.command);
      this.env.probe('commit', this.delivered);
      if (this.delivered - this.log.checkpoint.op < this.settings.checkpointEvery) continue;
      this.log.take({ op: this.delivered, state: this.save() });
    }
  }

  // State transfer (5.2).

  /**
   * A replica that missed the start of a view keeps its log until it has that of the new view: it may hold operations that are
   * committed, and count among those that hold them.
   */
  protected joinView(view: number, primary: NodeId, sentAt: number): void {
    this.#send(primary, { type: 'get-state', view, sentAt });
  }

  #onGetState(from: NodeId, { view, sentAt }: Of<'get-state'>): void {
    if (view !== this.view || !this.#isPrimary) return;
    this.#candidacy.hearing.answered(from, sentAt);
    this.#sendState(from);
  }

  #sendState(to: NodeId): void {
    if (!this.#flow.mayAsk(to)) return;
    this.cover('state-sent');
    this.#send(to, { type: 'start-view', sentAt: this.#candidacy.hearing.stamp(), ...this.#state() });
  }

  #state(): ViewState {
    return { view: this.view, log: this.log.save(), commit: this.delivered };
  }

  // View changes (4.2).

  #startViewChange(view: number): void {
    const hasLed = this.#isPrimary;
    this.view = view;
    this.status = 'view-change';
    this.#startViewChanges.clear();
    this.#doViewChanges.clear();
    this.#candidacy.heard(null);
    this.#candidacy.wait();
    this.env.probe('role', this.status);
    this.env.probe('term', view);
    if (hasLed) this.doubt('the view ended before the operation was committed');
    for (const node of this.nodes) this.#send(node, { type: 'start-view-change', view });
  }

  /** Once a majority has requested the view, sends DOVIEWCHANGE with the log to its primary. */
  #onStartViewChange(from: NodeId, { view }: Of<'start-view-change'>): void {
    if (view > this.view) this.#startViewChange(view);
    if (view !== this.view || this.status !== 'view-change') return;
    this.#startViewChanges.add(from);
    const primary = this.primary();
    if (!this.isQuorum(this.#startViewChanges)) return;
    if (primary !== this.env.self && !this.#flow.mayAsk(primary)) return;
    this.#send(primary, { type: 'do-view-change', lastNormal: this.#lastNormal, ...this.#state() });
  }

  #onDoViewChange(from: NodeId, message: Of<'do-view-change'>): void {
    const { view } = message;
    if (view > this.view) this.#startViewChange(view);
    if (view !== this.view || this.status !== 'view-change') return;
    this.#doViewChanges.set(from, message);
    if (!this.isQuorum(this.#doViewChanges)) return;
    const all = [...this.#doViewChanges.values()];
    this.#adopt({ view, log: this.newLog(all), commit: Math.max(...all.map(({ commit }) => commit)) });
    this.env.explain?.(
      `view ${view}`,
      `starts view ${view} with a log up to ${this.log.op}, chosen from ${byNode(this.#doViewChanges, ({ log, lastNormal }) => `up to ${lastOp(log)} of view ${lastNormal}`)}`,
    );
    for (const peer of this.env.peers) {
      this.#send(peer, { type: 'start-view', sentAt: this.#candidacy.hearing.stamp(), ...this.#state() });
    }
  }

  /** Chooses the log with the latest normal view; on a tie, the longest. */
  protected newLog(all: readonly Of<'do-view-change'>[]): SavedLog {
    const [best] = all.toSorted((a, b) => b.lastNormal - a.lastNormal || lastOp(b.log) - lastOp(a.log));
    return best?.log ?? this.log.save();
  }

  #onStartView(from: NodeId, { sentAt, ...state }: Of<'start-view'>): void {
    const { view, log } = state;
    const isNews = view > this.view || this.status !== 'normal' || lastOp(log) > this.log.op;
    if (view < this.view || !isNews) return;
    this.#adopt(state);
    this.#send(from, { type: 'prepare-ok', view, op: this.log.op, sentAt });
  }

  #adopt({ view, log, commit }: ViewState): void {
    invariant(lastOp(log) >= this.delivered, () => ({
      reason: `view ${view} lacks operations that are committed`,
      slots: [this.delivered],
      terms: [view],
    }));
    this.log.replace(log);
    if (log.checkpoint.op > this.delivered) {
      this.restore(log.checkpoint.state);
      this.env.probe('commit', this.delivered);
    }
    this.enterView(view);
    this.#commit(commit);
  }

  protected enterView(view: number): void {
    this.view = this.#lastNormal = view;
    this.status = 'normal';
    this.forgetPrepared(this.#prepared);
    if (this.#isPrimary) this.#candidacy.elected();
    else this.#candidacy.heard(this.primary());
    this.#candidacy.wait();
    this.env.probe('term', view);
    this.env.probe('role', this.#isPrimary ? 'primary' : 'backup');
  }

  /** A backup may have replaced what it had in an earlier view. */
  protected forgetPrepared(prepared: Map<NodeId, number>): void {
    prepared.clear();
  }

  // Recovery (4.3).

  /** The number of starts is the nonce: a counter on disk, as the paper proposes. */
  get #nonce(): number {
    return this.#crashes[this.env.self] ?? 1;
  }

  #recover(): void {
    if (!this.#flow.mayAsk(this.env.self)) return;
    for (const peer of this.env.peers) this.#send(peer, { type: 'recovery', nonce: this.#nonce });
  }

  #onRecovery(from: NodeId, { nonce }: Of<'recovery'>): void {
    if (this.status !== 'normal') return;
    const state = this.knowsLatest() ? this.#state() : null;
    this.#send(from, { type: 'recovery-response', nonce, view: this.view, state });
  }

  /** Only the primary has every operation that the replica may have acknowledged. */
  protected knowsLatest(): boolean {
    return this.#isPrimary;
  }

  #onRecoveryResponse(from: NodeId, response: RecoveryResponse): void {
    if (this.status !== 'recovering' || !this.isAnswer(response.nonce, this.#nonce)) return;
    this.#responses.set(from, response);
    const state = this.isQuorum(this.#responses) ? this.recovered([...this.#responses.values()]) : null;
    if (state === null) return;
    this.env.explain?.(
      `view ${state.view}`,
      `recovers in view ${state.view} with a log up to ${lastOp(state.log)}, after responses from ${[...this.#responses.keys()].sort().join(', ')}`,
    );
    this.cover('recovered');
    this.#adopt(state);
  }

  protected isAnswer(nonce: number, own: number): boolean {
    return nonce === own;
  }

  /** The state sent by the primary of the latest view in any response; null if that primary has not responded. */
  protected recovered(responses: readonly RecoveryResponse[]): ViewState | null {
    const latest = Math.max(...responses.map(({ view }) => view));
    return responses.find(({ view, state }) => view === latest && state !== null)?.state ?? null;
  }

  override inspect(): VrState {
    const { status, view, log } = this;
    const [nonce, responses] = [this.#nonce, this.#responses];
    return { ...super.inspect(), status, isPrimary: this.#isPrimary, view, log, nonce, responses };
  }
}
