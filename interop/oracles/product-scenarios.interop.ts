import { readScenario, runScenario } from '@ml/sim';
import { beforeAll, describe, expect, test } from 'vitest';
import { RealRun } from './product-scenarios/real-run.ts';
import { NODES, SITUATIONS } from './product-scenarios/situations.ts';

const SEEDS = 20;
/** Gives ml-server the defaults of Pyroscope's ingesters. */
const INGESTER_RING = {
  'ring.lifecycler': 'classic',
  'ring.replication-factor': 1,
  'ring.heartbeat-timeout': '1m',
};
/** A real time may lie this far outside the range of the simulated ones: one probe interval, plus half of that range. */
const toleranceMs = (rangeMs) => 5000 + rangeMs / 2;

function scenarioOf(situation, product, seed = 1) {
  const { name, component = 'ingester', config, flags, duration, timeline } = situation;
  const assert = Object.keys(situation.verdicts);
  const software = product
    ? { product, config, nodes: [{ count: NODES, component }], assert }
    : {
        config: { ...INGESTER_RING, ...flags },
        nodes: NODES,
        assert: assert.map((text) => text.replace(' in store-gateway', '')),
      };
  return readScenario(
    name,
    JSON.stringify({ description: name, seed, duration, timeline, ...software }),
  );
}

const heldOf = (verdicts) => Object.fromEntries(verdicts.map(({ text, held }) => [text, held]));
const realSamples = new Map();

// All at once, since they mostly wait. Simulating meanwhile would delay their samples.
beforeAll(async () => {
  await using cleanup = new AsyncDisposableStack();
  const runs = [];
  for (const situation of SITUATIONS) runs.push(cleanup.use(await RealRun.prepare(situation)));
  await Promise.all(
    SITUATIONS.map(async (situation, at) => {
      await new Promise((resolve) => setTimeout(resolve, at * 2000));
      realSamples.set(situation, await runs[at].samples(scenarioOf(situation, 'pyroscope')));
      await runs[at][Symbol.asyncDispose]();
      console.log(`ran ${situation.name} on dskit`);
    }),
  );
}, 900_000);

describe.each(SITUATIONS)('$name', { timeout: 600_000 }, (situation) => {
  test('has the same verdicts on dskit and in the simulator, at similar times', async () => {
    const runs = [];
    for (let seed = 1; seed <= SEEDS; seed++)
      runs.push(await runScenario(scenarioOf(situation, 'pyroscope', seed)));
    const findings = { ...runs[0].findings, samples: realSamples.get(situation) };
    const real = scenarioOf(situation, 'pyroscope').assertions.map((one) => one.check(findings));
    expect.soft(heldOf(real), JSON.stringify(real)).toEqual(situation.verdicts);
    for (const { verdicts, seed } of runs)
      expect.soft(heldOf(verdicts), `seed ${seed}`).toEqual(situation.verdicts);

    for (const [at, { text, held, atMs }] of real.entries()) {
      if (!held || !text.includes('within')) continue;
      const times = runs.map(({ verdicts }) => verdicts[at].atMs);
      const [first, last] = [Math.min(...times), Math.max(...times)];
      const line = `${text}: dskit at ${atMs / 1000} s, simulated at ${first / 1000} to ${last / 1000} s`;
      console.log(line);
      expect
        .soft(Math.max(first - atMs, atMs - last), line)
        .toBeLessThanOrEqual(toleranceMs(last - first));
    }
  });

  test(`has ${situation.differs ? 'other' : 'the same'} verdicts without a product`, async () => {
    const { verdicts } = await runScenario(scenarioOf(situation, undefined));
    const expected = Object.values(situation.verdicts);
    expect(verdicts.some(({ held }, at) => held !== expected[at])).toBe(situation.differs === true);
  });
});
