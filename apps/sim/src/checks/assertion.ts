import { parseDuration } from '@ml/config';
import { MlError } from '@ml/runtime';
import { seconds } from '../format.ts';
import type { Findings, Sample } from './findings.ts';
import {
  ASSERTION_SUBJECTS,
  CONDITIONS,
  type Condition,
  distributionQuantity,
  END,
  SAMPLED,
  type SampledQuantity,
  THROUGHOUT,
  type Timing,
  TOTALS,
  type Unit,
} from './quantities.ts';

/** An assertion has a wrong form. The message says which forms there are. */
export class AssertionSyntaxError extends MlError<'ML_SIM_ASSERTION_SYNTAX'> {
  constructor(text: string, reason: string) {
    super('ML_SIM_ASSERTION_SYNTAX', `assertion ${JSON.stringify(text)}: ${reason}`);
  }
}

/** Whether an assertion held, and what was found. */
export interface Verdict {
  readonly text: string;
  readonly held: boolean;
  readonly found: string;
}

/** A parsed assertion. */
export interface Assertion {
  readonly text: string;
  /** When it needs a sample besides the regular ones. Undefined: never, or that depends on the run. */
  readonly sampleAtMs: number | undefined;
  /** For `within … after heal`: the time after the last fault, in milliseconds. */
  readonly afterHealMs: number | undefined;
  /** Whether it needs {@link Sample.closeUp}. */
  readonly closeUp: boolean;
  check(findings: Findings): Verdict;
}

/** What is found when no sample was taken at the time that an assertion names. */
const TOO_LATE = 'the run ended before';

type Operator = '<' | '<=' | '==' | '!=' | '>=' | '>';

const TIMINGS =
  'at 30s, at end, throughout, after 10s, before 1m, within 10s after heal, within 10s after 30s';

/**
 * Parses an assertion. It is a condition (`all views equal`), or a quantity that is compared with a value
 * (`false deaths == 0`, `propagation p99 < 2s`). What samples show can be followed by a time (`members == 5 at 30s`).
 * @throws {AssertionSyntaxError}
 */
export function parseAssertion(text: string): Assertion {
  const words = text.trim().split(/\s+/).join(' ');
  for (const [name, condition] of longestFirst(CONDITIONS)) {
    if (words !== name && !words.startsWith(`${name} `)) continue;
    const timing = timingOf(text, words.slice(name.length).trim(), END);
    return assertionOf(text, timing, (findings) => checkCondition(condition, timing, findings));
  }
  const match = /^(.*?)\s*(<=|>=|==|!=|<|>)\s*(\S+)\s*(.*)$/.exec(words);
  if (match === null) throw unknownSubject(text, words);
  const [, subject = '', operator = '', value = '', rest = ''] = match;
  const compare: Comparison = { operator: operatorOf(operator), value, text };
  const quantity = SAMPLED.get(subject);
  if (quantity !== undefined) return sampledAssertion(quantity, compare, rest);
  if (rest !== '')
    throw new AssertionSyntaxError(
      text,
      `remove ${JSON.stringify(rest)}: nothing can follow the value`,
    );
  const summed = TOTALS.get(subject) ?? distributionQuantity(subject);
  if (summed === undefined) throw unknownSubject(text, subject);
  const wanted = wantedValue(compare, summed.unit);
  return assertionOf(text, undefined, (findings) => {
    const found = summed.value(findings);
    return { held: compares(found, compare.operator, wanted), found: show(found, summed.unit) };
  });
}

interface Comparison {
  readonly operator: Operator;
  readonly value: string;
  readonly text: string;
}

function sampledAssertion(quantity: SampledQuantity, compare: Comparison, rest: string): Assertion {
  const { text, operator } = compare;
  const wanted = wantedValue(compare, quantity.unit);
  const timing = timingOf(text, rest.replace(/^on all nodes\s*/, ''), quantity.timing);
  const worst = (sample: Sample): number => hardest(quantity.values(sample), operator, wanted);
  const assertion = assertionOf(text, timing, (findings) => {
    const samples = samplesOf(timing, findings);
    const good = (sample: Sample): boolean => compares(worst(sample), operator, wanted);
    if (timing.type === 'within') {
      const first = samples.find(good);
      const last = samples.at(-1);
      return first === undefined
        ? {
            held: false,
            found: last === undefined ? TOO_LATE : show(worst(last), quantity.unit),
          }
        : { held: true, found: `${show(worst(first), quantity.unit)} at ${seconds(first.atMs)}` };
    }
    const bad = samples.find((sample) => !good(sample));
    const shown = bad ?? mostExtreme(samples, worst, operator);
    if (shown === undefined) return { held: false, found: TOO_LATE };
    return {
      held: bad === undefined,
      found: `${show(worst(shown), quantity.unit)} at ${seconds(shown.atMs)}`,
    };
  });
  return { ...assertion, closeUp: quantity.closeUp };
}

function checkCondition(
  { holds }: Condition,
  timing: Timing,
  findings: Findings,
): Pick<Verdict, 'held' | 'found'> {
  const samples = samplesOf(timing, findings);
  if (samples.length === 0) return { held: false, found: TOO_LATE };
  if (timing.type === 'within') {
    const first = samples.find(holds);
    return first === undefined
      ? { held: false, found: 'never in that time' }
      : { held: true, found: `at ${seconds(first.atMs)}` };
  }
  const bad = samples.find((sample) => !holds(sample));
  return bad === undefined
    ? { held: true, found: 'yes' }
    : { held: false, found: `not at ${seconds(bad.atMs)}` };
}

function assertionOf(
  text: string,
  timing: Timing | undefined,
  check: (findings: Findings) => Pick<Verdict, 'held' | 'found'>,
): Assertion {
  const within = timing?.type === 'within' ? timing : undefined;
  const fixed =
    within !== undefined && within.afterMs !== 'heal' ? within.afterMs + within.forMs : undefined;
  return {
    text,
    sampleAtMs: timing?.type === 'at' ? timing.atMs : fixed,
    afterHealMs: within?.afterMs === 'heal' ? within.forMs : undefined,
    closeUp: false,
    check: (findings) => ({ text, ...check(findings) }),
  };
}

function samplesOf(timing: Timing, { samples, healedAtMs }: Findings): readonly Sample[] {
  switch (timing.type) {
    case 'end':
      return samples.slice(-1);
    case 'at':
      return samples.filter(({ atMs }) => atMs >= timing.atMs).slice(0, 1);
    case 'throughout':
      return samples.filter(({ atMs }) => atMs >= timing.fromMs && atMs <= timing.untilMs);
    default: {
      const from = timing.afterMs === 'heal' ? healedAtMs : timing.afterMs;
      return samples.filter(({ atMs }) => atMs >= from && atMs <= from + timing.forMs);
    }
  }
}

function timingOf(text: string, words: string, otherwise: Timing): Timing {
  if (words === '') return otherwise;
  if (words === 'at end') return END;
  if (words === 'throughout') return THROUGHOUT;
  const within = /^within (\S+) after (\S+)$/.exec(words);
  if (within !== null) {
    const [, forText = '', after = ''] = within;
    const afterMs = after === 'heal' ? 'heal' : durationOf(text, after);
    return { type: 'within', forMs: durationOf(text, forText), afterMs };
  }
  const single = /^(at|after|before) (\S+)$/.exec(words);
  if (single === null) {
    throw new AssertionSyntaxError(
      text,
      `${JSON.stringify(words)} is not a time; write ${TIMINGS}`,
    );
  }
  const [, word, moment = ''] = single;
  const ms = durationOf(text, moment);
  if (word === 'at') return { type: 'at', atMs: ms };
  return word === 'after'
    ? { type: 'throughout', fromMs: ms, untilMs: Number.POSITIVE_INFINITY }
    : { type: 'throughout', fromMs: 0, untilMs: ms };
}

function durationOf(text: string, value: string): number {
  const ms = parseDuration(value);
  if (ms !== undefined && ms >= 0) return ms;
  throw new AssertionSyntaxError(
    text,
    `${JSON.stringify(value)} is not a duration; write 500ms, 20s or 2m`,
  );
}

function wantedValue({ text, value }: Comparison, unit: Unit): number {
  if (unit === 'duration') return durationOf(text, value);
  const match = /^(\d+(?:\.\d+)?)([kMG]?B(?:\/s)?)?$/.exec(value);
  const [, digits = '', suffix] = match ?? [];
  if (match === null || (unit === 'count' && suffix !== undefined)) {
    const form = unit === 'count' ? 'a number' : 'bytes per second, as in 15kB/s';
    throw new AssertionSyntaxError(text, `${JSON.stringify(value)} is not ${form}`);
  }
  const factor = { k: 1000, M: 1_000_000, G: 1_000_000_000 }[suffix?.charAt(0) ?? ''] ?? 1;
  return Number(digits) * factor;
}

function unknownSubject(text: string, subject: string): AssertionSyntaxError {
  if (/^[^<>=!]*=[^=]*$/.test(subject)) {
    return new AssertionSyntaxError(text, 'write == to compare, or one of <, <=, !=, >= and >');
  }
  return new AssertionSyntaxError(
    text,
    `${JSON.stringify(subject)} cannot be asserted; write one of: ${ASSERTION_SUBJECTS.join(', ')}`,
  );
}

function operatorOf(text: string): Operator {
  switch (text) {
    case '<':
    case '<=':
    case '!=':
    case '>=':
    case '>':
      return text;
    default:
      return '==';
  }
}

function compares(found: number, operator: Operator, wanted: number): boolean {
  switch (operator) {
    case '<':
      return found < wanted;
    case '<=':
      return found <= wanted;
    case '>':
      return found > wanted;
    case '>=':
      return found >= wanted;
    case '!=':
      return found !== wanted;
    default:
      return found === wanted;
  }
}

/** The first value that fails the comparison. If none does, the first value. */
function hardest(values: readonly number[], operator: Operator, wanted: number): number {
  const failing = values.find((value) => !compares(value, operator, wanted));
  return failing ?? values[0] ?? 0;
}

function mostExtreme(
  samples: readonly Sample[],
  value: (sample: Sample) => number,
  operator: Operator,
): Sample | undefined {
  const sign = operator === '>' || operator === '>=' ? -1 : 1;
  return samples.reduce<Sample | undefined>((best, sample) => {
    return best === undefined || sign * value(sample) > sign * value(best) ? sample : best;
  }, undefined);
}

function show(value: number, unit: Unit): string {
  if (Number.isNaN(value)) return 'nothing was measured';
  if (unit === 'duration') return seconds(value);
  return unit === 'bytes' ? `${(value / 1000).toFixed(2)}kB/s` : String(value);
}

function longestFirst<T>(table: ReadonlyMap<string, T>): readonly (readonly [string, T])[] {
  return [...table].sort((a, b) => b[0].length - a[0].length);
}
