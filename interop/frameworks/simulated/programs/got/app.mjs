import got from 'got';
import { app, origin } from '../upstream.mjs';

const client = got.extend({ prefixUrl: origin, retry: { limit: 0 } });
app.get('/', async (_req, res) => {
  res.json([
    await client('stock').json(),
    await client.post('echo', { json: { a: 1 } }).json(),
    await client('missing').catch((error) => error.name),
    await client('never', { timeout: { request: 50 } }).catch((error) => error.code),
  ]);
});
