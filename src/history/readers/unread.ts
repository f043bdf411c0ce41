/**
 * Collects the fields of a history, in any format, that no reader recognised. The verdict may depend on any of them, so
 * none is given until the user translates them (`--transform`) or declares them irrelevant (`--ignore`).
 */

import { canonical, formatValue } from '../../core/json.ts';
import type { Json } from '../operation.ts';
import { plainName } from './field-reader.ts';
import { isHttpSuccess } from './http-status.ts';
import { cachedByName } from './name-cache.ts';
import { isTimeName, lastingNs } from './canonical-names.ts';

export type Side = 'argument' | 'result';

export interface Unread {
  /** The field's original spelling, with its path: `ttl`, `Input.Expect`. */
  readonly name: string;
  /** The first value that it has. */
  readonly value: Json;
  /** Where it first occurs: `on line 4`. */
  readonly place: string;
  /** How many operations have it. */
  readonly times: number;
  /** The field is a time to live, which is also in `HistoryColumns.lasting`. */
  readonly isLasting?: true;
  /** The field is still in that argument or result. See `whole-values.ts`. */
  readonly keptIn?: { readonly f: string; readonly side: Side };
  /** What the field should hold, if Clew knows its name but not its value. */
  readonly expected?: string;
}

/**
 * Metadata fields, which say where, when, for how long or in which request something happened. They never leave the
 * verdict unknown.
 */
const annotations: ReadonlySet<string> = new Set([
  ...['node', 'nodeid', 'host', 'hostname', 'server', 'replica', 'endpoint', 'address', 'addr', 'ip', 'port', 'region'],
  ...['latency', 'duration', 'elapsed', 'took', 'walltime', 'date'],
  ...['thread', 'threadid', 'worker', 'workerid', 'opid', 'operationid', 'requestid', 'reqid', 'callid', 'eventid'],
  ...['traceid', 'spanid', 'attempt', 'attempts', 'retry', 'retries', 'seed', 'comment'],
  ...['comments', 'metadata', 'remark', 'remarks', 'description', 'explanation'],
  // Jepsen's clients and generators.
  ...['final?', 'exception', 'position', 'link', 'clockoffsets', 'debug', 'trace', 'via', 'cause', 'pollms'],
  ...[
    'txninfo',
    'debuginfo',
    'diagnostics',
    'stats',
    'timings',
    'connectionid',
    'connid',
    'backendpid',
    'note',
    'notes',
  ],
]);

const unit = /(?:ns|nanos|us|micros|ms|millis|seconds|secs?)$/;

/** Whether a field of this name is irrelevant, whatever its value. */
export const isAnnotation = cachedByName((name): boolean => {
  const plain = plainName(name.slice(name.lastIndexOf('.') + 1));
  return isTimeName(plain) || annotations.has(plain) || annotations.has(plain.replace(unit, ''));
});

/** Whether an unrecognised field has no meaning for `Account` either. */
export const mayBeData = (name: string, value: Json): boolean =>
  !isAnnotation(name) && !isHttpSuccess(name, value) && lastingNs(name, value) === undefined;

/** The value of a dedicated success field. */
export interface Success {
  /** The original spelling. */
  readonly name: string;
  readonly value: boolean;
}

interface Noted {
  readonly name: string;
  readonly value: Json;
  readonly place: string;
  times: number;
  readonly matters: boolean;
  /** Whether its values have increased by one each time so far, like a sequence number. */
  counts: boolean;
  isLasting: boolean;
}

export class Account {
  /** The time to live of what the next operation writes, if it has one. */
  lastsNs: number | undefined;
  /** The transaction that the next operation belongs to, if a field names one. */
  transaction: string | undefined;

  /** A read had a value in a field that the user ignores, which may have been its result. */
  hasIgnoredPartOfRead = false;
  #hasIgnoredValue = false;

  readonly #ignored: ReadonlySet<string>;
  readonly #unread = new Map<string, Noted>();

  /** By the number of an operation's name: whether such operations are skipped. */
  readonly #leftOut: boolean[] = [];
  /** The processes whose open operation is skipped. */
  readonly #idle = new Set<number>();

  /** By operation name: whether one ever succeeded, and the first that did not. */
  readonly #successes = new Map<string, { isClear: boolean; first: Unread | null; ignored: number[] }>();

  constructor(ignored: readonly string[] = []) {
    this.#ignored = new Set(ignored.map(plainName));
  }

  /** Whether the next operation is ignored. `f` is the number of its name, or -1. */
  leavesOut(process: number, isInvocation: boolean, f: number, names: { text(f: number): string }): boolean {
    if (this.#ignored.size === 0) return false;
    if (!isInvocation) return this.#idle.delete(process);
    if (f < 0 || !(this.#leftOut[f] ??= this.ignores(names.text(f)))) return false;
    this.#idle.add(process);
    return true;
  }

  /** Whether the open operation of a process is ignored. */
  isIdle(process: number): boolean {
    return this.#idle.has(process);
  }

  /** Whether the user has declared fields or operations of this name irrelevant. */
  ignores(name: string): boolean {
    if (this.#ignored.size === 0) return false;
    return this.#ignored.has(plainName(name)) || this.#ignored.has(plainName(name.slice(name.lastIndexOf('.') + 1)));
  }

  /** Records an unrecognised field. `matters` is false if it can only be the reason for a failure. */
  add(name: string, value: Json, matters: boolean, place: () => string): void {
    if (value === null || isAnnotation(name) || isHttpSuccess(name, value)) return;
    const lastsNs = lastingNs(name, value);
    const isLasting = lastsNs !== undefined;
    if (isLasting && matters && !this.ignores(name)) this.lastsNs ??= lastsNs;
    if (namesTransaction(name) && !this.ignores(name)) this.transaction = canonical(value);
    const known = this.#unread.get(name);
    if (known === undefined) {
      if (this.ignores(name)) {
        this.#hasIgnoredValue = true;
        return;
      }
      const counts = typeof value === 'number';
      this.#unread.set(name, { name, value, place: place(), times: 1, matters, counts, isLasting });
      return;
    }
    known.isLasting &&= isLasting;
    known.counts &&= value === Number(known.value) + known.times;
    known.times++;
    // Report the first occurrence that matters.
    if (matters && !known.matters) Object.assign(known, { matters, place: place() });
  }

  /** The fields since the last call belonged to this operation. */
  assignFields(isRead: boolean): void {
    this.hasIgnoredPartOfRead ||= isRead && this.#hasIgnoredValue;
    this.#hasIgnoredValue = false;
  }

  takeLasting(): number {
    const ns = this.lastsNs ?? Infinity;
    this.lastsNs = undefined;
    return ns;
  }

  /**
   * Records the success field of operation `f` in row `row`. If it is false for all operations of that name, it may
   * never have been set, so its meaning is unknown.
   */
  succeeded(f: string, success: Success | undefined, row: number, place: () => string): void {
    let known = this.#successes.get(f);
    if (known === undefined) this.#successes.set(f, (known = { isClear: false, first: null, ignored: [] }));
    if (success?.value !== false) known.isClear = true;
    else if (this.ignores(success.name)) known.ignored.push(row);
    else known.first ??= { name: success.name, value: false, place: place(), times: 1 };
  }

  /**
   * Rows whose false success field was ignored, although other operations of that name succeed, so that the field is
   * meaningful.
   */
  unsuccessful(): readonly number[] {
    return [...this.#successes.values()].flatMap(({ isClear, ignored }) => (isClear ? ignored : []));
  }

  /** The unrecognised fields that may matter, in a history of this many positions. */
  all(positions: number): readonly Unread[] {
    const isNumber = ({ counts, times }: Noted): boolean =>
      counts && times > 1 && (times === positions || 2 * times === positions);
    const never = [...this.#successes.values()].flatMap(({ isClear, first }) =>
      isClear || first === null ? [] : [first],
    );
    const fields = [...this.#unread.values()].filter((one) => one.matters && !isNumber(one));
    const unread = fields.map(({ name, value, place, times, isLasting }): Unread => {
      return { name, value, place, times, ...(isLasting ? { isLasting } : {}) };
    });
    return [...unread, ...never.slice(0, 1)];
  }
}

const transactionName = /^(?:txn?|trx|xact|transaction)(?:id|no|number)?$|^xid$/;

export const namesTransaction = (field: string): boolean => transactionName.test(plainName(field));

/** Fields that may say that a transaction ran with other guarantees than the rest, or that it did not commit. */
const weakening =
  /isolation|consisten|level|stale|asof|concern|preference|ttl|abort|commit(?:ted)?\??$|rollback|rolledback|status|success/;

/**
 * Whether a field of a Jepsen transaction is only for debugging. Elle reads nothing but `:type` and `:value`, so test
 * suites add whatever helps them.
 */
export const isForDebugging = ({ name }: Unread): boolean => !weakening.test(plainName(name));

/** Explains why there is no verdict and what to do; null if all fields were recognised. */
export function notUnderstood(unread: readonly Unread[] | undefined): string | null {
  if (unread === undefined) return null;
  const [first, ...more] = [...Map.groupBy(unread, ({ name }) => name).values()].flatMap((same) => same.slice(0, 1));
  if (first === undefined) return null;
  const { name, value, place, expected } = first;
  if (expected !== undefined) return `the ${name} ${place} takes ${expected}, not ${formatValue(value)}`;
  const transaction = [first, ...more].find((one) => namesTransaction(one.name));
  if (transaction !== undefined) {
    return (
      `${transaction.name} = ${formatValue(transaction.value)} ${transaction.place} seems to name a transaction, and single statements would hide its ` +
      'anomalies: check an isolation level, such as --consistency serializable (docs/guides/transactions.md)'
    );
  }
  const others = more.length === 0 ? '' : ` (and ${more.map((one) => one.name).join(', ')})`;
  const ignored = [first, ...more].map((one) => one.name.slice(one.name.lastIndexOf('.') + 1)).join(',');
  return (
    `the verdict may depend on ${name} = ${formatValue(value)} ${place}${others}, which Clew does not know: ` +
    `pass --ignore ${ignored} if it is irrelevant, or translate it with --transform`
  );
}
