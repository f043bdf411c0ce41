// Sessions in Redis.
import connectRedis from 'connect-redis';
import express from 'express';
import session from 'express-session';
import redis from 'redis';

const client = redis.createClient({ host: 'redis' }).on('error', (error) => console.error(error.message));
const store = new (connectRedis(session))({ client });

const app = express().use(express.json());
app.use(session({ store, secret: 'not a secret', resave: false, saveUninitialized: false }));
app.post('/session', (request, response, next) => {
  request.session.name = request.body.name;
  request.session.save((error) => (error ? next(error) : response.end()));
});
app.get('/session', (request, response) => response.json(request.session.name ?? null));
app.delete('/session', (request, response, next) => {
  request.session.destroy((error) => (error ? next(error) : response.end()));
});
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
