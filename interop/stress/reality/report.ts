import { cpus, release } from 'node:os';
import { type PlotOptions, plotSvg } from '@ml/sim/plot';

import { ALLOWED_DEVIATION, type Comparison, comparisonTable } from './comparison.ts';

/** A file of the report. Its path is below bench/results. */
export interface ReportFile {
  readonly path: string;
  readonly text: string;
}

/** Comparisons that differ only in the number of nodes. */
export type Comparisons = readonly [Comparison, ...Comparison[]];

/** The files of the report: a Markdown page, and a picture for each number of nodes. */
export function realityReport(comparisons: Comparisons, command: string): readonly ReportFile[] {
  const pictures = comparisons.map((comparison) => ({
    path: pictureOf(comparison),
    text: plotSvg(plotOf(comparison)),
  }));
  return [{ path: 'reality.md', text: markdown(comparisons, command) }, ...pictures];
}

function pictureOf({ nodes }: Comparison): string {
  return `images/reality-${nodes}.svg`;
}

function markdown(comparisons: Comparisons, command: string): string {
  const percent = ALLOWED_DEVIATION * 100;
  const [{ scenario, seeds, rounds }] = comparisons;
  const { latencyMs, jitterMs, everyMs } = scenario;
  return `# Simulator and reality

Written by \`${command}\` on ${machine()}.

This page compares the simulator with real processes. Both run the scenario \`apps/sim/scenarios/propagation.yaml\`. Each real
process has a network namespace of its own, and \`interop/go/cmd/faultnet\` delays every TCP packet between them by ${latencyMs - jitterMs} to
${latencyMs + jitterMs} ms, as the scenario says. A random node writes a small value by CAS every ${everyMs} ms.

Propagation is the time from the return of the CAS until the watch on another node has the value: one measurement for each
write and each other node. Real processes read it from the monotonic clock of the machine, which they share. A node that has
not seen a write 2 s after the last one (4 s in the simulator) counts as slower than all others.

The simulator runs with ${seeds} seeds. The real cluster is started ${rounds} times, because the phases of the gossip rounds are drawn at the
start. The brackets are 95 % confidence intervals, by bootstrap over seeds and over writes. \`interop/stress/reality.interop.ts\` makes
the same comparison with fewer seeds and rounds. It fails when p50 or p99 differ by more than ${percent} % of the measured value.
Real processes get a real-time priority where the machine allows it, so that other work does not look like a
slow network.

${comparisonTable(comparisons)}

${beyondChance(comparisons)}

In the simulator, handling a packet takes no time, and timers are never late. Real timers of Node.js fire up to a millisecond
late, and each hop takes CPU time on both sides, so that a hop takes a few milliseconds more. That matters little here:
with so many writes, a value mostly waits for the next gossip round, up to 200 ms. With few writes it is sent at once, p50 is
one hop, and the same milliseconds matter more.

${comparisons.map((comparison) => `![Propagation over ${comparison.nodes} nodes, simulated and measured](${pictureOf(comparison)})`).join('\n\n')}
`;
}

/** Names the quantiles whose difference is more than chance. */
function beyondChance(comparisons: Comparisons): string {
  const names = comparisons.flatMap(({ nodes, rows }) =>
    rows
      .filter(({ simulatedInterval: a, measuredInterval: b }) => a.low > b.high || b.low > a.high)
      .map(({ name }) => `${name} over ${nodes} nodes`),
  );
  if (names.length === 0) return 'All intervals overlap, so that the differences may be chance.';
  return `The intervals do not overlap for ${names.join(', ')}, so that the difference is not just chance.`;
}

function machine(): string {
  const [cpu] = cpus();
  const model = cpu?.model.trim() || 'an unnamed processor';
  return `${cpus().length} × ${model}, Linux ${release().split('-', 1).join()}, Node.js ${process.version}`;
}

type Point = readonly [ms: number, share: number];

/** Leaves out points that are too close to be seen in a picture. */
function thinned(points: readonly Point[]): readonly Point[] {
  const kept: Point[] = [];
  for (const [index, point] of points.entries()) {
    const step = point[1] - (kept.at(-1)?.[1] ?? Number.NEGATIVE_INFINITY);
    if (step >= 1 / 400 || index === points.length - 1) kept.push(point);
  }
  return kept;
}

/** Both distributions, up to a bit more than the larger p99. */
function plotOf({ nodes, simulated, measured }: Comparison): PlotOptions {
  const endMs = 1.5 * Math.max(simulated.quantile(0.99), measured.propagation.quantile(0.99));
  const curve = (name: string, points: readonly Point[]) => ({
    name,
    step: true,
    points: thinned([[0, 0], ...points.filter(([ms]) => ms <= endMs)]),
  });
  return {
    title: `Propagation over ${nodes} nodes`,
    xLabel: 'milliseconds',
    yLabel: 'share of values',
    series: [
      curve('simulated', simulated.cumulative()),
      curve('measured', measured.propagation.cumulative()),
    ],
  };
}
