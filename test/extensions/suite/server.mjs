// Lists by key, in a file. With the bug "lags" an element shows late; "forgets" keeps no file; "read-only" and "unreadable" begin at a restart.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const { BUG, FILE } = process.env;
const hasRestarted = existsSync(FILE);
appendFileSync(FILE, '');
const rows = readFileSync(FILE, 'utf8').split('\n').filter(Boolean).map(JSON.parse);
const listOf = (key) => rows.filter(([own]) => own === key).map(([, value]) => value);

function respond(row) {
  const isRead = row.length === 1;
  if (hasRestarted && BUG === (isRead ? 'unreadable' : 'read-only')) return 'refused';
  if (isRead) return listOf(row[0]);
  if (BUG !== 'forgets') appendFileSync(FILE, `${JSON.stringify(row)}\n`);
  if (BUG === 'lags') setTimeout(() => rows.push(row), 200);
  else rows.push(row);
  return listOf(row[0]).length;
}

createServer(({ url }, response) =>
  response.end(JSON.stringify(respond(JSON.parse(decodeURIComponent(url.slice(1)))))),
).listen(80);
