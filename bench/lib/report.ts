import { cpus, loadavg, totalmem } from 'node:os';
import { missTarget, printResults, writePage } from './outcome.ts';
import { type PairResult, row, tableHead } from './pair.ts';
import { type Figure, verdict } from './verdict.ts';

export interface Report {
  readonly title: string;
  readonly command: string;
  /** What the peers were built with. */
  readonly peers: string;
  readonly results: readonly PairResult[];
  /** Further lines, as Markdown. */
  readonly notes: readonly string[];
}

/** A title, with the software, hardware and command. */
function head({ title, command, peers }: Pick<Report, 'title' | 'command' | 'peers'>): string[] {
  const [processor] = cpus();
  const memoryGiB = (totalmem() / 2 ** 30).toFixed(0);
  const load = loadavg().map((value) => value.toFixed(1));
  return [
    `# ${title}`,
    '',
    `- Node ${process.version}${peers && `, ${peers}`}`,
    `- ${cpus().length} × ${processor?.model ?? 'unknown processor'}, ${memoryGiB} GiB, load ${load.join(' / ')}`,
    `- \`${command}\``,
    '',
  ];
}

export type { Figure };

/** Prints figures and writes them to `bench/results/<name>.md`. The process ends with 1 when a promise is not kept. */
export function writeFigures(
  name: string,
  report: Pick<Report, 'title' | 'command' | 'notes'> & { readonly peers?: string },
  figures: readonly Figure[],
): void {
  write(name, [...head({ peers: '', ...report }), ...report.notes, '', ...printFigures(figures)]);
}

/** Prints figures as a table, and returns its lines. The process ends with 1 when a promise is not kept. */
export function printFigures(figures: readonly Figure[]): readonly string[] {
  const rows = figures.map((figure) => {
    const { what, unit, value, atMost = Infinity, atLeast = -Infinity } = figure;
    const isKept = value <= atMost && value >= atLeast;
    if (!isKept) missTarget();
    const promised = [
      ...(atMost < Infinity ? [`≤ ${short(atMost)}`] : []),
      ...(atLeast > -Infinity ? [`≥ ${short(atLeast)}`] : []),
    ].join(', ');
    return `| ${what} | ${short(value)} ${unit} | ${promised} | ${promised && verdict(isKept, figure.limit)} |`;
  });
  const table = ['| figure | measured | target | |', '|---|---|---|---|', ...rows];
  printResults(table.join('\n'));
  return table;
}

function short(value: number): string {
  return String(Number(value.toPrecision(3)));
}

/** Writes `bench/results/<name>.md`. */
export function writeReport(name: string, report: Report): void {
  write(name, [
    ...head(report),
    'The two sides alternate, each single-threaded in its own process; all rows are repeated several',
    'times, in fresh processes. Times are CPU time per operation, garbage collection included, so that other',
    'work on the machine counts little; only ratios mean something, and only within one row.',
    '',
    tableHead,
    ...report.results.map(row),
    '',
    ...report.notes,
  ]);
}

function write(name: string, lines: readonly string[]): void {
  writePage(new URL(`../results/${name}.md`, import.meta.url), `${lines.join('\n').trimEnd()}\n`);
}
