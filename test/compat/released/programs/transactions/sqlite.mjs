// SQL over HTTP, with a database for each path. In the simulator, it needs the package node-sqlite3-wasm.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { openDatabase } from './database.ts';

const databases = {};
createServer(async (request, response) => {
  const database = (databases[request.url] ??= openDatabase());
  const result = await database.query(...(await json(request))).catch(({ message }) => ({ error: message }));
  response.end(JSON.stringify(result));
}).listen(8080);
