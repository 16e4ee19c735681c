import { describe, expect, test } from 'vitest';
import { rateLimitStore } from '../src/adapters/rate-limit.ts';
import { World } from './support/world.ts';

describe.each([[['a']], [['a', 'b']]])(
  'a replacement that comes just after %j began to leave',
  (names) => {
    /** Writes in the first old member, and reads in the replacement. `open` makes the store of a member. */
    async function replace(open, write, read) {
      const world = new World();
      const { runtime } = world;
      const old = (await world.start(names)).map(({ cluster }) => cluster);
      await runtime.settle(write(old.map(open)[0]));
      await runtime.runFor(1000);
      const left = Promise.all(old.map((cluster) => cluster.shutdown()));
      await runtime.runFor(100);
      const store = open((await runtime.settle(world.startOne('new'))).cluster);
      await runtime.settle(left);
      return await runtime.settle(read(store));
    }

    test('gets the maps', async () => {
      const open = (cluster) => cluster.map('carts');
      expect(
        await replace(
          open,
          (carts) => carts.set('ann', 3),
          (carts) => carts.get('ann'),
        ),
      ).toBe(3);
    });

    test('gets the counters', async () => {
      const hit = (store) => store.increment('ann');
      expect(await replace((cluster) => rateLimitStore(cluster), hit, hit)).toMatchObject({
        totalHits: 2,
      });
    });
  },
);
