// Three workers of node:cluster, each a member. Its argument is a free port. Each worker prints what it sees as one line of
// JSON when all of them have answered it.
import cluster from 'node:cluster';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';

const WORKERS = 3;
const port = Number(process.argv[2]);

if (cluster.isPrimary) {
  for (let at = 0; at < WORKERS; at += 1) cluster.fork();
} else {
  const member = await joinCluster({
    name: `worker-${process.pid}`,
    host: '127.0.0.1',
    port: cluster.worker?.id === 1 ? port : 0,
    join: `127.0.0.1:${port}`,
    label: `workers-${port}`,
  });
  member.handle('pid', () => process.pid);
  while (member.members.length < WORKERS) await sleep(20);
  const pids = await Promise.all(member.members.map((other) => member.request(other, 'pid', 0)));
  const names = member.members.map(({ name }) => name);
  console.log(JSON.stringify({ address: member.address, names, pids }));
}
