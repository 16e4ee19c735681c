import { afterEach, expect, test } from 'vitest';
import { z } from 'zod';
import { jsonLww, LwwMap } from '../../src/index.ts';
import { portOf } from '../../src/internal.ts';
import { utf8 } from '../support/bytes.ts';
import { TestCluster } from '../support/cluster.ts';
import { RawPeer } from '../support/raw-peer.ts';

let cluster = new TestCluster();
afterEach(() => cluster.close());

const strict = jsonLww('map', z.object({ port: z.number() }));
const NOW = 1_704_067_200_000;

test('a value that its schema refuses is not written, and the error names the item', async () => {
  cluster = new TestCluster();
  const node = await cluster.start({ codecs: [strict] });
  const client = node.kv.client(strict);
  // @ts-expect-error: the types forbid it, plain JavaScript does not.
  const bad: LwwMap<{ port: number }> = new LwwMap().set('bad', { port: 'http' }, NOW);
  await expect(client.cas('k', () => bad)).rejects.toMatchObject({
    code: 'ML_KV_CODEC',
    message: expect.stringContaining('"bad"'),
  });
  expect(portOf(node.kv).entry('k')).toBeUndefined();
  await client.cas('k', () => new LwwMap<{ port: number }>().set('good', { port: 1 }, NOW));
  await expect(client.cas('k', () => bad)).rejects.toMatchObject({ code: 'ML_KV_CODEC' });
  expect((await client.get('k'))?.entries()).toEqual([['good', { port: 1 }]]);
});

test.each([undefined, 10n])('%s, which JSON cannot hold, is not written', async (value) => {
  cluster = new TestCluster();
  const node = await cluster.start();
  const write = node.client.cas('k', () => new LwwMap().set('a', value, NOW));
  await expect(write).rejects.toThrow('the value of "a" is refused');
});

test('one bad item in a full state costs only that item, and is counted and logged', async () => {
  cluster = new TestCluster();
  const config = { historyBytes: 10_000 };
  const node = await cluster.start({ codecs: [strict], config });
  const peer = await RawPeer.create(cluster);
  const value = utf8(
    `{"a":{"t":1,"v":{"port":1}},"bad":{"t":1,"v":{}},"z":{"t":1,"v":{"port":2}}}`,
  );
  await peer.push(node, { key: 'k', codec: 'map', value });
  const map = await node.kv.client(strict).get('k');
  expect([map.get('a'), map.get('z')]).toEqual([{ port: 1 }, { port: 2 }]);
  expect([...map.items.keys()]).toEqual(['a', 'bad', 'z']);
  for (const read of [() => map.get('bad'), () => map.entries(), () => map.items.get('bad').value])
    expect(read).toThrow('the value of "bad" is refused');
  const labels = { via: 'push_pull', reason: 'bad_items' };
  expect(node.metrics.value('ml_kv_rejected_pairs_total', labels)).toBe(1);
  const lines = cluster.log.lines.filter(
    ({ message }) => message === 'items of a value of a peer refused',
  );
  expect(lines).toMatchObject([
    { level: 'warn', fields: { reason: 'bad_items', key: 'k', items: 1 } },
  ]);
  // Another version of the program may accept the item, so it is relayed.
  expect(
    portOf(node.kv)
      .status()
      .sentMessages.map(({ pair }) => decode(pair.value)),
  ).toEqual([{ a: { t: 1, v: { port: 1 } }, bad: { t: 1, v: {} }, z: { t: 1, v: { port: 2 } } }]);
});

function decode(bytes: Uint8Array): unknown {
  return JSON.parse(new TextDecoder().decode(bytes));
}
