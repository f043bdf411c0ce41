/** Raft mutants with one known read bug each. */

import type { Mutant } from '../../../../src/definitions/protocol.ts';
import { KeyValue } from '../../../machines/key-value.ts';
import { replicated } from '../../../parts/order.ts';
import type { RaftMessage } from '../messages.ts';
import { Lease } from '../lease.ts';
import { Raft } from '../raft.ts';

/** Stays leader until it sees a newer term, and serves reads from local state. */
class StaleRead extends Raft {
  protected override hearsQuorum(): boolean {
    return true;
  }

  protected override whenCurrent(callback: () => void): void {
    callback();
  }
}

class ReadBeforeCommit extends Raft {
  protected override knowsCommitIndex(): boolean {
    return true;
  }
}

class LateAnswerCounts extends Raft {
  protected override heardAt(): number {
    return this.candidacy.hearing.stamp();
  }
}

/**
 * Counts send times from the first response of each term, but carries the latest acknowledged one over to the next
 * term.
 */
class RoundReused extends Raft {
  #term = 0;
  #began = 0;
  #answered = 0;

  protected override heardAt(sentAt: number): number {
    if (this.#term !== this.currentTerm) {
      this.#term = this.currentTerm;
      this.#began = sentAt;
    }
    this.#answered = Math.max(this.#answered, sentAt - this.#began);
    return this.#began + this.#answered;
  }
}

class OutlivesTransfer extends Lease {
  override handOver(): void {
    // Nothing ends.
  }
}

class LeaseAfterTransfer extends Raft {
  protected override makeLease(): Lease {
    return super.makeLease(OutlivesTransfer);
  }
}

/** The leader assumes the full lease time, though the voters' clocks may run faster. */
class TrustsClocks extends Lease {
  protected override lengthMs(): number {
    return this.settings.leaseMs;
  }
}

class LeaseTrustsClocks extends Raft {
  protected override makeLease(): Lease {
    return super.makeLease(TrustsClocks);
  }
}

export const readMutants: readonly Mutant<RaftMessage>[] = [
  {
    name: 'stale-read',
    broken: 'A deposed leader keeps serving reads from its own state until it sees a newer term.',
    source: 'Jepsen, etcd 0.4.1 and Consul (2014)',
    faults: ['partition'],
    killedBy: 'linearizable',
    workload: 'register',
    create: replicated(StaleRead, KeyValue),
  },
  {
    name: 'read-before-commit',
    broken:
      'A new leader serves reads before it has committed anything in its term, and may lack what others committed.',
    source: 'Raft thesis 6.4, step 1; etcd 7331, tikv 9239',
    faults: ['partition', 'kill'],
    killedBy: 'linearizable',
    workload: 'register',
    create: replicated(ReadBeforeCommit, KeyValue),
  },
  {
    name: 'late-answer-counts',
    broken: 'A delayed heartbeat response confirms reads that arrived after that heartbeat was sent.',
    source: 'etcd 20418',
    faults: ['partition', 'packet'],
    killedBy: 'invariants',
    workload: 'register',
    create: replicated(LateAnswerCounts, KeyValue),
  },
  {
    name: 'round-reused',
    broken: 'A re-elected leader counts responses from its earlier term as responses to its current heartbeats.',
    source: 'etcd 20418',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'register',
    create: replicated(RoundReused, KeyValue),
  },
  {
    name: 'lease-after-transfer',
    broken: 'A leader keeps serving lease reads after it has started a leadership transfer.',
    source: 'openraft 1749; etcd-io/raft 99',
    faults: ['takeover'],
    killedBy: 'invariants',
    workload: 'read-levels',
    create: replicated(LeaseAfterTransfer, KeyValue),
  },
  {
    name: 'lease-trusts-clocks',
    broken: 'A lease lasts as long for the leader as for the voters, whose clocks may run faster.',
    source: 'Raft thesis, section 6.4.1 (clock drift); no report looked up',
    faults: ['takeover'],
    killedBy: 'invariants',
    workload: 'read-levels',
    create: replicated(LeaseTrustsClocks, KeyValue),
  },
];
