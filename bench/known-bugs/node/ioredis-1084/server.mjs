// Tags of articles, and an index of the articles that have a tag.
import express from 'express';
import Redis from 'ioredis';

const redis = new Redis({ host: 'redis' });
redis.on('error', (error) => console.error(error.message));

const app = express();
app.put('/articles/:id/tags/:tag', async ({ params: { id, tag } }, response) => {
  await redis.multi().sadd(`tags:${id}`, tag).sadd(`articles:${tag}`, id).exec();
  response.end();
});
app.get('/articles/:id/tags', async ({ params: { id } }, response) =>
  response.json(await redis.smembers(`tags:${id}`)),
);
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
