/**
 * Reads the formats of isolation checkers, which list transactions by session, without times:
 *
 * | written by | |
 * |---|---|
 * | PolySI, Plume, IsoVista | `w(key,value,session,transaction)`, one a line; the transaction -1 was aborted |
 * | AWDIT | `w key value`, one a line; `-----` ends a transaction and `=====` a session |
 * | dbcop | `[x:=1 y==?] [z==2]!` and `---` after a session; or JSON: `[[{"events": [{"Write": {"variable": 0, "version": 1}}]}]]` |
 *
 * Writes of an aborted transaction (`!` in dbcop) did not happen. Only the order within each session is known.
 */

import { fieldsOf, isFields, isList, listOf } from '../../core/json.ts';
import { historyLimits } from '../limits.ts';
import { digitsMax, isDigit } from '../list-scan.ts';
import type { Json } from '../operation.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { exactInteger } from './json-text.ts';
import { problemAt, quoted } from './problem.ts';
import type { RecordLimit, ScanOptions, Scanner } from './scanner.ts';
import { SessionTable } from './session-table.ts';

type Micro = readonly ['r' | 'w', Json, Json];

interface Transaction {
  readonly micros: readonly Micro[];
  readonly isAborted: boolean;
}

const plume = /^([rw])\((-?\d+),(-?\d+),(-?\d+),(-?\d+)\)$/;
const awdit = /^([rw])\s+(\S+)\s+(\S+)$/;
const dbcop = /^\[(?:\s*\w+(?::=\d+|==\d+|==\?))+\s*\]/;

/** Whether a history that begins with `head` is one of these texts. */
export function isOfSessions(head: string): boolean {
  const first = head.split(/\r?\n/).find((line) => line.trim() !== '' && !/^\s*(?:\/\/|-+\s*$)/.test(line));
  return first !== undefined && [plume, awdit, dbcop].some((form) => form.test(first.trim()));
}

/** Reads the lines of one of the text formats into a table. `line` counts from 1. */
interface LineReader {
  /** Reads the line that begins at `from` if it has the usual spelling. Returns the start of the next line, or else -1. */
  scan?(bytes: Buffer, from: number, to: number, line: number): number;
  /** False if the line is not of this format. */
  read(text: string, line: number): boolean;
}

const [NEWLINE = 0, RETURN = 0, OPEN = 0, CLOSE = 0, COMMA = 0, R = 0, W = 0, ZERO = 0] = Buffer.from('\n\r(),rw0');

export function sessions(historyBuilder: HistoryBuilder, { source, note }: ScanOptions, init: Json = null): Scanner {
  const table = new SessionTable();
  let reader: LineReader | null = null;
  let line = 1;
  const read = (text: string): void => {
    if (text.trim() === '') return;
    reader ??= plume.test(text.trim()) ? new PlumeReader(table) : markedReader(table);
    if (reader.read(text, line)) return;
    const found = quoted(text.replace(/\r$/, ''));
    throw problemAt(source, line, 1, { expected: 'a read or a write, or the end of a session', found });
  };
  return {
    // dbcop has all transactions of a session in one line.
    record: { ...wholeSessions, name: 'a line of sessions' },
    scan(bytes, from, to, last) {
      for (let at = from; at < to; line++) {
        const next = reader?.scan?.(bytes, at, to, line) ?? -1;
        if (next >= 0) {
          at = next;
          continue;
        }
        const newline = bytes.indexOf(NEWLINE, at);
        const end = newline < 0 ? to : Math.min(newline, to);
        if (end === to && !last) return at;
        read(bytes.toString('utf8', at, end));
        at = end + 1;
      }
      if (!last) return to;
      if (table.dropInitialZeros(init))
        note(`${source}: a read of 0 from a key to which 0 was never written was treated as a read of null.`);
      table.addTo(historyBuilder);
      return to;
    },
    place: () => ({ line, column: 1 }),
  };
}

/** The transaction -1 has all aborted writes. */
const ABORTED = -1;

class PlumeReader implements LineReader {
  readonly #table: SessionTable;
  /** By the session's name in the file: its number, and the numbers of its transactions by their names. */
  readonly #sessions = new Map<Json, { readonly number: number; readonly transactions: Map<Json, number> }>();
  /** Most lines belong to the same transaction as the line before. */
  #session: Json = null;
  #name: Json = null;
  #transaction = -1;
  /** The position of `scan`. */
  #at = 0;

  constructor(table: SessionTable) {
    this.#table = table;
  }

  scan(bytes: Buffer, from: number, to: number, line: number): number {
    const f = bytes[from];
    if ((f !== R && f !== W) || bytes[from + 1] !== OPEN) return -1;
    this.#at = from + 2;
    const key = this.#integerBefore(bytes, COMMA);
    const value = this.#integerBefore(bytes, COMMA);
    const session = this.#integerBefore(bytes, COMMA);
    const name = this.#integerBefore(bytes, CLOSE);
    const end = bytes[this.#at] === RETURN ? this.#at + 1 : this.#at;
    if (Math.min(key, value, session, name) < 0 || end >= to || bytes[end] !== NEWLINE) return -1;
    this.#table.addMicro(this.#transactionOf(session, name, line), f === W, key, value);
    return end + 1;
  }

  read(text: string, line: number): boolean {
    const [, f, key = '', value = '', session = '', name = ''] = plume.exec(text.trim()) ?? [];
    if (f === undefined) return false;
    const transaction = this.#transactionOf(valueOf(session), valueOf(name), line);
    addMicro(this.#table, transaction, [f as 'r' | 'w', valueOf(key), valueOf(value)]);
    return true;
  }

  /** A small integer that is not negative, and the byte after it; else -1. */
  #integerBefore(bytes: Buffer, end: number): number {
    const first = this.#at;
    let at = first;
    let value = 0;
    while (isDigit(bytes[at] as number)) value = 10 * value + (bytes[at++] as number) - ZERO;
    this.#at = at + 1;
    return at > first && at - first <= digitsMax && bytes[at] === end ? value : -1;
  }

  #transactionOf(session: Json, name: Json, line: number): number {
    if (name === this.#name && session === this.#session && name !== ABORTED) return this.#transaction;
    let own = this.#sessions.get(session);
    if (own === undefined)
      this.#sessions.set(session, (own = { number: this.#table.addSession(), transactions: new Map() }));
    let transaction = own.transactions.get(name);
    if (transaction === undefined) {
      transaction = this.#table.addTransaction(own.number, line, name === ABORTED);
      // The format does not say which aborted writes belong to the same transaction.
      if (name !== ABORTED) own.transactions.set(name, transaction);
    }
    this.#session = session;
    this.#name = name;
    this.#transaction = transaction;
    return transaction;
  }
}

/** Reads AWDIT's and dbcop's formats, which have separators between transactions and sessions. */
function markedReader(table: SessionTable): LineReader {
  let session = table.addSession();
  let open: number | null = null;
  return {
    read(given, line) {
      const text = given.replace(/\/\/.*/, '').trim();
      const [, f, key = '', value = ''] = awdit.exec(text) ?? [];
      if (f !== undefined) {
        open ??= table.addTransaction(session, line, false);
        addMicro(table, open, [f as 'r' | 'w', valueOf(key), valueOf(value)]);
      } else if (/^(?:=+|-+)$/.test(text)) {
        if (text.startsWith('=') || open === null) session = table.addSession();
        open = null;
      } else {
        const transactions = bracketed(text);
        if (transactions === null) return false;
        for (const transaction of transactions) addTransaction(table, session, line, transaction);
      }
      return true;
    },
  };
}

function addTransaction(table: SessionTable, session: number, line: number, { micros, isAborted }: Transaction): void {
  const transaction = table.addTransaction(session, line, isAborted);
  for (const micro of micros) addMicro(table, transaction, micro);
}

function addMicro(table: SessionTable, transaction: number, [f, key, value]: Micro): void {
  table.addMicro(transaction, f === 'w', table.codeOf(key), table.codeOf(value));
}

const valueOf = (text: string): Json => {
  if (text === '?') return null;
  return /^-?\d+$/.test(text) && text.length <= historyLimits.digits
    ? exactInteger(text.replace(/^(-?)0+(?=\d)/, '$1'))
    : text;
};

/** Null if `text` has anything but transactions in brackets. */
function bracketed(text: string): readonly Transaction[] | null {
  const all = [...text.matchAll(/\[([^\]]*)\](!?)\s*/g)];
  if (all.map(([whole]) => whole).join('') !== text) return null;
  const transactions = all.map(([, events = '', mark]) =>
    transactionOf(events.trim().split(/\s+/).map(bracketedMicro), mark === '!'),
  );
  return transactions.every((one) => one !== null) ? transactions : null;
}

function bracketedMicro(event: string): Micro | null {
  const [, key, sign, value] = /^(\w+)(:=|==)(\d+|\?)$/.exec(event) ?? [];
  return key === undefined || value === undefined ? null : [sign === ':=' ? 'w' : 'r', key, valueOf(value)];
}

const transactionOf = (micros: readonly (Micro | null)[], isAborted: boolean): Transaction | null =>
  micros.every((micro) => micro !== null) ? { micros, isAborted } : null;

/** The sessions of dbcop's JSON; null for other lists. `line` is that of the list. */
export function dbcopSessions(list: Json, line: number): SessionTable | null {
  const table = new SessionTable();
  let isEmpty = true;
  for (const transactions of listOf(list)) {
    const session = table.addSession();
    for (const given of listOf(transactions)) {
      const { events = null, committed } = fieldsOf(given);
      const transaction = isList(events) ? transactionOf(events.map(microOf), committed === false) : null;
      if (transaction === null) return null;
      addTransaction(table, session, line, transaction);
      isEmpty = false;
    }
  }
  return isEmpty ? null : table;
}

function microOf(event: Json): Micro | null {
  if (isList(event) && event.length === 3 && (event[0] === 'r' || event[0] === 'w')) return event as unknown as Micro;
  for (const [name, f] of [['Read', 'r'] as const, ['Write', 'w'] as const]) {
    const { variable, version = null } = fieldsOf(isFields(event) ? event[name] : undefined);
    if (variable !== undefined) return [f, variable, version];
  }
  return null;
}

export const wholeSessions: RecordLimit = { name: 'a file of sessions', bytesMax: historyLimits.sessionsBytes };
