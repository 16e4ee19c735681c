import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';
import { ownerRouter } from '@ml/cluster/http';
import { Server } from 'socket.io';

const { JOIN, PORT, CLUSTER_PORT } = process.env;
const cluster = await joinCluster({ host: '127.0.0.1', port: Number(CLUSTER_PORT), join: JOIN });

const roomOf = ({ url }) => new URLSearchParams(url.split('?')[1]).get('room');
const router = ownerRouter(cluster, { key: roomOf });

const inner = createServer((_request, response) => response.writeHead(404).end()); // It never listens.
const io = new Server(inner);
const server = createServer((request, response) =>
  router.middleware(request, response, (error) =>
    error ? response.writeHead(500).end() : inner.emit('request', request, response),
  ),
);
const onUpgrade = router.upgrade((...args) => inner.emit('upgrade', ...args));
server.on('upgrade', onUpgrade);

io.on('connection', (socket) => socket.on('where', (answer) => answer(PORT)));

await cluster.ready();
server.listen(Number(PORT), () => {
  cluster.setMeta({ ...cluster.self.meta, http: Number(PORT) });
  console.log('serves');
});

process.once('SIGTERM', async () => {
  const { http: _withdrawn, ...meta } = cluster.self.meta;
  cluster.setMeta(meta);
  await cluster.shutdown({ server, drain: () => io.close() });
  process.exit();
});
