import { once } from 'node:events';
import { expect, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { ownerRouter } from '../../src/adapters/http/node-router.ts';
import { joinCluster } from '../../src/index.ts';
import { WebFleet } from '../support/web-fleet.ts';

const CURE = 'listen on a port of its own';

function route({ cluster, server }, closeMovedSockets?: boolean) {
  const router = ownerRouter(cluster, { key: () => 'lobby', closeMovedSockets });
  server.on('request', (request, response) =>
    router.middleware(request, response, () => response.end(cluster.self.id)),
  );
  server.on(
    'upgrade',
    router.upgrade((_request, socket) => socket.destroy()),
  );
  const warn = vi.spyOn(cluster.kv.runtime.log, 'warn').mockImplementation(() => {});
  return () => warn.mock.calls.map(([{ err }, message]) => err?.message ?? message).join('\n');
}

/** Three members, in the order in which they own the key. The first announces the port of the second. */
async function start(closeMovedSockets?: boolean) {
  const fleet = await WebFleet.start(3, () => {});
  const [owner, sharer, third] = fleet.members[0].cluster
    .owners('lobby', 3)
    .map(({ id }) => fleet.members.find(({ cluster }) => cluster.self.id === id))
    .map((member) => ({ logs: route(member, closeMovedSockets), ...member }));
  const { http } = sharer.cluster.self.meta;
  owner.cluster.setMeta({ http });
  for (const { cluster } of [sharer, third])
    await vi.waitFor(() => expect(cluster.owner('lobby').meta).toEqual({ http }), 10_000);
  return Object.assign(fleet, { owner, sharer, third });
}

test('with closeMovedSockets, no member forwards to an address that two announce', async () => {
  await using fleet = await start(true);
  const refusals = [fleet.sharer, fleet.third].map(async ({ url, logs }) => {
    const [{ status }, [error]] = await Promise.all([
      fetch(url),
      once(new WebSocket(url), 'error'),
    ]);
    expect([status, error.message]).toEqual([502, 'Unexpected server response: 502']);
    expect(logs()).toContain(CURE);
    expect(logs()).toContain(new URL(fleet.sharer.url).host);
  });
  await Promise.all(refusals);
});

test.for([undefined, false])('with closeMovedSockets: %s, it only warns', async (option) => {
  await using fleet = await start(option);
  for (const { url, logs } of [fleet.sharer, fleet.third]) {
    expect(await (await fetch(url)).text()).toBe(fleet.sharer.cluster.self.id);
    expect(logs()).toContain(CURE);
  }
});

test('a request waits for a predecessor at the same HTTP address to go', async () => {
  await using fleet = await start(true);
  const { owner, sharer } = fleet;
  const answer = fetch(sharer.url);
  await once(sharer.server, 'request');
  sharer.cluster.kv.memberlist.declareDead(owner.cluster.self.id);
  await owner.kill();
  expect(await (await answer).text()).toBe(sharer.cluster.self.id);
  expect(sharer.logs()).not.toContain(CURE);
});

test('a successor at the same gossip address serves while a slow detector lists its predecessor', async () => {
  await using fleet = await WebFleet.start(2, () => {});
  const [crashed, entry] = fleet.members[0].cluster
    .owners('lobby', 2)
    .map(({ id }) => fleet.members.find(({ cluster }) => cluster.self.id === id));
  const { address, self } = crashed.cluster;
  await crashed.cluster.close();
  await using cluster = await joinCluster({
    host: '127.0.0.1',
    port: Number(address.split(':')[1]),
    join: entry.cluster.address,
    detector: 'grafana',
    meta: self.meta,
  });
  crashed.server.on('request', (_request, response) => response.end(cluster.self.id));
  const logs = route(entry, true);
  await vi.waitFor(() => expect(entry.cluster.members).toHaveLength(3), 10_000);
  expect(await (await fetch(entry.url)).text()).toBe(cluster.self.id);
  expect(logs()).not.toContain(CURE);
});
