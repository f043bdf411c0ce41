/** Paxos with one known bug each. */

import type { Json, Mutant } from '../../../src/definitions/protocol.ts';
import { creating, Paxos, type Acceptor, type Ballot, type PaxosMessage } from './paxos.ts';

class SharedBallots extends Paxos {
  protected override nextBallot(above: Ballot): Ballot {
    const { length } = this.nodes;
    return (Math.floor(above / length) + 1) * length;
  }
}

class BallotsAgain extends Paxos {
  protected override highestHeard({ highest }: { readonly highest: Ballot }): Ballot {
    return highest;
  }
}

class BallotNotDurable extends Paxos {
  protected override whenPromised(ask: () => void): void {
    ask();
  }
}

class PromiseForgotten extends Paxos {
  protected override record(acceptor: Acceptor): Acceptor {
    return { ...acceptor, promised: acceptor.accepted };
  }
}

class OneBallot extends Paxos {
  protected override promised(acceptor: Acceptor, ballot: Ballot): Acceptor {
    return { ...acceptor, promised: ballot, accepted: acceptor.accepted < 0 ? -1 : ballot };
  }
}

class OwnValue extends Paxos {
  protected override choosable(): Json {
    return null;
  }
}

class HighestValue extends Paxos {
  protected override choosable(promises: readonly Pick<Acceptor, 'accepted' | 'value'>[]): Json {
    const values = promises.filter(({ accepted }) => accepted >= 0).map(({ value }) => Number(value));
    return values.length === 0 ? null : Math.max(...values);
  }
}

class OldPromises extends Paxos {
  protected override answers(): boolean {
    return true;
  }
}

class AcrossBallots extends Paxos {
  protected override isVote(): boolean {
    return true;
  }

  protected override forgetVotes(): void {
    // All votes that ever came count.
  }
}

class SmallFastQuorum extends Paxos {
  protected override votesNeeded(): number {
    return super.votesNeeded(1);
  }
}

class CollisionForgotten extends Paxos {
  protected override choosableFast(): Json {
    return null;
  }
}

const shared = { faults: ['partition', 'kill', 'packet'], killedBy: 'invariants', workload: 'decision' } as const;

export const mutants: readonly Mutant<PaxosMessage>[] = [
  {
    name: 'shared-ballots',
    broken: 'Ballot numbers omit the node id, so two proposers propose different values in the same ballot.',
    source: 'Paxos Made Simple, section 2.2 (distinct numbers); a common error of sketches',
    ...shared,
    create: creating(SharedBallots),
  },
  {
    name: 'ballots-again',
    broken:
      'A proposer restarts its ballot counter after a crash, and takes late responses from before the crash for new ones.',
    source: 'Paxos Made Simple, section 2.5 (never a second proposal in a ballot, also after a restart)',
    ...shared,
    create: creating(BallotsAgain),
  },
  {
    name: 'ballot-not-durable',
    broken:
      'A proposer sends prepare before the ballot is on its disk, and reuses the ballot if it crashes in between.',
    source: 'Paxos Made Simple, section 2.5 (the highest ballot is in stable storage before a proposal is sent)',
    ...shared,
    create: creating(BallotNotDurable),
  },
  {
    name: 'promise-forgotten',
    broken: 'An acceptor that restarts has forgotten what it promised, and accepts in a lower ballot.',
    source: 'Chandra, Griesemer, Redstone, Paxos Made Live (2007), section 5.1',
    ...shared,
    create: creating(PromiseForgotten),
  },
  {
    name: 'one-ballot',
    broken: 'One variable holds the ballot that was promised and that in which the value was accepted.',
    source: 'Sutra, On the correctness of Egalitarian Paxos (arXiv 1906.10917)',
    ...shared,
    create: creating(OneBallot),
  },
  {
    name: 'own-value',
    broken: 'A proposer proposes its own value though a promise reports an accepted one.',
    source: 'Paxos Made Simple, section 2.2, phase 2 (a)',
    ...shared,
    create: creating(OwnValue),
  },
  {
    name: 'highest-value',
    broken: 'Of the accepted values a proposer takes the greatest, not that of the highest ballot.',
    source: 'Paxos Made Simple, section 2.2, phase 2 (a)',
    ...shared,
    create: creating(HighestValue),
  },
  {
    name: 'old-promises',
    broken: 'Promises that were given in an earlier ballot of the same proposer count for a later one.',
    source: 'Paxos Made Simple, section 2.2, phase 2 (a): responses to its requests numbered n',
    ...shared,
    create: creating(OldPromises),
  },
  {
    name: 'across-ballots',
    broken: 'A value counts as chosen once a quorum has accepted it, though in different ballots.',
    source: 'Lamport, Paxos Made Simple, section 2.3 (a majority in one ballot)',
    ...shared,
    create: creating(AcrossBallots),
  },
  {
    name: 'small-fast-quorum',
    broken: 'A majority chooses a value in the fast ballot as in any other.',
    source: 'Lamport, Fast Paxos (2006), section 2.2, quorum requirement',
    ...shared,
    world: 'drawn',
    create: creating(SmallFastQuorum),
  },
  {
    name: 'collision-forgotten',
    broken: 'After a collision in the fast ballot a proposer takes any value, though one may have been chosen.',
    source: 'Lamport, Fast Paxos (2006), section 2.2, observation 4',
    ...shared,
    world: 'drawn',
    create: creating(CollisionForgotten),
  },
];
