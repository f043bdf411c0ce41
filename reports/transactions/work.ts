/** What PostgreSQL did for whom in a simulated run: statements, their transactions, and the requests of clients that they served. */

import { fieldsOf } from '../../src/core/json.ts';
import type { Origin, TraceRecord } from '../../src/store/run.ts';
import type { Moment } from '../space-time/messages.ts';
import { wholeText } from '../space-time/talk.ts';
import { accessOf, type Access } from './sql.ts';

export interface TimedText {
  readonly text: string;
  readonly at: Moment;
}

/** One that has reached the server. Its moments are those of the server. */
export interface Statement extends TimedText {
  readonly access: Access | null;
  /** The line of the program, such as `tours.ts:24`. */
  readonly line: string | null;
  readonly transaction: Transaction;
  answer: TimedText | null;
  /** For locks of these transactions. */
  readonly waits: { readonly ns: number; readonly holder: Transaction }[];
}

/** From `begin` to its end, or one statement alone. */
export interface Transaction {
  readonly statements: Statement[];
  readonly isExplicit: boolean;
  /** Null: the server's default. */
  level: string | null;
  /** Null if it was rolled back, and if the server never said. */
  committedNs: number | null;
  readonly work: Work;
}

/** All that was done for one request of a client; or one transaction, where no client is known. */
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
/** As `src/needs/postgres/waits.ts` logs them. */
const waiting = /^session (\d+)(?: \([a-z ]+\))? waits for session (\d+)/;

export const isError = ({ answer }: Statement): boolean => /(?:^|; )error /.test(answer?.text ?? '');
export const fromNs = ({ statements }: Work): number => statements[0]?.at.ns ?? 0;
/** Infinity if its last statement got no answer. */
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
  /** Each with the process that has served it. */
  readonly #statements: (readonly [session: number, statement: Statement])[] = [];

  arrives(session: number, sent: Omit<Statement, 'transaction'>, work: () => Work): Statement {
    const { text } = sent;
    const known = this.#all.get(session);
    const level = levels.exec(text)?.[1]?.toLowerCase();
    const usual = (/^set session characteristics\b/i.test(text) ? level : known?.level) ?? null;
    const transaction: Transaction =
      known?.isOpen === true
        ? known.last
        : { statements: [], isExplicit: begins.test(text), level: usual, committedNs: null, work: work() };
    transaction.level = level ?? transaction.level;
    this.#all.set(session, { last: transaction, isOpen: transaction.isExplicit && !ends.test(text), level: usual });
    const statement = { ...sent, transaction };
    transaction.statements.push(statement);
    transaction.work.statements.push(statement);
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

/** In the order of their first statements. Empty where no program speaks to PostgreSQL. */
export function workIn(records: readonly TraceRecord[]): readonly Work[] {
  const all = new Set<Work>();
  const requests = new Map<string, Work>();
  const servers = new Map<string, Sessions>();
  const sent = new Map<number, { readonly origin: Origin; readonly work: Work | undefined }>();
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
      // Long answers come in pieces, and the last one says how it went.
      if (statement !== undefined) answered(statement, timedText());
    } else if (kind === 'log') {
      const [, session, holding] = waiting.exec(name) ?? [];
      const server = servers.get(node);
      if (session !== undefined) waits.push(() => server?.waits(Number(session), Number(holding), ns));
    } else if (kind === 'deliver') {
      const question = sent.get(number);
      if (question === undefined) continue;
      const { session = 0, lines } = question.origin;
      const server = servers.get(node) ?? new Sessions();
      servers.set(node, server);
      const { text } = timedText();
      const statement = server.arrives(
        session,
        { text, at, access: accessOf(text), line: lines[0]?.at ?? null, answer: null, waits: [] },
        () => question.work ?? { who: `${name} (session ${session})`, request: null, reply: null, statements: [] },
      );
      arrived.set(number, statement);
      all.add(statement.transaction.work);
    }
  }
  for (const note of waits) note();
  return [...all];
}
