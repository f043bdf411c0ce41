/**
 * CRDT replication: every node has a copy of every object, and updates it without coordination.
 *
 * Guarantees, under any network, clock and crash faults: copies that have seen the same updates are in the same state,
 * and connected copies eventually see the same updates (strong eventual consistency). Each type defines what that state
 * is (`types/`). An acknowledged update is never lost. Every node serves its clients, whatever happens to the others.
 *
 * Assumptions: nodes crash and restart with what they synced. Messages may be lost, delayed, duplicated and reordered.
 *
 * Follows Shapiro, Preguiça, Baquero and Zawirski, "Conflict-free replicated data types" (SSS 2011). Updates propagate
 * by algorithm 2 of Almeida, Shoker and Baquero, "Delta state replicated data types" (2018): a node counts the changes
 * to its copies (its c), and tracks how many each neighbour has acknowledged (its A). The setting `ship` selects what
 * is sent: full states, deltas, or operations, which must be applied exactly once and in causal order.
 *
 * Nothing is sent before it is on disk, so no two updates ever get the same timestamp, even after a crash.
 */

import { LogicalClock, type Timestamp } from '../../parts/clocks.ts';
import { Durable } from '../../parts/durable.ts';
import { Flow } from '../../parts/flow.ts';
import { Narrator } from '../../parts/narrator.ts';
import { settingsFrom } from '../../parts/settings.ts';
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
import { merges, updates } from './narration.ts';
import { Refusal, union, type DataType } from './types/data-type.ts';
import { dataTypes, type DataTypes } from './types/index.ts';

export interface ReplicaSettings {
  /** What replicas send each other: `states`, `deltas` or `operations`. */
  readonly ship: string;
  readonly gossipMs: number;
}

export const replicaDefaults: ReplicaSettings = { ship: 'deltas', gossipMs: 100 };

/** An operation as all copies apply it. `id` is the client's id for it, if it has one. */
export type Applied = { readonly at: Timestamp; readonly id: Json; readonly operation: Json };

/** A change to a copy. `number` is the node's c after it. */
interface News {
  readonly number: number;
  readonly delta: Json;
}

/** The ids of updates, by timestamp. */
type Seen = Readonly<Record<string, Json>>;

/** One node's copy of an object. */
export type Copy = {
  readonly state: Json;
  /** The updates that are in the state. */
  readonly seen: Seen;
  /** The node's c when it changed last. */
  readonly number: number;
  /** All operations, each with the node's c. Kept only if operations are shipped. */
  readonly operations: readonly (Applied & { readonly number: number })[];
};

/** A change to an object: a delta to merge, and the operations that produced it. */
interface Change {
  readonly delta: Json;
  readonly seen: Seen;
  readonly operations: readonly Applied[];
}

/** A change as it is sent to a neighbour. */
type Shipped = { readonly key: string } & (
  | { readonly delta: Json; readonly seen: Seen }
  | { readonly operations: readonly Applied[] }
);

/** `upTo` is the sender's c, which the acknowledgement echoes. */
export type ReplicaMessage =
  | { readonly type: 'changes'; readonly at: Timestamp; readonly upTo: number; readonly changes: readonly Shipped[] }
  | { readonly type: 'merged'; readonly upTo: number };

/** On disk. */
type Kept = { readonly copy: Copy; readonly at: Timestamp };

/** What `inspect` gives. */
export interface ReplicaState {
  readonly copies: ReadonlyMap<string, Copy>;
  readonly narrator: Narrator;
}

export class Replica implements Protocol<ReplicaMessage> {
  protected readonly env: Env<ReplicaMessage>;
  protected readonly clock: LogicalClock;
  protected readonly copies = new Map<string, Copy>();
  /** Deltas since this node has started, by object. */
  protected readonly news = new Map<string, readonly News[]>();
  readonly #types: DataTypes;
  readonly #settings: ReplicaSettings;
  readonly #disk: Durable;
  readonly #flow: Flow;
  readonly #narrator = new Narrator();
  /** c, and what it was when this node started. */
  #count = 0;
  #startedAt = 0;
  /** A: the value of c that each neighbour has acknowledged. */
  readonly #merged = new Map<NodeId, number>();

  constructor(env: Env<ReplicaMessage>, settings: ReplicaSettings, types: DataTypes) {
    this.env = env;
    this.clock = new LogicalClock(env);
    this.#types = types;
    this.#settings = settings;
    this.#disk = new Durable(env.disk);
    this.#flow = new Flow(env);
  }

  start({ values }: DiskImage): void {
    for (const [key, value] of values) {
      const { copy, at } = value as Kept;
      this.copies.set(key, copy);
      this.recover(at);
      this.#count = Math.max(this.#count, copy.number);
    }
    this.#startedAt = this.#count;
    this.env.setTimer('gossip', this.#settings.gossipMs);
  }

  /** Advances the clock past every timestamp that this node may have sent. */
  protected recover(at: Timestamp): void {
    this.clock.heard(at);
  }

  // Clients

  inspect(): ReplicaState {
    return { copies: this.copies, narrator: this.#narrator };
  }

  onRequest(id: RequestId, { f, key = '', value = null }: Request): void {
    const type = this.#types[key.slice(0, key.indexOf(':'))];
    if (type === undefined) {
      const known = Object.keys(this.#types).join(', ');
      const error = `unknown operation "${f}" on "${key}": keys begin with a type and a colon (known: ${known})`;
      this.env.reply(id, { type: 'fail', error });
      return;
    }
    const fields = (value ?? {}) as Readonly<Record<string, Json>>;
    const operation = f === 'read' ? null : type.prepare(this.copyOf(key, type).state, { f, value: fields });
    if (operation instanceof Refusal) {
      this.env.reply(id, { type: 'fail', error: operation.why });
      return;
    }
    if (f !== 'read') {
      const at = this.clock.next();
      const before = this.copyOf(key, type);
      this.#apply(key, type, [{ at, id: fields['id'] ?? at, operation }]);
      this.#narrator.tell(() => updates({ key, type, before, after: this.copyOf(key, type) }, f, value, at));
    }
    const { state, seen } = this.copyOf(key, type);
    this.whenKept(() => {
      this.env.reply(id, { type: 'ok', value: { seen: Object.values(seen), state: type.value(state) } });
    });
  }

  protected copyOf(key: string, { empty }: DataType): Copy {
    return this.copies.get(key) ?? { state: empty, seen: {}, number: 0, operations: [] };
  }

  // Updates

  /** Applies operations, which must be in causal order. */
  #apply(key: string, type: DataType, operations: readonly Applied[]): void {
    for (const applied of operations) {
      const { at, id, operation } = applied;
      const delta = type.delta(this.copyOf(key, type).state, operation, at);
      this.#change(key, type, { delta, seen: { [at]: id }, operations: [applied] });
    }
  }

  /** Merges a delta, or a state, and keeps it for the neighbours. */
  #change(key: string, type: DataType, { delta, seen, operations }: Change): void {
    const { ship } = this.#settings;
    const copy = this.copyOf(key, type);
    const isNews = Object.keys(seen).some((at) => copy.seen[at] === undefined);
    const number = isNews ? ++this.#count : copy.number;
    const shipped = ship === 'operations' && isNews ? operations.map((one) => ({ ...one, number })) : [];
    this.copies.set(key, {
      state: type.merge(copy.state, delta),
      seen: union(copy.seen, seen),
      number,
      operations: [...copy.operations, ...shipped],
    });
    if (!isNews) return;
    if (ship === 'deltas') this.news.set(key, [...(this.news.get(key) ?? []), { number, delta }]);
    this.#disk.put(key, { copy: this.copyOf(key, type), at: this.clock.next() });
  }

  // Neighbours

  onTimer(): void {
    const upTo = this.#count;
    for (const peer of this.env.peers) {
      const from = this.#merged.get(peer) ?? 0;
      if (from === upTo || !this.#flow.mayAsk(peer)) continue;
      const changes = [...this.copies].flatMap(([key, copy]) =>
        copy.number > from ? [this.#since(from, key, copy)] : [],
      );
      const at = this.clock.next();
      this.whenKept(() => {
        this.env.send(peer, { type: 'changes', at, upTo, changes });
      });
    }
    this.env.setTimer('gossip', this.#settings.gossipMs);
  }

  /** The changes to a copy since the node's c was `from`. */
  #since(from: number, key: string, { state, seen, operations }: Copy): Shipped {
    const { ship } = this.#settings;
    if (ship === 'operations') return { key, operations: operations.filter(({ number }) => number > from) };
    const type = this.#typeOf(key);
    const deltas = (this.news.get(key) ?? []).filter(({ number }) => number > from).map(({ delta }) => delta);
    // There are no deltas for changes from before the node started.
    const needsFullState = ship === 'states' || from < this.#startedAt;
    const delta = needsFullState ? state : deltas.reduce((one, other) => type.merge(one, other), type.empty);
    return { key, delta, seen };
  }

  #typeOf(key: string): DataType {
    return this.#types[key.slice(0, key.indexOf(':'))] as DataType;
  }

  onMessage(from: NodeId, message: ReplicaMessage): void {
    const { upTo } = message;
    if (message.type === 'merged') {
      this.#merged.set(from, Math.max(upTo, this.#merged.get(from) ?? 0));
      this.#flow.answered(from);
      return;
    }
    this.clock.heard(message.at);
    for (const change of message.changes) this.#merge(from, change);
    this.whenKept(() => {
      this.env.send(from, { type: 'merged', upTo });
    });
  }

  #merge(from: NodeId, shipped: Shipped): void {
    const { key } = shipped;
    const type = this.#typeOf(key);
    const copy = this.copyOf(key, type);
    if ('delta' in shipped) this.#change(key, type, { ...shipped, operations: [] });
    else {
      const isNew = (one: Applied): boolean => this.isNew(copy, one);
      this.#apply(key, type, shipped.operations.filter(isNew));
    }
    const sent = 'delta' in shipped ? shipped.delta : shipped.operations;
    this.#narrator.tell(() => merges({ key, type, before: copy, after: this.copyOf(key, type) }, from, sent));
  }

  protected isNew({ seen }: Copy, { at }: Applied): boolean {
    return seen[at] === undefined;
  }

  /** Nothing is sent or acknowledged before it is durable. */
  protected whenKept(callback: () => void): void {
    this.#disk.whenDurable(callback);
  }

  onSynced(ticket: SyncTicket): void {
    this.#disk.synced(ticket);
  }
}

/** Returns a factory for replicas of the given class, with `types` overriding the default types. */
export const creating =
  (Kind: typeof Replica = Replica, types: Partial<DataTypes> = {}): CreateProtocol<ReplicaMessage> =>
  (env, overrides = {}) =>
    new Kind(env, settingsFrom(replicaDefaults, overrides), { ...dataTypes, ...types } as DataTypes);
