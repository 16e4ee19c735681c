import { ladderSvg } from '../../report/chart.ts';
import { LIFEGUARD_GRID, type LifeguardResult, summarize } from './grid.ts';
import { comparable, NAMES } from './report.ts';

/** The picture of the report: false positives by the number of slow members. */
export function lifeguardPlot(all: readonly LifeguardResult[]): string {
  const results = comparable(all);
  const { concurrent: steps } = LIFEGUARD_GRID;
  const lines = (['lifeguard', 'swim'] as const).map((detector) => ({
    name: NAMES[detector],
    values: steps.map((concurrent) => {
      const here = results.filter(({ cell }) => cell.concurrent === concurrent);
      return summarize(detector, here).falsePositives;
    }),
  }));
  return ladderSvg({
    title: 'False positives by number of slow members',
    xLabel: 'slow members at the same time',
    yLabel: 'false positives',
    steps: steps.map(String),
    lines,
  });
}
