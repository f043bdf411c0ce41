// An API that allows each token ten downloads an hour.
import express from 'express';
import rateLimit from 'express-rate-limit';
import Redis from 'ioredis';
import RedisStore from 'rate-limit-redis';

const redis = new Redis({ host: 'redis' });
redis.on('error', (error) => console.error(error.message));

const quota = rateLimit({
  store: new RedisStore({ sendCommand: (...command) => redis.call(...command) }),
  keyGenerator: ({ params }) => params.token,
  windowMs: 3_600_000,
  max: 10,
});

express()
  .post('/downloads/:token', quota, (request, response) => response.json(true))
  .use((error, request, response, _next) => response.status(500).json({ error: error.message }))
  .listen(3000);
