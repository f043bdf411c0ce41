/** Multi-Paxos with one known bug each. */

import type { Mutant } from '../../../src/definitions/protocol.ts';
import { KeyValue } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import type { Ballot, Proposal, Value } from './accepted.ts';
import { MultiPaxos, type PaxosMessage } from './multi-paxos.ts';

class SharedBallots extends MultiPaxos {
  protected override nextBallot(): Ballot {
    return [super.nextBallot()[0], 'n'];
  }
}

class PromiseForgotten extends MultiPaxos {
  protected override recordPromise(): void {
    // Kept in memory only.
  }
}

class PromiseIgnored extends MultiPaxos {
  protected override mayAccept(): boolean {
    return true;
  }
}

class OldPromises extends MultiPaxos {
  protected override promiseCounts(): boolean {
    return true;
  }
}

class AcrossBallots extends MultiPaxos {
  protected override acceptanceCounts(): boolean {
    return true;
  }
}

class OwnValue extends MultiPaxos {
  protected override valueFor(_reported: readonly Proposal[], wanted: Value): Value {
    return wanted;
  }
}

class LargestValue extends MultiPaxos {
  protected override valueFor(reported: readonly Proposal[], wanted: Value): Value {
    const text = ({ value }: Proposal): string => JSON.stringify(value);
    const [largest] = reported.toSorted((a, b) => (text(a) < text(b) ? 1 : -1));
    return largest === undefined ? wanted : largest.value;
  }
}

class NothingProposed extends MultiPaxos {
  protected override valueFor(reported: readonly Proposal[]): Value {
    return super.valueFor(reported, null);
  }
}

class LearnsAccepted extends MultiPaxos {
  protected override isChosen(accepted: Proposal | undefined): boolean {
    return accepted !== undefined;
  }
}

class LocalReads extends MultiPaxos {
  protected override whenCurrent(callback: () => void): void {
    callback();
  }
}

export const mutants: readonly Mutant<PaxosMessage>[] = [
  {
    name: 'shared-ballots',
    broken: 'Ballots omit the proposer id, so two proposers can use the same ballot.',
    source: 'sketches that number proposals by a counter; Lamport 2001, section 2.5 (disjoint sets of numbers)',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(SharedBallots, KeyValue),
  },
  {
    name: 'promise-forgotten',
    broken: 'An acceptor keeps what it has promised in memory only, and breaks it after a restart.',
    source: 'Lamport 2001, section 2.5; Chandra et al., Paxos Made Live (2007), section 5.1',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(PromiseForgotten, KeyValue),
  },
  {
    name: 'promise-ignored',
    broken: 'An acceptor accepts proposals of a lower ballot than it has promised.',
    source: 'Lamport 2001, section 2.2, P1a',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(PromiseIgnored, KeyValue),
  },
  {
    name: 'old-promises',
    broken: 'A proposer that has begun a new ballot still counts promises that it got for an earlier one.',
    source: 'sketches that count answers without looking at their number; Lamport 2001, section 2.2, phase 2a',
    faults: ['packet'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(OldPromises, KeyValue),
  },
  {
    name: 'across-ballots',
    broken: 'A leader counts acceptances of its earlier ballots, in which it may have proposed another value.',
    source: 'sketches that count answers without looking at their number; Lamport 2001, section 2.2, P2',
    faults: ['packet'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(AcrossBallots, KeyValue),
  },
  {
    name: 'own-value',
    broken:
      'A new leader proposes its own value for a slot in which others have already accepted, and perhaps learned, a value.',
    source: 'Lamport 2001, section 2.2, P2c; sketches in which a learned value may be overwritten',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(OwnValue, KeyValue),
  },
  {
    name: 'largest-value',
    broken:
      'Of the proposals that promises report, a new leader takes the one with the largest value, not the largest ballot.',
    source: 'Lamport 2001, section 2.2, P2c',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(LargestValue, KeyValue),
  },
  {
    name: 'nothing-proposed',
    broken: "If no promise reports a value, the leader proposes a no-op instead of the client's command.",
    source: 'sketches that initialise the value to propose with nothing; Lamport 2001, section 2.2, phase 2a',
    faults: [],
    killedBy: 'progress',
    create: replicated(NothingProposed, KeyValue),
  },
  {
    name: 'learns-accepted',
    broken: 'A replica learns the value that it has accepted as the chosen one, regardless of its ballot.',
    source: 'Lamport 2001, section 2.3 (a value is learned from acceptances of the same proposal)',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(LearnsAccepted, KeyValue),
  },
  {
    name: 'local-reads',
    broken: 'A leader serves reads from its own state without a lease, when there may already be a new leader.',
    source: 'Chandra et al., Paxos Made Live (2007), section 5.2',
    faults: ['partition'],
    killedBy: 'linearizable',
    workload: 'register',
    create: replicated(LocalReads, KeyValue),
  },
];
