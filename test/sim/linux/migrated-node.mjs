// Applies migration.sql, or prints what that has stored and then serves.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ host: '127.0.0.1', user: 'postgres' });
if (process.argv[2] === 'migrate') await pool.query(readFileSync('migration.sql', 'utf8'));
else {
  const { rows } = await pool.query('select number from numbers');
  console.log(`number ${rows[0].number}`);
  createServer((_request, response) => response.end()).listen(8080);
}
await pool.end();
