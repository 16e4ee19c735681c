import { expect, test } from 'vitest';
import { EventFeeds } from '../../src/http/api/event-feed.ts';
import { SimCluster } from '../support/cluster.ts';
import { pagesOf } from '../support/pages.ts';

test('a reader that is too slow loses events, is told how many, and costs no more memory', async () => {
  await using cluster = new SimCluster();
  const { watch } = cluster.add('a');
  await cluster.start();
  const ring = watch.ring();
  if (ring === undefined) return expect.unreachable();
  const feeds = new EventFeeds(watch);
  const gone = new AbortController();
  const events = feeds.read(ring, gone.signal);
  expect((await events.next()).value).toMatch(/^event: cluster\n/);
  // One event each second, and room for 200.
  await cluster.runtime.runFor(1_000_000);
  const names: string[] = [];
  let missed = 0;
  while (missed === 0) {
    const text = String((await events.next()).value);
    names.push(/^event: (\w+)/.exec(text)?.[1] ?? '');
    missed = Number(/^event: missed\ndata: \{"count":(\d+)\}/.exec(text)?.[1] ?? 0);
  }
  expect(names).toHaveLength(201);
  expect(missed).toBeGreaterThanOrEqual(800);
  gone.abort();
  expect((await events.next()).done).toBe(true);
  expect(feeds.readers).toBe(0);
});

test('an idle ring sends no instance, and after a crash the events keep up with /instances', async () => {
  await using cluster = new SimCluster();
  const [a, , c] = ['a', 'b', 'c'].map((name) =>
    cluster.add(name, { config: { ring: { replicationFactor: 3, numTokens: 8 } } }),
  );
  await cluster.start(20_000);
  const app = pagesOf(a, cluster);
  const load = async () => (await app.inject('/api/v1/instances')).json();
  const lasting = (all) => all.map(({ ring, gossip, ...rest }) => [rest, ring.state, gossip.state]);
  let shown = await load();
  const names = new Set();
  const gone = new AbortController();
  const reading = (async () => {
    for await (const text of new EventFeeds(a.watch).read(a.watch.ring(), gone.signal)) {
      const [, name, json] = /^event: (\w+)\ndata: (.*)/.exec(text);
      const data = JSON.parse(json);
      names.add(name);
      if (name === 'instance') shown = shown.map((one) => (one.id === data.id ? data : one));
    }
  })();
  await cluster.runtime.runFor(60_000);
  expect([...names]).toEqual(['cluster', 'heartbeat']);
  expect(shown[0].safeToRestart).toBe(true);
  cluster.network.kill(c.ip);
  await cluster.runtime.runFor(50_000);
  expect(shown[0].safeToRestart).toBe(false);
  expect(lasting(shown)).toEqual(lasting(await load()));
  gone.abort();
  await reading;
});
