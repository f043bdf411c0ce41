/** What PostgreSQL needs with or without Patroni: its levels, connections as the superuser, and the client. */

import type { Client } from 'pg';
import { UsageError } from '../../src/core/errors.ts';
import { requirePeers } from '../../src/core/peer-packages.ts';
import type { Json } from '../../src/definitions/protocol.ts';
import type { ServerNode } from '../../src/definitions/server.ts';
import { omittedSql } from './settings.ts';
import { sqlClient, type SqlClient } from './sql-client.ts';
import { postgresDialect, type SqlDialect } from './sql-dialects.ts';

const promises: Readonly<Record<string, string>> = {
  'read committed': 'read-committed',
  // The manual says that this level is really snapshot isolation, unlike the standard's (section 13.2.2).
  'repeatable read': 'snapshot-isolation',
  serializable: 'serializable',
};

/** The level becomes a part of statements that the superuser runs, and the setting may come from a run that was sent. */
export function isolationOf({ isolation = 'read committed' }: ServerNode['settings']): string {
  if (typeof isolation === 'string' && /^[a-z ]+$/i.test(isolation)) return isolation;
  throw new UsageError(`isolation=${JSON.stringify(isolation)}: expected ${Object.keys(promises).join(', ')}`);
}

export const promiseOf = (settings: ServerNode['settings']): string =>
  promises[isolationOf(settings)] ?? isolationOf(settings);

/** With room for new versions in the same page, updates leave the indexes alone, where transactions on other keys would conflict. */
export const dialect: SqlDialect = { ...postgresDialect, tableOptions: 'with (fillfactor = 50)' };

export async function connect({ host }: Pick<ServerNode, 'host'>): Promise<Client> {
  requirePeers('the system postgres');
  const { default: pg } = await import('pg');
  const client = new pg.Client({ host, user: 'postgres', connectionTimeoutMillis: 500 });
  client.on('error', () => undefined);
  await client.connect();
  return client;
}

/** Executes a statement on a new connection, and returns its first row. */
export async function queryRow<Row>(node: ServerNode, sql: string): Promise<Row | undefined> {
  const client = await connect(node);
  return client
    .query(sql)
    .then(({ rows }) => rows[0] as Row | undefined, undefined)
    .finally(() => client.end());
}

export async function openClient(node: ServerNode, ownDialect = dialect): Promise<SqlClient> {
  const options = { isolation: isolationOf(node.settings), without: omittedSql(node.settings) };
  return sqlClient(await connect(node), ownDialect, options);
}

export async function replicaDigest(node: ServerNode): Promise<Json> {
  const digestOf = (table: string) => `(select md5(string_agg(t::text, '' order by k)) from ${table} t) as ${table}`;
  return (await queryRow<Json>(node, `select ${digestOf('kv')}, ${digestOf('items')}`)) ?? null;
}
