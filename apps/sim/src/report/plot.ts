import { checkOptions, escapeHtml } from '@ml/runtime/internal';
import { scaleLinear } from 'd3-scale';
import * as svg from './svg.ts';

/** A line of a plot. */
export interface Series {
  readonly name: string;
  readonly points: readonly (readonly [x: number, y: number])[];
  /** Draws steps between the points, for values that stay until they change. */
  readonly step?: boolean;
}

/** Options of a plot. */
export interface PlotOptions {
  readonly title: string;
  readonly xLabel: string;
  readonly yLabel: string;
  readonly series: readonly Series[];
  /** Vertical lines, each with a label. */
  readonly marks?: readonly { readonly x: number; readonly text: string }[];
  /** What a reader of the page may wonder about. */
  readonly note?: string;
}

const OPTIONS = { title: true, xLabel: true, yLabel: true, series: true, marks: true, note: true };

/** A plot as a part of an HTML page. Without points it is only a sentence. */
export function plotHtml(options: PlotOptions): string {
  checkOptions('plotHtml', options, OPTIONS);
  const { title, series, note } = options;
  const heading = `<h2>${escapeHtml(title)}</h2>`;
  if (series.every(({ points }) => points.length === 0)) {
    return `${heading}<p>nothing was measured</p>`;
  }
  return [
    heading,
    `<svg viewBox="0 0 ${svg.WIDTH} ${svg.HEIGHT}" role="img" aria-label="${escapeHtml(title)}">`,
    ...shapes(options),
    '</svg>',
    legend(series),
    ...(note === undefined ? [] : [`<p>${escapeHtml(note)}</p>`]),
  ].join('\n');
}

/** A plot as an SVG file. */
export function plotSvg(options: PlotOptions): string {
  checkOptions('plotSvg', options, OPTIONS);
  return svg.svgFile(options.title, options.series, shapes(options));
}

/** The grid, the marks, the lines and the labels. */
function shapes({ series, marks = [], xLabel, yLabel }: PlotOptions): readonly string[] {
  const points = series.flatMap((line) => line.points);
  const xs = points.map(([x]) => x);
  const xMin = xs.reduce((a, b) => Math.min(a, b), xs[0] ?? 0);
  const xMax = xs.reduce((a, b) => Math.max(a, b), xMin + 1e-9);
  const yMax = points.reduce((most, [, y]) => Math.max(most, y), 0) || 1;
  const left = scaleLinear([xMin, xMax], svg.X_RANGE);
  const top = scaleLinear([0, yMax], svg.Y_RANGE).nice(svg.TICKS);
  const pixel = ([x, y]: readonly [number, number]): [number, number] => [left(x), top(y)];
  return [
    ...svg.linearTicks(left, top),
    ...marks
      .filter(({ x }) => x >= xMin && x <= xMax)
      .map(({ x, text }) => svg.markOf(left(x), text)),
    ...series.map((line, index) => svg.pathOf(line.points.map(pixel), line, svg.colorOf(index))),
    ...svg.axisLabels({ xLabel, yLabel }),
  ];
}

function legend(series: readonly Series[]): string {
  const items = series.map(({ name }, index) => {
    return `<span><i style="background:${svg.colorOf(index)}"></i>${escapeHtml(name)}</span>`;
  });
  return `<p class="legend">${items.join(' ')}</p>`;
}
