import { inMemoryKv } from '@ml/kv';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { expect, test } from 'vitest';
import { createPartitionLifecycler, partitionRingCodec } from '../../src/index.ts';

function setUp() {
  const runtime = new VirtualRuntime({ seed: 1 });
  const client = inMemoryKv(partitionRingCodec);
  const defaults = {
    instanceId: 'a',
    partitionId: 1,
    waitOwnersCountOnPending: 0,
    waitOwnersDurationOnPendingMs: 0,
    deleteInactivePartitionAfterMs: 20_000,
  };
  const start = (config) =>
    createPartitionLifecycler({
      name: 'p',
      key: 'p',
      client,
      runtime,
      config: { ...defaults, ...config },
    });
  return { runtime, start, ring: () => client.get('p') };
}

test.each([
  [{ instanceId: '' }, 'the instance id is empty'],
  [{ partitionId: -1 }, 'partition -1 is not an integer'],
  [{ pollingIntervalMs: 0 }, 'it must be above 0'],
])('refuses %j', async (config, message) => {
  await expect(setUp().start(config)).rejects.toThrow(message);
});

test('an owner that may not create its partition waits for it', async () => {
  const { runtime, start, ring } = setUp();
  const waiting = start({ createPartitionOnStartup: false, multiPartitionOwnership: true });
  await runtime.runFor(10_000);
  expect(await ring()).toBeUndefined();
  await start({ instanceId: 'b' });
  expect((await runtime.settle(waiting)).ownerId).toBe('a/1');
  expect((await ring()).ownersCount(1)).toBe(2);
});

test.each([
  [true, [1]],
  [false, [1, 2]],
])('an inactive partition is deleted only without owners (removed: %s)', async (isRemoved, ids) => {
  const { runtime, start, ring } = setUp();
  await start();
  const other = await start({ instanceId: 'b', partitionId: 2 });
  await other.changePartitionState('Inactive');
  await expect(other.changePartitionState('Pending')).rejects.toThrow('Pending');
  other.removeOwnerOnShutdown = isRemoved;
  await other.close();
  await expect(other.changePartitionState('Active')).rejects.toThrow('closed');
  for (const expected of [[1, 2], ids]) {
    await runtime.runFor(15_000);
    expect((await ring()).partitions.map(({ id }) => id)).toEqual(expected);
  }
});
