// A replica with a counter: replica.mjs OPTIONS [seed ...]. Prints its addresses, and serves /hit/<key>, /lost, /block/<ms> and /turns/<ms>.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';

const secret = '3c7e91d0a54b46f28e60b9d1f7a2c485';
const join = process.argv.slice(3);
const cluster = await joinCluster({
  ...JSON.parse(process.argv[2]),
  join,
  secret,
  host: '127.0.0.1',
  port: 0,
});
const hits = cluster.shardedMap('hits');
let lost = 0;

async function countLosses() {
  for await (const { type, reason } of cluster.events())
    if (type === 'leave' && reason !== 'left') lost += 1;
}

const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
const actions = {
  hit: async (key) => (await hits.increment(key)).value,
  lost: () => lost,
  block: (ms) => void block(Number(ms)),
  turns: (ms) => void setInterval(block, 0, Number(ms)).unref(),
};

void countLosses();
await cluster.ready();
const server = createServer(async (request, response) => {
  const [, action, argument] = request.url.split('/');
  response.end(String(await actions[action](argument)));
});
server.keepAliveTimeout = 120_000;
await once(server.listen(0, '127.0.0.1'), 'listening');
console.log(JSON.stringify({ address: cluster.address, port: server.address().port }));
await once(process, 'SIGTERM');
server.close().closeAllConnections();
await cluster.shutdown();
