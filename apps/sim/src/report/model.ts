// What the HTML report shows, for a scenario and for a program alike. Times are virtual milliseconds.

/** An assertion and what became of it. */
export interface ReportCheck {
  readonly text: string;
  readonly held: boolean;
  readonly found: string;
  /** When it was decided; absent if that has no single moment. */
  readonly atMs?: number;
  /** When it was false. */
  readonly periods?: readonly ReportPeriod[];
  /** Number of later periods that the run did not keep. */
  readonly droppedPeriods?: number;
}

/** A time in which an assertion was false, or requests failed. */
export interface ReportPeriod {
  readonly fromMs: number;
  readonly toMs: number;
  readonly text: string;
  /** Of the requests, from 0 to 1. */
  readonly worstShare?: number | undefined;
}

/** A fault or a step such as a deploy. It is an instant if both times are equal. */
interface ReportFault {
  readonly label: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** The lanes that it singles out. */
  readonly lanes: readonly string[];
}

/** A time in which a process was in one state. */
export interface Span {
  readonly state: 'starting' | 'up' | 'paused' | 'stopping';
  readonly fromMs: number;
  readonly toMs: number;
  /** Spans of one zone, or of one version of a program, have the same colour. */
  readonly group: string;
  /** How the process ended, if it did so abruptly at `toMs`. */
  readonly crash?: string;
}

/** A node or replica over the whole run. */
export interface Lane {
  readonly name: string;
  readonly spans: readonly Span[];
}

/** A line of the log. */
export interface ReportLine {
  readonly atMs: number;
  /** Empty for a line about the whole cluster. */
  readonly lane: string;
  readonly level: 'info' | 'warn' | 'error';
  readonly text: string;
}

/** Requests with the same outcome, in one stretch of time. */
export interface RequestMark {
  readonly type: 'failed' | 'slow' | 'excused';
  readonly fromMs: number;
  readonly toMs: number;
  readonly text: string;
}

/** Lines over the same `x`. */
export interface Chart {
  readonly title: string;
  readonly x: readonly number[];
  readonly series: readonly { readonly name: string; readonly values: readonly number[] }[];
  /** Whether the values are counts, which change in steps. */
  readonly counts: boolean;
}

/** A table whose first row is its heading. */
export interface Table {
  readonly title: string;
  readonly rows: readonly (readonly string[])[];
  /** The style of a cell. Row 0 is the first below the heading. */
  readonly classOf?: (row: number, column: number) => 'best' | 'bad' | undefined;
  readonly notes?: readonly string[];
}

/** The part of a report that its script draws. */
export interface Timeline {
  readonly endMs: number;
  readonly checks: readonly ReportCheck[];
  readonly faults: readonly ReportFault[];
  readonly lanes: readonly Lane[];
  /** Undefined if no traffic was sent. */
  readonly requests?: readonly RequestMark[] | undefined;
  /** A lane each for the writes and the queries of a scenario. */
  readonly outages?:
    | readonly { readonly name: string; readonly periods: readonly ReportPeriod[] }[]
    | undefined;
  /** Oldest first. */
  readonly log: readonly ReportLine[];
  /** Charts on the time axis. */
  readonly charts: readonly Chart[];
}

/** A run, as the report shows it. */
export interface Report extends Timeline {
  readonly title: string;
  readonly description: string;
  /** What helps against the failed checks. */
  readonly remedies?: readonly string[];
  /** What was not checked, and what is suspicious. */
  readonly warnings?: readonly string[];
  /** What failed for users, as a clause of the headline. */
  readonly outage?: string | undefined;
  /** Facts under the headline. Default: the number of lanes, as nodes. */
  readonly facts?: readonly string[];
  readonly interrupted: boolean;
  readonly seed: number;
  readonly traceSha256: string;
  /** The command that repeats the run. */
  readonly command: string | undefined;
  /** Number of log lines that the run did not keep. */
  readonly droppedLines: number;
  readonly tables: readonly Table[];
}
