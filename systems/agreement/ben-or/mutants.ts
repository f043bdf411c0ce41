/** Ben-Or's agreement with one known bug each. */

import type { Mutant } from '../../../src/definitions/protocol.ts';
import { guessedCoin } from './adversary.ts';
import { BenOr, creating, steps, type BenOrMessage, type Bit } from './ben-or.ts';

class TossesAnyway extends BenOr {
  protected override preferred(_proposed: Bit | null, toss: () => Bit): Bit {
    return toss();
  }
}

class TooFewProposals extends BenOr {
  protected override get proposalsNeeded(): number {
    return super.proposalsNeeded - 1;
  }
}

class RoundsMixed extends BenOr {
  /** Counts a vote in the receiver's current round. */
  protected override countedAt(place: number, current: number): number {
    const inRound = this.isCoinCommon ? steps.length : steps.length - 1;
    return Math.max(0, current - (current % inRound)) + (place % inRound);
  }
}

class CoinsByTurns extends BenOr {
  protected override get isCoinCommon(): boolean {
    return true;
  }

  protected override commonCoin(_key: string, round: number): Bit {
    return guessedCoin(round);
  }
}

class VotesForgotten extends BenOr {
  protected override whenKept(callback: () => void): void {
    callback();
  }
}

const paper = 'Ben-Or, Another Advantage of Free Choice (1983), protocol A';

export const mutants: readonly Mutant<BenOrMessage>[] = [
  {
    name: 'tosses-anyway',
    broken:
      'A node that has received a proposal tosses a coin anyway, though others may have decided the proposed value.',
    source: `${paper}, step 3`,
    faults: ['adversary'],
    killedBy: 'invariants',
    create: creating(TossesAnyway),
  },
  {
    name: 'too-few-proposals',
    broken: 'A node decides on `f` proposals instead of `f + 1`, so that others may have received none of them.',
    source: `${paper}, step 3`,
    faults: ['adversary'],
    killedBy: 'invariants',
    create: creating(TooFewProposals),
  },
  {
    name: 'rounds-mixed',
    broken: 'A vote from one round is counted in another round.',
    source: `${paper}: messages carry their round`,
    faults: ['adversary'],
    killedBy: 'invariants',
    create: creating(RoundsMixed),
  },
  {
    name: 'coins-by-turns',
    broken: 'The common coins are predictable, so an adversary can delay messages in a way that prevents any decision.',
    source: 'Rabin, Randomized Byzantine Generals (1983): no node sees a coin before its round',
    faults: ['adversary'],
    killedBy: 'invariants',
    create: creating(CoinsByTurns),
  },
  {
    name: 'words-forgotten',
    broken: 'A node sends its vote before it is on disk, and may vote differently in the same step after a crash.',
    source: `${paper}, where crashed nodes never restart`,
    faults: ['kill'],
    killedBy: 'invariants',
    create: creating(VotesForgotten),
  },
];
