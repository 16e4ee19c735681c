import { afterEach, expect, test } from 'vitest';
import { portOf } from '../../src/internal.ts';
import { emptyMap, TestCluster } from '../support/cluster.ts';

let cluster = new TestCluster();
afterEach(async () => {
  await cluster.close();
  cluster = new TestCluster();
});

test('the fast join needs its minimum of nodes, and contacts that many, K-63', async () => {
  const join = (await cluster.startMany(6)).map(({ ip }) => ip);
  const needing = (fastJoinMinNodes: number, members = join) =>
    cluster.start({
      config: { join: members, abortIfFastJoinFails: true, fastJoinMinNodes },
    });
  await expect(needing(6)).resolves.toBeDefined();
  await expect(needing(7)).rejects.toThrow('only 6 of the required 7 members answered');
  await expect(needing(0, ['10.0.7.7'])).resolves.toBeDefined();
});

test.each([[[]], [['10.0.0.2']]])(
  'rejoins go to the seeds, and the start to %j, K-64',
  async (join) => {
    const seed = await cluster.start();
    const config = { join, rejoinSeeds: [seed.ip], rejoinIntervalMs: 60_000 };
    const { kv } = await cluster.start({ config });
    await cluster.settle(portOf(kv).joining.schedule.joined);
    expect(kv.memberlist?.memberCount).toBe(1);
    await cluster.runtime.runFor(60_100);
    expect(kv.memberlist?.memberCount).toBe(2);
  },
);

test('members that start together rejoin at different times', async () => {
  const seed = await cluster.start();
  const config = { rejoinSeeds: [seed.ip], rejoinIntervalMs: 60_000 };
  const more = { rejoinMissingIntervalMs: 0 };
  for (let i = 0; i < 12; i += 1) await cluster.start({ config, more });
  await cluster.runtime.runFor(30_000);
  expect(seed.kv.memberlist?.memberCount).toBeGreaterThan(2);
  expect(seed.kv.memberlist?.memberCount).toBeLessThan(12);
});

test.each([
  { casMinBackoffMs: 0, least: 0, most: 0 },
  { casMinBackoffMs: 100, least: 100 + 200 + 200, most: 200 + 300 + 300 },
])('three CAS conflicts take $least to $most ms, K-32', async ({ least, most, ...backoff }) => {
  const { client } = await cluster.start({ config: { ...backoff, casMaxBackoffMs: 300 } });
  const write = (name: string) => client.cas('k', (map = emptyMap()) => map.set(name, 1, 1));
  await write('first');
  const { clock } = cluster.runtime;
  const attempts: number[] = [];
  await cluster.settle(
    client.cas('k', (map = emptyMap()) => {
      if (attempts.push(clock.now()) <= 3) void write(`rival ${attempts.length}`);
      return map.set('mine', 1, 1);
    }),
  );
  const tookMs = Math.max(...attempts) - Math.min(...attempts);
  expect(tookMs).toBeGreaterThanOrEqual(least);
  expect(tookMs).toBeLessThanOrEqual(most);
});
