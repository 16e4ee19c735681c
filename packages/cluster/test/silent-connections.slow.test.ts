import { expect, test } from 'vitest';
import { changedWrites } from './support/changed-transport.ts';
import { World, warningsOf } from './support/world.ts';

/** Five members. `forget()` makes their open connections lose all bytes, as when a NAT forgets them. */
async function behindNat(world) {
  const [open, forgotten] = [new Set(), new Set()];
  const write = async (stream, bytes) => {
    open.add(stream);
    if (!forgotten.has(stream)) await stream.write(bytes);
  };
  const members = [];
  for (const host of [1, 2, 3, 4, 5].map((at) => `10.0.0.${at}`)) {
    const transport = changedWrites(world.network.transport({ host, port: 7946 }), write);
    members.push(...(await world.start([`m${members.length}`], { transport })));
  }
  const forget = () => {
    for (const stream of open) forgotten.add(stream);
  };
  return { members, stores: members.map(({ cluster }) => cluster.kv.values()), forget };
}

test.each([1, 2, 3, 4, 5, 6].flatMap((seed) => [100, 700].map((everyMs) => ({ seed, everyMs }))))(
  'writes every $everyMs ms arrive within 5 s after all connections have gone silent: seed $seed',
  async ({ seed, everyMs }) => {
    const world = new World(seed);
    const { runtime } = world;
    const { stores, forget } = await behindNat(world);
    await runtime.runFor(10_000 + 130 * seed);
    const late = [];
    const check = async (key) => {
      const values = await Promise.all(stores.map((store) => store.get(key)));
      if (values.includes(undefined)) late.push(key);
    };
    forget();
    for (let at = 0; at * everyMs < 6000; at++) {
      await runtime.settle(stores[at % stores.length].set(`${at}`, true));
      runtime.timers.after(5000, () => void check(`${at}`));
      await runtime.runFor(everyMs);
    }
    await runtime.runFor(6000);
    expect(late).toEqual([]);
  },
);

test.each([1, 2, 3, 4, 5, 6])(
  'silent connections cause no warning of a busy member: seed %i',
  async (seed) => {
    const world = new World(seed);
    const { members, forget } = await behindNat(world);
    const maps = members.map(({ cluster }) => cluster.shardedMap('counts'));
    await world.runtime.runFor(10_000 + 130 * seed);
    forget();
    const writes = [];
    for (let at = 0; at < 100; at++) {
      writes.push(maps[at % maps.length].set(`${at}`, at));
      await world.runtime.runFor(100);
    }
    await world.runtime.settle(Promise.all(writes));
    expect(members.flatMap(warningsOf).filter((line) => line.includes('is busy'))).toEqual([]);
  },
);
