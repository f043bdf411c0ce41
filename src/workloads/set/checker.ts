/**
 * Sets to which elements are added, and which are read as a whole (`jepsen.checker/set`, `set-full`).
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `add` | the element | |
 * | `read` | | all elements as a list; null if there is none |
 */

import { isList, formatValue } from '../../core/json.ts';
import type { Json } from '../../history/operation.ts';
import type { Pair } from '../../history/pairs.ts';
import { count } from '../../history/format.ts';
import { setCalls } from '../../../checkers/models/vocabulary.ts';
import {
  acknowledgedAt,
  finalReads,
  hasFailed,
  idOf,
  indexOf,
  isOk,
  processOf,
  readerOf,
  unreadUpdates,
  type DataKind,
  type Examined,
  type Finding,
  type Id,
} from '../../../checkers/data/data-checker.ts';
import type { Writes } from '../../../checkers/data/loss.ts';
import { uninterpreted, updateDoubt, type ResultRules } from '../../../checkers/data/results.ts';
import type { DataSignatures } from '../../../checkers/data/call-reader.ts';
import { listQuery, update } from '../../../checkers/data/common-shapes.ts';

interface Element {
  readonly value: Json;
  readonly add: Pair;
  readonly invokedAt: number;
  /** The index of the first completion that shows it to be in the set; infinite if there is none. */
  known: number;
  /** The read that was last seen to return it. Marking elements is much faster than building a set for each read. */
  seenBy: Pair | null;
}

interface SetHistory {
  readonly adds: readonly Pair[];
  readonly reads: readonly Pair[];
  /** Elements that may have been added. */
  readonly elements: ReadonlyMap<Id, Element>;
  /** Elements whose add failed, and elements that may have been removed, about which nothing can be concluded. */
  readonly failed: ReadonlyMap<Id, Pair>;
  readonly removed: ReadonlySet<Id>;
  /** Reads that `markSeen` has found to have only added elements, so that they need no second pass. */
  readonly explained: Set<Pair>;
}

function setHistory(operations: readonly Pair[]): SetHistory {
  const adds: Pair[] = [];
  const reads: Pair[] = [];
  const elements = new Map<Id, Element>();
  const failed = new Map<Id, Pair>();
  const removed = new Set<Id>();
  for (const pair of operations) {
    const call = setCalls.of(pair.invocation.f);
    const { value } = pair.invocation;
    if (call === 'read' && isOk(pair)) reads.push(pair);
    else if (call === 'remove') removed.add(idOf(value));
    else if (call === 'add') {
      adds.push(pair);
      const id = idOf(value);
      const element = elements.get(id);
      if (hasFailed(pair)) failed.set(id, pair);
      else if (element === undefined)
        elements.set(id, { value, add: pair, invokedAt: indexOf(pair), known: acknowledgedAt(pair), seenBy: null });
      else element.known = Math.min(element.known, acknowledgedAt(pair));
    }
  }
  for (const id of removed) elements.delete(id);
  return { adds, reads, elements, failed, removed, explained: new Set() };
}

const elementsIn = ({ completion }: Pair): readonly Json[] => {
  const value = completion?.value ?? [];
  return isList(value) ? value : [value];
};

function markSeen({ elements, explained }: SetHistory, read: Pair): void {
  const end = acknowledgedAt(read);
  let isExplained = true;
  for (const value of elementsIn(read)) {
    const element = elements.get(idOf(value));
    if (element !== undefined) element.seenBy = read;
    isExplained &&= element !== undefined && element.invokedAt < end;
  }
  if (isExplained) explained.add(read);
}

/** Elements that are known to be in the set, and that one of the final reads lacks. */
function lostElements(history: SetHistory): readonly Finding[] {
  const { adds, reads, elements } = history;
  const findings: Finding[] = [];
  const lost = new Set<Pair>();
  for (const read of finalReads(reads, adds)) {
    markSeen(history, read);
    for (const { value, add, known, seenBy } of elements.values()) {
      if (seenBy === read || known > indexOf(read) || lost.has(add)) continue;
      lost.add(add);
      const reason = `${processOf(add)} added ${formatValue(value)}, and the last read of ${readerOf(read)} lacks it`;
      findings.push({ kind: 'lost', reason, operation: indexOf(read), others: [indexOf(add)] });
    }
  }
  return findings;
}

/** Counts only the lost elements whose add was acknowledged, and not those known only from a read. */
function writesOf({ adds, reads }: SetHistory, lost: readonly Finding[]): Writes {
  const acknowledged = adds.filter(isOk);
  const missing = new Set(lost.map(({ others: [add] }) => add));
  return {
    acknowledged,
    missing: acknowledged.filter((add) => missing.has(indexOf(add))),
    reads: finalReads(reads, adds),
  };
}

/** Finds elements in `reads` that had not been added by then; each is reported once. */
function unexpectedElements(
  { elements, failed, removed, explained }: SetHistory,
  reads: readonly Pair[],
): readonly Finding[] {
  const findings = new Map<Id, Finding>();
  for (const read of reads) {
    if (explained.has(read)) continue;
    for (const value of elementsIn(read)) {
      const id = idOf(value);
      const add = elements.get(id)?.add;
      const isPossible = add !== undefined && indexOf(add) < (read.completion?.index ?? Infinity);
      if (isPossible || removed.has(id) || findings.has(id)) continue;
      const failure = failed.get(id);
      const why =
        failure === undefined ? 'which no client had added' : `though ${processOf(failure)} had failed to add it`;
      const reason = `${readerOf(read)} read ${formatValue(value)}, ${why}`;
      const others = failure === undefined ? [] : [indexOf(failure)];
      findings.set(id, { kind: 'unexpected', reason, operation: indexOf(read), others });
    }
  }
  return [...findings.values()];
}

const knows = (f: string): boolean => setCalls.of(f) !== undefined;

const shapes: DataSignatures = { add: update(), read: listQuery };
const signatureOf = ({ invocation }: Pair) => shapes[setCalls.of(invocation.f) ?? ''];

const resultRules: ResultRules = {
  // The add was refused, or the element was there already.
  meaningOfFalse: ({ invocation }) => (setCalls.of(invocation.f) === 'add' ? 'info' : undefined),
  doubt(pair) {
    const { f } = pair.invocation;
    if (setCalls.of(f) === 'contains') return `${uninterpreted(pair)}: use --model set`;
    return setCalls.of(f) === 'add' ? updateDoubt(pair) : null;
  },
};

export const setKind: DataKind<'acknowledged' | 'reads'> = {
  knows,
  description: 'elements of a set that are missing in the end, or that were never added',
  operations: ['add', 'read'],
  shapes,
  signatureOf,
  ...resultRules,
  options: {},
  examine(operations) {
    const history = setHistory(operations);
    const { adds, reads } = history;
    const lost = lostElements(history);
    return {
      writes: writesOf(history, lost),
      findings: [...lost, ...unexpectedElements(history, finalReads(reads, adds))],
      unchecked: unreadUpdates(reads, adds),
      counts: { acknowledged: adds.filter(isOk).length, reads: reads.length },
    };
  },
  tested: 'reads',
  untested: 'the set was never read',
  needsFinalRead: true,
  summary: ({ acknowledged }) => `${count(acknowledged, 'acknowledged element')}, none missing from the last reads.`,
};

/**
 * Like `set`, but checks every read. An element is known to be in the set once its add is acknowledged or a read
 * returns it. It may then be missing for a while (stale), but not at the end; with `linearizable`, never.
 */
export const setFullKind: DataKind<'stable' | 'stale' | 'reads', { linearizable: boolean }> = {
  knows,
  description: 'elements of a set that disappear, come twice, or that were never added, in any read',
  operations: ['add', 'read'],
  shapes,
  signatureOf,
  ...resultRules,
  options: { linearizable: false },
  hasManyKeys: true,
  examine(operations, { linearizable }): Examined<'stable' | 'stale' | 'reads'> {
    const history = setHistory(operations);
    const { elements, reads } = history;
    const twice = new Map<Id, Finding>();
    for (const read of reads) {
      const unexpected = new Set<Id>();
      for (const value of elementsIn(read)) {
        const id = idOf(value);
        const element = elements.get(id);
        if (element !== undefined) element.known = Math.min(element.known, acknowledgedAt(read));
        if ((element?.seenBy === read || unexpected.has(id)) && !twice.has(id)) {
          const reason = `${readerOf(read)} read ${formatValue(value)} twice in one set`;
          twice.set(id, { kind: 'duplicate', reason, operation: indexOf(read), others: [] });
        }
        if (element === undefined) unexpected.add(id);
        else element.seenBy = read;
      }
    }
    const lost = lostElements(history);
    const { stable, stale } = staleElements(history);
    return {
      findings: [...lost, ...(linearizable ? stale : []), ...twice.values(), ...unexpectedElements(history, reads)],
      writes: writesOf(history, lost),
      unchecked: unreadUpdates(reads, history.adds),
      counts: { stable, stale: stale.length, reads: reads.length },
    };
  },
  tested: 'stable',
  untested: 'no read returned an element that had been added',
  summary({ stable, stale }) {
    const late = stale === 0 ? '' : `; ${count(stale, 'of them was', 'of them were')} missing for a while`;
    return `${count(stable, 'element')} stayed in the set${late}.`;
  },
};

/**
 * Elements that the last read has, and of these the ones that are missing from a read that began when they were known. Goes through
 * the reads backward: an element is looked for only as long as every later read has it, so each read costs as much as it returned.
 */
function staleElements(history: SetHistory): { stable: number; stale: readonly Finding[] } {
  const { elements, reads } = history;
  const stale: Finding[] = [];
  const last = reads.at(-1);
  if (last === undefined) return { stable: 0, stale };
  markSeen(history, last);
  let left = [...elements.values()].filter(({ seenBy }) => seenBy === last);
  const stable = left.length;
  for (const read of reads.slice(0, -1).reverse()) {
    markSeen(history, read);
    for (const { value, add, known, seenBy } of left) {
      if (seenBy === read || known > indexOf(read)) continue;
      const reason = `${processOf(add)} added ${formatValue(value)}, and ${readerOf(read)} did not find it afterwards`;
      stale.push({ kind: 'stale', reason, operation: indexOf(read), others: [indexOf(add)] });
    }
    left = left.filter(({ seenBy }) => seenBy === read);
    if (left.length === 0) break;
  }
  return { stable, stale };
}
