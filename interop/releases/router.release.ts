import { once } from 'node:events';
import { createServer } from 'node:http';
import { pathToFileURL } from 'node:url';
import { joinCluster } from '@ml/cluster';
import { ownerRouter } from '@ml/cluster/http';
import { expect, onTestFinished, test, vi } from 'vitest';

import { entryPointsOf } from '../../tools/packaging/workspace.ts';
import { builtRelease, PREVIOUS_RELEASE } from '../harness/releases.ts';

const CLIENT = '198.51.100.1';

async function released() {
  const files = entryPointsOf(await builtRelease(PREVIOUS_RELEASE), 'default');
  const load = (name: string) => import(pathToFileURL(files.get(name) ?? '').href);
  return { ...(await load('@ml/cluster')), ...(await load('@ml/cluster/http')) };
}

/** Answers with its id and the `X-Forwarded-For` that its handler sees. The path is the key. */
async function startReplica(version, join: readonly string[]) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const http = Object(server.address()).port;
  const options = { host: '127.0.0.1', port: 0, join, meta: { http }, detector: 'grafana' };
  const cluster = await version.joinCluster(options);
  onTestFinished(async () => {
    server.close().closeAllConnections();
    await cluster.close();
  });
  const router = version.ownerRouter(cluster, { key: ({ url }) => url });
  server.on('request', (request, response) =>
    router.middleware(request, response, () =>
      response.end(`${cluster.self.id} ${request.headers['x-forwarded-for']}`),
    ),
  );
  return { cluster, url: `http://127.0.0.1:${http}` };
}

test('routers of this and the previous release accept the marks of each other', async () => {
  const old = await startReplica(await released(), []);
  const replicas = [old, await startReplica({ joinCluster, ownerRouter }, [old.cluster.address])];
  for (const { cluster } of replicas)
    await vi.waitFor(() => expect(cluster.members).toHaveLength(2), 10_000);
  const paths = Array.from({ length: 99 }, (_, at) => `/${at}`);
  for (const [entry, { cluster: owner }] of [replicas, replicas.toReversed()]) {
    const path = paths.find((key) => owner.isMine(key));
    const response = await fetch(entry.url + path, { headers: { 'x-forwarded-for': CLIENT } });
    // With a mark that does not count, the entry's peer would be listed too.
    expect(await response.text()).toBe(`${owner.self.id} ${CLIENT}`);
  }
});
