import { scaleLinear } from 'd3-scale';
import { area, curveStepAfter } from 'd3-shape';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { clock, hourMinute } from '../../src/contract/format.ts';
import type { JournalEntryView } from '../../src/contract/schema/history.ts';
import { type Trouble, toneOfEntry, troubleOver } from '../model/journal.ts';
import { useWidth } from './use-width.ts';

const HEIGHT = 92;
const BASE = 52;
const TOP = 12;
const MINUTE_MS = 60_000;
/** Time between two labels below: the shortest with this room for each. */
const TICK_MINUTES = [1, 5, 15, 30, 60, 180, 360, 1440];
const TICK_WIDTH = 70;
/** What an arrow key moves. */
const STEP_MS = 5000;

interface ScrubberProps {
  readonly from: number;
  readonly to: number;
  readonly t: number;
  /** The newest first. */
  readonly entries: readonly JournalEntryView[];
  readonly onChoose: (t: number) => void;
}

/** Chooses a moment. Behind it: how many instances were not active, and a mark for each event. */
export function Scrubber({ from, to, t, entries, onChoose }: ScrubberProps): JSX.Element {
  const [box, width] = useWidth<HTMLDivElement>();
  const x = scaleLinear([from, Math.max(to, from + 1)], [0, width]).clamp(true);
  return (
    <div class="scrubber">
      <input
        type="range"
        min={from}
        max={to}
        step={STEP_MS}
        value={t}
        aria-label="Moment"
        aria-valuetext={`${clock(t)} UTC`}
        onInput={(event) => onChoose(event.currentTarget.valueAsNumber)}
      />
      <div ref={box} class="scale">
        {width > 0 && (
          <svg height={HEIGHT} viewBox={`0 0 ${width} ${HEIGHT}`} aria-hidden="true">
            <Background from={from} to={to} width={width} entries={entries} />
            <path d={`M${x(t)} 0V74`} stroke="var(--ink)" stroke-width={2} />
            <circle
              cx={x(t)}
              cy={BASE}
              r={6}
              fill="var(--ink)"
              stroke="var(--card)"
              stroke-width={2}
            />
          </svg>
        )}
      </div>
    </div>
  );
}

const MARKS = { bad: 'bad', warn: 'warn', ok: 'ok', move: 'faint' } as const;

function Background({
  from,
  to,
  width,
  entries,
}: Pick<ScrubberProps, 'from' | 'to' | 'entries'> & { readonly width: number }): JSX.Element {
  const curve = useMemo(() => troubleOver(entries), [entries]);
  const x = scaleLinear([from, to], [0, width]).clamp(true);
  const most = Math.max(2, ...curve.map(({ notActive }) => notActive));
  const y = scaleLinear([0, most], [BASE, TOP]);
  const points = [{ t: from, bad: 0, notActive: 0 }, ...curve];
  const last = points.at(-1);
  if (last !== undefined) points.push({ ...last, t: to });
  const shape = (heightOf: (trouble: Trouble) => number): string =>
    area<Trouble>()
      .x((point) => x(point.t))
      .y0(BASE)
      .y1((point) => y(heightOf(point)))
      .curve(curveStepAfter)(points) ?? '';
  const tick =
    TICK_MINUTES.map((minutes) => minutes * MINUTE_MS).find(
      (ms) => ((to - from) / ms) * TICK_WIDTH < width,
    ) ?? to - from;
  const first = Math.ceil(from / tick) * tick;
  const ticks = Array.from(
    { length: Math.max(0, Math.floor((to - first) / tick) + 1) },
    (_, i) => first + i * tick,
  );
  return (
    <>
      <path d={`M0 ${TOP + 0.5}H${width}`} stroke="var(--grid)" />
      <text x={0} y={7}>
        Instances not active, up to {most}
      </text>
      <path d={shape(({ notActive }) => notActive)} fill="var(--faint)" opacity={0.4} />
      <path d={shape(({ bad }) => bad)} fill="var(--bad-fill)" />
      <path d={`M0 ${BASE + 0.5}H${width}`} stroke="var(--line-strong)" />
      {Object.entries(MARKS).map(([tone, colour]) => (
        <path
          key={tone}
          d={entries
            .filter((entry) => entry.t >= from && toneOfEntry(entry) === tone)
            .map((entry) => `M${x(entry.t).toFixed(1)} ${tone === 'move' ? '60v6' : '57v12'}`)
            .join('')}
          stroke={`var(--${colour})`}
          stroke-width={tone === 'move' ? 1 : 2.4}
        />
      ))}
      {ticks.map((one) => (
        <text key={one} x={x(one)} y={88} text-anchor="middle">
          {x(one) > 15 && x(one) < width - 15 && hourMinute(one)}
        </text>
      ))}
    </>
  );
}
