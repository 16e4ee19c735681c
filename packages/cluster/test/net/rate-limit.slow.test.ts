import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { expect, test } from 'vitest';
import { rateLimitStore } from '../../src/adapters/rate-limit.ts';
import { WebFleet } from '../support/web-fleet.ts';

test('of 300 requests to three servers, exactly as many pass as the limit allows', async () => {
  await using fleet = await WebFleet.start(3, ({ cluster, server }) => {
    const app = express();
    app.use(rateLimit({ windowMs: 60_000, limit: 100, store: rateLimitStore(cluster) }));
    app.get('/', (_request, response) => void response.send('welcome'));
    server.on('request', app);
  });
  const requests = fleet.members.flatMap(({ url }) =>
    Array.from({ length: 100 }, async () => {
      const response = await fetch(url);
      await response.text();
      return response.status;
    }),
  );
  const statuses = await Promise.all(requests);
  expect(statuses.filter((status) => status === 200)).toHaveLength(100);
  expect(statuses.filter((status) => status === 429)).toHaveLength(200);
});

test.each([
  [false, 500],
  [true, 200],
])(
  'with passOnStoreError: %s, a hit that fails gets the status %i',
  async (passOnStoreError, status) => {
    await using fleet = await WebFleet.start(2, ({ cluster, server }) => {
      const store = rateLimitStore(cluster);
      const logger = { error: () => {}, warn: () => {} };
      const app = express().set('env', 'test');
      app.use(rateLimit({ windowMs: 60_000, limit: 100, store, passOnStoreError, logger }));
      app.get('/', (_request, response) => void response.send('welcome'));
      server.on('request', app);
    });
    const [{ cluster, url }] = fleet.members;
    await cluster.close();
    expect((await fetch(url)).status).toBe(status);
  },
);
