import { describe, expect, test } from 'vitest';
import { Replicated } from '../support/replicated.ts';
import { cluster, KEYS } from '../support/stores.ts';

const range = (from, to) => Array.from({ length: to - from + 1 }, (_, at) => from + at);

async function started(count, optionsOf = () => ({})) {
  const ring = new Replicated(1, (n) => ({
    replicas: 3,
    config: { numTokens: 16 },
    ...optionsOf(n),
  }));
  for (const n of range(1, count)) await ring.start(n, [1, 2, 3]);
  await ring.time.runFor(30_000);
  await ring.time.settle(ring.member(1).ready({ minInstances: count }));
  return ring;
}

async function holdersOf(member, key) {
  const holders = [];
  await member.write(key, async (instance) => void holders.push(instance));
  return holders;
}

test('a write goes to one instance in each zone', async () => {
  const ring = await started(6, (n) => ({ instance: { zone: 'abc'[n % 3] } }));
  for (const key of KEYS) {
    const holders = await holdersOf(ring.member(1), key);
    expect([holders.length, new Set(holders.map(({ zone }) => zone)).size]).toEqual([3, 3]);
  }
});

test('a read finds each write after a scale-up, and while an instance is down', async () => {
  const ring = await started(3);
  const stored = new Map();
  for (const key of KEYS) stored.set(key, (await holdersOf(ring.member(1), key)).slice(0, 2));
  for (const n of range(4, 8)) await ring.start(n, [1]);
  await ring.time.runFor(30_000);
  await ring.end(2, 'shutdown');
  await ring.time.settle(ring.member(8).ready({ minInstances: 8 }));
  for (const [key, holders] of stored) {
    const answers = await ring
      .member(8)
      .read(async ({ id }) => holders.some((one) => one.id === id));
    expect(answers, key).toContain(true);
  }
});

test('after a stop of all instances, a read rejects until all are back', async () => {
  const ring = await started(5);
  for (const n of range(1, 5)) await ring.end(n, 'shutdown');
  for (const n of range(1, 3)) await ring.start(n, [1, 2, 3]);
  const member = ring.member(1);
  await ring.time.settle(member.ready());
  const all = member.ready({ minInstances: 5, timeoutMs: 0 });
  await ring.time.runFor(60_000);
  await expect(member.read(async () => {})).rejects.toThrow('ring.ready({ minInstances })');
  for (const n of [4, 5]) await ring.start(n, [1]);
  await ring.time.settle(all);
  expect(await member.read(async () => {})).toHaveLength(4);
});

test('a process that restarts while a zone is down can read', async () => {
  const ring = await started(6, (n) => ({ instance: { zone: 'abc'[n % 3] } }));
  for (const n of [3, 6]) await ring.end(n, 'close');
  await ring.end(4, 'shutdown');
  await ring.time.runFor(60_000);
  await ring.start(4, [1]);
  await ring.time.settle(ring.member(4).ready({ minInstances: 6 }));
  expect(await ring.member(4).read(async () => {})).toHaveLength(4);
});

test('in two zones, a new instance waits for its keys too', async () => {
  const ring = await started(4, (n) => ({ instance: { zone: 'ab'[n % 2] } }));
  await ring.start(5, [1]);
  await ring.time.runFor(10_000);
  expect(ring.member(1).ring.instance('5').tokens.isEmpty).toBe(true);
});

test('no warning advises a zone', async () => {
  const { start, warnings } = cluster();
  await start(1, [], { replicas: 3 });
  expect(warnings()).toEqual([]);
});

test('a Response that is not ok counts as a failure', async () => {
  const member = (await started(3)).member(1);
  const failing =
    (ids) =>
    async ({ id }) =>
      new Response(null, { status: ids.includes(id) ? 503 : 204 });
  await member.write('key', failing(['1']));
  await expect(member.write('key', failing(['1', '2']))).rejects.toThrow('HTTP status 503');
  await expect(member.read(failing(['1', '2']))).rejects.toThrow('HTTP status 503');
});

describe('a new instance', () => {
  const hasKeys = (ring, n) => !ring.member(1).ring.instance(`${n}`).tokens.isEmpty;

  test('is ready at once, and takes keys after a heartbeat timeout', async () => {
    const ring = await started(3);
    await ring.start(4, [1]);
    await ring.time.runFor(12_000);
    expect([await ring.member(4).waitingFor(), hasKeys(ring, 4)]).toEqual([undefined, false]);
    await ring.time.runFor(6000);
    expect(hasKeys(ring, 4)).toBe(true);
  });

  test('takes no keys on the small side of a partition, and says what it waits for', async () => {
    const ring = await started(3);
    ring.partition([1, 4]);
    await ring.start(4, [1]);
    await ring.time.runFor(120_000);
    expect(await ring.member(4).waitingFor()).toContain('no heartbeats from "2", "3"');
    expect(hasKeys(ring, 4)).toBe(false);
    ring.partition([]);
    await ring.time.runFor(120_000);
    expect([await ring.member(4).waitingFor(), hasKeys(ring, 4)]).toEqual([undefined, true]);
  });

  test('that stops before it has had keys leaves no entry', async () => {
    const ring = await started(3);
    await ring.start(4, [1]);
    await ring.time.runFor(5000);
    await ring.end(4, 'shutdown');
    await ring.time.runFor(5000);
    expect(ring.member(1).ring.instances).toHaveLength(3);
  });
});

describe('refusals', () => {
  test.each([
    [{ replicas: 0 }, 'replicas is 0'],
    [{ replicas: 3, config: { replicationFactor: 2 } }, 'remove config.replicationFactor'],
    [{ replicas: 3, config: { unregisterOnShutdown: true } }, 'remove config.unregisterOnShutdown'],
  ])('%j', async (options, message) => {
    await expect(cluster().start(1, [], options)).rejects.toThrow(message);
  });

  test('of write() and read()', async () => {
    const [{ ring: plain }] = await cluster().grow(1);
    const [{ ring }] = await cluster().grow(1, { replicas: 1 });
    const send = async () => {};
    await expect(plain.write('key', send)).rejects.toThrow('the option replicas');
    await expect(plain.read(send)).rejects.toThrow('the option replicas');
    await expect(ring.write(42, send)).rejects.toThrow('{ id }');
    await expect(ring.read('key', send)).rejects.toThrow('use a function');
    await expect(ring.read(send, { timeoutMs: 1 })).rejects.toThrow('timeoutMs');
  });
});
