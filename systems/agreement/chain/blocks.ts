/** Blocks and the block tree: each block extends one parent, and several may extend the same parent. */

import type { NodeId } from '../../../src/definitions/protocol.ts';

/** A transaction that a client wants included in the chain. Each key has its own accounts. */
export type Transfer = {
  readonly id: number;
  readonly key: string;
  readonly from: string;
  readonly to: string;
  readonly amount: number;
};

export type Block = {
  /** The hash of all other fields. */
  readonly name: string;
  readonly previous: string;
  readonly height: number;
  readonly miner: NodeId;
  /** The work that the block represents: 1 is what all nodes together do in one target block interval. */
  readonly difficulty: number;
  /** How long the miner worked on the block, by its own clock. */
  readonly tookMs: number;
  readonly transfers: readonly Transfer[];
};

export const genesis: Block = {
  name: 'genesis',
  previous: '',
  height: 0,
  miner: 'nobody',
  difficulty: 1,
  tookMs: 0,
  transfers: [],
};

/** Formats a block: `17 by n3 (a4f2)`. */
export const toText = ({ height, miner, name }: Block): string =>
  height === 0 ? name : `${height} by ${miner} (${name.slice(-4)})`;

export class Tree {
  readonly #blocks = new Map([[genesis.name, genesis]]);
  readonly #work = new Map([[genesis.name, 0]]);
  /** The highest cumulative work of any chain. */
  #mostWork = 0;

  /** Adds a block if it is new and its parent is known. Returns whether it was added. */
  add(block: Block): boolean {
    const below = this.#work.get(block.previous);
    if (below === undefined || this.has(block.name)) return false;
    this.#blocks.set(block.name, block);
    const work = below + block.difficulty;
    this.#work.set(block.name, work);
    this.#mostWork = Math.max(this.#mostWork, work);
    return true;
  }

  get size(): number {
    return this.#blocks.size;
  }

  get mostWork(): number {
    return this.#mostWork;
  }

  has(name: string): boolean {
    return this.#blocks.has(name);
  }

  get(name: string): Block {
    return this.#blocks.get(name) ?? genesis;
  }

  /** The cumulative work of the chain that ends with this block. */
  workOf({ name }: Block): number {
    return this.#work.get(name) ?? 0;
  }

  /** The last `most` blocks up to this one, newest first, without the genesis block. */
  back(from: Block, most: number): readonly Block[] {
    const blocks: Block[] = [];
    for (let block = from; block.height > 0 && blocks.length < most; block = this.get(block.previous))
      blocks.push(block);
    return blocks;
  }

  /** The path from one block to another: the blocks to undo, newest first, and the blocks to apply, oldest first. */
  way(from: Block, to: Block): { readonly left: readonly Block[]; readonly taken: readonly Block[] } {
    const left: Block[] = [];
    const taken: Block[] = [];
    for (let [one, other] = [from, to]; one !== other;) {
      if (one.height >= other.height) {
        left.push(one);
        one = this.get(one.previous);
      } else {
        taken.push(other);
        other = this.get(other.previous);
      }
    }
    return { left, taken: taken.reverse() };
  }
}
