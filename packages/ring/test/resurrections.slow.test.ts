import { describe, expect, test } from 'vitest';
import { joinRing } from '../src/index.ts';
import { cluster, hostOf, KEYS, seeds } from './support/stores.ts';

const MINUTE_MS = 60_000;
const idsIn = ({ ring }) => ring.ring.desc.instances.map(({ id }) => id);

describe.each([{}, { replicas: 3 }])('in a ring with the options %o', (options) => {
  test.each(['frozen', 'cut off'])(
    'instances that left while a member was %s for longer than tombstones last stay out',
    async (fault) => {
      const { runtime, network, grow } = cluster();
      const all = await grow(6, options);
      await runtime.runFor(40_000);
      const cutOff = () => {
        const cut = network.partition([hostOf(3)], [1, 2, 4, 5, 6].map(hostOf));
        return () => cut[Symbol.dispose]();
      };
      const heal = fault === 'frozen' ? all[2].pause() : cutOff();
      await runtime.runFor(3000);
      for (const { ring, kv } of all.splice(3, 2)) {
        await runtime.settle(ring.unregister());
        await runtime.settle(kv.shutdown());
      }
      await runtime.runFor(10 * MINUTE_MS);
      heal();
      let secondsBack = 0;
      for (let second = 0; second < 120; second++) {
        await runtime.runFor(1000);
        if (idsIn(all[0]).includes('i4')) secondsBack++;
      }
      expect(secondsBack).toBeLessThanOrEqual(3);
      expect(all.map(idsIn)).toEqual(all.map(() => ['i1', 'i2', 'i3', 'i6']));
      if (options.replicas) for (const key of KEYS) await all[0].ring.write(key, async () => {});
    },
  );
});

test('an instance that returns with a clock before its last heartbeat is not taken for an old entry', async () => {
  const { runtime, grow, openStore, during } = cluster();
  const [first, second] = await grow(2);
  await runtime.settle(second.kv.shutdown());
  await runtime.runFor(10 * MINUTE_MS);
  const behind = runtime.node('behind', { clockSkewMs: -60 * MINUTE_MS });
  const { kv } = await runtime.settle(openStore(3, seeds(1), { runtime: behind }));
  await runtime.settle(joinRing({ kv, name: 'workers', instance: { id: 'i2' } }));
  await runtime.runUntil(() => idsIn(first).includes('i2'), { limitMs: 5000 });
  await during(30_000, () => expect(idsIn(first)).toEqual(['i1', 'i2']));
});
