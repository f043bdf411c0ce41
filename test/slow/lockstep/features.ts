/** Asks an installed PostgreSQL for what PGlite lacks, and prints each answer with the time that it took. */

import { createServer } from 'node:http';
import pg from 'pg';

const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function connect(more: pg.ClientConfig = {}): Promise<pg.Client> {
  const client = new pg.Client({ host: 'db', user: 'postgres', database: 'postgres', ...more });
  await client.connect();
  return client;
}
async function say(what: string, client: pg.Client, sql: string): Promise<void> {
  const from = performance.now();
  const answer = await client.query<Record<string, unknown>>(sql).then(
    ({ rows }) => rows.map((row) => Object.values(row).join(' ')).join(', '),
    (thrown: unknown) => (thrown as Error).message,
  );
  print(`${what}: ${answer} after ${Math.round((performance.now() - from) / 1000)} s`);
}

/** What `pg` has, and does not tell. */
interface Wire extends pg.Connection {
  cancel(process: number, secret: number): void;
  connect(port: number, host: string): void;
}
function cancel(client: pg.Client): void {
  const { processID, secretKey } = client as unknown as { readonly processID: number; readonly secretKey: number };
  const wire = new pg.Connection() as Wire;
  wire.on('connect', () => wire.cancel(processID, secretKey)).connect(5432, 'db');
}

const admin = await connect({ ssl: true });
await admin.query(`
  create extension pgcrypto;
  create table notes (owner text);
  insert into notes values ('anna'), ('ben');
  create table secrets ();
  create user anna;
  grant select on notes to anna;
  alter table notes enable row level security;
  create policy own on notes using (owner = current_user)`);
const anna = await connect({ user: 'anna' });
await say('own rows', anna, 'select * from notes');
await say('no grant', anna, 'select * from secrets');

anna.on('notification', ({ payload = '' }) => print(`heard: ${payload}`));
await anna.query('listen news');
await admin.query("notify news, 'hello'");

setTimeout(() => cancel(anna), 2000);
await say('cancelled', anna, 'select pg_sleep(60)');
await say('chance', admin, "select gen_random_uuid(), encode(gen_random_bytes(4), 'hex'), random(), now()::text");
createServer().listen(8080);
