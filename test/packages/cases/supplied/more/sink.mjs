// A server in the same process in the place of somebody's API: it keeps what it gets.
import { once } from 'node:events';
import http from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

export async function sink(port, answer = {}) {
  const requests = [];
  const server = http.createServer(async (request, response) => {
    requests.push({ method: request.method, url: request.url, body: (await buffer(request)).toString('latin1') });
    response.setHeader('content-type', 'application/json').end(JSON.stringify(answer));
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return async (isWanted) => {
    for (let i = 0; i < 100 && !requests.some(isWanted); i++) await sleep(100);
    return requests.find(isWanted);
  };
}
