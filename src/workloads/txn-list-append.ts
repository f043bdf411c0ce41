/**
 * Jepsen's `list-append` workload: transactions append to a few lists and read them. A list records its own history, so
 * the checker can infer the order of transactions and decide each isolation level.
 *
 * A transaction is a `txn` of `[["append", key, element], ["r", key, null], …]`, completed with the lists that were read. Some
 * keys are in use at a time, each twice as likely as the one before it (`keySkew`); a key gives way to a fresh one after a number of
 * appends that follows Zipf's law, so that there are many short lists and a few long ones.
 */

import { updates } from '../../checkers/data/updates.ts';
import { isolation } from '../../checkers/spectrum/isolation.ts';
import { random, type Random } from '../core/random.ts';
import type { Json } from '../history/operation.ts';
import { finalTransactions } from './final-reads.ts';
import { isReader, unfolded, uniqueValue } from './mix.ts';
import { passes } from './promises.ts';
import { requestClient } from './request-client.ts';
import type { Workload, WorkloadOptions } from './workload.ts';
import { transactionReads } from './reads.ts';
import { transactionContention } from './contention.ts';
import { transactionAccesses } from './accesses.ts';

const ownKeys = 10;
const ownSkew = 2;
const ownAppends = 256;
const ownReads = 0.5;
const ownLength = 4;
/** The number of keys in each final transaction. */
const finalReads = 8;

const checker = { ...isolation('strict-serializable'), ofLess: updates };

/** A key in use. */
interface Slot {
  readonly key: number;
  readonly appends: number;
  /** The number of appends after which the key is replaced. */
  readonly most: number;
}

/** Samples n from 1 to `max` with probability proportional to 1 / n. */
function zipf(draw: Random, max: number): number {
  let total = 0;
  for (let n = 1; n <= max; n++) total += 1 / n;
  let left = draw.next() * total;
  for (let n = 1; n < max; n++) if ((left -= 1 / n) <= 0) return n;
  return max;
}

/** Of 0 to `count` - 1, each `skew` times as likely as the one before it. `share` is in [0, 1). Pure. */
function skewed(share: number, count: number, skew: number): number {
  if (skew === 1) return Math.floor(share * count);
  return Math.min(count - 1, Math.floor(Math.log2(1 + share * (skew ** count - 1)) / Math.log2(skew)));
}

interface State {
  readonly ordinal: number;
  readonly slots: readonly Slot[];
  readonly nextKey: number;
  readonly appends: number;
}

/** The transaction that comes next, and the state after it. Pure. */
function transaction(
  { seed, mix, valueOffset }: WorkloadOptions,
  state: State,
  readsOnly: boolean,
): readonly [Json, State] {
  const draw = random(seed, 'txn-list-append', state.ordinal);
  const slots = [...state.slots];
  let { nextKey, appends } = state;
  const least = mix?.transactionLengthMin ?? 1;
  const most = Math.max(least, mix?.transactionLength ?? ownLength);
  const micros = Array.from({ length: least + draw.int(most - least + 1) }, (): Json => {
    const at = skewed(draw.next(), slots.length, mix?.keySkew ?? ownSkew);
    const slot = slots[at] as Slot;
    if (draw.next() < (mix?.reads ?? ownReads) || readsOnly) return ['r', `k${slot.key}`, null];
    const isFull = slot.appends >= slot.most;
    const used = isFull ? { key: nextKey++, appends: 0, most: zipf(draw, mix?.operationsPerKey ?? ownAppends) } : slot;
    slots[at] = { ...used, appends: used.appends + 1 };
    appends++;
    // The checker needs elements that are unique in their list, but a search for bytes knows no lists.
    return [
      'append',
      `k${used.key}`,
      valueOffset === undefined ? used.appends + 1 : uniqueValue({ valueOffset }, appends),
    ];
  });
  return [micros, { ordinal: state.ordinal + 1, slots, nextKey, appends }];
}

export const txnListAppend: Workload = {
  name: 'txn-list-append',
  description: 'transactions that append to lists and read them; strictly serializable, or as the system promises',
  onRequest: true,
  operatesOn: 'transactions',
  needs: ['txn'],
  updates: ['txn'],
  contention: transactionContention,
  mixes: [
    ...['reads', 'readers', 'activeKeys', 'keySkew', 'operationsPerKey'],
    ...['transactionLength', 'transactionLengthMin'],
  ] as const,
  generator(options) {
    const { seed, mix } = options;
    const draw = random(seed, 'txn-list-append keys');
    const slots = Array.from({ length: mix?.activeKeys ?? ownKeys }, (_, key): Slot => {
      return { key, appends: 0, most: zipf(draw, mix?.operationsPerKey ?? ownAppends) };
    });
    return unfolded<State>({ ordinal: 0, slots, nextKey: slots.length, appends: 0 }, (state, thread) => {
      const [value, after] = transaction(options, state, isReader(options, thread));
      return [{ f: 'txn', value }, after];
    });
  },
  reads: transactionReads,
  accessesOf: transactionAccesses,
  finalGenerator: (options, keys) => finalTransactions(options, keys, finalReads),
  open: requestClient,
  promise: passes(checker, { mayLackReads: true }),
  checkers: () => [checker],
};
