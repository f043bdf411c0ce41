/**
 * The framework for checkers of one data type each, such as sets, queues and bank accounts. They look for direct
 * contradictions between a few operations, in time linear in the history. That is weaker than linearizability, so they
 * also suit systems with weaker guarantees. The kinds of data are those of Jepsen's tests (`jepsen.checker`,
 * `jepsen.tests`), with the same names and operations.
 *
 * Each key is checked separately, unless a kind says that its keys belong together.
 */

import { canonical, equal, isList, listOf, formatValue } from '../../src/core/json.ts';
import { nemesisRecord } from '../../src/history/nemesis-record.ts';
import type { HistoryColumns } from '../../src/history/columns.ts';
import type { History, Json, Operation } from '../../src/history/operation.ts';
import { pairs, type Pair } from '../../src/history/pairs.ts';
import { notUnderstood } from '../../src/history/readers/unread.ts';
import { andMore, andMoreViolations, count } from '../../src/history/format.ts';
import { listedFindings, type Finding } from '../finding.ts';
import type { Picture } from '../picture.ts';
import { passOn, notChecked, readsAny, type DescribedChecker, type Verdict } from '../verdict.ts';
import { lossEvidence, type Loss, type Writes } from './loss.ts';
import type { Check } from '../checks.ts';
import { refusalReader, withRefusals, type ResultRules } from './results.ts';
import { ignoreAdvice } from '../models/vocabulary.ts';
import { examineKnownOrders } from './known-orders.ts';
import { callsOf, pairsOf, type AnyHistory } from '../../src/history/compact-history.ts';
import { callsByKey, groupedByKey, isLong, type CallsByKey } from '../../src/history/calls-by-key.ts';
import { CallReader, objectionTo, type DeclaredShapes, type Objection } from './call-reader.ts';
import type { LineLabel } from '../../src/history/line-label.ts';

export type { Finding };
export { listOf };

/** The result of checking the operations of one key. */
export interface Examined<Counted extends string> {
  readonly findings: readonly Finding[];
  readonly counts: Readonly<Record<Counted, number>>;
  readonly writes?: Writes;
  /** Why the result is unknown. */
  readonly doubt?: string | null;
  /** Like `ResultRules.doubt`, for a value that only the other operations make unclear. */
  readonly unclear?: Objection | undefined;
  /** Why it is open whether some updates of this key have survived, as a clause. Null if that was checked for all. */
  readonly unchecked?: string | null;
  /** Time series by name. Only for kinds whose keys are checked together. */
  readonly overTime?: Readonly<Record<string, readonly Measured[]>>;
}

export interface Measured {
  /** Nanoseconds since the test started. */
  readonly time: number;
  readonly value: number;
}

export type Options = Readonly<Record<string, Json>>;

/** The definition of a checker for one kind of data. */
export interface DataKind<Counted extends string = string, Own extends Options = Options>
  extends ResultRules, DeclaredShapes<Own> {
  /** What it looks for, in one line. */
  readonly description: string;
  /** The names of the operations that it checks. It ignores others. */
  readonly operations: readonly string[];
  /** Whether `f` is an alias of one of its operations, or is known to have no effect on the data. Default: false. */
  knows?(f: string): boolean;
  /** Options by their names, with their defaults. */
  readonly options: Own;
  /** Whether operations on different keys are related, so that all keys are checked together. Default: false. */
  readonly isWhole?: boolean;
  /** Its workloads move on to new keys, so a long run can be checked with the objects of one key at a time. */
  readonly hasManyKeys?: boolean;
  /**
   * It is called only if all values fit `shapes`. `healthyFromNs`: see `healthyFrom`. `history` is as it was written, and
   * also has the operations of the nemesis.
   */
  examine(operations: readonly Pair[], options: Own, healthyFromNs: number, history: AnyHistory): Examined<Counted>;
  /** If this count is 0 for the whole history, nothing was tested. */
  readonly tested: Counted;
  /** The reason of the verdict in that case, in one sentence. */
  readonly untested: string;
  /** It judges only the final state, so nothing was tested if every key is `unchecked`. Default: false. */
  readonly needsFinalRead?: boolean;
  /** The summary of a history without violations, in one sentence. */
  summary(counts: Readonly<Record<Counted, number>>): string;
  /**
   * Given the operations of one key, returns a function that judges a hypothetical read result: why it would be wrong,
   * as a clause, or null. Reports use it to find the change that corrupted a replica.
   */
  checkOfReads?(operations: readonly Pair[]): (answer: Json) => string | null;
  /** The visualisation for reports, which call it through `pictureOf`. It must cope with values that don't fit. */
  picture?(history: History, verdict: Pick<DataVerdict, 'findings'>): Picture;
}

/** Which operations a kind knows. */
export type KnownOperations = Pick<DataKind, 'operations' | 'knows'>;

/** The verdict of a data checker, with its counts and findings. */
export interface DataVerdict extends Verdict {
  readonly counts: Readonly<Record<string, number>>;
  /** The number of violations of each kind. */
  readonly violations: Readonly<Record<string, number>>;
  /** The first 50 violations and the first of each other kind, in the order of their completions. */
  readonly findings: readonly Finding[];
  /** Absent where no acknowledged write was lost. */
  readonly loss?: Loss;
  /** Time series, such as the number of messages that wait for a consumer. */
  readonly overTime?: Readonly<Record<string, readonly Measured[]>>;
}

const findingsMax = 50;

/**
 * What a result that `DataKind.doubt` describes does to the verdict. An unknown field gives a warning, unless this is
 * `unknown`.
 */
export type UnclearResults = 'ignored' | 'warning' | 'unknown';

export function checkerOf<Counted extends string, Own extends Options>(
  name: string,
  kind: DataKind<Counted, Own>,
  options: Partial<Own> = {},
  unclearResults: UnclearResults = 'ignored',
): DescribedChecker<DataVerdict> {
  const { description, operations, summary, tested, untested } = kind;
  // A run reserves less memory for a checker that takes its compact history.
  const reading = kind.hasManyKeys === true ? readsAny : <Check>(check: Check): Check => check;
  return {
    name,
    description,
    needsFinalState: kind.needsFinalRead === true,
    check: reading((history: AnyHistory): DataVerdict => {
      const settings = { ...kind.options, ...options };
      const reader = new CallReader(kind, settings, unclearResults !== 'unknown');
      const { calls, byKey } = callsFor(kind, history, reader);
      if (reader.objection !== undefined) return refusal(reader.objection);
      const dropped = unclearResults === 'ignored' ? undefined : firstDoubt(calls, kind);
      if (dropped !== undefined && unclearResults === 'unknown') return refusal({ ...dropped, advice: ignoreAdvice });
      const examined = examineKeys(history, byKey, kind, settings);
      const { counts, findings, doubt, overTime, writes, unchecked } = examined;
      const misfit = reader.finalObjection(findings.length > 0 || doubt !== null);
      if (misfit !== undefined) return refusal(misfit);
      const unclear = unclearResults === 'ignored' || findings.length > 0 ? undefined : examined.unclear;
      if (unclear !== undefined && unclearResults === 'unknown') return refusal(unclear);
      const warning = warningAbout([dropped ?? unclear, reader.warning]);
      const evidence = { counts, ...overTime, ...lossEvidence(writes, history), ...warning };
      if (doubt !== null) {
        // The violations may be accepted ones, and must then not hide what is undecided.
        const open = findings.length === 0 ? {} : { checks: verdictOnCoverage(name, {}, [doubt]).checks ?? [] };
        return verdictOn(findings, { valid: 'unknown', reason: doubt }, { ...evidence, ...open });
      }
      const observed = counts[tested] ?? 0;
      if (observed > 0) {
        const covered = verdictOnCoverage(name, kind, unchecked);
        return verdictOn(findings, { ...(covered.valid === true && passOn(observed, 'result')), ...covered }, evidence);
      }
      const advice = `The checker ${name} looks at the operations ${operations.join(', ')}.`;
      return verdictOn(findings, { ...notChecked(untested), advice }, evidence);
    }),
    summary: ({ counts }) => summary(counts),
  };
}

const refusal = (objection: Objection): DataVerdict =>
  verdictOn([], { valid: 'unknown', ...objection }, { counts: {} });

function warningAbout(objections: readonly (Objection | undefined)[]): Pick<Verdict, 'warning'> {
  const clauses = objections.flatMap((one) => (one === undefined ? [] : `${one.reason} (operation ${one.objectedAt})`));
  return clauses.length === 0 ? {} : { warning: clauses.join('; ') };
}

/** The calls as the kind reads them. If its keys are independent, a long history is never in memory as objects. */
function callsFor<Own>(
  kind: ResultRules & Pick<DataKind, 'isWhole'>,
  history: AnyHistory,
  reader: CallReader<Own>,
): { readonly calls: Iterable<Pair>; readonly byKey: CallsByKey } {
  if (kind.isWhole === true || !isLong(history)) {
    const calls = reader.readAll(withRefusals(pairsOf(history), kind));
    const isOneGroup = kind.isWhole === true && calls.length > 0;
    return { calls, byKey: isOneGroup ? new Map([[undefined, () => calls]]) : groupedByKey(calls) };
  }
  const refused = refusalReader(kind, () => history.some(({ type, value }) => type === 'invoke' && value === false));
  const read = (call: Pair): Pair => reader.read(refused(call)) ?? call;
  // A separate pass would make the objects of all calls once more, so `reader` sees each key when its turn comes.
  const readKey = (group: readonly Pair[]): readonly Pair[] => {
    const calls = group.map(read);
    return reader.objection === undefined ? calls : [];
  };
  return {
    calls: {
      *[Symbol.iterator]() {
        for (const call of history.calls()) yield read(call);
      },
    },
    byKey: new Map([...callsByKey(history)].map(([key, group]) => [key, () => readKey(group())])),
  };
}

type DrawnKind = ResultRules & DeclaredShapes<Options> & Pick<DataKind, 'options' | 'picture'>;

/** For reports: the calls with the values that the checker has judged. One that does not fit stays as it is. */
export const canonicalCalls = (kind: DrawnKind, calls: readonly Pair[]): readonly Pair[] =>
  new CallReader(kind, kind.options, true).readAll(withRefusals(calls, kind));

/** Undefined if the kind has no picture. */
export function pictureOf(
  kind: DrawnKind,
  history: History,
  verdict: Pick<DataVerdict, 'findings'>,
): Picture | undefined {
  if (kind.picture === undefined) return undefined;
  const written = pairs(history);
  const replaced = new Map<Operation | null, Operation | null>();
  for (const [i, call] of canonicalCalls(kind, written).entries()) {
    const { invocation, completion } = written[i] as Pair;
    if (call !== written[i]) replaced.set(invocation, call.invocation).set(completion, call.completion);
  }
  return kind.picture(
    history.map((operation) => replaced.get(operation) ?? operation),
    verdict,
  );
}

/** The verdict on a history without violations. `unchecked` has an entry for each key, if the kind reports that. */
function verdictOnCoverage(
  name: string,
  { needsFinalRead = false }: Pick<DataKind, 'needsFinalRead'>,
  unchecked: readonly (string | null)[],
): Verdict {
  if (unchecked.length === 0) return { valid: true };
  const subject = { kind: 'checker', name: `${name} (final state)`, isRequired: false } as const;
  const reasons = unchecked.filter((reason) => reason !== null);
  const evidence = { count: unchecked.length, unit: 'key' };
  if (reasons[0] === undefined) return { valid: true, checks: [{ ...subject, status: 'passed', evidence }] };
  const reason = `${reasons[0]}${andMore(reasons.length)}`;
  if (needsFinalRead && reasons.length === unchecked.length) return notChecked(reason);
  const check: Check = { ...subject, status: 'not-checked', reason };
  return { valid: true, checks: [check] };
}

/**
 * Sorts findings by the completion of the wrong operation. The first is the likely cause, and later ones may follow
 * from it.
 */
export function inOrder(findings: readonly Finding[], history: AnyHistory): readonly Finding[] {
  if (findings.length < 2) return findings;
  const ends = new Map(findings.map(({ operation }) => [operation, operation]));
  for (const pair of callsOf(history))
    if (ends.has(indexOf(pair))) ends.set(indexOf(pair), pair.completion?.index ?? history.length);
  const endOf = ({ operation }: Finding): number => ends.get(operation) ?? operation;
  return findings.toSorted((a, b) => endOf(a) - endOf(b) || a.operation - b.operation);
}

/** Builds a verdict from findings. The first finding gives the reason; without findings, the verdict is `otherwise`. */
export function verdictOn<Evidence extends object>(
  findings: readonly Finding[],
  otherwise: Verdict,
  evidence: Evidence,
): Verdict & Evidence & Pick<DataVerdict, 'violations' | 'findings'> {
  const violations: Record<string, number> = {};
  for (const { kind } of findings) violations[kind] = (violations[kind] ?? 0) + 1;
  const [first] = findings;
  const verdict: Verdict =
    first === undefined ? otherwise : { valid: false, reason: `${first.reason}${andMoreViolations(findings.length)}` };
  return { ...verdict, ...evidence, violations, findings: listedFindings(findings, findingsMax) };
}

/**
 * Why the checker `name` can't judge an imported history: it has fields that the reader did not understand, or an
 * operation that the checker does not know and that may have changed the data. Null if everything is known.
 */
export function notKnown(
  history: History,
  unread: HistoryColumns['unread'],
  name: string,
  { operations, knows }: KnownOperations,
): string | null {
  const open = notUnderstood(unread);
  if (open !== null) return open;
  const isKnown = new Map(operations.map((f) => [f, true]));
  for (const { process, type, f, index } of history) {
    if (process === 'nemesis' || type !== 'ok') continue;
    const known = isKnown.getOrInsertComputed(f, () => knows?.(f) ?? false);
    if (known) continue;
    return `the checker ${name} knows ${operations.join(', ')}, not "${f}" (operation ${index})`;
  }
  return null;
}

/** The first result that the kind would drop. */
function firstDoubt(calls: Iterable<Pair>, { doubt }: ResultRules): Objection | undefined {
  if (doubt === undefined) return undefined;
  let all: ReadonlySet<Id> | undefined;
  const isArgument = (value: Json): boolean =>
    (all ??= new Set(Array.from(calls, ({ invocation }) => idOf(invocation.value)))).has(idOf(value));
  for (const pair of calls) {
    if (pair.completion?.type !== 'ok') continue;
    const found = doubt(pair, isArgument);
    if (found !== null) return objectionTo(pair.completion, found);
  }
  return undefined;
}

function examineKeys<Counted extends string, Own extends Options>(
  history: AnyHistory,
  byKey: CallsByKey,
  { examine }: DataKind<Counted, Own>,
  options: Own,
): {
  readonly counts: Readonly<Record<string, number>>;
  readonly findings: readonly Finding[];
  readonly doubt: string | null;
  readonly unclear: Objection | undefined;
  readonly overTime: Pick<DataVerdict, 'overTime'>;
  readonly writes: readonly Writes[];
  readonly unchecked: readonly (string | null)[];
} {
  const counts: Record<string, number> = {};
  const findings: Finding[] = [];
  const doubts: { readonly key: string | undefined; readonly doubt: string }[] = [];
  let unclear: Objection | undefined;
  let overTime: Pick<DataVerdict, 'overTime'> = {};
  const writes: Writes[] = [];
  const unchecked: (string | null)[] = [];
  const healthyFromNs = healthyFrom(history);
  const examineKey = (calls: () => readonly Pair[]) =>
    examineKnownOrders(calls(), (ordered) => examine(ordered, options, healthyFromNs, history));
  /** Keys without a loss. Their writes matter only if another key has one, and are too many to keep for that case. */
  const intact: (() => readonly Pair[])[] = [];
  for (const [key, calls] of byKey) {
    const examined = examineKey(calls);
    const where = key === undefined ? '' : `${key}: `;
    for (const finding of examined.findings) findings.push({ ...finding, reason: `${where}${finding.reason}` });
    for (const [name, counted] of Object.entries<number>(examined.counts)) {
      counts[name] = (counts[name] ?? 0) + counted;
    }
    if (isLong(history) && examined.writes?.missing.length === 0) intact.push(calls);
    else if (examined.writes !== undefined) writes.push(examined.writes);
    if (examined.unchecked !== undefined) unchecked.push(examined.unchecked && `${where}${examined.unchecked}`);
    unclear ??= examined.unclear;
    if (examined.overTime !== undefined) overTime = { overTime: examined.overTime };
    if (typeof examined.doubt === 'string') doubts.push({ key, doubt: `${where}${examined.doubt}` });
  }
  return {
    counts,
    findings: inOrder(findings, history),
    doubt: describeDoubt(doubts, byKey.size),
    unclear,
    overTime,
    writes: writes.length === 0 ? [] : writes.concat(intact.flatMap((calls) => examineKey(calls).writes ?? [])),
    unchecked,
  };
}

/** At most this many keys are named. */
const namedMax = 8;

/** Names the undecided keys, and says how many other keys are valid. */
function describeDoubt(
  [first, ...more]: readonly { readonly key: string | undefined; readonly doubt: string }[],
  keys: number,
): string | null {
  if (first === undefined) return null;
  const names = more.slice(0, namedMax).map(({ key }) => key ?? 'operations without a key');
  const rest = more.length > names.length ? ` and ${more.length - names.length} more` : '';
  const alike = more.length === 0 ? '' : `; undecided as well: ${names.join(', ')}${rest}`;
  const right = keys - 1 - more.length;
  return `${first.doubt}${alike}${right === 0 ? '' : `; nothing is wrong with ${count(right, 'other key')}`}`;
}

/** This many violations are printed with the operations that prove them. */
const provenMax = 3;

/** Maps the index of an operation to its line in the user's file. */
type LineOf = (index: number) => LineLabel;

/**
 * The operations that prove the first violations, with the reasons of all but the first. Without `lineOf` they are
 * named by their indices.
 */
export function proofLines(
  { findings }: Pick<DataVerdict, 'findings'>,
  history: History,
  lineOf?: LineOf,
): readonly string[] {
  const calls = new Map(findings.length === 0 ? [] : pairs(history).map((pair) => [indexOf(pair), pair]));
  return findings.slice(0, provenMax).flatMap(({ reason, operation, others }, i) => {
    const proof = [...others, operation].flatMap((index) => calls.get(index) ?? []);
    return [...(i === 0 ? [] : ['', reason]), ...proof.map((pair) => `  ${operationText(pair, lineOf)}`)];
  });
}

/** `process 2 add 5 (lines 3 and 4)`, `process 1 read = [1,2] (lines 7 and 9)`. */
function operationText({ invocation, completion }: Pair, lineOf: LineOf | undefined): string {
  const { process, f, key, value: input, index } = invocation;
  const { type = 'info', value: output = null } = completion ?? {};
  const what = [
    `process ${process}`,
    f,
    ...(key === undefined ? [] : [key]),
    ...(input === null ? [] : [formatValue(input)]),
  ];
  const result = type !== 'ok' || output === null || equal(input, output) ? '' : ` = ${formatValue(output)}`;
  const indices = [index, ...(completion === null ? [] : [completion.index])].map((at) => lineOf?.(at) ?? at);
  const where = `${lineOf === undefined ? 'operation' : 'line'}${indices.length === 1 ? '' : 's'} ${indices.join(' and ')}`;
  const note = type === 'ok' ? '' : type === 'fail' ? ', failed' : ', outcome unknown';
  return `${what.join(' ')}${result} (${where}${note})`;
}

// Helpers that several kinds share.

/** These faults have no end, and do not keep the system from serving clients. */
const harmless: ReadonlySet<string> = new Set(['client', 'move', 'membership']);

/**
 * When the last fault ended, in ns. From then on, the system must serve every request. 0 without faults; infinite if a
 * fault is still active at the end of the history.
 */
export function healthyFrom(history: AnyHistory): number {
  const { faults, healings, others } = nemesisRecord(history);
  const harmful = faults.filter(({ kind }) => !harmless.has(kind)).map(({ overNs }) => overNs);
  const repairs = [...healings.map(({ invocation, completion }) => completion ?? invocation), ...others];
  return Math.max(0, ...harmful, ...repairs.map(({ time }) => time));
}

/** A JSON value as a key for maps and sets: equal values have the same id. */
export type Id = number | string;

export const idOf = (value: Json): Id => (typeof value === 'number' ? value : canonical(value));

/** Whether `value` is a non-negative integer, such as a count or a revision. */
export const isWhole = (value: Json | undefined): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;

/** A key as a string, which the keys of JSON objects are anyway. */
export const nameOf = (key: Json): string => (typeof key === 'string' ? key : canonical(key));

const names = { r: ['r', 'read'], w: ['w', 'write'] } as const;

/** Whether `value` is a transaction that only reads, or only writes. */
export function hasOnly(value: Json, kind: keyof typeof names): value is readonly (readonly Json[])[] {
  const [short, long] = names[kind];
  return (
    isList(value) && value.length > 0 && value.every((one) => isList(one) && (one[0] === short || one[0] === long))
  );
}

/** Keys and values of a transaction that only reads, or only writes; null for everything else. */
export function accesses(value: Json, kind: keyof typeof names): ReadonlyMap<string, Json> | null {
  if (!hasOnly(value, kind)) return null;
  const found = new Map<string, Json>();
  for (const access of value) found.set(nameOf(access[1] ?? null), access[2] ?? null);
  return found;
}

export const indexOf = ({ invocation }: Pair): number => invocation.index;

/** A finding that blames operation `by`, with `others` as its evidence. */
export function findingOf(kind: string, reason: string, by: Pair, ...others: readonly Pair[]): Finding {
  return { kind, reason, operation: indexOf(by), others: others.map(indexOf) };
}

/** The index of the completion if it is `ok`, else infinite. */
export const acknowledgedAt = ({ completion }: Pair): number =>
  completion?.type === 'ok' ? completion.index : Infinity;

export const isOk = ({ completion }: Pair): boolean => completion?.type === 'ok';
export const hasFailed = ({ completion }: Pair): boolean => completion?.type === 'fail';

export const processOf = ({ invocation }: Pair): string => `process ${invocation.process}`;

/**
 * The reads that show the final state: the last read of each node (of each process, if nodes are unknown) among those
 * invoked after all `updates` completed. If there is no such read, this takes the very last read, as Jepsen always
 * does. `reads` are the successful reads, in invocation order.
 */
export function finalReads(reads: readonly Pair[], updates: readonly Pair[]): readonly Pair[] {
  let over = -1;
  for (const { invocation, completion } of updates) over = Math.max(over, (completion ?? invocation).index);
  const last = new Map<string, Pair>();
  for (const read of reads) {
    const { invocation, completion } = read;
    if (invocation.index > over) last.set(completion?.node ?? invocation.node ?? String(invocation.process), read);
  }
  return last.size > 0 ? [...last.values()] : reads.slice(-1);
}

/** For `Examined.unchecked`. `reads` are the successful reads. */
export function unreadUpdates(reads: readonly Pair[], updates: readonly Pair[]): string | null {
  const last = reads.reduce((latest, read) => Math.max(latest, indexOf(read)), -1);
  const { length } = updates.filter((update) => isOk(update) && acknowledgedAt(update) > last);
  return length === 0 ? null : `no final read follows ${count(length, 'acknowledged update')}`;
}

/** How long an update may take to reach every node, in ns. */
const propagationNs = 1.5e9;

/** The node that an operation is attributed to: the one that the client contacted, even if another node responded. */
export const homeOf = ({ invocation, completion }: Pair): string =>
  invocation.node ?? completion?.node ?? `process ${invocation.process}`;

/**
 * For systems with stale reads: the last read at each node among those invoked well after all `updates` completed.
 * Nodes without such a late read are absent.
 */
export function settledReads(reads: readonly Pair[], updates: readonly Pair[]): ReadonlyMap<string, Pair> {
  const over = updates.reduce(
    (latest, { invocation, completion }) => Math.max(latest, (completion ?? invocation).time),
    -Infinity,
  );
  const last = new Map<string, Pair>();
  for (const read of reads) if (read.invocation.time >= over + propagationNs) last.set(homeOf(read), read);
  return last;
}

/** The reader's name for a message: `n2`, or `process 4`. */
export const readerOf = (read: Pair): string => read.completion?.node ?? read.invocation.node ?? processOf(read);
