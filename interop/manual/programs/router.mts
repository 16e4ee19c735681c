import { createServer, type IncomingMessage } from 'node:http';
import { joinCluster } from '@ml/cluster';
import { ownerRouter } from '@ml/cluster/http';
import { type WebSocket, WebSocketServer } from 'ws';

const { JOIN = 'dns+game:7946', PORT = '3000', CLUSTER_SECRET } = process.env;
const cluster = await joinCluster({ label: 'game', join: JOIN, secret: CLUSTER_SECRET });

const roomOf = (request: IncomingMessage) => /^\/rooms\/([\w-]+)/.exec(request.url ?? '')?.[1];
const router = ownerRouter(cluster, { key: roomOf });

const server = createServer((request, response) =>
  router.middleware(request, response, (error) => {
    response.writeHead(error ? 500 : 200).end(cluster.self.id);
  }),
);

const rooms = new Map<string, Set<WebSocket>>();
function enter(client: WebSocket, request: IncomingMessage) {
  const name = roomOf(request);
  client.on('error', console.error);
  if (name === undefined) return client.close(1008, 'connect to /rooms/NAME');
  const room = rooms.get(name) ?? new Set();
  rooms.set(name, room.add(client));
  client.on('message', (data) => {
    for (const each of room) each.send(String(data));
  });
  client.on('close', () => room.delete(client) && room.size === 0 && rooms.delete(name));
}
const sockets = new WebSocketServer({ noServer: true, maxPayload: 65_536 });
server.on(
  'upgrade',
  router.upgrade((request, socket, head) => sockets.handleUpgrade(request, socket, head, enter)),
);

await cluster.ready();
// A replica owns keys only while its meta has the port.
server.listen(Number(PORT), () => cluster.setMeta({ ...cluster.self.meta, http: Number(PORT) }));

for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, async () => {
    const { http: _withdrawn, ...meta } = cluster.self.meta;
    cluster.setMeta(meta);
    await cluster.shutdown({ server });
    process.exit();
  });
}
