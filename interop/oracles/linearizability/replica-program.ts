// A replica that runs the workload until SIGTERM, and writes each call to a file before and after it.
//   replica-program.ts NAME FILE HOST ORIGIN [seed address ...]
import { openSync, writeSync } from 'node:fs';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';
import { seededRandom } from '@ml/runtime';
import { Workload } from './workload.ts';

const [name = '', file = '', host = '', origin = '', ...join] = process.argv.slice(2);
const log = openSync(file, 'a');
// On a busy machine the fast detector can take a live member for dead, and that is a partition.
const gossip = { suspicionMult: 40 };
const cluster = await joinCluster({ name, label: origin, host, port: 0, join, gossip });
const workload = new Workload(cluster, {
  random: seededRandom(0).fork(name + origin),
  now: () => Number(process.hrtime.bigint() - BigInt(origin)),
  think: (subject) => (subject === 'map' ? setImmediate() : sleep(20)),
  record: (call) => void writeSync(log, `${JSON.stringify(call)}\n`),
  onFailure: (message) => console.log(`failure: ${message}`),
});
process.once('SIGTERM', () => void cluster.shutdown({ drain: () => workload.stop() }));
process.once('SIGUSR2', async () => {
  await cluster.ready();
  workload.start();
  console.log('working');
});
console.log(JSON.stringify(cluster.address));
