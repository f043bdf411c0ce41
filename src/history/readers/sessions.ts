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
import type { Json } from '../operation.ts';
import { keyText } from '../statements.ts';
import { FAIL, INVOKE, OK } from './event-types.ts';
import type { HistoryBuilder } from './history-builder.ts';
import { exactInteger } from './json-text.ts';
import { problemAt, quoted } from './problem.ts';
import type { RecordLimit, ScanOptions, Scanner } from './scanner.ts';
import { historyLimits } from '../limits.ts';

type Micro = readonly ['r' | 'w', Json, Json];

interface Transaction {
  readonly micros: Micro[];
  isAborted: boolean;
  /** From 1. */
  readonly line: number;
}

export type Sessions = readonly (readonly Transaction[])[];

const plume = /^([rw])\((-?\d+),(-?\d+),(-?\d+),(-?\d+)\)$/;
const awdit = /^([rw])\s+(\S+)\s+(\S+)$/;
const dbcop = /^\[(?:\s*\w+(?::=\d+|==\d+|==\?))+\s*\]/;

/** Whether a history that begins with `head` is one of these texts. */
export function isOfSessions(head: string): boolean {
  const first = head.split(/\r?\n/).find((line) => line.trim() !== '' && !/^\s*(?:\/\/|-+\s*$)/.test(line));
  return first !== undefined && [plume, awdit, dbcop].some((form) => form.test(first.trim()));
}

export function sessions(historyBuilder: HistoryBuilder, { source, note }: ScanOptions, init: Json = null): Scanner {
  return {
    record: wholeSessions,
    scan(bytes, from, to, last) {
      if (!last) return from;
      const lines = bytes.toString('utf8', from, to).split(/\r?\n/);
      const form = isOfPlume(lines) ? plumeSessions : markedSessions;
      const read = form(lines, (line, text) =>
        problemAt(source, line, 1, { expected: 'a read or a write, or the end of a session', found: quoted(text) }),
      );
      takeSessions(
        historyBuilder,
        withoutInitial(read, init, (text) => note(`${source}: ${text}`)),
      );
      return to;
    },
    place: () => ({ line: 1, column: 1 }),
  };
}

const isOfPlume = (lines: readonly string[]): boolean =>
  plume.test(lines.find((line) => line.trim() !== '')?.trim() ?? '');

type Refuse = (line: number, text: string) => Error;

function plumeSessions(lines: readonly string[], refuse: Refuse): Sessions {
  const all = new Map<string, Map<string, Transaction>>();
  for (const [i, text] of lines.entries()) {
    if (text.trim() === '') continue;
    const [, f, key = '', value = '', session = '', transaction = ''] = plume.exec(text.trim()) ?? [];
    if (f === undefined) throw refuse(i + 1, text);
    const mine = all.get(session) ?? new Map<string, Transaction>();
    all.set(session, mine);
    const isAborted = transaction === '-1';
    // The format does not say which aborted writes belong to the same transaction.
    const name = isAborted ? `aborted ${i}` : transaction;
    const one = mine.get(name) ?? { micros: [], isAborted, line: i + 1 };
    mine.set(name, one);
    one.micros.push([f as 'r' | 'w', valueOf(key), valueOf(value)]);
  }
  return [...all.values()].map((mine) => [...mine.values()]);
}

/** Reads AWDIT's and dbcop's formats, which have separators between transactions and sessions. */
function markedSessions(lines: readonly string[], refuse: Refuse): Sessions {
  const all: Transaction[][] = [[]];
  let open: Transaction | null = null;
  for (const [i, given] of lines.entries()) {
    const text = given.replace(/\/\/.*/, '').trim();
    const mine = all.at(-1) as Transaction[];
    const one = awdit.exec(text);
    if (one !== null) {
      if (open === null) mine.push((open = { micros: [], isAborted: false, line: i + 1 }));
      open.micros.push([one[1] as 'r' | 'w', valueOf(one[2] as string), valueOf(one[3] as string)]);
    } else if (/^=+$/.test(text) || (/^-+$/.test(text) && open === null)) {
      all.push([]);
      open = null;
    } else if (/^-+$/.test(text)) open = null;
    else if (text !== '') mine.push(...bracketed(text, i + 1, refuse));
  }
  return all;
}

const valueOf = (text: string): Json => {
  if (text === '?') return null;
  return /^-?\d+$/.test(text) && text.length <= historyLimits.digits
    ? exactInteger(text.replace(/^(-?)0+(?=\d)/, '$1'))
    : text;
};

function bracketed(text: string, line: number, refuse: Refuse): readonly Transaction[] {
  const all = [...text.matchAll(/\[([^\]]*)\](!?)\s*/g)];
  if (all.map(([whole]) => whole).join('') !== text) throw refuse(line, text);
  return all.map(([, events = '', mark]) => ({
    line,
    isAborted: mark === '!',
    micros: events
      .trim()
      .split(/\s+/)
      .map((event): Micro => {
        const [, key, sign, value] = /^(\w+)(:=|==)(\d+|\?)$/.exec(event) ?? [];
        if (key === undefined || value === undefined) throw refuse(line, text);
        return [sign === ':=' ? 'w' : 'r', key, valueOf(value)];
      }),
  }));
}

/** The sessions of dbcop's JSON; null for other lists. `line` is that of the list. */
export function dbcopSessions(list: Json, line: number): Sessions | null {
  const all = listOf(list).map((session) =>
    listOf(session).map((transaction): Transaction | null => {
      const { events, committed } = fieldsOf(transaction);
      const micros = events === undefined || !isList(events) ? null : events.map(microOf);
      return micros === null || micros.includes(null)
        ? null
        : { micros: micros as Micro[], isAborted: committed === false, line };
    }),
  );
  const isRight =
    all.length > 0 && all.every((session) => !session.includes(null)) && all.some(({ length }) => length > 0);
  return isRight ? (all as Transaction[][]) : null;
}

function microOf(event: Json): Micro | null {
  if (isList(event) && event.length === 3 && (event[0] === 'r' || event[0] === 'w')) return event as unknown as Micro;
  for (const [name, f] of [['Read', 'r'] as const, ['Write', 'w'] as const]) {
    const { variable, version = null } = fieldsOf(isFields(event) ? event[name] : undefined);
    if (variable !== undefined) return [f, variable, version];
  }
  return null;
}

/** These tools initialise every key to 0, so a read of 0 that was never written is a read of null, unless `init` gives the key a value. */
function withoutInitial(all: Sessions, init: Json, note: (note: string) => void): Sessions {
  const micros = all.flat().flatMap((one) => one.micros);
  const written = new Set(micros.filter(([f, , value]) => f === 'w' && value === 0).map(([, key]) => key));
  const isInitial = ([f, key, value]: Micro): boolean =>
    f === 'r' && value === 0 && !written.has(key) && initialValueOf(init, keyText(key)) === null;
  if (!micros.some(isInitial)) return all;
  note('a read of 0 from a key to which 0 was never written was treated as a read of null.');
  return all.map((session) =>
    session.map((one) => ({
      ...one,
      micros: one.micros.map((micro): Micro => (isInitial(micro) ? ['r', micro[1], null] : micro)),
    })),
  );
}

/** What `--init` says about a key. These formats have no objects as values, so an object has a value for each key. */
export const initialValueOf = (init: Json, key: string): Json => (isFields(init) ? (init[key] ?? null) : init);

/** Adds the transactions, keeping the order within each session. The interleaving of sessions is arbitrary. */
export function takeSessions(historyBuilder: HistoryBuilder, all: Sessions): void {
  historyBuilder.hasNoTimes();
  const { builder } = historyBuilder;
  const txn = builder.name('txn');
  const take = (process: number, type: number, { micros, line }: Transaction): void => {
    historyBuilder.order.line = line;
    const value = type === OK ? micros : micros.map(([f, key, held]) => [f, key, f === 'r' ? null : held]);
    historyBuilder.client(process, type, txn, -1, historyBuilder.value(value, type), NaN, -1, undefined);
  };
  const longest = Math.max(0, ...all.map(({ length }) => length));
  for (let turn = 0; turn < longest; turn++) {
    const now = all.flatMap((session, process) => {
      const transaction = session[turn];
      return transaction === undefined ? [] : [[process, transaction] as const];
    });
    for (const [process, transaction] of now) take(process, INVOKE, transaction);
    for (const [process, transaction] of now) take(process, transaction.isAborted ? FAIL : OK, transaction);
  }
}

export const wholeSessions: RecordLimit = { name: 'a file of sessions', bytesMax: historyLimits.sessionsBytes };
