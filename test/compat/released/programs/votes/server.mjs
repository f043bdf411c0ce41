/** Counts votes in `store.mjs`. Two at once count as one, and no response shows the total. */

import { createServer } from 'node:http';

createServer(async ({ url }, response) => {
  if (url === '/votes') {
    const total = await (await fetch('http://db:9090')).json();
    await (await fetch(`http://db:9090/${total + 1}`, { method: 'PUT' })).text();
  }
  response.writeHead(200, { 'content-type': 'application/json' }).end('{"closed":false}');
}).listen(8080);
