// starts.mjs
import { joinCluster } from '@ml/cluster';

const cluster = await joinCluster({
  label: 'shop',
  host: '127.0.0.1',
  persist: './data/cluster.db',
});
const starts = cluster.map('starts');
await starts.set('count', ((await starts.get('count')) ?? 0) + 1);
console.log(await starts.get('count'));
await cluster.shutdown();
