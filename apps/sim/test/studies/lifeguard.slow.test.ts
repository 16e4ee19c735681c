import { expect, test } from 'vitest';
import { SimUsageError } from '../../src/errors.ts';
import { runLifeguardCell } from '../../src/studies/lifeguard/experiment.ts';
import { LIFEGUARD_GRID, lifeguardCells, ratio } from '../../src/studies/lifeguard/grid.ts';
import { formatResult, readResults } from '../../src/studies/lifeguard/results.ts';

test('Lifeguard has far fewer false positives than SWIM while some members answer late', async () => {
  const scale = { members: 16, anomaliesMs: 30_000, settleMs: 10_000 };
  const cell = { concurrent: 4, durationMs: 8192, intervalMs: 64, seed: 1 };
  const swim = await runLifeguardCell({ ...cell, detector: 'swim' }, scale);
  const lifeguard = await runLifeguardCell({ ...cell, detector: 'lifeguard' }, scale);
  expect(swim.falsePositives).toBeGreaterThan(20);
  expect(ratio(swim.falsePositives, lifeguard.falsePositives)).toBeGreaterThanOrEqual(10);
});

test('the comparison has each of its runs once: five detectors, 45 points, five seeds', () => {
  const cells = lifeguardCells(LIFEGUARD_GRID);
  expect(cells).toHaveLength(5 * 45 * 5);
  expect(new Set(cells.map((cell) => JSON.stringify(cell))).size).toBe(cells.length);
  expect(new Set(cells.slice(0, 225).map(({ seed }) => seed))).toEqual(new Set([1]));
});

test('results can be written to a file and read back, and a broken line is named', () => {
  const [cell] = lifeguardCells(LIFEGUARD_GRID);
  if (cell === undefined) throw new TypeError('the sweep is empty');
  const outcome = {
    falsePositives: 3,
    falsePositivesAtHealthy: 1,
    firstDetectionMs: [12_000],
    fullDetectionMs: [],
  };
  const line = formatResult({ cell, outcome });
  expect(readResults('r.jsonl', line)).toEqual([{ cell, outcome }]);
  expect(() => readResults('r.jsonl', `${line}{}\n`)).toThrow(SimUsageError);
  expect(() => readResults('r.jsonl', `${line}{}\n`)).toThrow(/line 2 of r\.jsonl/);
});

test('the ratio is 1 without any false positive, and infinite when only SWIM has some', () => {
  expect(ratio(0, 0)).toBe(1);
  expect(ratio(5, 0)).toBe(Number.POSITIVE_INFINITY);
  expect(ratio(100, 4)).toBe(25);
});
