/** Connections to PostgreSQL as the superuser, with or without Patroni. */

import type { Client } from 'pg';
import { requirePeers } from '../../src/core/peer-packages.ts';
import type { ServerNode } from '../server.ts';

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
