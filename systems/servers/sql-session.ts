/** Executes statements on a driver's connection, and records them for the report. */

import { messageOf } from '../../src/core/errors.ts';
import { DUPLICATE_ROWS } from '../../src/history/operation.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import { Refused } from '../../src/definitions/refused.ts';
import type { SqlStatement } from '../../src/definitions/sql-statement.ts';
import type { SqlDialect } from './sql-dialects.ts';

type Parameter = string | number;

/** One connection, not a pool. Those of `pg` and `mysql2/promise` fit as they are. */
export interface SqlConnection {
  /**
   * Resolves to `{ rows, rowCount }`: the selected rows as objects, and the number of rows that an update or delete has
   * matched. The pair that `mysql2` returns works too.
   */
  query(sql: string, parameters: Parameter[]): Promise<unknown>;
  end(): unknown;
  /** Replaces `end`, which in some drivers waits for a statement that hangs. */
  destroy?(): unknown;
}

interface Result {
  readonly rows?: readonly { readonly k: string; readonly v: Json | bigint }[];
  readonly rowCount?: number | string | bigint | null | undefined;
}

function resultOf(response: unknown): Result {
  if (!Array.isArray(response)) return response ?? {};
  const first: unknown = response[0];
  return Array.isArray(first)
    ? { rows: first }
    : { rowCount: (first as { readonly affectedRows?: number } | undefined)?.affectedRows };
}

/** Drivers return a 64-bit integer as a string or a bigint. A value that no number equals reaches the checkers as text. */
export function parseInteger(value: Json | bigint): Json {
  if (typeof value !== 'string' && typeof value !== 'bigint') return value;
  const [text, number] = [String(value), Number(value)];
  return Number.isSafeInteger(number) && String(number) === text ? number : text;
}

const responseMax = 96;

/** Keeps the end of a long response, where a list has its latest elements. */
const shortened = (text: string): string =>
  text.length <= responseMax ? text : `${text.slice(0, responseMax / 2)}…${text.slice(-responseMax / 2)}`;

const literal = (value: Json | bigint = null): string =>
  typeof value === 'string' ? `'${value}'` : JSON.stringify(parseInteger(value));

function withParameters(sql: string, parameter: (index: number) => string): string {
  let index = 0;
  return sql.replaceAll('?', () => parameter(index++));
}

export class Session {
  readonly dialect: SqlDialect;
  readonly #connection: SqlConnection;
  #statements: SqlStatement[] = [];

  constructor(connection: SqlConnection, dialect: SqlDialect) {
    this.#connection = connection;
    this.dialect = dialect;
  }

  async execute(sql: string, ...parameters: Parameter[]): Promise<void> {
    await this.#query(sql, parameters, () => '');
  }

  /** Executes an update or a delete, and returns whether it found a row. */
  async change(sql: string, ...parameters: Parameter[]): Promise<boolean> {
    const describe = ({ rowCount }: Result): string => (Number(rowCount) === 1 ? '1 row' : `${rowCount} rows`);
    const rowCount = parseInteger((await this.#query(sql, parameters, describe)).rowCount ?? null);
    if (typeof rowCount !== 'number') throw new TypeError(`"query" returned no "rowCount" for: ${sql}`);
    return rowCount > 0;
  }

  /** The values of the matching rows by their keys. Two rows with one key fail the operation, and make the run invalid. */
  async select(table: string, where: string, ...parameters: Parameter[]): Promise<ReadonlyMap<string, Json>> {
    const sql = `select k, v from ${table} where ${where}`;
    const describe = ({ rows = [] }: Result): string =>
      rows.map(({ k, v }) => `(${literal(k)}, ${literal(v)})`).join(', ') || 'no rows';
    const { rows } = await this.#query(sql, parameters, describe);
    if (rows?.every(({ k }) => typeof k === 'string') !== true)
      throw new TypeError(`"query" returned no "rows" with the fields k and v for: ${sql}`);
    const values = new Map(rows.map(({ k, v }) => [k, typeof v === 'bigint' ? parseInteger(v) : v]));
    if (values.size < rows.length) throw new Refused(DUPLICATE_ROWS);
    return values;
  }

  /** The statements since the last call. */
  takeStatements(): readonly SqlStatement[] {
    const taken = this.#statements;
    this.#statements = [];
    return taken;
  }

  close(): unknown {
    return this.#connection.destroy === undefined ? this.#connection.end() : this.#connection.destroy();
  }

  async #query(sql: string, parameters: Parameter[], describe: (result: Result) => string): Promise<Result> {
    const statement = { sql: withParameters(sql, (index) => literal(parameters[index])), sentMs: performance.now() };
    this.#statements.push(statement);
    const record = (text: string) =>
      Object.assign(statement, { response: { text: shortened(text), atMs: performance.now() } });
    try {
      const text = withParameters(sql, (index) => this.dialect.placeholder?.(index + 1) ?? '?');
      const result = resultOf(await this.#connection.query(text, parameters));
      record(describe(result));
      return result;
    } catch (thrown) {
      record(`error: ${messageOf(thrown)}`);
      throw thrown;
    }
  }
}
