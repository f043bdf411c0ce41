/** The quorum store with one known bug each, for checkers and faults to find. */

import type { Mutant } from '../../../src/definitions/protocol.ts';
import type { QuorumMessage, Stamp, Version } from './messages.ts';
import { creating, QuorumStore } from './quorum-store.ts';
import { Replica } from './replica.ts';
import type { Level } from './requests.ts';

class NoWriteBack extends QuorumStore {
  protected override writeBack(): number {
    return 0;
  }
}

class QuorumsApart extends QuorumStore {
  protected override get quorum(): number {
    return Math.max(1, super.quorum - 1);
  }
}

/** Counting a hint gives the coordinator one more acknowledgement than replicas have sent. */
class HintsCount extends QuorumStore {
  protected override needed(level: Level, isAboutToWrite: boolean): number {
    const needed = super.needed(level, isAboutToWrite);
    return isAboutToWrite ? needed : Math.max(1, needed - 1);
  }
}

class WallClock extends QuorumStore {
  protected override timeAfter(): number {
    return this.env.wallNow();
  }
}

class Undecided extends Replica {
  protected override wins(version: Stamp, present: Stamp): boolean {
    return version.time > present.time;
  }
}

class TiesUndecided extends QuorumStore {
  protected override createReplica(): Replica {
    return new Undecided(this.env.disk);
  }
}

class TimeoutIsFailure extends QuorumStore {
  protected override inDoubt(error: string): { readonly type: 'fail'; readonly error: string } {
    return { type: 'fail', error };
  }
}

/** Drops a deleted key immediately, without a tombstone. */
class Forgetful extends Replica {
  override take(key: string, version: Version): void {
    super.take(key, version);
    if (version.value === null) this.versions.delete(key);
  }
}

class DeletionsForgotten extends QuorumStore {
  protected override createReplica(): Replica {
    return new Forgetful(this.env.disk);
  }
}

class AckBeforeSync extends QuorumStore {
  protected override whenKept(callback: () => void): void {
    super.whenKept(() => undefined);
    callback();
  }
}

export const mutants: readonly Mutant<QuorumMessage>[] = [
  {
    name: 'no-write-back',
    broken: 'A read returns the newest version that it found without writing it back, so the next read may miss it.',
    source: 'Attiya, Bar-Noy and Dolev 1995 (why reads write)',
    faults: ['packet'],
    killedBy: 'invariants',
    create: creating(NoWriteBack),
  },
  {
    name: 'quorums-apart',
    broken: 'Reads and writes use one replica fewer than a majority, so their quorums need not intersect.',
    source: 'DeCandia et al. 2007, section 4.5 (R + W > N)',
    faults: ['packet'],
    killedBy: 'invariants',
    create: creating(QuorumsApart),
  },
  {
    name: 'hints-count',
    broken: 'A coordinator counts the hint that it keeps for a replica as an acknowledgement of that replica.',
    source: 'DeCandia et al. 2007, section 4.6 (sloppy quorum); Jepsen, Riak (2013)',
    faults: ['partition'],
    killedBy: 'invariants',
    create: creating(HintsCount),
  },
  {
    name: 'wall-clock',
    broken:
      'Versions are numbered by the wall clock of the coordinator, so that a write may be older than the one before it.',
    source: 'Jepsen, Cassandra and Riak (2013)',
    faults: ['clock'],
    killedBy: 'levels',
    create: creating(WallClock),
  },
  {
    name: 'ties-undecided',
    broken: 'Of two writes with the same time each replica keeps the one that came first.',
    source: 'Lynch and Shvartsman 1997 (tags have the name of the writer); Jepsen, Cassandra (2013)',
    faults: [],
    killedBy: 'levels',
    create: creating(TiesUndecided),
  },
  {
    name: 'timeout-is-failure',
    broken: 'A write that times out is reported as failed, and appears later.',
    source: 'Jepsen, Cassandra and Riak (2013), on writes that time out',
    faults: ['partition'],
    killedBy: 'levels',
    create: creating(TimeoutIsFailure),
  },
  {
    name: 'deletions-forgotten',
    broken:
      'A replica forgets a key that is deleted, and takes an old value of it from another that missed the deletion.',
    source: 'scylladb 23712 (a tombstone collected before a hint is replayed)',
    faults: ['partition', 'kill'],
    killedBy: 'invariants',
    create: creating(DeletionsForgotten),
  },
  {
    name: 'ack-before-sync',
    broken: 'A replica acknowledges a write before it is on the disk.',
    source: 'Jepsen, on databases that acknowledge before fsync; no report of a store of this kind looked up',
    faults: ['kill'],
    killedBy: 'invariants',
    create: creating(AckBeforeSync),
  },
];
