/**
 * Checkers for the errors that clients saw: why operations failed or have an unknown outcome
 * (jepsen.checker/unhandled-exceptions).
 */

import { isList, formatValue, listOf } from '../src/core/json.ts';
import { MISMATCH, type Json, type Operation } from '../src/history/operation.ts';
import { andMore, count } from '../src/history/format.ts';
import { passOn, readsCompact, type Checker, type DescribedChecker, type Verdict } from './verdict.ts';
import { callsOf, type CompactHistory } from '../src/history/compact-history.ts';
import { completionType, outcomes } from '../src/history/columns.ts';
import { idOf, nameOf, type Id } from './data/data-checker.ts';
import { errorKind, inOneLine } from '../src/history/error-kind.ts';
import { omitUndefined } from '../src/core/omit-undefined.ts';

export interface ErrorGroup {
  readonly f: string;
  readonly type: 'fail' | 'info';
  /** The text of the first. The others may differ in durations, ids and keys. */
  readonly error: string;
  readonly count: number;
  /** Index of the first completion of this kind. */
  readonly example: number;
}

export interface ExceptionsVerdict extends Verdict {
  readonly valid: true;
  /** The most frequent first. */
  readonly errors: readonly ErrorGroup[];
}

/** Groups the clients' errors by operation and text. Errors are no violation: always valid. */
export function exceptions(): DescribedChecker<ExceptionsVerdict> {
  return {
    name: 'exceptions',
    description: 'the distinct errors that clients saw; never invalid',
    check: readsCompact(check),
    summary({ errors }) {
      const [first] = errors;
      if (first === undefined) return 'No operation had an error.';
      const total = errors.reduce((sum, group) => sum + group.count, 0);
      if (errors.length === 1)
        return `${count(total, 'error')}, ${total === 1 ? '' : 'all '}${first.f}: ${quoted(first.error)}.`;
      return `${count(total, 'error')} of ${count(errors.length, 'kind')}, most often ${first.f}: ${quoted(first.error)}.`;
    },
  };
}

/** Drops the final period of an error message, because it is placed at the end of a sentence. */
const quoted = (error: string): string => inOneLine(error).replace(/\.$/, '');

function check(history: CompactHistory): ExceptionsVerdict {
  const { names, f: named, key, keys, outcome, completed, errors } = history.callColumns();
  const groups = new Map<string, ErrorGroup & { count: number }>();
  /** By name of operation. Most errors repeat the last one, and need no look-up. */
  const latest: { readonly error: string; readonly group: ErrorGroup & { count: number } }[] = [];
  for (let index = 0; index < history.length; index++) {
    const row = history.rowAt(index);
    if (row < 0 || completed[row] !== index) continue;
    const type = completionType(outcome[row] as number);
    if (type === 'ok') continue;
    const error = outcome[row] === outcomes.mismatch ? MISMATCH : errors.get(row);
    if (error === undefined) continue;
    const number = named[row] as number;
    let last = latest[number];
    if (last?.error !== error || last.group.type !== type) {
      const f = names[number] as string;
      const name = JSON.stringify([f, type, errorKind(error, keys[key[row] as number])]);
      const group = groups.getOrInsertComputed(name, () => ({ f, type, error, count: 0, example: index }));
      latest[number] = last = { error, group };
    }
    last.group.count++;
  }
  return { valid: true, errors: [...groups.values()].sort((a, b) => b.count - a.count) };
}

// A user's client decides which errors are definite failures. If it is wrong about that, checkers report false
// violations.

/** An update that was reported as failed, and an operation that read it. Both are invocation indices. */
export interface ReadRefusal {
  readonly operation: number;
  readonly read: number;
}

export interface RefusalsVerdict extends Verdict {
  /** The first read of each such update; at most 50. */
  readonly findings: readonly ReadRefusal[];
}

const findingsMax = 50;

/**
 * Unknown if a read returned the write of an operation that was reported as failed. Then either the client or the
 * system has a bug.
 */
export function refusals(): Checker<RefusalsVerdict> {
  return {
    name: 'refusals',
    description: 'updates that a client reported as failed, but that were read later',
    summary: () => 'No failed update was read.',
    check: readsCompact((history) => {
      const refused = refusedUpdates(history);
      const updates = [...refused.values()].reduce((sum, { size }) => sum + size, 0);
      const findings: (ReadRefusal & { readonly sentence: string })[] = [];
      for (const { invocation, completion } of refused.size === 0 ? [] : callsOf(history)) {
        if (completion?.type !== 'ok') continue;
        for (const [key, read] of readsIn(invocation.f, invocation.key, completion.value)) {
          const ofKey = refused.get(key);
          if (ofKey === undefined) continue;
          for (const id of (isList(read) ? read : [read]).map(idOf)) {
            const update = ofKey.get(id);
            if (update === undefined) continue;
            ofKey.delete(id);
            const { index, f, value, error = 'no reason' } = update;
            const refusal = `${f} ${formatValue(value)} (operation ${index}) was reported as failed, with "${error}"`;
            findings.push({
              operation: index,
              read: invocation.index,
              sentence: `${refusal}; operation ${invocation.index} read it`,
            });
          }
        }
      }
      const [first] = findings;
      if (first === undefined) return { ...passOn(updates, 'failed update'), findings: [] };
      return {
        valid: 'unknown',
        reason: `${first.sentence}${andMore(findings.length)}`,
        advice:
          'If the client throws Refused for this error although the outcome is unknown, violations in this run may be false alarms. Let the client throw the original error instead.',
        findings: findings.slice(0, findingsMax).map(({ operation, read }) => ({ operation, read })),
      };
    }),
  };
}

type Refused = Pick<Operation, 'index' | 'f' | 'value' | 'error'>;

/** By key and value: the failed update, unless another operation may have written the same value. */
function refusedUpdates(history: CompactHistory): ReadonlyMap<Key, Map<Id, Refused>> {
  const found = new Map<Key, Map<Id, Refused>>();
  const { outcome } = history.callColumns();
  for (let row = outcome.indexOf(outcomes.fail); row >= 0; row = outcome.indexOf(outcomes.fail, row + 1)) {
    const { invocation, completion } = history.call(row);
    const { index, f, value } = invocation;
    const update = { index, f, value, ...omitUndefined({ error: completion?.error }) };
    for (const [key, written] of writesIn(invocation))
      found.set(key, (found.get(key) ?? new Map<Id, Refused>()).set(idOf(written), update));
  }
  for (const { invocation, completion } of found.size === 0 ? [] : callsOf(history)) {
    if (completion?.error === MISMATCH) continue;
    for (const [key, written] of writesIn(invocation)) {
      const ofKey = found.get(key);
      if (ofKey?.get(idOf(written))?.index !== invocation.index) ofKey?.delete(idOf(written));
    }
  }
  return found;
}

type Key = string | undefined;
type Access = readonly [key: Key, value: Json];

/** The micro-operations of these kinds in a transaction. */
const accessesIn = (value: Json, ...kinds: readonly Json[]): readonly Access[] =>
  listOf(value)
    .filter(isList)
    .filter(([kind = null]) => kinds.includes(kind))
    .map(([, key = null, held = null]) => [nameOf(key), held]);

function writesIn({ f, key, value }: Operation): readonly Access[] {
  if (f === 'write' || f === 'append') return [[key, value]];
  if (f === 'cas') return [[key, listOf(value)[1] ?? null]];
  return f === 'txn' ? accessesIn(value, 'w', 'append') : [];
}

const readsIn = (f: string, key: Key, value: Json): readonly Access[] =>
  f === 'read' ? [[key, value]] : f === 'txn' ? accessesIn(value, 'r') : [];
