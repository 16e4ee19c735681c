import { sleep } from '@ml/runtime';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { LwwMap } from '../../src/index.ts';
import { portOf } from '../../src/internal.ts';
import { VALUES_KEY, valuesCodec } from '../../src/values/codec.ts';
import { mapCodec, PORT, put, TestCluster } from '../support/cluster.ts';
import { memoryFile } from '../support/memory-file.ts';

/** Version 1, as it must always open. */
const SAVED = `{"format":"ml-values","version":1,"label":"","crc32":1531693932}
{"kept":{"v":{"on":true},"t":5},"gone":{"t":7,"d":true}}
`;

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.close());

const start = (valuesFile, seed?: number) =>
  cluster.start({
    config: { join: seed ? [`10.0.0.${seed}:${PORT}`] : [] },
    more: { valuesFile },
  });
const logged = (text: string) => cluster.log.lines.filter(({ message }) => message.includes(text));

test('values are saved within a second, and at once when the member closes', async () => {
  const file = memoryFile();
  const { kv } = await start(file);
  await kv.values().set('early', 1);
  await cluster.runtime.runFor(500);
  expect(file.text).toContain('early');
  await kv.values().set('late', 2);
  await cluster.settle(kv.close());
  expect(await (await start(file)).kv.values().list()).toHaveLength(2);
  expect(logged('are lost')).toEqual([]);
});

test('a member that closes during the first save of a new file waits for that save', async () => {
  const file = memoryFile();
  const { write } = file;
  file.write = (text) => sleep(cluster.runtime, 3000).then(() => write(text));
  const { kv } = await start(file);
  await kv.values().set('first', 1);
  await cluster.runtime.runFor(500);
  await cluster.settle(kv.close());
  expect(file.text).toContain('first');
});

test.each([SAVED, `\ufeff${SAVED.replaceAll('\n', '\r\n')}`])(
  'a member with a file waits for its seeds, and says how to start a last survivor',
  async (text) => {
    const { kv } = await start(memoryFile(text), 9);
    for (const call of [kv.values().list(), kv.ready()].map((one) => one.catch(String)))
      expect(await cluster.settle(call)).toContain('start this one without join entries');
    const values = (await start(memoryFile(text))).kv.values();
    expect(await values.list()).toEqual([{ key: 'kept', value: { on: true } }]);
  },
);

test.each([
  ['{"a":1}', 'is damaged'],
  [SAVED.slice(0, -10), 'checksum'],
  [SAVED.replace('"t":5', '"t":6'), 'checksum'],
  [SAVED.replace('"version":1', '"version":3'), 'has version 3'],
  [SAVED.replace('"label":""', '"label":"prod"'), 'label "prod"'],
])('a bad file fails the start and is not overwritten (%#)', async (text, reason) => {
  const file = memoryFile(text);
  await expect(start(file)).rejects.toMatchObject({
    code: 'ML_KV_VALUES_FILE',
    message: expect.stringContaining(reason),
  });
  await cluster.runtime.runFor(2000);
  expect(file.text).toBe(text);
});

test('a file that does not fit the store fails the start', async () => {
  const more = { valuesFile: memoryFile(SAVED), maxBytes: 10, capacity: { bytes: 10, keys: 0 } };
  await expect(cluster.start({ more })).rejects.toThrow('maxBytes');
});

test('the file of a store that its peers have filled beyond its limit opens again', async () => {
  const values = (await start(undefined)).kv.values();
  await values.set('large', 'x'.repeat(50_000));
  const more = { valuesFile: memoryFile(), maxBytes: 2000 };
  const { kv } = await cluster.start({ config: { join: [`10.0.0.1:${PORT}`] }, more });
  await cluster.settle(kv.shutdown());
  expect(await (await cluster.start({ more })).kv.values().get('large')).toHaveLength(50_000);
});

test('the file of a store whose counters have outgrown its limit opens again', async () => {
  const more = { valuesFile: memoryFile(), maxBytes: 10_000 };
  const { kv } = await cluster.start({ more });
  const keys = Array.from({ length: 500 }, (_, n) => `hits-${n}`);
  const added = await Promise.allSettled(keys.map((key) => kv.counter(key).add()));
  const kept = keys.filter((_, at) => added[at].status === 'fulfilled');
  for (const key of kept) await kv.counter(key).add(1e9);
  await cluster.settle(kv.close());
  const next = (await cluster.start({ more })).kv;
  for (const key of kept) expect(await next.counter(key).value()).toBe(1e9 + 1);
});

test('a full disk is reported, the member serves on, and saves when there is room', async () => {
  const file = Object.assign(memoryFile(SAVED), { error: new Error('ENOSPC') });
  const { kv } = await start(file);
  await kv.values().set('new', 1);
  await cluster.runtime.runFor(10_000);
  expect([await kv.values().get('new'), logged('cannot be saved').length]).toEqual([1, 1]);
  file.error = undefined;
  await cluster.runtime.runFor(1500);
  expect(file.text).toContain('new');
});

test('a disk that hangs delays a shutdown by ten seconds, and is reported', async () => {
  const { kv } = await start({ ...memoryFile(), write: () => new Promise(() => {}) });
  await kv.values().set('k', 1);
  await cluster.settle(kv.close());
  expect(logged('not saved')).toHaveLength(1);
});

test('a file from a year ago undoes neither a delete nor a write', async () => {
  const { kv } = await start(undefined);
  const yearAgo = cluster.runtime.clock.unixMs() - 365 * 86_400_000;
  const items = new Map([['kept', { type: 'tombstone', updatedUnixMs: yearAgo }]]);
  await kv
    .client(valuesCodec)
    .cas(VALUES_KEY, () => new LwwMap(items).set('gone', 'back', yearAgo));
  const stale = await start(memoryFile(SAVED), 1);
  await cluster.runtime.runFor(1000);
  for (const one of [kv, stale.kv])
    expect(await one.values().list()).toEqual([{ key: 'gone', value: 'back' }]);
});

test('deleting the whole key of the store is saved too', async () => {
  const file = memoryFile(SAVED);
  const { kv } = await start(file);
  await kv.client(valuesCodec).delete(VALUES_KEY);
  await cluster.settle(kv.close());
  expect(file.text).toMatch(/"kept":\{"t":\d+,"d":true\}/);
});

test('the newest 10,000 tombstones of values are kept, and those of no other key', async () => {
  const node = await start(undefined);
  await put(cluster, node, 'other', 'a', 1);
  await node.client.cas('other', (map) => map.delete('a'));
  const tombstones = Array.from({ length: 12_000 }, (_, at) => [
    `${at}`,
    { type: 'tombstone', updatedUnixMs: at },
  ]);
  await node.kv.client(valuesCodec).cas(VALUES_KEY, () => new LwwMap(new Map(tombstones)));
  await cluster.runtime.runFor(600_000);
  await node.kv.values().set('k', 1);
  await node.kv.client(mapCodec).cas('other', (map) => map.set('b', 1, 1));
  const kept = portOf(node.kv).entry(VALUES_KEY).value.mergeContent();
  expect([kept.length, kept.includes('1999'), kept.includes('2000')]).toEqual([
    10_001,
    false,
    true,
  ]);
  expect(portOf(node.kv).entry('other').value.mergeContent()).toEqual(['b']);
});

test.each(['', '\n'])('an empty file counts as a missing one (%j)', async (text) => {
  const { kv } = await start(memoryFile(text), 9);
  expect(kv.values().waitingFor).toBeDefined();
});

test('close() outlasts a refused rename, but does not wait for a full disk', async () => {
  for (const code of ['EPERM', 'ENOSPC']) {
    const file = Object.assign(memoryFile(SAVED), {
      error: Object.assign(new Error(code), { code }),
    });
    const { kv } = await start(file);
    await kv.values().set('last', 1);
    const closing = kv.close();
    await cluster.runtime.runFor(5000);
    file.error = undefined;
    await cluster.settle(closing);
    expect(file.text.includes('last')).toBe(code === 'EPERM');
  }
  expect(logged('not saved')).toHaveLength(1);
});

test('a file that another process has replaced is merged, even with nothing left to save', async () => {
  const file = memoryFile();
  const { kv } = await start(file);
  await kv.values().set('own', 1, { durable: true });
  file.text = SAVED;
  await cluster.settle(kv.close());
  expect(file.text).toMatch(/own.*kept.*gone/);
  expect(logged('another process')).toHaveLength(1);
});

test.each([undefined, ''])('close() restores a removed or emptied file (%j)', async (text) => {
  const file = memoryFile(SAVED);
  const { kv } = await start(file);
  file.text = text;
  await cluster.settle(kv.close());
  const [header, save] = file.text.split('\n');
  expect(header).toBe('{"format":"ml-values","version":2,"label":""}');
  expect(save.split('\t')[2]).toBe(SAVED.split('\n')[1]);
});

test("a running member replaces a damaged file, but not another cluster's", async () => {
  const file = memoryFile();
  const values = (await start(file)).kv.values();
  file.text = SAVED.replace('"label":""', '"label":"prod"');
  await expect(values.set('a', 1, { durable: true })).rejects.toThrow('label "prod"');
  file.text = SAVED.slice(0, -10);
  await values.set('b', 1, { durable: true });
  expect(file.text).toMatch(/"a".*"b"/);
});

test('concurrent durable writes share a save, which has them all', async () => {
  const saves = [];
  const { kv } = await start({ ...memoryFile(), write: async (text) => saves.push(text) });
  const [values, options] = [kv.values(), { durable: true }];
  await Promise.all([
    values.set('a', 1, options),
    values.setDefault('b', 1, options),
    values.delete('absent', options),
  ]);
  expect(saves).toEqual([expect.stringMatching(/"a".*"b".*"absent":\{"t":\d+,"d":true/)]);
});

test('a durable write rejects without a file, and when the disk fails or hangs', async () => {
  const hung = { ...memoryFile(), write: () => new Promise(() => {}) };
  for (const file of [undefined, Object.assign(memoryFile(), { error: new Error('full') }), hung]) {
    const values = (await start(file)).kv.values();
    await expect(cluster.settle(values.set('k', 1, { durable: true }))).rejects.toThrow(
      file ? 'cannot be saved' : 'needs a values file',
    );
    expect(await values.get('k')).toBe(file && 1);
  }
});

test('an add() that a new file could not keep yet waits for the join', async () => {
  const file = memoryFile();
  const join = [1, 2].map((host) => `10.0.0.${host}:${PORT}`);
  const { kv } = await cluster.start({ config: { join }, more: { valuesFile: file } });
  const [, total] = await cluster.settle(
    Promise.all([kv.counter('n').add(2), kv.counter('n').value()]),
  );
  expect(total).toBe(2);
  await cluster.settle(kv.shutdown());

  const loaded = (await start(file, 9)).kv;
  await loaded.counter('n').add(3);
  await cluster.settle(loaded.shutdown());
  expect(await (await start(file)).kv.counter('n').value()).toBe(5);
});

test('an add() does not resolve at a member that stops before it could save', async () => {
  const { kv } = await start(memoryFile(), 9);
  const adding = Promise.allSettled([kv.counter('n').add()]);
  await cluster.runtime.runFor(3000);
  await cluster.settle(kv.shutdown());
  expect(await adding).toMatchObject([{ reason: { code: 'ML_KV_CLOSED' } }]);
});
