/** What one MariaDB server and a Galera cluster share: the command line, the tables and the client. */

import type { Connection } from 'mysql2/promise';
import { requirePeers } from '../../src/core/peer-packages.ts';
import type { Program, ServerClient, ServerNode } from '../../src/definitions/server.ts';
import { choiceOf, omittedSql } from './settings.ts';
import { createSqlTables, sqlClient } from './sql-client.ts';
import { mysqlDialect } from './sql-dialects.ts';

type Settings = ServerNode['settings'];

const isolationOf = (settings: Settings): string => (settings['isolation'] as string | undefined) ?? 'repeatable read';
const hasSnapshots = (settings: Settings): boolean =>
  [true, 'ON', 'on'].includes(choiceOf(settings, 'snapshot', ['OFF', 'ON', 'off', 'on', false, true]));

export function promiseOf(settings: Settings): string {
  const isolation = isolationOf(settings);
  // Reads use a snapshot. Unless the setting makes them conflict, writes use the latest rows, and updates get lost.
  if (isolation === 'repeatable read') return hasSnapshots(settings) ? 'snapshot-isolation' : 'read-committed';
  return isolation.replace(' ', '-');
}

async function connect({ host }: ServerNode, database = ''): Promise<Connection> {
  requirePeers('the system mariadb');
  const { createConnection } = await import('mysql2/promise');
  const connection = await createConnection({ host, user: 'root', database, connectTimeout: 1000 });
  connection.on('error', () => undefined);
  return connection;
}

/** Executes the statements on a new connection, and returns the rows of the last one. */
export async function execute(node: ServerNode, statements: readonly string[]) {
  const connection = await connect(node);
  try {
    let rows: unknown = [];
    for (const statement of statements) [rows] = await connection.query(statement);
    return rows as readonly Readonly<Record<string, string>>[];
  } finally {
    connection.destroy();
  }
}

/** The default of 96 MB takes seconds to create. */
const smallLog = '--innodb-log-file-size=8M';

/** A server that starts deletes the temporary tables in its `tmpdir`, so nodes must not share /tmp. */
const folders = (directory: string): readonly string[] => [`--datadir=${directory}/data`, `--tmpdir=${directory}`];

export const prepare = ({ directory }: ServerNode): readonly Program[] => [
  {
    unprivileged: true,
    command: ['mariadb-install-db', '--no-defaults', ...folders(directory), '--skip-test-db', smallLog],
  },
];

/** The server's command line. Settings override the options in `more`. */
export function serverCommand({ directory, settings }: ServerNode, more: readonly string[] = []): readonly string[] {
  const { isolation: _isolation, snapshot: _snapshot, sql: _sql, ...options } = settings;
  return [
    ...['mariadbd', '--no-defaults', ...folders(directory), '--socket=socket', smallLog],
    ...['--skip-grant-tables', '--skip-name-resolve', ...more],
    // Servers that lack this option refuse to start only if it is asked for.
    hasSnapshots(settings) ? '--innodb-snapshot-isolation=ON' : '--loose-innodb-snapshot-isolation=OFF',
    ...Object.entries(options).map(
      ([name, value]) => `--${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
    ),
  ];
}

export async function setup([node]: readonly ServerNode[]): Promise<void> {
  await execute(node as ServerNode, ['create database clew']);
  await createSqlTables(await connect(node as ServerNode, 'clew'), mysqlDialect);
}

export async function client(node: ServerNode): Promise<ServerClient> {
  const options = { isolation: isolationOf(node.settings), without: omittedSql(node.settings) };
  return sqlClient(await connect(node, 'clew'), mysqlDialect, options);
}
