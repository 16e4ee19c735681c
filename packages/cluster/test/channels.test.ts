import { expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { Messenger } from '../src/messages/messenger.ts';
import { World, warningsOf } from './support/world.ts';

async function three(link = {}) {
  const world = new World(1, link);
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

/** Subscribes `a` to many channels, and counts the names that are sent from then on. */
async function manyChannels(length = 45_000) {
  const parts = await three({ latencyMs: [5, 10] });
  const { world, a, heard } = parts;
  const names = Array.from({ length }, (_, at) => `doc-${at}`.padStart(40));
  const subscriptions = await world.runtime.settle(
    Promise.all(names.map((name) => a.subscribe(name, (data) => heard.push(data)))),
  );
  await world.runtime.runFor(1000);
  const sent = { total: 0, unanswered: 0, mostUnanswered: 0 };
  const { request } = Messenger.prototype;
  const spy = vi.spyOn(Messenger.prototype, 'request');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (to, topic, data, options) {
    const count = topic === '@ml/channels/change' ? data[1].length : 0;
    sent.total += count;
    sent.unanswered += count;
    sent.mostUnanswered = Math.max(sent.mostUnanswered, sent.unanswered);
    return request.call(this, to, topic, data, options).finally(() => {
      sent.unanswered -= count;
    });
  });
  const untilSent = async (count) => {
    while (sent.total < count) await world.runtime.runFor(1);
  };
  return { names, subscriptions, sent, untilSent, ...parts };
}

test('a new member gets a long list once, and a slice at a time', async () => {
  const { world, names, sent } = await manyChannels();
  const [{ cluster: late }] = await world.start(['new']);
  expect(names.every((name) => late.subscribers(name).length === 1)).toBe(true);
  expect(sent).toEqual({ total: names.length, unanswered: 0, mostUnanswered: 10_000 });
});

test.each([9000, 45_000])('no message is lost while a list of %i is on its way', async (length) => {
  const { world, names, heard } = await manyChannels(length);
  const { cluster: late } = await world.runtime.settle(world.startOne('new'));
  const published = Array.from({ length: 300 }, (_, at) => at);
  for (const each of published) {
    for (const name of [names[0], names.at(-1)]) late.publish(name, each);
    await world.runtime.runFor(1);
  }
  await world.runtime.runFor(1000);
  expect(heard).toEqual(published.flatMap((each) => [each, each]));
});

test('what changes between the slices of a list reaches the new member', async () => {
  const { world, a, names, subscriptions, untilSent, listen } = await manyChannels();
  const joining = world.startOne('new');
  await untilSent(1);
  for (const at of [0, -1]) subscriptions.at(at).unsubscribe();
  await listen(a, 'added');
  const { cluster: late } = await world.runtime.settle(joining);
  await world.runtime.runFor(1000);
  const counts = [names[0], names.at(-1), names.at(-2), 'added'].map(
    (name) => late.subscribers(name).length,
  );
  expect(counts).toEqual([0, 0, 1, 1]);
});

test('a list ends when its receiver is gone', async () => {
  const { world, names, sent, untilSent } = await manyChannels();
  const late = await world.runtime.settle(world.startOne('new'));
  await untilSent(1);
  late.kill();
  await world.runtime.runFor(30_000);
  expect(sent.total).toBeLessThan(names.length);
  expect(sent.unanswered).toBe(0);
});

test('after a partition a long list replaces the old one, and no message is lost meanwhile', async () => {
  const { world, processes, b, names, subscriptions, heard } = await manyChannels();
  const cut = world.network.partition([processes[0].host], [processes[1].host, processes[2].host]);
  await world.runtime.runFor(8000);
  subscriptions[0].unsubscribe();
  cut[Symbol.dispose]();
  const published = Array.from({ length: 3000 }, (_, at) => at);
  for (const each of published) {
    b.publish(names.at(-1), each);
    await world.runtime.runFor(5);
  }
  await world.runtime.runFor(1000);
  expect(heard).toEqual(published);
  expect([names[0], names.at(-1)].map((name) => b.subscribers(name).length)).toEqual([0, 1]);
});

test('a member that is heard before it can be reached again gets the list', async () => {
  const counts: number[][] = [];
  for (let seed = 1; seed <= 12; seed += 1) {
    const world = new World(seed, { latencyMs: [5, 10] });
    const [c, a, b] = await world.start(['c', 'a', 'b']);
    const old = await world.runtime.settle(a.cluster.subscribe('old', () => {}));
    const cut = world.network.block([a.host], [b.host, c.host]);
    await world.runtime.runFor(12_000);
    old.unsubscribe();
    await world.runtime.settle(a.cluster.subscribe('new', () => {}));
    cut[Symbol.dispose]();
    await world.runtime.runFor(15_000);
    for (const { cluster } of [b, c])
      counts.push(['old', 'new'].map((name) => cluster.subscribers(name).length));
  }
  expect(counts).toEqual(counts.map(() => [0, 1]));
});

test.each([9000, 45_000])('a member that was paused skips none of %i channels', async (length) => {
  const { world, processes, b, names, heard } = await manyChannels(length);
  const pause = processes[1].freeze();
  await world.runtime.runFor(10_000);
  pause[Symbol.dispose]();
  const published = Array.from({ length: 1500 }, (_, at) => at);
  for (const each of published) {
    for (const name of [names[0], names.at(-1)]) b.publish(name, each);
    await world.runtime.runFor(1);
  }
  await world.runtime.runFor(1000);
  expect(heard).toEqual(published.flatMap((each) => [each, each]));
});

test('a list that takes a little longer than a request may is sent once', async () => {
  const { world, processes, names, sent } = await manyChannels();
  world.network.setLink(processes[0].host, '10.0.0.4', { latencyMs: 5, bytesPerSecond: 380_000 });
  const { cluster: late } = await world.runtime.settle(world.startOne('new'));
  late.publish('other', 1);
  await world.runtime.runFor(30_000);
  expect(sent.total).toBe(names.length);
});
