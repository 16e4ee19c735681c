// A worker with the calls of runPerKey() that CALLS lists, as `work` or `work=name`. Its tasks need 3 s to end.
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { joinKv } from '@ml/kv/node';
import { joinRing } from '@ml/ring';

const kv = await joinKv({ join: 'dns+app.internal:7946', secret: process.env.CLUSTER_SECRET });
process.once('SIGTERM', () => kv.shutdown());
const ring = await joinRing({ kv, name: 'workers' });
const keys = Array.from({ length: 16 }, (_, at) => `tenant-${at}`);
for (const [work, name] of process.env.CALLS.split(' ').map((call) => call.split('='))) {
  const task = async (key, { signal }) => {
    console.log(`+${work} ${key}`);
    await once(signal, 'abort');
    await setTimeout(work === 'feeds' ? 3000 : 100);
    console.log(`-${work} ${key}`);
  };
  ring.runPerKey(keys, task, { handover: { name } });
}
await ring.ready();
