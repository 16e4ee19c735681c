import { expect, test } from 'vitest';
import { z } from 'zod';
import { World, warningsOf } from './support/world.ts';

async function three() {
  const world = new World();
  const processes = await world.start(['a', 'b', 'c']);
  const [a, b, c] = processes.map(({ cluster }) => cluster);
  const heard: unknown[] = [];
  const listen = (cluster, channel, name = cluster.self.name) =>
    world.runtime.settle(cluster.subscribe(channel, (data) => heard.push(`${name} ${data}`)));
  return { world, processes, a, b, c, heard, listen };
}

test('every listener gets each message in order, the publisher’s own too, until it unsubscribes', async () => {
  const { world, a, b, c, heard, listen } = await three();
  const first = await listen(b, 'doc', 'b1');
  await listen(b, 'doc', 'b2');
  await listen(a, 'doc');
  expect(c.subscribers('doc').map(({ name }) => name)).toEqual(['a', 'b']);
  a.publish('doc', 1);
  a.publish('doc', 2);
  await world.runtime.runFor(50);
  first.unsubscribe();
  c.publish('doc', 3);
  await world.runtime.runFor(50);
  expect(heard.slice(0, 6)).toEqual(['a 1', 'a 2', 'b1 1', 'b2 1', 'b1 2', 'b2 2']);
  expect(heard.slice(6).sort((one, other) => one.localeCompare(other))).toEqual(['a 3', 'b2 3']);
});

test('a message travels only to members that subscribe', async () => {
  const { world, processes, a, b, listen } = await three();
  const subscription = await listen(b, 'doc');
  const bytesOfPublish = () => {
    void Promise.resolve().then(() => a.publish('doc', 'x'.repeat(100_000)));
    return world.bytesDuring(100);
  };
  await world.runtime.runFor(100);
  expect(await bytesOfPublish()).toSatisfy((bytes) => bytes > 100_000 && bytes < 110_000);
  subscription.unsubscribe();
  await world.runtime.runFor(100);
  expect(await bytesOfPublish()).toBeLessThan(10_000);
  expect([a.subscribers('doc'), processes.flatMap(warningsOf)]).toEqual([[], []]);
});

test('a new member reaches the subscribers that it knows from its first moment', async () => {
  const { world, a, heard } = await three();
  const names = Array.from({ length: 5000 }, (_, at) => `doc-${at}`);
  await world.runtime.settle(
    Promise.all(names.map((name) => a.subscribe(name, (data) => heard.push(data)))),
  );
  const joining = world.startOne('new').then(({ cluster }) => {
    cluster.publish('doc-0', 'early');
    return cluster;
  });
  const late = await world.runtime.settle(joining);
  await world.runtime.runFor(1000);
  expect(heard).toEqual(['early']);
  expect(names.every((name) => late.subscribers(name).length === 1)).toBe(true);
});

test('after a partition a subscriber gets what it missed, or hears that it has', async () => {
  const { world, processes, a, b, heard, listen } = await three();
  await listen(b, 'old');
  const drops: unknown[] = [];
  void (async () => {
    for await (const event of b.events()) if (event.type === 'dropped') drops.push(event.from.name);
  })();
  const cut = world.network.partition([processes[1].host], [processes[0].host, processes[2].host]);
  await world.runtime.runFor(8000);
  await listen(b, 'new');
  a.publish('old', 'held');
  a.publish('new', 'missed');
  cut[Symbol.dispose]();
  await world.runtime.runFor(15_000);
  a.publish('new', 'later');
  await world.runtime.runFor(100);
  expect(heard).toEqual(['b held', 'b later']);
  expect(drops).toContain('a');
});

test('a listener that throws is logged, and stops no other', async () => {
  const { world, processes, a, heard, listen } = await three();
  await world.runtime.settle(a.subscribe('doc', () => Promise.reject(new RangeError())));
  await listen(a, 'doc');
  a.publish('doc', 1);
  await world.runtime.runFor(10);
  expect([heard, warningsOf(processes[0])]).toEqual([
    ['a 1'],
    ['the listener of a channel failed'],
  ]);
});

test('a typed topic validates what it publishes', async () => {
  const { world, a, b, heard } = await three();
  const [ours, theirs] = [a, b].map((each) =>
    each.topic('price', z.object({ cents: z.number().default(5) })),
  );
  await world.runtime.settle(theirs.subscribe((data) => heard.push(data)));
  expect(() => ours.publish({ cents: '1' })).toThrow('does not fit its schema');
  ours.publish({});
  await world.runtime.runFor(50);
  expect([heard, ours.subscribers().length]).toEqual([[{ cents: 5 }], 1]);
});

test('a name of 1,024 characters works, and a longer one is refused', async () => {
  const { world, a, b, heard, listen } = await three();
  const name = '鍵'.repeat(1024);
  await listen(b, name);
  a.publish(name, 1);
  await world.runtime.runFor(50);
  expect(heard).toEqual(['b 1']);
  await expect(async () => b.subscribe(`${name}x`, () => {})).rejects.toThrow('1024');
  expect(() => a.publish(`${name}x`, 1)).toThrow('1024');
});
