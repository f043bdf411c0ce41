/** A database of one number: GET reads it, and PUT /7 writes it. */

import { createServer } from 'node:http';

let total = 0;
createServer(({ method, url }, response) => {
  if (method === 'PUT') total = Number(url.slice(1));
  response.end(String(total));
}).listen(9090);
