// express-session 1.19.0. Mended in: none.
// The store can't save a session that a request has changed.
import { once } from 'node:events';
import express from 'express';
import session from 'express-session';
import { host, verdict } from '../servers.mjs';

const store = new session.MemoryStore();
store.set = (id, data, done) => setTimeout(done, 10, new Error('the store is away'));

const app = express().use(session({ store, secret: 'not a secret', resave: false, saveUninitialized: false }));
app.post('/', (request, response) => {
  request.session.name = 'ada';
  response.end();
});
app.get('/', (request, response) => response.json(request.session.name ?? null));
app.use((error, request, response, _next) => response.headersSent || response.sendStatus(500));
const server = app.listen(0, host);
await once(server, 'listening');

const url = `http://${host}:${server.address().port}/`;
const { status, headers } = await fetch(url, { method: 'POST' });
const cookie = headers.get('set-cookie')?.split(';')[0];
const name = await (await fetch(url, { headers: { cookie } })).json();
verdict(status === 200 && name === null, `signing in returns ${status}, and the user of that cookie is ${name}`);
process.exit();
