/**
 * The state machines of the sharded store: the shard map, which the coordinator holds, and the shards themselves.
 *
 * A shard belongs to one group at a time. Its epoch is the transaction that moved it there. A group stores each shard's
 * epoch under a special key, such as `#3`, which every transaction on the shard reads and every move writes. So
 * ordinary transaction locks keep moves apart from other work.
 */

import type { Json, Request, Response } from '../../../src/definitions/protocol.ts';
import { Coordinator, type Decision, type Transaction } from '../../machines/coordinator.ts';
import type { MicroOperation } from '../../machines/key-value.ts';
import type { AnswerLater, Command } from '../../machines/machine.ts';
import { Participant, type Vote } from '../../machines/participant.ts';

export const groups = ['a', 'b', 'c'] as const;
export const shards = ['#0', '#1', '#2', '#3', '#4', '#5'] as const;

/** What a group stores instead of the epoch after it has handed a shard over. */
export const gone = 'gone';

export const isShard = (key: string): boolean => key.startsWith('#');
export const shardOf = (key: string): string =>
  isShard(key) ? key : (shards[key.charCodeAt(key.length - 1) % shards.length] ?? '');

export interface Owner {
  readonly group: string;
  /** The transaction that brought the shard there; null for the first owner. */
  readonly epoch: number | null;
}

export type Move = { readonly from: string; readonly to: string };

/** The shard that a transaction moves, and where; null if it moves none. */
export function moveOf({ steps }: Pick<Transaction, 'steps'>): (Move & { readonly shard: string }) | null {
  const [step] = steps;
  return step !== undefined && isShard(step[1]) ? { shard: step[1], ...(step[2] as Move) } : null;
}

/**
 * `move` moves the shard in its key to the group in its value. It returns `moved`, or `there` if the shard was there.
 */
export class ShardMap extends Coordinator {
  readonly owners = new Map<string, Owner>(
    shards.map((shard, i) => [shard, { group: groups[i % groups.length] ?? '', epoch: null }]),
  );

  override problem(request: Request): string | null {
    const { f, key = '', value } = request;
    if (f !== 'move') return super.problem(request);
    const isValid = this.owners.has(key) && groups.some((group) => group === value);
    return isValid ? null : `move needs a shard (${shards.join(', ')}) and a group (${groups.join(', ')})`;
  }

  override apply(command: Command, answerLater: AnswerLater): Response | null {
    const { f, key = '', value = null } = command;
    if (f === 'move') {
      const { group } = this.owners.get(key) as Owner;
      if (group === value) return { type: 'ok', value: 'there' };
      return super.apply({ ...command, f: 'txn', value: [['w', key, { from: group, to: value }]] }, answerLater);
    }
    if (f !== 'decide') return super.apply(command, answerLater);
    const { transaction } = value as Decision;
    const before = this.open.get(transaction);
    const response = super.apply(command, answerLater);
    const move = before === undefined || before.isCommitted ? null : moveOf(before);
    if (move !== null && this.open.has(transaction))
      this.owners.set(move.shard, { group: move.to, epoch: transaction });
    return response;
  }

  override save(): Json {
    return [super.save(), Array.from(this.owners, ([shard, { group, epoch }]): Json => [shard, group, epoch])];
  }

  override restore(saved: Json): void {
    const [coordinator, owners] = saved as [Json, readonly (readonly [string, string, number | null])[]];
    super.restore(coordinator);
    for (const [shard, group, epoch] of owners) this.owners.set(shard, { group, epoch });
  }
}

/** A group's shards. Reading `#3` in a transaction returns all keys and values of that shard. */
export class ShardHolder extends Participant {
  protected override vote(transaction: number, steps: readonly MicroOperation[]): Vote | null {
    const vote = super.vote(transaction, steps);
    if (vote === null) return null;
    if ('no' in vote) return vote.no === 'mismatch' && !this.serves(steps) ? { no: 'moved' } : vote;
    return {
      done: vote.done.map((step) =>
        step[0] === 'r' && isShard(step[1]) ? ['r', step[1], this.contents(step[1])] : step,
      ),
    };
  }

  /** Whether the shards are here in the epochs in which the transaction expects them. */
  protected serves(steps: readonly MicroOperation[]): boolean {
    return steps.every(([f, key, epoch]) => f !== 'is' || !isShard(key) || (this.values.get(key) ?? null) === epoch);
  }

  protected contents(shard: string): readonly (readonly [key: string, value: Json])[] {
    return [...this.values].filter(([key]) => !isShard(key) && shardOf(key) === shard);
  }
}
