import { expect, onTestFinished, test, vi } from 'vitest';
import { CacheHandler, shareCache } from '../src/adapters/node-next.ts';
import { World } from './support/world.ts';

const PAGE = {
  kind: 'APP_PAGE',
  rscData: Buffer.from('payload'),
  segmentData: new Map([['/_tree', Buffer.from('tree')]]),
  headers: { 'x-next-cache-tags': '_N_T_/prices,prices' },
};

/** `call(0, 'get', …)` is a call in the first of two replicas. */
async function start() {
  const world = new World();
  const processes = await world.start(['a', 'b']);
  onTestFinished(() => void Reflect.deleteProperty(globalThis, Symbol.for('@ml/cluster/next')));
  const enter = (at: number, buildId = 'one') => shareCache(processes[at].cluster, { buildId });
  const run = (promise) => world.runtime.settle(promise);
  const call = (at: number, method: string, ...args) => {
    enter(at);
    return run(new CacheHandler()[method](...args));
  };
  for (const at of [0, 1]) enter(at);
  return { world, processes, enter, run, call };
}

test('a page reaches the other replicas of its build whole', async () => {
  const { enter, run, call } = await start();
  const cacheControl = { revalidate: 60 };
  await call(0, 'set', '/prices', PAGE, { cacheControl });
  expect(await call(1, 'get', '/prices', {})).toMatchObject({ value: PAGE, cacheControl });
  enter(1, 'two');
  expect(await run(new CacheHandler().get('/prices', {}))).toBeNull();
});

test('a tag expires its pages and data in all replicas, and no others', async () => {
  const { call } = await start();
  await call(0, 'set', 'page', PAGE, {});
  await call(0, 'set', 'data', { kind: 'FETCH' }, {});
  await call(1, 'revalidateTag', 'prices');
  expect(await call(0, 'get', 'page', {})).toBeNull();
  expect(await call(0, 'get', 'data', { tags: ['prices'] })).toBeNull();
  expect(await call(0, 'get', 'data', { softTags: ['prices'] })).toBeNull();
  expect(await call(0, 'get', 'data', { tags: ['users'] })).not.toBeNull();
});

test('a revalidation during a slow load expires its result', async () => {
  const { world, run, call } = await start();
  const slow = new CacheHandler();
  await run(slow.get('page', {}));
  await call(1, 'revalidateTag', ['prices']);
  await world.runtime.runFor(1000);
  await run(slow.set('page', PAGE, {}));
  expect(await call(0, 'get', 'page', {})).toBeNull();
  await call(0, 'set', 'page', PAGE, {});
  expect(await call(1, 'get', 'page', {})).not.toBeNull();
});

test('a failed read is a miss, and wrong options are refused', async () => {
  const { processes, run } = await start();
  const [, { cluster }] = processes;
  expect(() => shareCache(cluster)).toThrow('BUILD_ID');
  expect(() => shareCache(cluster, { buildId: 'one', maxBytes: 0 })).toThrow('maxBytes');
  await run(cluster.close());
  expect(await run(new CacheHandler().get('page', {}))).toBeNull();
});

test('without shareCache, one warning says what to do', async () => {
  using warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  await new CacheHandler().set('page', PAGE, {});
  expect(await new CacheHandler().get('page', {})).toBeNull();
  expect(warn.mock.calls).toEqual([[expect.stringContaining('call shareCache()')]]);
});

test('builds that differ only in their deploymentId share no pages', async () => {
  const { call } = await start();
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('NEXT_DEPLOYMENT_ID', 'first');
  await call(0, 'set', '/prices', PAGE);
  expect(await call(1, 'get', '/prices')).not.toBeNull();
  vi.stubEnv('NEXT_DEPLOYMENT_ID', 'second');
  expect(await call(1, 'get', '/prices')).toBeNull();
});
