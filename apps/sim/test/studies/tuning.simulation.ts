import { expect, test } from 'vitest';
import type { Conditions } from '../../src/studies/advise/conditions.ts';
import { DEFAULT_SETTINGS, KNOBS, nameOf, settingsWith } from '../../src/studies/advise/knobs.ts';
import { measureSettings } from '../../src/studies/advise/measure-settings.ts';
import { directionOf } from '../../src/studies/tuning/ladders.ts';

const CONDITIONS: Conditions = {
  nodes: 12,
  zones: 1,
  rttMs: 1,
  zoneRttMs: 1,
  loss: 0,
  // No multiple of the gossip interval, or all heartbeats of a node would meet the rounds at the same phase.
  heartbeatPeriodMs: 15_050,
  tokens: 1,
  grafana: true,
};
const { signal } = new AbortController();

test('with Pyroscope, Mimir or Loki, each of the four knobs, turned towards faster, does not lengthen p99 propagation, and costs at most proportionally more bytes', async () => {
  const moved = KNOBS.map((knob) => settingsWith({ [nameOf(knob.yamlPath)]: knob.sooner }));
  const few = settingsWith({ retransmit_factor: '2' });
  const { rows, complete } = await measureSettings(
    { conditions: CONDITIONS, settings: [DEFAULT_SETTINGS, ...moved, few], seeds: 8, periods: 16 },
    { workers: 1, signal },
  );
  expect(complete).toBe(true);
  const [defaults, interval, nodes, pullPush, retransmit, fewer] = rows;
  if (!defaults || !interval || !nodes || !pullPush || !retransmit || !fewer) {
    throw new TypeError('a setting was not measured');
  }
  for (const row of [interval, nodes, pullPush, retransmit]) {
    const { ratio, error } = directionOf(row, defaults);
    // What two standard errors allow, but no more than a twentieth.
    expect(ratio).toBeLessThanOrEqual(1 + Math.min(error, 0.05));
    // A heartbeat that was missed now and then makes the oldest one older by a period, with any setting.
    expect(row.oldestMs).toBeLessThan(2 * 15_000 + 2000);
  }
  // Rounds are what propagation is made of, so these two shorten it in every single run.
  for (const row of [interval, nodes]) {
    for (const [index, p99] of row.p99BySeed.entries()) {
      expect(p99).toBeLessThan(defaults.p99BySeed[index] ?? 0);
    }
  }
  // The retransmit factor decides whether everybody hears at all.
  expect(defaults.p99Ms).toBeLessThan(fewer.p99Ms);
  expect(defaults.missed).toBeLessThan(fewer.missed / 10);
  expect(retransmit.missed).toBeLessThanOrEqual(defaults.missed);
  expect(retransmit.bytesS / defaults.bytesS).toBeGreaterThan(1.2);
  expect(retransmit.bytesS / defaults.bytesS).toBeLessThan(1.6);
});

test('with ml-server, a heartbeat reaches all within milliseconds, also with half of the repetitions', async () => {
  const settings = [DEFAULT_SETTINGS, settingsWith({ retransmit_factor: '2' })];
  const { rows } = await measureSettings(
    { conditions: { ...CONDITIONS, grafana: false }, settings, seeds: 8, periods: 4 },
    { workers: 1, signal },
  );
  expect(rows).toHaveLength(2);
  for (const row of rows) {
    expect(row.p50Ms).toBeLessThan(10);
    expect(row.missed).toBe(0);
    expect(row.oldestMs).toBeLessThan(17_000);
  }
});
