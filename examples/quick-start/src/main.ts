import { joinKv } from '@ml/kv/node';
import { joinRing } from '@ml/ring';

const listen = { host: '127.0.0.1', port: 0 };
const kv = await joinKv({ name: 'worker-1', ...listen });

// A ring divides keys among the processes that have joined it.
const workers = await joinRing({ kv, name: 'workers' });
await workers.ready();
console.log(`customer-42 belongs to ${workers.owner('customer-42').id}`);
if (workers.isMine('customer-42')) console.log('that is this process');

await kv.shutdown();
