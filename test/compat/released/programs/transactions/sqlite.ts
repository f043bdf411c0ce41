/** `clew/system`: the SQL client with a dialect of one's own. Each client has its own database, so the run in data/archived/sql is invalid. */

import { createSqlTables, defineSystem, postgresDialect, sqlClient } from 'clew/system';
import type { ServerNode, SqlClient, SqlClientOptions, SqlConnection, SqlDialect } from 'clew/system';

const dialect: SqlDialect = {
  ...postgresDialect,
  placeholder: () => '?',
  textType: 'text',
  tableOptions: 'without rowid',
  session: () => ['pragma busy_timeout = 100'],
  begin: () => ['begin immediate'],
  isDuplicateKey: (error) => String(error).includes('UNIQUE'),
  isDefiniteFailure: (error) => String(error).includes('locked'),
};

export async function clientWithTables(connection: SqlConnection, options?: SqlClientOptions): Promise<SqlClient> {
  // The database would not outlive its connection.
  await createSqlTables({ query: connection.query, end: () => undefined }, dialect);
  return sqlClient(connection, dialect, options);
}

function connect({ host }: ServerNode): SqlConnection {
  const url = `http://${host}:8080/${crypto.randomUUID()}`;
  return {
    async query(sql, parameters) {
      const response = await fetch(url, { method: 'POST', body: JSON.stringify([sql, parameters]) });
      const result = (await response.json()) as { error?: string };
      if (result.error !== undefined) throw new Error(result.error);
      return result;
    },
    end: () => undefined,
  };
}

export const system = defineSystem({
  name: 'sqlite',
  workloads: ['txn-list-append'],
  consistency: 'serializable',
  sizes: [1],
  port: 8080,
  run: () => ({ command: ['node', `${import.meta.dirname}/sqlite.mjs`] }),
  client: (node) => clientWithTables(connect(node)),
});
