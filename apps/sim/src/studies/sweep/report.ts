import { FILE_VERSIONS } from '../../file-version.ts';
import { seconds } from '../../format.ts';
import { scatterSvg } from '../../report/chart.ts';
import { escapeHtml } from '../../report/escape.ts';
import { textTable } from '../../report/table.ts';
import type { SweepRow } from './rows.ts';
import type { Varied } from './vary.ts';

/** The result of a sweep. */
export interface SweepReport {
  readonly scenario: string;
  readonly description: string;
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
  const held = rows.reduce((sum, row) => sum + row.held, 0);
  const runs = rows.reduce((sum, row) => sum + row.runs.length, 0);
  const lines = [
    textTable(cellsOf(report)),
    '',
    'p50, p99: time until another node has seen a write; needs a workload in the scenario',
    'false: deaths of members that ran and could be reached',
    'converged: time from the last fault until all nodes see each other',
    '',
    ...rows.flatMap(failureLines),
    ...(isComplete(report) ? [] : [`PARTIAL: interrupted after ${rows.length} of ${wanted} rows`]),
    checksNothing(report)
      ? 'nothing was checked: the scenario has no assertions'
      : `${held === runs && isComplete(report) ? 'passed' : 'failed'}: every assertion held in ${held} of ${runs} runs`,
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

const STYLE = `body{font:14px/1.5 system-ui,sans-serif;margin:2rem auto;max-width:960px;padding:0 1rem;color:#222;background:#fff}
h1{font-size:1.4rem}svg{width:100%;height:auto}table{border-collapse:collapse;width:100%}
td,th{text-align:right;padding:.15rem .5rem;border-bottom:1px solid #ddd}.failed{color:#b00020;font-weight:600}`;

/** The result as one HTML file without links to others. */
export function sweepHtml(report: SweepReport): string {
  const [head = [], ...body] = cellsOf(report);
  const row = (cells: readonly string[], tag: string): string =>
    `<tr>${cells.map((cell) => `<${tag}>${escapeHtml(cell)}</${tag}>`).join('')}</tr>`;
  const title = `${report.scenario}: ${report.varied.map(({ path }) => path).join(', ')}`;
  const points = report.rows.flatMap(({ p99Ms, bytesPerNodeS, settings }) =>
    p99Ms === undefined ? [] : [{ x: bytesPerNodeS / 1000, y: p99Ms, text: settings.join(' ') }],
  );
  const failed = report.rows.flatMap(failureLines);
  return [
    '<!doctype html>',
    '<html lang="en"><head><meta charset="utf-8">',
    `<title>${escapeHtml(title)}</title><style>${STYLE}</style></head><body>`,
    `<h1>${escapeHtml(title)}</h1>`,
    `<p>${escapeHtml(report.description)} Commit ${escapeHtml(report.commit)}, seeds ${report.seeds.join(', ')}.</p>`,
    isComplete(report)
      ? ''
      : `<p class="failed">Partial: interrupted after ${report.rows.length} of ${report.wanted} rows.</p>`,
    `<table>${row(head, 'th')}${body.map((cells) => row(cells, 'td')).join('')}</table>`,
    ...(failed.length > 0 ? [`<pre class="failed">${escapeHtml(failed.join('\n'))}</pre>`] : []),
    ...(points.length > 0
      ? [
          scatterSvg({
            title: 'Propagation against bandwidth',
            xLabel: 'kB/s per node',
            yLabel: 'p99 in ms',
            points,
          }),
        ]
      : []),
    '</body></html>',
    '',
  ].join('\n');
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

function failureLines({ settings, failed, held, runs }: SweepRow): readonly string[] {
  return failed.map(
    ({ text, found, seed }) =>
      `FAILED ${settings.join(' ')}: ${text}  (${found}, seed ${seed}; ${runs.length - held} of ${runs.length} runs failed)`,
  );
}

function time(ms: number | undefined): string {
  return ms === undefined ? '–' : seconds(ms);
}
