/**
 * Finds the shortest prefix of a history that is not linearizable. Operations that are still open at its end count as
 * having an unknown outcome, so the prefix is a history of its own. (Failed operations are known not to have happened,
 * in every prefix.) Every prefix of a linearizable history is linearizable, so bisection works.
 */

import { countBelow } from '../../../src/core/arrays.ts';
import { NEVER, outcomes } from '../../../src/history/columns.ts';
import { isBundled, type CompleteModel } from '../../models/model.ts';
import { decidePart, decision, type Answer, type MethodChoice } from '../decision.ts';
import { registerSelector } from '../methods/register-zones.ts';
import { asItWas, leftOut, ofUnknownOutcome } from '../methods/register/selection.ts';
import { operationAt, prefixOf, subPart, type Part } from '../part.ts';
import { unlessOverBudget } from '../step-deadline.ts';
import { keepsResults, needsResults, restoreResults, withRecordedResults } from './recorded-results.ts';
import { isLong, sinceWrite, trimmedParts } from './trim.ts';

export interface FailingPrefix {
  /** Its length in history positions. The last position is a completion. */
  readonly positions: number;
  /** The part as it is within the prefix. */
  readonly part: Part;
  /** The index in `part` of the operation whose completion ends the prefix. */
  readonly failed: number;
  /** Whether every shorter prefix is known to be linearizable. */
  readonly smallest: boolean;
  /** The length of the longest prefix that is known to be linearizable. */
  readonly validPositions: number;
  /** The model to explain it with, if that is not the part's own. See `recorded-results.ts`. */
  readonly model?: CompleteModel<unknown>;
  /** A linearization of the longest prefix that is known to have one, as rows of the history. */
  readonly validRows?: () => Int32Array;
  /**
   * If `part` is trimmed: how many operations the prefix has. The dropped ones may have ruled out orders of the rest, so only
   * the order of `validRows` is known to be possible.
   */
  readonly untrimmedCount?: number;
}

/** What the decision revealed about a part that is not linearizable. */
export interface KnownToFail {
  /** How many of the first completions are known to be linearizable. */
  readonly explained: number;
  /** Operations that are not linearizable even on their own, or null. */
  readonly core: readonly number[] | null;
}

/** Larger parts don't use a selector: there, what is known about the failure saves most queries. */
const selectedMax = 200;

/**
 * Searches until the shortest prefix is found or `stop` returns true. In the latter case, it returns the shortest one
 * known.
 */
export function failingPrefix(
  given: CompleteModel<unknown>,
  part: Part,
  known: KnownToFail,
  stop: () => boolean,
  choice: MethodChoice = 'best',
): FailingPrefix {
  const completions = part.returned.filter((at) => at !== NEVER).sort();
  const model =
    unlessOverBudget(() => modelForPrefixes(given, part, completions, known.explained, stop)) ??
    withRecordedResults(given);
  /** Prefix lengths in completions: the longest known to be linearizable, and the shortest known not to be. */
  const range = { explained: known.explained, unexplained: completions.length, stopped: false };
  const isOpen = (): boolean => !range.stopped && range.unexplained - range.explained > 1;
  const last: { valid?: () => Int32Array; invalid?: { readonly part: Part; readonly answer: Invalid } } = {};
  /** Whether the prefix with this many positions is linearizable; null if stopped. */
  const decide = (positions: number): boolean | null => {
    const selected = select?.(positions) ?? null;
    if (selected !== null) return selected;
    const prefix = settledPrefix(model, part, positions);
    // Without a core, a search has decided the part, and would go through all of it again.
    const end = known.core === null ? sinceWrite(model, prefix) : null;
    if (end !== null && unlessOverBudget(() => decidePart(model, end, stop, choice))?.kind === 'invalid') return false;
    const answer = unlessOverBudget(() => decidePart(model, prefix, stop, choice));
    let rows: Int32Array | undefined;
    if (answer?.kind === 'valid') last.valid = () => (rows ??= answer.witness().map((at) => prefix.row[at] as number));
    else if (answer !== null) last.invalid = { part: prefix, answer };
    return answer === null ? null : answer.kind === 'valid';
  };
  const ask = (count: number): void => {
    const isExplained = stop() ? null : decide((completions[count - 1] as number) + 1);
    if (isExplained === null) range.stopped = true;
    else if (isExplained) range.explained = count;
    else range.unexplained = count;
  };
  const isSmall = part.count <= selectedMax && choice === 'best' && part.bounds === undefined;
  const select = isSmall && isOpen() && !stop() ? prefixSelector(model, part) : null;
  let core = select === null ? known.core : null;
  // A history with many violations has an earlier one than that of the core, and its query gives the next core.
  for (let round = 0, of = part; core !== null && choice === 'best' && round < roundsMax && isOpen(); round++) {
    const positions = nearCore(model, of, core, stop);
    if (positions === null) break;
    range.unexplained = Math.min(range.unexplained, countBelow(completions, positions));
    if (isOpen()) ask(range.unexplained - 1);
    [of, core] = [last.invalid?.part ?? part, isOpen() ? (last.invalid?.answer.core ?? null) : null];
  }
  if (core !== null && last.invalid === undefined) {
    // The core is only a hint. One query confirms it, and rules out the rest of the history. Usually the core ends
    // where the shortest prefix does.
    const bound = completionsOf(part, core, completions);
    if (bound < range.unexplained) ask(bound);
    if (isOpen() && range.unexplained === bound) ask(bound - 1);
  }
  // A search gets stuck close to the failure, so look there first, in steps that double.
  for (let step = 1; known.explained > 0 && isOpen() && known.explained + step < range.unexplained; step *= 2) {
    if (known.explained + step > range.explained) ask(known.explained + step);
  }
  while (isOpen()) ask(Math.floor((range.explained + range.unexplained) / 2));

  const positions = (completions[range.unexplained - 1] as number) + 1;
  const prefix = settledPrefix(model, part, positions);
  return {
    positions,
    part: prefix,
    failed: prefix.returned.indexOf(positions - 1),
    smallest: range.unexplained - range.explained === 1,
    validPositions: completions[range.explained] as number,
    ...(model !== given && { model }),
    ...(last.valid && isLong(part) && { validRows: last.valid }),
  };
}

type Invalid = Extract<Answer, { kind: 'invalid' }>;

/** How many cores are tried before the bisection of the whole part. */
const roundsMax = 4;

/** The length of a prefix that is not linearizable, and usually the shortest: that of the part trimmed around its core. */
function nearCore(
  model: CompleteModel<unknown>,
  part: Part,
  core: readonly number[],
  stop: () => boolean,
): number | null {
  const end = lastCompletionOf(part, core) + 1;
  for (const trimmed of trimmedParts(model, part, end)) {
    const prefix = settledPrefix(model, trimmed, end);
    if (unlessOverBudget(() => decidePart(model, prefix, stop))?.kind !== 'invalid') continue;
    return failingPrefix(model, prefix, { explained: 0, core: null }, stop).positions;
  }
  return null;
}

/** The end of a long prefix, if that fails by itself; otherwise the prefix. */
export function trimmedPrefix(model: CompleteModel<unknown>, prefix: FailingPrefix): FailingPrefix {
  const { part, positions, smallest, validRows } = prefix;
  // Positions within a tick can be translated only with all operations.
  if (!smallest || validRows === undefined || part.columns.concurrentTies === true) return prefix;
  for (const trimmed of trimmedParts(model, part, positions, prefix.failed)) {
    if (unlessOverBudget(() => decision(model, trimmed).quick())?.kind !== 'invalid') continue;
    return { ...prefix, part: trimmed, failed: trimmed.returned.indexOf(positions - 1), untrimmedCount: part.count };
  }
  return prefix;
}

/** How many of the first completions are used to try a model. */
const triedMax = 100;

function modelForPrefixes(
  model: CompleteModel<unknown>,
  part: Part,
  completions: Int32Array,
  explained: number,
  stop: () => boolean,
): CompleteModel<unknown> {
  // With timeouts, the verdict itself relies on the model's handling of unknown outcomes.
  if (isBundled(model) || completions.length < part.count) return model;
  const recorded = withRecordedResults(model);
  if (stop()) return recorded;
  const beginning = settledPrefix(recorded, part, completions[Math.min(explained, triedMax)] as number);
  const answer = decidePart(recorded, beginning, stop);
  const stuckAt = completions[explained] as number;
  const open = [...part.row.keys()]
    .filter((place) => (part.invoked[place] as number) < stuckAt && (part.returned[place] as number) >= stuckAt)
    .map((place) => operationAt(part, place))
    .filter(({ outcome }) => outcome === 'ok');
  return answer?.kind !== 'valid' || needsResults(model, beginning, answer.witness(), open) ? recorded : model;
}

/** A fast decider for prefixes, by their number of positions; null unless the part is a register. */
function prefixSelector(model: CompleteModel<unknown>, part: Part): ((positions: number) => boolean | null) | null {
  const select = registerSelector(model, part);
  if (select === null) return null;
  const { count, invoked, returned } = part;
  const chosen = new Uint8Array(count);
  return (positions) => {
    for (let i = 0; i < count; i++) {
      if ((invoked[i] as number) >= positions) chosen[i] = leftOut;
      else chosen[i] = (returned[i] as number) < positions ? asItWas : ofUnknownOutcome;
    }
    return select(chosen);
  };
}

/** The number of completions up to the last completion of the given operations. */
const completionsOf = (part: Part, places: readonly number[], completions: Int32Array): number =>
  completions.indexOf(lastCompletionOf(part, places)) + 1 || completions.length;

/** Its position, or -1. */
function lastCompletionOf(part: Part, places: readonly number[]): number {
  let last = -1;
  for (const place of places) {
    const returned = part.returned[place] as number;
    if (returned !== NEVER && returned > last) last = returned;
  }
  return last;
}

/** `prefixOf` without the open operations that would only observe. */
export function settledPrefix(model: CompleteModel<unknown>, part: Part, positions: number): Part {
  const prefix = prefixOf(part, positions);
  const hasResults = keepsResults(model);
  if (hasResults) restoreResults(prefix);
  const kept: number[] = [];
  for (let i = 0; i < prefix.count; i++) {
    const isCutOff = prefix.outcome[i] === outcomes.info && part.outcome[i] !== outcomes.info;
    if (isCutOff && hasResults && part.outcome[i] === outcomes.mismatch) continue;
    if (!isCutOff || !isIdle(model, prefix, i)) kept.push(i);
  }
  return kept.length === prefix.count ? prefix : subPart(prefix, kept);
}

function isIdle(model: CompleteModel<unknown>, part: Part, place: number): boolean {
  const operation = operationAt(part, place);
  return model.observes(operation) || !model.matters(operation);
}
