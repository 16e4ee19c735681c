import { seconds } from '../format.ts';
import { roundToTick } from '../virtual-time.ts';
import type { Findings, Sample } from './findings.ts';
import type { OutputLine } from './log-assertion.ts';
import { type Failure, type Period, PeriodLog } from './periods.ts';
import { type Lack, type Source, THROUGHOUT, type Timing } from './quantities.ts';

/** Whether an assertion held, and what was found. */
export interface Verdict {
  readonly text: string;
  readonly held: boolean;
  readonly found: string;
  /** The virtual time of the sample that decided it, in milliseconds. Absent for figures of the whole run. */
  readonly atMs?: number;
  /** Why the run cannot tell whether it really holds, although no sample says otherwise. */
  readonly doubt?: string;
  /** If an assertion about samples failed: each period of its time in which it was false. */
  readonly periods?: readonly Period[];
  /** Number of periods after the first 1,000, which are only counted. */
  readonly droppedPeriods?: number;
}

/** Evaluates one assertion during one run, in constant memory. */
export interface Watch {
  /**
   * Takes the next sample. Returns true if the assertion fails at
   * this sample, unless a later fault restarts its window.
   */
  see(sample: Sample, lastFaultChangeMs: number): boolean;
  /** Takes the next line that a program wrote. */
  read?(line: OutputLine): void;
  verdict(findings: Findings): Verdict;
}

/** What an assertion makes of one sample. */
interface Reading {
  readonly good: boolean;
  /** The value for people; undefined for a condition, which has none. */
  readonly shown: string | undefined;
  /** The verdict shows the good reading with the highest rank, and a period its bad one with the highest. */
  readonly rank: number;
  /** Why a condition does not hold. */
  readonly why?: string | undefined;
  /** The share of the requests that fail. */
  readonly share?: number | undefined;
}

/** An assertion about samples. */
export interface SampleRule {
  readonly text: string;
  readonly timing: Timing;
  readonly source: Source;
  readonly lack?: Lack | undefined;
  readonly read: (sample: Sample) => Reading;
}

interface Seen extends Reading {
  readonly atMs: number;
  /** Why the sample says nothing about the assertion; undefined if it does. */
  readonly blind: string | undefined;
  /** Whether it is blind because no node was there to ask. A ring that is still empty is no such case. */
  readonly isDown: boolean;
}

type Outcome = Omit<Verdict, 'text'>;

/** A ring shows a fault only after its heartbeat timeout, by default a minute. */
const RING_DELAY_MS = 60_000;
const TOO_LATE: Outcome = { held: false, found: 'the run ended before' };

/** Watches an assertion about samples. */
export function watchSamples(given: SampleRule): Watch {
  let measuredMs = Number.POSITIVE_INFINITY;
  const lack: Lack = (sample) => given.lack?.(sample, measuredMs < sample.atMs);
  const rule = { ...given, lack };
  const { timing } = rule;
  const watch = watchTiming(rule);
  const log = new PeriodLog();
  const { fromMs, untilMs } = timing.type === 'throughout' ? timing : THROUGHOUT;
  let hasRun = false;
  return {
    see: (sample, lastFaultChangeMs) => {
      hasRun ||= sample.live > 0;
      if (lack(sample) === undefined) measuredMs = Math.min(measuredMs, sample.atMs);
      if (sample.atMs >= fromMs && sample.atMs <= untilMs)
        log.see(sample.atMs, failureOf(seen(rule, sample), hasRun));
      return watch.see(sample, lastFaultChangeMs);
    },
    verdict: (findings) => {
      const verdict = watch.verdict(findings);
      const { held, atMs } = verdict;
      if (held || atMs === undefined) return verdict;
      if (timing.type === 'throughout') return { ...verdict, ...log.result() };
      // A moment or a window fails within one period, which can begin before it and outlast it.
      const periods = log.result().periods.filter((one) => one.fromMs <= atMs && atMs <= one.toMs);
      return { ...verdict, periods };
    },
  };
}

/** A condition describes a working cluster, so a cluster that has run and is down violates it. */
function failureOf(now: Seen, hasRun: boolean): Failure | undefined {
  const { good, blind, isDown, shown, why, share, rank } = now;
  if (good && (!isDown || shown !== undefined || !hasRun)) return undefined;
  return { rank: share ?? rank, share, text: blind ?? shown ?? why };
}

function watchTiming(rule: SampleRule): Watch {
  const { timing } = rule;
  switch (timing.type) {
    case 'end':
      return watchOne(rule, () => true);
    case 'at':
      return watchOne(rule, ({ atMs }, first) => first && atMs >= timing.atMs);
    case 'throughout':
      return watchPeriod(rule, timing);
    default:
      return watchWindow(rule, timing);
  }
}

/** Whether a sample satisfies a rule, whatever its time. */
function holdsIn(rule: SampleRule, sample: Sample): boolean {
  const { good, blind } = seen(rule, sample);
  return good && blind === undefined;
}

/** The last sample that `takes` accepts decides. */
function watchOne(rule: SampleRule, takes: (sample: Sample, first: boolean) => boolean): Watch {
  let taken: Sample | undefined;
  return {
    see: (sample) => {
      if (!takes(sample, taken === undefined)) return false;
      taken = sample;
      return rule.timing.type === 'at' && !holdsIn(rule, sample);
    },
    verdict: () => ({
      text: rule.text,
      ...(taken === undefined ? TOO_LATE : outcomeOf(seen(rule, taken))),
    }),
  };
}

/** Every sample of the period must be good. A cluster may be down for a part of it, but not at its end. */
function watchPeriod(
  rule: SampleRule,
  { fromMs, untilMs }: Extract<Timing, { type: 'throughout' }>,
): Watch {
  let hasRun = false;
  let bad: Seen | undefined;
  let extreme: Seen | undefined;
  /** The first of the blind samples at the end. An empty ring counts only if nothing was measured before. */
  let blind: Seen | undefined;
  return {
    see: (sample) => {
      hasRun ||= sample.live > 0;
      if (bad !== undefined || sample.atMs < fromMs || sample.atMs > untilMs) return false;
      const now = seen(rule, sample);
      const spoils = now.isDown || (now.blind !== undefined && extreme === undefined);
      blind = spoils ? (blind ?? now) : undefined;
      if (failureOf(now, hasRun) !== undefined) bad = now;
      else if (now.blind === undefined && now.rank > (extreme?.rank ?? Number.NEGATIVE_INFINITY)) {
        extreme = now;
      }
      return bad !== undefined;
    },
    verdict: ({ endMs }) => {
      const isCutShort = fromMs > 0 && Number.isFinite(untilMs) && endMs < untilMs;
      const decisive = bad ?? blind ?? (isCutShort ? undefined : extreme);
      return { text: rule.text, ...(decisive === undefined ? TOO_LATE : outcomeOf(decisive)) };
    },
  };
}

/** What has been seen since a window opened. */
interface Window {
  readonly fromMs: number;
  readonly followsFault: boolean;
  good?: Seen | undefined;
  bad?: Seen;
  last?: Seen;
  /** Set if the value is bad after the window and stays bad until the next fault or the end: the first such sample. */
  lateBad?: Seen | undefined;
}

/**
 * One sample of the window must be good. After a fault, a value that is good at first and bad from then on does not count:
 * the fault had not taken effect yet.
 */
function watchWindow(
  rule: SampleRule,
  { afterMs, forMs }: Extract<Timing, { type: 'within' }>,
): Watch {
  let window: Window | undefined;
  const outcome = ({ unhealed, endMs }: Findings): Outcome => {
    if (afterMs === 'heal' && unhealed !== undefined) {
      return { held: false, found: `there was no heal: ${unhealed}` };
    }
    if (window === undefined) return TOO_LATE;
    const delayMs = rule.source === 'rings' && unhealed !== undefined ? RING_DELAY_MS : 0;
    return windowOutcome(window, endMs < window.fromMs + Math.max(forMs, delayMs));
  };
  return {
    see: (sample, lastFaultChangeMs) => {
      const fromMs = afterMs === 'heal' ? lastFaultChangeMs : afterMs;
      const toMs = roundToTick(fromMs + forMs);
      if (sample.atMs < fromMs) return false;
      if (window?.fromMs !== fromMs)
        window = { fromMs, followsFault: afterMs === 'heal' || lastFaultChangeMs > 0 };
      const now = seen(rule, sample);
      const isGood = now.good && now.blind === undefined;
      if (sample.atMs > toMs) {
        if (lastFaultChangeMs <= toMs)
          window.lateBad = isGood ? undefined : (window.lateBad ?? now);
        return false;
      }
      if (isGood) window.good ??= now;
      else if (window.bad === undefined) {
        window.bad = now;
        if (window.followsFault) window.good = undefined;
      }
      window.last = now;
      return window.good === undefined && sample.atMs === toMs;
    },
    verdict: (findings) => ({ text: rule.text, ...outcome(findings) }),
  };
}

function windowOutcome(window: Window, isCutShort: boolean): Outcome {
  const { fromMs, followsFault, good, bad, last, lateBad } = window;
  if (last === undefined) return TOO_LATE;
  if (good === undefined) {
    if (last.blind !== undefined) return outcomeOf(last);
    return {
      held: false,
      found: last.shown ?? withReason('never in that time', last.why),
      atMs: last.atMs,
    };
  }
  const { atMs, shown = '' } = good;
  const held = { held: true, found: `${shown} at ${seconds(atMs)}`.trim(), atMs };
  if (bad !== undefined) {
    const heldOnlyAtFirst = fromMs > 0 && atMs < bad.atMs && !last.good;
    return heldOnlyAtFirst
      ? { ...held, doubt: `it held at first, but not at ${seconds(last.atMs)}` }
      : held;
  }
  if (!followsFault) return held;
  if (lateBad !== undefined) {
    const late = outcomeOf(lateBad);
    return { ...late, found: `only until the fault took effect: ${late.found}` };
  }
  const doubt = 'the run ended early, perhaps before the fault took effect; raise duration';
  return isCutShort ? { ...held, doubt } : held;
}

function seen({ read, source, lack }: SampleRule, sample: Sample): Seen {
  const down = blindness(source, sample);
  return {
    ...read(sample),
    atMs: sample.atMs,
    blind: down ?? lack?.(sample),
    isDown: down !== undefined,
  };
}

function blindness(source: Source, { live, joined, rings }: Sample): string | undefined {
  if (source === 'cluster') return undefined;
  if (live === 0) return 'no node was up';
  if (joined === 0) return 'no replica had joined a cluster';
  return source === 'rings' && rings === 0 ? 'no node had a ring' : undefined;
}

function outcomeOf({ good, shown, blind, atMs, why }: Seen): Outcome {
  const at = `at ${seconds(atMs)}`;
  if (blind !== undefined) return { held: false, found: `${blind} ${at}`, atMs };
  if (shown !== undefined) return { held: good, found: `${shown} ${at}`, atMs };
  return { held: good, found: good ? 'yes' : withReason(`not ${at}`, why), atMs };
}

function withReason(text: string, why: string | undefined): string {
  return why === undefined ? text : `${text}: ${why}`;
}
