/** CRDTs with one known bug each. Most break one of the laws of `merge`. */

import { timeOf } from '../../parts/clocks.ts';
import type { Mutant, NotPlanted } from '../../../src/definitions/protocol.ts';
import { creating, Replica, type ReplicaMessage } from './replica.ts';
import { gCounter, type Counts } from './types/counters.ts';
import type { DataType } from './types/data-type.ts';
import { lwwRegister } from './types/registers.ts';
import { orSet } from './types/sets.ts';

const withType = (name: string, type: unknown) => creating(Replica, { [name]: type as DataType });

/** Not idempotent: a count that is merged again is added again. */
export const mergedByAdding: typeof gCounter = {
  ...gCounter,
  merge(one, other) {
    const counts: Record<string, number> = { ...one };
    for (const [replica, count] of Object.entries(other)) counts[replica] = count + (counts[replica] ?? 0);
    return counts;
  },
};

/** Not commutative: entries are matched by position, and credited to the first argument's replicas. */
export const mergedByPosition: typeof gCounter = {
  ...gCounter,
  merge(one, other): Counts {
    const counts = Object.values(other);
    const entries = Object.entries(one).map(
      ([replica, count], i) => [replica, Math.max(count, counts[i] ?? 0)] as const,
    );
    return entries.length === 0 ? other : Object.fromEntries(entries);
  },
};

/** Not commutative: of two writes with the same logical time, each replica keeps its own. */
export const tiesWithoutNode: typeof lwwRegister = {
  ...lwwRegister,
  merge: (one, other) => (timeOf(one.at) >= timeOf(other.at) ? one : other),
};

/** Not associative: whether an element comes back depends on what was merged first. */
export const withoutTombstones: typeof orSet = {
  ...orSet,
  merge(one, other) {
    const { added, removed } = orSet.merge(one, other);
    const isGone = (tag: string): boolean => removed[tag] === true && added[tag] !== undefined;
    return {
      added: Object.fromEntries(Object.entries(added).filter(([tag]) => !isGone(tag))),
      removed: Object.fromEntries(Object.entries(removed).filter(([tag]) => !isGone(tag))),
    };
  },
};

class TimeForgotten extends Replica {
  protected override recover(): void {
    // The clock begins anew.
  }
}

class OwnNewsDropped extends Replica {
  override onMessage(...[from, message]: Parameters<Replica['onMessage']>): void {
    if (message.type === 'changes') this.news.clear();
    super.onMessage(from, message);
  }
}

class AppliedAgain extends Replica {
  protected override isNew(): boolean {
    return true;
  }
}

class AcknowledgedEarly extends Replica {
  protected override whenKept(callback: () => void): void {
    callback();
  }
}

export const mutants: readonly Mutant<ReplicaMessage>[] = [
  {
    name: 'merged-by-adding',
    broken: 'Merging counters adds the counts instead of taking the maximum: merge is not idempotent.',
    source: 'Shapiro et al., INRIA RR-7506 (2011), section 3.1.1, on why it has to be the maximum',
    faults: [],
    killedBy: 'crdt',
    create: withType('g-counter', mergedByAdding),
  },
  {
    name: 'merged-by-position',
    broken: 'Counters are merged entry by entry, whichever replicas the entries belong to: merge is not commutative.',
    source: 'nurl 169',
    faults: [],
    killedBy: 'crdt',
    create: withType('g-counter', mergedByPosition),
  },
  {
    name: 'ties-without-node',
    broken: 'Of two writes at the same logical time each replica keeps its own: merge is not commutative.',
    source: 'Shapiro et al., INRIA RR-7506 (2011), section 3.2.1, on timestamps that are unique',
    faults: [],
    killedBy: 'strong-eventual',
    create: withType('lww-register', tiesWithoutNode),
  },
  {
    name: 'without-tombstones',
    broken: 'A set drops its tombstones, so another replica brings removed elements back: merge is not associative.',
    source: 'Shapiro et al., INRIA RR-7506 (2011), section 4.1, on tombstones before causal stability',
    faults: [],
    killedBy: 'crdt',
    create: withType('or-set', withoutTombstones),
  },
  {
    name: 'time-forgotten',
    broken: 'After a restart a replica reuses timestamps, so others treat its new updates as old ones.',
    source: 'actor-ts 955, where a restarted replica had its old name and counted from the start',
    faults: ['kill'],
    killedBy: 'strong-eventual',
    create: creating(TimeForgotten),
  },
  {
    name: 'own-news-dropped',
    broken: 'When a replica merges remote changes, it drops its own unsent deltas.',
    source: 'swift-distributed-actors 210',
    faults: [],
    killedBy: 'crdt',
    create: creating(OwnNewsDropped),
  },
  {
    name: 'applied-again',
    broken: 'An operation that arrives twice is applied twice.',
    source: 'defradb.rs 847',
    faults: ['packet'],
    killedBy: 'crdt',
    create: creating(AppliedAgain),
  },
  {
    name: 'told-early',
    broken: 'Updates are acknowledged before they are on disk.',
    source: 'Jepsen: NATS 2.12.1 (2025)',
    faults: ['kill'],
    killedBy: 'strong-eventual',
    create: creating(AcknowledgedEarly),
  },
];

export const notPlanted: readonly NotPlanted[] = [
  {
    bug: 'Operations are delivered before others that their replica had seen.',
    source: 'Shapiro et al., INRIA RR-7506 (2011), section 2.2.3',
    why: 'All types here keep what was removed, so that their operations commute in any order. Only `seen` would show it.',
  },
];
