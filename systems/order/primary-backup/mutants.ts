/** Primary-backup replication with one known bug each, and the known bugs that cannot occur in it. */

import type { Mutant, NodeId, NotPlanted } from '../../../src/definitions/protocol.ts';
import { KeyValue } from '../../machines/key-value.ts';
import { replicated } from '../../parts/order.ts';
import { PrimaryBackup, type PrimaryBackupMessage } from './primary-backup.ts';

class AnswersAlone extends PrimaryBackup {
  protected override storedCount(own: number): number {
    return own;
  }
}

class OneIsEnough extends PrimaryBackup {
  protected override storedCount(own: number, behind: readonly number[]): number {
    return behind.length === 0 ? own : Math.min(own, Math.max(...behind));
  }
}

class ForwardsTooSoon extends PrimaryBackup {
  protected override get forwardable(): number {
    return this.length;
  }
}

class EveryoneIsPrimary extends PrimaryBackup {
  protected override get leader(): NodeId {
    return this.env.self;
  }
}

export const mutants: readonly Mutant<PrimaryBackupMessage>[] = [
  {
    name: 'answers-alone',
    broken: 'The primary answers once a command is on its own disk, before any backup has it.',
    source: 'Budhiraja, Marzullo, Schneider, Toueg (1993), section 8.3; asynchronous replication',
    faults: ['kill'],
    killedBy: 'invariants',
    create: replicated(AnswersAlone, KeyValue),
  },
  {
    name: 'one-is-enough',
    broken: 'The primary answers once the fastest backup has the command, and counts all others as if they had it.',
    source: 'semi-synchronous replication, where one replica of several acknowledges',
    faults: ['kill'],
    killedBy: 'invariants',
    create: replicated(OneIsEnough, KeyValue),
  },
  {
    name: 'tells-too-soon',
    broken: 'The primary forwards commands before they are on its own disk, and reuses their positions after a crash.',
    source: 'found by a campaign on this very protocol',
    faults: ['kill'],
    killedBy: 'invariants',
    create: replicated(ForwardsTooSoon, KeyValue),
  },
  {
    name: 'everyone-is-primary',
    broken: 'Each node accepts and orders commands on its own, and any node serves reads.',
    source: 'a sketch that picks another primary for each write',
    faults: [],
    killedBy: 'invariants',
    create: replicated(EveryoneIsPrimary, KeyValue),
  },
];

const isFixed = 'The primary is fixed by a setting: there is no failover.';

export const notPlanted: readonly NotPlanted[] = [
  {
    bug: 'A deposed primary keeps responding, since its backups check no epoch.',
    source: 'van Renesse and Schneider (2004), section 3',
    why: isFixed,
  },
  { bug: 'A backup that lags becomes the primary.', source: 'Budhiraja et al. (1993), section 8.2', why: isFixed },
  { bug: 'A diverged replica rejoins without being repaired.', source: 'Budhiraja et al. (1993)', why: isFixed },
];
