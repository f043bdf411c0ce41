/**
 * Reads and writes of registers, where each operation has its own level of consistency. A read at ONE must return a value that was written.
 * Reads at QUORUM and ALL must be linearizable, for keys without an acknowledged write at ONE.
 */

import { verdictOn, type DataVerdict } from '../../../checkers/data/data-checker.ts';
import type { Finding } from '../../../checkers/finding.ts';
import { checkLinearizable } from '../../../checkers/linearizability/linearizable.ts';
import { register } from '../../../checkers/models/register.ts';
import { checkSpectrum } from '../../../checkers/spectrum/spectrum.ts';
import { passIfAny, type Checker, type DescribedChecker, type Verdict } from '../../../checkers/verdict.ts';
import { omitUndefined } from '../../core/omit-undefined.ts';
import { canonical, isList, formatValue } from '../../core/json.ts';
import { columnsOf, columnsWithLists } from '../../history/columns-builder.ts';
import type { History, Json, Operation } from '../../history/operation.ts';
import { pairs, type Pair } from '../../history/pairs.ts';
import { count } from '../../history/format.ts';
import { ofRun } from '../../history/columns.ts';

/** The strongest models of consistency that the reads at a level satisfy. */
export interface PlacedLevel {
  readonly level: string;
  readonly models: readonly string[];
}

export interface LevelsVerdict extends Omit<DataVerdict, 'counts'> {
  /** The number of successful reads, by the level that the system provided. */
  readonly reads: Readonly<Record<string, number>>;
  /** Absent in campaigns, whose time budget is too small. */
  readonly placed?: readonly PlacedLevel[];
}

/** The minimum time budget for finding the models that each level satisfies. */
const placingMs = 10_000;

/** Parses a written or read value, `[value, level]`. The default level is `quorum`. */
function leveled(value: Json): { readonly level: string; readonly value: Json } {
  if (!isList(value) || value.length !== 2 || typeof value[1] !== 'string') return { level: 'quorum', value };
  return { level: value[1], value: value[0] ?? null };
}

/** The history with the levels removed. Reads that `counts` rejects become failures. */
export function plain(history: History, counts: (read: Operation, level: string) => boolean = () => true): History {
  return history.map((operation): Operation => {
    if (operation.process === 'nemesis') return operation;
    const { level, value } = leveled(operation.value);
    const isAnswer = operation.f === 'read' && operation.type === 'ok';
    const isLeftOut = isAnswer && !counts(operation, level);
    // A read's invocation has only its level as the value.
    const shows = operation.f === 'read' && operation.type !== 'ok' ? null : value;
    return { ...operation, value: shows, ...(isLeftOut ? { type: 'fail', error: 'another level' } : {}) };
  });
}

/** How many reads succeeded at each level. */
export function readsByLevel(operations: readonly Pair[]): Readonly<Record<string, number>> {
  const reads: Record<string, number> = {};
  for (const { invocation, completion } of operations) {
    if (invocation.f !== 'read' || completion?.type !== 'ok') continue;
    const { level } = leveled(completion.value);
    reads[level] = (reads[level] ?? 0) + 1;
  }
  return reads;
}

/** A checker of plain registers, which knows nothing of levels. */
export const onPlainValues = <Evidence extends Verdict>(checker: Checker<Evidence>): Checker<Evidence> => ({
  ...checker,
  check: (history) => checker.check(plain(history)),
});

/**
 * Combines the linearizability verdict with the other findings. If the history is valid and there is time, `place`
 * finds the consistency models that the reads of each level satisfy.
 */
export function verdictOnLevels<Evidence extends Pick<LevelsVerdict, 'reads'>>(
  { valid, reason, advice }: Verdict,
  findings: readonly Finding[],
  evidence: Evidence,
  timeBudgetMs: number,
  place: (timeBudgetMs: number) => readonly PlacedLevel[],
) {
  const isRight = valid === true && findings.length === 0;
  const placed = isRight && timeBudgetMs >= placingMs ? { placed: place(timeBudgetMs / 10) } : undefined;
  const reads = Object.values(evidence.reads).reduce((sum, some) => sum + some, 0);
  const otherwise =
    valid === true ? passIfAny(reads, 'read', 'no read succeeded') : omitUndefined({ valid, reason, advice });
  const verdict = verdictOn(findings, otherwise, { ...evidence, ...placed });
  return valid === false ? { ...verdict, ...omitUndefined({ reason }) } : verdict;
}

export function levels(budgetMs: number): DescribedChecker<LevelsVerdict> {
  return {
    name: 'levels',
    description: 'reads at a quorum that no order of the writes explains, and values that were never written',
    check(history) {
      const operations = pairs(history);
      const low = new Set(operations.filter(isLowWrite).map(({ invocation }) => invocation.key));
      const high = plain(history, ({ key }, level) => level !== 'one' && !low.has(key));
      const order = checkLinearizable(ofRun(columnsOf(high)), register, { timeBudgetMs: budgetMs });
      const findings = [...order.findings, ...fromNowhere(operations)];
      const reads = readsByLevel(operations);
      return verdictOnLevels(order, findings, { reads }, budgetMs, (placeMs) => placedLevels(history, low, placeMs));
    },
    summary({ reads, placed = [] }) {
      const { one = 0, ...others } = reads;
      const high = Object.values(others).reduce((sum, some) => sum + some, 0);
      const found = placed.map(({ level, models }) => `${models.join(' and ')} at ${level.toUpperCase()}`);
      const models = found.length === 0 ? '' : ` Reads are ${found.join(', ')}.`;
      return `${count(high, 'read')} at a quorum or more ${high === 1 ? 'fits' : 'fit'} into one order; ${count(one, 'read')} at ONE returned only values that had been written.${models}`;
    },
  };
}

/**
 * Finds the strongest models for each level. It uses only keys that were written at quorum or above and never deleted,
 * since each write there has a unique value.
 */
export function placedLevels(
  history: History,
  low: ReadonlySet<string | undefined>,
  timeBudgetMs: number,
  names: readonly string[] = ['one', 'quorum', 'all'],
): readonly PlacedLevel[] {
  const left = new Set(low);
  for (const { f, value, key } of history) if (f === 'write' && leveled(value).value === null) left.add(key);
  const kept = history.filter(({ process, key }) => process === 'nemesis' || !left.has(key));
  return names.flatMap((wanted): readonly PlacedLevel[] => {
    const seen = plain(kept, (_read, level) => level === wanted).map((operation, index) => ({ ...operation, index }));
    if (!seen.some(({ f, type }) => f === 'read' && type === 'ok')) return [];
    const { models, strongest } = checkSpectrum(ofRun(columnsWithLists(seen)), { explains: false, timeBudgetMs });
    const titles = models.flatMap(({ model, title }) => (strongest.includes(model) ? title : []));
    return titles.length === 0 ? [] : [{ level: wanted, models: titles }];
  });
}

/** Whether this is a write that was acknowledged at level ONE. */
const isLowWrite = ({ invocation, completion }: Pair): boolean =>
  invocation.f === 'write' && completion?.type === 'ok' && leveled(completion.value).level === 'one';

/** Finds reads, at any level, of values that were never written. */
export function fromNowhere(operations: readonly Pair[]): readonly Finding[] {
  const written = new Map<string, number>();
  const nameOf = ({ key }: Operation, value: Json): string => canonical([key ?? null, value]);
  for (const { invocation, completion } of operations) {
    if (invocation.f !== 'write' || completion?.type === 'fail') continue;
    const name = nameOf(invocation, leveled(invocation.value).value);
    if (!written.has(name)) written.set(name, invocation.index);
  }
  return operations.flatMap(({ invocation, completion }): readonly Finding[] => {
    if (invocation.f !== 'read' || completion?.type !== 'ok') return [];
    const { value } = leveled(completion.value);
    const since = written.get(nameOf(invocation, value)) ?? Infinity;
    if (value === null || since < completion.index) return [];
    const reason = `process ${invocation.process} read ${formatValue(value)} under ${invocation.key ?? 'no key'}, which no client had written`;
    return [{ kind: 'from-nowhere', reason, operation: invocation.index, others: [] }];
  });
}
