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
    await joinCluster({ join: 'dns+shop:7946' });
    export const mark = () => (RemoteError.marks = (RemoteError.marks ?? 0) + 1);`);
  const [sim, again] = [await simulate({ program: file }), await simulate({ program: file })];
  expect(again.record()).toEqual(sim.record());
  expect(await sim.replica('node-0').call('mark')).toBe(1);
  expect(await sim.replica('node-1').call('mark')).toBe(2);
  expect(new Set(sim.replicas.map(({ memberId }) => memberId)).size).toBe(3);
  // Each warns that it has no secret.
  expect(new Set(sim.logs(/secret/).map(({ replica }) => replica)).size).toBe(3);
});
