/** Saves the rows and counters of all databases, and restores them while the service stays connected. */

import type { Tables } from '../../../definitions/server.ts';
import { identifier, open, type Connection } from './connection.ts';

const isOwn = (schema: string): string =>
  `${schema} not in ('mysql', 'sys', 'information_schema', 'performance_schema')`;
const tablesQuery = `
  select table_schema, table_name, auto_increment from information_schema.tables
  where table_type = 'BASE TABLE' and ${isOwn('table_schema')} order by 1, 2`;

/** By the table's quoted name: its next AUTO_INCREMENT value, if it has one. */
async function tablesOf(connection: Connection): Promise<ReadonlyMap<string, string | null>> {
  const rows = await connection.query(tablesQuery);
  return new Map(
    rows.map(([schema, name, next]) => [`${identifier(schema ?? '')}.${identifier(name ?? '')}`, next ?? null]),
  );
}

/** The statement that inserts the table's present rows; none if it is empty. */
async function insertsOf(connection: Connection, table: string): Promise<readonly string[]> {
  const columns = (await connection.query(`show columns from ${table}`))
    .filter((column) => !/\b(?:VIRTUAL|STORED) GENERATED/.test(column[5] ?? ''))
    .map(([name, type]) => ({
      name: identifier(name ?? ''),
      isBinary: /^(?:bit|\w*binary|\w*blob)\b/.test(type ?? ''),
    }));
  const literals = columns.map(({ name, isBinary }) =>
    isBinary ? `concat('x''', hex(binary ${name}), '''')` : `quote(${name})`,
  );
  const rows = await connection.query(`select ${literals.join()} from ${table}`);
  const values = rows.map((row) => `(${row.map((literal) => literal ?? 'null').join()})`);
  return rows.length === 0
    ? []
    : [`insert into ${table} (${columns.map(({ name }) => name).join()}) values ${values.join()}`];
}

/** A service that has left a transaction open has to be restarted. */
const preamble = `set foreign_key_checks = 0, lock_wait_timeout = 2, innodb_lock_wait_timeout = 2,
  sql_mode = 'NO_AUTO_VALUE_ON_ZERO'`;

async function withConnection<Value>(host: string, port: number, work: (connection: Connection) => Promise<Value>) {
  const connection = await open(host, port);
  try {
    return await work(connection);
  } finally {
    connection.close();
  }
}

export function snapshot(host: string, port: number): Promise<() => Promise<void>> {
  return withConnection(host, port, async (first) => {
    const saved = await tablesOf(first);
    const inserts: string[] = [];
    for (const table of saved.keys()) inserts.push(...(await insertsOf(first, table)));
    return () =>
      withConnection(host, port, async (connection) => {
        const tables = [...(await tablesOf(connection))];
        const deletes = tables.map(([table]) => `delete from ${table}`);
        const counters = tables
          .filter(([table, next]) => next !== null && next !== saved.get(table))
          .map(([table]) => `alter table ${table} auto_increment = ${saved.get(table) ?? 1}`);
        await connection.query([preamble, 'begin', ...deletes, ...inserts, 'commit', ...counters].join(';\n'));
      });
  });
}

/** Without counters and the numbers that refer to them: overlapping calls may draw those in any order. */
const columnsQuery = `
  select table_schema, table_name, column_name from information_schema.columns
  where ${isOwn('table_schema')} and extra not like '%auto_increment%' and not (
    data_type like '%int' and (table_schema, table_name, column_name) in (
      select table_schema, table_name, column_name from information_schema.key_column_usage
      where referenced_table_name is not null))
  order by ordinal_position`;

export function tables(host: string, port: number): Promise<Tables> {
  return withConnection(host, port, async (connection) => {
    const columns = Map.groupBy(
      await connection.query(columnsQuery),
      ([schema, table]) => `${identifier(schema ?? '')}.${identifier(table ?? '')}`,
    );
    const all: Record<string, Tables[string]> = {};
    for (const table of (await tablesOf(connection)).keys()) {
      const names = (columns.get(table) ?? []).map(([, , name]) => name ?? '');
      const rows = await connection.query(`select ${[...names.map(identifier), '1'].join()} from ${table}`);
      all[table.replaceAll('`', '')] = rows.map((row) =>
        Object.fromEntries(names.map((name, i) => [name, row[i] ?? null])),
      );
    }
    return all;
  });
}

export function advanceCounters(host: string, port: number, count: number): Promise<void> {
  return withConnection(host, port, async (connection) => {
    const statements = [...(await tablesOf(connection))].flatMap(([table, next]) =>
      next === null ? [] : `alter table ${table} auto_increment = ${BigInt(next) + BigInt(count)}`,
    );
    await connection.query([preamble, ...statements].join(';\n'));
  });
}
