// Faults and timing, in virtual time. `interop/frameworks/nextjs.interop.ts` compares with Next.js itself.
import { expect, test } from 'vitest';
import { publishingCache } from '../src/adapters/next/publishing-cache.ts';
import { Revalidations } from '../src/adapters/next/revalidations.ts';
import { shareRevalidations } from '../src/adapters/node-next.ts';
import { Fleet } from './support/fleet.ts';
import { type Process, World, warningsOf } from './support/world.ts';

const TTL_MS = 600_000;

/** `calls` lists the revalidations that reach the process's own cache, which applies them as of now. */
async function replicaOf(world: World, { cluster }: Process, build = 'one', ageMs = 0) {
  const calls = [];
  let Installed: typeof FileCache;
  class FileCache {
    revalidateTag(tags, durations) {
      calls.push([[tags].flat().join(), durations]);
      return Promise.resolve();
    }
  }
  const install = (given) => {
    Installed = given;
  };
  const next = { build, builtAtUnixMs: world.runtime.clock.unixMs() - ageMs, FileCache, install };
  await world.runtime.settle(new Revalidations(cluster, next, TTL_MS).start());
  const revalidate = (tag: string, durations?: object) =>
    world.runtime.settle(new Installed().revalidateTag([tag], durations));
  return { calls, revalidate };
}

async function start() {
  const world = new World();
  const [a, b] = await world.start(['a', 'b'], { detector: 'dskit' });
  /** A replica that starts a second from now, with a build whose files are `ageMs` old. */
  const late = async (name: string, build?: string, ageMs?: number) => {
    await world.runtime.runFor(1000);
    return await replicaOf(world, (await world.start([name]))[0], build, ageMs);
  };
  return { world, a, b, late, here: await replicaOf(world, a), there: await replicaOf(world, b) };
}

test('each revalidation is applied once in each replica, with its profile, whatever the clocks', async () => {
  const { world, b, here, there } = await start();
  b.setSkewMs(-60_000);
  await here.revalidate('prices');
  await here.revalidate('prices');
  await there.revalidate('prices', { expire: 30 });
  await there.revalidate('news', { expire: Number.POSITIVE_INFINITY });
  await world.runtime.runFor(120_000);
  const prices = [undefined, undefined, { expire: 30 }].map((each) => ['prices', each]);
  expect(here.calls).toEqual([...prices, ['news', { expire: 0xff_ff_ff_fe }]]);
  expect(there.calls).toEqual([...prices, ['news', { expire: Number.POSITIVE_INFINITY }]]);
});

test('a partition delays a revalidation by 2 s, and both sides get what they missed', async () => {
  const { world, a, b, here, there } = await start();
  const cut = world.network.partition([a.host], [b.host]);
  const before = world.runtime.clock.unixMs();
  await here.revalidate('prices');
  expect(world.runtime.clock.unixMs() - before).toBeLessThanOrEqual(2000);
  expect(warningsOf(a)).toContain('a replica serves old pages until it gets a revalidation');
  await world.runtime.runFor(120_000);
  await there.revalidate('news');
  expect(there.calls.flat()).not.toContain('prices');
  cut[Symbol.dispose]();
  await world.runtime.runFor(120_000);
  expect(here.calls.map(([tag]) => tag)).toEqual(['prices', 'news']);
  expect(there.calls.map(([tag]) => tag)).toEqual(['news', 'prices']);
});

test('a revalidation waits for a replica that is only busy', async () => {
  const fleet = new Fleet({ once: () => undefined });
  const all = await fleet.start(2);
  const [here, there] = [await replicaOf(fleet, all[0]), await replicaOf(fleet, all[1])];
  all[1].overload(5000);
  await fleet.wait(12);
  for (const count of [1, 2, 3]) {
    await here.revalidate('prices');
    expect(there.calls).toHaveLength(count);
  }
});

test("a visitor's render is dropped if a revalidation overtakes it, and shared if one joins it", async () => {
  const [stored, shared, tagsManifest] = [[], [], new Map()];
  class FileCache {
    get() {
      return null;
    }
    set(key) {
      stored.push(key);
    }
  }
  const no = () => false;
  const next = {
    FileCache,
    tagsManifest,
    isOnDemand: (who) => who === 'webhook',
    isOnlyGenerated: no,
    wasNotFound: no,
  };
  const Cache = publishingCache(next, {
    publishPage: (tag, _page, store) => shared.push(tag) && store(),
  });
  const [visitor, paths] = [new Cache('visitor'), ['/plain', '/overtaken', '/joined']];
  for (const path of paths) await visitor.get(path, { kind: 'PAGES' });
  tagsManifest.set('_ML_ENTRY_/overtaken', { expired: 1 });
  await new Cache('webhook').get('/joined', { kind: 'PAGES' });
  for (const path of paths) await visitor.set(path, { kind: 'PAGES' }, {});
  expect([stored, shared]).toEqual([['/plain', '/joined'], ['_ML_ENTRY_/joined']]);
});

test('a late replica expires what was revalidated since its build, until the TTL ends', async () => {
  const { world, b, there, late } = await start();
  await there.revalidate('prices', { expire: 30 });
  expect((await late('c', 'older', TTL_MS)).calls).toEqual([['prices', undefined]]);
  expect((await late('d', 'newer')).calls).toEqual([]);

  b.setSkewMs(-TTL_MS / 2);
  await there.revalidate('prices');
  expect((await late('e')).calls).toEqual([['prices', undefined]]);
  await world.runtime.runFor(TTL_MS);
  expect((await late('f')).calls).toEqual([]);
});

test('a fresh copy of a build is as old as its first replica', async () => {
  const { here, late } = await start();
  await here.revalidate('before');
  const first = await late('c', 'two');
  await here.revalidate('after');
  const second = await late('d', 'two');
  expect([first.calls, second.calls]).toEqual([[['after', undefined]], [['after', undefined]]]);
});

test.each([
  ['/p/2', 'APP_PAGE', '_N_T_/layout,_N_T_/p/[id]/page,_N_T_/p/2,prices', ['_N_T_/p/2']],
  ['/café', 'APP_PAGE', '_N_T_/layout,_N_T_/[a]/page,_N_T_/caf%C3%A9', ['_N_T_/caf%C3%A9']],
  ['/api', 'APP_ROUTE', '_N_T_/layout,_N_T_/api/route,_N_T_/api', []],
  ['/pages-router', 'PAGES', undefined, []],
])(
  "res.revalidate() of %s expires 'use cache' only for a page",
  async (path, kind, tags, wanted) => {
    const published = [];
    class FileCache {
      set() {}
    }
    const next = { FileCache, isOnDemand: () => true };
    const Cache = publishingCache(next, { publish: (given) => published.push(...given) });
    await new Cache({}).set(path, { kind, headers: tags && { 'x-next-cache-tags': tags } }, {});
    expect(published).toEqual([`_ML_ENTRY_${path}`, ...wanted]);
  },
);

test('a call outside Next.js, or with a wrong option, says what to do', async () => {
  const [{ cluster }] = await new World().start(['a']);
  await expect(shareRevalidations(cluster)).rejects.toThrow('register() in instrumentation.js');
  await expect(shareRevalidations(cluster, { ttlMs: -1 })).rejects.toThrow('ttlMs');
});
