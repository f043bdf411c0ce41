import { webcrypto } from 'node:crypto';
import { appendFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import bcrypt from 'bcryptjs';

const tokens = new Set();
createServer(async (request, response) => {
  await webcrypto.subtle.digest('SHA-256', new Uint8Array(1));
  await appendFile('logins', '.');
  const token = bcrypt.hashSync('anna', 4);
  if (tokens.has(token)) throw new Error('duplicate token');
  tokens.add(token);
  response.end(JSON.stringify({ path: request.url, session: token.slice(7) }));
}).listen(8080);
