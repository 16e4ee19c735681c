import process from 'node:process';
import { expect, onTestFinished, test, vi } from 'vitest';
import { joinCluster } from '../../src/index.ts';

async function member(isolated, more = {}) {
  // A busy machine must not take a member for dead.
  const cluster = await joinCluster({ isolated, detector: 'grafana', ...more });
  onTestFinished(() => cluster.close());
  await cluster.ready();
  return cluster;
}

test('an isolated member has the whole API, and sees no other', async () => {
  const options = { label: 'shop', port: 7946, join: 'dns+shop.invalid:7946' };
  const [one, other] = await Promise.all([member(true, options), member(true, options)]);
  await one.map('seats').set('A1', 'ann', { waitForReplicas: true });
  await one.shardedMap('codes').set('code', 1);
  const held = await one.locks().acquire('seat');
  const runs: string[] = [];
  await one.once().run('report', new Date(), () => runs.push('report'));
  expect([await one.shardedMap('codes').take('code'), runs]).toEqual([1, ['report']]);
  expect([other.members.length, await other.map('seats').has('A1')]).toEqual([1, false]);
  expect(await other.locks().request('seat', { ifAvailable: true }, Boolean)).toBe(true);
  await held.release();
});

test('the members of a group see only each other, and hand over when they leave', async () => {
  const [a, b, c, apart] = await Promise.all(['x', 'x', 'x', 'y'].map((group) => member(group)));
  await vi.waitFor(
    () => expect([a, b, c, apart].map(({ members }) => members.length)).toEqual([3, 3, 3, 1]),
    10_000,
  );
  const maps = [a, b, c].map((cluster) => cluster.shardedMap('codes'));
  await a.map('seats').set('A1', 'x'.repeat(1_000_000), { waitForReplicas: true });
  await Promise.all([...'abcdefgh'].map((key) => maps[0].set(key, key)));
  await Promise.all([a.shutdown(), b.shutdown()]);
  expect((await Promise.all([...'abcdefgh'].map((key) => maps[2].get(key)))).join('')).toBe(
    'abcdefgh',
  );
  expect(await c.map('seats').get('A1')).toHaveLength(1_000_000);
});

test('outside a test runner, isolation is a warning of the process', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => {
    warn.mockRestore();
    vi.unstubAllEnvs();
  });
  await member(true);
  expect(warn).not.toHaveBeenCalled();
  vi.stubEnv('NODE_ENV', 'production');
  await member(true, { log: false });
  expect(warn).toHaveBeenCalledWith(expect.any(String), { code: 'ML_CLUSTER_ISOLATED' });
});

test('placeholders for the options of the network are ignored', async () => {
  const options = { secret: 'test', join: 'dns+', port: Number.NaN };
  await using cluster = await joinCluster({ ...options, isolated: true, log: false });
  expect(cluster.members).toHaveLength(1);
});
