/** Creates the user, the database and the schema that `postgres({ user, database, sql })` names. */

import { scriptsOf } from '../sql-scripts.ts';
import { identifier, open, type Address } from './connection.ts';

export interface Statement {
  readonly sql: string;
  readonly line: number;
  /** The rows that follow a `copy … from stdin`. */
  readonly input?: string;
}

/** Comments, quoted text, commands of psql, words, and any other character. */
const tokens =
  /--.*|\/\*[^]*?\*\/|[eE]'(?:[^'\\]|\\[^]|'')*'|'[^']*'|"[^"]*"|(\$(?:[a-zA-Z_]\w*)?\$)[^]*?\1|\\.*|\w[\w$]*|[^]/g;

/** Splits a script as psql does. Some statements, such as `create database`, can't be sent together with others. */
export function statementsOf(script: string): readonly Statement[] {
  const statements: Statement[] = [];
  const pattern = new RegExp(tokens);
  let [sql, line, counted, depth] = ['', 1, 0, 0];
  const finish = (input?: string): void => {
    if (sql !== '') statements.push({ sql: sql.trimEnd(), line, ...(input === undefined ? {} : { input }) });
    sql = '';
  };
  for (let match; (match = pattern.exec(script)) !== null;) {
    const [token] = match;
    if (sql === '' && /^(?:\s|--|\/\*)/.test(token)) continue;
    if (sql === '') [line, counted] = [line + script.slice(counted, match.index).split('\n').length - 1, match.index];
    // Semicolons also occur in the actions of a rule, and in the body of `begin atomic … end`.
    if (token === '(' || (/^atomic$/i.test(token) && /\bbegin\s+$/i.test(sql)) || /^case$/i.test(token)) depth++;
    if (token === ')' || /^end$/i.test(token)) depth = Math.max(0, depth - 1);
    if (token !== ';' || depth > 0) sql += token;
    if (token.startsWith('\\')) finish();
    if (token !== ';' || depth > 0) continue;
    const rows = /^copy\b[^]*\bfrom\s+stdin\b/i.test(sql)
      ? /\n([^]*?)^\\\.\r?$/m.exec(script.slice(match.index))
      : null;
    if (rows !== null) pattern.lastIndex = match.index + rows.index + rows[0].length;
    finish(rows?.[1]);
  }
  finish();
  return statements;
}

export async function setUp(
  address: Address,
  { sql, user = 'postgres', database = 'postgres' }: Readonly<Record<'sql' | 'user' | 'database', string | undefined>>,
  directory: string,
): Promise<void> {
  let connection = await open(address);
  const connect = async (name: string): Promise<void> => {
    connection.close();
    connection = await open(address, name, user);
  };
  const execute = async (statement: Statement): Promise<unknown> => {
    const [, command, argument = ''] = /^\\(\w+)\s*"?([^\s";]*)/.exec(statement.sql) ?? [];
    if (command === undefined) return connection.query(statement.sql, statement.input);
    if (command === 'c' || command === 'connect') return connect(argument);
    if (['restrict', 'unrestrict', 'echo'].includes(command) || argument === 'ON_ERROR_STOP') return null;
    throw new Error(`\\${command} is a command of psql, which Clew does not support`);
  };
  try {
    if (user !== 'postgres') await connection.query(`create role ${identifier(user)} superuser login`);
    if (database !== 'postgres')
      await connection.query(`create database ${identifier(database)} owner ${identifier(user)}`);
    if (sql !== undefined) await connect(database);
    for (const [name, script] of sql === undefined ? [] : scriptsOf(sql, directory)) {
      for (const statement of statementsOf(script)) {
        await execute(statement).catch((thrown: unknown) => {
          throw new Error(`${name}:${statement.line}: ${(thrown as Error).message}`);
        });
      }
    }
  } finally {
    connection.close();
  }
}
