/**
 * Reliable broadcast: if one node delivers a message, all do, in the order chosen by the setting `order`.
 *
 * Guarantees, under any network, clock and crash faults (Hadzilacos and Toueg, "A modular approach to fault-tolerant
 * broadcasts and related problems", 1994):
 * - Validity: a message that was acknowledged to its sender is delivered.
 * - Uniform agreement: if a node delivers a message, all eventually do, even if that node crashes right away.
 * - Integrity: each message is delivered once, even across restarts, and only if a client sent it.
 * - Order. `fifo`: a node's messages are delivered in the order it sent them. `causal`: and after everything it had
 *   delivered before. `total`: and all nodes deliver in the same order. `none` guarantees no order. A message in flight
 *   to the sequencer when its node crashed is unacknowledged, and may be delivered later or never.
 *
 * Assumptions: nodes crash and restart with what they synced. Messages may be lost, delayed, duplicated and reordered.
 * With `total`, nothing is delivered while the sequencer is unreachable; with the other orders every node can proceed
 * alone.
 *
 * Algorithm: each node numbers its messages. Nodes gossip how many they have from each sender, and send each other the
 * missing ones. Causal order follows Birman, Schiper and Stephenson ("Lightweight causal and atomic group multicast",
 * 1991). Total order uses a fixed sequencer, which broadcasts the messages that the others send it (Défago, Schiper,
 * Urbán, "Total order broadcast and multicast algorithms", 2004, section 4.1). If `order` names a consensus protocol,
 * such as `raft`, that protocol orders the messages: see `by-order.ts`.
 */

import { Durable } from '../../parts/durable.ts';
import { Flow } from '../../parts/flow.ts';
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
import { firstNumber } from '../../parts/fresh-numbers.ts';
import { within } from '../../parts/vector-time.ts';
import { formatVector } from '../../parts/explain.ts';

export interface BroadcastSettings {
  /** `none`, `fifo`, `causal` or `total`. */
  readonly order: string;
  readonly gossipMs: number;
  /** The maximum number of messages in one gossip response. */
  readonly messagesMost: number;
}

export const broadcastDefaults: BroadcastSettings = { order: 'causal', gossipMs: 100, messagesMost: 200 };

/** A message count for each sender. */
export type Counts = Readonly<Record<NodeId, number>>;

/** A client's message. Its `name` is unique. */
export type Letter = { readonly name: string; readonly topic: string; readonly id: Json };

/** A letter as broadcast: `number` is the sender's sequence number, and `after` is what the sender had delivered. */
export type Message = Letter & { readonly from: NodeId; readonly number: number; readonly after: Counts };

export type BroadcastMessage =
  | { readonly type: 'messages'; readonly messages: readonly Message[] }
  /** The sender's digest; requests the messages that it lacks. */
  | ({ readonly type: 'have' } & Had)
  /** `after` was sent by the same node before, and is not known to be delivered. */
  | { readonly type: 'submit'; readonly letter: Letter; readonly after: string | null };

/** A digest of a node's messages: all up to `counts`, except those in `missing`. */
export type Had = { readonly counts: Counts; readonly missing?: Missing };

/** Sequence numbers for each sender. */
type Missing = Readonly<Record<NodeId, readonly number[]>>;

/** What invariants see of a node. */
export interface BroadcastState {
  readonly order: string;
  /** In the order of delivery. */
  readonly delivered: readonly Letter[];
  readonly isDelivered: (letter: Letter) => boolean;
  /** The digest that the node sends when it gossips. */
  readonly has: () => Had;
  /** The messages that the node would send in response to this digest. */
  readonly lacking: (had: Had) => readonly Message[];
}

const log = 'delivered';

export class Broadcast implements Protocol<BroadcastMessage> {
  protected readonly env: Env<BroadcastMessage>;
  readonly #settings: BroadcastSettings;
  readonly #disk: Durable;
  readonly #flow: Flow;
  readonly #sequencer: NodeId;
  /** In the order of delivery. */
  readonly #delivered: Message[] = [];
  readonly #names = new Set<string>();
  /** The highest sequence number delivered from each sender. */
  #counts: Record<NodeId, number> = {};
  /** The gaps below it, by sender: with no order, later messages may be delivered first. */
  readonly #missing = new Map<NodeId, Set<number>>();
  /** The hold-back queue: messages that arrived before their predecessors. */
  protected readonly waiting = new Map<string, Message>();
  /** Letters of this node's clients that are not delivered yet. */
  readonly #open = new Map<string, { readonly client: RequestId; readonly letter: Letter }>();
  /** At the sequencer: letters that arrived before their predecessor, by the predecessor's name. */
  readonly #early = new Map<string, Letter>();
  readonly #state: BroadcastState;
  #nextName: number;
  #lastName = '';

  constructor(env: Env<BroadcastMessage>, settings: BroadcastSettings) {
    this.env = env;
    this.#settings = settings;
    this.#disk = new Durable(env.disk);
    this.#flow = new Flow(env, 2 * settings.gossipMs);
    this.#sequencer = [env.self, ...env.peers].sort()[0] ?? env.self;
    this.#nextName = firstNumber(env);
    this.#state = {
      order: settings.order,
      delivered: this.#delivered,
      isDelivered: ({ name }) => this.#names.has(name),
      has: () => this.has({ ...this.#counts }),
      lacking: (had) => this.#lacking(had),
    };
  }

  inspect(): BroadcastState {
    return this.#state;
  }

  start({ logs }: DiskImage): void {
    for (const message of logs.get(log)?.records ?? []) this.#count(message as Message);
    this.env.setTimer('gossip', this.#settings.gossipMs);
  }

  // Clients

  onRequest(id: RequestId, { f, key: topic = '', value = null }: Request): void {
    if (f === 'send') this.#send(id, { name: `${this.env.self}.${this.#nextName++}`, topic, id: value });
    else if (f === 'read') {
      this.env.explain?.(
        topic,
        `has delivered ${formatVector(this.#counts)} by now, and holds back ${this.waiting.size} messages`,
      );
      const { order } = this.#settings;
      const delivered = this.#delivered.filter((message) => message.topic === topic).map((message) => message.id);
      this.whenKept(() => {
        this.env.reply(id, { type: 'ok', value: { order, delivered } });
      });
    } else this.env.reply(id, { type: 'fail', error: `unknown operation "${f}" (known: send, read)` });
  }

  #send(client: RequestId, letter: Letter): void {
    const before = this.#open.has(this.#lastName) ? this.#lastName : null;
    this.#lastName = letter.name;
    this.#open.set(letter.name, { client, letter });
    if (this.#settings.order !== 'total' || this.isSequencer()) this.#broadcast(letter);
    else this.#submit(letter, before);
  }

  #submit(letter: Letter, before: string | null): void {
    this.env.send(this.#sequencer, { type: 'submit', letter, after: this.waitsFor(before) });
  }

  /** Messages can be reordered on the way to the sequencer, which must restore the sender's order. */
  protected waitsFor(before: string | null): string | null {
    return before;
  }

  #onSubmit(letter: Letter, after: string | null): void {
    if (this.isDelivered(letter)) return;
    if (after !== null && !this.#names.has(after)) this.#early.set(after, letter);
    else this.#broadcast(letter);
  }

  protected isSequencer(): boolean {
    return this.env.self === this.#sequencer;
  }

  /** A node delivers its own messages at once. */
  #broadcast(letter: Letter): void {
    const from = this.env.self;
    const message = { ...letter, from, number: this.#countOf(from) + 1, after: { ...this.#counts } };
    this.#deliver(message);
    this.whenKept(() => {
      for (const peer of this.env.peers) this.env.send(peer, { type: 'messages', messages: [message] });
    });
  }

  // Delivery

  #describe({ id, topic, number, from, after }: Message): string {
    return `${JSON.stringify(id)} on ${topic} (number ${number} of ${from}, sent after ${formatVector(after)}) when it has delivered ${formatVector(this.#counts)}`;
  }

  #countOf(node: NodeId): number {
    return this.#counts[node] ?? 0;
  }

  #deliver(message: Message): void {
    this.env.explain?.(message.topic, `delivers ${this.#describe(message)}`);
    this.#disk.append(log, message);
    this.#count(message);
    const open = this.#open.get(message.name);
    this.#open.delete(message.name);
    if (open !== undefined) {
      this.whenKept(() => {
        this.env.reply(open.client, { type: 'ok' });
      });
    }
    const next = this.#early.get(message.name);
    this.#early.delete(message.name);
    if (next !== undefined && !this.isDelivered(next)) this.#broadcast(next);
  }

  #count(message: Message): void {
    const { from, number, name } = message;
    this.#delivered.push(message);
    this.#names.add(name);
    const count = this.#countOf(from);
    if (number <= count) this.#missing.get(from)?.delete(number);
    else if (number > count + 1) {
      const missing = this.#missing.get(from) ?? new Set();
      this.#missing.set(from, missing);
      for (let lower = count + 1; lower < number; lower++) missing.add(lower);
    }
    this.#counts[from] = Math.max(count, number);
  }

  protected isDelivered({ name }: Letter): boolean {
    return this.#names.has(name);
  }

  /** Whether all of the message's predecessors have been delivered. */
  protected isNext({ from, number, after }: Message): boolean {
    const { order } = this.#settings;
    if (order === 'none') return true;
    const isNextOfNode = number === this.#countOf(from) + 1;
    return isNextOfNode && (order !== 'causal' || this.hasDelivered(after));
  }

  protected hasDelivered(counts: Counts): boolean {
    return within(counts, this.#counts);
  }

  /** Each delivery may unblock another message. */
  protected deliverWaiting(): void {
    for (let next; (next = [...this.waiting.values()].find((message) => this.isNext(message))) !== undefined;) {
      this.waiting.delete(next.name);
      this.#deliver(next);
    }
  }

  // Nodes

  onMessage(from: NodeId, message: BroadcastMessage): void {
    if (message.type === 'submit') {
      this.#onSubmit(message.letter, message.after);
    } else if (message.type === 'have') {
      const messages = this.#lacking(message);
      if (messages.length === 0) return;
      this.whenKept(() => {
        this.env.send(from, { type: 'messages', messages });
      });
    } else {
      this.#flow.answered(from);
      const fresh = message.messages.filter((one) => !this.isDelivered(one) && !this.waiting.has(one.name));
      for (const one of fresh) this.waiting.set(one.name, one);
      this.deliverWaiting();
      for (const one of fresh) {
        if (this.waiting.has(one.name)) this.env.explain?.(one.topic, `holds back ${this.#describe(one)}`);
      }
      // There may be more. A duplicated response must not lead to a request of its own, or the requests multiply.
      if (fresh.length > 0 && message.messages.length === this.#settings.messagesMost) this.#ask(from);
    }
  }

  /** Asks a peer for missing messages, unless an earlier request is still outstanding. */
  #ask(peer: NodeId): void {
    if (this.#flow.mayAsk(peer)) this.env.send(peer, { type: 'have', ...this.has({ ...this.#counts }) });
  }

  /** The first messages that the owner of this digest lacks. Usually there are none, or they are recent. */
  #lacking(had: Had): readonly Message[] {
    const { counts, missing = {} } = had;
    const all = this.#delivered;
    const found: Message[] = [];
    let left = this.#lackingCount(had);
    for (let i = all.length - 1; i >= 0 && left > 0; i--) {
      const message = all[i] as Message;
      const { from, number } = message;
      if (number <= (counts[from] ?? 0) && missing[from]?.includes(number) !== true) continue;
      found.push(message);
      left--;
    }
    return found.reverse().slice(0, this.#settings.messagesMost);
  }

  /** How many of this node's delivered messages the owner of this digest lacks. */
  #lackingCount({ counts, missing = {} }: Had): number {
    let lacking = 0;
    for (const [node, own] of Object.entries(this.#counts)) {
      const theirs = counts[node] ?? 0;
      const gaps = this.#missing.get(node);
      lacking += Math.max(0, own - theirs);
      for (const number of gaps ?? []) if (number > theirs) lacking--;
      for (const number of missing[node] ?? []) if (number <= own && gaps?.has(number) !== true) lacking++;
    }
    return lacking;
  }

  /** This node's digest. */
  protected has(counts: Counts): Had {
    const missing = this.missing();
    return missing.length === 0 ? { counts } : { counts, missing: Object.fromEntries(missing) };
  }

  protected missing(): readonly (readonly [node: NodeId, numbers: readonly number[]])[] {
    return [...this.#missing].flatMap(([node, numbers]) => (numbers.size === 0 ? [] : [[node, [...numbers]] as const]));
  }

  onTimer(): void {
    for (const peer of this.env.peers) {
      this.#ask(peer);
    }
    let before: string | null = null;
    for (const [name, { letter }] of this.#open) {
      if (!this.isSequencer()) this.#submit(letter, before);
      before = name;
    }
    this.env.setTimer('gossip', this.#settings.gossipMs);
  }

  /** Nothing is sent before it is on disk, so a sequence number that another node has seen is never reused. */
  protected whenKept(callback: () => void): void {
    this.#disk.whenDurable(callback);
  }

  onSynced(ticket: SyncTicket): void {
    this.#disk.synced(ticket);
  }
}

export const creating =
  (Kind: typeof Broadcast): CreateProtocol<BroadcastMessage> =>
  (env, overrides = {}) =>
    new Kind(env, settingsFrom(broadcastDefaults, overrides));
