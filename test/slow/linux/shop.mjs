// A counter in MySQL that reads and then writes, and a list of rows.
import { createServer } from 'node:http';
import { createPool } from 'mysql2/promise';

const pool = createPool({ host: 'db', user: 'shop', password: 'secret', database: 'shop' });

async function handle({ url }) {
  if (url === '/items') {
    await pool.query(`insert into items (name) values ('next')`);
    return (await pool.query('select id, name, size, hex(code) as code from items order by id'))[0];
  }
  const [[{ count }]] = await pool.execute('select count from counters where name = ?', ['sold']);
  await pool.execute('update counters set count = ? where name = ?', [count + 1, 'sold']);
  return count + 1;
}

createServer((request, response) => {
  handle(request).then(
    (result) => response.end(JSON.stringify(result)),
    (error) => response.writeHead(500).end(error.message),
  );
}).listen(8080);
