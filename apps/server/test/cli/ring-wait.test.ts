import { expect, test } from 'vitest';
import { many, ProductCluster, pyroscope, tempo3 } from '../support/product-cluster.ts';

const once = (cluster: ProductCluster, target: string, more = '') =>
  cluster.cli(`ring wait --timeout=0s --safe-to-restart ${target}${more}`);

async function ingesters(yaml: string | undefined, zones = 0) {
  const cluster = await ProductCluster.open(yaml);
  await cluster.start(many('i', 4, zones));
  await cluster.observe();
  await cluster.runFor(2000);
  return cluster;
}

test('a zone waits for the live-stores that still replay, which gossip shows as healthy', async () => {
  await using cluster = await tempo3(2);
  await cluster.observe();
  await cluster.runFor(2000);
  const replaying = cluster.process('live-store-zone-a-1');
  replaying.isReady = false;
  expect(await once(cluster, 'zone-b')).toMatchObject({
    code: 3,
    text: expect.stringContaining(
      'Queries would fail without zone-b: live-store-zone-a-1 is not ready (status 503)',
    ),
  });
  expect(cluster.asked).toContain(`http://${replaying.node.ip}:3201/ready`);
  expect((await once(cluster, 'live-store-zone-b-0')).code).toBe(3);
  expect((await once(cluster, 'live-store-zone-b-0', ' --max-unavailable=2')).code).toBe(0);
  expect(await once(cluster, 'zone-b', ' --skip-ready')).toMatchObject({
    code: 0,
    text: expect.stringContaining('gossip alone'),
  });
  cluster.sim.runtime.timers.after(20_000, () => {
    replaying.isReady = true;
  });
  const { code, text } = await cluster.cli('ring wait --safe-to-restart zone-b');
  expect([code, text.match(/Not safe/g)?.length]).toEqual([0, 1]);
});

test('it says so when it cannot ask /ready, as right after a crash', async () => {
  await using cluster = await ingesters(pyroscope());
  expect((await once(cluster, 'i-0')).code).toBe(0);
  cluster.crash('i-1');
  expect(await once(cluster, 'i-0')).toMatchObject({
    code: 4,
    text: expect.stringMatching(
      /cannot ask \/ready.*i-1 does not answer at http:.*:4040\/ready \(ECONNREFUSED\)/,
    ),
  });
});

test('an instance that has unregistered is waited for, also by a new observer', async () => {
  await using cluster = await ingesters(pyroscope());
  await cluster.stop('i-1', { unregisters: true });
  await cluster.runFor(5000);
  await cluster.observe();
  await cluster.runFor(2000);
  expect(await once(cluster, 'i-0')).toMatchObject({
    code: 3,
    text: expect.stringContaining('i-1 left the ring'),
  });
  expect((await once(cluster, 'i-0', ' --returns-within=0s')).code).toBe(0);
});

test('with assumed settings it cannot tell', async () => {
  await using cluster = await ingesters(undefined);
  expect(await once(cluster, 'i-0')).toMatchObject({
    code: 4,
    text: expect.stringContaining('-product.config'),
  });
});

test('a zone of a ring that ignores zones is refused, and a wrong name at once', async () => {
  await using cluster = await ingesters(pyroscope('zone_awareness_enabled: false'), 2);
  expect(await once(cluster, 'zone-0')).toMatchObject({
    code: 3,
    text: expect.stringContaining('not zone-aware'),
  });
  const before = cluster.sim.runtime.now;
  expect(await cluster.cli('ring wait --safe-to-restart i-9')).toMatchObject({
    code: 1,
    text: expect.stringContaining('No such instance or zone'),
  });
  expect(cluster.sim.runtime.now).toBe(before);
  await expect(cluster.cli('ring wait')).rejects.toThrow('--safe-to-restart');
  await expect(once(cluster, 'i-0', ' --returns-within=soon')).rejects.toThrow('takes a duration');
});
