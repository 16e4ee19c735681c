import { expect, test } from 'vitest';
import { expectedOldestMs } from '../../src/studies/advise/expected-age.ts';
import { DEFAULT_SETTINGS, settingsWith, valuesOf } from '../../src/studies/advise/knobs.ts';
import { missProbability } from '../../src/studies/advise/miss-probability.ts';
import { runModel } from '../../src/studies/advise/model/model.ts';
import { modelMeasure } from '../../src/studies/advise/model-settings.ts';
import { planFor } from '../../src/studies/advise/plan.ts';

const NETWORK = { zones: 1, rttMs: 1, zoneRttMs: 1, loss: 0, tokens: 128, grafana: true };
const { signal } = new AbortController();

test.each([
  [9, '4'],
  [40, '2'],
])('the calculated misses at %d members and factor %s are those of the model', (nodes, factor) => {
  const conditions = { ...NETWORK, nodes, heartbeatPeriodMs: 15_000 };
  const settings = settingsWith({ retransmit_factor: factor, pull_push_interval: '1h' });
  const untilMs = 3000 + (15_000 * 60_000) / nodes ** 2;
  const window = { fromMs: 3000, untilMs };
  const { late, propagation } = runModel({
    conditions,
    settings: valuesOf(settings),
    seed: 1,
    window,
    durationMs: untilMs + 20_000,
  });
  const ratio = late / propagation.count / missProbability(conditions, settings);
  expect(ratio).toBeGreaterThan(0.7);
  expect(ratio).toBeLessThan(1.3);
});

test('the expected age does not fall where a run is too short to show a miss', async () => {
  const ages = [];
  for (const nodes of [15, 99, 400]) {
    const conditions = { ...NETWORK, nodes, instances: 15, heartbeatPeriodMs: 5000 };
    const plan = {
      ...planFor(conditions, DEFAULT_SETTINGS),
      window: { fromMs: 3000, untilMs: 13_000 },
      durationMs: 20_000,
    };
    const { rows } = await modelMeasure(conditions, plan, signal)([DEFAULT_SETTINGS], 1);
    ages.push(rows[0]?.oldestMs ?? 0);
  }
  // Each size misses a heartbeat within an hour, which adds a period.
  expect(ages.map((ms) => Math.floor(ms / 5000))).toEqual([2, 2, 2]);
});

/** The calculated part of the age: that of a cluster without delays. */
function ageOf(nodes: number, heartbeatPeriodMs: number, factor: number): number {
  const settings = settingsWith({ retransmit_factor: `${factor}` });
  const measured = { settings, heartbeats: 0, missed: 0, oldestMs: heartbeatPeriodMs, p99Ms: 0 };
  return expectedOldestMs({ ...NETWORK, nodes, heartbeatPeriodMs }, measured);
}

test('a cluster of 9 has fewer retransmissions than one of 10, and so misses two heartbeats in a row', () => {
  expect([ageOf(9, 5000, 4), ageOf(10, 5000, 4)]).toEqual([15_000, 10_000]);
});

test('a setting that misses no heartbeat is not failed for the misses of a smaller cluster', () => {
  expect([ageOf(99, 15_000, 6), ageOf(300, 15_000, 6)]).toEqual([30_000, 15_000]);
});
