// A replica for the rolling upgrade: service.mjs <name> [seed ...]. Prints its address, then what it sees, as JSON lines.
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';

const [name, ...join] = process.argv.slice(2);
const cluster = await joinCluster({ name, join, host: '127.0.0.1', port: 0 });
let isStopping = false;
process.on('SIGTERM', () => {
  isStopping = true;
});
console.log(JSON.stringify(cluster.address));
cluster.handle('hello', () => `${name} answers`);
const history = cluster.map('history');
await history.set(name, `written by ${name}`);

while (!isStopping) {
  const peers = {};
  for (const member of cluster.members) {
    peers[member.name] = await cluster.request(member, 'hello', {}).catch(String);
  }
  console.log(JSON.stringify({ peers, history: Object.fromEntries(await history.entries()) }));
  await sleep(200);
}
await cluster.leave();
await cluster.close();
