// Sessions in Redis, as in the README of connect-redis.
import { RedisStore } from 'connect-redis';
import express from 'express';
import session from 'express-session';
import { createClient } from 'redis';

const client = createClient({ url: 'redis://redis' }).on('error', (error) => console.error(error.message));
await client.connect();

const app = express().use(express.json());
app.use(
  session({ store: new RedisStore({ client }), secret: 'not a secret', resave: false, saveUninitialized: false }),
);
app.post('/session', (request, response) => {
  request.session.name = request.body.name;
  response.end();
});
app.get('/session', (request, response) => response.json(request.session.name ?? null));
app.delete('/session', (request, response, next) => {
  request.session.destroy((error) => (error ? next(error) : response.end()));
});
app.use((error, request, response, next) =>
  response.headersSent ? next(error) : response.status(500).json({ error: error.message }),
);
app.listen(3000);
