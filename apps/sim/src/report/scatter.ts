import { escapeHtml } from '@ml/runtime/internal';
import { scaleLinear, scaleLog } from 'd3-scale';
import * as svg from './svg.ts';

/** A point of a {@link scatterSvg}. Its coordinates are finite, and not negative. */
interface ScatterPoint {
  readonly x: number;
  readonly y: number;
  readonly label: string;
  readonly hasFailed: boolean;
}

/** Options of {@link scatterSvg}. */
export interface ScatterOptions {
  readonly title: string;
  readonly xLabel: string;
  readonly yLabel: string;
  /** If not all labels have room, the first ones get it. */
  readonly points: readonly ScatterPoint[];
}

type Box = readonly [left: number, middle: number, width: number];

/** An axis is logarithmic if its values differ by more than this factor. */
const MAX_LINEAR_SPREAD = 10;
/** Pixels. */
const CHAR_WIDTH = 6.4;
const LINE = 12;
const GAP = 8;
const SAME_PLACE = 5;
const MAX_LABEL_CHARS = 48;
/** Where a label is tried: lines below and above its point. */
const SHIFTS = [0, -1, 1, -2, 2, -3, 3, -4, 4, -5, 5, -6, 6];

/** An SVG file with labelled points. */
export function scatterSvg({ title, points, xLabel, yLabel }: ScatterOptions): string {
  const [x, y] = [axisOf(points, 'x', svg.X_RANGE), axisOf(points, 'y', svg.Y_RANGE)];
  const placed = points.map((point) => ({ ...point, x: x.at(point.x), y: y.at(point.y) }));
  const taken = placed.map((point): Box => [point.x - 4, point.y, 8]);
  const legend = [false, true]
    .filter((hasFailed) => points.some((point) => point.hasFailed === hasFailed))
    .map((hasFailed, at) => {
      const point = { x: svg.X_RANGE[0] + 5 + 80 * at, y: -12, hasFailed };
      const label = hasFailed ? 'failed' : 'passed';
      return markerOf({ ...point, label }) + textAt(point.x + GAP, point.y, label);
    });
  return svg.svgFile(
    title,
    [],
    [
      ...legend,
      ...y.ticks.map((value) => svg.yTick(y.at(value), value)),
      ...x.ticks.map((value) => svg.xTick(x.at(value), svg.short(value))),
      ...joinLabels(placed).map((point) => labelOf(point, taken)),
      // The first points matter most, so they are drawn last.
      ...placed.toReversed().map(markerOf),
      ...svg.axisLabels({ xLabel: xLabel + x.note, yLabel: yLabel + y.note }),
    ],
  );
}

/** On a linear axis, one large value would press all others together. */
function axisOf(points: readonly ScatterPoint[], axis: 'x' | 'y', range: readonly number[]) {
  const values = points.map((point) => point[axis]);
  const [least, most] = [Math.min(...values.filter(Boolean)), Math.max(...values)];
  if (most <= MAX_LINEAR_SPREAD * least) {
    const at = scaleLinear([0, 1.05 * most || 1], range).nice(svg.TICKS);
    return { at, ticks: at.ticks(svg.TICKS), note: '' };
  }
  const [low, high] = [least / 1.5, most * 1.5];
  const scale = scaleLog([low, high], range);
  // The scale's own ticks are linear for a short range, and then run into each other.
  const digits = most > 1000 * least ? [1] : [1, 2, 5];
  const ticks: number[] = [];
  for (let power = Math.floor(Math.log10(low)); 10 ** power <= high; power++)
    ticks.push(...digits.map((digit) => Number(`${digit}e${power}`)));
  return {
    at: (value: number): number => scale(Math.max(value, low)),
    ticks: ticks.filter((value) => value >= low && value <= high),
    note: ' (log)',
  };
}

function markerOf({ x, y, label, hasFailed }: ScatterPoint): string {
  const title = `<title>${escapeHtml(label)}</title>`;
  return hasFailed
    ? `<path class="failed" d="M${(x - 4).toFixed(1)} ${(y - 4).toFixed(1)}l8 8m0-8l-8 8">${title}</path>`
    : `<circle class="passed" cx="${x.toFixed(1)}" cy="${y.toFixed(1)}" r="4">${title}</circle>`;
}

/** Points that cover each other share a label. */
function joinLabels(points: readonly ScatterPoint[]): readonly ScatterPoint[] {
  const joined: ScatterPoint[] = [];
  for (const point of points) {
    const at = joined.findIndex(
      ({ x, y, hasFailed, label }) =>
        hasFailed === point.hasFailed &&
        Math.hypot(x - point.x, y - point.y) < SAME_PLACE &&
        label.length + point.label.length < MAX_LABEL_CHARS,
    );
    const near = joined[at];
    if (near === undefined) joined.push(point);
    else joined[at] = { ...near, label: `${near.label} | ${point.label}` };
  }
  return joined;
}

/** Puts a label into the nearest free place, and adds that to `taken`. */
function labelOf({ x, y, label }: ScatterPoint, taken: Box[]): string {
  const width = label.length * CHAR_WIDTH;
  const [[minX, maxX], [maxY, minY]] = [svg.X_RANGE, svg.Y_RANGE];
  const box = SHIFTS.flatMap((shift) =>
    [x + GAP, x - GAP - width].map((left): Box => [left, y + shift * LINE, width]),
  )
    .filter(
      ([left, middle]) =>
        left >= minX && left + width <= maxX && middle >= minY - 6 && middle <= maxY,
    )
    .find((one) => taken.every((other) => !overlap(one, other)));
  if (box === undefined) return '';
  taken.push(box);
  const [left, middle] = box;
  const isRight = left > x;
  const edge = isRight ? left : left + width;
  const leader = `<path class="leader" d="M${x.toFixed(1)} ${y.toFixed(1)}L${(edge + (isRight ? -1 : 1)).toFixed(1)} ${middle.toFixed(1)}"/>`;
  return (middle === y ? '' : leader) + textAt(edge, middle, label, isRight ? 'start' : 'end');
}

function overlap([leftA, middleA, widthA]: Box, [leftB, middleB, widthB]: Box): boolean {
  return (
    Math.abs(middleA - middleB) < LINE - 0.01 && leftA < leftB + widthB && leftB < leftA + widthA
  );
}

function textAt(x: number, y: number, text: string, anchor = 'start'): string {
  return `<text class="label" x="${x.toFixed(1)}" y="${y.toFixed(1)}" text-anchor="${anchor}" dominant-baseline="middle">${escapeHtml(text)}</text>`;
}
