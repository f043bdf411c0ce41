/**
 * A Dynamo-style key-value store with a consistency level for each request. Each key has three replicas. Any node can
 * coordinate a request, which it sends to those three.
 *
 * Guarantees, under any network, clock and crash faults:
 * - If all writes of a key are at QUORUM or ALL, its reads at those levels are linearizable, though there is no leader
 *   and no order of commands. Such a write is on the disks of a majority of the replicas before it is acknowledged, and
 *   so is the value that a read returns.
 * - At ONE, a read returns some value that was written, and nothing more is guaranteed. Connected nodes converge.
 * - ADAPTIVE uses QUORUM if that succeeds in time, else ONE, and the response says which.
 *
 * An unacknowledged write may appear later. There is no compare-and-set, which registers alone cannot implement
 * (Herlihy, "Wait-free synchronization", 1991).
 *
 * Assumptions: nodes crash and restart with what they synced. Messages may be lost, delayed, duplicated and reordered,
 * but not forged. The set of nodes is fixed. A deleted key keeps its tombstone forever.
 *
 * Algorithm: a write asks a majority for their newest version, and stores a newer one on a majority. A read writes the
 * newest version that it found back to a majority before it responds, unless a majority has it already; otherwise a
 * later read could miss it (Attiya, Bar-Noy and Dolev, "Sharing memory robustly in message-passing systems", 1995;
 * Lynch and Shvartsman, 1997, for multiple writers). The ring, the levels, read repair, hinted handoff and anti-entropy
 * are from DeCandia et al., "Dynamo" (2007).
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
import { Coverage } from '../../parts/coverage.ts';
import { ComparingTurns } from '../../parts/comparing.ts';
import { settingsFrom } from '../../parts/settings.ts';
import { isNewer, neverWritten, type Compare, type QuorumMessage, type QuorumState, type Version } from './messages.ts';
import { Replica } from './replica.ts';
import { parseRequest, type ParsedRequest, type Level } from './requests.ts';
import { Ring } from './ring.ts';
import { defaultSettings, type QuorumSettings } from './settings.ts';
import { firstNumber } from '../../parts/fresh-numbers.ts';
import { byNode } from '../../parts/explain.ts';

/** A request at its coordinator. After the response, the operation continues until all replicas have the version. */
interface Operation {
  readonly number: number;
  readonly parsed: ParsedRequest;
  readonly replicas: readonly NodeId[];
  /** Null once the client has its response. */
  client: RequestId | null;
  /** ADAPTIVE becomes ONE when QUORUM took too long. */
  level: Level;
  since: number;
  /** The version that each replica reported. */
  readonly have: Map<NodeId, Version>;
  /** The version to store on all replicas. Null during the query phase. */
  version: Version | null;
  readonly stored: Set<NodeId>;
}

export class QuorumStore implements Protocol<QuorumMessage> {
  protected readonly env: Env<QuorumMessage>;
  protected readonly settings: QuorumSettings;
  protected readonly replica: Replica;
  readonly #ring: Ring;
  /** The peers that share keys with this node, discovered as keys arrive. */
  readonly #neighbours: NodeId[] = [];
  readonly #operations = new Map<number, Operation>();
  /** At least the time of every version that this node has seen. */
  #time = 0;
  #number: number;
  readonly #turns: ComparingTurns;
  readonly #coverage: Coverage;

  constructor(env: Env<QuorumMessage>, settings: QuorumSettings) {
    this.env = env;
    this.#coverage = new Coverage(env);
    this.settings = settings;
    this.replica = this.createReplica();
    this.#turns = new ComparingTurns(settings.buckets);
    this.#ring = new Ring([env.self, ...env.peers], settings.copies);
    // 32 random bits for each start, plus a counter: unique across all nodes, without using the disk.
    this.#number = firstNumber(env);
  }

  protected createReplica(): Replica {
    return new Replica(this.env.disk);
  }

  start(recovered: DiskImage): void {
    this.replica.recover(recovered);
    for (const [key, { time }] of this.replica.versions) {
      this.#advanceTime(time);
      this.#meet(key);
    }
    this.env.setTimer('compare', this.settings.compareMs);
  }

  inspect(): QuorumState {
    return { versions: this.replica.versions, replicasOf: (key) => this.#ring.replicasOf(key) };
  }

  onSynced(ticket: SyncTicket): void {
    this.replica.synced(ticket);
  }

  onTimer(name: string): void {
    if (name === 'compare') this.#compare();
    else if (name === 'retry') this.#retry();
  }

  onMessage(from: NodeId, message: QuorumMessage): void {
    switch (message.type) {
      case 'have':
        this.#onHave(from, message.number, message.version);
        break;
      case 'stored':
        this.#onStored(from, message.number);
        break;
      case 'compare':
        this.#onCompare(from, message);
        break;
      default:
        this.#serve(from, message);
    }
  }

  // As a replica

  #serve(from: NodeId, message: Extract<QuorumMessage, { readonly type: 'ask' | 'store' }>): void {
    const { number, key } = message;
    if (message.type === 'store') {
      this.#advanceTime(message.version.time);
      this.#meet(key);
      this.replica.take(key, message.version);
      this.whenKept(() => this.#respond(from, { type: 'stored', number }));
      return;
    }
    const version = this.replica.get(key);
    // A version that is not on disk yet could be lost after a client has read it.
    this.whenKept(() => this.#respond(from, { type: 'have', number, version }));
  }

  protected whenKept(callback: () => void): void {
    this.replica.whenDurable(callback);
  }

  #respond(to: NodeId, message: QuorumMessage): void {
    if (to === this.env.self) this.onMessage(to, message);
    else this.env.send(to, message);
  }

  // As a coordinator

  onRequest(id: RequestId, request: Request): void {
    const parsed = parseRequest(request, this.settings.level);
    if (typeof parsed === 'string') {
      this.env.reply(id, { type: 'fail', error: parsed });
      return;
    }
    const operation: Operation = {
      number: ++this.#number,
      parsed,
      replicas: this.#ring.replicasOf(parsed.key),
      client: id,
      level: parsed.level,
      since: this.env.monotonicNow(),
      have: new Map(),
      version: null,
      stored: new Set(),
    };
    if (this.#operations.size === 0) this.env.setTimer('retry', this.settings.retryMs);
    this.#operations.set(operation.number, operation);
    this.#send(operation);
  }

  /** Queries the replicas that have not responded, or sends them the version that they lack. */
  #send(operation: Operation): void {
    const { number, parsed, replicas, have, version, stored } = operation;
    const { key } = parsed;
    for (const replica of replicas) {
      // This node may be one of the replicas, respond synchronously, and advance the operation.
      if (operation.version !== version) return;
      if (version === null ? have.has(replica) : stored.has(replica)) continue;
      const message: QuorumMessage =
        version === null ? { type: 'ask', number, key } : { type: 'store', number, key, version };
      if (replica === this.env.self) this.#serve(replica, message);
      else this.env.send(replica, message);
    }
  }

  #onHave(from: NodeId, number: number, version: Version): void {
    this.#advanceTime(version.time);
    const operation = this.#operations.get(number);
    if (operation === undefined) return;
    if (operation.version === null) {
      operation.have.set(from, version);
      this.#advance(operation);
    } else if (!isNewer(operation.version, version)) {
      this.#onStored(from, number);
    }
  }

  #onStored(from: NodeId, number: number): void {
    const operation = this.#operations.get(number);
    if (operation === undefined) return;
    if (operation.version === null) return;
    operation.stored.add(from);
    this.#advance(operation);
  }

  #advance(operation: Operation): void {
    const { parsed, replicas, have, stored } = operation;
    const isWrite = parsed.f === 'write';
    if (operation.version === null) {
      if (have.size < this.needed(operation.level, isWrite)) return;
      // A read at ONE returns the first response. The other responses are still needed for read repair.
      if (!isWrite && operation.level === 'one') this.#reply(operation, newest(have));
      if (operation.client === null && have.size < replicas.length) return;
      this.#agree(operation);
    }
    const { version, level } = operation;
    if (version === null) return;
    if (stored.size >= (isWrite ? this.needed(level, false) : this.writeBack(level))) this.#reply(operation, version);
    if (stored.size === replicas.length) this.#operations.delete(operation.number);
  }

  /** Chooses the version to store on all replicas, and sends it to those that lack it. */
  #agree(operation: Operation): void {
    const { parsed, have, stored, number, client } = operation;
    const found = newest(have);
    const isWrite = parsed.f === 'write';
    const version = isWrite ? { time: this.timeAfter(found), by: number, value: parsed.value } : found;
    operation.version = version;
    if (!isWrite) {
      for (const [replica, held] of have) if (!isNewer(version, held)) stored.add(replica);
      if (stored.size < have.size) this.#coverage.pass(client === null ? 'read-repair' : 'write-back');
      // Replicas that have not responded yet may have it; `retry` takes care of them.
      if (stored.size === have.size) return;
    }
    this.#send(operation);
  }

  /**
   * The number of replicas that must respond. A write's query phase needs only a quorum to follow all earlier writes.
   */
  protected needed(level: Level, isAboutToWrite: boolean): number {
    if (level === 'one') return 1;
    return level === 'all' && !isAboutToWrite ? this.#copies : this.quorum;
  }

  /** The number of replicas that must have the version that a read returns. */
  protected writeBack(level: Level): number {
    return level === 'one' ? 1 : this.quorum;
  }

  get #copies(): number {
    return Math.min(this.settings.copies, this.env.peers.length + 1);
  }

  /** The size of a majority of the replicas. */
  protected get quorum(): number {
    return Math.floor(this.#copies / 2) + 1;
  }

  /** A time above all that this node has seen, and so above `found`. */
  protected timeAfter(_found: Version): number {
    return ++this.#time;
  }

  #reply(operation: Operation, { time, by, value }: Version): void {
    const { client, level } = operation;
    if (client === null) return;
    operation.client = null;
    const kept = level === 'adaptive' ? 'quorum' : level;
    const { parsed, replicas, have, stored } = operation;
    this.env.explain?.(
      parsed.key,
      `completes a ${parsed.f} of ${parsed.key} at level ${level} with ${JSON.stringify(value)} (time ${time}): of ${replicas.length} replicas, ${have.size} had reported a version (${byNode(have, (one) => `time ${one.time}`)}), and ${stored.size} had confirmed this one`,
    );
    this.env.reply(client, { type: 'ok', value: { value, level: kept, version: [time, by] } });
  }

  #retry(): void {
    const now = this.env.monotonicNow();
    const { patienceMs, hintMs, retryMs } = this.settings;
    for (const operation of [...this.#operations.values()]) {
      const waited = now - operation.since;
      const isRead = operation.parsed.f === 'read';
      if (operation.client !== null) {
        if (waited >= patienceMs) this.#giveUp(operation, now);
      } else if (waited >= (isRead ? patienceMs : hintMs)) {
        if (operation.version === null) this.#agree(operation);
        this.#operations.delete(operation.number);
      }
      if (!this.#operations.has(operation.number)) continue;
      if (operation.client === null && !isRead) this.#coverage.pass('hint');
      this.#send(operation);
    }
    if (this.#operations.size > 0) this.env.setTimer('retry', retryMs);
  }

  /** Handles a timeout. */
  #giveUp(operation: Operation, now: number): void {
    const { client, level, parsed, version, number } = operation;
    if (client === null) return;
    if (level === 'adaptive') {
      this.#coverage.pass('level-lowered');
      operation.level = 'one';
      operation.since = now;
      this.#advance(operation);
      return;
    }
    operation.client = null;
    const error = `too few replicas responded for level ${level}`;
    const isInDoubt = parsed.f === 'write' && version !== null;
    this.env.reply(client, isInDoubt ? this.inDoubt(error) : { type: 'fail', error });
    if (!isInDoubt) this.#operations.delete(number);
  }

  /** Some replica may have the write, and would then spread it to the others. */
  protected inDoubt(error: string): { readonly type: 'info' | 'fail'; readonly error: string } {
    return { type: 'info', error };
  }

  #advanceTime(time: number): void {
    if (time > this.#time) this.#time = time;
  }

  // Anti-entropy

  #meet(key: string): void {
    for (const node of this.#ring.replicasOf(key)) {
      if (node !== this.env.self && !this.#neighbours.includes(node)) this.#neighbours.push(node);
    }
  }

  #compare(): void {
    this.env.setTimer('compare', this.settings.compareMs);
    const turn = this.#turns.next(this.#neighbours);
    if (turn === undefined) return;
    const { peer, bucket } = turn;
    const stamps = [...this.#shared(peer, bucket)].map(([key, { time, by }]) => [key, time, by] as const);
    this.env.send(peer, { type: 'compare', bucket, stamps });
  }

  #onCompare(from: NodeId, { bucket, stamps }: Compare): void {
    const theirs = new Map(stamps.map(([key, time, by]) => [key, { time, by }]));
    for (const [key, version] of this.#shared(from, bucket)) {
      if (!isNewer(version, theirs.get(key) ?? neverWritten)) continue;
      this.#coverage.pass('compared');
      this.env.send(from, { type: 'store', number: 0, key, version });
    }
  }

  *#shared(peer: NodeId, bucket: number): Iterable<readonly [string, Version]> {
    for (const entry of this.replica.versions) {
      const [key] = entry;
      if (this.#turns.has(bucket, key) && this.#ring.replicasOf(key).includes(peer)) yield entry;
    }
  }
}

function newest(have: ReadonlyMap<NodeId, Version>): Version {
  let found = neverWritten;
  for (const version of have.values()) if (isNewer(version, found)) found = version;
  return found;
}

/** Returns a factory for nodes of the store or of a variant. Invalid settings throw a RangeError. */
export function creating(
  Kind: new (env: Env<QuorumMessage>, settings: QuorumSettings) => QuorumStore,
): CreateProtocol<QuorumMessage> {
  return (env, settings: Readonly<Record<string, Json>> = {}) => new Kind(env, settingsFrom(defaultSettings, settings));
}
