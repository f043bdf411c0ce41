// Polls in PostgreSQL. A vote checks and then inserts, and no response says whether it has counted.
import { createServer } from 'node:http';
import pg from 'pg';

const [mode] = process.argv.slice(2);
const pool = new pg.Pool({ host: 'db', user: 'postgres' }).on('error', () => undefined);
const instance = crypto.getRandomValues(new Uint32Array(1))[0];
let votes = 0;

async function vote(poll) {
  const isCareless = mode === 'careless' || (mode === 'late' && ++votes > 8);
  const client = await pool.connect();
  await client.query('begin');
  const found = await client.query(`select from polls where id = $1 ${isCareless ? '' : 'for update'}`, [poll]);
  const { rowCount } = await client.query('select from votes where poll = $1', [poll]);
  if (rowCount === 0) await client.query('insert into votes (poll) values ($1)', [poll]);
  await client.query('commit');
  client.release();
  return found.rowCount === 1 ? { thanks: mode === 'named' ? instance : true } : null;
}

const routes = {
  vote,
  // The first call to insert wins, whichever number it has drawn.
  async award() {
    const [{ number }] = (await pool.query(`select nextval('tickets') + 500 as number`)).rows;
    await pool.query(`insert into prizes values ('first', $1) on conflict do nothing`, [number]);
    return true;
  },
  like: async () => (await pool.query('update likes set count = count + 1')).rowCount,
  likes: async () => (await pool.query('select count from likes')).rows[0],
  // Writes back what it has read, which undoes a like in between.
  save: async () => (await pool.query('update likes set count = $1', [(await routes.likes()).count])).rowCount,
  draw: async () => (await pool.query(`select nextval('blocks') as id, nextval('tens') as number`)).rows[0],
  open: async () => (await pool.query('insert into polls values ($1) returning id', [crypto.randomUUID()])).rows[0],
  count: async (poll) => (await pool.query('select from votes where poll = $1', [poll])).rowCount,
};

createServer(async (request, response) => {
  const [, route, poll] = request.url.split('/');
  const result = await routes[route](poll);
  response.writeHead(result === null ? 404 : 200).end(JSON.stringify(result));
}).listen(8080);
