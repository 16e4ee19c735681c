import workers from 'node:cluster';
import { createServer } from 'node:http';
import { joinCluster } from '@ml/cluster';
import { ownerRouter } from '@ml/cluster/http';
import { WebSocketServer } from 'ws';

const { JOIN, PORT } = process.env;

if (workers.isPrimary) {
  for (const seed of JOIN.split(',')) workers.fork({ CLUSTER_PORT: seed.split(':')[1] });
  workers.on('exit', (_worker, code) => console.log(`a worker has ended with ${code}`));
  process.once('SIGTERM', () => {
    for (const worker of Object.values(workers.workers)) worker.process.kill();
  });
} else {
  const port = Number(process.env.CLUSTER_PORT);
  const cluster = await joinCluster({ host: '127.0.0.1', port, join: JOIN.split(',') });
  const router = ownerRouter(cluster, { key: ({ url }) => url });
  const sockets = new WebSocketServer({ noServer: true });
  const onRequest = (request, response) =>
    router.middleware(request, response, () => response.end(cluster.self.id));
  const onUpgrade = router.upgrade((request, socket, head) =>
    sockets.handleUpgrade(request, socket, head, (client) => client.send(cluster.self.id)),
  );
  await cluster.ready();

  const shared = createServer(onRequest).on('upgrade', onUpgrade);
  const own = createServer(onRequest).on('upgrade', onUpgrade);
  shared.listen(Number(PORT));
  // Without `exclusive`, all workers get the same random port.
  own.listen({ port: 0, exclusive: true }, () => {
    cluster.setMeta({ ...cluster.self.meta, http: own.address().port });
  });
  shared.once('listening', () => console.log('serves'));

  process.once('SIGTERM', async () => {
    const { http: _withdrawn, ...meta } = cluster.self.meta;
    cluster.setMeta(meta);
    await cluster.shutdown({ server: [shared, own] });
    process.exit();
  });
}
