/** Creates the database and the schema that `mysql({ database, sql })` names. */

import { scriptsOf } from '../sql-scripts.ts';
import { identifier, open } from './connection.ts';

/** Removes `DELIMITER`, a command of the `mysql` client that dumps use. The server itself finds where a procedure ends. */
export function withoutDelimiters(script: string): string {
  let delimiter = ';';
  const lines = script.split('\n').map((line) => {
    const [, next] = /^\s*delimiter\s+(\S+)\s*$/i.exec(line) ?? [];
    if (next !== undefined) delimiter = next;
    if (next !== undefined) return '';
    return line.trimEnd().endsWith(delimiter) ? `${line.trimEnd().slice(0, -delimiter.length)};` : line;
  });
  return lines.join('\n');
}

export async function setUp(
  host: string,
  port: number,
  { sql, database }: { readonly sql: string | undefined; readonly database: string },
  directory: string,
): Promise<void> {
  const connection = await open(host, port);
  try {
    await connection.query(`create database if not exists ${identifier(database)}; use ${identifier(database)}`);
    for (const [name, script] of sql === undefined ? [] : scriptsOf(sql, directory)) {
      if (script.trim() === '') continue;
      await connection.query(withoutDelimiters(script)).catch((thrown: unknown) => {
        throw new Error(`${name}: ${(thrown as Error).message}`);
      });
    }
  } finally {
    connection.close();
  }
}
