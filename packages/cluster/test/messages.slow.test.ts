import { Buffer } from 'node:buffer';
import { memoryMetrics } from '@ml/metrics';
import { sleep, TimeoutError } from '@ml/runtime';
import type { Stream } from '@ml/transport';
import { expect, test } from 'vitest';
import {
  HandlerExistsError,
  MemberGoneError,
  MessageDataError,
  RemoteError,
} from '../src/index.ts';
import { changedWrites } from './support/changed-transport.ts';
import { World } from './support/world.ts';

test('a request gets the answer of the other member', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  b.cluster.handle('double', async (data, from) => [Number(data) * 2, from.name]);
  const answer = a.cluster.request(b.cluster.self, 'double', 21);
  expect(await world.runtime.settle(answer)).toEqual([42, 'a']);
});

test('data arrives as it was sent: bytes as a Buffer, dates as dates, nothing as undefined', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  b.cluster.handle('echo', (data) => data);
  const echo = (data: unknown) =>
    world.runtime.settle(a.cluster.request(b.cluster.self, 'echo', data));
  const bytes = await echo(Uint8Array.of(1, 2, 3));
  expect(Buffer.isBuffer(bytes) && bytes.toString('hex')).toBe('010203');
  expect(await echo(undefined)).toBeUndefined();
  const nested = { at: new Date(5), list: [null, true, 1.5, 'é'], 7: -1 };
  expect(await echo(nested)).toEqual(nested);
  expect(await echo({ left: undefined })).toEqual({});
});

test('a request fails with what went wrong', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const request = (topic: string, data?: unknown) =>
    world.runtime.settle(a.cluster.request(b.cluster.self, topic, data, { timeoutMs: 1000 }));
  b.cluster.handle('fail', () => {
    throw new TypeError('no such customer');
  });
  b.cluster.handle('wait', () => new Promise(() => {}));
  b.cluster.handle('strange', () => () => {});
  await expect(request('fail')).rejects.toThrow(new RemoteError('no such customer'));
  await expect(request('unknown')).rejects.toThrow('no handler for "unknown"');
  await expect(request('strange')).rejects.toThrow('cannot be sent');
  await expect(request('wait')).rejects.toThrow(TimeoutError);
  await expect(request('wait', () => {})).rejects.toThrow(MessageDataError);
  expect(() => b.cluster.handle('wait', () => {})).toThrow(HandlerExistsError);
});

test('a missing handler is told from a handler that passes on such an error', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  b.cluster.handle('forward', () => b.cluster.request(a.cluster.self, 'unknown', 1));
  for (const { cluster } of [a, b]) {
    const request = (topic) => world.runtime.settle(cluster.request(b.cluster.self, topic, 1));
    await expect(request('unknown')).rejects.toMatchObject({ reason: 'no-handler' });
    await expect(request('forward')).rejects.toMatchObject({
      reason: 'failed',
      message: expect.stringContaining('no handler'),
    });
  }
});

test('an error with a very long message arrives, too', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  b.cluster.handle('fail', () => {
    throw new Error('x'.repeat(20_000_000));
  });
  const request = a.cluster.request(b.cluster.self, 'fail', 1);
  await expect(world.runtime.settle(request)).rejects.toThrow(/^x{10000}$/);
});

test('a request whose signal has fired is not sent', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  let calls = 0;
  for (const { cluster } of [a, b]) cluster.handle('count', () => (calls += 1));
  const options = { signal: AbortSignal.abort(new RangeError('too late')) };
  for (const { cluster } of [a, b]) {
    const request = a.cluster.request(cluster.self, 'count', 1, options);
    await expect(world.runtime.settle(request)).rejects.toThrow('too late');
  }
  await world.runtime.runFor(100);
  expect(calls).toBe(0);
});

test('a request of a member that has left fails at once', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  b.cluster.handle('wait', () => new Promise(() => {}));
  const { self } = b.cluster;
  const early = a.cluster.request(self, 'wait', 1, { timeoutMs: 0 });
  const outcome = expect(early).rejects.toThrow(MemberGoneError);
  await world.runtime.settle(a.cluster.leave());
  await outcome;
  await expect(a.cluster.request(self, 'wait', 1)).rejects.toThrow(MemberGoneError);
});

test('a request to a member that is killed fails at once', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const { self } = b.cluster;
  b.cluster.handle('wait', () => new Promise(() => {}));
  const request = a.cluster.request(self, 'wait', 1);
  await world.runtime.runFor(10);
  b.kill();
  const at = world.runtime.now;
  await expect(world.runtime.settle(request)).rejects.toThrow(MemberGoneError);
  expect(world.runtime.now - at).toBeLessThan(100);
  await expect(a.cluster.request(self, 'wait', 1)).rejects.toThrow(MemberGoneError);
  expect(a.cluster.send(self, 'wait', 1)).toBe(false);
});

test('messages arrive in order, and a broadcast reaches all others', async () => {
  const world = new World();
  const [a, b, c] = await world.start(['a', 'b', 'c']);
  const seen = [a, b, c].map(({ cluster }) => {
    const list: unknown[] = [];
    cluster.handle('count', (data) => list.push(data));
    return list;
  });
  const expected = Array.from({ length: 5000 }, (_, at) => at);
  for (const at of expected) a.cluster.broadcast('count', at);
  await world.runtime.runFor(1000);
  expect(seen).toEqual([[], expected, expected]);
});

test('a message to the owner of a key arrives, also if that is the sender', async () => {
  const world = new World();
  const all = await world.start(['a', 'b', 'c']);
  const seen: unknown[] = [];
  for (const { cluster } of all) cluster.handle('count', (data) => seen.push(data));
  const [{ cluster }] = all;
  const keys = Array.from({ length: 20 }, (_, at) => `key-${at}`);
  for (const key of keys) expect(cluster.send(cluster.owner(key), 'count', key)).toBe(true);
  // Never before the call returns, whoever the receiver is.
  expect(seen).toEqual([]);
  await world.runtime.runFor(100);
  expect(new Set(seen)).toEqual(new Set(keys));
});

test('messages wait for a handler after the start, unless there are too many', async () => {
  const world = new World();
  const [a] = await world.start(['a']);
  for (const count of [1000, 1001]) {
    const { cluster } = await world.runtime.settle(world.startOne('b'));
    await world.runtime.runFor(100);
    for (let at = 0; at < count; at += 1) a.cluster.send(cluster.self, 'news', at);
    await world.runtime.runFor(100);
    let seen = 0;
    cluster.handle('news', () => (seen += 1));
    await world.runtime.runFor(100);
    expect(seen).toBe(count > 1000 ? 0 : count);
  }
});

test('what a member sends right before it leaves still arrives', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const seen: unknown[] = [];
  a.cluster.handle('last', (data) => seen.push(data));
  const data = new Uint8Array(1_000_000);
  for (let at = 0; at < 10; at += 1) b.cluster.send(a.cluster.self, 'last', data);
  await world.runtime.settle(b.cluster.leave());
  await world.runtime.settle(b.cluster.close());
  await world.runtime.runFor(1000);
  expect(seen).toHaveLength(10);
});

test('a frozen member costs its queue at most, and does not delay the others', async () => {
  const world = new World();
  const [a, b, c] = await world.start(['a', 'b', 'c']);
  let seen = 0;
  c.cluster.handle('news', () => {
    seen += 1;
  });
  b.cluster.handle('news', () => {});
  const { self } = b.cluster;
  b.freeze();
  const data = new Uint8Array(100_000);
  for (let at = 0; at < 200; at += 1) {
    a.cluster.broadcast('news', data);
    await world.runtime.runFor(5);
    expect(seen).toBe(at + 1);
  }
  expect(a.cluster.send(self, 'news', data)).toBe(false);
  expect(a.log.lines).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining('dropped a message') }),
  );
});

test('messages that wait for a member that stays dead are counted as dropped', async () => {
  const world = new World();
  const metrics = memoryMetrics();
  const [a] = await world.start(['a'], { metrics });
  const [b] = await world.start(['b']);
  b.freeze();
  for (let at = 0; at < 100; at += 1) a.cluster.broadcast('news', new Uint8Array(100_000));
  await world.runtime.runFor(30_000 + 65_000);
  expect(metrics.value('ml_cluster_messages_dropped_total')).toBeGreaterThan(90);
  expect(a.log.lines).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining('it is gone') }),
  );
});

test('gossip packets take the lasting connection too', async () => {
  const world = new World();
  await world.start(['a', 'b', 'c']);
  const before = world.network.totalTraffic();
  await world.runtime.runFor(10_000);
  expect(world.network.totalTraffic().sentPackets).toEqual(before.sentPackets);
});

test('clusters with different labels exchange no messages', async () => {
  const world = new World();
  const [a] = await world.start(['a'], { label: 'one' });
  const [b] = await world.start(['b'], { label: 'two' });
  expect(a.cluster.members).toHaveLength(1);
  expect(a.cluster.send(b.cluster.self, 'any', 1)).toBe(false);
});

test('a connection that a firewall has forgotten is opened again', async () => {
  const world = new World();
  const inner = world.network.transport({ host: '10.0.1.1', port: 7946 });
  let newest: Stream | undefined;
  let forgotten: Stream | undefined;
  const transport = changedWrites(inner, async (stream, bytes) => {
    newest = stream;
    if (stream !== forgotten) await stream.write(bytes);
  });
  const [b] = await world.start(['b']);
  const a = await world.runtime.settle(world.startOne('a', { transport }));
  await world.runtime.runFor(3000);
  const seen: unknown[] = [];
  b.cluster.handle('news', (data) => seen.push(data));
  a.cluster.broadcast('news', 1);
  await world.runtime.runFor(100);
  forgotten = newest;
  a.cluster.broadcast('news', 2);
  await world.runtime.runFor(25_000);
  a.cluster.broadcast('news', 3);
  await world.runtime.runFor(100);
  expect(seen).toEqual([1, 2, 3]);
});

test('a member that needs minutes for its backlog gets all of it', async () => {
  const world = new World();
  const { runtime } = world;
  const [b] = await world.start(['b']);
  const inner = world.network.transport({ host: '10.0.1.1', port: 7946 });
  let arrivesAt = 0;
  let isSlow: boolean = false;
  // The system takes all at once, but the other member reads only ten batches a second.
  const transport = changedWrites(inner, async (stream, bytes) => {
    arrivesAt = isSlow ? Math.max(arrivesAt, runtime.now) + 100 : runtime.now;
    runtime.timers.after(arrivesAt - runtime.now, () => void stream.write(bytes).catch(() => {}));
  });
  const a = await runtime.settle(world.startOne('a', { transport }));
  await runtime.runFor(3000);
  const seen: unknown[] = [];
  b.cluster.handle('news', (data) => seen.push(data));
  isSlow = true;
  const sent = Array.from({ length: 1000 }, (_, at) => at);
  for (const at of sent) {
    a.cluster.send(b.cluster.self, 'news', at);
    await runtime.runFor(1);
  }
  await runtime.runFor(200_000);
  expect(seen).toEqual(sent);
});

class Money {
  readonly #cents = 250;
  toJSON() {
    return { cents: this.#cents };
  }
}

test.each(['a', 'b'])(
  'a value reaches a handler in %s as a copy, and one that would lose data is refused',
  async (name) => {
    const world = new World();
    const [a, b] = await world.start(['a', 'b']);
    const { cluster } = name === 'a' ? a : b;
    const seen: unknown[] = [];
    cluster.handle('echo', (data) => data);
    cluster.handle('map', () => new Map([[1, 2]]));
    cluster.handle('news', (data) => seen.push(data));
    const request = (topic: string, data?: unknown) =>
      world.runtime.settle(a.cluster.request(cluster.self, topic, data));
    const sent = [new Money(), { gone: undefined }, undefined, Uint8Array.of(1).buffer, Number.NaN];
    expect(await request('echo', sent)).toStrictEqual([
      { cents: 250 },
      {},
      null,
      Buffer.of(1),
      Number.NaN,
    ]);
    expect(sent[0]).toBeInstanceOf(Money);
    const circular: unknown[] = [];
    circular.push(circular);
    const lossy = [new Map([[1, 2]]), new Set([1]), new Error('x'), /x/, new Date('x')];
    for (const bad of [...lossy, 1n, circular, () => {}])
      await expect(request('echo', { bad })).rejects.toThrow(MessageDataError);
    await expect(request('map')).rejects.toThrow('an instance of Map');
    const state = { visits: 1 };
    a.cluster.send(cluster.self, 'news', state);
    state.visits = 2;
    await world.runtime.runFor(10);
    expect(seen).toEqual([{ visits: 1 }]);
  },
);

test('each request times out at its own limit', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  b.cluster.handle('wait', () => new Promise(() => {}));
  const begin = world.runtime.now;
  const tookMs = [3000, 100, 1000].map((timeoutMs) =>
    a.cluster
      .request(b.cluster.self, 'wait', 1, { timeoutMs })
      .catch(() => Math.round(world.runtime.now - begin)),
  );
  expect(await world.runtime.settle(Promise.all(tookMs))).toEqual([3000, 100, 1000]);
});

test('leave() waits for the handlers of requests and messages, although broadcasts keep coming', async () => {
  const world = new World();
  const { runtime } = world;
  const [a, b] = await world.start(['a', 'b']);
  let isSaved: boolean = false;
  b.cluster.handle('report', () => sleep(runtime, 2000).then(() => 'the answer'));
  b.cluster.handle('save', async () => {
    await sleep(runtime, 3000);
    isSaved = true;
  });
  b.cluster.handle('news', () => sleep(runtime, 100));
  using _news = runtime.timers.every(20, () => a.cluster.broadcast('news', 1));
  const answer = a.cluster.request(b.cluster.self, 'report', 0);
  a.cluster.broadcast('save', 0);
  await runtime.runFor(100);
  const begin = runtime.now;
  await runtime.settle(b.cluster.leave());
  expect(isSaved).toBe(true);
  expect(runtime.now - begin).toBeLessThan(4000);
  expect(await answer).toBe('the answer');
});

test('leave() gives up on a handler at its time limit, and says so', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  b.cluster.handle('wait', () => new Promise(() => {}));
  a.cluster.broadcast('wait', 0);
  await world.runtime.runFor(100);
  const begin = world.runtime.now;
  await world.runtime.settle(b.cluster.leave({ timeoutMs: 500 }));
  expect(world.runtime.now - begin).toBeLessThan(1000);
  expect(b.log.lines).toContainEqual(
    expect.objectContaining({
      level: 'warn',
      fields: expect.objectContaining({ runningHandlers: 1 }),
    }),
  );
});

test('an id in place of the receiver is refused, not taken for a member that is gone', async () => {
  const [a, b] = await new World().start(['a', 'b']);
  const id = b.cluster.self.id as never;
  expect(() => a.cluster.send(id, 'topic', 1)).toThrow('send: the receiver is not a member');
  await expect(a.cluster.request(id, 'topic', 1)).rejects.toThrow('the receiver is not a member');
});
