import { expect, test } from 'vitest';
import { hostOf } from '../../src/sharded/host.ts';
import { ShardedStore } from '../../src/sharded/sharded-store.ts';
import { World } from '../support/world.ts';

test('a member stores no malformed entry of a handover, and refuses a malformed batch', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const options = { name: 'numbers', maxBytes: 1000, backups: 1, evicts: false };
  const [sender, receiver] = [a, b].map(
    ({ cluster }) => new ShardedStore(hostOf(cluster, 'test'), options),
  );
  await world.runtime.runFor(1000);
  const request = (topic: string, data: unknown) =>
    world.runtime.settle(a.cluster.request(b.cluster.self, `@ml/store/${topic} @ml/numbers`, data));
  const good = ['good', 1, 1, null, 1000, 0, null];
  const entries = [
    null,
    good.with(0, 7),
    ...[1, 3, 4].map((at) => good.with(0, 'bad').with(at, '1')),
    good,
  ];
  expect(await request('handover', [sender.peers.view.digest, entries])).toBe(true);
  expect(receiver.table.ids()).toEqual(['good']);
  await expect(request('operations', [[[]], [['get']]])).rejects.toThrow('not a batch');
});
