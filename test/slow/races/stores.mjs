// Adds a row to each of three stores, and returns what they hold then.
import { createServer } from 'node:http';
import bcrypt from 'bcryptjs';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import pg from 'pg';

const pool = new pg.Pool({ host: 'db', user: 'shop', database: 'shop' });
const redis = new Redis({ host: 'redis' });
const notes = new MongoClient('mongodb://mongo').db('shop').collection('notes');
await redis.zadd('ranks', 2, 'first');
await notes.insertOne({ text: 'first' });

createServer(async (request, response) => {
  if (request.url === '/lock') {
    await (await pool.connect()).query('begin; lock table items');
    return void response.end();
  }
  const hash = await bcrypt.hash('secret', 4);
  await pool.query(`insert into items (name) values ('next')`);
  await redis.zadd('ranks', await redis.incr('count'), 'next');
  await notes.insertOne({ text: 'next' });
  const held = {
    rows: (await pool.query('select * from items')).rows,
    ranks: await redis.zrange('ranks', 0, -1, 'WITHSCORES'),
    notes: await notes.countDocuments(),
    matches: [await bcrypt.compare('secret', hash), await bcrypt.compare('other', hash)],
  };
  response.end(JSON.stringify({ held }));
}).listen(8080);
