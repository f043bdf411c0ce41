/** The sharded store with one known bug each. */

import type { Mutant, NotPlanted } from '../../../src/definitions/protocol.ts';
import type { MicroOperation } from '../../machines/key-value.ts';
import type { Vote } from '../../machines/participant.ts';
import type { Nested } from '../../parts/nest.ts';
import { creating } from '../two-phase-commit/two-phase-commit.ts';
import { gone, isShard, ShardHolder, ShardMap } from './shard-map.ts';
import { Shards } from './shards.ts';

class ServesOn extends ShardHolder {
  protected override vote(transaction: number, steps: readonly MicroOperation[]): Vote | null {
    return super.vote(
      transaction,
      steps.filter(([f, key]) => f !== 'is' || !isShard(key)),
    );
  }
}

class CopiedUnlocked extends ShardHolder {
  protected override exclude(some: readonly MicroOperation[], others: readonly MicroOperation[]): boolean {
    const ofKeys = (steps: readonly MicroOperation[]) => steps.filter(([, key]) => !isShard(key));
    return super.exclude(ofKeys(some), ofKeys(others));
  }
}

class DeletesEarly extends ShardHolder {
  protected override vote(transaction: number, steps: readonly MicroOperation[]): Vote | null {
    const vote = super.vote(transaction, steps);
    const given = steps.find(([f, key, value]) => f === 'w' && isShard(key) && value === gone);
    if (given !== undefined && vote !== null && 'done' in vote) {
      for (const [key] of this.contents(given[1])) this.values.delete(key);
    }
    return vote;
  }
}

/** A limit on the steps of a transaction, which overlooks that a whole shard is copied in one transaction. */
const stepsMax = 8;

class CopiesSome extends ShardHolder {
  protected override contents(shard: string): ReturnType<ShardHolder['contents']> {
    return super.contents(shard).slice(0, stepsMax);
  }
}

const create = (Participant: typeof ShardHolder) => creating(Shards, { Coordinator: ShardMap, Participant });

export const mutants: readonly Mutant<Nested>[] = [
  {
    name: 'serves-on',
    broken: 'A group keeps serving a shard after it has handed it over.',
    source: 'MIT 6.5840, lab 5: a group must reject requests for shards that it has given away',
    faults: ['move'],
    killedBy: 'invariants',
    create: create(ServesOn),
  },
  {
    name: 'copied-unlocked',
    broken: 'Transactions keep writing to a shard while it is copied, and the copy misses their writes.',
    source: 'MIT 6.5840, lab 5: a group must stop serving a shard before it hands it over',
    faults: ['move'],
    killedBy: 'invariants',
    create: create(CopiedUnlocked),
  },
  {
    name: 'deletes-early',
    broken: 'The old owner deletes a shard when it hands it over, and not when the move is decided.',
    source: 'Corbett et al. (2012), section 2.2: the move and the change of the map are one transaction',
    faults: ['move', 'partition'],
    killedBy: 'isolation',
    workload: 'txn-list-append',
    create: create(DeletesEarly),
  },
  {
    name: 'copies-some',
    broken: 'A shard that moves takes its first eight keys along, and loses the others.',
    source: 'MIT 6.5840, lab 5: the new owner must have all of the shard',
    faults: ['move'],
    killedBy: 'isolation',
    create: create(CopiesSome),
  },
];

export const notPlanted: readonly NotPlanted[] = [
  {
    bug: 'Sessions stay behind when a shard moves, so that a retry is applied twice.',
    source: 'MIT 6.5840, lab 5: the table of duplicates has to move along',
    why: 'The coordinator recognises retries, and it does not move.',
  },
  {
    bug: 'A node routes by its own copy of the map, which may be old.',
    source: 'MIT 6.5840, lab 5: configurations are read through consensus',
    why: 'Each group compares the epoch, so an old map costs a refusal and nothing more.',
  },
];
