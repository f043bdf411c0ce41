/** The `chain` workload: transfers submitted to all nodes of a blockchain, and reads with confirmations. */

import type { NodeId } from '../../definitions/protocol.ts';
import { checkerOf } from '../../../checkers/data/data-checker.ts';
import { random } from '../../core/random.ts';
import { fieldsOf, isList, listOf } from '../../core/json.ts';
import type { Generator } from '../generator/generator.ts';
import { phases } from '../generator/index.ts';
import { everywhere } from '../final-reads.ts';
import { fromStates, untilFinished, type FinalWork } from '../final-work.ts';
import { mixesOfKeys, readsAndUpdates } from '../mix.ts';
import { nodeClient, sentElsewhere } from '../node-client.ts';
import { notRefuted } from '../promises.ts';
import type { Workload, WorkloadOptions } from '../workload.ts';
import { probabilityAgainst, lossMost } from './bound.ts';
import { finality } from './finality.ts';
import { transfersKind } from './transfers.ts';

const accounts = ['a', 'b', 'c', 'd'];
const amountMost = 6;
/** The customary number of confirmations. */
const defaultConfirmations = 6;
/** The upper limit on confirmations. */
const most = 100;

/**
 * The number of confirmations that guarantees finality against this Byzantine share of the power; at least the
 * customary number.
 */
function enoughFor({ hostile = 0 }: WorkloadOptions): number {
  let confirmations = defaultConfirmations;
  while (confirmations < most && probabilityAgainst(confirmations, hostile) >= lossMost) confirmations++;
  return confirmations;
}

/** If the chain still grows at all, it has new blocks within this time. */
const waitsMostS = 15;

/**
 * Reads each key until no transfer is pending. A client reads at its own node, and moves to the next one if it is
 * redirected.
 */
const untilPlaced = (nodes: readonly NodeId[]): FinalWork<NodeId | null> => ({
  first: null,
  timeoutS: waitsMostS + 3,
  next: (node) => ({ f: 'read', value: 0, ...(node === null ? {} : { node }) }),
  after(peer, { type, value, node = '', error }) {
    const { waiting = null } = fieldsOf(value);
    const isPlaced = type === 'ok' && isList(waiting) && waiting.length === 0;
    const next = nodes[(nodes.indexOf(node) + 1) % nodes.length] ?? null;
    return isPlaced ? null : { state: error === sentElsewhere ? next : peer, isProgress: false, restS: 0.5 };
  },
});

/** The time that one confirmation may take. After faults, the difficulty may be too high for a while. */
const confirmationS = 4;

/** Waits until the first key with transfers shows one with enough confirmations. Only such a read lets finality be checked. */
const untilConfirmed = (options: WorkloadOptions, keys: readonly string[]): Generator =>
  fromStates<{ readonly index: number; readonly confirmations: number }>(
    {
      timeoutS: confirmationS * enoughFor(options),
      failoverNodes: Math.min(options.nodes.length, options.concurrency),
      next: ({ index, confirmations }) => ({ f: 'read', key: keys[index] ?? '', value: confirmations }),
      after(state, { type, value }) {
        const { index, confirmations } = state;
        const hasTransfers = type === 'ok' && listOf(fieldsOf(value)['transfers']).length > 0;
        if (hasTransfers)
          return confirmations > 0 ? null : { state: { index, confirmations: enoughFor(options) }, isProgress: true };
        if (type !== 'ok' || confirmations > 0) return { state, isProgress: false, restS: 1 };
        return index + 1 < keys.length ? { state: { index: index + 1, confirmations }, isProgress: true } : null;
      },
    },
    keys.length === 0 ? [] : [{ index: 0, confirmations: 0 }],
  );

const transfers = checkerOf('transfers', transfersKind, { waitsMostS });

export const chain: Workload = {
  name: 'chain',
  description: 'transfers between accounts in a chain of blocks, and reads at a given number of confirmations',
  operatesOn: 'other',
  needs: ['read', 'transfer'],
  comparesNodes: true,
  mixes: mixesOfKeys,
  operationsPerKey: [60, 120, 240],
  generator(options) {
    const enough = enoughFor(options);
    /** Enough, few, and none. */
    const confirmations = [enough, enough, 1, 0];
    return readsAndUpdates(
      {
        name: 'chain',
        keys: { active: 3, operations: 200, prefix: 'bank' },
        reads: 0.5,
        read: (ordinal) => ({ f: 'read', value: random(options.seed, 'confirmations', ordinal).pick(confirmations) }),
        update(ordinal) {
          const draw = random(options.seed, 'transfer', ordinal);
          const [from = '', to = ''] = draw.shuffle(accounts);
          return { f: 'transfer', value: { id: ordinal, from, to, amount: 1 + draw.int(amountMost) } };
        },
      },
      options,
    );
  },
  finalGenerator: (options, used) =>
    phases(
      untilFinished(untilPlaced(options.nodes), used),
      untilConfirmed(options, used),
      everywhere(options.nodes, used, enoughFor(options)),
    ),
  open: nodeClient,
  promise: notRefuted(finality()),
  checkers: () => [transfers, finality()],
};
