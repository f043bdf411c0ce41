/** The blocks that a replica knows above its stable checkpoint. All of them are also on disk. */

import type { Durable } from '../../parts/durable.ts';
import type { DiskImage } from '../../../src/definitions/protocol.ts';
import type { ReplicaState } from '../../parts/same-order.ts';
import type { Block, BlockRef, QC } from './messages.ts';

/** What invariants see of a replica. */
export interface HotStuffState extends ReplicaState {
  readonly view: number;
  readonly vheight: number;
  readonly bLock: QC;
  readonly bExec: BlockRef;
  readonly qcHigh: QC;
  readonly tree: Tree;
  /** The last block that it has voted for since it started. */
  readonly voted: Block | null;
  /** The digest of its own state after this height, if it still has it. */
  readonly digestAt: (height: number) => string | undefined;
}

/** One block on a path. */
export interface Step {
  readonly at: BlockRef;
  readonly block: Block;
}

export class Tree {
  readonly #disk: Durable;
  readonly #blocks = new Map<string, Block>();
  /** The heights of the blocks on disk, in log order. */
  #stored: number[] = [];
  #firstStored = 0;
  /** Blocks up to this height are covered by a checkpoint and dropped. */
  root = 0;

  constructor(disk: Durable) {
    this.#disk = disk;
  }

  get blocks(): ReadonlyMap<string, Block> {
    return this.#blocks;
  }

  at({ block }: BlockRef): Block | undefined {
    return this.#blocks.get(block);
  }

  add(digest: string, block: Block): void {
    if (this.#blocks.has(digest) || block.height <= this.root) return;
    this.#blocks.set(digest, block);
    this.#stored.push(block.height);
    this.#disk.append('blocks', [digest, block]);
  }

  /** The path to this block, inclusive, from the first block above `height`. Null if a block is missing. */
  path(to: BlockRef, height: number): readonly Step[] | null {
    const steps: Step[] = [];
    for (let at = to; at.height > height;) {
      const block = this.at(at);
      if (block === undefined) return null;
      steps.push({ at, block });
      at = block.justify;
    }
    return steps.reverse();
  }

  /** Whether `block` is `ancestor` or one of its descendants. */
  extends(block: BlockRef, ancestor: BlockRef): boolean {
    const [first] = this.path(block, ancestor.height) ?? [];
    return (first?.block.justify ?? block).block === ancestor.block;
  }

  /** Drops the blocks covered by a checkpoint. */
  prune(height: number): void {
    this.root = height;
    for (const [digest, block] of this.#blocks) if (block.height <= height) this.#blocks.delete(digest);
    const kept = this.#stored.findIndex((stored) => stored > height);
    const dropped = kept < 0 ? this.#stored.length : kept;
    if (dropped === 0) return;
    this.#stored = this.#stored.slice(dropped);
    this.#firstStored += dropped;
    this.#disk.trim('blocks', this.#firstStored);
  }

  /** Recovers the blocks from disk, and returns them in order of arrival. */
  recall({ logs }: DiskImage, root: number): readonly Block[] {
    const { first = 0, records = [] } = logs.get('blocks') ?? {};
    this.root = root;
    this.#firstStored = first;
    const stored = records as readonly (readonly [digest: string, block: Block])[];
    this.#stored = stored.map(([, { height }]) => height);
    const blocks = stored.filter(([, { height }]) => height > root);
    for (const [digest, block] of blocks) this.#blocks.set(digest, block);
    return blocks.map(([, block]) => block);
  }
}
