import { parseArgs } from 'node:util';
import { joinCluster } from '@ml/cluster';
import { joinRing, quorumStrategy } from '@ml/ring';
import { leadJobs } from './leadership.ts';

const { CLUSTER_SECRET } = process.env;
const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'worker-1' },
    gossip: { type: 'string', default: '7946' },
    join: { type: 'string', multiple: true, default: [] },
  },
});

const cluster = await joinCluster({
  name: values.name,
  join: values.join,
  host: '127.0.0.1',
  port: Number(values.gossip),
  secret: CLUSTER_SECRET,
});
const workers = await joinRing({
  kv: cluster.kv,
  name: 'workers',
  config: { heartbeatPeriodMs: 1000, heartbeatTimeoutMs: 5000 },
  // A process that sees no majority of a job's replicas does not lead it.
  strategy: quorumStrategy,
});
leadJobs(workers, (text) => console.log(`${values.name} ${text}`));
console.log(`${values.name} leads jobs while two processes run`);

await new Promise((resolve) => process.once('SIGTERM', resolve).once('SIGINT', resolve));
await cluster.shutdown();
