/** Decides whether the rows of a history are statements of transactions, and has them joined. */

import type { ColumnsBuilder } from '../columns-builder.ts';
import { outcomes, type HistoryColumns } from '../columns.ts';
import { count } from '../format.ts';
import { joinStatements } from '../join-statements.ts';
import type { Json } from '../operation.ts';
import { isBoundary, verbOf } from '../statement-names.ts';
import { NoStatement, statementRows } from '../statement-table.ts';
import { namesTransaction, type Account, type Unread } from './unread.ts';

interface Rows {
  readonly rows: HistoryColumns;
  /** The fields that no reader recognised. */
  readonly left: readonly Unread[];
}

/** The fields of a record that matter only if it turns out to be a statement. */
export interface StatementFields {
  readonly result: Json;
  /** Its only time, as in a log; NaN if it has none. */
  readonly instant: number;
}

/**
 * Which histories without `begin` and `commit` count as statements that each commit by themselves: `all` that have only
 * statements, or only those among them with `instants`, one time for each row. By default, those with a `select` do.
 */
export type Autocommit = 'all' | 'instants';

export class Statements {
  /** The transaction field of each row that has one, by the position of its invocation. */
  readonly #ids = new Map<number, string>();
  readonly #fields = new Map<number, StatementFields>();
  readonly #notes: string[] = [];
  readonly #ignores: (name: string) => boolean;
  readonly #placeOf: (position: number) => string;
  readonly #autocommit: Autocommit | undefined;

  constructor(ignores: (name: string) => boolean, placeOf: (position: number) => string, autocommit?: Autocommit) {
    this.#autocommit = autocommit;
    this.#ignores = ignores;
    this.#placeOf = placeOf;
  }

  describe(position: number, fields: StatementFields): void {
    if (fields.result !== null || !Number.isNaN(fields.instant)) this.#fields.set(position, fields);
  }

  /** Takes the transaction field, if any, of the event that was just added to the row invoked at `position`. */
  add(position: number, account: Pick<Account, 'transaction'>): void {
    if (account.transaction !== undefined) this.#ids.set(position, account.transaction);
    account.transaction = undefined;
  }

  /** `hasLists`: the values are in columns of their own, which only whole transactions have. */
  joined({ rows, left }: Rows, builder: ColumnsBuilder, hasLists: boolean): Rows {
    const verbs = rows.names.map(verbOf);
    const hasBoundaries = verbs.some(isBoundary) && rows.f.some((f) => isBoundary(verbs[f]));
    const hasScans = verbs.includes('scan') && rows.f.some((f) => verbs[f] === 'scan');
    if (!hasBoundaries && !hasScans && this.#ids.size === 0 && !this.#commitsEach(rows)) {
      if (verbs.includes('commit') || verbs.includes('begin'))
        this.#notes.push(
          'without begin and commit, single statements were checked, which hides the anomalies of transactions.',
        );
      return { rows, left };
    }
    const others = left.filter(({ name }) => !namesTransaction(name));
    if (!hasBoundaries && !this.#repeatsAnId(rows) && rows.f.every((f) => rows.names[f] === 'txn'))
      return { rows, left: others };
    if (hasLists) return { rows, left };
    try {
      const joined = this.#join(rows, builder);
      return { rows: joined.rows, left: [...others, ...joined.left] };
    } catch (thrown) {
      if (thrown instanceof NoStatement) thrown.position = rows.invoked[thrown.row] as number;
      throw thrown;
    }
  }

  #commitsEach(rows: HistoryColumns): boolean {
    const hasInstants =
      rows.isUntimed === true && [...this.#fields.values()].some(({ instant }) => !Number.isNaN(instant));
    const isRequested = this.#autocommit === 'all' || (this.#autocommit === 'instants' && hasInstants);
    return (isRequested || rows.names.some((name) => /^select/i.test(name))) && areStatements(rows);
  }

  #join(rows: HistoryColumns, builder: ColumnsBuilder): Rows {
    const resultAt = (row: number) => this.#fields.get(rows.invoked[row] as number)?.result;
    const table = statementRows(rows, { resultAt, ignores: this.#ignores });
    const { transactions, setUp } = joinStatements(this.#withInstants(rows), table, builder, this.#ids);
    const isOfSingles = this.#ids.size === 0 && !table.some(({ verb }) => isBoundary(verb));
    this.#notes.push(
      isOfSingles
        ? 'without begin and commit, each statement commits by itself.'
        : `${rows.count} rows were joined into ${count(transactions.count, 'transaction')}.`,
    );
    if (setUp > 0)
      this.#notes.push(
        `the first ${setUp} writes count as one transaction that fills the tables; give the first its own begin and commit to keep them apart.`,
      );
    if (rows.names.some((name) => /isolation.level/i.test(name)))
      this.#notes.push('the isolation levels that rows name were not used: all transactions are checked alike.');
    const unknown = table.filter(({ unknownResult }) => unknownResult !== undefined && !this.#ignores('result'));
    const left = unknown.slice(0, 1).map(({ row, unknownResult: value = null }) => ({
      name: 'result',
      value,
      place: this.#placeOf(rows.invoked[row] as number),
      times: unknown.length,
    }));
    return { rows: transactions, left };
  }

  /** Lets each statement begin and end at its only time, if those times put all statements in order. */
  #withInstants(rows: HistoryColumns): HistoryColumns {
    const { isUntimed, ...timed } = rows;
    const instants = Float64Array.from(rows.invoked, (position) => this.#fields.get(position)?.instant ?? NaN);
    if (isUntimed !== true || instants.every(Number.isNaN)) return rows;
    const sessionAt = new Map<number, number>();
    const latest = new Map<number, number>();
    for (const [row, instant] of instants.entries()) {
      const session = rows.process[row] as number;
      if (!(instant >= (latest.get(session) ?? 0)) || (sessionAt.get(instant) ?? session) !== session) {
        const place = this.#placeOf(rows.invoked[row] as number);
        this.#notes.push(
          `the times were not used: the one ${place} is missing, goes back, or equals one of another session.`,
        );
        return rows;
      }
      sessionAt.set(instant, session);
      latest.set(session, instant);
    }
    this.#notes.push(
      'each statement is taken to begin and end at its one time. If some had to wait, give start and end, or pass --ignore time.',
    );
    const first = instants.reduce((a, b) => Math.min(a, b));
    const invokedAt = instants.map((instant) => instant - first);
    return { ...timed, invokedAt, completedAt: invokedAt };
  }

  hasIds(): boolean {
    return this.#ids.size > 0;
  }

  notes(source: string): readonly string[] {
    return this.#notes.map((note) => `${source}: ${note}`);
  }

  /** A retry after a failure may keep its id. */
  #repeatsAnId({ invoked, process, outcome }: HistoryColumns): boolean {
    const seen = new Set<string>();
    return invoked.some((position, row) => {
      const id = this.#ids.get(position);
      if (id === undefined || outcome[row] !== outcomes.ok) return false;
      const before = seen.size;
      return seen.add(`${process[row] as number} ${id}`).size === before;
    });
  }
}

/** Whether every row reads or changes one key. Other data types have such names too, as the `read` of a bank or a set. */
function areStatements({ names, f, key, input, output, values }: HistoryColumns): boolean {
  const verbs = names.map(verbOf);
  if (key.includes(-1) || f.some((name) => verbs[name] === undefined || verbs[name] === 'txn')) return false;
  const isContainer = (value: number): boolean => typeof values[value] === 'object' && values[value] !== null;
  return verbs.includes('append') || input.some(isContainer) || !output.some(isContainer);
}
