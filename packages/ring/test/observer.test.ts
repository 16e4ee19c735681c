import { portOf } from '@ml/kv/internal';
import { describe, expect, test } from 'vitest';
import { joinRing } from '../src/index.ts';
import { notesOf, ObservedCluster, ringOf, type Watcher } from './support/observer-history.ts';

async function twoPods(...watchers: Watcher[]) {
  const cluster = new ObservedCluster(1);
  await cluster.addPod();
  await cluster.addPod();
  for (const kind of watchers) await cluster.watch(kind);
  await cluster.time.runFor(15_000 + 3000);
  return cluster;
}

describe.each(['server', 'program'] as const)('an observing %s (K-65)', (kind) => {
  test('gives a member that joins through it all values, also among many observers', async () => {
    const cluster = await twoPods(...Array.from({ length: 6 }, () => kind));
    await cluster.stop('pod-1', false);
    const pod = await cluster.addPod({ join: [cluster.watchers[0].ip] });
    expect(ringOf(pod)).toEqual(['pod-1', 'pod-2', 'pod-3']);
    expect(notesOf(pod)).toEqual(['pod-1', 'pod-2', 'pod-3']);
  });

  test.each([true, false])(
    'hands nothing to a new installation, and drops the old ring (graceful stop: %s)',
    async (isGraceful) => {
      const cluster = await twoPods(kind);
      for (const id of ['pod-1', 'pod-2']) await cluster.stop(id, isGraceful);
      const pod = await cluster.addPod({ join: [cluster.watchers[0].ip] });
      await cluster.time.runFor(isGraceful ? 12_000 : 140_000);
      expect([ringOf(pod), notesOf(pod), ringOf(cluster.watchers[0])]).toEqual([
        ['pod-3'],
        ['pod-3'],
        ['pod-3'],
      ]);
    },
  );

  test('keeps showing a dead instance that the cluster has, and can forget it', async () => {
    const cluster = await twoPods(kind);
    await cluster.stop('pod-1', false);
    await cluster.time.runFor(140_000);
    expect(ringOf(cluster.watchers[0])).toEqual(['pod-1', 'pod-2']);
    await cluster.forget('pod-1', cluster.watchers);
    await cluster.time.runFor(1000);
    expect(ringOf(cluster.pods.get('pod-2'))).toEqual(['pod-2']);
    await cluster.stop('pod-2', true);
    expect(ringOf(await cluster.addPod({ join: [cluster.watchers[0].ip] }))).toEqual(['pod-3']);
  });

  test('repeats a forget whose gossip was lost', async () => {
    const cluster = await twoPods(kind);
    await cluster.stop('pod-1', true);
    {
      using _cut = cluster.network.partition(cluster.ips, [cluster.watchers[0].ip]);
      await cluster.forget('pod-1', cluster.watchers);
      await cluster.time.runFor(12_000);
    }
    await cluster.time.runFor(10_000);
    expect(ringOf(cluster.pods.get('pod-2'))).toEqual(['pod-2']);
  });

  test('relays a change between members that cannot reach each other', async () => {
    const cluster = await twoPods(kind);
    using _cut = cluster.network.partition(...cluster.ips.map((ip) => [ip]));
    await cluster.forget('pod-1');
    await cluster.time.runFor(1000);
    expect(ringOf(cluster.pods.get('pod-2'))).toEqual(['pod-2']);
  });
});

test('a program that observes one ring stays a replica of the ring that it is in', async () => {
  const cluster = await twoPods('program');
  const [{ kv, ip }] = cluster.watchers;
  await cluster.time.settle(joinRing({ kv, name: 'own' }));
  for (const id of ['pod-1', 'pod-2']) await cluster.stop(id, true);
  const pod = await cluster.addPod({ join: [ip] });
  expect(portOf(pod.kv).entry('collectors/own-ring')?.value.mergeContent()).toEqual([ip]);
  expect(ringOf(pod)).toEqual(['pod-3']);
});
