import { bytesPerNodeS, durationsOf, noneFinished } from './figures.ts';
import type { Distribution, Findings, Sample } from './findings.ts';

/** The unit of a quantity. */
export type Unit = 'count' | 'duration' | 'bytes';

/** Where a value comes from: the cluster as seen from outside, the views of live nodes, their rings, the workload, or a program's output. */
export type Source = 'cluster' | 'nodes' | 'rings' | 'writes' | 'output';

/** When an assertion about samples must hold. */
export type Timing =
  | { readonly type: 'end' }
  | { readonly type: 'throughout'; readonly fromMs: number; readonly untilMs: number }
  | { readonly type: 'at'; readonly atMs: number }
  | { readonly type: 'within'; readonly forMs: number; readonly afterMs: number | 'heal' };

/** Why a sample has nothing to measure although nodes run. `hasMeasured`: an earlier sample had something. */
export type Lack = (sample: Sample, hasMeasured?: boolean) => string | undefined;

/** A quantity of samples. All of its values must pass the comparison. */
export interface SampledQuantity {
  readonly unit: Unit;
  readonly source: Source;
  readonly values: (sample: Sample) => readonly number[];
  /** When it must hold if the assertion names no time. */
  readonly timing: Timing;
  /** Whether it needs {@link Sample.closeUp}. */
  readonly closeUp: boolean;
  readonly lack?: Lack | undefined;
}

/** A quantity of the whole run. */
export interface TotalQuantity {
  readonly unit: Unit;
  readonly source: Source;
  /** NaN when nothing was measured. */
  readonly value: (findings: Findings) => number;
  /** What a reader must know beside the value. */
  readonly remark?: (findings: Findings) => string | undefined;
  /** The moment that explains a value that is too high. */
  readonly worstAtMs?: (findings: Findings) => number | undefined;
  /** Whether the true value is unknown, and may be far higher. */
  readonly isLowerBound?: (findings: Findings) => boolean;
}

/** A property that each sample has or has not. */
export interface Condition {
  readonly source: Source;
  readonly holds: (sample: Sample) => boolean;
  readonly lack?: Lack;
  /** Why it does not hold, if the sample says. */
  readonly whyNot?: (sample: Sample) => string | undefined;
  /** The share of the requests that fail. */
  readonly share?: (sample: Sample) => number | undefined;
}

/** At the end of the run. */
export const END: Timing = { type: 'end' };

/** In every sample. */
export const THROUGHOUT: Extract<Timing, { type: 'throughout' }> = {
  type: 'throughout',
  fromMs: 0,
  untilMs: Number.POSITIVE_INFINITY,
};

/** A ring that has lost its last instance is a result, as after a forget. One that never had an instance is none. */
function neverFilled(sizeOf: (sample: Sample) => number | undefined): Lack {
  return (sample, hasMeasured) =>
    hasMeasured || sizeOf(sample) ? undefined : 'the ring had no instance';
}

const noInstance = neverFilled(({ instancesMax }) => instancesMax);
const noHeartbeat: Lack = ({ hasHeartbeat }) =>
  hasHeartbeat === false ? 'no live node had a heartbeat in a ring' : undefined;

/** Conditions, by the words that assertions use. */
export const CONDITIONS: ReadonlyMap<string, Condition> = new Map<string, Condition>([
  ['all views equal', { source: 'nodes', holds: (sample) => sample.viewsEqual }],
  ['lookups agree', { source: 'rings', holds: (sample) => sample.lookupsAgree, lack: noInstance }],
  ['lookups succeed', { source: 'rings', holds: (sample) => sample.lookupsSucceed }],
  ['writes succeed', succeeding('writesFail')],
  ['queries succeed', succeeding('queriesFail')],
]);

const IN_RING = /^\s*(unhealthy\s+)?instances\s+in\s+([\w-]+)/;

/** Quantities of samples, by the words that assertions use. */
export const SAMPLED: ReadonlyMap<string, SampledQuantity> = new Map(
  Object.entries({
    members: sampled('nodes', (s) => [s.membersMin, s.membersMax], END),
    instances: sampled('rings', (s) => [s.instancesMin, s.instancesMax], END),
    'live nodes': sampled('cluster', (s) => [s.live], END),
    'ready nodes': sampled('cluster', (s) => [s.ready], END),
    'isolated nodes': sampled('nodes', (s) => [s.isolated], END),
    'open suspicions': sampled('nodes', (s) => [s.suspicions], END),
    'queued messages': sampled('nodes', (s) => [s.queued], THROUGHOUT),
    'oldest heartbeat age': {
      ...sampled('rings', (s) => [s.oldestHeartbeatMs], THROUGHOUT, 'duration'),
      lack: noHeartbeat,
    },
    'unhealthy instances': { ...closeUp('rings', (s) => s.unhealthy, END), lack: noInstance },
    strangers: closeUp('nodes', (s) => s.strangers, THROUGHOUT),
    'remembered members': closeUp('nodes', (s) => s.remembered, THROUGHOUT),
    'queued changes': closeUp('rings', (s) => s.queuedChanges, THROUGHOUT),
  }),
);

/** Quantities of the whole run, by the words that assertions use. */
export const TOTALS: ReadonlyMap<string, TotalQuantity> = new Map(
  Object.entries({
    suspicions: total('nodes', ({ totals }) => totals.suspicions),
    'false suspicions': total('nodes', ({ totals }) => totals.falseSuspicions),
    refutations: total('nodes', ({ totals }) => totals.refutations),
    deaths: total('nodes', ({ totals }) => totals.deaths),
    'false deaths': total('nodes', ({ totals }) => totals.falseDeaths),
    'unreachable deaths': total('nodes', ({ totals }) => totals.unreachableDeaths),
    rejoins: total('nodes', ({ totals }) => totals.rejoins),
    'start failures': total('nodes', ({ totals }) => totals.startFailures),
    'errors logged': total('nodes', ({ totals }) => totals.errorsLogged),
    writes: total('cluster', ({ writes }) => writes),
    'cas failures': total('writes', ({ casFailures }) => casFailures),
    'lost writes': total('writes', ({ lostWrites }) => lostWrites),
    'unseen writes': {
      ...total('writes', ({ unseenWrites }) => unseenWrites),
      remark: ({ writesInFlight }: Findings) =>
        writesInFlight
          ? `${writesInFlight} in flight at the end, which the workload's "until" avoids`
          : undefined,
    },
    'bytes per node': total('nodes', bytesPerNodeS, 'bytes'),
  }),
);

const STATISTICS = ['p50', 'p90', 'p99', 'max', 'mean'] as const;
const DISTRIBUTIONS: Readonly<Record<string, readonly [Distribution, Source]>> = {
  propagation: ['propagation', 'writes'],
  'full propagation': ['fullPropagation', 'writes'],
  detection: ['detection', 'nodes'],
  'time to ready': ['timeToReady', 'nodes'],
};

/** Everything that an assertion can begin with, for messages and help. */
export const ASSERTION_SUBJECTS: readonly string[] = [
  ...CONDITIONS.keys(),
  ...SAMPLED.keys(),
  'instances in RING',
  'unhealthy instances in RING',
  ...TOTALS.keys(),
  ...Object.keys(DISTRIBUTIONS).map((name) => `${name} ${STATISTICS.join('|')}`),
  'log lines /pattern/',
  'log duplicates /pattern/',
  'log gap /pattern/',
];

/** Whether an assertion is about requests, or names a ring. */
export function needsViews(assertion: string): boolean {
  return /^\s*(writes|queries)\s+succeed/.test(assertion) || IN_RING.test(assertion);
}

/** The ring in an assertion such as `instances in distributor == 2`. */
export function ringNamedBy(assertion: string): string | undefined {
  return IN_RING.exec(assertion)?.[2];
}

/** The quantity that a string such as `instances in distributor` names; undefined when it names none. */
export function ringQuantity(subject: string): SampledQuantity | undefined {
  const [whole, isUnhealthy, ring = ''] = IN_RING.exec(subject) ?? [];
  if (whole !== subject) return undefined;
  const values = ({ views }: Sample): readonly number[] => {
    const size = views?.sizes[ring];
    if (size === undefined) return [Number.NaN];
    return isUnhealthy ? [size.unhealthy] : [size.min, size.max];
  };
  const lack = isUnhealthy ? neverFilled(({ views }) => views?.sizes[ring]?.max) : undefined;
  return { ...sampled('rings', values, END), lack };
}

/** The quantity that a string such as `propagation p99` names; undefined when it names none. */
export function distributionQuantity(subject: string): TotalQuantity | undefined {
  for (const [name, [key, source]] of Object.entries(DISTRIBUTIONS)) {
    const statistic = STATISTICS.find((each) => subject === `${name} ${each}`);
    if (statistic !== undefined) return { source, ...statisticOf(key, statistic) };
  }
  return undefined;
}

function statisticOf(
  key: Distribution,
  statistic: (typeof STATISTICS)[number],
): Omit<TotalQuantity, 'source'> {
  return {
    unit: 'duration',
    value: (findings) =>
      findings[key].count === 0 ? Number.NaN : durationsOf(findings, key)[statistic],
    worstAtMs: ({ longestAtMs }) => longestAtMs?.[key],
    // Writes are in flight at the end of a healthy run too, but not for longer than any that arrived.
    isLowerBound: (findings) => durationsOf(findings, key)[statistic] > findings[key].max,
    remark: (findings) => {
      const { count, max, [statistic]: value } = durationsOf(findings, key);
      if (findings[key].count === 0) return count === 0 ? undefined : noneFinished(count, max);
      if (value <= findings[key][statistic]) return undefined;
      return `${count - findings[key].count} of ${count} never finished`;
    },
  };
}

function succeeding(failure: 'writesFail' | 'queriesFail'): Condition {
  return {
    source: 'rings',
    holds: ({ views }) => views !== undefined && views[failure] === undefined,
    whyNot: ({ views }) => views?.[failure],
    share: ({ views }) => views?.[`${failure}Share`],
  };
}

function sampled(
  source: Source,
  values: (sample: Sample) => readonly number[],
  timing: Timing,
  unit: Unit = 'count',
): SampledQuantity {
  return { unit, source, values, timing, closeUp: false };
}

/** A count from {@link Sample.closeUp}. In a sample without it, it is NaN, which passes no comparison. */
function closeUp(
  source: Source,
  value: (figures: NonNullable<Sample['closeUp']>) => number,
  timing: Timing,
): SampledQuantity {
  const values = ({ closeUp: figures }: Sample): readonly number[] => [
    figures === undefined ? Number.NaN : value(figures),
  ];
  return { unit: 'count', source, values, timing, closeUp: true };
}

function total(
  source: Source,
  value: (findings: Findings) => number,
  unit: Unit = 'count',
): TotalQuantity {
  return { unit, source, value };
}
