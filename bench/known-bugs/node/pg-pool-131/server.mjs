// A warehouse in which each request is one statement.
import express from 'express';
import Pool from 'pg-pool';

const pool = new Pool({ host: 'db', user: 'postgres' });
pool.on('error', (error) => console.error(error.message));
const raise =
  'insert into stock values ($1, $2) on conflict (product) do update set pieces = stock.pieces + $2 returning pieces';

const app = express().use(express.json());
app.post('/products/:id/deliveries', async ({ params, body }, response) => {
  const { rows } = await pool.query(raise, [params.id, body.pieces]);
  response.json(rows[0].pieces);
});
app.get('/products/:id/stock', async ({ params }, response) => {
  const { rows } = await pool.query('select pieces from stock where product = $1', [params.id]);
  response.json(rows[0]?.pieces ?? 0);
});
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
