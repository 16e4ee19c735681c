import { checkOptions } from '@ml/runtime';
import { scaleLinear } from 'd3-scale';
import { curveLinear, curveStepAfter, line as d3Line } from 'd3-shape';
import { escapeHtml } from './escape.ts';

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

const WIDTH = 760;
const HEIGHT = 220;
const LEFT = 64;
const RIGHT = 16;
const TOP = 12;
const BOTTOM = 34;
/** Height of the title and the legend above the picture. */
const HEAD = 44;
const LEGEND_STEP = 170;
const TICKS = 5;
const FILE_STYLE =
  '.grid{stroke:#ddd}.mark{stroke:#c33;stroke-dasharray:3 3}.tick,.label{font-size:11px;fill:#555}';
const COLORS = ['#1f6fb2', '#c2571a', '#3a8a3a', '#8a3a8a'] as const;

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
    `<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${escapeHtml(title)}">`,
    ...shapes(options),
    '</svg>',
    legend(series),
    ...(note === undefined ? [] : [`<p>${escapeHtml(note)}</p>`]),
  ].join('\n');
}

/** A plot as an SVG file. */
export function plotSvg(options: PlotOptions): string {
  checkOptions('plotSvg', options, OPTIONS);
  const { title, series } = options;
  const height = HEAD + HEIGHT;
  const names = series.map(({ name }, index) => {
    const x = LEFT + index * LEGEND_STEP;
    return `<rect x="${x}" y="27" width="10" height="10" fill="${colorOf(index)}"/><text class="tick" x="${x + 15}" y="36">${escapeHtml(name)}</text>`;
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" role="img" aria-label="${escapeHtml(title)}">`,
    `<style>${FILE_STYLE}</style>`,
    `<rect width="${WIDTH}" height="${height}" fill="#fff"/>`,
    `<text x="${LEFT}" y="17" font-size="13">${escapeHtml(title)}</text>`,
    ...names,
    `<g transform="translate(0 ${HEAD})">`,
    ...shapes(options),
    '</g>',
    '</svg>',
    '',
  ].join('\n');
}

/** The grid, the marks, the lines and the labels. */
function shapes({ series, marks = [], xLabel, yLabel }: PlotOptions): readonly string[] {
  const points = series.flatMap((line) => line.points);
  const xs = points.map(([x]) => x);
  const xMin = xs.reduce((a, b) => Math.min(a, b), xs[0] ?? 0);
  const xMax = xs.reduce((a, b) => Math.max(a, b), xMin + 1e-9);
  const yMax = points.reduce((most, [, y]) => Math.max(most, y), 0) || 1;
  const scale = {
    x: scaleLinear([xMin, xMax], [LEFT, WIDTH - RIGHT]),
    y: scaleLinear([0, yMax], [HEIGHT - BOTTOM, TOP]).nice(TICKS),
  };
  return [
    ...scale.y.ticks(TICKS).map((value) => yTick(value, scale)),
    ...scale.x.ticks(TICKS).map((value) => xTick(value, scale)),
    ...marks
      .filter(({ x }) => x >= xMin && x <= xMax)
      .map(({ x, text }) => markOf(scale.x(x), text)),
    ...series.map((line, index) => pathOf(line, scale, colorOf(index))),
    `<text class="label" x="${WIDTH - RIGHT}" y="${HEIGHT - 4}" text-anchor="end">${escapeHtml(xLabel)}</text>`,
    `<text class="label" transform="rotate(-90)" x="-${(TOP + HEIGHT - BOTTOM) / 2}" y="12" text-anchor="middle">${escapeHtml(yLabel)}</text>`,
  ];
}

function colorOf(index: number): string {
  return COLORS[index % COLORS.length] ?? '';
}

interface Scale {
  readonly x: (x: number) => number;
  readonly y: (y: number) => number;
}

function pathOf({ name, points, step }: Series, scale: Scale, color: string): string {
  const draw = d3Line<readonly [number, number]>(
    ([x]) => scale.x(x),
    ([, y]) => scale.y(y),
  );
  const path = draw.curve(step === true ? curveStepAfter : curveLinear).digits(1)(points) ?? '';
  return `<path d="${path}" fill="none" stroke="${color}" stroke-width="1.5"><title>${escapeHtml(name)}</title></path>`;
}

function markOf(x: number, text: string): string {
  const at = x.toFixed(1);
  return `<line class="mark" x1="${at}" x2="${at}" y1="${TOP}" y2="${HEIGHT - BOTTOM}"><title>${escapeHtml(text)}</title></line>`;
}

function yTick(value: number, scale: Scale): string {
  const y = scale.y(value).toFixed(1);
  return `<line class="grid" x1="${LEFT}" x2="${WIDTH - RIGHT}" y1="${y}" y2="${y}"/><text class="tick" x="${LEFT - 6}" y="${y}" text-anchor="end" dominant-baseline="middle">${short(value)}</text>`;
}

function xTick(value: number, scale: Scale): string {
  return `<text class="tick" x="${scale.x(value).toFixed(1)}" y="${HEIGHT - BOTTOM + 14}" text-anchor="middle">${short(value)}</text>`;
}

function legend(series: readonly Series[]): string {
  const items = series.map(({ name }, index) => {
    return `<span><i style="background:${colorOf(index)}"></i>${escapeHtml(name)}</span>`;
  });
  return `<p class="legend">${items.join(' ')}</p>`;
}

function short(value: number): string {
  if (value >= 1_000_000) return `${Number((value / 1_000_000).toFixed(2))}M`;
  if (value >= 10_000) return `${Number((value / 1000).toFixed(1))}k`;
  return String(Number(value.toPrecision(3)));
}
