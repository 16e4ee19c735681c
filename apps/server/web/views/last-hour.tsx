import type { JSX } from 'preact';
import { duration, limit } from '../../src/contract/format.ts';
import type { ClusterView } from '../../src/contract/schema/cluster.ts';
import type { SeriesView } from '../../src/contract/schema/history.ts';
import type { InstanceView } from '../../src/contract/schema/instances.ts';
import { chosenRing } from '../address.ts';
import { read } from '../data/api.ts';
import { heartbeatOf, live } from '../data/live.ts';
import { type Answer, useAnswer } from '../data/use-answer.ts';
import { type ChartLine, TimeChart } from '../drawings/time-chart.tsx';
import { Unanswered } from '../parts/unanswered.tsx';

const HOUR_MS = 3_600_000;
const REFRESH_MS = 15_000;

/** The last hour in three charts, each with the value now as a number. */
export function LastHour({
  ring,
  instances,
}: {
  readonly ring: ClusterView['ring'];
  readonly instances: readonly InstanceView[];
}): JSX.Element | null {
  const { answer: series, problem } = useSeries();
  if (series === undefined)
    return problem ? <Unanswered what="last hour" problem={problem} /> : null;
  return (
    <section class="grid three" aria-label="The last hour">
      <OldestHeartbeat series={series} limitMs={ring.heartbeatTimeoutMs} instances={instances} />
      <Spread series={series} />
      <Unhealthy series={series} instances={instances} />
    </section>
  );
}

function useSeries(): Answer<SeriesView> {
  const ring = chosenRing.value;
  return useAnswer(`series ${ring}`, REFRESH_MS, (signal) => {
    const to = live.now.peek();
    return read<SeriesView>('series', { ring, from: to - HOUR_MS, to }, signal);
  });
}

interface PanelProps {
  readonly title: string;
  readonly value: string;
  readonly about: string;
  readonly children: JSX.Element;
}

function Panel({ title, value, about, children }: PanelProps): JSX.Element {
  return (
    <div class="card figure">
      <h2>{title}</h2>
      <p class="value">
        {value} <small>{about}</small>
      </p>
      {children}
    </div>
  );
}

type SeriesProps = { readonly series: SeriesView };
type NowProps = SeriesProps & { readonly instances: readonly InstanceView[] };

function OldestHeartbeat({
  series: { from, stepMs, oldestHeartbeatMs },
  limitMs,
  instances,
}: NowProps & { readonly limitMs: number }): JSX.Element {
  const lines = [lineOf('Oldest', oldestHeartbeatMs, 'zone-0-text')];
  const oldest = Math.min(...instances.map(heartbeatOf));
  const highest = Math.max(...known(oldestHeartbeatMs), limitMs, 60_000);
  const ticks = [1, 10, 60, 600, 3600, 36_000, 360_000].map((seconds) => seconds * 1000);
  const enough = ticks.findIndex((tick) => tick >= highest);
  const value = instances.length === 0 ? 'not known' : duration(live.now.value - oldest);
  return (
    <Panel
      title="Oldest heartbeat"
      value={value}
      about={limitMs === 0 ? 'none is too old' : `${limit(limitMs)} is the limit`}
    >
      <TimeChart
        label={`The oldest heartbeat is ${value} old`}
        from={from}
        stepMs={stepMs}
        lines={lines}
        ticks={ticks.slice(0, enough < 0 ? undefined : enough + 1)}
        isLog
        limit={limitMs === 0 ? undefined : limitMs}
        tickText={shortSpan}
        valueText={duration}
      />
    </Panel>
  );
}

function Spread({ series: { from, stepMs, spreadP50Ms, spreadP99Ms } }: SeriesProps): JSX.Element {
  const lines = [
    lineOf('p99', spreadP99Ms, 'zone-0-text'),
    lineOf('Half', spreadP50Ms, 'zone-1-text'),
  ];
  const most = latest(spreadP99Ms);
  const half = latest(spreadP50Ms);
  const highest = Math.max(...known(spreadP99Ms), 1);
  const step =
    [250, 500, 1000, 2000, 5000, 15_000, 60_000].find((one) => 4 * one >= highest) ?? 300_000;
  const value = most === undefined ? 'not known' : `about ${seconds(most)}`;
  return (
    <Panel
      title="Changes reach this node within"
      value={value}
      about={half === undefined ? '' : `half of them in ${seconds(half)}`}
    >
      <TimeChart
        label={`Changes reach this node within ${value}`}
        from={from}
        stepMs={stepMs}
        lines={lines}
        ticks={[0, 1, 2, 3, 4].map((n) => n * step)}
        tickText={(ms) => `${ms / 1000} s`}
        valueText={seconds}
      />
    </Panel>
  );
}

function Unhealthy({ series: { from, stepMs, unhealthy }, instances }: NowProps): JSX.Element {
  const total = instances.length;
  const now = instances.filter(({ ring }) => !ring.healthy).length;
  const highest = Math.max(...known(unhealthy), 0);
  const first = unhealthy.findIndex((value) => (value ?? 0) > 0);
  const step = Math.max(1, Math.ceil(highest / 4));
  const ticks = Array.from(
    { length: Math.max(2, Math.ceil(highest / step)) + 1 },
    (_, i) => i * step,
  );
  return (
    <Panel
      title="Instances without heartbeats"
      value={String(now)}
      about={now === 0 && first < 0 ? 'none in the last hour' : `of ${total}`}
    >
      <TimeChart
        label={`${now} of ${total} instances send no heartbeats`}
        from={from}
        stepMs={stepMs}
        lines={[lineOf('Unhealthy', unhealthy, highest > 0 ? 'bad' : 'zone-0-text')]}
        ticks={ticks}
        isStepped
        tickText={String}
        valueText={String}
      />
    </Panel>
  );
}

function lineOf(name: string, values: readonly (number | null)[], colour: string): ChartLine {
  return { name, values, colour };
}

function known(values: readonly (number | null)[]): readonly number[] {
  return values.filter((value) => value !== null);
}

function latest(values: readonly (number | null)[]): number | undefined {
  return known(values).at(-1);
}

/** Never less than 0.1 s: clocks are no better. */
function seconds(ms: number): string {
  return `${Math.max(0.1, ms / 1000).toFixed(1)} s`;
}

function shortSpan(ms: number): string {
  if (ms < 60_000) return `${ms / 1000} s`;
  return ms < HOUR_MS ? `${ms / 60_000} m` : `${ms / HOUR_MS} h`;
}
