/**
 * The checker for transfers in a chain. In every chain that a node shows, balances must be correct, no money is spent
 * twice, and no accepted transfer is forgotten.
 */

import {
  acknowledgedAt,
  hasFailed,
  idOf,
  indexOf,
  readerOf,
  type DataKind,
  type Finding,
  type Id,
} from '../../../checkers/data/data-checker.ts';
import { formatValue } from '../../core/json.ts';
import type { Json } from '../../history/operation.ts';
import type { Pair } from '../../history/pairs.ts';
import { count } from '../../history/format.ts';
import { isTransfer, opening, readIn, readObjection, type Read, type Transfer } from './answers.ts';

type Say = (kind: string, why: string, others?: readonly (Pair | undefined)[]) => void;

/** All submitted transfers, by id. */
type Asked = ReadonlyMap<Id, { readonly pair: Pair; readonly transfer: Transfer }>;

const balanceOf = (balances: ReadonlyMap<string, number>, account: string): number => balances.get(account) ?? opening;

/** Replays the transfers of a read and returns the resulting balances. Null if a transfer is invalid. */
function replayed({ transfers, pair }: Read, asked: Asked, say: Say): ReadonlyMap<string, number> | null {
  const balances = new Map<string, number>();
  const seen = new Set<Id>();
  for (const id of transfers.map(idOf)) {
    const { pair: asking, transfer } = asked.get(id) ?? {};
    if (transfer === undefined || asking === undefined || hasFailed(asking) || indexOf(asking) > acknowledgedAt(pair)) {
      say('from-nowhere', `transfer ${id}, which no client had submitted`, [asking]);
      return null;
    }
    const { from, to, amount } = transfer;
    const left = balanceOf(balances, from) - amount;
    if (seen.has(id) || left < 0) {
      const why = seen.has(id) ? 'is there twice' : `takes ${amount} from ${from}, which had ${left + amount}`;
      say(seen.has(id) ? 'twice' : 'spent-twice', `transfer ${id}, which ${why}`, [asking]);
      return null;
    }
    seen.add(id);
    balances.set(from, left);
    balances.set(to, balanceOf(balances, to) + amount);
  }
  return balances;
}

/** Finds a transfer that the node accepted but has neither in its chain nor pending, although the account can pay. */
function forgotten({ node, pair, transfers, waiting }: Read, asked: Asked, balances: ReadonlyMap<string, number>) {
  const there = new Set([...transfers, ...waiting].map(idOf));
  const left = new Map(balances);
  for (const id of waiting.map(idOf)) {
    const { from, amount } = asked.get(id)?.transfer ?? { from: '', amount: 0 };
    left.set(from, balanceOf(left, from) - amount);
  }
  return [...asked.values()].find(
    ({ pair: asking, transfer: { id, from, amount } }) =>
      !there.has(id) &&
      readerOf(asking) === node &&
      acknowledgedAt(asking) < indexOf(pair) &&
      balanceOf(left, from) >= amount,
  );
}

export const transfersKind: DataKind<'transfers' | 'reads', { readonly waitsMostS: number | null }> = {
  description:
    'chains that show money from nowhere, money that was spent twice, or wrong balances, and transfers that are forgotten',
  operations: ['transfer', 'read'],
  /**
   * All transfers must be in the chain this long after the last transfer and the last fault. Null: no such guarantee.
   */
  options: { waitsMostS: null },
  objection(pair) {
    const { f, value } = pair.invocation;
    return f === 'read' || isTransfer(value)
      ? readObjection(pair)
      : `transfer takes { id, from, to, amount }, not ${formatValue(value)}`;
  },
  examine(operations, { waitsMostS }, healthyFromNs) {
    const asked: Asked = new Map(
      operations.flatMap((pair) => {
        const value: Json = pair.invocation.value;
        return pair.invocation.f === 'transfer' && isTransfer(value) ? [[value.id, { pair, transfer: value }]] : [];
      }),
    );
    const lastAsked = Math.max(0, ...[...asked.values()].map(({ pair }) => (pair.completion ?? pair.invocation).time));
    const lateNs = waitsMostS === null ? Infinity : Math.max(lastAsked, healthyFromNs) + waitsMostS * 1e9;
    const reads = operations.flatMap((pair) => readIn(pair) ?? []);
    const findings = reads.flatMap((read): readonly Finding[] => {
      const { pair, node, balances, confirmations, waiting } = read;
      const found: Finding[] = [];
      const say: Say = (kind, why, others = []) => {
        const indices = others.flatMap((other) => (other === undefined ? [] : [indexOf(other)]));
        found.push({
          kind,
          reason: `${node} showed ${why}`,
          operation: indexOf(pair),
          others: indices,
          ...(kind === 'stuck' && { isTimeout: true }),
        });
      };
      const after = replayed(read, asked, say);
      if (after === null) return found;
      const wrong = Object.entries(balances).find(([account, balance]) => balance !== balanceOf(after, account));
      if (wrong !== undefined) {
        const [account, balance] = wrong;
        const right = balanceOf(after, account);
        say('wrong-balance', `a balance of ${formatValue(balance)} for ${account}, where its transfers leave ${right}`);
      }
      if (confirmations > 0) return found;
      const lost = forgotten(read, asked, after);
      if (lost !== undefined) {
        const { id, from } = lost.transfer;
        say(
          'forgotten',
          `transfer ${id} neither in its chain nor as pending, though it had accepted it and ${from} can pay`,
          [lost.pair],
        );
      }
      const [late] = waiting;
      if (late !== undefined && pair.invocation.time >= lateNs) {
        say(
          'stuck',
          `that transfer ${formatValue(late)} still waits, ${waitsMostS ?? 0} s after the last transfer and the last fault`,
          [asked.get(idOf(late))?.pair],
        );
      }
      return found;
    });
    const placed = new Set(reads.flatMap(({ transfers }) => transfers.map(idOf)));
    return { findings, counts: { transfers: placed.size, reads: reads.length } };
  },
  tested: 'reads',
  untested: 'no node ever showed its chain',
  summary: ({ transfers, reads }) =>
    `${count(transfers, 'transfer')} neither created money nor spent it twice, in the chains returned by ${count(reads, 'read')}.`,
};
