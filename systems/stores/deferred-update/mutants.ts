/** Deferred update replication with one known bug each. Each shows one anomaly of transactions. */

import type { Mutant, NodeId } from '../../../src/definitions/protocol.ts';
import type { EPaxosMessage } from '../../order/epaxos/messages.ts';
import { creating, DeferredUpdate, type Rules, type Transaction } from './deferred-update.ts';
import { Versions, type List } from './versions.ts';

class ReadSkew extends DeferredUpdate {
  protected override get rules(): Rules {
    return { ...super.rules, hasSnapshot: false };
  }
}

class LostUpdate extends DeferredUpdate {
  protected override isCertified({ steps }: Transaction, key: string): boolean {
    const done = steps.filter(([, list]) => list === key).map(([f]) => f);
    return done.lastIndexOf('r') > done.indexOf('append');
  }
}

class WriteSkew extends DeferredUpdate {
  protected override get rules(): Rules {
    return { ...super.rules, certifiesReads: false };
  }
}

class LongFork extends Versions {
  readonly #self: NodeId;

  constructor(self: NodeId, commitsKept: number) {
    super(self, commitsKept);
    this.#self = self;
  }

  protected override visibleSince(commit: number, _index: number, replica: NodeId): number {
    return replica === this.#self ? commit : commit + 4;
  }
}

class FracturedRead extends Versions {
  protected override visibleSince(commit: number, index: number): number {
    return commit + index;
  }
}

class StaleSnapshot extends DeferredUpdate {
  protected override get rules(): Rules {
    return { ...super.rules, isRecent: false };
  }
}

class DirtyRead extends DeferredUpdate {
  protected override changed(transaction: Transaction, key: string): List | undefined {
    const changes = [transaction, ...this.running.values()].map(({ written }) => written.get(key));
    return changes.find((list) => list !== undefined);
  }
}

class DropsWhatIsRead extends Versions {
  override isKept(): boolean {
    return true;
  }
}

export const mutants: readonly Mutant<EPaxosMessage>[] = [
  {
    name: 'read-skew',
    broken: "Each read returns the latest committed value instead of reading from the transaction's snapshot.",
    source: 'Berenson et al., A Critique of ANSI SQL Isolation Levels (1995), A5A',
    faults: [],
    killedBy: 'isolation',
    create: creating(ReadSkew),
  },
  {
    name: 'lost-update',
    broken: 'Certification leaves out the lists that a transaction has changed and not read again.',
    source: 'Berenson et al. (1995), P4',
    faults: [],
    killedBy: 'isolation',
    create: creating(LostUpdate),
  },
  {
    name: 'write-skew',
    broken: 'Certification looks at what a transaction writes, and not at what it only read.',
    source: 'Berenson et al. (1995), A5B; Fekete et al., Making Snapshot Isolation Serializable (2005)',
    faults: [],
    killedBy: 'isolation',
    create: creating(WriteSkew),
  },
  {
    name: 'long-fork',
    broken: 'A replica shows its own transactions at once, and those of others four commits later.',
    source: 'Sovran et al., Transactional Storage for Geo-Replicated Systems (2011), where it is allowed',
    faults: [],
    killedBy: 'isolation',
    create: creating(DeferredUpdate, LongFork),
  },
  {
    name: 'fractured-read',
    broken: 'The lists that a transaction has written become visible one after the other.',
    source: 'Bailis et al., Scalable Atomic Visibility with RAMP Transactions (2014), section 2',
    faults: [],
    killedBy: 'isolation',
    create: creating(DeferredUpdate, FracturedRead),
  },
  {
    name: 'stale-snapshot',
    broken: 'Transactions that only read begin at once, on what their replica has committed so far.',
    source: 'Elnikety, Pedone and Zwaenepoel (2005), where it is allowed',
    faults: [],
    killedBy: 'isolation',
    create: creating(StaleSnapshot),
  },
  {
    name: 'dirty-read',
    broken: 'Reads see what other transactions at the same replica have written and not committed.',
    source: 'Berenson et al. (1995), P1',
    faults: [],
    killedBy: 'isolation',
    create: creating(DirtyRead),
  },
  {
    name: 'drops-what-is-read',
    broken: 'Versions that are old enough are dropped although a transaction still runs on their snapshot.',
    source: 'common where old versions are dropped by age regardless of their readers; Oracle says "snapshot too old"',
    faults: [],
    killedBy: 'isolation',
    // Others have to commit while a transaction still runs.
    variations: { commitsKept: [1], stepMs: [20, 50] },
    create: creating(DeferredUpdate, DropsWhatIsRead),
  },
];
