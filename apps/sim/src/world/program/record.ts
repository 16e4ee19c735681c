/** The lifetime of one process of a replica. Times are virtual milliseconds since the start of the run. */
export interface Life {
  readonly replica: string;
  readonly address: string;
  /** The file name of its program. */
  readonly program: string;
  readonly startMs: number;
  readyMs?: number;
  /** When it got SIGTERM. */
  stoppingMs?: number;
  endMs?: number;
  /** `exit 0`, `SIGTERM`, `SIGKILL`, `machine lost` or `uncaught exception`. */
  end?: string;
}

/** A deploy, a fault or another step of a schedule. */
export interface Fault {
  readonly label: string;
  /** Empty if it concerns the whole cluster. */
  readonly replicas: readonly string[];
  readonly startMs: number;
  /** Absent while it lasts. */
  endMs?: number;
}

/** A line that a replica wrote. */
export interface LogLine {
  readonly atMs: number;
  readonly replica: string;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
}

/** Everything that happened in a run. The same program, seed and steps give the same record. */
export interface ProgramRecord {
  readonly program: string;
  readonly seed: number;
  readonly startUnixMs: number;
  readonly endMs: number;
  /** A hash over lives, faults, log lines and the amount of traffic, each with its time. */
  readonly traceSha256: string;
  readonly lives: readonly Readonly<Life>[];
  readonly faults: readonly Readonly<Fault>[];
  readonly logs: readonly LogLine[];
  /** The number of lines before the first of `logs`. */
  readonly droppedLogs: number;
}
