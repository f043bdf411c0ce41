// A warehouse that records each delivery and the new stock in one transaction.
import express from 'express';
import typeorm from 'typeorm';

const db = await typeorm.createConnection({ type: 'postgres', host: 'db', username: 'postgres' });
const raise =
  'insert into stock values ($1, $2) on conflict (product) do update set pieces = stock.pieces + $2 returning pieces';

const app = express().use(express.json());
app.post('/products/:id/deliveries', async ({ params, body }, response) => {
  const [stock] = await db.transaction(async (transaction) => {
    await transaction.query('insert into deliveries values ($1, $2)', [params.id, body.pieces]);
    return transaction.query(raise, [params.id, body.pieces]);
  });
  response.json(stock.pieces);
});
app.get('/products/:id/stock', async ({ params }, response) => {
  const [stock] = await db.query('select pieces from stock where product = $1', [params.id]);
  response.json(stock?.pieces ?? 0);
});
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
