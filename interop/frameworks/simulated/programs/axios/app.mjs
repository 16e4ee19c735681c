import axios from 'axios';
import { app, origin } from '../upstream.mjs';

const client = axios.create({ baseURL: origin });
app.get('/', async (_req, res) => {
  res.json([
    (await client.get('/stock')).data,
    (await client.post('/echo', { a: 1 })).data,
    await client.get('/missing').catch((error) => error.response.status),
    await client.get('/never', { timeout: 50 }).catch((error) => error.code),
  ]);
});
