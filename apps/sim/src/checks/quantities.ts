import type { Findings, Sample } from './findings.ts';
import type { HistogramSummary } from './histogram.ts';

/** The unit of a quantity. */
export type Unit = 'count' | 'duration' | 'bytes';

/** When an assertion about samples must hold. */
export type Timing =
  | { readonly type: 'end' }
  | { readonly type: 'throughout'; readonly fromMs: number; readonly untilMs: number }
  | { readonly type: 'at'; readonly atMs: number }
  | { readonly type: 'within'; readonly forMs: number; readonly afterMs: number | 'heal' };

/** A quantity of samples. All of its values must pass the comparison. */
export interface SampledQuantity {
  readonly unit: Unit;
  readonly values: (sample: Sample) => readonly number[];
  /** When it must hold if the assertion names no time. */
  readonly timing: Timing;
  /** Whether it needs {@link Sample.closeUp}. */
  readonly closeUp: boolean;
}

/** A quantity of the whole run. */
export interface TotalQuantity {
  readonly unit: Unit;
  readonly value: (findings: Findings) => number;
}

/** A property that each sample has or has not. */
export interface Condition {
  readonly holds: (sample: Sample) => boolean;
}

/** At the end of the run. */
export const END: Timing = { type: 'end' };

/** In every sample. */
export const THROUGHOUT: Timing = {
  type: 'throughout',
  fromMs: 0,
  untilMs: Number.POSITIVE_INFINITY,
};

/** Conditions, by the words that assertions use. */
export const CONDITIONS: ReadonlyMap<string, Condition> = new Map<string, Condition>([
  ['all views equal', { holds: (sample) => sample.viewsEqual }],
  ['lookups agree', { holds: (sample) => sample.lookupsAgree }],
  ['lookups succeed', { holds: (sample) => sample.lookupsSucceed }],
]);

/** Quantities of samples, by the words that assertions use. */
export const SAMPLED: ReadonlyMap<string, SampledQuantity> = new Map(
  Object.entries({
    members: sampled('count', (s) => [s.membersMin, s.membersMax], END),
    instances: sampled('count', (s) => [s.instancesMin, s.instancesMax], END),
    'live nodes': sampled('count', (s) => [s.live], END),
    'ready nodes': sampled('count', (s) => [s.ready], END),
    'isolated nodes': sampled('count', (s) => [s.isolated], END),
    'open suspicions': sampled('count', (s) => [s.suspicions], END),
    'queued messages': sampled('count', (s) => [s.queued], THROUGHOUT),
    'oldest heartbeat age': sampled('duration', (s) => [s.oldestHeartbeatMs], THROUGHOUT),
    'unhealthy instances': closeUp((s) => s.unhealthy, END),
    strangers: closeUp((s) => s.strangers, THROUGHOUT),
    'remembered members': closeUp((s) => s.remembered, THROUGHOUT),
    'queued changes': closeUp((s) => s.queuedChanges, THROUGHOUT),
  }),
);

/** Quantities of the whole run, by the words that assertions use. */
export const TOTALS: ReadonlyMap<string, TotalQuantity> = new Map(
  Object.entries({
    suspicions: total('count', ({ totals }) => totals.suspicions),
    'false suspicions': total('count', ({ totals }) => totals.falseSuspicions),
    refutations: total('count', ({ totals }) => totals.refutations),
    deaths: total('count', ({ totals }) => totals.deaths),
    'false deaths': total('count', ({ totals }) => totals.falseDeaths),
    'unreachable deaths': total('count', ({ totals }) => totals.unreachableDeaths),
    rejoins: total('count', ({ totals }) => totals.rejoins),
    'start failures': total('count', ({ totals }) => totals.startFailures),
    'errors logged': total('count', ({ totals }) => totals.errorsLogged),
    writes: total('count', ({ writes }) => writes),
    'cas failures': total('count', ({ casFailures }) => casFailures),
    'lost writes': total('count', ({ lostWrites }) => lostWrites),
    'unseen writes': total('count', ({ unseenWrites }) => unseenWrites),
    'bytes per node': total('bytes', ({ samples, endMs }) => bytesPerNodeS(samples, endMs)),
  }),
);

const STATISTICS = ['p50', 'p90', 'p99', 'max', 'mean'] as const;
const DISTRIBUTIONS = {
  propagation: (findings: Findings) => findings.propagation,
  'full propagation': (findings: Findings) => findings.fullPropagation,
  detection: (findings: Findings) => findings.detection,
  'time to ready': (findings: Findings) => findings.timeToReady,
} as const;

/** Everything that an assertion can begin with, for messages and help. */
export const ASSERTION_SUBJECTS: readonly string[] = [
  ...CONDITIONS.keys(),
  ...SAMPLED.keys(),
  ...TOTALS.keys(),
  ...Object.keys(DISTRIBUTIONS).map((name) => `${name} ${STATISTICS.join('|')}`),
];

/** The quantity that a text such as `propagation p99` names; undefined when it names none. */
export function distributionQuantity(subject: string): TotalQuantity | undefined {
  for (const [name, summaryOf] of Object.entries(DISTRIBUTIONS)) {
    const statistic = STATISTICS.find((each) => subject === `${name} ${each}`);
    if (statistic !== undefined) return total('duration', (f) => pick(summaryOf(f), statistic));
  }
  return undefined;
}

/** A statistic. If nothing was measured it is NaN, which passes no comparison. */
function pick(summary: HistogramSummary, statistic: (typeof STATISTICS)[number]): number {
  return summary.count === 0 ? Number.NaN : summary[statistic];
}

function bytesPerNodeS(samples: readonly Sample[], endMs: number): number {
  let bytes = 0;
  let before = 0;
  for (const { atMs, bytesPerNodeS: rate } of samples) {
    bytes += (rate * (atMs - before)) / 1000;
    before = atMs;
  }
  return endMs === 0 ? 0 : (bytes * 1000) / endMs;
}

function sampled(
  unit: Unit,
  values: (sample: Sample) => readonly number[],
  timing: Timing,
): SampledQuantity {
  return { unit, values, timing, closeUp: false };
}

/** A count from {@link Sample.closeUp}. In a sample without it, it is NaN, which passes no comparison. */
function closeUp(
  value: (figures: NonNullable<Sample['closeUp']>) => number,
  timing: Timing,
): SampledQuantity {
  const values = ({ closeUp: figures }: Sample): readonly number[] => [
    figures === undefined ? Number.NaN : value(figures),
  ];
  return { unit: 'count', values, timing, closeUp: true };
}

function total(unit: Unit, value: (findings: Findings) => number): TotalQuantity {
  return { unit, value };
}
