import express from 'express';
import pg from 'pg';

const pool = new pg.Pool();
const app = express();
app.use(express.json());
app.post('/orders', async (req, res) => {
  const text = 'INSERT INTO orders (item) VALUES ($1) RETURNING id';
  const { rows } = await pool.query(text, [req.body.item]);
  res.status(201).json(rows);
});
app.get('/orders', async (_req, res) => {
  const client = await pool.connect();
  try {
    res.json((await client.query('SELECT id, item FROM orders ORDER BY id')).rows);
  } finally {
    client.release();
  }
});
app.listen(process.env.PORT);
