import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';
import { socketIoAdapter } from '@ml/cluster/socket.io';
import { Server } from 'socket.io';

const { PORT = '3000', JOIN = '127.0.0.1:7946', CLUSTER_SECRET } = process.env;

const cluster = await joinCluster({
  label: 'chat',
  host: '127.0.0.1',
  join: JOIN,
  secret: CLUSTER_SECRET,
  log: console,
});
const page = await readFile(new URL('page.html', import.meta.url));
const server = createServer((_request, response) => {
  response.setHeader('content-type', 'text/html').end(page);
});
const io = new Server(server, { adapter: socketIoAdapter(cluster) });

io.on('connection', (socket) => {
  socket.on('say', (text: unknown) => {
    io.emit('said', String(text));
  });
});

for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    await cluster.shutdown({ server: io });
    process.exit();
  });
}

server.listen(Number(PORT), '127.0.0.1');
await once(server, 'listening');
const address = server.address();
const port = typeof address === 'object' ? address?.port : PORT;
console.log(`serves http://127.0.0.1:${port} as member ${cluster.address}`);
