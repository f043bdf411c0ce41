/**
 * Shrinks a history without a valid order to a few statements and keys that have none either.
 *
 * A read stays only as long as all writes that it may have returned do, so the result proves the violation. If values
 * repeat often, that may still be many transactions. Then the writes that the contradiction does not need are omitted
 * too, and counted.
 */

import type { Budget } from '../../budget.ts';
import { minimise } from '../../explanation/minimise.ts';
import type { Statement } from '../../../src/history/statements.ts';
import { decideBuilt, problemFor } from './decide.ts';
import type { Problem } from './problem.ts';
import type { RowHistory, Transaction } from './row-history.ts';
import type { Rules } from './rules.ts';
import type { Searched } from './search.ts';

/** The statement with index `place` in a transaction. */
export interface Piece {
  readonly transaction: Transaction;
  readonly place: number;
}

/** A part of a history. The pieces are in the order of the history. */
export interface Part {
  readonly pieces: readonly Piece[];
  readonly keys: ReadonlySet<string>;
}

export interface Shrunk extends Part {
  readonly minimal: boolean;
  /** How many writes are omitted that its reads may have returned. */
  readonly omitted: number;
}

/** A key, or a piece. */
type Item = string | Piece;

const statementOf = ({ transaction, place }: Piece): Statement => transaction.statements[place] as Statement;
const isChange = ({ kind }: Statement): boolean => kind !== 'read' && kind !== 'select';
const partOf = (items: readonly Item[]): Part => ({
  pieces: items.filter((item) => typeof item !== 'string'),
  keys: new Set(items.filter((item) => typeof item === 'string')),
});
const byTransaction = (pieces: readonly Piece[]) => Map.groupBy(pieces, ({ transaction }) => transaction);

/** Predicate reads keep only the rows of the part's keys. */
export function historyOfPart(history: RowHistory, { pieces, keys }: Part): RowHistory {
  const projected = (one: Statement): Statement =>
    one.kind === 'select' ? { ...one, rows: one.rows?.filter(([key]) => keys.has(key)) ?? null } : one;
  return {
    ...history,
    transactions: Array.from(byTransaction(pieces), ([transaction, own]) => ({
      ...transaction,
      statements: own.map((piece) => projected(statementOf(piece))),
    })),
    initial: new Map(Array.from(keys, (key) => [key, history.initial.get(key) ?? null])),
  };
}

/** Shrinking starts from the reads of this many transactions before and after each one at the contradiction. */
const distances = [0, 8, 64, 512, Infinity];
/** A proof with more transactions than this loses the writes that it does not need. */
const provenMax = 8;
/** The share of the time for shrinking to a proof. */
const proofShare = 0.8;

/** Null if time ran out before any part failed. */
export function shrink(
  problem: Problem,
  rules: Rules,
  { near, keys }: Extract<Searched, { valid: false }>,
  budget: Budget,
): Shrunk | null {
  const { now, deadline } = budget;
  const { history, transactions } = problem;
  const all = transactions.map((transaction) => transaction.statements.map((_, place) => ({ transaction, place })));
  const supported = supporter(problem, rules, all);
  const fails = (items: readonly Item[]): boolean | 'unknown' => {
    const decided = decideBuilt(problemFor(historyOfPart(history, partOf(items)), rules), rules, budget, true);
    return decided.valid === 'unknown' ? 'unknown' : !decided.valid && !('wrong' in decided);
  };
  const isNear = new Set(near);
  const around = (distance: number, among: readonly string[]): readonly Item[] => {
    const isIn = new Uint8Array(all.length);
    transactions.forEach((one, t) => isNear.has(one) && isIn.fill(1, Math.max(0, t - distance), t + distance + 1));
    const used = new Set<string>();
    for (let r = 0; r < problem.read.key.length; r++)
      if (isIn[problem.read.reader[r] as number] === 1) used.add(problem.keys[problem.read.key[r] as number] as string);
    for (const one of all.flatMap((pieces, t) => (isIn[t] === 1 ? pieces.map(statementOf) : [])))
      if (one.kind !== 'select') used.add(one.key);
    const pieces = all.flatMap((own, t) => (isIn[t] === 1 ? own : own.filter((piece) => isChange(statementOf(piece)))));
    return supported([...among.filter((key) => used.has(key)), ...pieces], true);
  };
  let items = keys.length > 0 ? around(0, keys) : [];
  for (let i = 0; fails(items) !== true; i++) {
    const distance = distances[i];
    if (distance === undefined || now() >= deadline) return null;
    items = around(distance, problem.keys);
  }

  const ofTransactions = (some: readonly Item[]) => [...byTransaction(partOf(some).pieces).values()];
  const until = now() + proofShare * (deadline - now());
  const proof = minimise<Item>({
    items,
    divisions: [
      (some) => Array.from(partOf(some).keys, (key) => [key]),
      (some) =>
        ofTransactions(some)
          .map((own) => own.filter((piece) => !isChange(statementOf(piece))))
          .filter((own) => own.length > 0),
      ofTransactions,
      (some) => partOf(some).pieces.map((piece) => [piece]),
    ],
    supported: (some) => supported(some, true),
    fails,
    isOver: () => now() >= until,
  });
  if (ofTransactions(proof.items).length <= provenMax)
    return { ...partOf(proof.items), minimal: proof.minimal, omitted: 0 };
  const story = minimise<Item>({
    items: proof.items,
    divisions: [(some) => partOf(some).pieces.flatMap((piece) => (isChange(statementOf(piece)) ? [[piece]] : []))],
    supported: (some) => (supported(some, false).length === some.length ? some : []),
    fails,
    isOver: () => now() >= deadline,
  });
  const omitted = proof.items.length - story.items.length;
  return { ...partOf(story.items), minimal: proof.minimal && story.minimal, omitted };
}

/**
 * Returns a function that drops the pieces whose meaning would change: those without their key, those after a removed
 * write of their own transaction, and with `needsSources` those that may have read a removed write.
 */
function supporter(problem: Problem, { order }: Rules, all: readonly (readonly Piece[])[]) {
  const { read, version, readStart, transactions } = problem;
  const numbers = new Map(transactions.map((transaction, t) => [transaction, t]));
  const isLater = (writer: Transaction, reader: Transaction): boolean =>
    writer.process === reader.process
      ? order !== 'none' && reader.completed < writer.invoked
      : order === 'real-time' && reader.completed < writer.earliestStart;
  return (items: readonly Item[], needsSources: boolean): readonly Item[] => {
    const kept = new Set(items);
    const isSupported = (piece: Piece): boolean => {
      const { transaction, place } = piece;
      const t = numbers.get(transaction) as number;
      const statement = statementOf(piece);
      if (statement.kind !== 'select' && !kept.has(statement.key)) return false;
      for (const earlier of statement.kind === 'write' ? [] : (all[t]?.slice(0, place) ?? [])) {
        const other = statementOf(earlier);
        if (kept.has(earlier) || other.kind === 'select' || other.kind === 'read') continue;
        if (statement.kind === 'select' ? kept.has(other.key) : other.key === statement.key) return false;
      }
      for (let r = readStart[t] as number; needsSources && r < (readStart[t + 1] as number); r++) {
        if (read.place[r] !== place || !kept.has(problem.keys[read.key[r] as number] as string)) continue;
        for (const v of problem.accepted(r)) {
          const source = all[version.writer[v] as number]?.[version.place[v] as number];
          if (source === undefined || kept.has(source) || source.transaction === transaction) continue;
          if (!isLater(source.transaction, transaction)) return false;
        }
      }
      return true;
    };
    for (let size = -1; size !== kept.size;) {
      size = kept.size;
      for (const item of kept) if (typeof item !== 'string' && !isSupported(item)) kept.delete(item);
    }
    return [...kept];
  };
}
