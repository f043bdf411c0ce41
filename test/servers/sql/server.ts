/** SQLite behind a socket. It runs one transaction at a time, so it is strictly serializable unless `BUG` names a bug. */

import { createServer, type Socket } from 'node:net';
import { DatabaseSync } from 'node:sqlite';
import { onMessages, port, send } from '../switches/wire.ts';

type Statement = readonly [sql: string, ...parameters: (string | number)[]];

const { BUG } = process.env;
const indexLagMs = 200;

const database = new DatabaseSync(':memory:');
const waiting: { readonly client: Socket; readonly statement: Statement }[] = [];
/** The client whose transaction is open. */
let owner: Socket | null = null;
let indexedAtMs = 0;

function withBug(sql: string): string {
  if (BUG === 'commits-aborts' && sql === 'rollback') return 'commit';
  if (BUG === 'ignores-savepoints' && sql.startsWith('rollback to')) return 'select 1';
  if (BUG === 'ignores-updates' && sql.startsWith('update')) return sql.replace('?', 'substr(?, 1, 0)');
  return sql;
}

function execute([sql, ...parameters]: Statement): object {
  if (BUG === 'lagging-index' && sql === 'begin' && Date.now() > indexedAtMs + indexLagMs) {
    database.exec('update kv set sk = k where sk is null');
    indexedAtMs = Date.now();
  }
  const isInsert = sql.startsWith('insert into kv');
  // A new row enters the secondary index only later.
  const values = parameters.map((value, i) => (BUG === 'lagging-index' && isInsert && i === 1 ? null : value));
  // A trailing space gets a second row past the primary key.
  if (BUG === 'inserts-twice' && isInsert && !sql.includes('on conflict')) values[0] = `${parameters[0]} `;
  const statement = database.prepare(withBug(sql).replace('select k,', 'select trim(k) as k,'));
  return sql.startsWith('select') ? { rows: statement.all(...values) } : { rowCount: statement.run(...values).changes };
}

function serveWaiting(): void {
  for (;;) {
    const next = waiting.find(({ client }) => !client.destroyed && (owner ?? client) === client);
    if (next === undefined) return;
    waiting.splice(waiting.indexOf(next), 1);
    const { client, statement } = next;
    if (statement[0] === 'begin') owner = client;
    if (statement[0] === 'commit' || statement[0] === 'rollback') owner = null;
    try {
      send(client, { result: execute(statement) });
    } catch (thrown) {
      send(client, { refusal: (thrown as Error).message });
    }
  }
}

createServer((client) => {
  onMessages(client, (statement) => {
    waiting.push({ client, statement: statement as Statement });
    serveWaiting();
  });
  client.on('close', () => {
    if (owner !== client) return;
    database.exec('rollback');
    owner = null;
    serveWaiting();
  });
}).listen(port);
