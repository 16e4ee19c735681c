import { expect, test } from 'vitest';
import { ignoreUnhealthyStrategy, quorumStrategy, Read, ringOf, Write } from '../../src/index.ts';
import { doBatch } from '../../src/request/index.ts';
import { Replicated } from '../support/replicated.ts';

async function started(count: number, options: object = {}) {
  const numbers = Array.from({ length: count }, (_, n) => n + 1);
  const config = { numTokens: 8, unregisterOnShutdown: false };
  const ring = new Replicated(1, () => ({ config, ...options }));
  for (const n of numbers) await ring.start(n, numbers);
  await ring.time.settle(
    Promise.all(numbers.map((n) => ring.member(n).ready({ minInstances: count }))),
  );
  await ring.time.runFor(5000);
  return ring;
}

const idsAt = (ring: Replicated, n: number) => ring.member(n).ring.instances.map(({ id }) => id);

test.for([undefined, quorumStrategy, ignoreUnhealthyStrategy])(
  'a ring that drops entries refuses a quorum read with any strategy (%#)',
  async (strategy) => {
    const { ring } = (await started(3, { config: {}, strategy })).member(1);
    for (const read of [ring, ring.shuffleShard('tenant', 2)])
      expect(() => read.replicationSetFor(Read)).toThrow(
        'set config.unregisterOnShutdown to false',
      );
  },
);

test('reads succeed through a restart, and the entry of a crashed instance stays', async () => {
  const ring = await started(5);
  await ring.end(2, 'shutdown');
  expect(await ring.read(1)).toHaveLength(4);
  await ring.start(2, [1]);
  await ring.end(3, 'close');
  await ring.time.runFor(900_000);
  expect(idsAt(ring, 1)).toHaveLength(5);
  expect(await ring.read(1)).toHaveLength(4);
});

test('unregister() removes the entry for good, also after leave()', async () => {
  const ring = await started(5);
  await ring.time.settle(ring.member(4).unregister());
  await ring.time.settle(ring.member(5).leave());
  await ring.time.settle(ring.member(5).unregister());
  await ring.time.runFor(30_000);
  expect(idsAt(ring, 1)).toEqual(['1', '2', '3']);
});

test('unregister() keeps the entry of an instance whose flush has failed', async () => {
  const ring = await started(3, { flush: () => Promise.reject(new RangeError('disk full')) });
  await expect(ring.time.settle(ring.member(3).unregister())).rejects.toThrow('disk full');
  await ring.time.runFor(5000);
  expect(idsAt(ring, 1)).toContain('3');
});

test('forget() removes a lost instance, but no healthy or unknown one', async () => {
  const ring = await started(4);
  const forget = (id) => ring.time.settle(ring.member(1).forget(id));
  await expect(forget('4')).rejects.toThrow('is healthy');
  await expect(forget('44')).rejects.toMatchObject({ code: 'ML_RING_UNKNOWN_INSTANCE' });
  await ring.end(4, 'close');
  await ring.time.runFor(15_000);
  await forget('4');
  await ring.time.runFor(5000);
  expect(idsAt(ring, 2)).toEqual(['1', '2', '3']);
});

test('two entries with one address are one copy', async () => {
  const write = (addresses: string, failing: string) => {
    const instances = [...addresses].map((addr, n) => ({ id: `${n}`, addr }));
    const ring = ringOf(instances, { replicationFactor: 3 });
    return doBatch({ ring, operation: Write }, [7], async ({ addr }, indexes) => {
      expect(indexes).toEqual([0]);
      if (addr === failing) throw new RangeError('down');
    });
  };
  await write('aab', '');
  await expect(write('aab', 'b')).rejects.toMatchObject({ code: 'ML_RING_BATCH_FAILED' });
  await expect(write('aaa', '')).rejects.toThrow('several instances have the address a');
});
