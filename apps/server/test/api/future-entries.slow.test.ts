// An ingester's clock is two hours ahead for one heartbeat, and is then corrected. R-96

import { portOf } from '@ml/kv/internal';
import { ringCodec } from '@ml/ring';
import { expect, test } from 'vitest';
import { many, ProductCluster, pyroscope } from '../support/product-cluster.ts';

/** Sends a heartbeat of ingester-2 from the future. Returns the age of its entry at the observer 90 s later, in seconds. */
async function afterFutureHeartbeat(cluster) {
  const nowUnixS = () => Math.floor(cluster.sim.runtime.clock.unixMs() / 1000);
  const { node } = await cluster.launch('sender');
  await cluster.runFor(5000);
  const ahead = (desc) =>
    desc.set(desc.get('ingester-2').with({ heartbeatUnixS: nowUnixS() + 7200 }));
  await cluster.sim.during(portOf(node.kv).ungatedClient(ringCodec).cas(cluster.key, ahead));
  await cluster.runFor(90_000);
  return nowUnixS() - cluster.observer.desc.get('ingester-2').heartbeatUnixS;
}

async function observed(config) {
  const cluster = await ProductCluster.open(config);
  await cluster.start(many('ingester', 3));
  await cluster.observe();
  await cluster.runFor(20_000);
  return cluster;
}

test('the observer of Pyroscope 2.5 goes on following the ingester, as the product does', async () => {
  await using cluster = await observed(
    `${pyroscope()}\nmemberlist: { local_state_cache_enabled: false }`,
  );
  expect(Math.abs(await afterFutureHeartbeat(cluster))).toBeLessThan(10);
});

test('the observer of an earlier Pyroscope keeps that heartbeat, as the product does', async () => {
  await using cluster = await observed(pyroscope());
  // Its later heartbeats would be refused by its own store.
  cluster.process('ingester-2').entry = undefined;
  expect(await afterFutureHeartbeat(cluster)).toBeLessThan(-7000);
});
