// A replica for the rolling upgrade: service.mjs <name> [seed ...]. Prints its address, then what it sees, as JSON lines.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from '@ml/cluster';
import { rateLimitStore } from '@ml/cluster/rate-limit';
import { socketIoAdapter } from '@ml/cluster/socket.io';
import { Server } from 'socket.io';
import { io as connect } from 'socket.io-client';

/** Enough keys that every replica owns some. */
const CLIENTS = Array.from({ length: 20 }, (_, at) => `client-${at}`);

const alphabetical = (a, b) => a.localeCompare(b);

const [name, ...join] = process.argv.slice(2);
const cluster = await joinCluster({ name, join, host: '127.0.0.1', port: 0, meta: { role: name } });
let isStopping = false;
process.on('SIGTERM', () => {
  isStopping = true;
});
console.log(JSON.stringify(cluster.address));
cluster.handle('hello', () => `${name} answers`);
const history = cluster.map('history');
await history.set(name, `written by ${name}`);
const starts = cluster.kv.counter('starts');
await starts.add();
const limit = rateLimitStore(cluster);
await limit.init({ windowMs: 3_600_000 });
await Promise.all(CLIENTS.map((key) => limit.increment(key)));

const http = createServer().listen(0, '127.0.0.1');
await once(http, 'listening');
const io = new Server(http, { adapter: socketIoAdapter(cluster) });
io.on('connection', (socket) => {
  socket.data.server = name;
});
const client = connect(`http://127.0.0.1:${http.address().port}`, { transports: ['websocket'] });
let heard = new Set();
client.on('news', (from) => heard.add(from));

while (!isStopping) {
  const peers = {};
  for (const member of cluster.members) {
    peers[member.meta.role] = await cluster.request(member, 'hello', {}).catch(String);
  }
  io.emit('news', name);
  const sockets = await io.fetchSockets().catch(() => []);
  const hits = await Promise.all(CLIENTS.map((key) => limit.get(key).catch(String)));
  const view = {
    peers,
    history: Object.fromEntries(await history.entries()),
    starts: await starts.value(),
    hits: [...new Set(hits.map((hit) => hit?.totalHits))],
    sockets: sockets.map(({ data }) => data.server).sort(alphabetical),
    heard: [...heard].sort(alphabetical),
  };
  console.log(JSON.stringify(view));
  heard = new Set();
  await sleep(200);
}
client.close();
await io.close();
await cluster.leave();
await cluster.close();
