// flood.mjs PORT ALL-PORTS...: offers far more sessions of 2 kB than fit, beside a cache, and reports what it holds.
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';

const OFFERED = 160_000;
const [port, ...ports] = process.argv.slice(2).map(Number);
const join = ports.map((each) => `127.0.0.1:${each}`);
const cluster = await joinCluster({ host: '127.0.0.1', port, join, log: false });
const [sessions, done] = [cluster.map('sessions'), cluster.map('done')];
const cache = cluster.shardedMap('cache', { evict: true, backups: 0 });
const everybody = async (isThere) => {
  while ((await isThere()) < ports.length) await sleep(50);
};
await done.set(`${port}`, 0);
await everybody(() => done.size());

let accepted = 0;
for (let at = 0; at < OFFERED; at += 1) {
  const options = { waitForReplicas: at % 200 === 0, ttlMs: 3_600_000 };
  const key = `${port} ${at}`;
  try {
    await sessions.set(key, { cart: key.padEnd(2000, 'x') }, options);
    accepted += 1;
  } catch (error) {
    if (error.name !== 'MapLimitError') throw error;
  }
  if (at % 200 === 0) await cache.set(key, key.padEnd(100_000, 'x'));
}
await done.set(`${port}`, 1, { waitForReplicas: true });
await everybody(async () => [...(await done.entries()).values()].filter(Boolean).length);
await sleep(1000);
console.log(JSON.stringify({ offered: OFFERED, accepted, held: await sessions.size() }));
