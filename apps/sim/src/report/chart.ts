import { escapeHtml } from '@ml/runtime/internal';
import { scaleLinear, scaleLog } from 'd3-scale';
import * as svg from './svg.ts';

/** A line of a {@link ladderSvg}, with a value for each step. */
export interface LadderLine {
  readonly name: string;
  readonly values: readonly number[];
}

/** Options of {@link ladderSvg}. */
export interface LadderOptions {
  readonly title: string;
  /** The name of the setting whose values are the steps. */
  readonly xLabel: string;
  readonly yLabel: string;
  /** The names of the steps. */
  readonly steps: readonly string[];
  /** A step to mark with a label. */
  readonly marked?: { readonly step: string; readonly text: string };
  readonly lines: readonly LadderLine[];
}

/** An SVG file with lines over the steps of a setting. The values are on a logarithmic scale. */
export function ladderSvg(options: LadderOptions): string {
  const { title, steps, marked, lines } = options;
  const values = lines.flatMap((each) => each.values).filter((value) => value > 0);
  const low = Math.floor(Math.log10(values.reduce((a, b) => Math.min(a, b), 1000)));
  const high = Math.max(low + 1, Math.ceil(Math.log10(values.reduce((a, b) => Math.max(a, b), 1))));
  const x = scaleLinear([-0.5, steps.length - 0.5], svg.X_RANGE);
  const y = scaleLog([10 ** low, 10 ** high], svg.Y_RANGE)
    .clamp(true)
    .unknown(svg.Y_RANGE[0]);
  const powers = Array.from({ length: high - low + 1 }, (_, index) => 10 ** (low + index));
  const drawn = ({ name, values }: LadderLine, index: number): readonly string[] => {
    const points = values.map((value, at): [number, number] => [x(at), y(value)]);
    return [
      svg.pathOf(points, { name }, svg.colorOf(index)),
      ...values.map((value, at) => dot(x(at), y(value), `${name}: ${svg.short(value)}`, index)),
    ];
  };
  const markAt = x(steps.indexOf(marked?.step ?? ''));
  return svg.svgFile(title, lines, [
    ...powers.map((power) => svg.yTick(y(power), power)),
    ...steps.map((step, index) => svg.xTick(x(index), step)),
    ...(marked ? [svg.markOf(markAt, marked.text), svg.xTick(markAt, marked.text, 8)] : []),
    ...lines.flatMap(drawn),
    ...svg.axisLabels(options),
  ]);
}

function dot(x: number, y: number, text: string, line: number): string {
  return `<circle cx="${x.toFixed(1)}" cy="${y.toFixed(1)}" r="3.4" fill="${svg.colorOf(line)}"><title>${escapeHtml(text)}</title></circle>`;
}
