import { resolveConfig } from '@ml/config/internal';
import { portOf } from '@ml/kv/internal';
import { expect, onTestFinished, test } from 'vitest';
import { readConfig, readFlags } from '../src/cli/read-config.ts';
import { clusterOptions } from '../src/config/flags/cluster.ts';
import { serverSection } from '../src/config/server-config.ts';
import { prepareStore } from '../src/member/store.ts';
import { SimCluster } from './support/cluster.ts';
import { pyroscope } from './support/product-cluster.ts';

const [A, B, C] = ['10.1.0.1', '10.1.0.2', '10.1.0.3'];

/** Processes without join addresses, and an observer that gets their URLs. */
function installations() {
  const sim = new SimCluster();
  onTestFinished(() => sim[Symbol.asyncDispose]());
  const start = async (nodeName, host, joinMembers = []) => {
    const memberlist = { nodeName, randomizeNodeName: false, joinMembers };
    const cluster = prepareStore({
      ...clusterOptions(resolveConfig(serverSection, { memberlist }), nodeName),
      runtime: sim.runtime.node(nodeName),
      transport: sim.network.transport({ host, port: 7946 }),
      resolver: sim.zone,
    });
    await sim.during(cluster.start());
    return cluster;
  };
  const observe = async (hosts, ...flags) => {
    const { config, knowledge } = readConfig(
      readFlags([`-product.config=${hosts.map((host) => `http://${host}:4040`)}`, ...flags]),
      {},
      ...hosts.map(() => pyroscope()),
    );
    const observer = sim.add('observer', {
      config: {
        ring: config.ring,
        cluster: config.cluster,
        memberlist: { joinMembers: config.memberlist.joinMembers },
      },
      hasDerivedSeeds: knowledge.hasDerivedSeeds,
      knowledge,
    });
    await sim.during(observer.start());
    await sim.runtime.runFor(5000);
    return observer;
  };
  const crash = (cluster) => sim.during(cluster[Symbol.asyncDispose]());
  /** Whom each process knows after two rounds of rejoins. */
  const views = async (...clusters) => {
    await sim.runtime.runFor(150_000);
    return clusters.map((one) =>
      one.memberlist
        .members()
        .map(({ name }) => name)
        .sort()
        .join(' '),
    );
  };
  return { sim, start, observe, crash, views };
}

test('it joins only the first of two installations, also while that is down', async () => {
  const { start, observe, crash, views } = installations();
  const [a, b] = [await start('a', A), await start('b', B)];
  const { watch, kv } = await observe([A, B]);
  expect(await views(a, b)).toEqual(['a observer', 'b']);
  expect(watch.outsiders).toEqual([`${B}:7946`]);
  await crash(a);
  expect(await views(b)).toEqual(['b']);
  expect(portOf(kv).joining.isolation).toBeDefined();
  expect(await views(await start('a2', A), b)).toEqual(['a2 observer', 'b']);
});

test('if none answers at first, it stays with the one that starts first', async () => {
  const { start, observe, views } = installations();
  await observe([A, B]);
  const b = await start('b', B);
  expect(await views(b)).toEqual(['b observer']);
  expect(await views(await start('a', A), b)).toEqual(['a', 'b observer']);
});

test('a name that lists both does not merge them, even through a partition', async () => {
  const { sim, start, observe, views } = installations();
  const [a, b] = [await start('a', A), await start('b', B)];
  sim.zone.setAddresses('both.test', [B, A]);
  const { ip } = await observe(['both.test']);
  const cut = sim.network.partition([ip], [A]);
  expect(await views(a, b)).toEqual(['a', 'b']);
  cut[Symbol.dispose]();
  expect(await views(a, b)).toEqual(['a observer', 'b']);
});

test('it follows a host that was seen in the cluster to a new IP', async () => {
  const { sim, start, observe, crash, views } = installations();
  const both = [await start('a', A), await start('b', B, [A])];
  sim.zone.setAddresses('b.test', [B]);
  const { watch } = await observe([A, 'b.test']);
  for (const one of both) await crash(one);
  sim.zone.setAddresses('b.test', [C]);
  expect(await views(await start('b2', C))).toEqual(['b2 observer']);
  expect(watch.outsiders).toEqual([]);
});

test('an explicit -memberlist.join joins all its addresses', async () => {
  const { start, observe, views } = installations();
  const [a] = [await start('a', A), await start('b', B)];
  await observe([A, B], `-memberlist.join=${A},${B}`);
  expect(await views(a)).toEqual(['a b observer']);
});

test.each([3000, 120_000])(
  'installations that swap their IPs in a restart of %i ms stay apart',
  async (downMs) => {
    const { sim, start, observe, crash, views } = installations();
    const name = (a, b) => {
      sim.zone.setAddresses('a.test', [a]);
      sim.zone.setAddresses('b.test', [b]);
    };
    const both = [await start('a', A), await start('b', B)];
    name(A, B);
    await observe(['a.test', 'b.test']);
    for (const one of both) await crash(one);
    await sim.runtime.runFor(downMs);
    name(B, A);
    expect(await views(await start('a2', B), await start('b2', A))).toEqual(['a2 observer', 'b2']);
  },
);

test('a lost machine among the URLs does not keep it from joining', async () => {
  const { sim, start, observe } = installations();
  const [a] = [await start('a', A), await start('b', B)];
  sim.network.partition(['10.0.0.1'], [B]);
  await observe([A, B]);
  expect(a.memberlist.members()).toHaveLength(2);
});

test('a host that joins the cluster later is no outsider', async () => {
  const { start, observe, crash, views } = installations();
  const a = await start('a', A);
  const { watch } = await observe([A, B]);
  const b = await start('b', B, [A]);
  expect(await views(b)).toEqual(['a b observer']);
  await crash(a);
  expect([await views(b), watch.outsiders]).toEqual([['b observer'], []]);
});

test('after a crash, it returns to the cluster that still gossips to its address', async () => {
  const { start, observe, crash, views } = installations();
  const [a, b] = [await start('a', A), await start('b', B)];
  await crash(await start('observer', '10.0.0.1', [B]));
  await observe([A, B]);
  expect(await views(a, b)).toEqual(['a', 'b observer']);
});

test('it follows a name through a rolling restart onto new IPs', async () => {
  const { sim, start, observe, crash, views } = installations();
  const old = await start('a', A);
  sim.zone.setAddresses('a.test', [A]);
  await observe(['a.test']);
  const next = await start('a2', B);
  sim.zone.setAddresses('a.test', [A, B]);
  await crash(old);
  sim.zone.setAddresses('a.test', [B]);
  expect(await views(next)).toEqual(['a2 observer']);
});
