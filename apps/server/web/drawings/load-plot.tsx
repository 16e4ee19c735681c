import { scaleLinear } from 'd3-scale';
import type { JSX } from 'preact';
import { percent } from '../../src/contract/format.ts';
import { goTo, instanceLink } from '../address.ts';
import type { Tone } from '../model/condition.ts';
import { excessWords, type Load } from '../model/load.ts';
import { hideTip, showTip } from '../parts/tooltip.tsx';
import { swarm } from './swarm.ts';
import { useWidth } from './use-width.ts';

interface LoadPlotProps {
  readonly loads: readonly Load[];
  /** The zones, one row each. Empty: one row for all. */
  readonly zones: readonly string[];
  readonly toneOf: (id: string) => Tone;
  readonly isLow?: boolean;
}

const RIGHT = 16;
const TICKS_HEIGHT = 20;

/** A dot for each instance: how far its load is from an even share. */
export function LoadPlot({ loads, zones, toneOf, isLow = false }: LoadPlotProps): JSX.Element {
  const [box, width] = useWidth<HTMLDivElement>();
  const sorted = loads.toSorted((a, b) => a.excess - b.excess);
  const [least] = sorted;
  const most = sorted.at(-1);
  if (least === undefined || most === undefined) {
    return <p class="small mute">No instance has tokens, so none holds any key.</p>;
  }
  return (
    <>
      <p class="small mute load-words">
        {loads.length === 1 ? (
          'The only instance holds every key.'
        ) : excessWords(most.excess) === excessWords(least.excess) ? (
          'All instances hold the same share.'
        ) : (
          <>
            <LoadLink load={most} /> holds {excessWords(most.excess)}, <LoadLink load={least} />{' '}
            {excessWords(least.excess)}.
          </>
        )}
      </p>
      <div ref={box} class="plot">
        {width > 0 && (
          <Dots width={width} loads={loads} zones={zones} toneOf={toneOf} isLow={isLow} />
        )}
      </div>
    </>
  );
}

function LoadLink({ load: { id } }: { readonly load: Load }): JSX.Element {
  return (
    <a class="mono link" href={instanceLink(id)}>
      {id}
    </a>
  );
}

function Dots({
  width,
  loads,
  zones,
  toneOf,
  isLow = false,
}: LoadPlotProps & { readonly width: number }): JSX.Element {
  const radius = loads.length > 100 ? 2.6 : 5;
  const left = zones.length > 0 ? 62 : 16;
  const limit = Math.max(0.05, ...loads.map(({ excess }) => Math.abs(excess)));
  const x = scaleLinear([-limit, limit], [left, width - RIGHT]).nice(6);
  const rows = zones.length > 0 ? zones : [''];
  const byZone = Map.groupBy(loads, ({ zone }) => (zones.length > 0 ? zone : ''));
  const swarms = rows.map((zone) => {
    const own = byZone.get(zone) ?? [];
    const offsets = swarm(
      own.map(({ excess }) => x(excess)),
      radius,
    );
    return own.map((load, i) => ({ load, offset: offsets[i] ?? 0 }));
  });
  const tallest = Math.max(0, ...swarms.flat().map(({ offset }) => Math.abs(offset)));
  const lowest = isLow ? 46 : rows.length > 1 ? 62 : 170;
  const rowHeight = Math.max(lowest, 2 * (radius + tallest) + 10);
  const height = rows.length * rowHeight;
  return (
    <svg
      height={height + TICKS_HEIGHT}
      viewBox={`0 0 ${width} ${height + TICKS_HEIGHT}`}
      role="img"
      aria-label="How far the load of each instance is from an even share"
    >
      {x.ticks(width < 420 ? 4 : 6).map((tick) => (
        <g key={tick}>
          <path
            d={`M${x(tick)} 0V${height}`}
            stroke={`var(--${tick === 0 ? 'line-strong' : 'grid'})`}
          />
          <text x={x(tick)} y={height + 16} text-anchor="middle">
            {tickText(tick)}
          </text>
        </g>
      ))}
      {swarms.map((dots, row) => {
        const middle = (row + 0.5) * rowHeight;
        const zone = rows[row] ?? '';
        return (
          <g key={zone}>
            <text class="row-name" data-zone={row % 4} x={0} y={middle + 4}>
              {zone}
            </text>
            {dots.map(({ load, offset }) => (
              <Dot
                key={load.id}
                load={load}
                at={[x(load.excess), middle + offset]}
                radius={radius}
                colour={toneOf(load.id) === 'bad' ? 'bad-fill' : `zone-${row % 4}`}
              />
            ))}
          </g>
        );
      })}
    </svg>
  );
}

function Dot({
  load,
  at: [x, y],
  radius,
  colour,
}: {
  readonly load: Load;
  readonly at: readonly [number, number];
  readonly radius: number;
  readonly colour: string;
}): JSX.Element {
  const tip = (
    <>
      <b class="mono">{load.id}</b>
      <br />
      holds {percent(load.holds)} of all keys, {excessWords(load.excess)}
    </>
  );
  return (
    // The names of the extremes are links above, and the table of members has the same numbers for the keyboard.
    // biome-ignore lint/a11y/noStaticElementInteractions: see above
    <circle
      class="plot-dot"
      cx={x}
      cy={y}
      r={radius}
      fill={`var(--${colour})`}
      onMouseMove={(event) => showTip(tip, event)}
      onMouseLeave={hideTip}
      onClick={() => {
        hideTip();
        goTo(instanceLink(load.id));
      }}
    />
  );
}

function tickText(tick: number): string {
  const whole = Math.round(tick * 100);
  return whole === 0 ? 'even' : `${whole > 0 ? '+' : '−'}${Math.abs(whole)}%`;
}
