// Wallets in files, with sessions in cookies. A withdrawal checks the balance and then writes it; `fixed` takes a lock.
import { randomUUID } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const mode = process.argv[2];
const sessions = new Set();
let queue = Promise.resolve();
const locked = (work) => (mode === 'careless' ? work() : (queue = queue.then(work, work)));
const load = async (id) => JSON.parse(await readFile(`wallet-${id}`, 'utf8'));
const save = async (wallet) => (await writeFile(`wallet-${wallet.id}`, JSON.stringify(wallet)), [200, wallet]);

async function answer({ method, url, headers }, body) {
  const [, resource, id, action] = url.split('/');
  if (resource === 'login') {
    console.log(`\x1b[32mlogin\x1b[39m with ${body.password}`);
    if (body.password !== 'open-sesame-42') return [401, 'wrong password'];
    const session = randomUUID();
    sessions.add(`sid=${session}`);
    return [303, null, { 'set-cookie': `sid=${session}; Path=/`, location: '/me' }];
  }
  if (!sessions.has(headers.cookie)) return [401, 'log in first'];
  if (resource === 'me') return [200, 'anna'];
  if (method === 'POST' && id === undefined)
    return save({ id: Math.random().toString(36).slice(2, 9), balance: 5, createdAt: new Date() });
  if (id === undefined) {
    const lucky = Array.from({ length: Math.floor(Math.random() * 1000) }, () => 0);
    return [200, mode === 'erratic' ? lucky : (await readdir('.')).length];
  }
  return locked(async () => {
    const wallet = await load(id);
    if (action === undefined) return [200, wallet];
    // A refusal with the wrong status, as many services have.
    return body.amount > wallet.balance
      ? [500, 'not enough']
      : save({ ...wallet, balance: wallet.balance - body.amount });
  });
}

createServer(async (request, response) => {
  const body = JSON.parse((await text(request)) || '{}');
  const [status, value, headers] = await answer(request, body).catch(() => [404, 'no such wallet']);
  response.writeHead(status, headers).end(JSON.stringify(value));
}).listen(Number(process.env.PORT ?? 8080));
