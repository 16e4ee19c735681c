import { createServer } from 'node:http';
import { joinKv } from '@ml/kv/node';
import { joinRing } from '@ml/ring';
import { createClient } from '@redis/client';
import { consume } from './consume.ts';

const {
  NAME,
  CLUSTER_SECRET,
  HOST = '127.0.0.1',
  PORT = '0',
  JOIN = '127.0.0.1:7946,127.0.0.1:7947,127.0.0.1:7948',
  REDIS_URL = 'redis://127.0.0.1:6379',
} = process.env;
const STREAMS = Array.from({ length: 12 }, (_, at) => `orders:${at}`);

const redis = createClient({
  url: REDIS_URL,
  // After a failover, a connection can stay open and silent. The client replaces it, and pings keep an idle one in use.
  socket: { socketTimeout: 10_000, reconnectStrategy: 500 },
  pingInterval: 3000,
});
const logError = (error: Error): void => console.error(`Redis: ${error.message}`);
redis.on('error', logError);
await redis.connect();

/** After a planned failover, the connection stays with the old primary. Only a new one reaches its successor. */
function failOver(error: Error): never {
  if (redis.isReady && /\b(READONLY|MOVED|MASTERDOWN)\b/.test(error.message)) {
    redis.destroy();
    redis.connect().catch(logError);
  }
  throw error;
}

const kv = await joinKv({ name: NAME, host: HOST, join: JOIN.split(','), secret: CLUSTER_SECRET });
const ring = await joinRing({ kv, name: 'consumers' });
ring.runPerKey(STREAMS, (stream, { signal }) => consume(redis, stream, signal).catch(failOver), {
  balance: true,
});

// For a readiness probe.
const server = createServer(async (_, response) => {
  const reason = await ring.waitingFor();
  response.writeHead(reason === undefined ? 200 : 503).end(reason);
}).listen(Number(PORT), HOST);

for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    // The tasks need Redis until they have ended.
    await kv.shutdown();
    server.close().closeAllConnections();
    redis.destroy();
  });
}
console.log(`${kv.identity.id} has started`);
