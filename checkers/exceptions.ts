/**
 * Checkers for the errors that clients saw: why operations failed or have an unknown outcome
 * (jepsen.checker/unhandled-exceptions).
 */

import { canonical, isList, formatValue } from '../src/core/json.ts';
import { MISMATCH, type History, type Json, type Operation } from '../src/history/operation.ts';
import { pairs } from '../src/history/pairs.ts';
import { andMore, count } from '../src/history/format.ts';
import type { Checker, DescribedChecker, Verdict } from './verdict.ts';

export interface ErrorGroup {
  readonly f: string;
  readonly type: 'fail' | 'info';
  /** The text of the first. The others may differ in durations and ids. */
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
    check,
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
const quoted = (error: string): string => error.replace(/\.$/, '');

/** Durations and the ids of transactions or requests differ from one error to the next. A status code does not. */
const measurement = /\b\d[\d.,]* ?(?:[nµum]?s|(?:milli)?seconds?)\b|(?<=\b(?:transaction|request|session|token) )\d+/g;

function check(history: History): ExceptionsVerdict {
  const groups = new Map<string, ErrorGroup>();
  for (const { index, process, type, f, error } of history) {
    if (process === 'nemesis' || error === undefined || (type !== 'fail' && type !== 'info')) continue;
    const name = JSON.stringify([f, type, error.replaceAll(measurement, '')]);
    const group = groups.get(name);
    groups.set(name, group ? { ...group, count: group.count + 1 } : { f, type, error, count: 1, example: index });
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
    check(history) {
      const refused = refusedUpdates(history);
      const findings: (ReadRefusal & { readonly sentence: string })[] = [];
      for (const { invocation, completion } of refused.size === 0 ? [] : pairs(history)) {
        if (completion?.type !== 'ok') continue;
        for (const version of readsIn(invocation.f, invocation.key, completion.value)) {
          const update = refused.get(version) ?? null;
          if (update === null) continue;
          refused.delete(version);
          const { index, f, value, error = 'no reason' } = update;
          const refusal = `${f} ${formatValue(value)} (operation ${index}) was reported as failed, with "${error}"`;
          findings.push({
            operation: index,
            read: invocation.index,
            sentence: `${refusal}; operation ${invocation.index} read it`,
          });
        }
      }
      const [first] = findings;
      if (first === undefined) return { valid: true, findings: [] };
      return {
        valid: 'unknown',
        reason: `${first.sentence}${andMore(findings.length)}`,
        advice:
          'If the client throws Refused for this error although the outcome is unknown, violations in this run may be false alarms. Let the client throw the original error instead.',
        findings: findings.slice(0, findingsMax).map(({ operation, read }) => ({ operation, read })),
      };
    },
  };
}

type Refused = Pick<Operation, 'index' | 'f' | 'value' | 'error'>;

/** By key and value: the failed update, or null if another operation may have written the same value. */
function refusedUpdates(history: History): Map<string, Refused | null> {
  const found = new Map<string, Refused | null>();
  for (const { invocation, completion } of pairs(history)) {
    const { index, f, key, value } = invocation;
    const error = completion?.error;
    if (error === MISMATCH) continue;
    for (const version of writesIn(f, key, value)) {
      const isRefused = completion?.type === 'fail' && !found.has(version);
      found.set(version, isRefused ? { index, f, value, ...(error === undefined ? {} : { error }) } : null);
    }
  }
  return found;
}

const named = (key: Json | undefined, value: Json): string => canonical([key ?? null, value]);

/** `[f, key, value]` of a transaction. */
const partsOf = (value: Json): readonly (readonly Json[])[] => (isList(value) ? value.filter(isList) : []);

function writesIn(f: string, key: string | undefined, value: Json): readonly string[] {
  if (f === 'write' || f === 'append') return [named(key, value)];
  if (f === 'cas') return [named(key, isList(value) ? (value[1] ?? null) : null)];
  const writes = f === 'txn' ? partsOf(value).filter(([kind]) => kind === 'w' || kind === 'append') : [];
  return writes.map(([, itsKey, written = null]) => named(itsKey, written));
}

function readsIn(f: string, key: string | undefined, value: Json): readonly string[] {
  if (f === 'read') return (isList(value) ? value : [value]).map((one) => named(key, one));
  const reads = f === 'txn' ? partsOf(value).filter(([kind]) => kind === 'r') : [];
  return reads.flatMap(([, itsKey, read = null]) => (isList(read) ? read : [read]).map((one) => named(itsKey, one)));
}
