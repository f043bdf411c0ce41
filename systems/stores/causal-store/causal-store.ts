/**
 * A fully replicated key-value store that is always available and causally consistent.
 *
 * Guarantees, under any network, clock and crash faults:
 * - No client sees a write without all writes that causally precede it.
 * - A session that carries its clock from node to node gets all four session guarantees.
 * - Nodes with the same writes hold the same values, and connected nodes converge on the same writes. Since the writes
 *   of a key have one order that respects causality, this is causal convergence (CCv).
 * - An acknowledged write is never lost.
 * - A request is rejected only under overload, or if its session has seen writes that this node does not receive within
 *   `waitMs`. Nothing else waits for other nodes.
 *
 * Assumptions: nodes crash and restart with what they synced. Messages may be lost, delayed, duplicated and reordered,
 * but not forged. Clients send back the clock that they were given. The set of nodes is fixed; if one is gone
 * permanently, the others retain their writes for it, up to `maxRetained`.
 *
 * Algorithm: writes are broadcast with vector clocks and delivered by the rule of Birman, Schiper and Stephenson
 * ("Lightweight causal and atomic group multicast", 1991; VT(p), VT(m) and the delay queue are theirs), as in Ahamad,
 * Neiger, Burns, Kohli and Hutto ("Causal memory: definitions, implementation, and programming", 1995). Of concurrent
 * writes to a key, the later in Lamport time wins, with ties broken by node, and clients carry a context, as in COPS
 * (Lloyd, Freedman, Kaminsky and Andersen, "Don't settle for eventual", 2011). For the reason, see Terry et al.,
 * "Session guarantees for weakly consistent replicated data" (1994). Anti-entropy recovers lost writes from any node
 * that has them (Demers et al., "Epidemic algorithms for replicated database maintenance", 1987).
 *
 * No write is visible before it is durable: a node delivers only the synced part of its log. So its state always
 * reflects a prefix of the log, and a sequence number is never reused.
 */

import { invariant } from '../../../src/definitions/protocol.ts';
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
import { DelayQueue } from './delay-queue.ts';
import { WriteLog } from './log.ts';
import { numberOf, type CausalMessage, type Version, type Write, type Writes } from './messages.ts';
import { operationOf, type Operation } from './requests.ts';
import { Coverage } from '../../parts/coverage.ts';
import { settingsFrom } from '../../parts/settings.ts';
import { defaultSettings, type CausalSettings } from './settings.ts';
import { entry, within, withEntry, type VectorTime } from '../../parts/vector-time.ts';
import { formatVector } from '../../parts/explain.ts';

/** A request of a session that has seen more than this node. */
interface Waiting {
  readonly id: RequestId;
  readonly operation: Operation;
  readonly until: number;
}

/** What `inspect` gives. */
export interface CausalState {
  readonly versions: ReadonlyMap<string, Version>;
}

export class CausalStore implements Protocol<CausalMessage> {
  protected readonly env: Env<CausalMessage>;
  protected readonly settings: CausalSettings;
  /** VT(p): the writes that are delivered here; all of them are durable. */
  protected vt: VectorTime = {};
  readonly #nodes: readonly NodeId[];
  readonly #log: WriteLog;
  readonly #queue: DelayQueue;
  readonly #versions = new Map<string, Version>();
  /** The writes in the log, whether delivered or still waiting for a sync. */
  #logged: VectorTime = {};
  /** The greatest Lamport time in the log. */
  #time = 0;
  /** Writes of the log below this position are delivered. */
  #delivered = 0;
  /** Writes of the log below this position are durable at all nodes. */
  #stable = 0;
  /** Clients' writes that wait for a sync, by position in the log. */
  readonly #due = new Map<number, RequestId>();
  #waiting: Waiting[] = [];
  /** The latest known vector clock of each peer. */
  readonly #known = new Map<NodeId, VectorTime>();
  /** Peers that have more writes for this node than fitted into their last message. */
  readonly #haveMore = new Set<NodeId>();
  #turn = 0;
  readonly #coverage: Coverage;

  constructor(env: Env<CausalMessage>, settings: CausalSettings) {
    this.env = env;
    this.#coverage = new Coverage(env);
    this.settings = settings;
    this.#nodes = [env.self, ...env.peers];
    this.#log = new WriteLog(env.disk);
    this.#queue = new DelayQueue(settings.maxQueued);
  }

  start(recovered: DiskImage): void {
    const snapshot = this.#log.recover(recovered);
    if (snapshot !== null) {
      this.vt = this.#logged = snapshot.vt;
      this.#time = snapshot.time;
      for (const [key, version] of snapshot.versions) this.#versions.set(key, version);
    }
    this.#stable = this.#log.first;
    this.#delivered = snapshot?.position ?? this.#log.first;
    for (let position = this.#delivered; position < this.#log.end; position++) this.#count(this.#log.at(position));
    while (this.#delivered < this.#log.durable) this.#deliver(this.#log.at(this.#delivered));
    this.#turn = Math.floor(this.env.random() * this.env.peers.length);
    for (const peer of this.env.peers) this.#requestMissing(peer);
    this.#gossipLater();
  }

  inspect(): CausalState {
    return { versions: this.#versions };
  }

  onMessage(from: NodeId, message: CausalMessage): void {
    if (message.type === 'writes') this.#onWrites(from, message);
    else this.#onHave(from, message.vt);
    this.#log.flush();
  }

  onTimer(name: string): void {
    if (name === 'gossip') this.#gossip();
    else if (name === 'wait') this.#refuseLate();
  }

  onSynced(ticket: SyncTicket): void {
    this.#log.synced(ticket);
    const own: Write[] = [];
    while (this.#delivered < this.#log.durable) {
      const position = this.#delivered;
      const write = this.#log.at(position);
      this.#deliver(write);
      if (write.sender !== this.env.self) continue;
      own.push(write);
      this.#acknowledgeWrite(position);
    }
    this.#broadcast(own);
    this.#askForMore();
    this.#serveWaiting();
    this.#log.flush();
  }

  onRequest(id: RequestId, request: Request): void {
    const operation = operationOf(request, this.#nodes);
    if (typeof operation === 'string') this.env.reply(id, { type: 'fail', error: operation });
    else if (this.hasSeen(operation.clock)) this.#serve(id, operation);
    else this.#wait(id, operation);
    this.#log.flush();
  }

  // Clients

  /** Whether this node has delivered all that a session with this clock has seen. */
  protected hasSeen(clock: VectorTime): boolean {
    return within(clock, this.vt);
  }

  #serve(id: RequestId, operation: Operation): void {
    this.env.explain?.(
      operation.key,
      `serves a ${operation.f} of ${operation.key} for a session that has seen ${formatVector(operation.clock)}, when it has itself applied ${formatVector(this.vt)}`,
    );
    if (operation.f === 'read') {
      const value = this.#versions.get(operation.key)?.value ?? null;
      this.env.reply(id, { type: 'ok', value: { value, clock: this.vt } });
    } else if (this.#log.end - this.#stable >= this.settings.maxRetained) {
      this.#coverage.pass('retains-no-more');
      this.env.reply(id, { type: 'fail', error: 'overloaded: too many writes that other nodes lack' });
    } else {
      this.#due.set(this.#write(operation.key, operation.value), id);
    }
  }

  /** Numbers a client's write and appends it to the log. Returns its position. */
  #write(key: string, value: Json): number {
    const { self } = this.env;
    const vt = withEntry(this.#logged, self, entry(this.#logged, self) + 1);
    return this.#append({ sender: self, vt, time: this.timeFor(key), key, value });
  }

  /** A time above all that this node has seen (Lamport, "Time, clocks, and the ordering of events", 1978). */
  protected timeFor(key: string): number {
    const time = this.#time + 1;
    const present = this.#versions.get(key)?.time ?? 0;
    invariant(time > present, () => ({ reason: `a write of ${key} at ${time}, after one at ${present}`, keys: [key] }));
    return time;
  }

  #acknowledgeWrite(position: number): void {
    const id = this.#due.get(position);
    if (id === undefined) return;
    this.#due.delete(position);
    this.env.reply(id, { type: 'ok', value: { clock: this.vt } });
  }

  #wait(id: RequestId, operation: Operation): void {
    const { maxWaiting, waitMs } = this.settings;
    if (this.#waiting.length >= maxWaiting) {
      this.env.reply(id, { type: 'fail', error: 'overloaded: too many requests wait' });
      return;
    }
    this.#coverage.pass('session-waits');
    this.#waiting.push({ id, operation, until: this.env.monotonicNow() + waitMs });
    if (this.#waiting.length === 1) this.env.setTimer('wait', waitMs);
  }

  #serveWaiting(): void {
    const ready = this.#waiting.filter(({ operation }) => this.hasSeen(operation.clock));
    if (ready.length === 0) return;
    this.#waiting = this.#waiting.filter((request) => !ready.includes(request));
    for (const { id, operation } of ready) this.#serve(id, operation);
  }

  /** All requests have the same timeout, so the oldest expires first. */
  #refuseLate(): void {
    const now = this.env.monotonicNow();
    while (this.#waiting[0] !== undefined && this.#waiting[0].until <= now) {
      const late = this.#waiting.shift();
      if (late === undefined) break;
      this.#coverage.pass('session-refused');
      this.env.reply(late.id, { type: 'fail', error: 'behind: this node lacks what the session has seen' });
    }
    const [next] = this.#waiting;
    // A timer may fire slightly early; waiting at least 1 ms keeps it from spinning.
    if (next !== undefined) this.env.setTimer('wait', Math.max(1, next.until - now));
  }

  // Causal broadcast

  #broadcast(writes: readonly Write[]): void {
    if (writes.length === 0) return;
    for (const peer of this.env.peers) this.env.send(peer, { type: 'writes', writes, more: false });
  }

  #onWrites(from: NodeId, { writes, more }: Writes): void {
    for (const write of writes) this.#receive(write);
    if (!more) return;
    // If asked before these writes are durable, the peer would send them again.
    if (this.#log.durable < this.#log.end) this.#haveMore.add(from);
    else this.#requestMissing(from);
  }

  #receive(write: Write): void {
    const { sender } = write;
    const number = numberOf(write);
    if (sender === this.env.self) {
      const own = entry(this.vt, sender);
      invariant(number <= own, () => `own write ${number} came back, but only ${own} were ever sent`);
    }
    const before = entry(this.#logged, sender);
    if (number <= before) {
      this.#coverage.pass('received-again');
    } else if (number === before + 1 && this.mayDeliver(write, this.#logged)) {
      this.#append(write);
      this.#appendDelayed();
    } else {
      this.#coverage.pass(this.#queue.add(write) ? 'delayed' : 'queue-full');
    }
  }

  /** Moves writes from the delay queue to the log for as long as any is deliverable. */
  #appendDelayed(): void {
    for (let next = this.#nextDelayed(); next !== undefined; next = this.#nextDelayed()) {
      this.#queue.remove(next);
      this.#append(next);
    }
  }

  #nextDelayed(): Write | undefined {
    if (this.#queue.size === 0) return undefined;
    for (const sender of this.env.peers) {
      const write = this.#queue.get(sender, entry(this.#logged, sender) + 1);
      if (write !== undefined && this.mayDeliver(write, this.#logged)) return write;
    }
    return undefined;
  }

  /**
   * Whether all of the write's dependencies from other nodes are here. The caller checks that it is its sender's next.
   */
  protected mayDeliver({ sender, vt }: Write, here: VectorTime): boolean {
    return this.#nodes.every((node) => node === sender || entry(vt, node) <= entry(here, node));
  }

  #append(write: Write): number {
    this.#count(write);
    return this.#log.append(write);
  }

  #count(write: Write): void {
    const { sender, time } = write;
    const before = entry(this.#logged, sender);
    invariant(numberOf(write) === before + 1, () => ({
      reason: `write ${numberOf(write)} of ${sender} follows its write ${before}`,
      nodes: [sender],
    }));
    invariant(this.mayDeliver(write, this.#logged), () => ({
      reason: `write ${numberOf(write)} of ${sender} is here too early`,
      nodes: [sender],
    }));
    this.#logged = withEntry(this.#logged, sender, numberOf(write));
    this.#time = Math.max(this.#time, time);
  }

  /** Delivers the next write of the log. */
  #deliver(write: Write): void {
    const { sender, time, key, value } = write;
    this.#delivered++;
    this.vt = withEntry(this.vt, sender, numberOf(write));
    const present = this.#versions.get(key);
    const isWinner = present === undefined || this.wins(write, present);
    this.env.explain?.(
      key,
      `${isWinner ? 'applies' : 'discards'} ${key} = ${JSON.stringify(value)} (time ${time}, vector ${formatVector(write.vt)})${present === undefined ? '' : `, where it had ${JSON.stringify(present.value)} (time ${present.time})`}; its own vector is now ${formatVector(this.vt)}`,
    );
    if (isWinner) this.#versions.set(key, { time, sender, value });
    else this.#coverage.pass('came-too-late-to-win');
    this.env.probe('applied', this.#delivered);
  }

  /** The last writer wins: by Lamport time, ties by node (Thomas's write rule). */
  protected wins({ time, sender }: Write, present: Version): boolean {
    return time > present.time || (time === present.time && sender > present.sender);
  }

  // Anti-entropy

  #gossipLater(): void {
    this.env.setTimer('gossip', this.settings.gossipMs);
  }

  /** Polls the peers round-robin. */
  #gossip(): void {
    const { peers } = this.env;
    const peer = peers[this.#turn++ % peers.length];
    if (peer !== undefined) this.#requestMissing(peer);
    this.#gossipLater();
  }

  #requestMissing(peer: NodeId): void {
    this.env.send(peer, { type: 'have', vt: this.vt });
  }

  #onHave(from: NodeId, vt: VectorTime): void {
    const own = entry(this.vt, this.env.self);
    const theirs = entry(vt, this.env.self);
    invariant(theirs <= own, () => ({
      reason: `${from} has ${theirs} writes of this node, which has sent ${own}`,
      nodes: [from],
    }));
    // A node's clock never decreases, but messages can be reordered.
    const known = this.#known.get(from) ?? {};
    if (within(known, vt)) this.#known.set(from, vt);
    this.#compact();
    this.#sendMissing(from, vt);
  }

  #askForMore(): void {
    for (const peer of this.#haveMore) this.#requestMissing(peer);
    this.#haveMore.clear();
  }

  /** Sends a peer the writes that it lacks, in causal order. */
  #sendMissing(peer: NodeId, vt: VectorTime): void {
    if (within(this.vt, vt)) return;
    const { maxWritesPerMessage } = this.settings;
    const writes: Write[] = [];
    let more = false;
    for (let position = this.#log.first; position < this.#delivered && !more; position++) {
      const write = this.#log.at(position);
      if (numberOf(write) <= entry(vt, write.sender)) continue;
      if (writes.length < maxWritesPerMessage) writes.push(write);
      else more = true;
    }
    this.#coverage.pass('anti-entropy');
    this.env.send(peer, { type: 'writes', writes, more });
  }

  /** Compacts the writes that all nodes have, once there are enough of them. */
  #compact(): void {
    while (this.#stable < this.#delivered && this.#isEverywhere(this.#log.at(this.#stable))) this.#stable++;
    if (this.#stable - this.#log.first < this.settings.compactEvery) return;
    this.#coverage.pass('log-cut');
    this.#log.compact(this.#stable, {
      position: this.#delivered,
      vt: this.vt,
      time: this.#time,
      versions: [...this.#versions],
    });
  }

  #isEverywhere(write: Write): boolean {
    return this.env.peers.every((peer) => entry(this.#known.get(peer) ?? {}, write.sender) >= numberOf(write));
  }
}

/** Returns a factory for nodes of the store or of a variant. Invalid settings throw a RangeError. */
export function creating(
  Kind: new (env: Env<CausalMessage>, settings: CausalSettings) => CausalStore,
): CreateProtocol<CausalMessage> {
  return (env, settings = {}) => new Kind(env, settingsFrom(defaultSettings, settings));
}
