// Tags of articles, as sets in Redis.
import express from 'express';
import { createClient } from 'redis';

const redis = createClient({ url: 'redis://redis/1' });
redis.on('error', (error) => console.error(error.message));
await redis.connect();

const app = express();
app.put('/articles/:id/tags/:tag', async ({ params: { id, tag } }, response) => {
  await redis.sAdd(`tags:${id}`, tag);
  response.end();
});
app.get('/articles/:id/tags', async ({ params: { id } }, response) =>
  response.json(await redis.sMembers(`tags:${id}`)),
);
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
