/**
 * Checks what every consistency model requires of updates: an acknowledged update is present at the end, no update is
 * applied twice, and no value appears that was never written. This is for systems that guarantee less than
 * linearizability, whose reads may be stale and whose nodes may disagree for a while.
 *
 * | operation | invocation | completion |
 * |---|---|---|
 * | `append`, `add`, `broadcast` | the element | |
 * | `write`, `cas` | the value; `[from, to]` | |
 * | `read` | | the value, or all elements as a list; null if there is none |
 * | `txn` | `[["r", key, null], ["w", key, value], ["append", key, element], …]` | the same with what was read |
 *
 * A list shows all its appends. A register shows only its last value, so no read can reveal the loss of a write that
 * was overwritten. An update is lost if no node has it. Whether all nodes have it is a matter of consistency, which another
 * checker judges.
 */

import { addTo } from '../../src/core/arrays.ts';
import { isList, listOf, formatValue } from '../../src/core/json.ts';
import { callsByKey } from '../../src/history/calls-by-key.ts';
import { callsOf, type AnyHistory } from '../../src/history/compact-history.ts';
import { nemesisRecord } from '../../src/history/nemesis-record.ts';
import type { Json } from '../../src/history/operation.ts';
import type { Pair } from '../../src/history/pairs.ts';
import { count } from '../../src/history/format.ts';
import { isEmpty } from '../../src/history/readers/field-reader.ts';
import { checkWith, readsAny, type Checker, type LesserPromise, type Verdict } from '../verdict.ts';
import {
  acknowledgedAt,
  checkerOf,
  findingOf,
  hasFailed,
  homeOf,
  idOf,
  isOk,
  nameOf,
  processOf,
  readerOf,
  settledReads,
  type DataKind,
  type Finding,
  type Id,
} from './data-checker.ts';
import { lossEvidence, type Loss, type Writes } from './loss.ts';
import { rolesOf } from './roles.ts';
import * as shape from '../shapes.ts';

interface Update {
  readonly value: Json;
  readonly by: Pair;
}

/** All that happened to a key. */
interface KeyHistory {
  readonly appends: Update[];
  readonly writes: Update[];
  readonly reads: Update[];
  /** Whether an operation of another kind may have removed data. */
  isErased: boolean;
}

const updating: Readonly<Record<string, 'appends' | 'writes' | 'reads'>> = {
  append: 'appends',
  add: 'appends',
  broadcast: 'appends',
  insert: 'appends',
  write: 'writes',
  w: 'writes',
  put: 'writes',
  set: 'writes',
  cas: 'writes',
  'compare-and-set': 'writes',
  read: 'reads',
  r: 'reads',
  get: 'reads',
};

const withoutValues = ({ invocation, completion }: Pair): Pair => ({
  invocation: { ...invocation, value: null },
  completion: completion && { ...completion, value: null },
});

/** `forLosses` drops the lists that can't show a loss, which are most of a history's memory. */
function byKey(operations: Iterable<Pair>, forLosses = false): ReadonlyMap<string, KeyHistory> {
  const keys = new Map<string, KeyHistory>();
  const note = (f: string, key: string, value: Json, by: Pair): void => {
    const found = keys.getOrInsertComputed(key, () => ({ appends: [], writes: [], reads: [], isErased: false }));
    const kind = updating[f];
    if (forLosses && kind === 'appends' && !hasFailed(by)) found.reads.length = 0;
    if (kind === undefined) found.isErased = true;
    else if (kind !== 'reads' || isOk(by)) found[kind].push({ value, by });
  };
  for (const whole of operations) {
    const { f, key = '', value } = whole.invocation;
    const answer = whole.completion?.value ?? null;
    const pair = forLosses ? withoutValues(whole) : whole;
    if (f === 'txn') {
      for (const [what = '', name = '', held = null] of listOf(isOk(pair) ? answer : value).map(listOf)) {
        note(nameOf(what), nameOf(name), held, pair);
      }
    } else if (updating[f] === 'reads') note(f, key, answer, pair);
    else note(f, key, f === 'cas' || f === 'compare-and-set' ? (listOf(value)[1] ?? null) : value, pair);
  }
  return keys;
}

const beganAt = ({ by }: Update): number => by.invocation.index;
const pairOf = ({ by }: Update): Pair => by;

/** Each node's final read of the key. */
function lastAnswers({ appends, writes, reads }: KeyHistory): ReadonlyMap<string, Update> {
  const settled = settledReads(reads.map(pairOf), [...appends, ...writes].map(pairOf));
  return new Map(reads.flatMap((read) => (settled.get(homeOf(read.by)) === read.by ? [[homeOf(read.by), read]] : [])));
}

/** The acknowledged updates that are in no final read. */
function missingFrom(key: KeyHistory, answers: readonly Update[]): readonly Update[] {
  const isKept = (update: Update): boolean => isOk(update.by) && update.value !== null;
  if (key.isErased || answers.length === 0) return [];
  if (key.appends.length === 0) {
    const written = key.writes.filter(isKept).slice(-1);
    const mayBeEmpty = answers.some(({ value }) => value !== null) || key.writes.some(({ value }) => value === null);
    return mayBeEmpty ? [] : written;
  }
  const seen = new Set(answers.flatMap(({ value }) => listOf(value).map(idOf)));
  return key.appends.filter((append) => isKept(append) && !seen.has(idOf(append.value)));
}

/**
 * The positions after which a read is final: the end of the healing, and its start. A former primary may still serve while
 * the healing goes on, so its reads then count only if there is no later one.
 */
function finalReadsFrom(history: AnyHistory): readonly number[] {
  const [healing] = nemesisRecord(history).healings;
  return healing === undefined ? [] : [healing.completion?.index ?? Infinity, healing.invocation.index];
}

/** The reads after the first of these positions that has any. */
const latestOf = (reads: readonly Update[], positions: readonly number[]): Update[] | undefined =>
  positions.map((index) => reads.filter((read) => beganAt(read) > index)).find(({ length }) => length > 0);

/**
 * Each node's final read. One from before the healing may have updates that were rolled back later, as at a primary that was
 * cut off. So it does not count if it has what the later reads lack.
 */
function finalAnswers(key: KeyHistory, finalFrom: readonly number[]): ReadonlyMap<string, Update> {
  const all = lastAnswers(key);
  const healed = lastAnswers({ ...key, reads: latestOf(key.reads, finalFrom) ?? [] });
  const missingIn = (answers: typeof all): number => missingFrom(key, [...answers.values()]).length;
  return healed.size < all.size && missingIn(healed) > missingIn(all) ? healed : all;
}

/**
 * Finds the acknowledged elements of lists that are in no read after the last append to their key. An element that
 * only an earlier read lacks is stale, and does not count. Reads after the healing outrank those before it, which may
 * come from a leader whose updates were then rolled back.
 */
export function lostAppends(history: AnyHistory): readonly Writes[] {
  const finalFrom = finalReadsFrom(history);
  const lists = [...byKey(callsOf(history), true).values()].filter(({ appends }) => appends.length > 0);
  return lists.map((key) => {
    const over = key.appends
      .filter(({ by }) => !hasFailed(by))
      .reduce((last, { by }) => Math.max(last, (by.completion ?? by.invocation).index), -1);
    const late = key.reads.filter((read) => beganAt(read) > over);
    const lastByNode = new Map((latestOf(late, finalFrom) ?? late).map((read) => [homeOf(read.by), read]));
    const missing = missingFrom(key, [...lastByNode.values()]).map(pairOf);
    return { acknowledged: key.appends.map(pairOf).filter(isOk), missing, reads: late.map(pairOf) };
  });
}

/**
 * The acknowledged writes of a register that began after its final values had been written. A write with an unknown outcome
 * may take effect at any time, so it hides all others.
 */
function rolledBack({ appends, writes, isErased }: KeyHistory, answers: readonly Update[]): readonly Update[] {
  if (isErased || appends.length > 0 || answers.length === 0) return [];
  const final = new Set(answers.map(({ value }) => idOf(value)));
  const sources = writes.filter(({ value, by }) => final.has(idOf(value)) && !hasFailed(by));
  const written = new Set(sources.map(({ value }) => idOf(value)));
  if (answers.some(({ value }) => value !== null && !written.has(idOf(value)))) return [];
  const writtenAt = sources.reduce((last, { by }) => Math.max(last, acknowledgedAt(by)), -1);
  return writes.filter((write) => isOk(write.by) && beganAt(write) > writtenAt);
}

/**
 * A weak model may order writes against real time. That does not explain why a primary's write has given way to an earlier
 * one of its own.
 */
function lostByPrimary(key: KeyHistory, answers: readonly Update[]): readonly Update[] {
  const isFinal = ({ value }: Update): boolean => answers.some((answer) => idOf(answer.value) === idOf(value));
  const homes = key.writes.filter(isFinal).map(({ by }) => homeOf(by));
  // A final value of another node may have replaced both.
  return rolledBack(key, answers).filter(({ by }) => homes.length > 0 && homes.every((home) => home === homeOf(by)));
}

/** Whether the call writes a register, or appends to a list or a set. */
export const isKnownUpdate = (call: Pair): boolean =>
  byKey([call])
    .values()
    .some(({ appends, writes }) => appends.length + writes.length > 0);

/** The call, once for each of its writes to a register. */
const writesIn = (call: Pair): readonly Pair[] =>
  [...byKey([call]).values()].flatMap(({ writes }) => writes.map(pairOf));

/**
 * The `loss` of a verdict on registers. Any node may lag, so it takes reads after the healing, well after the key's last
 * write, at each node that still takes updates. A long history is read one key at a time.
 */
export function lostValues(history: AnyHistory): { readonly loss?: Loss } {
  const finalFrom = finalReadsFrom(history);
  if (finalFrom.length === 0) return {};
  const acknowledged = () => Iterator.from(callsOf(history)).filter(isOk).flatMap(writesIn);
  const { standbys } = rolesOf(callsOf(history), (call) => writesIn(call).length > 0, history);
  const writers = [...new Set(acknowledged().map(homeOf))].filter((node) => !standbys.includes(node));
  if (writers.length === 0) return {};
  const missing: Pair[] = [];
  for (const calls of callsByKey(history).values())
    for (const key of byKey(calls()).values()) {
      const writes = key.writes.filter(({ by }) => !hasFailed(by));
      const answers = lastAnswers({ ...key, writes, reads: latestOf(key.reads, finalFrom) ?? [] });
      if (writers.every((node) => answers.has(node)))
        for (const { by } of rolledBack(key, [...answers.values()])) missing.push(by);
    }
  return lossEvidence([{ acknowledged: [], missing, isLowerBound: true }], history, acknowledged());
}

/** Adds that loss to the violations of a checker of registers. */
export const countingLosses = <Result extends Verdict>(checker: Checker<Result>): Checker<Result> => ({
  ...checker,
  check: readsAny((history) => {
    const verdict = checkWith(checker, history);
    return verdict.valid === false ? { ...verdict, ...lostValues(history) } : verdict;
  }),
});

/** Whether the nodes' final reads of the key differ, ignoring the order of elements. */
function differ({ appends }: KeyHistory, answers: readonly Update[]): boolean {
  const [first = new Set(), ...others] = answers.map(
    ({ value }) => new Set((appends.length === 0 ? [value] : listOf(value)).map(idOf)),
  );
  return others.some((held) => held.size !== first.size || [...held].some((id) => !first.has(id)));
}

/**
 * Elements that a read shows more often than they were appended, or that were never appended. Each is reported once.
 */
function wrongElements({ appends, reads, isErased }: KeyHistory): readonly Finding[] {
  const findings = new Map<Id, Finding>();
  if (appends.length === 0 || isErased) return [];
  const begun = new Map<Id, Update[]>();
  for (const append of appends) addTo(begun, idOf(append.value), append);
  for (const { value: list, by: read } of reads) {
    if (list !== null && !isList(list)) {
      findings.set(
        '',
        findingOf('malformed', `${readerOf(read)} read ${formatValue(list)}, which is not a list`, read),
      );
      continue;
    }
    const seen = new Map<Id, number>();
    for (const value of listOf(list)) {
      const id = idOf(value);
      const times = (seen.get(id) ?? 0) + 1;
      seen.set(id, times);
      const all = begun.get(id) ?? [];
      const possible = all.filter((append) => !hasFailed(append.by) && beganAt(append) < acknowledgedAt(read));
      if (times <= possible.length || findings.has(id)) continue;
      const says = (kind: string, why: string, by: readonly Update[]): Finding =>
        findingOf(kind, `${readerOf(read)} read ${formatValue(value)}${why}`, read, ...by.map((append) => append.by));
      const failed = all.filter(({ by }) => hasFailed(by)).slice(0, 1);
      if (possible.length > 0) findings.set(id, says('duplicate', ' more often than it was appended', possible));
      else if (failed.length > 0) findings.set(id, says('unexpected', ', though its append had failed', failed));
      else findings.set(id, says('unexpected', ', which nobody had appended', []));
    }
  }
  return [...findings.values()];
}

/**
 * Values of a register that no client had asked to write. An empty one, such as 0, may be its initial value. The check of
 * isolation judges the reads of transactions.
 */
function wrongValues({ appends, writes, reads, isErased }: KeyHistory): readonly Finding[] {
  if (appends.length > 0 || writes.length === 0 || isErased) return [];
  const requestedAt = new Map(writes.toReversed().map((write) => [idOf(write.value), beganAt(write)]));
  return reads
    .filter(({ value, by }) => !isEmpty(value) && by.invocation.f !== 'txn')
    .filter(({ value, by }) => (requestedAt.get(idOf(value)) ?? Infinity) > acknowledgedAt(by))
    .map(({ value, by }) =>
      findingOf('unexpected', `${readerOf(by)} read ${formatValue(value)}, which nobody had written`, by),
    );
}

type Counted = 'acknowledged' | 'missing' | 'replaced' | 'read' | 'unread' | 'differing';

const updatesKind: DataKind<Counted, { mayLose: boolean }> = {
  description: 'lost, duplicated or unexpected updates, whatever consistency model the system guarantees',
  operations: ['append', 'add', 'write', 'cas', 'read', 'txn'],
  options: { mayLose: false },
  isWhole: true,
  // The other operations may have any values.
  shapes: {
    txn: { argument: shape.anything, result: shape.described('its micro-operations', shape.list(shape.list())) },
  },
  examine(operations, { mayLose }, _healthyFromNs, history) {
    const nodes = new Set(
      operations
        .filter(({ invocation, completion }) => (invocation.node ?? completion?.node) !== undefined)
        .map(homeOf),
    );
    const keys = byKey(operations);
    const updated = new Set(keys.values().flatMap(({ appends, writes }) => [...appends, ...writes].map(pairOf)));
    const isUpdate = (call: Pair): boolean => updated.has(call);
    const { standbys, formerPrimaries } = rolesOf(operations, isUpdate, history);
    for (const standby of standbys) nodes.delete(standby);
    const finalFrom = finalReadsFrom(history);
    const findings: Finding[] = [];
    const counts = { acknowledged: 0, missing: 0, replaced: 0, read: 0, unread: 0, differing: 0 };
    const writes = { acknowledged: [] as Pair[], missing: [] as Pair[], unread: [] as Pair[] };
    let doubt: string | null = null;
    for (const [name, key] of keys) {
      const where = name === '' ? '' : `${name}: `;
      const acknowledged = [...key.appends, ...key.writes].map(pairOf).filter(isOk);
      for (const write of acknowledged) writes.acknowledged.push(write);
      counts.acknowledged += acknowledged.length;
      counts.replaced += Math.max(0, key.writes.filter(({ by }) => isOk(by)).length - 1);
      for (const finding of [...wrongElements(key), ...wrongValues(key)])
        findings.push({ ...finding, reason: `${where}${finding.reason}` });
      const answers = finalAnswers(key, finalFrom);
      if (acknowledged.length > 0) counts[answers.size === 0 ? 'unread' : 'read']++;
      if (answers.size === 0) for (const write of acknowledged) writes.unread.push(write);
      if (differ(key, [...answers.values()])) counts.differing++;
      const final = [...answers.values()];
      const absent = missingFrom(key, final);
      const missing = absent.length > 0 || formerPrimaries.length === 0 ? absent : lostByPrimary(key, final);
      counts.missing += missing.length;
      if (mayLose || missing.length === 0) continue;
      const silent = [...nodes].find((node) => !answers.has(node));
      if (silent !== undefined) {
        doubt ??= `${where}${count(missing.length, 'acknowledged update')} may be lost: ${silent} did not respond to the final reads, and the other nodes lack ${missing.length === 1 ? 'it' : 'them'}`;
        for (const { by } of missing) writes.unread.push(by);
        continue;
      }
      const last = final.at(-1) as Update;
      for (const { value, by } of missing) {
        const reason = `${where}${formatValue(value)} of ${processOf(by)} was acknowledged, and no node has it at the end`;
        findings.push(findingOf('lost', reason, last.by, by));
      }
      const older = rolledBack(key, final);
      for (const { by } of older.length > 0 ? older : missing) writes.missing.push(by);
    }
    const unchecked =
      counts.unread === 0 ? null : `${count(counts.unread, 'key was', 'keys were')} not read late enough`;
    return { findings, counts, doubt, writes: { ...writes, isLowerBound: counts.replaced > 0 }, unchecked };
  },
  tested: 'read',
  untested: 'no read came long enough after an acknowledged update to show a loss',
  summary({ acknowledged, missing, replaced, unread, differing }) {
    const updated = count(acknowledged, 'acknowledged update');

    const lost =
      missing === 0 ? 'none has vanished from all nodes' : `${missing} were lost, which the system's guarantee allows`;
    const apart = differing === 0 ? '' : `, but the nodes differ on ${count(differing, 'key')}`;
    const hidden = replaced === 0 ? '' : `; no read can confirm ${count(replaced, 'overwritten value')}`;
    const never = unread === 0 ? '' : `; ${count(unread, 'key was', 'keys were')} not read late enough to check`;
    return `${updated}: ${lost}${apart}${hidden}${never}.`;
  },
};

export const updates = ({ mayLose }: LesserPromise): Checker => ({
  ...checkerOf('updates', updatesKind, { mayLose }),
  ofLess: updates,
});
