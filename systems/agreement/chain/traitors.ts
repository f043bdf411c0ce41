/**
 * Selfish miners withhold the blocks that they find, and publish them when that wastes the most honest work (Grunspan
 * and Pérez-Marco, "On profitability of selfish mining", 2018, section 1). Honest miners can't build on blocks that
 * they don't see, so a private branch may outgrow the public one and then replace it.
 */

import type { NodeId, Traitor } from '../../../src/definitions/protocol.ts';
import type { Block } from './blocks.ts';
import type { ChainMessage } from './chain.ts';

class Branch {
  readonly #self: NodeId;
  readonly #publish: (blocks: readonly Block[]) => void;
  /** All blocks that this miner has found. */
  readonly #known = new Set<string>();
  /** The private branch, by ascending height. */
  #secret: readonly Block[] = [];
  /** The height of the longest public chain. */
  #height = 0;
  /** The height at which this miner's published branch ties with another: the next block decides the race. */
  #tie: number | null = null;

  constructor(self: NodeId, publish: (blocks: readonly Block[]) => void) {
    this.#self = self;
    this.#publish = publish;
  }

  /** After a restart all recovered blocks count as public. */
  recall(blocks: readonly Block[]): void {
    for (const { name, height } of blocks) {
      this.#known.add(name);
      this.#height = Math.max(this.#height, height);
    }
  }

  /** Filters the private blocks out of those that the honest code would send. */
  publicOnly(blocks: readonly Block[]): readonly Block[] {
    for (const block of blocks) if (block.miner === this.#self && !this.#known.has(block.name)) this.#found(block);
    return blocks.filter((block) => !this.#secret.includes(block));
  }

  #found(block: Block): void {
    this.#known.add(block.name);
    const isWon = this.#tie === block.height - 1;
    this.#tie = null;
    if (isWon) this.#height = block.height;
    // If it extends another block, the honest miners have overtaken the private branch.
    else this.#secret = this.#secret.at(-1)?.name === block.previous ? [...this.#secret, block] : [block];
  }

  /**
   * Handles blocks that others published. While far ahead, the miner reveals just enough of its private branch to match
   * their height.
   */
  onPublished(blocks: readonly Block[]): void {
    const height = Math.max(...blocks.map((block) => block.height));
    const last = this.#secret.at(-1);
    if (height <= this.#height) return;
    this.#height = height;
    this.#tie = null;
    if (last === undefined) return;
    const lead = last.height - height;
    const due = lead > 1 ? this.#secret.filter((block) => block.height <= height) : this.#secret;
    this.#secret = this.#secret.slice(due.length);
    if (lead < 0 || due.length === 0) return;
    if (lead === 0) this.#tie = height;
    this.#height = Math.max(height, due.at(-1)?.height ?? 0);
    this.#publish(due);
  }
}

/** A selfish miner serves no clients: they would see a chain that no other node has. */
const selfish: Traitor<ChainMessage> = (honest) => (env, settings) => {
  const branch = new Branch(env.self, (blocks) => {
    for (const peer of env.peers) env.send(peer, { type: 'blocks', blocks });
  });
  const miner = honest(
    {
      ...env,
      send(to, message) {
        const blocks = message.type === 'blocks' ? branch.publicOnly(message.blocks) : [];
        if (message.type !== 'blocks') env.send(to, message);
        else if (blocks.length > 0) env.send(to, { type: 'blocks', blocks });
      },
    },
    settings,
  );
  return {
    start(recovered) {
      branch.recall((recovered.logs.get('blocks')?.records ?? []) as readonly Block[]);
      miner.start(recovered);
    },
    onMessage(from, message) {
      miner.onMessage(from, message);
      if (message.type === 'blocks') branch.onPublished(message.blocks);
    },
    onTimer: (name) => miner.onTimer(name),
    onRequest: (id) => env.reply(id, { type: 'redirect', leader: null }),
    onSynced: (ticket) => miner.onSynced(ticket),
  };
};

export const traitors: Readonly<Record<string, Traitor<ChainMessage>>> = { selfish };
