/**
 * Ben-Or's randomized consensus: the nodes decide 0 or 1 for each key by tossing coins. There is no leader, and nothing
 * depends on time.
 *
 * Guarantees, under any network, clock and crash faults:
 * - Agreement: all responses for a key have the same value.
 * - Validity: a client proposed that value.
 * - Termination: while a majority is up and its messages eventually arrive, the nodes decide with probability 1, even
 *   against an adversary that reads and delays all messages. No deterministic protocol can guarantee that (Fischer,
 *   Lynch and Paterson, "Impossibility of distributed consensus with one faulty process", 1985).
 *
 * Assumptions: fewer than half of the nodes crash permanently. A node that restarts has all its votes on disk, so to
 * the others it was only slow. Messages may be lost, delayed, duplicated and reordered, but not forged. Timers serve
 * only to retransmit lost messages.
 *
 * Follows the steps of Ben-Or, "Another advantage of free choice" (1983), protocol A. With the setting `coin: common`
 * all nodes see the same coin (Rabin, "Randomized Byzantine generals", 1983), and the number of rounds does not grow
 * with the number of nodes.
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
import { SettingError, settingsFrom } from '../../parts/settings.ts';
import { byNode } from '../../parts/explain.ts';

export type Bit = 0 | 1;

/** The messages that every node sends in a round, in order. The last is sent only with a common coin. */
export const steps = ['report', 'proposal', 'ready'] as const;

export type Said = {
  /**
   * `report`: the value that the node prefers. `proposal`: the value that a majority reported to it, or null (`?` in
   * the paper). `ready`: the proposal that it received; it accepts no other now, so the coin may be revealed.
   */
  readonly type: (typeof steps)[number];
  readonly key: string;
  /** From 1. */
  readonly round: number;
  readonly value: Bit | null;
};

export type BenOrMessage =
  | Said
  | { readonly type: 'decided'; readonly key: string; readonly value: Bit }
  /** Retransmits the latest votes for some keys. A node that is further ahead replies with its vote of that step. */
  | { readonly type: 'again'; readonly said: readonly Said[] };

export interface BenOrSettings {
  /** `own`: each node tosses a local coin. `common`: all nodes see the same coin. */
  readonly coin: string;
  /** The seed from which the dealer derives the common coins. A secret shared by all nodes. */
  readonly deal: number;
  /** After this long in one step, a node retransmits its vote for that step. */
  readonly repeatMs: number;
}

export const benOrDefaults: BenOrSettings = { coin: 'own', deal: 1, repeatMs: 50 };

/** The maximum number of keys in one retransmission. */
const maxRetransmittedKeys = 100;
/** How many earlier common coins a report shows with a toss. */
const coinsShown = 12;

/** A node's state for one key. */
interface Agreement {
  readonly key: string;
  /** The node's own votes, one for each step. */
  readonly said: (Bit | null)[];
  /** The votes received, by sender, including the node's own once they are durable. Indexed by step, like `said`. */
  readonly received: Map<NodeId, Bit | null>[];
  decided: Bit | null;
  /** When the node last voted. */
  saidMs: number;
  /** Requests that wait for the decision. */
  readonly waiting: RequestId[];
}

export class BenOr implements Protocol<BenOrMessage> {
  protected readonly env: Env<BenOrMessage>;
  protected readonly settings: BenOrSettings;
  readonly #disk: Durable;
  readonly #agreements = new Map<string, Agreement>();
  /** Undecided keys for which the node has voted. */
  readonly #open = new Set<Agreement>();

  constructor(env: Env<BenOrMessage>, settings: BenOrSettings) {
    this.env = env;
    this.settings = settings;
    this.#disk = new Durable(env.disk);
  }

  onRequest(id: RequestId, { f, key = '', value = null }: Request): void {
    this.#news = [];
    if (f !== 'propose' || !isBit(value)) {
      const error = f === 'propose' ? 'propose needs 0 or 1' : `unknown operation "${f}" (known: propose)`;
      this.env.reply(id, { type: 'fail', error });
      return;
    }
    const agreement = this.#agreementOn(key);
    if (agreement.decided !== null) {
      this.env.reply(id, { type: 'ok', value: agreement.decided });
      return;
    }
    agreement.waiting.push(id);
    if (agreement.said.length === 0) this.#vote(agreement, value);
  }

  // A round.

  /** Step 1: report the preferred value. Later steps work the same way: persist the vote, then broadcast it. */
  #vote(agreement: Agreement, value: Bit | null): void {
    const index = agreement.said.push(value) - 1;
    agreement.saidMs = this.env.monotonicNow();
    this.#opens(agreement);
    this.#store(agreement);
    this.#show(agreement, index);
    this.whenKept(() => {
      if (agreement.decided !== null) return;
      this.#recordVote(agreement, index, this.env.self, value);
      this.#toPeers(this.#voteAt(agreement, index));
      this.#advance(agreement);
    });
  }

  /** Steps 2 and 3 each wait for `n - f` votes, including this node's. */
  #advance(agreement: Agreement): void {
    const { said, received } = agreement;
    const index = said.length - 1;
    const votes = received[index];
    if (agreement.decided !== null || votes?.has(this.env.self) !== true || votes.size < this.majority) return;
    const values = [...votes.values()];
    if (this.#stepAt(index) !== 'ready') {
      this.env.explain?.(
        agreement.key,
        `counts the ${this.#stepAt(index)}s of round ${this.#roundAt(index)} for ${agreement.key} (${byNode(votes, (vote) => String(vote ?? '?'))})`,
      );
    }
    switch (this.#stepAt(index)) {
      case 'report':
        this.#vote(agreement, bits.find((bit) => countOf(values, bit) >= this.majority) ?? null);
        break;
      case 'proposal': {
        const proposed = bits.find((bit) => countOf(values, bit) > 0) ?? null;
        if (proposed !== null && countOf(values, proposed) >= this.proposalsNeeded) this.#decide(agreement, proposed);
        else if (this.isCoinCommon) this.#vote(agreement, proposed);
        else this.#nextRound(agreement, proposed);
        break;
      }
      case 'ready':
        this.#nextRound(agreement, said[index] ?? null);
    }
  }

  /**
   * Step 3: a node that received a proposal adopts it, since others may have decided it. Otherwise it tosses a coin.
   */
  #nextRound(agreement: Agreement, proposed: Bit | null): void {
    this.#vote(
      agreement,
      this.preferred(proposed, () => this.#toss(agreement)),
    );
  }

  protected preferred(proposed: Bit | null, toss: () => Bit): Bit {
    return proposed ?? toss();
  }

  #toss({ key, said }: Agreement): Bit {
    this.env.probe('tossed', key);
    const round = this.#roundAt(said.length - 1);
    const side = this.isCoinCommon ? this.commonCoin(key, round) : this.#tossOwn();
    this.env.explain?.(
      key,
      `tosses ${this.isCoinCommon ? 'the common' : 'its own'} coin in round ${round}, and gets ${side}${this.#describeEarlierCoins(key, round)}`,
    );
    return side;
  }

  #describeEarlierCoins(key: string, round: number): string {
    if (!this.isCoinCommon || round === 1) return '';
    const first = Math.max(1, round - coinsShown);
    const sides = Array.from({ length: round - first }, (_, i) => this.commonCoin(key, first + i));
    return ` (the earlier coins, from round ${first}: ${sides.join(' ')})`;
  }

  #tossOwn(): Bit {
    return this.env.random() < 0.5 ? 0 : 1;
  }

  /**
   * Rabin's dealer gives the nodes shares of coins tossed in advance, so that no Byzantine node sees one too early.
   * There are no Byzantine nodes here, so each node has the coins themselves. It may look at a round's coin only once a
   * majority is ready: before that, an adversary could still steer the round's outcome against the coin.
   */
  protected commonCoin(key: string, round: number): Bit {
    const [one = '', other = ''] = bits.map((side) => this.env.digest([this.settings.deal, key, round, side]));
    return one < other ? 0 : 1;
  }

  #decide(agreement: Agreement, value: Bit): void {
    this.env.explain?.(agreement.key, `decides ${value}`);
    this.env.probe('rounds', this.#roundAt(agreement.said.length - 1));
    this.#learn(agreement, value);
    this.#toPeers({ type: 'decided', key: agreement.key, value });
  }

  #learn(agreement: Agreement, value: Bit): void {
    agreement.decided = value;
    agreement.received.length = 0;
    this.#news.push({ type: 'decided', key: agreement.key, value });
    this.#store(agreement);
    this.#open.delete(agreement);
    for (const id of agreement.waiting.splice(0)) this.env.reply(id, { type: 'ok', value });
  }

  // Quorum sizes. Any two majorities intersect.

  /** The paper's `n - f`: this many nodes are guaranteed to be up, and they are a majority. */
  protected get majority(): number {
    return Math.floor((this.env.peers.length + 1) / 2) + 1;
  }

  /** The paper's `f + 1`: if this many nodes propose a value, every node receives at least one of the proposals. */
  protected get proposalsNeeded(): number {
    return this.env.peers.length + 2 - this.majority;
  }

  protected get isCoinCommon(): boolean {
    return this.settings.coin === 'common';
  }

  // Messages.

  onMessage(from: NodeId, message: BenOrMessage): void {
    this.#news = [];
    if (message.type === 'again') {
      for (const said of message.said) this.#onRetransmission(from, said);
      return;
    }
    const agreement = this.#agreementOn(message.key);
    if (agreement.decided !== null) return;
    if (message.type === 'decided') this.#learn(agreement, message.value);
    else this.#onVote(agreement, from, message);
  }

  /**
   * A node that has had no client request adopts the first value it receives. On `?` either value is valid: if there
   * was no majority, both values were proposed.
   */
  #onVote(agreement: Agreement, from: NodeId, message: Said): void {
    const { said } = agreement;
    this.#recordVote(agreement, this.countedAt(this.#indexOf(message), said.length - 1), from, message.value);
    if (said.length === 0) this.#vote(agreement, message.value ?? this.#tossOwn());
    else this.#advance(agreement);
  }

  /** A vote counts only in its own round. */
  protected countedAt(index: number, _current: number): number {
    return index;
  }

  #recordVote({ received }: Agreement, index: number, from: NodeId, value: Bit | null): void {
    (received[index] ??= new Map<NodeId, Bit | null>()).set(from, value);
  }

  // Lost messages.

  #opens(agreement: Agreement): void {
    if (this.#open.size === 0) this.env.setTimer('again', this.settings.repeatMs);
    this.#open.add(agreement);
  }

  /**
   * Retransmits the latest votes, for the oldest undecided keys only: after a long partition there may be thousands.
   */
  onTimer(): void {
    this.#news = [];
    if (this.#open.size === 0) return;
    this.env.setTimer('again', this.settings.repeatMs);
    const sinceMs = this.env.monotonicNow() - this.settings.repeatMs;
    const quiet = [...this.#open].slice(0, maxRetransmittedKeys).filter(({ saidMs }) => saidMs <= sinceMs);
    if (quiet.length === 0) return;
    const said = quiet.map((agreement) => this.#voteAt(agreement, agreement.said.length - 1));
    this.whenKept(() => this.#toPeers({ type: 'again', said }));
  }

  /** Handles a retransmitted vote. If this node is further ahead, the sender is waiting for its vote of that step. */
  #onRetransmission(from: NodeId, theirs: Said): void {
    const agreement = this.#agreementOn(theirs.key);
    const index = this.#indexOf(theirs);
    if (agreement.decided !== null) {
      this.env.send(from, { type: 'decided', key: theirs.key, value: agreement.decided });
      return;
    }
    const isFurther = index < agreement.said.length - 1;
    this.#onVote(agreement, from, theirs);
    if (isFurther) this.whenKept(() => this.env.send(from, this.#voteAt(agreement, index)));
  }

  #toPeers(message: BenOrMessage): void {
    for (const peer of this.env.peers) this.env.send(peer, message);
  }

  // Steps are numbered consecutively across rounds.

  get #stepsInRound(): number {
    return this.isCoinCommon ? 3 : 2;
  }

  #stepAt(index: number): Said['type'] {
    return steps[index % this.#stepsInRound] ?? 'report';
  }

  #roundAt(index: number): number {
    return Math.floor(index / this.#stepsInRound) + 1;
  }

  #indexOf({ type, round }: Said): number {
    return (round - 1) * this.#stepsInRound + steps.indexOf(type);
  }

  #voteAt({ key, said }: Agreement, index: number): Said {
    return { type: this.#stepAt(index), key, round: this.#roundAt(index), value: said[index] ?? null };
  }

  // Persistence: a node must never contradict a vote that it has sent.

  #agreementOn(key: string): Agreement {
    const known = this.#agreements.get(key);
    if (known !== undefined) return known;
    const agreement: Agreement = { key, said: [], received: [], decided: null, saidMs: 0, waiting: [] };
    this.#agreements.set(key, agreement);
    return agreement;
  }

  #store({ key, said, decided }: Agreement): void {
    this.#disk.put(key, { said: [...said], decided });
  }

  protected whenKept(callback: () => void): void {
    this.#disk.whenDurable(callback);
  }

  start({ values }: DiskImage): void {
    for (const [key, value] of values) {
      const { said, decided } = value as unknown as Pick<Agreement, 'said' | 'decided'>;
      const agreement = this.#agreementOn(key);
      agreement.said.push(...said);
      agreement.decided = decided;
      if (decided !== null) continue;
      for (const [index, own] of said.entries()) this.#recordVote(agreement, index, this.env.self, own);
      this.#opens(agreement);
    }
  }

  onSynced(ticket: SyncTicket): void {
    this.#news = [];
    this.#disk.synced(ticket);
  }

  // State for invariants and reports.

  /** The node's votes and decisions since its last handler began. */
  #news: News[] = [];

  /** In the report's timeline a column is a round, with one bar for the node's report and one for its proposal. */
  #show(agreement: Agreement, index: number): void {
    const said = this.#voteAt(agreement, index);
    this.#news.push(said);
    const { type, key, round, value } = said;
    if (type === 'ready') return;
    const from = type === 'report' ? round : round + 0.5;
    this.env.probe('activities', { lane: key, name: this.env.self, state: String(value ?? '?'), from, to: from + 0.5 });
  }

  inspect(): BenOrState {
    return { news: this.#news, isCoinCommon: this.isCoinCommon };
  }
}

export type News = Exclude<BenOrMessage, { readonly type: 'again' }>;

export interface BenOrState {
  /** The node's votes and decisions in its last event. */
  readonly news: readonly News[];
  readonly isCoinCommon: boolean;
}

const bits: readonly Bit[] = [0, 1];
const isBit = (value: Json): value is Bit => value === 0 || value === 1;
const countOf = (values: readonly (Bit | null)[], value: Bit): number =>
  values.reduce<number>((count, other) => (other === value ? count + 1 : count), 0);

/** Returns a factory for nodes of the protocol or of a variant. Invalid settings throw a RangeError. */
export function creating(
  Kind: new (env: Env<BenOrMessage>, settings: BenOrSettings) => BenOr,
): CreateProtocol<BenOrMessage> {
  return (env, overrides = {}) => {
    const settings = settingsFrom(benOrDefaults, overrides, ['deal']);
    if (!coins.includes(settings.coin)) {
      throw new SettingError(`no coin "${settings.coin}" (known: ${coins.join(', ')})`);
    }
    return new Kind(env, settings);
  };
}

const coins: readonly string[] = ['own', 'common'];
