// Crashes at each write. In the first night of data/archived/renamed.json, the function had another name.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

function store() {
  throw new RangeError('no free page');
}

createServer(async (request, response) => {
  if ('value' in (await json(request))) store();
  response.end('null');
}).listen(8080);
