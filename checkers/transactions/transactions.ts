/**
 * Checks transactions on registers for read committed, read atomic and causal consistency, from one shared analysis.
 */

import type { HistoryColumns } from '../../src/history/columns.ts';
import { ccCauses } from '../causal/cc.ts';
import { arrowsMax, shownBy } from '../causal/ccv.ts';
import { conflictCycles, type ConflictEdge } from '../causal/conflict-cycles.ts';
import { conflicts, type Conflicts } from '../causal/conflicts.ts';
import { accessesOf, type Accesses, type NoAccess } from '../dependencies/accesses.ts';
import { causality, causalOrder, type CausalOrder } from '../dependencies/causality.ts';
import type { Ambiguity, ModelVerdict, Pattern, Violation } from '../dependencies/patterns.ts';
import { relate } from '../dependencies/relate.ts';
import { NO_WRITE, type Relations } from '../dependencies/relations.ts';
import { verdictFor, type Occurrences, shownAt } from '../dependencies/violations.ts';
import { operationSentence } from '../dependencies/describe.ts';
import { internalAnomalies, type TransactionModel } from './anomalies.ts';
import { columnsOfPacked } from './packed-columns.ts';
import { unpacked, withTransactionValues } from '../../src/history/packed-transactions.ts';
import { misreads } from './misreads.ts';
import { readAtomicConflicts, readCommittedConflicts } from './premises.ts';
import { transactionAccesses, type TransactionAccesses } from './transaction-accesses.ts';
import { isTransaction } from '../models/micro-operations.ts';
import { transactionColumns } from './transaction-columns.ts';
import type { Init } from '../models/init.ts';
import { omitUndefined } from '../../src/core/omit-undefined.ts';

export interface TransactionModelVerdict extends ModelVerdict {
  readonly model: TransactionModel['model'];
  /** The display name of the model, with the variant. */
  readonly title: string;
  /** The reason, without the name of the model. */
  readonly anomaly?: string;
}

/** The shared input of all isolation checks on registers, and the verdicts for the three models of this file. */
export interface TransactionAnalysis {
  /** Null if the history has operations other than reads and writes. Its columns are packed if the history is. */
  readonly relations: Relations | null;
  /** The same with columns that can describe each operation. */
  describable(): Relations | null;
  readonly accesses: Accesses | null;
  /** Whether a read is wrong by itself, whatever the model. */
  readonly isWrong: boolean;
  /** Writes that reads can't distinguish. */
  readonly ambiguity: Ambiguity | null;
  /** Whether a read was dropped from the accesses because it is ambiguous. */
  readonly isIncomplete: boolean;
  /** Whether session order and the wr dependencies are known to have no cycle. */
  isAcyclic(): boolean;
  verdictOf(model: TransactionModel): TransactionModelVerdict;
  /** Like `verdictOf`, with only the reads that are wrong by themselves, which violate every level. */
  misreadsOf(model: TransactionModel): TransactionModelVerdict;
}

/**
 * Decides the three models, each on demand. Transactions are `txn` of `[["r", key, null], ["w", key, value], …]`,
 * completed with what was read; a single operation on a key is a transaction of its own. Every key holds `init` at
 * first: null, which is absent, unless said otherwise.
 *
 * A transaction of unknown outcome counts only if a transaction that happened read one of its writes. Then it is the
 * last of its session, and its own reads are unknown. A history without violations stays undecided (`ambiguity`) if a
 * read returned a value that its key held twice, or if some operations are neither reads nor writes. `sources/` decides
 * those histories.
 */
export function transactionAnalysis(
  columns: HistoryColumns,
  init: Init = null,
  clockBytesMax = Infinity,
): TransactionAnalysis {
  const accesses = accessesIn(columns, init);
  if ('kind' in accesses) {
    const reason = `operation ${columns.invoked[accesses.row] ?? '?'}: ${accesses.objection}`;
    const undecided = ({ model, title }: TransactionModel): TransactionModelVerdict => ({
      model,
      title,
      valid: 'unknown',
      reason,
      violations: [],
      found: 0,
    });
    return {
      relations: null,
      describable: () => null,
      accesses: null,
      isWrong: false,
      ambiguity: null,
      isIncomplete: false,
      isAcyclic: () => false,
      verdictOf: undecided,
      misreadsOf: undecided,
    };
  }
  const related = relate(accesses.accesses);
  // A repeated value matters only if a read returned it.
  const isUnique =
    related.ambiguity === null || related.from.every((from, at) => from !== NO_WRITE || related.isWrite[at] === 1);
  const relations = isUnique ? { ...related, ambiguity: null } : related;
  const single = misreads(accesses, relations);
  const ambiguity = relations.ambiguity ?? single.ambiguity;
  let described: Relations | undefined;
  const describable = (): Relations =>
    (described ??= { ...relations, columns: withTransactionValues(relations.columns) });
  let order: CausalOrder | undefined;
  const conflictsOf = (model: TransactionModel['model']): Derived => {
    if (model === 'causal') {
      const causal = causality(relations, clockBytesMax);
      return { order: causal, found: conflicts(causal), cut: causal.cut };
    }
    order ??= causalOrder(relations);
    return { order, found: (model === 'read-atomic' ? readAtomicConflicts : readCommittedConflicts)(order), cut: null };
  };
  const verdictOf = (level: TransactionModel, isKept: (cause: Occurrences) => boolean): TransactionModelVerdict => {
    const { model, title } = level;
    const derived = conflictsOf(model);
    const causes = [...single.causes, ...orderCauses(level, derived).filter(isKept)];
    const { columns: shown } = causes.length > 0 || ambiguity !== null ? describable() : relations;
    let anomaly: string | undefined;
    const verdict = verdictFor({ model, title }, { columns: shown, ambiguity }, causes, derived.cut, (first, found) => {
      anomaly = describeTransactionViolation(level, shown, first, found);
      return `not ${title} (${first.pattern}): ${anomaly}`;
    });
    return { ...verdict, ...omitUndefined({ anomaly }) };
  };
  return {
    relations,
    describable,
    accesses: accesses.accesses,
    isWrong: single.causes.length + relations.thinAir.length + relations.aborted.length > 0,
    ambiguity,
    isIncomplete: single.ambiguity !== null,
    isAcyclic: () => ambiguity === null && !(order ??= causalOrder(relations)).cyclic,
    verdictOf: (level) => verdictOf(level, () => true),
    misreadsOf: (level) => verdictOf(level, (cause) => isMisread(cause.violation())),
  };
}

export const isMisread = ({ pattern }: Pick<Violation, 'pattern'>): boolean =>
  internalAnomalies.some((anomaly) => anomaly.pattern === pattern);

function accessesIn(columns: HistoryColumns, init: Init): TransactionAccesses | NoAccess {
  if (!columns.names.some(isTransaction)) {
    const accesses = accessesOf(columns, init);
    return 'kind' in accesses ? accesses : { accesses, misreads: [] };
  }
  const transactions = (init === null ? columnsOfPacked(columns) : null) ?? transactionColumns(unpacked(columns), init);
  return 'kind' in transactions ? transactions : transactionAccesses(transactions);
}

/** The edges that a model forces. `cut` is as in `Causality`. */
interface Derived {
  readonly order: CausalOrder;
  readonly found: Conflicts;
  readonly cut: string | null;
}

/** The violations of a model: the contradictions among its edges. */
function orderCauses({ model, cycle }: TransactionModel, { order: causal, found }: Derived): readonly Occurrences[] {
  const cycles = conflictCycles(causal, found, model === 'causal');
  return [...ccCauses(causal, found), ...cycles.map((steps) => cycleOccurrence(causal.relations, steps, cycle))];
}

/** Why a model is violated: the first violation, and how many there are. */
function describeTransactionViolation(
  { premise }: TransactionModel,
  columns: HistoryColumns,
  { pattern, core, key }: Violation,
  found: number,
): string {
  const who = core.map((row) => operationSentence(columns, row));
  const [a = '', b = '', c = ''] = who;
  const more = found === 1 ? '' : `; ${found} violations in all`;
  return `${clause()}${more}`;

  function clause(): string {
    const anomaly = internalAnomalies.find((known) => known.pattern === pattern);
    const named = key ?? 'a key';
    if (anomaly !== undefined) {
      const source = b === '' ? '' : `: ${a}`;
      return `${who.at(-1) ?? ''}: for ${named} it read a value ${anomaly.clause}${source}`;
    }
    switch (pattern) {
      case 'CyclicCO':
        return `these transactions form a cycle of session order and wr dependencies: ${who.join('; ')}`;
      case 'WriteCOInitRead':
        return `${b}, the initial ${named}, though it had observed a write of it: ${a}`;
      case 'WriteCORead':
        return `${c}, but that ${named} had been overwritten: ${a}; then ${b}`;
      default:
        return `no order of these transactions explains their reads (a transaction t2 comes before t1, whose write t3 read, if ${premise}): ${who.join('; ')}`;
    }
  }
}

// Cycles of so + wr + a model's derived edges, as violations of that model.

/**
 * A cycle with one derived edge is a WriteCORead, `[t1, t2, t3]`: t3 read from t1, and t1 precedes t2 in so + wr. With
 * two or more it is called `pattern`, and its core is `[t1, t2, t3, t3']` or `[t1, t3, t1', t3']`, as for CyclicCF. A
 * transaction with two of these roles is listed once.
 */
function cycleOccurrence(relations: Relations, cycle: readonly ConflictEdge[], pattern: Pattern): Occurrences {
  const { columns, row, node } = relations;
  const rowOf = (access: number): number => row[node[access] as number] as number;
  return {
    at: Math.max(...cycle.slice(0, arrowsMax / 2).map(({ read }) => shownAt(columns, rowOf(read)))),
    repeats: 1,
    violation(): Omit<Violation, 'repeats'> {
      const core = [...new Set(coreOf(relations, cycle).map(rowOf))];
      return { pattern: cycle.length === 1 ? 'WriteCORead' : pattern, ...shownBy(relations, cycle, core) };
    },
  };
}

/** The core, as accesses. */
function coreOf({ node }: Relations, cycle: readonly ConflictEdge[]): readonly number[] {
  const [one, other] = cycle;
  if (one === undefined) return [];
  if (other === undefined) return [one.w1, one.w2, one.read];
  const isPair = cycle.length === 2 && node[one.w2] === node[other.w1] && node[other.w2] === node[one.w1];
  return isPair ? [one.w2, one.w1, one.read, other.read] : [one.w1, one.read, other.w1, other.read];
}
