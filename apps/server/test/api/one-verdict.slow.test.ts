import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { downIn } from '../../src/contract/down.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';
import { verdictOf } from '../../web/model/verdict.ts';
import { ARCHITECTURES, deploy } from '../support/architectures.ts';
import type { ProductCluster } from '../support/product-cluster.ts';

/** `ML_VERDICT_RUNS=500` for a long run. */
const RUNS = Number(process.env['ML_VERDICT_RUNS'] ?? 14);

const EVENTS = {
  crash: async (cluster: ProductCluster, id: string) => cluster.crash(id),
  unregister: (cluster: ProductCluster, id: string) => cluster.stop(id, { unregisters: true }),
  stop: (cluster: ProductCluster, id: string) => cluster.stop(id, { unregisters: false }),
  join: (cluster: ProductCluster, id: string) =>
    cluster.sim.during(cluster.write(id, { state: 'JOINING' })),
  restartObserver: (cluster: ProductCluster) => cluster.observe(),
};

const event = fc.record({
  run: fc.constantFrom(...Object.values(EVENTS)),
  victim: fc.nat(20),
  waitMs: fc.constantFrom(2000, 8000, 30_000),
});

test('the console, ring show, the metrics and the gate never contradict each other', {
  timeout: RUNS * 120_000,
}, async () => {
  const seen = new Set<string>();
  const architecture = fc.constantFrom(...ARCHITECTURES);
  const events = fc.array(event, { minLength: 2, maxLength: 4 });
  await fc.assert(
    fc.property(architecture, fc.boolean(), events, async (chosen, isZoneAware, history) => {
      await using cluster = await deploy(chosen, { factor: 3, perZone: 1, isZoneAware });
      for (const outcome of await compare(cluster)) seen.add(outcome);
      for (const { run, victim, waitMs } of history) {
        const running = [...cluster.processes].filter(([, one]) => one.isRunning);
        const [id] = running[victim % running.length] ?? [];
        if (id !== undefined) await run(cluster, id);
        await cluster.runFor(waitMs);
        for (const outcome of await compare(cluster)) seen.add(outcome);
      }
    }),
    { seed: 49, numRuns: RUNS },
  );
  expect(seen).toEqual(new Set(['closed', 'fails', 'open', 'works']));
});

/** Asks all four at one moment, and returns what they agree on. */
async function compare(cluster: ProductCluster): Promise<readonly string[]> {
  const get = (path: string) => cluster.app.inject(`/api/v1${path}`);
  const view = await cluster.view();
  const { writes, queries } = view.product ?? expect.fail('no verdict');
  const fails = writes.state === 'fail' || queries.state === 'fail';

  const shown = await cluster.cli('ring show');
  expect(shown.code).toBe(fails ? 3 : downIn(view.issues).length > 0 ? 5 : 0);
  expect(/^Writes: (all|\S+%) fail/m.test(shown.text)).toBe(writes.state === 'fail');
  expect(/^Queries: fail/m.test(shown.text)).toBe(queries.state === 'fail');

  const { tone, headline } = verdictOf(view);
  expect(tone === 'bad', headline).toBe(fails);
  if (shown.code === 5) expect(tone, headline).not.toBe('ok');

  for (const [path, { parts }] of Object.entries({ writes, queries })) {
    for (const { name, state, failing } of parts) {
      const value = cluster.observer.metrics.value('ml_product_failing_ratio', { path, name });
      expect(value ?? 0, `${path} ${name} ${state}`).toBe(failing);
    }
  }

  const outcomes = [fails ? 'fails' : 'works'];
  for (const { name } of view.rings) {
    const isOpen = async (target: string) =>
      (await get(`/safe-to-restart?skipReady=true&ring=${name}&target=${target}`)).statusCode ===
      200;
    const { product, ring, safeToRestart } = await cluster.view(name);
    expect(product).toEqual(view.product);
    for (const one of (await get(`/instances?ring=${name}`)).json<InstanceView[]>()) {
      expect(await isOpen(one.id), `${one.id} in ${name}`).toBe(one.safeToRestart);
      if (fails && one.healthy) expect(one.safeToRestart).toBe(false);
      outcomes.push(one.safeToRestart ? 'open' : 'closed');
    }
    for (const zone of ring.zoneAware && ring.zones.length > 1 ? ring.zones : []) {
      expect(await isOpen(zone), `${zone} in ${name}`).toBe(safeToRestart.zones.includes(zone));
    }
  }
  return outcomes;
}
