import { StaticResolver } from '@ml/dns-discovery/testing';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { SimNetwork } from '@ml/transport/sim';
import { expect, test } from 'vitest';
import { assemble } from '../src/assemble.ts';

const KEYS = Array.from({ length: 100 }, (_, at) => `customer-${at}`);
const hostOf = (number) => `10.0.0.${number}`;

function simulation(seed) {
  const time = new VirtualRuntime({ seed });
  const network = new SimNetwork({ runtime: time, mode: 'tcp', link: { latencyMs: [1, 5] } });
  const resolver = new StaticResolver({ random: time.random.fork('dns') });
  resolver.setAddresses('seed.internal', [hostOf(1)]);
  const start = (number, join = ['dns+seed.internal:7946']) => {
    const name = `worker-${number}`;
    const transport = network.transport({ host: hostOf(number), port: 7946 });
    const runtime = time.node(name);
    return time.settle(assemble({ name, join }, { runtime, resolver, transport }));
  };
  return { time, network, start };
}

/** How many keys have different owners at different members. */
const disputed = (members) =>
  KEYS.filter((key) => new Set(members.map(({ ring }) => ring.owner(key).id)).size > 1).length;
const visitsAt = (members) => Promise.all(members.map(({ kv }) => kv.counter('visits').value()));

test.for([1, 2, 3])('both sides of a long partition merge (seed %i)', async (seed) => {
  const { time, network, start } = simulation(seed);
  const members = [await start(1), await start(2), await start(3), await start(4)];
  await time.runFor(10_000);
  expect(disputed(members)).toBe(0);

  const partition = network.partition([1, 2].map(hostOf), [3, 4].map(hostOf));
  for (const { kv } of members) await kv.counter('visits').add(1);
  await time.runFor(180_000);
  expect(disputed(members)).toBe(100);
  expect(await visitsAt(members)).toEqual([2, 2, 2, 2]);

  partition[Symbol.dispose]();
  await time.runFor(30_000);
  expect(disputed(members)).toBe(0);
  expect(await visitsAt(members)).toEqual([4, 4, 4, 4]);
});

test.for([1, 2, 3])('the only seed rejoins its cluster after a restart (seed %i)', async (seed) => {
  const { time, start } = simulation(seed);
  const [first, ...others] = [await start(1), await start(2), await start(3)];
  await first.kv.counter('visits').add(5);
  await time.settle(first.kv.shutdown());
  await time.runFor(5000);

  const again = await start(1);
  expect(await visitsAt([again])).toEqual([5]);
  await time.runFor(5000);
  expect(disputed([again, ...others])).toBe(0);
  expect(await again.registry.metrics()).toContain('memberlist_client_cluster_members_count 3');
});

test('a misspelt seed fails the start, and frees the port', async () => {
  const { start } = simulation(1);
  await expect(start(1, ['dns+sead.internal:7946'])).rejects.toThrow('nothing found for');
  expect((await start(1)).kv.joinState.type).toBe('alone');
});
