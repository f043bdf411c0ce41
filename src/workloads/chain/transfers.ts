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
import { chainShapes, opening, readIn, type Read, type Transfer } from './answers.ts';
import { acknowledgedUpdates, isCalled } from '../../../checkers/data/results.ts';

type Say = (kind: string, why: string, others?: readonly (Pair | undefined)[]) => void;

interface Submission {
  readonly pair: Pair;
  readonly transfer: Transfer;
}

/** All submitted transfers, by id. */
type Submissions = ReadonlyMap<Id, Submission>;

const balanceOf = (balances: ReadonlyMap<string, number>, account: string): number => balances.get(account) ?? opening;

/** The state after some valid transfers. */
interface Ledger {
  readonly transfers: Json[];
  readonly seen: Set<Id>;
  readonly balances: Map<string, number>;
  /** The index of the last invocation among them. */
  submittedAt: number;
}

const emptyLedger = (): Ledger => ({ transfers: [], seen: new Set(), balances: new Map(), submittedAt: -1 });

/** Whether the read only adds transfers, as most do, so that its replay can go on from this ledger. */
const continues = (ledger: Ledger, { transfers, pair }: Read): boolean =>
  ledger.submittedAt < acknowledgedAt(pair) && ledger.transfers.every((id, i) => id === transfers[i]);

/** Applies the transfers of the read that the ledger lacks. False if one is invalid. */
function replay(ledger: Ledger, { transfers, pair }: Read, submitted: Submissions, say: Say): boolean {
  const { balances, seen } = ledger;
  for (const listed of transfers.slice(ledger.transfers.length)) {
    const id = idOf(listed);
    const { pair: asking, transfer } = submitted.get(id) ?? {};
    if (transfer === undefined || asking === undefined || hasFailed(asking) || indexOf(asking) > acknowledgedAt(pair)) {
      say('from-nowhere', `transfer ${id}, which no client had submitted`, [asking]);
      return false;
    }
    const { from, to, amount } = transfer;
    const left = balanceOf(balances, from) - amount;
    if (seen.has(id) || left < 0) {
      const why = seen.has(id) ? 'is there twice' : `takes ${amount} from ${from}, which had ${left + amount}`;
      say(seen.has(id) ? 'twice' : 'spent-twice', `transfer ${id}, which ${why}`, [asking]);
      return false;
    }
    seen.add(id);
    ledger.transfers.push(listed);
    ledger.submittedAt = Math.max(ledger.submittedAt, indexOf(asking));
    balances.set(from, left);
    balances.set(to, balanceOf(balances, to) + amount);
  }
  return true;
}

/** Finds a transfer that the node accepted but has neither in its chain nor pending, although the account can pay. */
function forgotten(
  { pair, waiting }: Read,
  submitted: Submissions,
  accepted: readonly Submission[],
  { seen, balances }: Ledger,
) {
  const missing = accepted.filter((one) => acknowledgedAt(one.pair) < indexOf(pair) && !seen.has(one.transfer.id));
  if (missing.length === 0) return undefined;
  const pending = new Set(waiting.map(idOf));
  const left = new Map(balances);
  for (const id of waiting.map(idOf)) {
    const { from, amount } = submitted.get(id)?.transfer ?? { from: '', amount: 0 };
    left.set(from, balanceOf(left, from) - amount);
  }
  return missing.find(({ transfer: { id, from, amount } }) => !pending.has(id) && balanceOf(left, from) >= amount);
}

export const transfersKind: DataKind<'transfers' | 'reads', { readonly waitsMostS: number | null }> = {
  description:
    'chains that show money from nowhere, money that was spent twice, or wrong balances, and transfers that are forgotten',
  operations: ['transfer', 'read'],
  ...acknowledgedUpdates(isCalled('transfer')),
  /**
   * All transfers must be in the chain this long after the last transfer and the last fault. Null: no such guarantee.
   */
  options: { waitsMostS: null },
  shapes: chainShapes,
  examine(operations, { waitsMostS }, healthyFromNs) {
    const submitted: Submissions = new Map(
      operations.flatMap((pair) => {
        const value = pair.invocation.value as Transfer;
        return pair.invocation.f === 'transfer' ? [[value.id, { pair, transfer: value }]] : [];
      }),
    );
    const lastSubmitted = [...submitted.values()].reduce(
      (last, { pair }) => Math.max(last, (pair.completion ?? pair.invocation).time),
      0,
    );
    const byNode = Map.groupBy(submitted.values(), ({ pair }) => readerOf(pair));
    const ledgers = new Map<string, Ledger>();
    const placed = new Set<Id>();
    const lateNs = waitsMostS === null ? Infinity : Math.max(lastSubmitted, healthyFromNs) + waitsMostS * 1e9;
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
      const view = confirmations === 0 ? node : `${node} ${confirmations}`;
      let ledger = ledgers.get(view);
      if (ledger === undefined || !continues(ledger, read)) ledgers.set(view, (ledger = emptyLedger()));
      for (const id of read.transfers.slice(ledger.transfers.length)) placed.add(idOf(id));
      if (!replay(ledger, read, submitted, say)) return found;
      const after = ledger.balances;
      const wrong = Object.entries(balances).find(([account, balance]) => balance !== balanceOf(after, account));
      if (wrong !== undefined) {
        const [account, balance] = wrong;
        const right = balanceOf(after, account);
        say('wrong-balance', `a balance of ${formatValue(balance)} for ${account}, where its transfers leave ${right}`);
      }
      if (confirmations > 0) return found;
      const lost = forgotten(read, submitted, byNode.get(node) ?? [], ledger);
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
          [submitted.get(idOf(late))?.pair],
        );
      }
      return found;
    });
    return { findings, counts: { transfers: placed.size, reads: reads.length } };
  },
  tested: 'reads',
  untested: 'no node ever showed its chain',
  summary: ({ transfers, reads }) =>
    `${count(transfers, 'transfer')} neither created money nor spent it twice, in the chains returned by ${count(reads, 'read')}.`,
};
