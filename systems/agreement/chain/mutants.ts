/** The chain with one known bug each, for checkers and faults to find. */

import type { Mutant } from '../../../src/definitions/protocol.ts';
import type { Block } from './blocks.ts';
import { Chain, creating, type ChainMessage } from './chain.ts';
import { Ledger } from './ledger.ts';

class FinalTooEarly extends Chain {
  protected override confirmationsFor(): number {
    return 0;
  }
}

class ByHeight extends Chain {
  protected override isLonger(one: Block, other: Block): boolean {
    return one.height > other.height;
  }
}

class OrphansDropped extends Chain {
  protected override giveBack(): void {
    // They were in a block once.
  }
}

class Unpaid extends Ledger {
  protected override payBack(): void {
    // The balances stay as they were.
  }
}

class StaleBalances extends Chain {
  constructor(...[env, settings]: ConstructorParameters<typeof Chain>) {
    super(env, settings, new Unpaid());
  }
}

/** Blocks carry a wall-clock timestamp instead of a duration. */
class ClocksSteer extends Chain {
  protected override time(): number {
    return this.env.wallNow();
  }

  protected override step(block: Block): number {
    const before = this.tree.get(block.previous);
    return before.height === 0 ? 1 : this.settings.blockMs / Math.max(1, block.tookMs - before.tookMs);
  }
}

class ForksNeverJoin extends Chain {
  protected override isLonger(one: Block, other: Block): boolean {
    return one.previous === other.name;
  }
}

class AsksFromItsOwn extends Chain {
  protected override heardFrom(): readonly string[] {
    return [];
  }
}

class RefusedAgain extends Chain {
  protected override taken(): undefined {
    return undefined;
  }
}

const common = 'A known blockchain bug; no report looked up';

export const mutants: readonly Mutant<ChainMessage>[] = [
  {
    name: 'final-too-early',
    broken: 'Transfers in the latest block count as confirmed, however many confirmations the client requests.',
    source: 'Nakamoto 2008, section 11, on how long a recipient has to wait',
    faults: [],
    killedBy: 'finality',
    create: creating(FinalTooEarly),
  },
  {
    name: 'by-height',
    broken: 'The chain with the most blocks wins, instead of the chain with the most work.',
    source: 'Nakamoto 2008, section 4 (the most proof-of-work effort invested in it)',
    faults: ['partition'],
    killedBy: 'invariants',
    create: creating(ByHeight),
  },
  {
    name: 'orphans-dropped',
    broken: 'Transfers in orphaned blocks are dropped, though the winning chain does not include them.',
    source: common,
    faults: [],
    killedBy: 'transfers',
    create: creating(OrphansDropped),
  },
  {
    name: 'stale-balances',
    broken: 'Balances are not rolled back when a node switches to a longer chain.',
    source: common,
    faults: [],
    killedBy: 'transfers',
    create: creating(StaleBalances),
  },
  {
    name: 'clocks-steer',
    broken: "The difficulty is computed from block timestamps, which come from the miners' wall clocks.",
    source: 'Bitcoin Wiki, Block timestamp, on the checks that are missing here',
    faults: ['clock'],
    killedBy: 'transfers',
    create: creating(ClocksSteer),
  },
  {
    name: 'forks-never-join',
    broken: 'A block that does not extend the tip stays an orphan forever, so no node switches to a longer chain.',
    source: 'A common sketch of a block chain, which adds a block only to its last one',
    faults: [],
    killedBy: 'invariants',
    create: creating(ForksNeverJoin),
  },
  {
    name: 'asks-from-its-own',
    broken:
      'A node requests only the blocks after those of its own chain, so it receives the start of a long fork again and again.',
    source: "Bitcoin Core, main.cpp, on the last block of an inv bundle: 'In case we are on a very long side-chain …'",
    faults: ['partition'],
    killedBy: 'finality',
    create: creating(AsksFromItsOwn),
  },
  {
    name: 'refused-again',
    broken: 'A retried transfer is rejected, because the account cannot pay it twice.',
    source: common,
    faults: [],
    killedBy: 'invariants',
    create: creating(RefusedAgain),
  },
];
