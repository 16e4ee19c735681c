import { expect, test } from 'vitest';
import { TestCluster } from '../../kv/test/support/cluster.ts';
import { joinRing } from '../src/index.ts';

const [SEED, NEWCOMER] = ['10.0.0.1', '10.0.0.2'];

/** The simulated transport has no probe, so the newcomer learns of the other label only when the seed dials it. */
async function besideAnotherLabel() {
  const cluster = new TestCluster();
  const start = async (label) => {
    const more = { join: ['dns+seeds:7946'], rejoinMissingIntervalMs: 10_000, gossip: { label } };
    return (await cluster.start({ more })).kv;
  };
  cluster.setSeeds(SEED);
  const seed = await start('shop');
  await cluster.runtime.runFor(25_000);
  cluster.setSeeds(SEED, NEWCOMER);
  const kv = await start('shpo');
  const ring = await cluster.settle(joinRing({ kv, name: 'workers' }));
  const signals = [];
  ring.runPerKey(['k'], (_, { signal }) => void signals.push(signal));
  await cluster.runtime.runFor(120_000);
  return { cluster, seed, kv, ring, signals, start };
}

test('a newcomer that is refused starts no task', async () => {
  const { seed, kv, ring, signals } = await besideAnotherLabel();
  expect(kv.waitingFor).toMatch(/seed 10.0.0.1:7946 refuses .* another label/);
  expect(await ring.waitingFor()).toBe(kv.waitingFor);
  expect(signals).toEqual([]);
  expect(seed.joinState.type).toBe('alone');
});

test('the wait ends when DNS no longer lists the seed', async () => {
  const { cluster, kv, ring, signals } = await besideAnotherLabel();
  cluster.setSeeds(NEWCOMER);
  await cluster.runtime.runFor(8000);
  expect([kv.joinState.type, await ring.waitingFor()]).toEqual(['alone', undefined]);
  expect(signals).toMatchObject([{ aborted: false }]);
});

test('the wait outlasts a hang of the seed', async () => {
  const { cluster, kv } = await besideAnotherLabel();
  using _hang = cluster.network.pause(SEED);
  await cluster.runtime.runFor(60_000);
  expect(kv.joinState).toMatchObject({ type: 'unknown', isRefused: true });
});

test('the wait ends when another member accepts the newcomer', async () => {
  const { cluster, kv, start } = await besideAnotherLabel();
  await start('shpo');
  await cluster.runtime.runFor(100);
  expect([kv.joinState.type, kv.waitingFor]).toEqual(['joined', undefined]);
});
