import { seededRandom } from '@ml/runtime';
import { expect, test } from 'vitest';
import type { Cluster, ClusterEvent } from '../src/index.ts';
import { RejectingFirewall } from './support/rejecting-firewall.ts';
import { type Process, World } from './support/world.ts';

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

/** The messages on the topic `news`, and the events, from now on. */
function listen(cluster: Cluster) {
  const news: unknown[] = [];
  const events: ClusterEvent[] = [];
  cluster.handle('news', (data) => news.push(data));
  void (async () => {
    for await (const event of cluster.events()) events.push(event);
  })();
  return { news, events, losses: () => events.filter(({ type }) => type === 'dropped') };
}

/** Broadcasts 0, 1, 2 and so on. The result stops that, and says how many were sent. */
function broadcastEvery(ms: number, world: World, { cluster }: Process): () => number {
  let count = 0;
  const timer = world.runtime.timers.every(ms, () => cluster.broadcast('news', count++));
  return () => {
    timer[Symbol.dispose]();
    return count;
  };
}

/** Calls `to` ten times a second for `ms`, and expects each answer. */
async function expectAnswers(world: World, from: Process, to: Process, ms: number): Promise<void> {
  const answers: Promise<unknown>[] = [];
  for (const at of range(ms / 100)) {
    answers.push(from.cluster.request(to.cluster.self, 'echo', at).catch(String));
    await world.runtime.runFor(100);
  }
  expect(await world.runtime.settle(Promise.all(answers))).toEqual(range(ms / 100));
}

test.each([1, 2, 3, 4])(
  'pauses, partitions and broken links lose, double and reorder no message (seed %i)',
  async (seed) => {
    const world = new World(seed);
    const random = seededRandom(seed);
    const [a, b, c] = await world.start(['a', 'b', 'c']);
    const listeners = [listen(b.cluster), listen(c.cluster)];
    const stop = broadcastEvery(100, world, a);
    const faults = [
      () => b.freeze(),
      () => world.network.partition([a.host, c.host], [b.host]),
      () => world.network.partition([a.host], [b.host]),
      () => world.network.block([b.host], [a.host]),
    ];
    for (const begin of random.shuffle(faults)) {
      const fault = begin();
      await world.runtime.runFor(1000 + random.int(12_000));
      fault[Symbol.dispose]();
      await world.runtime.runFor(random.int(5000));
    }
    const count = stop();
    await world.runtime.runFor(20_000);
    for (const { news, losses } of listeners) {
      expect(news).toEqual(range(count));
      expect(losses()).toEqual([]);
    }
  },
);

test('a receiver is told how many messages of which topic did not fit into the queue', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const { news, losses } = listen(b.cluster);
  for (const _ of range(20)) a.cluster.broadcast('news', new Uint8Array(1_000_000));
  await world.runtime.runFor(5000);
  expect(news).toHaveLength(16);
  expect(losses()).toEqual([{ type: 'dropped', count: 4, topic: 'news', from: a.cluster.self }]);
});

test('a receiver that was away for over a minute is told that it missed messages', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const { news, losses } = listen(b.cluster);
  const cut = world.network.partition([a.host], [b.host]);
  await world.runtime.runFor(70_000);
  a.cluster.broadcast('news', 'lost');
  cut[Symbol.dispose]();
  await world.runtime.runFor(35_000);
  a.cluster.broadcast('news', 'again');
  await world.runtime.runFor(100);
  expect(news).toEqual(['again']);
  expect(losses()).toMatchObject([{ from: { name: 'a' } }]);
});

test('a request that has failed is not delivered when the partition heals', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const { news } = listen(b.cluster);
  const cut = world.network.partition([a.host], [b.host]);
  const request = a.cluster.request(b.cluster.self, 'news', 'request');
  a.cluster.broadcast('news', 'message');
  await expect(world.runtime.settle(request)).rejects.toThrow('is gone');
  await world.runtime.runFor(3000);
  cut[Symbol.dispose]();
  await world.runtime.runFor(10_000);
  expect(news).toEqual(['message']);
});

test('no call fails when a link breaks, when its relay crashes, or when it heals', async () => {
  const world = new World();
  const [a, b, ...relays] = await world.start(['a', 'b', 'c', 'd']);
  b.cluster.handle('echo', (data) => data);
  const cut = world.network.partition([a.host], [b.host]);
  await expectAnswers(world, a, b, 5000);
  const used = relays.find(({ cluster }) =>
    a.log.lines.some(({ fields }) => 'via' in fields && fields.via === cluster.self.id),
  );
  expect(used).toBeDefined();
  used?.kill();
  await expectAnswers(world, a, b, 5000);
  cut[Symbol.dispose]();
  await expectAnswers(world, a, b, 10_000);
  for (const relay of relays) if (relay !== used) relay.freeze();
  const begin = world.runtime.now;
  await world.runtime.settle(a.cluster.request(b.cluster.self, 'echo', 1));
  expect(world.runtime.now - begin).toBeLessThan(10);
});

test('a firewall that rejects one link fails no call and removes no member', async () => {
  const world = new World();
  const firewall = new RejectingFirewall(world.network);
  const start = async (host: string) => {
    const options = { join: ['10.0.1.1:7946'], transport: firewall.transport(host) };
    return (await world.start([host], options))[0];
  };
  const [a, b] = [await start('10.0.1.1'), await start('10.0.1.2'), await start('10.0.1.3')];
  b.cluster.handle('echo', (data) => data);
  const { events } = listen(a.cluster);
  firewall.reject('10.0.1.1', '10.0.1.2');
  await expectAnswers(world, a, b, 10_000);
  expect(events).toEqual([]);
});

test('a large message arrives over a link on which it takes many seconds', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const { news } = listen(b.cluster);
  world.network.setLink(a.host, b.host, { latencyMs: [200, 200] });
  a.cluster.broadcast('news', new Uint8Array(8_000_000));
  await world.runtime.runFor(15_000);
  expect(news).toHaveLength(1);
});
