import { expect, test } from 'vitest';
import { hostOf } from '../../src/sharded/host.ts';
import { ShardedStore } from '../../src/sharded/sharded-store.ts';
import { type Process, World } from '../support/world.ts';

function store({ cluster }: Process): ShardedStore<number> {
  return new ShardedStore<number>({
    host: hostOf(cluster, 'test'),
    name: 'numbers',
    maxBytes: 1000,
    isBatched: true,
    sizeOf: () => 1,
    isValue: Number.isInteger,
    answer: () => undefined,
    answerAll: () => undefined,
  });
}

test('a member stores no malformed entry of a handover, and refuses a malformed batch', async () => {
  const world = new World();
  const [a, b] = await world.start(['a', 'b']);
  const [sender, receiver] = [store(a), store(b)];
  await world.runtime.runFor(1000);
  const request = (topic: string, data: unknown) =>
    world.runtime.settle(a.cluster.request(b.cluster.self, `${topic} @ml/numbers`, data));
  const entries = [null, [7, 1, 1000], ['value', '1', 1000], ['time', 1, '9'], ['good', 1, 1000]];
  expect(await request('@ml/store/entries', [sender.peers.view.digest, entries])).toBe(true);
  expect(receiver.table.ids()).toEqual(['good']);
  await expect(request('@ml/batch', [[[]], [['get']]])).rejects.toThrow('not a batch');
});
