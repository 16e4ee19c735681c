/** Whole requests to three Express replicas, on this package and on Redis: `npx tsx bench/service.ts`. Needs a build and `redis-server`. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Pool } from 'undici';
import { startRedis } from './lib/redis.ts';
import { type Figure, writeFigures } from './lib/report.ts';
import { compileWorkers, workerFile } from './lib/workers.ts';
import { alternate, beside, ROUNDS } from './state/fleet.ts';

const REPLICAS = 3;
const USERS = 256;
const ROUND_MS = 1500;
const REQUESTS = [
  ['/read', 'reads a session', 1.15],
  ['/write', 'writes a session', 0.9],
] as const;

/** Sends one request of a user to the next replica. */
type Call = (path: string, user: number) => Promise<void>;

async function startService(kind: 'redis' | 'cluster', addresses: string[]): Promise<Call> {
  const pools: Pool[] = [];
  while (pools.length < REPLICAS) {
    const options = { env: { NODE_ENV: 'production' }, execArgv: [] };
    const replica = fork(workerFile('service'), [kind, ...addresses], options);
    const [{ port, member }] = await once(replica, 'message');
    addresses.push(member);
    pools.push(new Pool(`http://127.0.0.1:${port}`, { connections: 32 }));
  }
  const cookies: string[] = [];
  let turn = 0;
  return async (path, user) => {
    turn += 1;
    const headers = { cookie: cookies[user] };
    const response = await pools[turn % REPLICAS]?.request({
      method: 'GET',
      path: `${path}?user=${user}`,
      headers,
    });
    await response?.body.dump();
    if (response?.statusCode !== 200) throw new RangeError(`${kind}: ${path} has failed`);
    cookies[user] ??= String(response.headers['set-cookie']).split(';')[0] ?? '';
  };
}

/** Microseconds for each request. */
async function round(call: Call, path: string, clients: number): Promise<number> {
  const from = performance.now();
  let done = 0;
  const client = async (_: unknown, first: number): Promise<void> => {
    for (let user = first; performance.now() < from + ROUND_MS; user = (user + clients) % USERS) {
      await call(path, user);
      done += 1;
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
  return ((performance.now() - from) * 1000) / done;
}

compileWorkers();
const redis = await startRedis();
const sides = [await startService('cluster', []), await startService('redis', [redis.address])];
await sleep(2000);
for (const call of sides) {
  for (let user = 0; user < USERS; user += 1) await call('/write', user);
  for (const [path] of [...REQUESTS, ...REQUESTS]) await round(call, path, 32);
}
const figures: Figure[] = [];
for (const [path, what, atLeast] of REQUESTS) {
  for (const clients of [1, 32]) {
    const times = await alternate(sides.map((call) => () => round(call, path, clients)));
    figures.push(...beside(`${what}, ${clients} in flight`, times, atLeast));
  }
}
const notes = [
  'Three Express replicas with express-session and express-rate-limit, on our stores with a secret, and on connect-redis with',
  `rate-limit-redis. Every request counts a hit. ${USERS} users take turns on the replicas, and share the cores with them and with Redis.`,
  `Times are wall-clock time ÷ requests, as the median of ${ROUNDS} alternating rounds of ${ROUND_MS} ms.`,
];
const title = 'Whole requests beside Redis';
writeFigures(
  'service',
  { title, command: 'npx tsx bench/service.ts', notes, peers: redis.version },
  figures,
);
process.exit();
