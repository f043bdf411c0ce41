/**
 * Nakamoto consensus: the node that wins a lottery adds a block, and the chain with the most work wins. There are no
 * votes (Nakamoto, "Bitcoin: a peer-to-peer electronic cash system", 2008).
 *
 * Guarantees:
 * - Every node accepts transfers and responds, whatever the others do. An accepted transfer is eventually included in
 *   the chain, unless its account has insufficient funds.
 * - In every chain that a node returns, money is conserved and never spent twice.
 * - A transfer with k confirmations (k blocks on top of its own) stays, in the same order on all nodes, with a
 *   probability that grows with k. Garay, Kiayias and Leonardos ("The Bitcoin backbone protocol", 2015) call this
 *   common prefix, or persistence. It fails if some miners, partitioned or Byzantine, find more than k blocks that the
 *   others don't receive. The workload's `bound.ts` computes that probability.
 * - Blocks are found at the target rate, regardless of clocks and of the number of nodes.
 *
 * Assumptions: message delays are much shorter than the block interval. Nodes crash and restart with what they synced,
 * or are Byzantine and publish their blocks when they like (`traitors.ts`). The lottery replaces the search for a
 * nonce, and no node cheats in it. Mining power is fixed; there are no block rewards (section 6).
 *
 * The comments quote the steps of section 5, in the paper's terms.
 */

import { Durable } from '../../parts/durable.ts';
import { settingsFrom, SettingError } from '../../parts/settings.ts';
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
import { genesis, toText, Tree, type Block, type Transfer } from './blocks.ts';
import { Ledger } from './ledger.ts';
import { powersOf, untilFound, type LotterySettings, type Power } from './lottery.ts';

export interface ChainSettings extends LotterySettings {
  /** How often a node polls a peer for blocks that it has missed. */
  readonly askMs: number;
  /** The maximum number of blocks in one response. */
  readonly blocksMost: number;
}

/**
 * With these defaults, most partitions in a test heal before a minority has found enough blocks to confirm anything.
 */
export const chainDefaults: ChainSettings = { lottery: 'work', power: '1', blockMs: 1000, askMs: 100, blocksMost: 50 };

export type ChainMessage =
  | { readonly type: 'transfers'; readonly transfers: readonly Transfer[] }
  /** `more`: this is a response to `ask`, and more blocks follow these. */
  | { readonly type: 'blocks'; readonly blocks: readonly Block[]; readonly more?: true }
  /** Requests the blocks after the latest of `known` that is in the receiver's chain. */
  | { readonly type: 'ask'; readonly known: readonly string[] };

/** What invariants see of a node. */
export interface ChainState {
  readonly tree: Tree;
  readonly tip: Block;
  /** Why the node would reject this transfer now, or null if it would accept it. */
  readonly refusal: (transfer: Transfer) => string | null;
}

/** The factor by which the difficulty rises after a fast block and falls after a slow one. */
const difficultyStep = 9 / 8;
/** The minimum difficulty: below it, blocks would come faster than messages. */
const minDifficulty = 1 / 16;

export class Chain implements Protocol<ChainMessage> {
  protected readonly env: Env<ChainMessage>;
  protected readonly settings: ChainSettings;
  readonly #power: Power;
  readonly #disk: Durable;
  protected readonly tree = new Tree();
  protected readonly ledger: Ledger;
  /** The last block of this node's main chain. */
  #tip: Block = genesis;
  /** False while `start` replays the disk: its blocks are not reported again. */
  #isStarted = false;
  /** When this node started mining on the tip. */
  #since = 0;
  /** The mempool: transfers that are not in the chain, by id. */
  readonly #pool = new Map<number, Transfer>();
  /** The ids of transfers submitted by this node's clients. */
  readonly #own = new Set<number>();
  /** The last block received from each peer. Its branch may become the longest only after more of it has arrived. */
  readonly #lastReceived = new Map<NodeId, string>();

  constructor(env: Env<ChainMessage>, settings: ChainSettings, ledger = new Ledger()) {
    this.env = env;
    this.settings = settings;
    const nodes = [env.self, ...env.peers].sort();
    const powers = powersOf(nodes.length, settings.power);
    this.#power = Object.fromEntries(nodes.map((node, i) => [node, powers[i] ?? 1]));
    this.#disk = new Durable(env.disk);
    this.ledger = ledger;
  }

  inspect(): ChainState {
    return { tree: this.tree, tip: this.#tip, refusal: this.#refusal };
  }

  start({ logs }: DiskImage): void {
    const own = (logs.get('transfers')?.records ?? []) as readonly Transfer[];
    for (const { id } of own) this.#own.add(id);
    this.#collect(own);
    for (const block of (logs.get('blocks')?.records ?? []) as readonly Block[]) {
      this.#collect(block.transfers);
      if (this.tree.add(block)) this.#consider(block);
    }
    this.#isStarted = true;
    this.#work();
    this.env.setTimer('ask', this.settings.askMs);
  }

  onSynced(ticket: SyncTicket): void {
    this.#disk.synced(ticket);
  }

  // Clients

  onRequest(id: RequestId, { f, key = '', value = null }: Request): void {
    if (f === 'transfer' && isTransfer(value)) this.#onTransfer(id, { ...value, key });
    else if (f === 'read' && isNonNegativeInteger(value ?? 0)) this.#onRead(id, key, Number(value));
    else if (f === 'transfer') this.env.reply(id, { type: 'fail', error: 'a transfer is { id, from, to, amount }' });
    else if (f === 'read') this.env.reply(id, { type: 'fail', error: 'a read takes a number of confirmations' });
    else this.env.reply(id, { type: 'fail', error: `unknown operation "${f}" (known: transfer, read)` });
  }

  /** Step 1: new transactions are broadcast to all nodes. */
  #onTransfer(id: RequestId, transfer: Transfer): void {
    const error = this.#refusal(transfer);
    this.env.explain?.(
      transfer.key,
      `${error === null ? 'accepts' : `refuses (${error})`} transfer ${transfer.id}, which is ${this.ledger.has(transfer) ? 'in its chain' : this.#pool.has(transfer.id) ? 'in its mempool' : 'new to it'}`,
    );
    if (error !== null) {
      this.env.reply(id, { type: 'fail', error });
      return;
    }
    const isNew = !this.#own.has(transfer.id);
    if (isNew) {
      this.#disk.append('transfers', transfer);
      this.#own.add(transfer.id);
      this.#collect([transfer]);
    }
    this.#disk.whenDurable(() => {
      this.env.reply(id, { type: 'ok' });
    });
    if (isNew) this.#broadcast({ type: 'transfers', transfers: [transfer] });
  }

  readonly #refusal = (transfer: Transfer): string | null => {
    const known = this.taken(transfer.id);
    if (known !== undefined) return isSame(known, transfer) ? null : 'another transfer has this id';
    return this.ledger.together([...this.#waiting(transfer.key), transfer]).includes(transfer) ? null : 'not enough';
  };

  /** A client that got no response retries. The retry must not be treated as a second transfer of the same money. */
  protected taken(id: number): Transfer | undefined {
    return this.#pool.get(id) ?? this.ledger.get(id);
  }

  /** Reads the transfers that have at least this many confirmations (blocks on top of their own). */
  #onRead(id: RequestId, key: string, confirmations: number): void {
    const height = this.#tip.height - this.confirmationsFor(confirmations);
    this.env.explain?.(
      key,
      `reads ${key} at height ${height} for ${confirmations} confirmations; its tip is block ${toText(this.#tip)}`,
    );
    const { blockMs } = this.settings;
    const waiting = this.ledger.together(this.#waiting(key)).map((transfer) => transfer.id);
    const value = { ...this.ledger.read(key, height), waiting, blockMs, power: this.#power };
    this.#disk.whenDurable(() => {
      this.env.reply(id, { type: 'ok', value });
    });
  }

  protected confirmationsFor(requested: number): number {
    return requested;
  }

  #waiting(key: string): readonly Transfer[] {
    return [...this.#pool.values()].filter((transfer) => transfer.key === key);
  }

  // Section 5: the network

  #broadcast(message: ChainMessage): void {
    for (const peer of this.env.peers) this.env.send(peer, message);
  }

  /** Step 2: each node collects new transactions into a block. */
  #collect(transfers: readonly Transfer[]): void {
    for (const transfer of transfers) if (!this.ledger.has(transfer)) this.#pool.set(transfer.id, transfer);
  }

  /** Step 3: each node works on finding a difficult proof of work for its block. */
  #work(): void {
    this.#since = this.env.monotonicNow();
    const forMs = untilFound(this.env, this.#tip, this.#difficulty(this.#tip), this.#power, this.settings);
    this.env.setTimer('found', forMs);
  }

  /** Step 4: when a node finds a proof of work, it broadcasts the block to all nodes. */
  #onFound(): void {
    const header = {
      previous: this.#tip.name,
      height: this.#tip.height + 1,
      miner: this.env.self,
      difficulty: this.#difficulty(this.#tip),
      tookMs: this.time(this.#since),
      transfers: this.ledger.together(this.#pool.values()),
    };
    const block = { ...header, name: this.env.digest({ ...header, nonce: this.env.random() }) };
    this.#accept(block);
    this.#broadcast({ type: 'blocks', blocks: [block] });
  }

  protected time(sinceMs: number): number {
    return Math.round(this.env.monotonicNow() - sinceMs);
  }

  /** Returns whether the block is new. */
  #accept(block: Block): boolean {
    if (!this.tree.add(block)) return false;
    this.#disk.append('blocks', block);
    this.#collect(block.transfers);
    this.#consider(block);
    return true;
  }

  /** The longest chain, the one with the most work, is the correct one. On a tie a node keeps the one it saw first. */
  #consider(block: Block): void {
    const isLonger = this.isLonger(block, this.#tip);
    if (block.previous !== this.#tip.name) {
      this.env.explain?.(
        'chain',
        `compares block ${this.#describeWork(block)} to its tip ${this.#describeWork(this.#tip)}, and ${isLonger ? 'switches' : 'stays'}`,
      );
    }
    if (isLonger) this.#move(block);
  }

  #describeWork(block: Block): string {
    return `${toText(block)} with work ${this.tree.workOf(block).toFixed(2)}`;
  }

  protected isLonger(one: Block, other: Block): boolean {
    return this.tree.workOf(one) > this.tree.workOf(other);
  }

  /**
   * Step 5: nodes accept the block only if all transactions in it are valid and not already spent. Step 6: they express their acceptance
   * by working on the next block, with the name of this one as the previous.
   */
  #move(to: Block): void {
    const from = this.#tip;
    const { left, taken } = this.tree.way(from, to);
    for (const block of left) this.#leave(block);
    for (const block of taken) {
      const onRefusal = (reason: string) => this.env.explain?.('chain', `refuses block ${toText(block)}: ${reason}`);
      if (!this.ledger.add(block, onRefusal)) {
        this.env.probe('refused');
        this.#move(from);
        return;
      }
      this.#tip = block;
      for (const { id } of block.transfers) this.#pool.delete(id);
      this.#show(block, 'in the chain');
    }
    if (left.length > 0 && this.#isStarted) this.env.probe('reorganised', left.length);
    this.#work();
  }

  #leave(block: Block): void {
    const before = this.env.explain && this.ledger.describePayers(block);
    this.ledger.undo(block);
    this.env.explain?.(
      'chain',
      `undoes block ${toText(block)} with ${block.transfers.length} transfers (balances of payers before: ${before}; after: ${this.ledger.describePayers(block)})`,
    );
    this.#tip = this.tree.get(block.previous);
    this.giveBack(block.transfers);
    this.#show(block, 'left for a longer chain');
  }

  /** Returns the transfers of an abandoned branch to the mempool, unless the new branch includes them. */
  protected giveBack(transfers: readonly Transfer[]): void {
    this.#collect(transfers);
  }

  #show(block: Block, state: string): void {
    if (!this.#isStarted) return;
    this.env.probe('block', { name: toText(block), parent: toText(this.tree.get(block.previous)), state });
  }

  /**
   * Section 4: if blocks come too fast, the difficulty increases, which adapts it to the number of nodes. The paper
   * uses a moving average of block times. Here each block moves the difficulty by one fixed step, so a miner with a
   * wrong clock can't move it far.
   */
  #difficulty(previous: Block): number {
    if (previous === genesis) return previous.difficulty;
    return Math.max(minDifficulty, previous.difficulty * this.step(previous));
  }

  /** The median of an exponential distribution is ln 2 times its mean. */
  protected step({ tookMs }: Block): number {
    return tookMs < this.settings.blockMs * Math.LN2 ? difficultyStep : 1 / difficultyStep;
  }

  // Fetching missed blocks

  onMessage(from: NodeId, message: ChainMessage): void {
    if (message.type === 'transfers') this.#collect(message.transfers);
    else if (message.type === 'ask') this.#onAsk(from, message.known);
    else this.#onBlocks(from, message.blocks, message.more === true);
  }

  #onBlocks(from: NodeId, blocks: readonly Block[], hasMore: boolean): void {
    const isNews = blocks.filter((block) => this.#accept(block)).length > 0;
    const last = blocks.at(-1)?.name ?? genesis.name;
    const isGap = !this.tree.has(last);
    if (!isGap) this.#lastReceived.set(from, last);
    // If no block was new, another request is already in flight. Following up on both would keep both going forever.
    if (isGap || (hasMore && isNews)) this.#ask(from);
  }

  /** The last block received from this peer, added to the locator because a branch may be longer than one response. */
  protected heardFrom(peer: NodeId): readonly string[] {
    const last = this.#lastReceived.get(peer);
    return last === undefined ? [] : [last];
  }

  /** Sends a block locator: the last few blocks of the chain, then exponentially fewer. */
  #ask(peer: NodeId): void {
    const all = this.tree.back(this.#tip, Infinity);
    const known = all.filter((_, i) => i < 4 || (i & (i - 1)) === 0).map(({ name }) => name);
    this.env.send(peer, { type: 'ask', known: [...known, ...this.heardFrom(peer), genesis.name] });
  }

  #onAsk(from: NodeId, known: readonly string[]): void {
    const all = this.tree.back(this.#tip, Infinity);
    const names = new Set(known);
    const common = all.findIndex(({ name }) => names.has(name));
    const lacking = (common < 0 ? all : all.slice(0, common)).toReversed();
    const blocks = lacking.slice(0, this.settings.blocksMost);
    if (blocks.length === 0) return;
    this.env.send(from, { type: 'blocks', blocks, ...(blocks.length < lacking.length ? { more: true } : {}) });
  }

  onTimer(name: string): void {
    if (name === 'found') {
      this.#onFound();
      return;
    }
    this.env.setTimer('ask', this.settings.askMs);
    const peer = this.env.peers[Math.floor(this.env.random() * this.env.peers.length)];
    if (peer === undefined) return;
    this.#ask(peer);
    const transfers = [...this.#pool.values()].filter(({ id }) => this.#own.has(id));
    if (transfers.length > 0) this.env.send(peer, { type: 'transfers', transfers });
  }
}

const isSame = (one: Transfer, other: Transfer): boolean =>
  one.key === other.key && one.from === other.from && one.to === other.to && one.amount === other.amount;

const isNonNegativeInteger = (value: Json | undefined): boolean => Number.isSafeInteger(value) && Number(value) >= 0;

function isTransfer(value: Json): value is Omit<Transfer, 'key'> {
  const { id, from, to, amount } = (value ?? {}) as Readonly<Record<string, Json>>;
  return (
    isNonNegativeInteger(id) &&
    typeof from === 'string' &&
    typeof to === 'string' &&
    isNonNegativeInteger(amount) &&
    amount !== 0
  );
}

/** Returns a factory for nodes of the given class. Invalid settings throw a SettingError. */
export function creating(Kind: typeof Chain): CreateProtocol<ChainMessage> {
  return (env, overrides: Readonly<Record<string, Json>> = {}) => {
    const settings = settingsFrom(chainDefaults, overrides);
    if (settings.lottery !== 'work' && settings.lottery !== 'stake') {
      throw new SettingError(`setting "lottery" must be work or stake, not ${JSON.stringify(settings.lottery)}`);
    }
    return new Kind(env, settings);
  };
}
