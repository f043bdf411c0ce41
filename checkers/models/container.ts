/** What the models of queues, stacks and bags share: one operation inserts an element, and another removes one. */

import { addTo } from '../../src/core/arrays.ts';
import { canonical, formatValue } from '../../src/core/json.ts';
import type { Json } from '../../src/history/operation.ts';
import type { ModelOperation, Explanation, TimedOperation } from './model.ts';
import { changeDoubt, type Calls } from './vocabulary.ts';

/** The vocabulary of a container: the names of its insert and remove calls, with their past participles. */
export interface ContainerVocabulary<Call extends string = string> {
  readonly calls: Pick<Calls<Call>, 'known'>;
  readonly insert: Call;
  readonly remove: Call;
  readonly inserted: string;
  readonly removed: string;
}

/** Whether the operation inserts an element. */
export function isInsert({ calls, insert }: ContainerVocabulary, { f }: Pick<ModelOperation, 'f'>): boolean {
  return calls.known(f) === insert;
}

/** Whether the operation is a removal that found the container empty. */
export function foundEmpty(vocabulary: ContainerVocabulary, operation: ModelOperation): boolean {
  return operation.outcome === 'ok' && operation.output === null && !isInsert(vocabulary, operation);
}

/** Only inserts can have an unclear result. The result of a removal is the removed element. */
export const containerDoubt = (vocabulary: ContainerVocabulary, operation: ModelOperation): string | null =>
  isInsert(vocabulary, operation) ? changeDoubt(operation) : null;

/** `enqueued 1`, `dequeued 1`, `dequeued nothing`. */
export function describeContainerOperation(vocabulary: ContainerVocabulary, operation: ModelOperation): string {
  const { key, input, output, outcome } = operation;
  if (isInsert(vocabulary, operation))
    return `${vocabulary.inserted} ${formatValue(input)}${key === null ? '' : ` to ${key}`}`;
  const what =
    outcome === 'info' ? 'something or nothing' : output === null ? 'nothing, as if empty' : formatValue(output);
  return `${vocabulary.removed} ${what}${key === null ? '' : ` from ${key}`}`;
}

/**
 * Decides which operations of unknown outcome the search must try. It applies to containers whose removals take the
 * first element in some order (by age or by rank), so that dropping another element does not change what a removal
 * takes.
 *
 * - An insert is needed only if a known removal took its element. Otherwise drop it from a linearization, together with
 *   the removal of unknown outcome that took it, if any. All other removals keep their results, because the element
 *   never blocked one, and removals that found the container empty still do.
 * - A removal is needed only if some element was inserted more often than known removals took it. Otherwise it changes
 *   nothing in any linearization.
 */
export function neededInContainer(
  vocabulary: ContainerVocabulary,
  operations: readonly ModelOperation[],
  initial: readonly Json[],
): (pending: ModelOperation) => boolean {
  if (!operations.some(({ outcome }) => outcome === 'info')) return () => true;
  const taken = new Map<string, number>();
  for (const operation of operations) {
    if (operation.outcome === 'ok' && !isInsert(vocabulary, operation)) count(taken, operation.output);
  }
  const isTaken = ({ input }: ModelOperation): boolean => taken.has(canonical(input));
  const put = new Map<string, number>();
  for (const element of initial) count(put, element);
  for (const operation of operations) {
    if (isInsert(vocabulary, operation) && (operation.outcome === 'ok' || isTaken(operation)))
      count(put, operation.input);
  }
  const isLeft = [...put].some(([text, times]) => times > (taken.get(text) ?? 0));
  return (pending) => (isInsert(vocabulary, pending) ? isTaken(pending) : isLeft);
}

function count(counts: Map<string, number>, value: Json): void {
  const text = canonical(value);
  counts.set(text, (counts.get(text) ?? 0) + 1);
}

// Explanations of a wrong removal from a container, which the user can verify in the history.

/** The rule for which of two elements in a container must be removed first. */
export interface Precedence {
  /**
   * Whether, at the time of `failed`, the element inserted by `other` must be removed before all those inserted by
   * `inserts`.
   */
  isFirst(other: TimedOperation, inserts: readonly TimedOperation[], failed: TimedOperation): boolean;
  /** The clause about `other`, after "it had been enqueued". */
  readonly clause: string;
  /** Whether the rule also applies if the removed element was an initial one. */
  readonly ofInitial: boolean;
}

export const overtaken = {
  byYounger: {
    isFirst: (other, inserts) => inserts.every(({ invoked }) => other.completed < invoked),
    clause: 'before that',
    ofInitial: false,
  },
  byOlder: {
    isFirst: (other, inserts) => inserts.every(({ completed }) => completed < other.invoked),
    clause: 'after that',
    ofInitial: true,
  },
  byLarger: (priorityOf: (element: Json) => number | undefined): Precedence => ({
    isFirst: (other, _inserts, failed) =>
      (priorityOf(other.input) ?? Infinity) < (priorityOf(failed.output) ?? -Infinity),
    clause: 'before that removal began',
    ofInitial: true,
  }),
} as const satisfies Record<string, Precedence | ((...given: never[]) => Precedence)>;

/**
 * Explains a removal by one element: it was never inserted, or it was already removed as often as it was inserted, or
 * another element should have been removed first. It claims only what holds in every linearization.
 */
export function explainContainer(
  vocabulary: ContainerVocabulary,
  initial: readonly Json[],
  failed: TimedOperation,
  others: readonly TimedOperation[],
  precedence: Precedence | null,
): Explanation | null {
  if (failed.outcome !== 'ok' || isInsert(vocabulary, failed)) return null;
  const contents = contentsOf(vocabulary, initial, others);
  if (failed.output === null) return notEmpty(vocabulary, failed, contents);
  return (
    tooOften(vocabulary, failed, contents) ??
    (precedence === null ? null : overtaking(vocabulary, failed, contents, precedence))
  );
}

interface Contents {
  readonly inserts: ReadonlyMap<string, readonly TimedOperation[]>;
  readonly removals: ReadonlyMap<string, readonly TimedOperation[]>;
  readonly initial: ReadonlyMap<string, number>;
  /** Whether removals of unknown outcome may have taken out anything. */
  readonly isUncertain: boolean;
}

function contentsOf(
  vocabulary: ContainerVocabulary,
  initial: readonly Json[],
  others: readonly TimedOperation[],
): Contents {
  const inserts = new Map<string, TimedOperation[]>();
  const removals = new Map<string, TimedOperation[]>();
  let isUncertain = false;
  for (const other of others) {
    if (isInsert(vocabulary, other)) group(inserts, other.input, other);
    else if (other.outcome === 'ok') group(removals, other.output, other);
    else isUncertain = true;
  }
  const counts = new Map<string, number>();
  for (const element of initial) counts.set(canonical(element), (counts.get(canonical(element)) ?? 0) + 1);
  return { inserts, removals, initial: counts, isUncertain };
}

function tooOften(vocabulary: ContainerVocabulary, failed: TimedOperation, contents: Contents): Explanation | null {
  const text = canonical(failed.output);
  const inserts = contents.inserts.get(text) ?? [];
  const initially = contents.initial.get(text) ?? 0;
  const value = formatValue(failed.output);
  if (inserts.length + initially === 0) {
    return { clause: `nobody had ${vocabulary.inserted} ${value} before`, witnesses: [], unwritten: failed.output };
  }
  const removals = (contents.removals.get(text) ?? []).filter(({ completed }) => completed < failed.completed);
  if (removals.length < inserts.length + initially) return null;
  const often = (times: number): string => (times === 1 ? 'once' : `${times} times`);
  const put = inserts.length === 0 ? '' : `${vocabulary.inserted} ${often(inserts.length)}`;
  const there = initially === 0 ? '' : `there ${often(initially)} at first`;
  const both = put !== '' && there !== '' ? ' and ' : '';
  const who = removals.map(({ process }) => process).slice(-3);
  const processes = `process${who.length === 1 ? '' : 'es'} ${who.join(' and ')}`;
  return {
    clause: `${value} was ${put}${both}${there}, and ${processes} had ${vocabulary.removed} it already`,
    witnesses: [...inserts.slice(-3), ...removals.slice(-3)],
  };
}

function notEmpty(vocabulary: ContainerVocabulary, failed: TimedOperation, contents: Contents): Explanation | null {
  const remaining = remainingIn(contents, failed);
  if (remaining === undefined) return null;
  const clause = `${there(vocabulary, remaining)} before that, and nobody had ${vocabulary.removed} it`;
  return { clause, witnesses: [remaining] };
}

function overtaking(
  vocabulary: ContainerVocabulary,
  failed: TimedOperation,
  contents: Contents,
  precedence: Precedence,
): Explanation | null {
  const text = canonical(failed.output);
  if (contents.initial.has(text) && !precedence.ofInitial) return null;
  const inserts = contents.inserts.get(text) ?? [];
  const first = remainingIn(contents, failed, (other) => precedence.isFirst(other, inserts, failed));
  if (first === undefined) return null;
  const clause = `${there(vocabulary, first)} ${precedence.clause}, and nobody had ${vocabulary.removed} it`;
  return { clause, witnesses: [...inserts.slice(-3), first] };
}

const there = ({ inserted }: ContainerVocabulary, { input, process }: TimedOperation): string =>
  `${formatValue(input)} had been ${inserted} (process ${process})`;

/**
 * An insert that completed before `failed` was invoked, and whose element no operation can have removed before `failed`
 * completed.
 */
function remainingIn(
  { inserts, removals, isUncertain }: Contents,
  failed: TimedOperation,
  isWanted: (insert: TimedOperation) => boolean = () => true,
): TimedOperation | undefined {
  if (isUncertain) return undefined;
  for (const [text, all] of inserts) {
    if (removals.has(text)) continue;
    const found = all.find(
      (insert) => insert.outcome === 'ok' && insert.completed < failed.invoked && isWanted(insert),
    );
    if (found !== undefined) return found;
  }
  return undefined;
}

function group(groups: Map<string, TimedOperation[]>, value: Json, operation: TimedOperation): void {
  addTo(groups, canonical(value), operation);
}
