/**
 * Reduces the many violations that a search finds to those that are reported: one for each cause, the earliest first.
 */

import { NEVER, type HistoryColumns } from '../../src/history/columns.ts';
import { describeAmbiguity, violationSentence } from './describe.ts';
import { violationsMax, type Violation, type ConsistencyModel, type ModelVerdict } from './patterns.ts';
import type { Relations } from './relations.ts';
import { firstWithEveryKind } from '../../src/core/arrays.ts';

/** The occurrences of one cause. */
export interface Occurrences {
  /** The position in the history at which the earliest occurrence shows: the completion of its last operation. */
  readonly at: number;
  readonly repeats: number;
  /** The same for all causes that one search has found, which share their pattern. */
  readonly source?: unknown;
  /** Describes the earliest one. */
  violation(): Omit<Violation, 'repeats'>;
}

/** The earliest `violationsMax` causes with one of every other source, and how many occurrences there were in all. */
export function reported(causes: readonly Occurrences[]): { violations: readonly Violation[]; found: number } {
  const earliest = firstWithEveryKind(
    causes.toSorted((a, b) => a.at - b.at),
    violationsMax,
    ({ source }) => source,
  );
  let found = 0;
  for (const { repeats } of causes) found += repeats;
  return { violations: earliest.map((cause) => ({ ...cause.violation(), repeats: cause.repeats })), found };
}

/** The position of an operation's completion, or of its invocation if it never completed. */
export function shownAt({ invoked, completed }: HistoryColumns, row: number): number {
  const end = completed[row] as number;
  return end === NEVER ? (invoked[row] as number) : end;
}

/** Groups `count` findings by cause: of each cause the finding that shows first, and how many there are. */
export function byCause(
  count: number,
  causeOf: (finding: number) => number,
  at: (finding: number) => number,
  violation: (finding: number) => Omit<Violation, 'repeats'>,
): readonly Occurrences[] {
  const groups = new Map<number, { finding: number; at: number; repeats: number }>();
  for (let finding = 0; finding < count; finding++) {
    const cause = causeOf(finding);
    const shows = at(finding);
    const group = groups.get(cause);
    if (group === undefined) groups.set(cause, { finding, at: shows, repeats: 1 });
    else {
      group.repeats++;
      if (shows < group.at) Object.assign(group, { finding, at: shows });
    }
  }
  return Array.from(groups.values(), ({ finding, at: shows, repeats }) => ({
    at: shows,
    repeats,
    source: groups,
    violation: () => violation(finding),
  }));
}

/** The verdict for a model whose violations `violationSentence` can describe. */
export const modelVerdict = (
  model: ConsistencyModel,
  relations: Pick<Relations, 'columns' | 'ambiguity'>,
  causes: readonly Occurrences[],
  cut: string | null = null,
): ModelVerdict =>
  verdictFor({ model }, relations, causes, cut, (first, found) =>
    violationSentence(model, relations.columns, first, found),
  );

/**
 * The verdict is false if there is a violation. Otherwise it is unknown if writes are ambiguous or the check was cut
 * short (`cut`), and else true.
 */
export function verdictFor<Named extends Pick<ModelVerdict, 'model'>>(
  named: Named,
  { columns, ambiguity }: Pick<Relations, 'columns' | 'ambiguity'>,
  causes: readonly Occurrences[],
  cut: string | null,
  toText: (first: Violation, found: number) => string,
): Named & ModelVerdict {
  const { violations, found } = reported(causes);
  const [first] = violations;
  if (first !== undefined) {
    return { ...named, valid: false, reason: toText(first, found), violations, found };
  }
  if (ambiguity === null) {
    if (cut !== null) return { ...named, valid: 'unknown', reason: cut, violations, found };
    return { ...named, valid: true, violations, found };
  }
  return { ...named, valid: 'unknown', reason: describeAmbiguity(columns, ambiguity), violations, found, ambiguity };
}
