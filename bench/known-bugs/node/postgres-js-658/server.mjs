// A warehouse that records each delivery and the new stock in one transaction.
import express from 'express';
import postgres from 'postgres';

const sql = postgres({ host: 'db', user: 'postgres' });

const app = express().use(express.json());
app.post('/products/:id/deliveries', async ({ params: { id }, body: { pieces } }, response) => {
  const [stock] = await sql.begin(async (transaction) => {
    await transaction`insert into deliveries values (${id}, ${pieces})`;
    return await transaction`
      insert into stock values (${id}, ${pieces})
      on conflict (product) do update set pieces = stock.pieces + excluded.pieces returning pieces`;
  });
  response.json(stock.pieces);
});
app.get('/products/:id/stock', async ({ params: { id } }, response) => {
  const [stock] = await sql`select pieces from stock where product = ${id}`;
  response.json(stock?.pieces ?? 0);
});
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
