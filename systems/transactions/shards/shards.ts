/**
 * A sharded store: each shard lives in one of several groups of nodes, and moves between them while clients keep
 * running.
 *
 * Guarantees: strict serializability of transactions over any keys, even during moves. It makes progress while each
 * group has a majority.
 *
 * Assumptions: those of two-phase commit, on which it is built.
 *
 * Follows Corbett et al., "Spanner: Google's Globally-Distributed Database" (2012): data moves between groups in a
 * transaction that also changes the map (`Movedir`, section 2.2). Spanner copies most of the data before that
 * transaction; these shards are small, and move in one piece.
 */

import type { Transaction } from '../../machines/coordinator.ts';
import type { MicroOperation } from '../../machines/key-value.ts';
import type { Machine } from '../../machines/machine.ts';
import type { Json, Response } from '../../../src/definitions/protocol.ts';
import { TwoPhaseCommit, type AskForVote, type Ballot } from '../two-phase-commit/two-phase-commit.ts';
import { gone, moveOf, shardOf, shards, type Owner, type ShardMap } from './shard-map.ts';

export class Shards extends TwoPhaseCommit {
  /** The owner according to this node's map, which is current while the node leads the coordinator. */
  protected ownerOf(shard: string): Owner {
    const { owners } = this.coordinatorState as Machine & Pick<ShardMap, 'owners'>;
    return owners.get(shard) as Owner;
  }

  protected override partOf(key: string): string {
    return this.ownerOf(shardOf(key)).group;
  }

  protected override partsOf(transaction: Transaction): readonly string[] {
    const move = moveOf(transaction);
    return move === null ? super.partsOf(transaction) : [move.from, move.to];
  }

  protected override collect(number: number, transaction: Transaction, ask: AskForVote): readonly string[] {
    const move = moveOf(transaction);
    if (move === null) {
      return super.collect(number, transaction, (part, steps) => {
        const touched = [...new Set(steps.map(([, key]) => shardOf(key)))];
        ask(part, [...touched.map((shard) => this.#isThere(shard)), ...steps]);
      });
    }
    const { shard, from, to } = move;
    // The old owner locks the shard and returns its contents; only then can the new owner be asked to prepare.
    ask(from, [this.#isThere(shard), ['r', shard, null], ['w', shard, gone]], (vote) => {
      if ('no' in vote) return;
      const contents = vote.done.find(([f]) => f === 'r')?.[2] as readonly (readonly [key: string, value: Json])[];
      ask(to, [['w', shard, number], ...contents.map(([key, value]): MicroOperation => ['w', key, value])]);
    });
    return [from, to];
  }

  protected override answer(transaction: Transaction, ballot: Ballot): Response {
    return moveOf(transaction) === null ? super.answer(transaction, ballot) : { type: 'ok', value: 'moved' };
  }

  #isThere(shard: string): MicroOperation {
    return ['is', shard, this.ownerOf(shard).epoch];
  }

  /** Reports where each shard is, and which are moving. */
  protected override report(part: string, state: Machine | null): void {
    if (part !== 'coordinator') return;
    if (state === null) {
      for (const shard of shards) this.show(shard, null);
      return;
    }
    const { owners, open } = state as Machine & Pick<ShardMap, 'owners' | 'open'>;
    const moving = new Set(Array.from(open.values(), (transaction) => moveOf(transaction)?.shard));
    for (const [shard, { group }] of owners) {
      this.show(shard, moving.has(shard) ? { [`from ${group}`]: 'moving' } : { [group]: `at ${group}` });
    }
  }
}
