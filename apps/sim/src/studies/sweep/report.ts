import { FILE_VERSIONS } from '../../file-version.ts';
import { seconds } from '../../format.ts';
import { scatterSvg } from '../../report/chart.ts';
import { escapeHtml } from '../../report/escape.ts';
import { pageHtml, tableHtml } from '../../report/page.ts';
import { textTable } from '../../report/table.ts';
import type { SweepRow } from './rows.ts';
import type { Varied } from './vary.ts';

/** The result of a sweep. */
export interface SweepReport {
  readonly scenario: string;
  readonly description: string;
  /** What was simulated and what was not, a line for each. */
  readonly software?: readonly string[];
  readonly commit: string;
  readonly varied: readonly Varied[];
  readonly seeds: readonly number[];
  /** Number of combinations. If there are fewer rows, the sweep was interrupted. */
  readonly wanted: number;
  readonly rows: readonly SweepRow[];
}

/** Whether every combination was run with every seed. */
export function isComplete({ rows, wanted }: SweepReport): boolean {
  return rows.length === wanted;
}

/** The result for a terminal: a table, and the assertions that did not hold. */
export function sweepText(report: SweepReport): string {
  const { rows, wanted } = report;
  const lines = [
    textTable(cellsOf(report)),
    '',
    'p50, p99: time until another node has seen a write, or the run has ended; needs a workload in the scenario',
    'false: deaths of members that ran and could be reached',
    'converged: time from the last fault until all nodes see each other',
    '',
    ...rows.flatMap(failureLines),
    ...(isComplete(report) ? [] : [`PARTIAL: interrupted after ${rows.length} of ${wanted} rows`]),
    conclusionOf(report),
  ];
  return `${lines.join('\n')}\n`;
}

/** The result as JSON. Figures that were not measured are left out. */
export function sweepJson(report: SweepReport): string {
  const { rows, ...head } = report;
  const text = JSON.stringify(
    {
      version: FILE_VERSIONS.report,
      ...head,
      complete: isComplete(report),
      rows: rows.map(({ runs, ...row }) => ({
        ...row,
        runs: runs.map(({ cell, outcome }) => ({ seed: cell.seed, ...outcome })),
      })),
    },
    undefined,
    2,
  );
  return `${text}\n`;
}

/** The result as one self-contained HTML file. */
export function sweepHtml(report: SweepReport): string {
  const { scenario, description, varied, commit, seeds, rows } = report;
  const points = rows.flatMap(({ p99Ms, bytesPerNodeS, settings }) =>
    p99Ms === undefined ? [] : [{ x: bytesPerNodeS / 1000, y: p99Ms, text: settings.join(' ') }],
  );
  const chart = {
    title: 'Propagation against bandwidth',
    xLabel: 'kB/s per node',
    yLabel: 'p99 in ms',
    points,
  };
  const failed = rows
    .flatMap(failureLines)
    .map((line) => `<li class="bad">${escapeHtml(line)}</li>`);
  const partial = isComplete(report)
    ? ''
    : `<p class="bad">Partial: interrupted after ${rows.length} of ${report.wanted} rows.</p>`;
  return pageHtml(`${scenario}: ${varied.map(({ path }) => path).join(', ')}`, [
    `<section class="headline"><h1>${escapeHtml(conclusionOf(report))}</h1><p>${escapeHtml(description)}</p>`,
    ...(report.software ?? []).map((line) => `<p class="mute">${escapeHtml(line)}</p>`),
    `<p class="mute">Commit ${escapeHtml(commit)}, seeds ${seeds.join(', ')}.</p>${partial}</section>`,
    tableHtml({ title: 'Combinations', rows: cellsOf(report) }),
    ...(failed.length > 0 ? [`<section class="card"><ul>${failed.join('')}</ul></section>`] : []),
    ...(points.length > 0 ? [`<section class="card">${scatterSvg(chart)}</section>`] : []),
  ]);
}

function conclusionOf(report: SweepReport): string {
  if (checksNothing(report)) return 'nothing was checked: the scenario has no assertions';
  const held = report.rows.reduce((sum, row) => sum + row.held, 0);
  const runs = report.rows.reduce((sum, row) => sum + row.runs.length, 0);
  return `${held === runs && isComplete(report) ? 'passed' : 'failed'}: every assertion held in ${held} of ${runs} runs`;
}

function checksNothing({ rows }: SweepReport): boolean {
  return rows[0]?.runs[0]?.outcome.verdicts.length === 0;
}

function cellsOf(report: SweepReport): readonly (readonly string[])[] {
  const { varied, rows, seeds } = report;
  const head = [
    ...varied.map(({ path }) => path),
    'held',
    'p50',
    'p99',
    'oldest heartbeat',
    'bytes/s per node',
    'deaths',
    'false',
    'converged',
  ];
  const body = rows.map((row) => [
    ...row.settings.map((text) => text.slice(text.indexOf('=') + 1)),
    checksNothing(report) ? '–' : `${row.held}/${seeds.length}`,
    time(row.p50Ms),
    time(row.p99Ms),
    row.oldestHeartbeatMs === 0 ? '–' : seconds(row.oldestHeartbeatMs),
    row.bytesPerNodeS.toFixed(0),
    String(row.deaths),
    String(row.falseDeaths),
    row.convergedMs === undefined ? 'never' : seconds(row.convergedMs),
  ]);
  return [head, ...body];
}

function failureLines({ settings, failed, undecided, held, runs }: SweepRow): readonly string[] {
  return [
    ...failed.map(
      ({ text, found, seed }) =>
        `FAILED ${settings.join(' ')}: ${text}  (${found}, seed ${seed}; ${runs.length - held} of ${runs.length} runs failed)`,
    ),
    ...undecided.map((text) => `WARN   ${settings.join(' ')}: ${text.replace(/\p{Cc}/gu, ' ')}`),
  ];
}

function time(ms: number | undefined): string {
  return ms === undefined ? '–' : seconds(ms);
}
