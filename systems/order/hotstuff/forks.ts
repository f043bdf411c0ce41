/**
 * Selects the part of the block tree that the report draws: the blocks around skipped heights, which is where branches
 * fork. The thousands of other blocks are omitted.
 */

import type { Env } from '../../../src/definitions/protocol.ts';
import type { Block, BlockRef } from './messages.ts';
import { inView } from './pacemaker.ts';
import type { Tree } from './tree.ts';

type State = 'committed' | 'locked' | 'proposed';

/** The number of blocks to report after each fork. */
const blocksAfterFork = 3;

export class Forks {
  readonly #env: Pick<Env<never>, 'probe'>;
  readonly #tree: Tree;
  /** The reported blocks, by digest. */
  readonly #reported = new Map<string, BlockRef & { readonly parent: string; state: State }>();
  #left = 0;

  constructor(env: Pick<Env<never>, 'probe'>, tree: Tree) {
    this.#env = env;
    this.#tree = tree;
  }

  /**
   * Records a vote by this replica. `committed` and `locked` are the heights up to which the chain is in those states.
   */
  voted(at: BlockRef, { height, justify }: Block, committed: number, locked: number): void {
    if (height !== justify.height + 1) {
      this.#left = blocksAfterFork;
      this.#report(
        justify,
        justify.height <= committed ? 'committed' : justify.height <= locked ? 'locked' : 'proposed',
      );
      for (const [block, other] of this.#tree.blocks) {
        if (other.height > justify.height && other.height < height)
          this.#report({ height: other.height, block }, 'proposed');
      }
    }
    if (this.#left === 0) return;
    this.#left--;
    this.#report(at, 'proposed');
  }

  reached({ block }: BlockRef, state: State): void {
    const reported = this.#reported.get(block);
    if (reported === undefined || reported.state === state || reported.state === 'committed') return;
    reported.state = state;
    this.#probe(reported);
  }

  #report({ height, block }: BlockRef, state: State): void {
    if (this.#reported.has(block)) return;
    const reported = { height, block, state, parent: this.#parentOf({ height, block }) };
    this.#reported.set(block, reported);
    this.#probe(reported);
  }

  #probe({ state, parent, ...at }: BlockRef & { readonly parent: string; readonly state: State }): void {
    this.#env.probe('block', { name: nameOf(at), parent, state });
  }

  /** The nearest reported block below this one. */
  #parentOf(at: BlockRef): string {
    const below = this.#tree
      .path(at, this.#tree.root)
      ?.findLast(({ block }) => this.#reported.has(block.justify.block));
    const committed = (): BlockRef | undefined =>
      [...this.#reported.values()].findLast(({ state, height }) => state === 'committed' && height < at.height);
    const parent = below?.block.justify ?? committed();
    return parent === undefined ? '' : nameOf(parent);
  }

  /** Drops the blocks covered by a checkpoint, except the last, which later blocks extend. */
  prune(): void {
    const old = [...this.#reported.values()].filter(({ height }) => height <= this.#tree.root);
    for (const { block } of old.slice(0, -1)) this.#reported.delete(block);
  }
}

/** The digest distinguishes two blocks of the same height. */
const nameOf = ({ height, block }: BlockRef): string =>
  height === 0 ? inView(height) : `${inView(height)} ${block.slice(0, 4)}`;
