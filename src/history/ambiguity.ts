/**
 * What a history leaves open, such as which of two orders is the real one. A verdict stands only if it does not depend on
 * that. Everything that reads and checks a history asks `objectionsTo` after its check.
 */

import { NEVER, type HistoryColumns } from './columns.ts';

export type Ambiguity = MissingLines | UncertainOrder;

interface Described {
  /** What is open, as a clause. */
  readonly cause: string;
  /** How the user can settle it. */
  readonly advice: string;
}

/** They may explain a violation. A valid verdict is about the lines that are there. */
interface MissingLines extends Described {
  readonly kind: 'missing-lines';
  /** Whether all of them come before the first line. */
  readonly isAtStart: boolean;
}

interface UncertainOrder extends Described {
  readonly kind: 'order';
  /** The other reading, in which a verdict of the order of the lines has to hold too. */
  readonly otherReading: (valid: boolean) => HistoryColumns;
}

/** The other reading of an order that is not known: a pass must need no real time, and a violation must remain if all clients are concurrent. */
export const withoutRealTime =
  (columns: HistoryColumns): UncertainOrder['otherReading'] =>
  (valid) =>
    valid ? { ...columns, isUntimed: true } : inOneTick(columns);

/** Keeps only the order of each client's own calls. */
const inOneTick = (columns: HistoryColumns): HistoryColumns => ({
  ...columns,
  invokedAt: columns.invokedAt.map(() => 0),
  completedAt: columns.completedAt.map((_, row) => (columns.completed[row] === NEVER ? NaN : 0)),
  concurrentTies: true,
});

/** Makes the verdict unknown, unless it has `columns` and they get the same verdict. */
export interface Objection {
  readonly reason: string;
  readonly advice: string;
  readonly columns?: HistoryColumns;
}

/** What is known about a violation. */
export interface Violation {
  /** No further operation could explain it. */
  readonly isLocal?: boolean;
  /** The user has stated what was there before the history. */
  readonly hasInit?: boolean;
}

/** The data checkers whose violations lie within single results, or between two of them. */
export const localCheckers: readonly string[] = ['bank', 'unique-ids'];

export function* objectionsTo(
  valid: boolean | 'unknown',
  ambiguities: readonly Ambiguity[] = [],
  { isLocal = false, hasInit = false }: Violation = {},
): Generator<Objection, void> {
  if (valid === 'unknown') return;
  for (const ambiguity of ambiguities) {
    const { cause, advice } = ambiguity;
    if (ambiguity.kind === 'order') {
      const reason = `${cause}; the history is ${valid ? 'valid' : 'invalid'} in the order of its lines, but that depends on the order`;
      yield { reason, advice, columns: ambiguity.otherReading(valid) };
    } else if (!valid && !isLocal && !(hasInit && ambiguity.isAtStart))
      yield { reason: `${cause}; these lines alone would be invalid, but the missing ones may explain them`, advice };
  }
}

/** For those who get the history without a verdict. */
export const describeAmbiguity = ({ cause, advice }: Ambiguity): string =>
  `A verdict may be wrong: ${cause}. ${advice}`;
