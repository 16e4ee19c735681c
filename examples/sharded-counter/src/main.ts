import { parseArgs } from 'node:util';
import { joinCluster } from '@ml/cluster';
import { joinRing } from '@ml/ring';
import { createApp } from './app.ts';

const { CLUSTER_SECRET } = process.env;
const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'counter-1' },
    http: { type: 'string', default: '8081' },
    gossip: { type: 'string', default: '7946' },
    join: { type: 'string', multiple: true, default: [] },
  },
});

const host = '127.0.0.1';
const cluster = await joinCluster({
  name: values.name,
  join: values.join,
  host,
  port: Number(values.gossip),
  secret: CLUSTER_SECRET,
});
const counters = await joinRing({
  kv: cluster.kv,
  name: 'counters',
  // The others send their requests to this address.
  instance: { addr: `${host}:${values.http}` },
  config: { heartbeatPeriodMs: 1000, heartbeatTimeoutMs: 5000 },
});
const app = createApp({ id: values.name, process: cluster.kv.name }, counters.ring);
await app.listen({ host, port: Number(values.http) });
await cluster.ready();
await counters.ready();
console.log(`${values.name} counts at http://${host}:${values.http}/counters/<key>`);

async function drain(): Promise<void> {
  await counters.leave();
  await app.close();
}
for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => cluster.shutdown({ drain }));
