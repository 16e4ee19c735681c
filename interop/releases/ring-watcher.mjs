// An instance of a ring: `ring-watcher.mjs NAME SEED...`. It prints its address, and then five times a second the instances
// that it sees, all that it has ever seen unhealthy, and for how long it has queued no broadcast.
import { joinKv } from '@ml/kv/node';
import { memoryMetrics } from '@ml/metrics';
import { joinRing, Reporting, ringCodec } from '@ml/ring';

const [name, ...join] = process.argv.slice(2);
const metrics = memoryMetrics();
const kv = await joinKv({ name, join, host: '127.0.0.1', port: 0, codecs: [ringCodec], metrics });
const workers = await joinRing({ kv, name: 'workers' });
console.log(JSON.stringify(kv.identity.addr));

const unhealthy = new Set();
let queuedAt = performance.now();
setInterval(() => {
  const { ring } = workers;
  const ids = ring.instances.map(({ id }) => id);
  const healthy = ids.length === 0 ? [] : ring.getAllHealthy(Reporting).instances;
  for (const id of ids) if (!healthy.some((one) => one.id === id)) unhealthy.add(id);
  if (metrics.value('memberlist_client_messages_in_broadcast_queue_bytes') !== 0)
    queuedAt = performance.now();
  console.log(
    JSON.stringify({ ids, unhealthy: [...unhealthy], quietMs: performance.now() - queuedAt }),
  );
}, 200);

process.once('SIGTERM', async () => {
  await workers.close();
  await kv.leave();
  await kv.close();
  process.exit();
});
