/**
 * Reconstructs PostgreSQL's work from a simulated run's trace: statements, their transactions, and the client requests
 * they served.
 */

import { fieldsOf } from '../../src/core/json.ts';
import type { Origin, TraceRecord } from '../../src/store/run.ts';
import type { Moment } from '../diagram/moment.ts';
import { wholeText } from '../space-time/payloads.ts';
import { accessOf, type Access } from './sql.ts';

export interface TimedText {
  readonly text: string;
  readonly at: Moment;
}

/** A statement that reached the server. Its times are the server's. */
export interface Statement extends TimedText {
  readonly access: Access | null;
  /** The line of the program, such as `tours.ts:24`. */
  readonly line: string | null;
  readonly transaction: Transaction;
  answer: TimedText | null;
  /** Its waits for locks, with the transactions that held them. */
  readonly waits: { readonly ns: number; readonly holder: Transaction }[];
}

/** From `begin` to its end, or one statement alone. */
export interface Transaction {
  readonly statements: Statement[];
  readonly isExplicit: boolean;
  /** Null: the server's default. */
  level: string | null;
  /** Null if it was rolled back, or the server never responded. */
  committedNs: number | null;
  work: Work;
}

/** All statements for one client request, or for one transaction if no client is known. */
export interface Work {
  /** `process 2`, or `n1 (session 107)`. */
  readonly who: string;
  readonly request: TimedText | null;
  reply: TimedText | null;
  readonly statements: Statement[];
}

const begins = /^(?:begin|start transaction)\b/i;
const ends = /(?:^|; ?)(?:commit|end|abort|rollback)\b(?!.*\bto\b)/i;
const levels = /isolation level (read uncommitted|read committed|repeatable read|serializable)/i;
/** As `src/sim/servers/postgres/waits.ts` logs them. */
const waiting = /^session (\d+)(?: \([a-z ]+\))? waits for session (\d+)/;

export const isError = ({ answer }: Statement): boolean => /(?:^|; )error /.test(answer?.text ?? '');
export const fromNs = ({ statements }: Work): number => statements[0]?.at.ns ?? 0;
/** Infinity if its last statement got no response. */
export const toNs = ({ statements }: Work): number => statements.at(-1)?.answer?.at.ns ?? Infinity;

function answered(statement: Statement, answer: TimedText): void {
  const { transaction } = statement;
  statement.answer = answer;
  const isKept = transaction.isExplicit ? /(?:^|; )COMMIT$/.test(answer.text) : !isError(statement);
  if (isKept) transaction.committedNs = answer.at.ns;
}

/** The connections of one server, since it started. */
class Sessions {
  readonly #all = new Map<number, { last: Transaction; isOpen: boolean; level: string | null }>();
  /** Each statement with the session that executed it. */
  readonly #statements: (readonly [session: number, statement: Statement])[] = [];

  arrives(session: number, sent: Omit<Statement, 'transaction'>, from: string): Statement {
    const { text } = sent;
    const known = this.#all.get(session);
    const level = levels.exec(text)?.[1]?.toLowerCase();
    const sessionLevel = (/^set session characteristics\b/i.test(text) ? level : known?.level) ?? null;
    const work = { who: `${from} (session ${session})`, request: null, reply: null, statements: [] };
    const transaction: Transaction =
      known?.isOpen === true
        ? known.last
        : { statements: [], isExplicit: begins.test(text), level: sessionLevel, committedNs: null, work };
    transaction.level = level ?? transaction.level;
    this.#all.set(session, {
      last: transaction,
      isOpen: transaction.isExplicit && !ends.test(text),
      level: sessionLevel,
    });
    const statement = { ...sent, transaction };
    transaction.statements.push(statement);
    this.#statements.push([session, statement]);
    return statement;
  }
  waits(session: number, holding: number, ns: number): void {
    const [statement, held] = [session, holding].map(
      (wanted) => this.#statements.findLast(([one, { at }]) => one === wanted && at.ns <= ns)?.[1],
    );
    if (held !== undefined) statement?.waits.push({ ns, holder: held.transaction });
  }
}

/** Where a statement came from, and the request that the program was serving then. */
interface Asker {
  readonly origin: Origin;
  readonly work: Work | undefined;
}

/**
 * Assigns each transaction to its request. Pools and libraries send `begin` in the context of whichever request woke
 * them, so a statement that the program itself sent decides, or else the last one.
 */
function byRequest(askers: ReadonlyMap<Statement, Asker>): readonly Work[] {
  const transactions = new Set([...askers.keys()].map(({ transaction }) => transaction));
  for (const transaction of transactions) {
    const known = transaction.statements
      .flatMap((one) => askers.get(one) ?? [])
      .filter(({ work }) => work !== undefined);
    const own = known.find(({ origin }) => origin.lines.length > 0 && origin.library === undefined);
    const { work } = own ?? known.at(-1) ?? {};
    const [first] = transaction.statements;
    const before = work?.statements.at(-1);
    // Two concurrent transactions would be confusing in one column.
    const isConcurrent =
      before?.transaction.isExplicit === true && (before.answer ?? before).at.ns > (first?.at.ns ?? 0);
    if (work !== undefined && !isConcurrent) transaction.work = work;
    transaction.work.statements.push(...transaction.statements);
  }
  return [...new Set([...transactions].map(({ work }) => work))];
}

/** Sorted by first statement. Empty if no program uses PostgreSQL. */
export function workIn(records: readonly TraceRecord[]): readonly Work[] {
  const askers = new Map<Statement, Asker>();
  const requests = new Map<string, Work>();
  const servers = new Map<string, Sessions>();
  const sent = new Map<number, Asker>();
  const arrived = new Map<number, Statement>();
  /** The server logs a wait before the trace has the statement. */
  const waits: (() => void)[] = [];
  for (const [seq, { kind, node, name, detail = null, origin, time: ns }] of records.entries()) {
    const at = { seq, ns };
    const number = origin?.number ?? -1;
    const timedText = (): TimedText => ({ text: wholeText(fieldsOf(detail)['body'] ?? detail) ?? '', at });
    if (kind === 'start') servers.delete(node);
    else if (kind === 'request') requests.set(name, { who: name, request: timedText(), reply: null, statements: [] });
    else if (kind === 'reply') {
      const work = requests.get(name);
      if (work !== undefined) work.reply ??= timedText();
    } else if (kind === 'send' && origin?.session !== undefined) {
      sent.set(number, { origin, work: requests.get(origin.client ?? '') });
    } else if (kind === 'send') {
      const statement = arrived.get(number);
      // Long responses arrive in chunks that end with a row. What follows the last chunk, such as the end of an idle
      // session, is not a response.
      if (statement !== undefined && (statement.answer?.text.endsWith(')') ?? true)) answered(statement, timedText());
    } else if (kind === 'log') {
      const [, session, holding] = waiting.exec(name) ?? [];
      const server = servers.get(node);
      if (session !== undefined) waits.push(() => server?.waits(Number(session), Number(holding), ns));
    } else if (kind === 'deliver') {
      const question = sent.get(number);
      if (question === undefined) continue;
      const { session = 0, lines } = question.origin;
      const server = servers.getOrInsertComputed(node, () => new Sessions());
      const { text } = timedText();
      const line = lines[0]?.at ?? null;
      const statement = server.arrives(
        session,
        { text, at, access: accessOf(text), line, answer: null, waits: [] },
        name,
      );
      arrived.set(number, statement);
      askers.set(statement, question);
    }
  }
  for (const note of waits) note();
  return byRequest(askers);
}
