import { expect, test } from 'vitest';
import { type Detector, runLifeguardCell } from '../../src/studies/lifeguard/experiment.ts';
import { type LifeguardResult, ratio, summarize } from '../../src/studies/lifeguard/grid.ts';
import { lifeguardPlot } from '../../src/studies/lifeguard/plot.ts';
import { lifeguardReport } from '../../src/studies/lifeguard/report.ts';

/** A corner of the sweep, with fewer members and a shorter time than `ml-sim lifeguard` runs. */
async function run(detector: Detector): Promise<LifeguardResult> {
  const cell = { detector, concurrent: 4, durationMs: 32_768, intervalMs: 64, seed: 1 };
  const scale = { members: 48, anomaliesMs: 60_000, settleMs: 20_000 };
  return { cell, outcome: await runLifeguardCell(cell, scale) };
}

test('Lifeguard has fifty times fewer false positives than SWIM, and finds slow members as fast within 5 %', async () => {
  const results = [await run('swim'), await run('lifeguard')];
  const swim = summarize('swim', results);
  const lifeguard = summarize('lifeguard', results);
  expect(swim.falsePositives).toBeGreaterThan(500);
  expect(ratio(swim.falsePositives, lifeguard.falsePositives)).toBeGreaterThanOrEqual(50);
  expect(
    ratio(swim.falsePositivesAtHealthy, lifeguard.falsePositivesAtHealthy),
  ).toBeGreaterThanOrEqual(50);
  expect(swim.detections).toBe(4);
  expect(Math.abs(lifeguard.firstMedianMs / swim.firstMedianMs - 1)).toBeLessThan(0.05);
  expect(Math.abs(lifeguard.fullMedianMs / swim.fullMedianMs - 1)).toBeLessThan(0.05);
  const report = lifeguardReport(results, 2);
  expect(report).toContain('(images/lifeguard.svg)');
  expect(lifeguardPlot(results).match(/fill="none"/g)).toHaveLength(2);
  expect(report).toContain(`| 32768 | 64 | ${swim.falsePositives} | ${lifeguard.falsePositives} |`);
});
