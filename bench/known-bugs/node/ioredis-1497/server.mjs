// Tags of articles. A script adds a tag and counts it if it is new.
import express from 'express';
import Redis from 'ioredis';

const redis = new Redis({ host: 'redis', enableAutoPipelining: true });
redis.on('error', (error) => console.error(error.message));
redis.defineCommand('addTag', {
  numberOfKeys: 2,
  lua: "if redis.call('sadd', KEYS[1], ARGV[1]) == 1 then redis.call('hincrby', KEYS[2], ARGV[1], 1) end",
});

const app = express();
app.put('/articles/:id/tags/:tag', async ({ params: { id, tag } }, response) => {
  await redis.addTag(`tags:${id}`, 'counts', tag);
  response.end();
});
app.get('/articles/:id/tags', async ({ params: { id } }, response) =>
  response.json(await redis.smembers(`tags:${id}`)),
);
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
