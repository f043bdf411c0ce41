/** MySQL for a system's `needs`: the installed MariaDB, which the simulator runs as a Linux program. */

import type { NeededServer } from '../../definitions/server.ts';
import type { ServerDescription } from './description.ts';
import { mysqlDecoder } from './mysql/decoder.ts';
import { findNative } from './native.ts';

const port = 3306;
const program = 'mariadbd';

/** The default sizes take seconds to create. A server that starts empties its `tmpdir`, so that can't be /tmp. */
const optionsIn = (directory: string): readonly string[] => [
  ...['--no-defaults', `--datadir=${directory}/data`, `--tmpdir=${directory}`],
  ...['--innodb-log-file-size=8M', '--innodb-buffer-pool-size=32M'],
];

/**
 * For a system's `needs`: `{ db: mysql({ sql: './schema.sql' }) }`. It needs an installed MariaDB, listens on port 3306,
 * and accepts any user and password. `options` are server options, such as `{ 'transaction-isolation': 'SERIALIZABLE' }`.
 * Two names are no server options: `database` is created, by default `test`, and `sql` is run in it before the nodes
 * start. It is SQL, or the path of a file or of a folder of migrations, relative to the definition.
 */
export function mysql(options: Readonly<Record<string, string>> = {}): NeededServer {
  const { sql, database = 'test', ...own } = options;
  const serverOptions = [
    ...['--socket=socket', '--bind-address=0.0.0.0', '--skip-grant-tables', '--skip-name-resolve'],
    '--character-set-server=utf8mb4',
    ...Object.entries(own).map(([name, value]) => `--${name}=${value}`),
  ];
  return {
    port,
    // The server listens before it has recovered its data.
    ready: async ({ host }) => (await (await import('./mysql/connection.ts')).open(host, port)).close(),
    initialize: async ({ host }, directory) =>
      (await import('./mysql/setup.ts')).setUp(host, port, { sql, database }, directory),
    snapshot: async ({ host }) => (await import('./mysql/snapshot.ts')).snapshot(host, port),
    tables: async ({ host }) => (await import('./mysql/snapshot.ts')).tables(host, port),
    advanceCounters: async ({ host }, count) =>
      (await import('./mysql/snapshot.ts')).advanceCounters(host, port, count),
    prepare: ({ directory }) => [
      { unprivileged: true, command: ['mariadb-install-db', ...optionsIn(directory), '--skip-test-db'] },
    ],
    run: ({ directory }) => ({ unprivileged: true, command: [program, ...optionsIn(directory), ...serverOptions] }),
  };
}

export const mysqlServer: ServerDescription = {
  decoder: mysqlDecoder,
  doctor: () => ({
    name: 'mysql',
    ...findNative(program),
    neededFor: 'mysql() in the simulator; it has no stand-in',
    get: 'Linux on x86-64, and Debian, Ubuntu: apt install mariadb-server',
  }),
};
