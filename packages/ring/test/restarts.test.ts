import { describe, expect, test } from 'vitest';
import { joinRing, ringCodec } from '../src/index.ts';
import { cluster, KEYS, ownerIds, owners, seeds } from './support/stores.ts';

//
describe.each([
  ['basic', 'its address', 0],
  ['basic', 'a new address', 1],
  ['classic', 'its address', 0],
])('a %s instance that restarts at %s', (lifecycler, _, step) => {
  async function crashing() {
    const world = cluster();
    const [stays, , first] = await world.grow(3, { lifecycler });
    // By then, heartbeats travel in vectors.
    await world.runtime.runFor(20_000);
    let [last, host] = [first, 3];
    const restart = async (warmUp) => {
      await world.runtime.settle(last.kv.close());
      host += step;
      last = await world.start(host, seeds(1), { lifecycler, instance: { id: 'i3' }, warmUp });
      await world.runtime.runFor(3000);
    };
    return { stays, restart };
  }

  test('and crashes in each warm-up loses its keys, to the instances that it was told to copy from', async () => {
    const { stays, restart } = await crashing();
    const [sources, stamps] = [[], new Set()];
    for (let crash = 0; crash < 5; crash++) {
      await restart(({ currentOwner }) => {
        sources.push(KEYS.map((key) => currentOwner(key).id));
        return new Promise(() => {});
      });
      stamps.add(stays.ring.ring.instance('i3').heartbeatUnixS);
    }
    expect([ownerIds(stays), stamps.size]).toEqual([['i1', 'i2'], 1]);
    expect(sources).toEqual(Array.from({ length: 5 }, () => owners(stays)));
  });

  test('and crashes after each warm-up holds its keys', async () => {
    const { stays, restart } = await crashing();
    for (let crash = 0; crash < 8; crash++) await restart(() => {});
    expect(ownerIds(stays)).toContain('i3');
  });
});

test.each(['close', 'shutdown'])(
  "joinRing() leaves no timer after its store's %s()",
  async (stop) => {
    const { runtime, openStore, start } = cluster();
    const stays = await start(1, []);
    const { kv } = await runtime.settle(openStore(2, seeds(1), { codecs: [ringCodec] }));
    await runtime.settle(joinRing({ kv, name: 'workers' }));
    await runtime.runFor(3000);
    await runtime.settle(kv[stop]());
    expect(ownerIds(stays).includes('i2')).toBe(stop === 'close');
    await runtime.settle(stays.kv.close());
    await runtime.runFor(100);
    expect(runtime.pendingEvents).toBe(0);
  },
);

test("a sole seed that restarts stays ready when its predecessor's tombstone arrives", async () => {
  const { runtime, grow, start, during } = cluster();
  const [first] = await grow(3);
  // Each write is stamped a second later, so the tombstone is ahead of the clock.
  for (const isReadOnly of [true, false, true, false])
    await first.ring.lifecycler.changeReadOnly(isReadOnly);
  await runtime.settle(first.kv.shutdown());
  const { ring } = await start(1, seeds(1));
  await runtime.settle(ring.ready({ timeoutMs: 2000 }));
  await during(4000, async () => expect(await ring.waitingFor()).toBeUndefined());
  expect(ring.ring.instances).toHaveLength(3);
});
