// What DNS has to answer in a cluster whose members are all seeds. K-37, K-38
import { expect, test } from 'vitest';
import { TestCluster } from '../support/cluster.ts';

const JOIN = { join: ['dns+seeds:7946'] };

/** Starts members together, and returns a function that counts the lookups of a time. */
async function started(configs) {
  const cluster = new TestCluster();
  const nodes = configs.map((config) => cluster.prepare({ config: { ...JOIN, ...config } }));
  cluster.setSeeds(...nodes.map(({ ip }) => ip));
  await cluster.settle(Promise.all(nodes.map(({ kv }) => kv.start())));
  await cluster.runtime.runFor(30_000);
  let lookups = 0;
  const lookUp = cluster.resolver.lookupAddresses.bind(cluster.resolver);
  cluster.resolver.lookupAddresses = (...args) => {
    lookups += 1;
    return lookUp(...args);
  };
  async function lookupsIn(ms) {
    lookups = 0;
    await cluster.runtime.runFor(ms);
    return lookups;
  }
  return { cluster, lookupsIn };
}

const alike = (length, config) => Array.from({ length }, () => config);

test('of 80 idle members, about 32 look for missing seeds in each interval', async () => {
  const { lookupsIn } = await started(alike(80, {}));
  const each = (await lookupsIn(100_000)) / 10;
  expect(each).toBeGreaterThan(25);
  expect(each).toBeLessThan(40);
});

test('the only member that rejoins looks in each interval, however many Go members there are', async () => {
  const asInGo = { syncMessages: false, rejoinMissingIntervalMs: 0, gossip: { newsAtOnce: false } };
  const { lookupsIn } = await started([{}, ...alike(70, asInGo)]);
  expect(await lookupsIn(200_000)).toBeGreaterThanOrEqual(18);
});
