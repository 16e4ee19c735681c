import { counted, percent, seconds } from '../format.ts';

/** A time in which something failed in every sample. Virtual milliseconds. */
export interface Period {
  readonly fromMs: number;
  /** The time of the next good sample or, if {@link isOpen}, the end of what was watched. */
  readonly toMs: number;
  readonly lengthMs: number;
  /** Whether it still failed at the end of the run, or of the assertion's time. */
  readonly isOpen: boolean;
  /** For writes and queries: the largest share of them that failed, from 0 to 1. */
  readonly worstShare?: number;
  /** The reason or the value in the worst sample. */
  readonly worst?: string;
}

/** The periods of a run, oldest first. */
export interface Periods {
  readonly periods: readonly Period[];
  /** Number of later ones, which were only counted. */
  readonly droppedPeriods?: number;
}

/** What is wrong in one sample. */
export interface Failure {
  /** The higher, the worse. */
  readonly rank: number;
  readonly share?: number | undefined;
  readonly text?: string | undefined;
}

const MAX_PERIODS = 1000;

/** Joins consecutive failing samples into periods, in bounded memory. */
export class PeriodLog {
  readonly #closed: Period[] = [];
  #dropped = 0;
  #open: { readonly fromMs: number; worst: Failure } | undefined;
  #lastMs = 0;

  /** Takes the next sample, which is good without a `failure`. */
  see(atMs: number, failure: Failure | undefined): void {
    this.#lastMs = atMs;
    if (failure !== undefined) {
      this.#open ??= { fromMs: atMs, worst: failure };
      if (failure.rank > this.#open.worst.rank) this.#open.worst = failure;
      return;
    }
    if (this.#closed.length < MAX_PERIODS) this.#closed.push(...this.#current(false));
    else if (this.#open !== undefined) this.#dropped += 1;
    this.#open = undefined;
  }

  result(): Periods {
    return {
      periods: [...this.#closed, ...this.#current(true)],
      ...(this.#dropped > 0 && { droppedPeriods: this.#dropped }),
    };
  }

  #current(isOpen: boolean): readonly Period[] {
    if (this.#open === undefined) return [];
    const { fromMs, worst } = this.#open;
    return [
      {
        fromMs,
        toMs: this.#lastMs,
        lengthMs: this.#lastMs - fromMs,
        isOpen,
        ...(worst.share !== undefined && { worstShare: worst.share }),
        ...(worst.text !== undefined && { worst: worst.text }),
      },
    ];
  }
}

/** A line for each of the first `most` periods. */
export function periodLines(
  { periods = [], droppedPeriods = 0 }: Partial<Periods>,
  most: number,
): readonly string[] {
  const more = Math.max(0, periods.length - most) + droppedPeriods;
  return [
    ...periods.slice(0, most).map(periodText),
    ...(more > 0 ? [`and ${counted(more, 'more period')}`] : []),
  ];
}

/** Such as `60s to 90s (30s), up to 37%: the reason`. */
export function periodText({ fromMs, toMs, lengthMs, isOpen, worstShare, worst }: Period): string {
  const time = `${seconds(fromMs)} to ${seconds(toMs)} (${seconds(lengthMs)}${isOpen ? ', not over' : ''})`;
  const share = worstShare === undefined ? '' : `, up to ${percent(worstShare)}`;
  if (worst === undefined) return `${time}${share}`;
  // A reason speaks for itself, and a bare number does not.
  const isValue = /^-?\d\S*$/.test(worst);
  return `${time}${share}: ${isValue ? 'the worst value was ' : ''}${worst}`;
}
