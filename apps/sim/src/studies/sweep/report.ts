import { FILE_VERSIONS } from '../../file-version.ts';
import { plain } from '../../format.ts';
import type { Table } from '../../report/model.ts';
import { pageHtml, tableHtml, tagged } from '../../report/page.ts';
import { scatterSvg } from '../../report/scatter.ts';
import { textTable } from '../../report/table.ts';
import { bestRows, type Column, cellText, columnsOf, speedOf, TRAFFIC } from './columns.ts';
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
  const {
    rows: [head = [], ...body],
    classOf,
    notes,
  } = tableOf(report);
  const mark = (row: number, column: number): string =>
    column < report.varied.length ? '' : classOf(row, column) === 'best' ? ' *' : '  ';
  const lines = [
    textTable([
      head.map((text, column) => text + mark(-1, column)),
      ...body.map((texts, row) => texts.map((text, column) => text + mark(row, column))),
    ]),
    '',
    ...notes.map((text) => text.replace('★', '*')),
    '',
    ...answers(report).map(({ claim, settings }) => `${claim}, with ${settings}`),
    ...rows.flatMap(failureLines),
    ...warningLines(report).map((text) => `WARN   ${text}`),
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
  const list = (items: readonly string[], name: string): readonly string[] =>
    items.length === 0
      ? []
      : [`<section class="card"><ul class="${name}">${items.join('')}</ul></section>`];
  const found = answers(report);
  const conclusion = conclusionOf(report);
  const tone = checksNothing(report) ? 'warn' : conclusion.startsWith('passed') ? 'ok' : 'bad';
  const partial = `Partial: interrupted after ${rows.length} of ${report.wanted} rows.`;
  return pageHtml(`${scenario}: ${varied.map(({ path }) => path).join(', ')}`, [
    '<section class="headline">',
    ...found.map(
      ({ claim, settings }, at) => tagged(at === 0 ? 'h1' : 'h2', claim) + tagged('pre', settings),
    ),
    tagged(found.length === 0 ? 'h1' : 'p', conclusion, tone),
    ...(isComplete(report) ? [] : [tagged('p', partial, 'bad')]),
    ...[
      description,
      ...(report.software ?? []),
      `Commit ${commit}, seeds ${seeds.join(', ')}.`,
    ].map((line) => tagged('p', line, 'mute')),
    '</section>',
    ...list(
      warningLines(report).map((text) => tagged('li', text)),
      'warnings',
    ),
    tableHtml(tableOf(report)),
    ...chartHtml(report),
    ...list(
      rows.flatMap(failureLines).map((text) => tagged('li', text, 'bad')),
      '',
    ),
  ]);
}

function chartHtml({ rows, varied }: SweepReport): readonly string[] {
  const speed = speedOf(rows);
  const all = rows.map((row) => ({
    x: row.bytesPerNodeS / 1000,
    y: (speed.value(row) ?? Number.NaN) / 1000,
    label: valuesOf(row).join(', '),
    hasFailed: !hasPassed(row),
  }));
  const points = all.filter(({ x, y }) => Number.isFinite(y) && x > 0);
  if (points.length === 0) return [];
  const chart = scatterSvg({
    title: 'Speed against traffic',
    xLabel: 'kB/s per node',
    yLabel: `${speed.title} in s`,
    points: points.toSorted((a, b) => Number(a.hasFailed) - Number(b.hasFailed)),
  });
  const missing = all.filter((point) => !points.includes(point)).map(({ label }) => label);
  const notes = [
    `The labels are the values of ${varied.map(({ path }) => path).join(', ')}. Lower and further left is better.`,
    ...(missing.length > 0 ? [`Not drawn, for lack of a figure: ${missing.join('; ')}.`] : []),
  ];
  return [
    `<section class="card">${chart}${notes.map((text) => tagged('p', text, 'note')).join('')}</section>`,
  ];
}

function hasPassed({ held, runs }: SweepRow): boolean {
  return held === runs.length;
}

function valuesOf({ settings }: SweepRow): readonly string[] {
  return settings.map((text) => text.slice(text.indexOf('=') + 1));
}

/** The fastest and the cheapest of the combinations that passed. Each figure breaks the ties of the other. */
function answers({ rows }: SweepReport): readonly { claim: string; settings: string }[] {
  const passed = rows.filter(hasPassed);
  const speed = speedOf(rows);
  const answer = (column: Column, other: Column) => {
    const tied = bestRows(column, passed);
    const best =
      passed.length === 1 && column === speed ? passed[0] : (bestRows(other, tied)[0] ?? tied[0]);
    if (best === undefined || rows.length === 1) return [];
    const among = passed.length < rows.length ? ' that passed' : '';
    const price = columnsOf(rows).includes(other)
      ? `, ${other.title} ${cellText(other, best)}`
      : '';
    const claim = `${column === speed ? 'Fastest' : 'Cheapest'}${among}: ${column.title} ${cellText(column, best)}${price}`;
    return [{ claim, settings: best.settings.join(' ') }];
  };
  const [[fastest], [cheapest]] = [answer(speed, TRAFFIC), answer(TRAFFIC, speed)];
  if (fastest === undefined || fastest.settings !== cheapest?.settings)
    return [fastest ?? [], cheapest ?? []].flat();
  return [{ ...fastest, claim: fastest.claim.replace('Fastest', 'Fastest and cheapest') }];
}

function conclusionOf(report: SweepReport): string {
  if (checksNothing(report)) return 'nothing was checked: the scenario has no assertions';
  const held = report.rows.reduce((sum, row) => sum + row.held, 0);
  const runs = report.rows.reduce((sum, row) => sum + row.runs.length, 0);
  if (held < runs) return `failed: an assertion did not hold in ${runs - held} of ${runs} runs`;
  if (!isComplete(report))
    return `failed: interrupted, although every assertion held in the first ${runs} runs`;
  return `passed: every assertion held in ${runs} of ${runs} runs`;
}

function checksNothing({ rows }: SweepReport): boolean {
  return rows[0]?.runs[0]?.outcome.verdicts.length === 0;
}

function tableOf(report: SweepReport): Required<Table> {
  const { varied, rows, seeds } = report;
  const columns = columnsOf(rows);
  const checks = !checksNothing(report);
  // The full paths of four settings would push the figures off the screen.
  const labels = [
    ...varied.map(({ path }) => path.replace(/^memberlist\./, '')),
    ...(checks ? ['held'] : []),
  ];
  const passed = rows.filter(hasPassed);
  const ranked = passed.length > 0 ? passed : rows;
  const best = columns.map((column) => new Set(bestRows(column, ranked, rows)));
  const body = rows.map((row) => [
    ...valuesOf(row),
    ...(checks ? [`${row.held}/${seeds.length}`] : []),
    ...columns.map((column) => cellText(column, row)),
  ]);
  return {
    title: 'Combinations',
    rows: [[...labels, ...columns.map(({ title }) => title)], ...body],
    classOf: (at, column) => {
      const row = rows[at];
      if (column === varied.length && row?.failed.length) return 'bad';
      return row && best[column - labels.length]?.has(row) ? 'best' : undefined;
    },
    notes: [
      `★: the best value of its column${ranked === passed ? ' among the rows that passed' : ''}, unless all are equal`,
      ...columns.flatMap(({ title, meaning }) => (meaning ? [`${title}: ${meaning}`] : [])),
    ],
  };
}

function failureLines({ settings, failed, runs }: SweepRow): readonly string[] {
  return failed.map(
    ({ text, found, seed, count }) =>
      `FAILED ${settings.join(' ')}: ${text}  (${found}, seed ${seed}; ${count} of ${runs.length} runs failed)`,
  );
}

/** A warning that every row has stands once, without settings. */
function warningLines({ rows }: SweepReport): readonly string[] {
  const ofRows = rows.map(({ runs }) => new Set(runs.flatMap(({ outcome }) => outcome.warnings)));
  const common = [...(ofRows[0] ?? [])].filter((text) => ofRows.every((own) => own.has(text)));
  const particular = rows.flatMap(({ settings, undecided }, at) =>
    [...(ofRows[at] ?? []), ...undecided]
      .filter((text) => !common.includes(text))
      .map((text) => `${settings.join(' ')}: ${text}`),
  );
  return [...common, ...particular].map(plain);
}
