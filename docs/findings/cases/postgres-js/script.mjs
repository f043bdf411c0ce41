// postgres 3.4.12. Mended in: postgres 4.0.0.
// One connection to PostgreSQL is reset during a statement of a transaction.
import { setTimeout as sleep } from 'node:timers/promises';
import postgres from 'postgres';
import { startPostgres } from '../postgres.mjs';
import { proxy, verdict } from '../servers.mjs';

const db = await proxy(await startPostgres(), (text, socket) => {
  if (!text.includes('interrupted')) return true;
  socket.resetAndDestroy();
  return false;
});
// With one connection in the pool, the next query uses the one that was reset.
const sql = postgres({ ...db, user: 'postgres', max: 1 });
const error = await sql.begin((transaction) => transaction`select 'interrupted'`).catch(({ code }) => code);

const results = [];
for (const number of [1, 2]) {
  const query = sql`select ${number}::int as value`.then(([{ value }]) => value);
  results.push(await Promise.race([query, sleep(5000, 'nothing')]));
}
verdict(results.includes('nothing'), `after ${error}, two queries return ${results.join(' and ')} within 5 s each`);
process.exit();
