import { serve } from '@hono/node-server';
import { Hono } from 'hono';
import { compress } from 'hono/compress';
import { streamText } from 'hono/streaming';

const app = new Hono();
app.use('/long', compress());
app.get('/long', (c) => c.text('la'.repeat(2000)));
app.post('/echo', async (c) => c.json(await c.req.json(), 201));
app.get('/stream', (c) =>
  streamText(c, async (stream) => {
    for (const word of ['one', 'two']) await stream.sleep(20).then(() => stream.writeln(word));
  }),
);
serve({ fetch: app.fetch, port: Number(process.env.PORT) });
