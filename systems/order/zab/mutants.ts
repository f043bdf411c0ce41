/** Zab with one known bug each. ZooKeeper's own bugs are cited by issue number. */

import { KeyValue } from '../../machines/key-value.ts';
import { LocalReads } from '../../machines/local-reads.ts';
import type { Command } from '../../machines/machine.ts';
import { replicated } from '../../parts/order.ts';
import type { Mutant, Response } from '../../../src/definitions/protocol.ts';
import { History } from './history.ts';
import type { Part, ZabMessage } from './messages.ts';
import { Zab } from './zab.ts';

class EpochFirst extends Zab {
  protected override accept(epoch: number, history: Part): void {
    this.acceptEpoch(epoch);
    // The epoch has a file of its own, which is written at once.
    this.disk.whenDurable(() => undefined);
    this.adopt(history);
  }
}

class AcknowledgedInMemory extends Zab {
  protected override whenAccepted(callback: () => void): void {
    callback();
  }
}

class ServedUncommitted extends Zab {
  protected override accept(epoch: number, history: Part): void {
    super.accept(epoch, history);
    this.deliverUpTo(this.history.length);
  }
}

class SnapshotInMemory extends Zab {
  protected override makeHistory(): History {
    return super.makeHistory(
      class extends History {
        protected override storeInstalled(): void {
          // It is written with the next snapshot that this process takes.
        }
      },
    );
  }
}

class UncommittedKept extends Zab {
  protected override makeHistory(): History {
    return super.makeHistory(
      class extends History {
        override adopt(part: Part): void {
          const { snapshot, after, transactions } = part;
          const last = transactions.at(-1);
          const hasAll = last === undefined || this.at(after + transactions.length)?.epoch === last.epoch;
          if (snapshot !== null || !hasAll) super.adopt(part);
        }
      },
    );
  }
}

class BackInTime extends LocalReads {
  protected override get(command: Command): Response | null {
    return super.get(command, 0);
  }
}

export const mutants: readonly Mutant<ZabMessage>[] = [
  {
    name: 'epoch-first',
    broken: 'A follower has the new epoch on disk before the history that the epoch begins with.',
    source: 'ZOOKEEPER-4643',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(EpochFirst, KeyValue),
  },
  {
    name: 'acknowledged-in-memory',
    broken: 'A follower acknowledges the history of a new leader before it is on disk.',
    source: 'ZOOKEEPER-4785',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(AcknowledgedInMemory, KeyValue),
  },
  {
    name: 'served-uncommitted',
    broken: 'A process serves the history of a new leader at once, before a quorum has it.',
    source: 'ZOOKEEPER-3911',
    faults: ['kill'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(ServedUncommitted, KeyValue),
  },
  {
    name: 'snapshot-in-memory',
    broken: 'A follower that gets a snapshot does not write it to its disk, but continues from it.',
    source: 'ZOOKEEPER-3642',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(SnapshotInMemory, KeyValue),
  },
  {
    name: 'uncommitted-kept',
    broken: 'A process keeps what it has beyond the history of the new leader, though it was never committed.',
    source: 'ZOOKEEPER-2845',
    faults: ['partition'],
    killedBy: 'invariants',
    workload: 'append',
    create: replicated(UncommittedKept, KeyValue),
  },
  {
    name: 'back-in-time',
    broken: 'A process answers a local read though its client has seen a later state elsewhere.',
    source: 'ZooKeeper Programmer’s Guide 3.8, Consistency Guarantees (2022), single system image',
    faults: ['partition'],
    killedBy: 'synced-reads',
    workload: 'local-reads',
    create: replicated(Zab, BackInTime),
  },
];
