import { escapeHtml } from '@ml/runtime/internal';
import type { ScaleLinear } from 'd3-scale';
import { curveLinear, curveStepAfter, line } from 'd3-shape';

export const WIDTH = 760;
export const HEIGHT = 220;
const LEFT = 64;
const RIGHT = 16;
const TOP = 12;
const BOTTOM = 34;
/** The pixels of the area inside the axes. */
export const X_RANGE: [number, number] = [LEFT, WIDTH - RIGHT];
export const Y_RANGE: [number, number] = [HEIGHT - BOTTOM, TOP];
export const TICKS = 5;
/** Height of the title and the legend above the picture. */
const HEAD = 44;
const LEGEND_STEP = 170;
const FILE_STYLE = [
  '.paper{fill:#fff}.title{fill:#14171c}.grid{stroke:#ddd}.mark{stroke:#c33;stroke-dasharray:3 3}',
  '.tick,.label{font-size:11px;fill:#555}.leader{stroke:#999}.passed{fill:#1f6fb2;stroke:#fff}.failed{stroke:#c8231b;stroke-width:2}',
  '@media(prefers-color-scheme:dark){.paper{fill:#14171c}.title{fill:#f5f7fa}.grid{stroke:#2f3540}',
  '.tick,.label{fill:#c3c9d4}.passed{fill:#8db5ef;stroke:#14171c}.failed{stroke:#ff7d72}}',
].join('');
const COLORS = ['#1f6fb2', '#c2571a', '#3a8a3a', '#8a3a8a'] as const;

/** An SVG file with a title and a legend above the shapes. */
export function svgFile(
  title: string,
  series: readonly { readonly name: string }[],
  shapes: readonly string[],
): string {
  const height = HEAD + HEIGHT;
  const names = series.map(({ name }, index) => {
    const x = LEFT + index * LEGEND_STEP;
    return `<rect x="${x}" y="27" width="10" height="10" fill="${colorOf(index)}"/><text class="tick" x="${x + 15}" y="36">${escapeHtml(name)}</text>`;
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" role="img" aria-label="${escapeHtml(title)}">`,
    `<style>${FILE_STYLE}</style>`,
    `<rect class="paper" width="${WIDTH}" height="${height}"/>`,
    `<text class="title" x="${LEFT}" y="17" font-size="13">${escapeHtml(title)}</text>`,
    ...names,
    `<g transform="translate(0 ${HEAD})">`,
    ...shapes,
    '</g>',
    '</svg>',
    '',
  ].join('\n');
}

export function axisLabels({
  xLabel,
  yLabel,
}: Readonly<Record<'xLabel' | 'yLabel', string>>): readonly string[] {
  return [
    `<text class="label" x="${WIDTH - RIGHT}" y="${HEIGHT - 4}" text-anchor="end">${escapeHtml(xLabel)}</text>`,
    `<text class="label" transform="rotate(-90)" x="-${(TOP + HEIGHT - BOTTOM) / 2}" y="12" text-anchor="middle">${escapeHtml(yLabel)}</text>`,
  ];
}

export function colorOf(index: number): string {
  return COLORS[index % COLORS.length] ?? '';
}

export function pathOf(
  points: [x: number, y: number][],
  { name, step }: { readonly name: string; readonly step?: boolean },
  color: string,
): string {
  const curve = step === true ? curveStepAfter : curveLinear;
  const path = line().curve(curve).digits(1)(points) ?? '';
  return `<path d="${path}" fill="none" stroke="${color}" stroke-width="1.5"><title>${escapeHtml(name)}</title></path>`;
}

export function markOf(x: number, text: string): string {
  const at = x.toFixed(1);
  return `<line class="mark" x1="${at}" x2="${at}" y1="${TOP}" y2="${HEIGHT - BOTTOM}"><title>${escapeHtml(text)}</title></line>`;
}

type Scale = ScaleLinear<number, number>;

export function linearTicks(x: Scale, y: Scale): readonly string[] {
  return [
    ...y.ticks(TICKS).map((value) => yTick(y(value), value)),
    ...x.ticks(TICKS).map((value) => xTick(x(value), short(value))),
  ];
}

export function yTick(top: number, value: number): string {
  const y = top.toFixed(1);
  return `<line class="grid" x1="${LEFT}" x2="${WIDTH - RIGHT}" y1="${y}" y2="${y}"/><text class="tick" x="${LEFT - 6}" y="${y}" text-anchor="end" dominant-baseline="middle">${short(value)}</text>`;
}

export function xTick(x: number, text: string, y: number = HEIGHT - BOTTOM + 14): string {
  return `<text class="tick" x="${x.toFixed(1)}" y="${y}" text-anchor="middle">${escapeHtml(text)}</text>`;
}

export function short(value: number): string {
  if (value >= 1_000_000) return `${Number((value / 1_000_000).toFixed(2))}M`;
  if (value >= 10_000) return `${Number((value / 1000).toFixed(1))}k`;
  return String(Number(value.toPrecision(3)));
}
