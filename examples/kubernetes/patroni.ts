/**
 * The PostgreSQL of patroni.yaml, for `--cluster kubernetes`. Clients reach the primary through its Service. With
 * `--set replication=async`, a failover loses acknowledged writes. Needs the package `pg`.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { faultScript } from 'clew/fault';
import { defineSystem, httpRequest, type Json, type ServerNode } from 'clew/system';
import pg from 'pg';

const service = 'patroni.clew-test.svc';

/** Resolves to a function that runs a statement, and returns the first column of its first row. */
async function connectToPrimary() {
  const client = new pg.Client({ host: service, user: 'postgres', connectionTimeoutMillis: 2000 });
  await client.on('error', () => undefined).connect();
  const query = async (text: string, ...values: Json[]): Promise<Json> =>
    (await client.query<Json[]>({ text, values, rowMode: 'array' })).rows[0]?.[0] ?? null;
  return { query, close: () => client.end() };
}

const askPatroni = ({ host }: ServerNode, path: string) => httpRequest(`http://${host}:8008/${path}`);

async function setReplication(node: ServerNode): Promise<void> {
  const isSynchronous = node.settings['replication'] !== 'async';
  const json = { synchronous_mode: isSynchronous, synchronous_mode_strict: isSynchronous };
  await httpRequest(`http://${node.host}:8008/config`, { method: 'PATCH', json });
  const hasSynchronousStandby = async () => (await askPatroni(node, 'cluster')).text.includes('sync_standby');
  while ((await hasSynchronousStandby()) !== isSynchronous) await sleep(200);
}

/** The primary can neither renew its lease nor reach its standbys, but clients still reach it. */
const isolatedPrimary = faultScript({
  name: 'isolated-primary',
  steps: [
    { waitS: 3 },
    { start: 'api-server:leader' },
    { start: 'partition', at: 'same' },
    { waitS: 40 },
    { stop: 'all' },
    { waitS: 10 },
  ],
});

export const system = defineSystem({
  name: 'patroni-pods',
  workloads: ['append'],
  survives: ['partition', 'kill', isolatedPrimary],
  settingNames: ['replication'],
  // A failover begins when the primary's lease of 20 s has expired.
  recoversWithinS: 90,
  ready: (node) => askPatroni(node, 'health'),
  async reset(nodes) {
    await setReplication(nodes[0] as ServerNode);
    const { query, close } = await connectToPrimary();
    await query('create table if not exists lists (key text primary key, elements jsonb)');
    await query('delete from lists').finally(close);
  },
  async client() {
    const { query, close } = await connectToPrimary();
    const address = (await query('select host(inet_server_addr())')) as string;
    return {
      // The Service has chosen the node.
      host: () => address,
      // Only a transaction that has written to the log waits for the standby. Otherwise a deposed primary could serve
      // stale reads in either mode.
      read: (key) =>
        query("select (select elements from lists where key = $1), pg_logical_emit_message(true, 'clew', '')", key),
      append: (key, element) =>
        query(
          'insert into lists values ($1, $2) on conflict (key) do update set elements = lists.elements || excluded.elements',
          key,
          JSON.stringify([element]),
        ),
      close,
    };
  },
  async status(node) {
    const { role, timeline } = (await httpRequest(`http://${node.host}:8008/patroni`)).json<{
      role: string;
      timeline?: number;
    }>();
    return {
      role: role === 'master' || role === 'primary' ? 'leader' : 'follower',
      ...(timeline && { term: timeline }),
    };
  },
});
