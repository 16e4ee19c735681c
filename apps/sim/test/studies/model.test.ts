import { expect, test } from 'vitest';
import type { Conditions } from '../../src/studies/advise/conditions.ts';
import { settingsWith, valuesOf } from '../../src/studies/advise/knobs.ts';
import { runModel } from '../../src/studies/advise/model/model.ts';

const CLUSTER = {
  nodes: 30,
  zones: 1,
  rttMs: 1,
  zoneRttMs: 1,
  loss: 0,
  heartbeatPeriodMs: 5000,
  tokens: 128,
  grafana: true,
};

const run = (change: Partial<Conditions> = {}, settings: Record<string, string> = {}, seed = 1) =>
  runModel({
    conditions: { ...CLUSTER, ...change },
    settings: valuesOf(settingsWith(settings)),
    seed,
    window: { fromMs: 5000, untilMs: 15_000 },
    durationMs: 25_000,
  });

test('one seed has one outcome, with a delivery for each heartbeat and other member', () => {
  const figures = run();
  expect(run()).toEqual(figures);
  expect(run({}, {}, 2)).not.toEqual(figures);
  expect([figures.heartbeats, figures.propagation.count, figures.overflows]).toEqual([
    60,
    60 * 29,
    0,
  ]);
});

test('heavy loss delays heartbeats, and too few retransmissions miss them', () => {
  expect(run({ loss: 0.2 }).propagation.p99).toBeGreaterThan(1.5 * run().propagation.p99);
  expect(run({}, { retransmit_factor: '1' }).oldestMs).toBeGreaterThan(10_000);
});

test("slow connections exhaust dskit's writers", () => {
  expect(
    run({ rttMs: 200 }, { gossip_interval: '50ms', gossip_nodes: '8' }).overflows,
  ).toBeGreaterThan(0);
});

test('other rings cost bytes, and are not measured', () => {
  const both = run({ otherRings: [{ instances: 30, heartbeatPeriodMs: 5000, tokens: 128 }] });
  expect(both.rates.sentBytesS / run().rates.sentBytesS).toBeCloseTo(2, 1);
  expect(both.heartbeats).toBe(60);
});
