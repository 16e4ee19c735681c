import { describe, expect, test } from 'vitest';
import { readScenario } from '../../src/index.ts';
import { drawPlan } from '../../src/swarm/plan.ts';
import { runPlan } from '../../src/swarm/run.ts';

describe('a plan', () => {
  test('is the same for the same seed and differs for another', () => {
    expect(drawPlan(7)).toEqual(drawPlan(7));
    expect(drawPlan(8)).not.toEqual(drawPlan(7));
  });

  test('draws both modes, both networks and every kind of fault in 200 seeds', () => {
    const plans = Array.from({ length: 200 }, (_, seed) => drawPlan(seed));
    const entries = plans.flatMap(({ timeline }) => timeline);
    const kinds = new Set(entries.flatMap((entry) => Object.keys(entry)));
    expect(kinds).toEqual(
      new Set([
        ...['at', 'for', 'every', 'times'],
        ...['restart', 'stop', 'pause', 'slow_cpu', 'clock_skew'],
        ...['partition', 'block', 'link', 'dns'],
      ]),
    );
    expect(new Set(plans.map(({ mode }) => mode)).size).toBe(2);
    expect(new Set(plans.map(({ network: { mode } }) => mode)).size).toBe(2);
    const nodes = plans.flatMap((plan) => plan.nodes);
    expect(nodes.some(({ cluster }) => cluster === 'other')).toBe(true);
    const old = nodes.filter(({ gossip }) => gossip !== undefined);
    expect(new Set(old.flatMap(({ gossip }) => Object.values(gossip ?? {})))).toEqual(
      new Set([2, 3, 4]),
    );
    const configs = new Set(old.map(({ config }) => JSON.stringify(config)));
    for (const text of ['"compression_enabled":true', '"compression_enabled":false']) {
      expect([...configs].some((config) => config.includes(text))).toBe(true);
    }
  });

  test('ends every fault within its duration', () => {
    for (let seed = 0; seed < 200; seed++) {
      const plan = drawPlan(seed);
      // Reading the configuration of every node would take long.
      const nodes = plan.nodes.map(({ name }) => ({ name }));
      const { text } = readScenario('plan', JSON.stringify({ ...plan, nodes }));
      for (const { at, for: lasting = 0, every = 0, times = 1 } of text.timeline) {
        const end = at + (times - 1) * every + lasting;
        expect(end).toBeLessThanOrEqual(Math.max(text.duration, at + 500));
      }
    }
  });
});

// CI runs seeds 0 to 19, and 20 fresh ones, with `ml-sim swarm`.
test.each([1, 5, 6])('the swarm keeps every check with seed %i', async (seed) => {
  const { failure, recoveredMs } = await runPlan(drawPlan(seed));
  expect(failure).toBeUndefined();
  expect(recoveredMs).toBeGreaterThanOrEqual(0);
});

describe('the canaries', () => {
  const quiet = { ...drawPlan(3), timeline: [] };

  test('a member that stays cut off is noticed', async () => {
    const { failure } = await runPlan(quiet, { canary: 'forgottenCut' });
    expect(failure?.what).toMatch(/main-0/);
  });

  test('lost marks of removed instances are noticed', async () => {
    const plan = {
      ...quiet,
      nodes: ['main-0', 'main-1', 'main-2', 'main-3'].map((name) => ({
        name,
        cluster: 'main',
        // So that LEAVING is gossiped. An entry that stayed ACTIVE would fail the check of lookups first.
        config: { ring: { lifecycler: 'classic', final_sleep: '1s' } },
      })),
      timeline: [{ at: '15s', stop: ['main-1'] }],
    };
    expect((await runPlan(plan)).failure).toBeUndefined();
    const { failure } = await runPlan(plan, { canary: 'droppedTombstones' });
    expect(failure?.what).toMatch(/main-1/);
  });
});
