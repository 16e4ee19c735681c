import { expect, test } from 'vitest';
import { type Simulation, simulate } from '../../src/test/index.ts';
import { program } from './program.ts';

const sizes = (sim: Simulation): unknown[] => sim.replicas.map(({ members }) => members?.length);

test('replicas find each other through DNS, unless one has another secret', async () => {
  const sim = await simulate({
    program: program(`import { joinCluster } from '@ml/cluster';
      const cluster = await joinCluster({ join: 'dns+shop:7946', secret: process.env.SECRET });
      export const address = () => cluster.address;`),
    env: ({ index }) => ({
      SECRET: (index < 2 ? '0123456789abcdef' : 'fedcba9876543210').repeat(4),
    }),
  });
  await sim.advance('3s');
  expect(sizes(sim)).toEqual([2, 2, 1]);
  expect(await sim.replica('node-1').call('address')).toBe('10.0.0.2:7946');
});

test('replicas that join through loopback share a machine, and can still be partitioned', async () => {
  const sim = await simulate({
    program: program(`import { joinCluster } from '@ml/cluster';
      await joinCluster({ host: '127.0.0.1', join: ['127.0.0.1:7946', '127.0.0.1:7947'] });`),
  });
  await sim.deploy({ pause: '1s' });
  await sim.until(() => sizes(sim).join() === '3,3,3');
  expect(sim.replicas.map(({ name }) => name)).toEqual(['node-0', 'node-1', 'node-2']);
  sim.partition('node-2');
  await sim.until(() => sizes(sim).join() === '2,2,1');
});

test('a nightly job is tested without waiting for its hour', async () => {
  const sim = await simulate({
    program: program(`import cron from 'node-cron';
      cron.schedule('0 3 * * *', () => console.log(new Date().toISOString()));`),
    replicas: 1,
    startAt: '2025-03-01T02:59:00+01:00',
    timeZone: 'Europe/Berlin',
  });
  await sim.advance('2m');
  expect(sim.logs().map(({ text }) => text)).toEqual(['2025-03-01T02:00:00.000Z']);
});

test('replicas share the protocol code, but not the cluster or its log', async () => {
  const file = program(`import { joinCluster, RemoteError } from '@ml/cluster';
    await joinCluster({ secret: 'plaintext', join: 'dns+shop:7946', log: console });
    export const mark = () => (RemoteError.marks = (RemoteError.marks ?? 0) + 1);`);
  const [sim, again] = [await simulate({ program: file }), await simulate({ program: file })];
  expect(again.record()).toEqual(sim.record());
  expect(await sim.replica('node-0').call('mark')).toBe(1);
  expect(await sim.replica('node-1').call('mark')).toBe(2);
  expect(new Set(sim.replicas.map(({ memberId }) => memberId)).size).toBe(3);
  expect(new Set(sim.logs().map(({ replica }) => replica)).size).toBe(3);
});

const STATE = `import { joinCluster } from '@ml/cluster';
  const cluster = await joinCluster({ secret: 'plaintext', join: 'dns+shop:7946' });
  cluster.handle('echo', (data) => data);
  process.once('SIGTERM', () => cluster.shutdown().then(() => process.exit()));
  await cluster.ready();
  export const set = (value) => cluster.map('m').set('k', value, { waitForReplicas: true });
  export const get = () => cluster.map('m').get('k');
  export const askAll = () => Promise.all(cluster.members.map((to) => cluster.request(to, 'echo', 1)));`;

test.each([2, 3])(
  'one of %i replicas that can no longer dial out is still answered',
  async (replicas) => {
    const sim = await simulate({ program: program(STATE), replicas });
    sim.partition(['node-0'], { mode: 'one-way' });
    await sim.advance('10s');
    for (let round = 0; round < 10; round++) {
      for (const replica of sim.replicas)
        expect(await replica.call('askAll')).toHaveLength(replicas);
      await sim.advance('4s');
    }
    expect(sim.logs('messages use one that it has opened').length).toBeGreaterThan(0);
  },
);

test('a deploy waits for a replica that has not found its cluster', async () => {
  const sim = await simulate({ program: program(STATE) });
  await sim.replica('node-0').call('set', 'kept');
  const outage = sim.breakDns('down');
  await Promise.all([sim.deploy(), sim.advance('40s').then(() => outage.heal())]);
  expect(await sim.replica('node-5').call('get')).toBe('kept');
});

test('the last replica warns that the maps are lost, and logs() refuses what is no pattern', async () => {
  const sim = await simulate({ program: program(STATE), replicas: 1 });
  await sim.replica('node-0').call('set', 1);
  await sim.stop('node-0');
  expect(sim.logs('the maps are lost')).toHaveLength(1);
  expect(() => sim.logs({ replica: 'node-0' } as never)).toThrow('takes a string or a RegExp');
});

test.each([
  ["'./data/cluster.db'", 'a file'],
  ['{ store: postgresStore({ query() {} }) }', 'PostgreSQL'],
])('with persist: %s, a map outlives all replicas, as in %s', async (persist) => {
  const sim = await simulate({
    program: program(`import { joinCluster } from '@ml/cluster';
      import { postgresStore } from '@ml/cluster/postgres';
      const map = (await joinCluster({ secret: 'plaintext', join: 'dns+shop:7946', persist: ${persist} })).map('m');
      export const set = (key, ttlMs) => map.set(key, 1, { ttlMs, waitForReplicas: true });
      export const keys = async () => [...(await map.entries()).keys()];`),
    replicas: 2,
  });
  await sim.replica('node-0').call('set', 'short', 5000);
  await sim.replica('node-0').call('set', 'long', 600_000);
  for (const name of ['node-0', 'node-1']) sim.kill(name);
  await sim.advance('10s');
  await Promise.all(['node-0', 'node-1'].map((name) => sim.start(name)));
  expect(await sim.replica('node-0').call('keys')).toEqual(['long']);
});
