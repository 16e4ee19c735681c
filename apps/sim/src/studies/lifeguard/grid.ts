import { assert } from '@ml/runtime';
import { sum } from '../../mean.ts';
import {
  DETECTORS,
  type Detector,
  type LifeguardCell,
  type LifeguardOutcome,
} from './experiment.ts';

/** The values to combine. */
export interface LifeguardGrid {
  readonly detectors: readonly Detector[];
  readonly concurrent: readonly number[];
  readonly durationMs: readonly number[];
  readonly intervalMs: readonly number[];
  readonly seeds: readonly number[];
}

/** The grid that `ml-sim lifeguard` runs. */
export const LIFEGUARD_GRID: LifeguardGrid = {
  detectors: DETECTORS,
  concurrent: [1, 4, 8, 16, 32],
  durationMs: [2048, 8192, 32_768],
  intervalMs: [64, 1024, 16_384],
  seeds: [1, 2, 3, 4, 5],
};

/** A run and its result. */
export interface LifeguardResult {
  readonly cell: LifeguardCell;
  readonly outcome: LifeguardOutcome;
}

/**
 * All runs of a grid, seed by seed, so that a sweep that was interrupted is balanced. Within a seed, SWIM and the whole of
 * Lifeguard come before the parts of Lifeguard.
 */
export function lifeguardCells(grid: LifeguardGrid): readonly LifeguardCell[] {
  const isEnd = (detector: Detector): boolean => detector === 'swim' || detector === 'lifeguard';
  const groups = [
    grid.detectors.filter(isEnd),
    grid.detectors.filter((detector) => !isEnd(detector)),
  ];
  return grid.seeds.flatMap((seed) =>
    groups.flatMap((detectors) => cellsOf({ ...grid, detectors, seeds: [seed] })),
  );
}

function cellsOf(grid: LifeguardGrid): readonly LifeguardCell[] {
  const cells: LifeguardCell[] = [];
  for (const seed of grid.seeds) {
    for (const durationMs of grid.durationMs.toReversed()) {
      for (const intervalMs of grid.intervalMs) {
        for (const concurrent of grid.concurrent) {
          for (const detector of grid.detectors) {
            cells.push({ detector, concurrent, durationMs, intervalMs, seed });
          }
        }
      }
    }
  }
  return cells;
}

/** A string that identifies a run. */
export function cellKey({
  detector,
  concurrent,
  durationMs,
  intervalMs,
  seed,
}: LifeguardCell): string {
  return `${detector} C=${concurrent} D=${durationMs} I=${intervalMs} seed=${seed}`;
}

/** The figures of one detector over all its runs. */
export interface DetectorSummary {
  readonly detector: Detector;
  readonly runs: number;
  readonly falsePositives: number;
  readonly falsePositivesAtHealthy: number;
  /** Number of slow members that were detected. The latencies are about them. */
  readonly detections: number;
  readonly firstMedianMs: number;
  readonly firstP99Ms: number;
  readonly fullMedianMs: number;
  readonly fullP99Ms: number;
}

/** Sums up all runs of one detector. */
export function summarize(
  detector: Detector,
  results: readonly LifeguardResult[],
): DetectorSummary {
  const own = results.filter(({ cell }) => cell.detector === detector);
  const first = sorted(own.flatMap(({ outcome }) => outcome.firstDetectionMs));
  const full = sorted(own.flatMap(({ outcome }) => outcome.fullDetectionMs));
  return {
    detector,
    runs: own.length,
    falsePositives: sum(own.map(({ outcome }) => outcome.falsePositives)),
    falsePositivesAtHealthy: sum(own.map(({ outcome }) => outcome.falsePositivesAtHealthy)),
    detections: first.length,
    firstMedianMs: quantile(first, 0.5),
    firstP99Ms: quantile(first, 0.99),
    fullMedianMs: quantile(full, 0.5),
    fullP99Ms: quantile(full, 0.99),
  };
}

/** How many times as many false positives SWIM has. Infinite if only SWIM has some. */
export function ratio(swim: number, other: number): number {
  if (other > 0) return swim / other;
  return swim > 0 ? Number.POSITIVE_INFINITY : 1;
}

/** The quantile `q` of ascending values; NaN when there are none. */
function quantile(ascending: readonly number[], q: number): number {
  assert(q > 0 && q <= 1, `${q} is not a share`);
  return ascending[Math.ceil(q * ascending.length) - 1] ?? Number.NaN;
}

function sorted(values: readonly number[]): readonly number[] {
  return [...values].sort((a, b) => a - b);
}
