/** How SQL servers differ in the statements of the SQL client. */

/**
 * The statements and errors of one kind of SQL server, for `sqlClient`. Statements are written with `?` for their
 * parameters. To adapt a dialect, spread it and replace some fields.
 */
export interface SqlDialect {
  /** How the driver writes the parameter with this number, from 1. Default: `?`. */
  placeholder?(number: number): string;
  /** The type of a column with long strings. Default: `text`. */
  readonly textType?: string;
  /** Follows the columns in `create table kv`. */
  readonly tableOptions?: string;
  /** The statements that prepare a new connection. `isolation` is a level in SQL, such as `repeatable read`. */
  session?(isolation: string): readonly string[];
  /** The statements that begin a transaction. */
  begin(isolation: string): readonly string[];
  /** The expression that joins two strings. */
  concat(left: string, right: string): string;
  /** The clause that makes an insert apply `assignment` if its key `k` exists. Absent: the server has no upserts. */
  upsert?(assignment: string): string;
  /** Whether an insert has failed because its key exists. */
  isDuplicateKey(error: unknown): boolean;
  /** Whether the statement or commit definitely had no effect, as after a deadlock. Before its commit, any error fails a transaction. */
  isDefiniteFailure(error: unknown): boolean;
}

/** Whether the driver's error has one of these codes in that field. */
export const hasCode = (error: unknown, field: string, ...codes: readonly unknown[]): boolean =>
  typeof error === 'object' && error !== null && codes.includes(Reflect.get(error, field));

/** PostgreSQL's dialect for `sqlClient`. For the package `pg`. */
export const postgresDialect: SqlDialect = {
  placeholder: (number) => `$${number}`,
  begin: (isolation) => [`begin isolation level ${isolation}`],
  concat: (left, right) => `${left} || ${right}`,
  upsert: (assignment) => `on conflict (k) do update set ${assignment}`,
  isDuplicateKey: (error) => hasCode(error, 'code', '23505'),
  // `serialization_failure`, `deadlock_detected`
  isDefiniteFailure: (error) => hasCode(error, 'code', '40001', '40P01'),
};

/** A dialect for `sqlClient`. For MySQL and MariaDB, with the package `mysql2/promise`. */
export const mysqlDialect: SqlDialect = {
  session: (isolation) => [`set session transaction isolation level ${isolation}`],
  begin: () => ['begin'],
  concat: (left, right) => `concat(${left}, ${right})`,
  upsert: (assignment) => `on duplicate key update ${assignment}`,
  isDuplicateKey: (error) => hasCode(error, 'errno', 1062),
  // A deadlock, a lock wait timeout, a row that has changed since the snapshot, or TiDB's write conflict.
  isDefiniteFailure: (error) => hasCode(error, 'errno', 1213, 1205, 1020, 9007),
};
