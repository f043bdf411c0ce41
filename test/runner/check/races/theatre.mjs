// Each update checks or reads, waits, and writes. With `fixed`, requests take turns.
import { access } from 'node:fs/promises';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';

const state = { likes: 0, tickets: 12, holder: null, isRedeemed: false };

async function update(url, { query, person }) {
  if (url === '/seat') {
    if ((state.holder ?? person) !== person) return 409;
    await access('.');
    state.holder = person;
  } else if (url === '/tickets') {
    if (state.tickets <= 0) return 400;
    await access('.');
    state.tickets--;
  } else if (url === '/voucher') {
    if (state.isRedeemed) return 410;
    await setTimeout(2);
    state.isRedeemed = true;
  } else if (query?.startsWith('mutation')) {
    const { likes } = state;
    await setTimeout(2);
    state.likes = likes + 1;
  }
  return 200;
}

let last = Promise.resolve();
createServer(async (request, response) => {
  const body = JSON.parse((await text(request)) || '{}');
  const serve = async () => {
    const isRead = request.method === 'GET' || body.query?.startsWith('query');
    response.writeHead(await update(request.url, body)).end(JSON.stringify(isRead ? state : {}));
  };
  last = process.argv[2] === 'fixed' ? last.then(serve) : serve();
}).listen(8080);
