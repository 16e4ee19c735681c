import { fetch, Pool, request } from 'undici';
import { app, origin } from '../upstream.mjs';

const pool = new Pool(origin, { connections: 2 });
const headers = { 'content-type': 'application/json' };
app.get('/', async (_req, res) => {
  res.json([
    await (await request(`${origin}/v2/stock`)).body.json(),
    await (await pool.request({ path: '/echo', method: 'POST', headers, body: '{"a":1}' })).body.json(),
    await (await fetch(`${origin}/stock`)).json(),
    await request(`${origin}/never`, { headersTimeout: 50 }).catch((error) => error.code),
  ]);
});
