import type { KeptEvent, Sample } from '../checks/findings.ts';
import type { RunResult } from '../scenario/result.ts';
import type { PlotOptions, Series } from './plot.ts';

/** How fast writes reached other nodes. Has no series when nothing was written. */
export function propagationPlot(result: RunResult): PlotOptions {
  return {
    title: 'Propagation of writes',
    xLabel: 'milliseconds',
    yLabel: 'share',
    series: [
      distribution('to one node', result.propagationCdf),
      distribution('to all nodes', result.fullPropagationCdf),
    ].filter(({ points }) => points.length > 0),
  };
}

/** The age of the oldest heartbeat of a running node over time. */
export function heartbeatPlot(result: RunResult): PlotOptions {
  return {
    ...overTime(result),
    title: 'Oldest heartbeat of a running node',
    yLabel: 'age in seconds',
    note: 'As the others know it. Nodes that are down do not count. One that starts again has its last heartbeat from before, until the others get a new one: a short peak.',
    series: [over(result, 'oldest heartbeat', (s) => s.oldestHeartbeatMs / 1000)],
  };
}

/** The number of live nodes, and the smallest and largest number of members that they see. */
export function membersPlot(result: RunResult): PlotOptions {
  return {
    ...overTime(result),
    title: 'Members as nodes see them',
    yLabel: 'members',
    series: [
      over(result, 'live nodes', (s) => s.live),
      over(result, 'most seen', (s) => s.membersMax),
      over(result, 'fewest seen', (s) => s.membersMin),
    ],
  };
}

/** Suspicions and deaths over time. */
export function suspicionsPlot(result: RunResult): PlotOptions {
  return {
    ...overTime(result),
    title: 'Suspicions and deaths',
    yLabel: 'since the start',
    series: [
      counted(result, 'suspicions', (e) => e.event.type === 'suspected'),
      counted(result, 'deaths', (e) => e.event.type === 'died'),
      counted(result, 'false deaths', (e) => e.event.type === 'died' && e.wrong),
      over(result, 'suspicions open now', (s) => s.suspicions),
    ],
  };
}

function overTime({ events }: RunResult): Pick<PlotOptions, 'xLabel' | 'marks'> {
  const marks = events.flatMap(({ event }) => {
    return event.type === 'note' ? [{ x: event.atMs / 1000, text: event.text }] : [];
  });
  return { xLabel: 'virtual seconds', marks };
}

function over({ samples }: RunResult, name: string, value: (sample: Sample) => number): Series {
  const points = samples.map((sample): readonly [number, number] => [
    sample.atMs / 1000,
    value(sample),
  ]);
  return { name, points: withoutLevels(points) };
}

/** Leaves out points between two others of the same height. */
function withoutLevels(
  points: readonly (readonly [number, number])[],
): readonly (readonly [number, number])[] {
  return points.filter(([, y], index) => {
    return points[index - 1]?.[1] !== y || points[index + 1]?.[1] !== y;
  });
}

function distribution(
  name: string,
  points: readonly { readonly value: number; readonly share: number }[],
): Series {
  return { name, points: points.map(({ value, share }) => [value, share]) };
}

/** How many such events there were until then. The line ends early if later events were not kept. */
function counted(
  { events, droppedEvents, findings }: RunResult,
  name: string,
  counts: (event: KeptEvent) => boolean,
): Series {
  const found = events.filter(counts);
  const points = found.map(({ event }, index) => [event.atMs / 1000, index + 1] as const);
  const end = [findings.endMs / 1000, found.length] as const;
  return { name, step: true, points: [[0, 0], ...points, ...(droppedEvents > 0 ? [] : [end])] };
}
