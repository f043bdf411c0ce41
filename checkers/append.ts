/**
 * Checks append-only lists in time linear in the history: no element is duplicated, lost or unexpected, and all reads
 * are prefixes of one list. This is necessary for linearizability but not sufficient. In return, each finding is a
 * plain fact about two lines of the history (Kingsbury & Alvaro, "Elle", VLDB 2020, section 3: what list appends
 * reveal).
 */

import { addTo } from '../src/core/arrays.ts';
import type { Json } from '../src/history/operation.ts';
import type { Pair } from '../src/history/pairs.ts';
import { canonical, isList } from '../src/core/json.ts';
import { count } from '../src/history/format.ts';
import { lostAppends, updates } from './data/updates.ts';
import { findingOf, type AppendFact } from './append-fact.ts';
import { inOrder, verdictOn, type DataVerdict } from './data/data-checker.ts';
import { lossEvidence } from './data/loss.ts';
import { passIfAny, readsAny, type Checker } from './verdict.ts';
import type { AnyHistory } from '../src/history/compact-history.ts';
import { callsByKey } from '../src/history/calls-by-key.ts';

export interface AppendVerdict extends Omit<DataVerdict, 'counts'> {
  /** The number of acknowledged elements in all lists. */
  readonly acknowledged: number;
  /** How many findings there are of each kind. */
  readonly counts: Readonly<Record<AppendFact['kind'], number>>;
}

export function append(): Checker<AppendVerdict> {
  return {
    name: 'append',
    description: 'lost, duplicated or unexpected elements, and reads that disagree on their order',
    holdsIf: 'linearizable',
    ofLess: updates,
    check: readsAny(check),
    summary: ({ acknowledged }) => `Every read agrees with ${count(acknowledged, 'acknowledged element')}.`,
  };
}

function check(history: AnyHistory): AppendVerdict {
  let [acknowledged, reads] = [0, 0];
  const findings = [...callsByKey(history)].flatMap(([key = null, calls]) => {
    const list = calls();
    acknowledged += list.filter(
      ({ invocation: { f }, completion }) => f === 'append' && completion?.type === 'ok',
    ).length;
    reads += list.filter(({ invocation: { f }, completion }) => f === 'read' && completion?.type === 'ok').length;
    return factsOf(key, list).map(findingOf);
  });
  const counts = { duplicate: 0, lost: 0, unexpected: 0, diverged: 0, malformed: 0 };
  for (const { kind } of findings) counts[kind]++;
  const loss = findings.length === 0 ? {} : lossEvidence(lostAppends(history), history);
  const otherwise = passIfAny(reads, 'read', 'no list was read');
  return verdictOn(inOrder(findings, history), otherwise, { acknowledged, counts, ...loss });
}

interface Read {
  /** Index of the invocation. */
  readonly index: number;
  readonly completed: number;
  readonly elements: readonly Json[];
  readonly texts: readonly string[];
}

interface Appends {
  /** By element: the invocations of the appends that may have happened, in order. */
  readonly possible: ReadonlyMap<string, readonly number[]>;
  readonly failed: ReadonlyMap<string, number>;
  /** The acknowledged appends, in the order of their completions. */
  readonly acknowledged: readonly Acknowledged[];
}

interface Acknowledged {
  readonly index: number;
  readonly completed: number;
  readonly element: Json;
  readonly text: string;
}

function factsOf(key: string | null, list: readonly Pair[]): readonly AppendFact[] {
  const appends = appendsOf(list);
  const { reads, malformed } = readsOf(list);
  return [
    ...malformed.map((read): AppendFact => ({ kind: 'malformed', key, read })),
    ...wrongElements(key, reads, appends),
    ...againstLongest(key, reads, appends.acknowledged),
  ];
}

function appendsOf(list: readonly Pair[]): Appends {
  const possible = new Map<string, number[]>();
  const failed = new Map<string, number>();
  const acknowledged: Acknowledged[] = [];
  for (const { invocation, completion } of list) {
    if (invocation.f !== 'append') continue;
    const { index, value: element } = invocation;
    const text = canonical(element);
    if (completion?.type === 'fail') {
      failed.set(text, index);
      continue;
    }
    addTo(possible, text, index);
    if (completion?.type === 'ok') acknowledged.push({ index, completed: completion.index, element, text });
  }
  return { possible, failed, acknowledged: acknowledged.sort((a, b) => a.completed - b.completed) };
}

function readsOf(list: readonly Pair[]): { reads: readonly Read[]; malformed: readonly number[] } {
  const reads: Read[] = [];
  const malformed: number[] = [];
  for (const { invocation, completion } of list) {
    if (invocation.f !== 'read' || completion?.type !== 'ok') continue;
    const elements = completion.value ?? [];
    const { index } = invocation;
    if (isList(elements)) reads.push({ index, completed: completion.index, elements, texts: elements.map(canonical) });
    else malformed.push(index);
  }
  return { reads, malformed };
}

/** Finds unexpected and duplicate elements. Each is reported at the first read that shows it. */
function wrongElements(key: string | null, reads: readonly Read[], appends: Appends): readonly AppendFact[] {
  const facts: AppendFact[] = [];
  const doubled = new Set<string>();
  const strange = new Set<string>();
  for (const { index: read, completed, elements, texts } of reads) {
    const counts = new Map<string, number>();
    texts.forEach((text, i) => {
      const element = elements[i] ?? null;
      const count = (counts.get(text) ?? 0) + 1;
      counts.set(text, count);
      const begun = appends.possible.get(text) ?? [];
      const [first] = begun;
      if (first === undefined || first > completed) {
        if (!strange.has(text)) {
          const append = appends.failed.get(text) ?? first ?? null;
          facts.push({ kind: 'unexpected', key, element, read, append });
        }
        strange.add(text);
      } else if (count > begun.length) {
        if (!doubled.has(text)) facts.push({ kind: 'duplicate', key, element, read });
        doubled.add(text);
      }
    });
  }
  return facts;
}

/**
 * Compares every read with the longest one. A read must be a prefix of it, and long enough to contain every append that
 * was acknowledged before the read was invoked. Using positions in the longest read makes the second check a comparison
 * of two numbers.
 */
function againstLongest(
  key: string | null,
  reads: readonly Read[],
  acknowledged: readonly Acknowledged[],
): readonly AppendFact[] {
  const facts: AppendFact[] = [];
  let longest: Read | null = null;
  for (const read of reads) if (longest === null || read.texts.length > longest.texts.length) longest = read;
  if (longest === null) return facts;

  const positions = new Map<string, number>();
  longest.texts.forEach((text, i) => {
    if (!positions.has(text)) positions.set(text, i);
  });
  const last = reads.at(-1) ?? longest;
  const kept = new Set(last.texts);
  /** Appends that were acknowledged before the current read and have not been reported as lost. */
  let expected: (Acknowledged & { readonly position: number })[] = [];
  let deepest = -1;
  let next = 0;
  let firstReads: readonly Read[] | undefined;
  for (const { index: read, texts } of reads) {
    for (let append = acknowledged[next]; append !== undefined && append.completed < read;) {
      const position = positions.get(append.text) ?? Infinity;
      expected.push({ ...append, position });
      deepest = Math.max(deepest, position);
      append = acknowledged[++next];
    }
    const differs = texts.findIndex((text, i) => text !== longest.texts[i]);
    if (differs !== -1) {
      firstReads ??= firstReadsOf(longest, reads);
      facts.push({ kind: 'diverged', key, read, other: (firstReads[differs] ?? longest).index, position: differs });
    } else if (deepest >= texts.length) {
      for (const { position, index: append, element, text } of expected) {
        if (position < texts.length) continue;
        facts.push({ kind: 'lost', key, element, read, append, ...(kept.has(text) ? { shownBy: last.index } : {}) });
      }
      expected = expected.filter(({ position }) => position < texts.length);
      deepest = expected.reduce((most, { position }) => Math.max(most, position), -1);
    }
  }
  return facts;
}

/** For each position of `longest`, the first read that returned the same list up to there. */
function firstReadsOf(longest: Read, reads: readonly Read[]): readonly Read[] {
  const first: Read[] = [];
  for (const read of reads.toSorted((a, b) => a.completed - b.completed))
    for (let i = 0; i < read.texts.length && read.texts[i] === longest.texts[i]; i++) first[i] ??= read;
  return first;
}
