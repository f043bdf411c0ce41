/** Builds the `Problem` of a history, and finds the reads that are wrong in every order. */

import { isInRange } from '../../../src/history/conditions.ts';
import { effectsReader, type Effect, type Observation } from './effects.ts';
import { agrees, ALWAYS, Problem } from './problem.ts';
import type { RowHistory, Transaction } from './row-history.ts';

/** A read that has no valid source. */
export interface WrongRead {
  readonly transaction: Transaction;
  readonly place: number;
  readonly key: string;
  readonly observed: Observation;
  /**
   * - `own`: it contradicts an earlier write of its transaction.
   * - `no source`: it accepts no version of another transaction.
   * - `unasked`, `twice`: a predicate read returned a row that it should not have, or one row twice.
   */
  readonly because: 'own' | 'no source' | 'unasked' | 'twice';
}

export type Built = Problem | WrongRead | 'too large';

/**
 * The problem for read committed and all stronger levels. In a serial order, a delete that finds no row is the same as
 * one that writes; `isSerial` saves that choice.
 */
export function committedProblem(history: RowHistory, isSerial: boolean, bytesMax: number): Built {
  const problem = new Problem(history);
  const effectsOf = effectsReader(history);
  for (const transaction of history.transactions) {
    if (transaction.outcome === 'fail') continue;
    const wrong = wrongRow(transaction) ?? addTransaction(problem, transaction, effectsOf(transaction), isSerial);
    if (wrong !== null) return wrong;
    if (problem.bytes() > bytesMax) return 'too large';
  }
  const wrong = problem.read.guard.findIndex((guard, read) => guard === ALWAYS && problem.onlyCandidate(read) === -1);
  return wrong < 0 ? problem : withoutSource(problem, wrong);
}

function withoutSource(problem: Problem, read: number): WrongRead {
  const { reader, key, place } = problem.read;
  return {
    transaction: problem.transactions[reader[read] as number] as Transaction,
    place: place[read] as number,
    key: problem.keys[key[read] as number] as string,
    observed: problem.observedBy(read),
    because: 'no source',
  };
}

function wrongRow(transaction: Transaction): WrongRead | null {
  if (transaction.outcome !== 'ok') return null;
  for (const [place, statement] of transaction.statements.entries()) {
    if (statement.kind !== 'select') continue;
    const { condition, rows } = statement;
    const seen = new Set<string>();
    for (const [key, value] of rows ?? []) {
      const isRequested = isInRange(condition, key) && condition.matches(value);
      if (!isRequested || seen.has(key))
        return {
          transaction,
          place,
          key,
          observed: { is: 'value', value },
          because: isRequested ? 'twice' : 'unasked',
        };
      seen.add(key);
    }
  }
  return null;
}

type Write = Extract<Effect, { does: 'write' }>;

/** A read, and the write without which it reads from another transaction. */
interface ExternalRead extends Pick<Effect, 'key' | 'place'> {
  readonly observed: Observation;
  readonly without: Write | null;
}

function addTransaction(
  problem: Problem,
  transaction: Transaction,
  effects: readonly Effect[],
  isSerial: boolean,
): WrongRead | null {
  /** By key: the last write. It keeps `unless` only while the transaction may not have written the key at all. */
  const own = new Map<string, Write>();
  const reads: ExternalRead[] = [];
  /** Writes that changed nothing, as a later read shows. */
  const idle = new Set<Write | null>([null]);
  for (const effect of effects) {
    const { key, place } = effect;
    const last = own.get(key);
    if (effect.does === 'write') {
      const { unless, ...certain } = effect;
      if (last === undefined && unless !== undefined) reads.push({ key, place, observed: unless, without: effect });
      if (last === undefined || unless === undefined) own.set(key, effect);
      else if (!agrees(unless, last.value)) own.set(key, certain);
      continue;
    }
    const { observed } = effect;
    if (last !== undefined && !agrees(observed, last.value)) {
      if (last.unless === undefined) return { transaction, place, key, observed, because: 'own' };
      idle.add(last);
      own.delete(key);
    }
    if (last === undefined || last.unless !== undefined) reads.push({ key, place, observed, without: last ?? null });
  }

  const happened = transaction.outcome === 'ok' ? ALWAYS : problem.addGuard(false);
  /** By write: the guard that says that it changed nothing. */
  const skipped = new Map<Write | null, number>();
  for (const write of own.values()) {
    if (write.unless === undefined || (isSerial && write.value === null)) {
      problem.addVersion(write, write.value, happened);
      continue;
    }
    const [written, notWritten] = [problem.addGuard(happened === ALWAYS), problem.addGuard(false)];
    if (happened === ALWAYS) problem.guardClauses.push([written, notWritten]);
    else problem.guardClauses.push([~happened, written, notWritten], [~written, happened]);
    skipped.set(write, notWritten);
    problem.addVersion(write, write.value, written);
  }
  for (const read of reads) {
    const guard = idle.has(read.without) ? ALWAYS : skipped.get(read.without);
    // Without a guard, the key is written in any case, and the read can have returned that write.
    if (guard !== undefined) problem.addRead(read, read.observed, guard);
  }
  problem.endTransaction(transaction);
  return null;
}

/**
 * The problem for read uncommitted, which only orders writes. A transaction that reads a value and then writes the key
 * overwrites that value, even an intermediate one. Nothing follows if the value may be the initial one, its own, or
 * that of a transaction that did not commit. A read is wrong only if no transaction at all wrote what it returned.
 */
export function uncommittedProblem(history: RowHistory): Problem | WrongRead {
  const problem = new Problem(history);
  // The rows that a predicate read did not return order no writes.
  const effectsOf = effectsReader(history, false);
  /** All writes and reads, also those of failed transactions. */
  const all = new Problem(history);
  for (const transaction of history.transactions) {
    for (const effect of effectsOf(transaction)) {
      if (effect.does === 'write') all.addVersion(effect, effect.value, ALWAYS);
      else all.addRead(effect, effect.observed, ALWAYS);
    }
    all.endTransaction(transaction);
  }
  const garbage = all.read.key.findIndex((_, read) => all.accepted(read).length === 0);
  if (garbage >= 0) return withoutSource(all, garbage);
  all.transactions.forEach((transaction, t) => {
    if (transaction.outcome !== 'ok') return;
    const effects = effectsOf(transaction);
    const lastWrite = new Map<string, number>();
    for (const effect of effects) {
      if (effect.does !== 'write') continue;
      problem.addVersion(effect, effect.value, ALWAYS);
      if (effect.unless === undefined) lastWrite.set(effect.key, effect.place);
    }
    for (let read = all.readStart[t] as number; read < (all.readStart[t + 1] as number); read++) {
      const at = { key: all.keys[all.read.key[read] as number] as string, place: all.read.place[read] as number };
      const isFree = (version: number): boolean => {
        const writer = all.version.writer[version] as number;
        return writer === t
          ? (all.version.place[version] as number) < at.place
          : all.transactions[writer]?.outcome !== 'ok';
      };
      if ((lastWrite.get(at.key) ?? -1) < at.place || all.onlyCandidate(read) === -1) continue;
      if (!all.accepted(read).some(isFree)) problem.addRead(at, all.observedBy(read), ALWAYS);
    }
    problem.endTransaction(transaction);
  });
  return problem;
}
