import { parseArgs } from 'node:util';
import { assemble } from './assemble.ts';

const { CLUSTER_SECRET } = process.env;
const { values } = parseArgs({
  options: {
    name: { type: 'string', default: 'worker-1' },
    gossip: { type: 'string', default: '7946' },
    join: { type: 'string', multiple: true, default: ['dns+localhost:7946'] },
  },
});

const { kv, ring, registry } = await assemble({
  name: values.name,
  join: values.join,
  host: '127.0.0.1',
  port: Number(values.gossip),
  secret: CLUSTER_SECRET,
});
const starts = kv.counter('starts');
await starts.add(1);
console.log(`${values.name} is ready`);

const timer = setInterval(async () => {
  const gauge = await registry.getSingleMetricAsString('memberlist_client_cluster_members_count');
  const owner = ring.owner('customer-42').id;
  console.log(
    `${await starts.value()} starts; customer-42 is at ${owner}; ${gauge.split('\n').at(-1)}`,
  );
}, 2000);

await new Promise((resolve) => process.once('SIGTERM', resolve).once('SIGINT', resolve));
clearInterval(timer);
await kv.shutdown();
