// Tags of articles. Each change saves all of them in one file, and readers get what is saved.
import { existsSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import express from 'express';
import writeFileAtomic from 'write-file-atomic';

const file = `${process.env.DATA}/tags.json`;
const saved = () => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {});
const articles = saved();

const app = express();
app.put('/articles/:id/tags/:tag', async ({ params: { id, tag } }, response) => {
  articles[id] = [...new Set(articles[id]).add(tag)];
  await promisify(writeFileAtomic)(file, JSON.stringify(articles));
  response.end();
});
app.get('/articles/:id/tags', ({ params: { id } }, response) => response.json(saved()[id] ?? []));
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
