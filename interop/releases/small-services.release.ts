/** Deploys the four small services over the forms that they have with the previous release, which run on its packages. */
import { join } from 'node:path';
import { expect, test } from 'vitest';

import {
  envOf,
  logTraffic,
  sourceOf,
  started,
  startedPollers,
} from '../../examples/small-services/test/world.ts';
import { PREVIOUS_RELEASE, programOnRelease } from '../harness/releases.ts';
import { afterStep } from './upgrade-steps.ts';

const fileOf = (name) => join(import.meta.dirname, 'small-services', `${name}.mjs`);
const released = (name) => programOnRelease(PREVIOUS_RELEASE, fileOf(name));

/** Takes the two steps in which a service moves to another kind of value, and then deploys today's form. */
async function migrate(sim, name, afterSecondStep) {
  for (const step of ['1', '2']) {
    const env = (replica) => ({ STEP: step, ...envOf(replica) });
    await sim.deploy({ program: fileOf(`${name}-bridge`), env });
    await sim.advance('1m');
  }
  await afterSecondStep?.();
  await sim.deploy({ program: sourceOf(name) });
}

test('the pollers repeat and skip no item', async () => {
  const { sim, delivered, repeated, skipped } = await startedPollers(await released('pollers'));
  expect(delivered.size).toBe(9);
  await sim.deploy({ program: sourceOf('pollers') });
  expect([repeated(), skipped()]).toEqual([0, 0]);
});

test('the log misses no line', async () => {
  const world = await started(await released('logs'));
  const { counts, stop } = logTraffic(world);
  await world.sim.advance('5s');
  await world.sim.deploy({ program: sourceOf('logs'), inPlace: true });
  await world.sim.advance('10s');
  await stop();
  expect(counts.wrong).toBe(0);
  expect(counts.reads).toBeGreaterThan(30);
});

test('the registry loses no entry and no token, and accepts no revoked one', async () => {
  const { sim, call } = await started(await released('registry'));
  const faults = [];
  let checks = 0;
  const traffic = sim.every('2s', async () => {
    const [kept, revoked] = [`kept-${sim.now}`, `revoked-${sim.now}`];
    await Promise.all([call('issue', kept, 'ann'), call('issue', revoked, 'bob')]);
    await call('revoke', revoked);
    await sim.advance('1s');
    for (const replica of sim.replicas.filter(({ state }) => state === 'running')) {
      const users = [await replica.call('userOf', kept), await replica.call('userOf', revoked)];
      const { length } = await replica.call('lookUp', 'api');
      checks += 1;
      if (users.join() !== 'ann,' || length < 3) faults.push({ at: sim.now, users, length });
    }
  });
  await afterStep('Hand-made expiry', migrate)(sim, 'registry');
  await traffic.stop();
  expect(faults).toEqual([]);
  expect(checks).toBeGreaterThan(150);
});

test('the usage counters lose and repeat no unit', async () => {
  const { sim, call } = await started(await released('usage'));
  let added = 0;
  const adding = sim.every('1s', async () => {
    await call('record', 'acme', 2);
    added += 2;
  });
  await migrate(sim, 'usage', () => call('carryOver', 'acme'));
  await adding.stop();
  await sim.advance('2s');
  expect(await sim.replicas[0].call('usageOf', 'acme')).toBe(added);
});
