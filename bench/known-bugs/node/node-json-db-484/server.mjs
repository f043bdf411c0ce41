// Tags of articles, in a JSON file that is saved at each push.
import express from 'express';
import { Config, JsonDB } from 'node-json-db';

const db = new JsonDB(new Config(`${process.env.DATA}/tags`, true));

const app = express();
app.put('/articles/:id/tags/:tag', async ({ params: { id, tag } }, response) => {
  await db.push(`/articles/${id}`, { [tag]: true }, false);
  response.end();
});
app.get('/articles/:id/tags', async ({ params: { id } }, response) => {
  const path = `/articles/${id}`;
  response.json((await db.exists(path)) ? Object.keys(await db.getData(path)) : []);
});
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
